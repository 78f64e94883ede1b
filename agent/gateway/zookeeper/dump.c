// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include "client.h"
#include "dump.h"
#include "feed.h"
#include "words.h"

#define DUMP_MOST (64 << 20)

/* A session that has ephemeral nodes, and its part of the answer. */
struct owner {
	struct kv_node place;
	uint64_t id;
	struct buffer text;
};

/* @in_tree: the scan has passed the sessions. @charged: the memory of all texts */
static struct dump {
	struct scan scan;
	struct client *client;
	bool in_tree;
	struct buffer sessions;
	struct kv_tree owners;
	size_t n_sessions, n_owners;
	size_t charged;
} dump;

static int owner_order(const struct kv_node *node, const void *id)
{
	return kv_order_numbers(((const struct owner *)node)->id, *(const uint64_t *)id);
}

/* @text had a @size before it was added to. */
static bool dump_charge(const struct buffer *text, size_t size)
{
	const size_t total = dump.charged + text->size - size;

	return !text->failed && total <= DUMP_MOST && arena_budget_charge(&dump.charged, total);
}

static bool dump_session(const struct paxos_pair *pair)
{
	const size_t size = dump.sessions.size;

	words_print(&dump.sessions, "0x%" PRIx64 "\t%ums\n", pair->lease,
		    be32toh(turn_read(pair).timeout));
	dump.n_sessions++;
	return dump_charge(&dump.sessions, size);
}

static bool dump_node(const struct paxos_pair *pair)
{
	uint8_t room[PATH_MOST];
	struct owner *owner;
	struct bytes path;
	size_t size;

	if (!pair->lease || layout_part(pair->key) != PART_DATA)
		return true;
	owner = (struct owner *)kv_tree_find(&dump.owners, owner_order, &pair->lease);
	size = owner ? owner->text.size : 0;
	if (!owner) {
		owner = calloc(1, sizeof(*owner));
		if (!owner)
			return false;
		owner->id = pair->lease;
		kv_tree_insert(&dump.owners, &owner->place, owner_order, &owner->id, NULL);
		words_print(&owner->text, "0x%" PRIx64 ":\n", owner->id);
		dump.n_owners++;
	}
	path = layout_path(room, pair->key);
	buffer_text(&owner->text, "\t");
	buffer_add(&owner->text, path.at, path.length);
	buffer_text(&owner->text, "\n");
	return dump_charge(&owner->text, size);
}

/* As a follower prints it, which does not know when sessions expire, either. */
static void dump_print(struct buffer *out)
{
	const struct buffer *text;
	struct kv_node *node;

	words_print(out, "SessionTracker dump:\nGlobal Sessions(%zu):\n", dump.n_sessions);
	buffer_add(out, buffer_at(&dump.sessions), dump.sessions.length);
	words_print(out, "ephemeral nodes dump:\nSessions with Ephemerals (%zu):\n", dump.n_owners);
	for (node = kv_tree_end(dump.owners.root, 0); node; node = kv_tree_step(node, 1)) {
		text = &((struct owner *)node)->text;
		buffer_add(out, buffer_at(text), text->length);
	}
	buffer_text(out, "Connections dump:\n");
}

void dump_forget(struct client *client)
{
	struct owner *owner;

	if (dump.client != client)
		return;
	scan_stop(&dump.scan);
	while ((owner = (struct owner *)dump.owners.root)) {
		kv_tree_remove(&dump.owners, &owner->place, NULL);
		buffer_free(&owner->text);
		free(owner);
	}
	buffer_free(&dump.sessions);
	arena_budget_charge(&dump.charged, 0);
	dump = (struct dump){ .client = NULL };
	feed_pump();
}

static void dump_take(struct store_call *ask, const struct paxos_result *page);

static void dump_scan(const char *prefix, uint32_t flags)
{
	struct gateway *gateway = dump.client->gateway;

	dump.scan.purpose = READ_STALE;
	scan_set(&dump.scan, gateway, PAXOS_F_PREFIX | flags, paxos_string(prefix),
		 paxos_string(""));
	scan_start(&dump.scan, gateway->store, dump_take);
}

static void dump_take(struct store_call *ask, const struct paxos_result *page)
{
	struct client *client = dump.client;
	int error = page->error;
	size_t i;

	(void)ask;
	/* It may have been answered otherwise meanwhile. */
	if (client->state == CLIENT_CLOSED) {
		dump_forget(client);
		return;
	}
	for (i = 0; !error && i < page->n_pairs; i++)
		if (!(dump.in_tree ? dump_node : dump_session)(&page->pairs[i]))
			error = -ENOMEM;
	if (!error && page->more && page->n_pairs) {
		/* Each page is of the latest revision, so that compaction cannot overtake it. */
		scan_resume(&dump.scan, 0, page->pairs[page->n_pairs - 1].key);
		return;
	}
	if (!error && !dump.in_tree) {
		dump.in_tree = true;
		dump_scan(LAYOUT_TREE, PAXOS_F_KEYS);
		return;
	}
	if (error) {
		client_fail(client, error);
	} else {
		dump_print(&client->connection->out);
		client_close(client);
	}
	dump_forget(client);
}

void dump_begin(struct client *client)
{
	if (!dump.client) {
		dump.client = client;
		dump_scan(LAYOUT_SESSION, 0);
	} else if (dump.client != client) {
		feed_wake(client);
	}
}
