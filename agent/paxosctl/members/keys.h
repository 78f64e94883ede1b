/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_KEYS_H
#define _PAXOSCTL_KEYS_H

/* How far a group is that changes its key. */

#include "paxosctl/cli/command.h"

extern const struct option_spec keys_options[];

int run_keys(const struct arguments *arguments);

#endif
