/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_LEVEL_H
#define _PAXOSCTL_LEVEL_H

/* The builds of the members, and the feature level that all of them know. */

#include "paxosctl/cli/command.h"

extern const struct option_spec level_options[];

int run_level(const struct arguments *arguments);

#endif
