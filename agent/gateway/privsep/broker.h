/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_BROKER_H
#define _PAXOS_GATEWAY_BROKER_H

/*
 * The broker is the process that keeps a gateway's privileges. The server, which handles the
 * clients, sends it requests. Each brings a socket of its own for the answer, so any thread may
 * ask, and closing that socket cancels the request.
 */

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>
#include "base/daemon.h"
#include "member/lease_times.h"

#define BROKER_BYTES	 (128 << 10)	/* after a request's header */
#define BROKER_NO_ANSWER (-1)

enum broker_op {
	BROKER_GROUP,		/* group.h */
	BROKER_OPEN,		/* these five: paths.h */
	BROKER_STAT,
	BROKER_LIST,
	BROKER_WRITE,
	BROKER_REMOVE,
	BROKER_SNAPSHOT,	/* backup/backup.h */
	BROKER_MOVE_LEADER,	/* these two: etcd/privileged.h */
	BROKER_LEASE_TIMES,
	BROKER_PROBE,		/* consul/privileged.h */
	BROKER_OPS
};

struct broker_header {
	uint64_t op;
	uint64_t number;
};

/**
 * struct broker_request - the broker must trust none of it
 * @op: enum broker_op
 * @number, @bytes, @length: its arguments. In the broker, a 0 byte follows @bytes
 * @socket: in the broker: the one for the answer
 * @cancelled: another thread sets it if the answer is no longer wanted; may be NULL
 * @ms: how long broker_ask() waits; 0: without limit
 */
struct broker_request {
	uint64_t op;
	uint64_t number;
	const void *bytes;
	size_t length;
	int socket;
	const atomic_bool *cancelled;
	unsigned int ms;
};

/* @error: 0 or an errno. @fd: a descriptor that the receiver owns, or -1. */
struct broker_answer {
	int error;
	int fd;
	uint64_t number;
	union {
		char text[DAEMON_ERROR];
		struct stat status;
		__le64 times[LEASE_TIMES_MAX];
	};
};

/* Runs in a thread of the broker, and may block. Returns 0, an errno or BROKER_NO_ANSWER. */
typedef int (*broker_handler)(const struct broker_request *request, struct broker_answer *answer);

/* broker.c. Allow @op, before broker_start(). All others are refused with EPERM. */
void broker_allow(enum broker_op op, broker_handler handler);
/* Fork the broker; there must be no other thread. Returns the socket to it, or -1 with errno. */
int broker_start(void);
void broker_stop(void);

/* ask.c, for the server. Without a broker, every request fails with ENOTCONN. */
extern int broker_socket;
/* Never blocks. Returns a socket that becomes readable with the answer, or a negative errno. */
int broker_send(const struct broker_request *request);
/* Take the answer from that socket. Returns @answer->error. */
int broker_receive(int socket, struct broker_answer *answer);
/* Do both, and wait. Returns @answer->error. */
int broker_ask(const struct broker_request *request, struct broker_answer *answer);

#endif
