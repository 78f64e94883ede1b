/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_ENCRYPTION_H
#define _PAXOSCTL_ENCRYPTION_H

/* What status says about encryption. Kernel and agent each encrypt their own traffic. */

#include "paxosctl/cli/view.h"

/* A word or two for the first line. */
const char *encryption_summary(const struct group_view *view);
/* A line of its own, if the summary leaves something open. */
void encryption_print(const struct group_view *view);
void encryption_json(const struct group_view *view);

#endif
