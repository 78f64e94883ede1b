/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_RESTORE_H
#define _PAXOS_ZOOKEEPER_RESTORE_H

/*
 * setWatches, with which a client restores its watches after reconnecting. When a host dies,
 * all its clients do that at once. So a request stays in its frame, which is smaller than the
 * watches will be, and is done in slices: each is a read of its own, with its own revision.
 * Large requests are admitted a few at a time, in the order of their arrival.
 */

#include "jute.h"

#define RESTORE_SLICE 128	/* watches */

struct client;
struct request;

/**
 * struct restore - how far a request has come
 * @rest: of its frame
 * @lists: how many have begun; the last of them has @left more paths. 0: no slice follows
 * @large: it needs a place, and pings overtake it
 */
struct restore {
	struct jute rest;
	int lists;
	uint32_t left;
	bool large;
};

enum restore_place { RESTORE_NONE, RESTORE_WAITS, RESTORE_RUNS };

/* Take what follows the request's header in @in. */
void restore_decode(struct request *request, struct jute *in);
/* Decode the next slice. An op's number is the index of its list. False: the client was dropped. */
bool restore_slice(struct request *request);
/* Has @client a place for a large request? If not, it is pumped when it has. */
bool restore_enter(struct client *client);
/* It gives up its place, or no longer waits for one. */
void restore_leave(struct client *client);

#endif
