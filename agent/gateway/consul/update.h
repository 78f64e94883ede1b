/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_UPDATE_H
#define _PAXOS_CONSUL_UPDATE_H

/*
 * An atomic change to one node: its record, services, checks and sessions. It is planned from
 * a current mirror, and planned again if the node has changed before it commits. A gateway runs
 * the updates of one node one at a time, in order.
 */

#include "batch.h"
#include "feed.h"
#include "gateway/net/timer.h"
#include "mirror.h"
#include "request.h"
#include "turn.h"

/**
 * struct update - in the caller's memory until @done
 * @plan: reads the mirror, and calls update_put() and update_delete(), which do not change the
 *	mirror; or sets @fault. It may be called again, so it has no other effects. If it
 *	changes nothing, nothing is written
 * @done: called once, never from update_submit(). Unless @fault is set, the mirror has the change
 * @request: of update_request()
 * @progress, @scratch: for a plan that pauses; 0 and NULL when it begins. @scratch is released
 * @economizes: see update_economizes(), which notes that it @may_economize
 *
 * The rest is private:
 * @ended: the sessions that it ends, each with its lease
 * @least: the revision that the first plan must see
 * @committed: one of its transactions has; @planned: the one with the plan
 * @frugal: the store is full
 * @paused: the plan goes on in @task, unless the node's @guard has another revision by then
 * @unfinished: the plan ends more sessions than fit into one transaction
 */
struct update {
	void (*plan)(struct update *update);
	void (*done)(struct update *update);
	struct fault fault;
	struct request *request;
	size_t progress;
	json_t *scratch;
	bool economizes, may_economize;

	char node[NAME_MOST + 2];
	const char *success;
	struct batch batch;
	json_t *ended;
	uint64_t least, guard;
	bool has_turn, committed, planned, node_stays, frugal, unfinished, paused;
	struct task task;
	struct turn turn;
	struct store_call ask;
	struct feed_wait wait;
	struct timer deadline;
};

/* Initialises @update. @node is copied. */
void update_submit(struct update *update, const char *node, void (*plan)(struct update *),
		   void (*done)(struct update *));
/* The same for a request, which is answered with the fault, or with @success: JSON or "". */
void update_request(struct request *request, const char *node, void (*plan)(struct update *),
		    const char *success);

/*
 * Both do nothing if the mirror is that way already. A check that turns critical or is deleted
 * ends its sessions, and so does a deleted node. Use each key at most once in a plan.
 * update_put() takes over @json; NULL: out of memory. A record has at most 31 KiB.
 */
void update_put(struct update *update, const char *key, json_t *json, uint64_t lease);
void update_delete(struct update *update, const char *key);
/*
 * A plan asks this before it adds growth that it could do without. False at first. If there is no
 * room then, it is planned again, and this is true.
 */
bool update_economizes(struct update *update);
/* A long plan asks this after each item. True: it must return, and is called again to go on. */
bool update_pauses(struct update *update);
/* End the session @id if it exists, and release its locks. */
void update_end_session(struct update *update, const char *id);
/* Free the lease of a session that does not exist. It may be 0. */
void lease_revoke(uint64_t lease);

#endif
