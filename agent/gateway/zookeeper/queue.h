/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_QUEUE_H
#define _PAXOS_ZOOKEEPER_QUEUE_H

/* The order of a connection's requests, answers and events. */

#include "request.h"

/**
 * struct queue - requests that are not answered yet, oldest first
 * @next: the first one that has not started, or NULL
 * @length, @size: how many there are, and the bytes of their frames
 * @seen: no read may be older than this revision. If it is @silent, the feed may have no
 *	  change in it
 * @zxid: of the last answer. The client has had all events up to there
 */
struct queue {
	TAILQ_HEAD(requests, request) requests;
	struct request *next;
	unsigned int length;
	size_t size;
	uint64_t seen;
	bool silent;
	uint64_t zxid;
};

bool queue_has_room(const struct client *client);
void queue_add(struct client *client, struct bytes frame);
/* Start and answer all that can be. */
void queue_run(struct client *client);
/* Only send the answers and events that are due. */
void queue_send(struct client *client);
/* Later reads must show at least @revision. */
void queue_saw(struct queue *queue, uint64_t revision, bool silent);
void queue_end(struct client *client);

#endif
