// SPDX-License-Identifier: GPL-2.0
#include "census.h"
#include "client.h"
#include "feed.h"
#include "inquiry.h"
#include "newborn.h"
#include "pace.h"
#include "rule.h"
#include "window.h"

#define CHANGE_WORK 3000	/* instructions */

static struct {
	struct gateway *gateway;
	bool protected, records_rules;
	TAILQ_HEAD(waiting, client) waiting;
	unsigned int n_waiting;
} feed = { .waiting = TAILQ_HEAD_INITIALIZER(feed.waiting) };

bool feed_protected(void)
{
	return feed.protected;
}

void feed_protect(void)
{
	feed.protected = true;
}

void feed_wake(struct client *client)
{
	if (client->waits)
		return;
	client->waits = true;
	TAILQ_INSERT_TAIL(&feed.waiting, client, waiting);
	feed.n_waiting++;
}

void feed_forget(struct client *client)
{
	if (!client->waits)
		return;
	client->waits = false;
	TAILQ_REMOVE(&feed.waiting, client, waiting);
	feed.n_waiting--;
}

bool feed_reached(struct client *client, uint64_t revision, bool silent)
{
	if (feed_runs() && feed_revision() >= revision)
		return true;
	feed_wake(client);
	if (silent)
		hub_hurry(feed.gateway);
	return false;
}

bool feed_rests(struct client *client)
{
	if (feed_amid())
		feed_wake(client);
	return !feed_amid();
}

void feed_pump(void)
{
	unsigned int n = feed.n_waiting;
	struct client *client;

	/* Those that still have to wait come back at the end. */
	while (n--) {
		client = TAILQ_FIRST(&feed.waiting);
		feed_forget(client);
		if (!pace_yields(client))
			client_pump(client);
	}
}

static void feed_node(const struct paxos_pair *pair, const struct paxos_pair *before)
{
	const enum zk_event type = !pair->version ? ZK_NODE_DELETED :
				   pair->version == 1 ? ZK_NODE_CREATED : ZK_NODE_DATA_CHANGED;
	uint8_t room[PATH_MOST];
	const struct bytes path = layout_path(room, pair->key);

	if (type == ZK_NODE_CREATED && feed.protected && !newborn_add(pair, before))
		clients_drop(feed.gateway, DROP_MEMORY);
	watches_changed(type, path, pair->mod);
	if (type == ZK_NODE_DATA_CHANGED)
		return;
	watches_changed(ZK_NODE_CHILDREN_CHANGED, path_parent(path), pair->mod);
	census_add(type == ZK_NODE_CREATED ? 1 : -1);
}

static bool feed_take(const struct change *change, const struct change *first)
{
	const struct paxos_pair *pair = &change->kv;
	const struct bytes key = from_store(pair->key);

	pace_spend(CHANGE_WORK);
	if (layout_part(pair->key) == PART_DATA)
		feed_node(pair, change == first ? NULL : &change[-1].kv);
	else if (key.length == SESSION_KEY && bytes_begin(key, BYTES(LAYOUT_SESSION)))
		sessions_changed(pair);
	else if (bytes_are(key, LAYOUT_PROTECTED))
		feed.protected = pair->version;
	else if (bytes_are(key, LAYOUT_ZXID))
		layout_set_zxid(pair->version);
	else if (bytes_are(key, LAYOUT_IMPORTING) && pair->version)
		clients_drop(feed.gateway, DROP_IMPORTING);
	else if (bytes_begin(key, BYTES(LAYOUT_RULE)) && pair->version)
		rule_added(feed.gateway, key);
	else if (bytes_begin(key, BYTES(LAYOUT_RULE)))
		rules_record(feed.gateway);
	return true;
}

static void feed_ended(const struct change *changes, size_t n)
{
	size_t i;

	newborn_forget();
	/* Not earlier: until the revision ends, even new inquiries are for the old ACL. */
	for (i = 0; i < n; i++)
		if (layout_part(changes[i].kv.key) == PART_ACL)
			inquiries_changed(&changes[i].kv);
}

static void feed_moved(uint64_t revision)
{
	if (!feed.records_rules)
		rules_record(feed.gateway);
	feed.records_rules = true;
	census_start(feed.gateway, revision);
	window_move(revision);
	feed_pump();
}

/* Clients find out about missing changes when they restore their watches. */
static void feed_lost(enum feed_loss loss)
{
	clients_drop(feed.gateway, loss == FEED_RESTORED ? DROP_EXPIRED : DROP_COMPACTED);
	newborn_forget();
	census_forget();
	window_move(UINT64_MAX);
	feed_start(feed.gateway);
}

void feed_start(struct gateway *gateway)
{
	static const struct feed_reader reader = {
		.take = feed_take, .ended = feed_ended, .moved = feed_moved, .lost = feed_lost,
	};

	feed.gateway = gateway;
	feed.protected = false;
	feed.records_rules = false;
	layout_set_zxid(0);
	inquiries_start(gateway);
	feed_from_now(gateway, &reader);
}
