/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_STORAGE_REMOVAL_H
#define _PAXOSD_STORAGE_REMOVAL_H

/*
 * The record that this host was once removed from the cluster of @config, and so must never found
 * it. It is an empty file beside the state directory, which may be emptied or be a mount point.
 * Nothing deletes it: it does not keep the host from joining again.
 */

#include <stdbool.h>

struct config;

/* Valid until the next call. */
const char *removal_path(const struct config *config);
bool removal_is_recorded(const struct config *config);
/* Returns 0 once it is on the disk, or -1 after saying why. */
int removal_record(const struct config *config);

#endif
