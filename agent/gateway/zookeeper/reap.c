// SPDX-License-Identifier: GPL-2.0
#include "gateway/store/space.h"
#include "look.h"
#include "options.h"
#include "reap.h"
#include "stats.h"
#include "txn.h"
#include "write.h"

/* One round at a time, one node at a time. @path: the current one; empty before the first. */
static struct {
	struct gateway *gateway;
	sd_event_source *timer;
	struct store_call call;
	uint8_t room[PATH_MOST];
	struct bytes path;
} reap;

static void reap_next(void);

/* After an error, the next round does what is left. */
static void reap_rest(void)
{
	sd_event_source_set_time_relative(reap.timer, options.reap_interval * 1000ULL);
	sd_event_source_set_enabled(reap.timer, SD_EVENT_ONESHOT);
}

static void reap_deleted(struct store_call *call, const struct paxos_result *answer)
{
	(void)call;
	stats.reaped += !answer->error && answer->succeeded;
	if (answer->error)
		reap_rest();
	else
		reap_next();
}

static bool reap_is_due(const struct node *node)
{
	if (node->creates != node->deletes)
		return false;
	if (node->kind == NODE_TTL)
		return (int64_t)(clock_ms(CLOCK_REALTIME) - node->ttl) > node->mtime;
	return node->kind == NODE_CONTAINER && node->creates;
}

static void reap_found(struct store_call *call, const struct paxos_result *answer)
{
	const struct node node = look_result(answer);
	struct batch txn = { .borrows = true };

	if (answer->error) {
		reap_rest();
		return;
	}
	if (!reap_is_due(&node)) {
		reap_next();
		return;
	}
	batch_add(&txn, paxos_if(PAXOS_KV_TARGET_MOD, txn_key(&txn, reap.path, PART_DATA),
				 PAXOS_KV_RELATION_EQUAL, node.mzxid));
	batch_add(&txn, txn_childless(&txn, reap.path));
	txn_delete_node(&txn, reap.path);
	if (!batch_send(&txn, reap.gateway, call, reap_deleted))
		reap_rest();
}

static void reap_listed(struct store_call *call, const struct paxos_result *answer)
{
	const size_t skip = strlen(LAYOUT_REAP);
	struct bytes path = BYTES("");

	if (!answer->error && answer->n_pairs)
		path = (struct bytes){ (const uint8_t *)answer->pairs->key.at + skip,
				       answer->pairs->key.length - skip };
	if (!path_valid(path)) {
		reap_rest();
		return;
	}
	reap.path = (struct bytes){ memcpy(reap.room, path.at, path.length), path.length };
	look_node(reap.gateway, call, reap.path, 0, reap_found);
}

static void reap_next(void)
{
	struct paxos_request request = space_read(reap.gateway);
	uint8_t after[LAYOUT_KEY_MOST];

	request.flags = PAXOS_F_PREFIX;
	request.key = paxos_string(LAYOUT_REAP);
	request.after = layout_reap_key(after, reap.path);
	request.limit = 1;
	store_read(reap.gateway->store, &reap.call, READ_GUESS, &request, reap_listed);
}

static int reap_round(sd_event_source *source, uint64_t usec, void *context)
{
	(void)source, (void)usec, (void)context;
	reap.path = BYTES("");
	reap_next();
	return 0;
}

bool reap_start(struct gateway *gateway)
{
	reap.gateway = gateway;
	return sd_event_add_time_relative(gateway->event, &reap.timer, CLOCK_MONOTONIC,
					  options.reap_interval * 1000ULL, 1000, reap_round,
					  NULL) >= 0;
}
