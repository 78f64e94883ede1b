/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_USERS_H
#define _PAXOS_MIGRATE_ETCD_USERS_H

/* Users and roles are not copied, because etcd's API does not reveal passwords. */

#include "remote.h"

/*
 * If @source has authentication enabled, print the commands that recreate its users
 * and roles on standard output, and exit unless @accepted.
 */
void users_check(struct remote *source, bool accepted);
/* At the end: warn if the copy lacks the authentication of @source. */
void users_remind(const struct remote *source);

#endif
