/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NET_ZOOKEEPER_SESSION_H
#define _PAXOS_NET_ZOOKEEPER_SESSION_H

/*
 * A ZooKeeper session that moves from host to host with its watches. What it
 * sees goes into a trace, which ../sessions.awk checks.
 */

#include <stdio.h>
#include "../../recording.h"
#include "zookeeper_call.h"

enum zk_op {
	ZK_CREATE = 1,
	ZK_DELETE = 2,
	ZK_GET_DATA = 4,
	ZK_SET_DATA = 5,
	ZK_SYNC = 9,
	ZK_GET_CHILDREN2 = 12,
	ZK_SET_WATCHES = 101,
};

enum zk_error {
	ZK_SYSTEM_ERROR = -1,	/* the store is full */
	ZK_CONNECTION_LOSS = -4,
	ZK_BAD_VERSION = -103,
	ZK_NODE_EXISTS = -110,
	ZK_SESSION_EXPIRED = -112,
	ZK_SESSION_MOVED = -118,
};

struct zk_watch {
	char path[ZK_TEXT_SIZE];
	bool children;
	bool armed;
};

struct zk_session {
	FILE *trace;
	uint32_t timeout_ms;	/* for an answer */
	int fd;			/* -1: not connected */
	int64_t id, password[2];
	int64_t zxid;		/* of the last answer */
	int32_t sent, answered;	/* xids */
	struct zk_frame request, answer;
	struct zk_watch watches[KEYS_MAX + 1];
	unsigned int watch_count;
};

/* Resume the session on @host. If it has expired, the next call begins another. */
bool zk_open(struct zk_session *session, const char *host);
void zk_drop(struct zk_session *session);

/* Begin session->request. The caller adds the rest, and sends it. */
struct zk_frame *zk_begin(struct zk_session *session, enum zk_op op,
			  const char *path);

/*
 * Wait for the next answer, whose body is then in session->answer. Returns 0,
 * @tolerated, or an error that has closed the connection. Only after
 * ZK_CONNECTION_LOSS is the outcome unknown. Other errors end the program.
 */
int zk_await(struct zk_session *session, enum zk_error tolerated);

#endif
