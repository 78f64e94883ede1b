/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_CONFIRM_H
#define _PAXOSCTL_CONFIRM_H

#include "paxosctl/cli/command.h"

extern const struct option_spec confirm_options[];
int run_confirm(const struct arguments *arguments);

#endif
