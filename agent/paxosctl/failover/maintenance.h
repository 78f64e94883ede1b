/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_MAINTENANCE_H
#define _PAXOSCTL_MAINTENANCE_H

#include "paxosctl/cli/command.h"

extern const struct option_spec maintenance_options[];
int run_maintenance(const struct arguments *arguments);

#endif
