/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_SPOOL_H
#define _PAXOS_MIGRATE_ZOOKEEPER_SPOOL_H

/* The nodes that were read, in a temporary file. Errors end the program. */

#include <sys/types.h>
#include "znode.h"

/* Start with all zeros. @node is the record at @offset, valid until the next step. */
struct spool_cursor {
	struct znode node;
	off_t offset, next;
	uint8_t *memory;
};

void spool_open(void);
void spool_append(const struct znode *node);
uint64_t spool_count(void);
/* Step to the next node. False at the end; a later call finds what was appended since. */
bool spool_next(struct spool_cursor *cursor);
/* The node at @offset has one child less. */
void spool_drop_child(off_t offset);

#endif
