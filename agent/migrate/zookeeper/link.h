/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_LINK_H
#define _PAXOS_MIGRATE_ZOOKEEPER_LINK_H

/* One session with ZooKeeper, with pipelined requests. It sends no pings, so do not let it idle. */

#include "gateway/zookeeper/identity.h"
#include "gateway/zookeeper/protocol.h"

#define LINK_LOST (-4)	/* ConnectionLoss */

/* Returns the name of the host that has answered, or exits. */
const char *link_open(const char *servers);
void link_close(void);

/* Begin a request, with @path unless that is NULL. The caller adds the rest to the result. */
struct buffer *link_ask(enum zk_opcode opcode, const char *path);
/* Wait for the oldest answer, and return its error. *@body is valid until the next call. */
int link_take(struct jute *body);
/* The highest zxid of all answers so far. */
int64_t link_zxid(void);
/* Exit if there is an @error, saying that it cannot do @what with @path. */
void link_check(int error, const char *what, const char *path);

#endif
