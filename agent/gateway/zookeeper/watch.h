/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_WATCH_H
#define _PAXOS_ZOOKEEPER_WATCH_H

/*
 * Who watches which path. A change is looked up twice: when the feed has it, to find the
 * clients for which it is queued, and when its turn comes, to see whether it is an event.
 */

#include <sys/queue.h>
#include "jute.h"
#include "protocol.h"

struct client;

enum watch_mode {
	WATCH_DATA = 1 << 0,
	WATCH_CHILDREN = 1 << 1,
	WATCH_PERSISTENT = 1 << 2,
	WATCH_RECURSIVE = 1 << 3,
	WATCH_ANY = 0xf,
};

/* Those of one client. They take @memory of the budget for requests. */
struct watches {
	LIST_HEAD(watch_list, watch) all;
	size_t memory;
	size_t on_data;	/* those that are not only for children */
};

/* How many @paths before @next have watches on their data. All 0 at first. */
struct tally {
	struct buffer next;
	size_t paths;
};

/*
 * A read that may set a watch calls watch_expect() when it starts, so that changes after its
 * revision are queued. False: there are too many watches. When it is answered, it calls
 * watch_set() or not, and then watch_settle().
 */
bool watch_expect(struct client *client, struct bytes path, uint8_t modes);
void watch_set(struct client *client, struct bytes path, uint8_t modes);
void watch_settle(struct client *client, struct bytes path);

uint8_t watch_modes(struct client *client, struct bytes path);
void watch_remove(struct client *client, struct bytes path, uint8_t modes);
/* Remove up to @most. Returns whether none is left. */
bool watches_end(struct client *client, unsigned int most);

/* Go on counting, over about @most watches. Returns whether it has reached the end. */
bool watches_tally(struct tally *tally, unsigned int most);

/* Queue a change for all who may want it. */
void watches_changed(enum zk_event type, struct bytes path, uint64_t revision);
/* Does @client want it? Its one-shot watches for it are removed. */
bool watches_fire(struct client *client, enum zk_event type, struct bytes path);

#endif
