/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_SHUTDOWN_H
#define _PAXOSCTL_SHUTDOWN_H

#include "paxosctl/cli/command.h"

extern const struct option_spec shutdown_options[];
int run_shutdown(const struct arguments *arguments);

#endif
