/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_LEGACY_H
#define _PAXOSD_RECOVERY_LEGACY_H

/*
 * Admission below feature level 5. It uses heartbeats, because such a group may do without TCP.
 * replacement.h has the leader's side.
 */

#include "storage/new_identity.h"

/* Does a heartbeat that has arrived say that the group has no generations? */
bool legacy_is_heard(void);
/*
 * Report lost memory until the leader assigns a new id. That is 0 if the group has generations.
 * Returns false if the agent stops first.
 */
bool legacy_await_id(struct new_identity *identity);
/* Make it the id of the next process. 0, or -1 after saying why. */
int legacy_take_id(const struct new_identity *identity);

#endif
