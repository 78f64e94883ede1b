/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_NEWBORN_H
#define _PAXOS_ZOOKEEPER_NEWBORN_H

/*
 * The ACLs of the nodes that the feed's current revision has created so far. A multi may delete
 * them again, so the store cannot be asked. They point into the feed's changes.
 */

#include "layout.h"

/* @created is a new PART_DATA, and @before the change before it, or NULL. False: out of memory. */
bool newborn_add(const struct paxos_pair *created, const struct paxos_pair *before);
/* NULL if @path is not one of them. */
const struct bytes *newborn_acl(struct bytes path);
void newborn_forget(void);

#endif
