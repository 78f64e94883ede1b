/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_BUNDLE_H
#define _PAXOSCTL_BUNDLE_H

#include "paxosctl/cli/command.h"

/* health --bundle: write a support bundle to @path. Returns an exit status. */
int bundle_write(const struct arguments *arguments, const char *path);
/* Print the files in /etc/paxos without their secrets, or complain. */
void bundle_print_configs(void);

#endif
