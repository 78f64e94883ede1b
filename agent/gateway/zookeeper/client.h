/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_CLIENT_H
#define _PAXOS_ZOOKEEPER_CLIENT_H

/*
 * One connection, with all that belongs to it. Only the session outlives it.
 *
 * Whatever may let a client go on calls client_pump(), which does all that is possible by
 * then. Only client_release() frees the client: that happens in a later turn of the loop.
 */

#include <sys/queue.h>
#include "event.h"
#include "identity.h"
#include "queue.h"
#include "session.h"
#include "stats.h"
#include "watch.h"
#include "write.h"

enum client_state {
	CLIENT_NEW,	/* its first frame has yet to come, or to be looked at */
	CLIENT_OPENING,	/* the store is asked about its session */
	CLIENT_OPEN,
	CLIENT_CLOSED,
};

/**
 * struct client - the protocol's state of a connection
 * @connection: NULL once it has ended, while the watches are being freed
 * @in: bytes that are not decoded yet; they take @charged of the budget for requests
 * @received, @sent: frames
 * @began: when its first bytes came
 * @tally: for wchs
 * @login: its SASL exchange, or NULL
 * @full: it has stopped because the client does not read
 * @waits: it is among those whom the feed will pump, by @waiting
 * @held: it is in the window's line, by @holding
 * @inquires: it is among the waiters of an inquiry, by @inquiring
 * @paced: it waits for a later turn of the loop, by @pacing
 * @restores: its place for a large setWatches; it waits for one by @restoring
 */
struct client {
	struct connection *connection;
	struct gateway *gateway;
	enum client_state state;
	struct buffer in;
	size_t charged;
	uint64_t received, sent;
	uint64_t began;
	struct answers answers;
	struct tally tally;
	bool full;
	bool waits;
	bool held;
	bool inquires;
	bool paced;
	enum restore_place restores;
	TAILQ_ENTRY(client) waiting, holding, pacing, restoring;
	LIST_ENTRY(client) inquiring;
	struct identity identity;
	struct login *login;
	struct session session;
	struct queue queue;
	struct chain chain;
	struct watches watches;
	struct events events;
};

#define client_of(pointer, member) \
	((struct client *)((char *)(pointer) - offsetof(struct client, member)))

extern const struct protocol zookeeper;

void client_pump(struct client *client);
/* Is so much unread that nothing should be added? If so, it is pumped when there is room. */
bool client_full(struct client *client);
/* Where to put one more frame. */
struct buffer *client_out(struct client *client);
/* End the connection once its output is written. */
void client_close(struct client *client);
/* End it now. The client sees ConnectionLoss, and takes its session elsewhere. */
void client_drop(struct client *client, enum drop why);
/* The same after an error of the store. */
void client_fail(struct client *client, int error);
/* Its connection has ended: free it, in several turns if it has many watches. */
void client_release(struct client *client);
void clients_drop(struct gateway *gateway, enum drop why);
/* The loop's monotonic time in microseconds. */
uint64_t client_now(const struct client *client);

#endif
