/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_COPY_H
#define _PAXOS_MIGRATE_ZOOKEEPER_COPY_H

/* The copy in the store. Call these in order. Errors and refusals end the program. */

#include <stdbool.h>
#include <stdint.h>
#include "znode.h"

/* Refuse a store that has sessions, or nodes unless they may be @replaced. */
void copy_open(uint32_t group, const char *prefix, bool replaced);
/* Note an ephemeral node, which a client will create again. */
void copy_expect(const struct znode *node);
/* Refuse a store that has no room for the spool and for those. */
void copy_check_room(void);
/* Lock the gateways out, delete the old nodes, and write those of the spool. */
void copy_write(void);
/* Let the gateways serve them, with zxids above @zxid. */
void copy_finish(uint64_t zxid);

/* For an export instead: fill the spool, parents first. Refuse sessions unless it may be @busy. */
void copy_fetch(uint32_t group, const char *prefix, bool busy);
/* Has the tree been written to since that began? */
bool copy_changed(void);

#endif
