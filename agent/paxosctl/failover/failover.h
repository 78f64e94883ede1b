/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_FAILOVER_H
#define _PAXOSCTL_FAILOVER_H

#include "paxosctl/cli/command.h"

extern const struct option_spec failover_options[];
extern const struct option_spec failover_drain_options[];
extern const struct option_spec failover_retry_options[];

int run_failover_list(const struct arguments *arguments);
int run_failover_move(const struct arguments *arguments);
int run_failover_prefer(const struct arguments *arguments);
int run_failover_drain(const struct arguments *arguments);
int run_failover_retry(const struct arguments *arguments);
int run_failover_forget(const struct arguments *arguments);

#endif
