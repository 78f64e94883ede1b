/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_BACKUP_H
#define _PAXOSCTL_BACKUP_H

#include "paxosctl/cli/command.h"

extern const struct option_spec backup_options[];
int run_backup(const struct arguments *arguments);

#endif
