/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_SNAPSHOT_H
#define _PAXOSCTL_SNAPSHOT_H

#include "command.h"

extern const struct option_spec snapshot_save_options[];
int run_snapshot_save(const struct arguments *arguments);

#endif
