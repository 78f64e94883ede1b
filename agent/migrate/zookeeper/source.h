/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_SOURCE_H
#define _PAXOS_MIGRATE_ZOOKEEPER_SOURCE_H

/* Pipelined reads through the link. Errors of the session end the program. */

#include "znode.h"

#define SOURCE_WINDOW 64	/* nodes that may be in flight */

enum source_answer { SOURCE_FOUND, SOURCE_MISSING, SOURCE_DENIED };

/* Wait until the server has every write that its leader has committed. */
void source_sync(void);

/* Ask for a @whole node, or only for its stat. */
void source_ask(const char *path, bool whole);
/* Wait for the oldest answer. *@node is valid until the next call of either. */
enum source_answer source_take(const struct znode **node);

#endif
