/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_OFFLINE_H
#define _PAXOSCTL_OFFLINE_H

/* Only paxosd knows its files, so it carries out the commands that read or change them. */

#include "command.h"

#define OPTION_CONFIG { "config", 'c', "FILE", "this host's file for paxosd" }
#define OPTION_YES { "yes", 'y', NULL, "do not ask" }

extern const struct option_spec leave_options[];
extern const struct option_spec snapshot_restore_options[];
extern const struct option_spec recover_options[];
extern const struct option_spec rejoin_options[];
extern const struct option_spec resume_options[];

/* Add the sbin next to this program's bin to PATH, which lacks it for ordinary users. */
void offline_find_paxosd(void);

/*
 * Become paxosd, with the same command and options. --config is required if the command has
 * it, and comes before the operands.
 */
int run_offline(const struct arguments *arguments);

#endif
