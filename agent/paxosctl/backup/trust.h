/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_TRUST_H
#define _PAXOSCTL_TRUST_H

#include "paxosctl/cli/command.h"

extern const struct option_spec trust_options[];
int run_trust(const struct arguments *arguments);

#endif
