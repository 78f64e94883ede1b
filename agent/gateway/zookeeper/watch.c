// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "client.h"
#include "newborn.h"

#define WATCH_ONCE   (WATCH_DATA | WATCH_CHILDREN)
#define WATCHES_MOST (64 << 20)	/* bytes, of one client */
#define WATCHES_FEW  (16 << 10)

/**
 * struct watch - of one client on one path
 * @place: in @tree, by path and client
 * @modes: that are set
 * @expected: that a read may be about to set
 * @armed: those of both for which changes are queued. One change is enough for a one-shot mode
 */
struct watch {
	struct kv_node place;
	LIST_ENTRY(watch) link;
	struct client *client;
	uint32_t length;
	uint8_t modes, expected, armed;
	uint8_t path[];
};

struct place {
	struct bytes path;
	const struct client *client;
};

static struct kv_tree tree;
static size_t n_recursive;

static struct bytes watch_path(const struct watch *watch)
{
	return (struct bytes){ watch->path, watch->length };
}

static int watch_order(const struct kv_node *node, const void *context)
{
	const struct watch *watch = (const struct watch *)node;
	const struct place *place = context;

	return kv_order_bytes(watch->path, watch->length, place->path.at, place->path.length) ?:
	       kv_order_numbers((uintptr_t)watch->client, (uintptr_t)place->client);
}

static struct watch *watch_find(const struct client *client, struct bytes path)
{
	return (struct watch *)kv_tree_find(&tree, watch_order, &(struct place){ path, client });
}

/* Every change of the three masks goes through here. It frees a watch that has none. */
static void watch_change(struct watch *watch, uint8_t modes, uint8_t expected, uint8_t armed)
{
	struct watches *watches = &watch->client->watches;

	armed &= modes | expected;
	n_recursive += !!(armed & WATCH_RECURSIVE) - !!(watch->armed & WATCH_RECURSIVE);
	stats.watches += __builtin_popcount(modes) - __builtin_popcount(watch->modes);
	watches->on_data += !!(modes & ~WATCH_CHILDREN) - !!(watch->modes & ~WATCH_CHILDREN);
	watch->modes = modes;
	watch->expected = expected;
	watch->armed = armed;
	if (modes || expected)
		return;
	kv_tree_remove(&tree, &watch->place, NULL);
	LIST_REMOVE(watch, link);
	arena_budget_charge(&watches->memory, watches->memory - sizeof(*watch) - watch->length);
	free(watch);
}

static struct watch *watch_new(struct client *client, struct bytes path)
{
	const size_t memory = client->watches.memory + sizeof(struct watch) + path.length;
	struct watch *watch = calloc(1, sizeof(*watch) + path.length);

	/* When memory is short, what is left is for requests and for those with few watches. */
	if (!watch || memory > (arena_budget_short() ? WATCHES_FEW : WATCHES_MOST) ||
	    !arena_budget_charge(&client->watches.memory, memory)) {
		free(watch);
		return NULL;
	}
	watch->client = client;
	watch->length = path.length;
	memcpy(watch->path, path.at, path.length);
	kv_tree_insert(&tree, &watch->place, watch_order, &(struct place){ path, client }, NULL);
	LIST_INSERT_HEAD(&client->watches.all, watch, link);
	return watch;
}

bool watch_expect(struct client *client, struct bytes path, uint8_t modes)
{
	struct watch *watch = watch_find(client, path) ?: watch_new(client, path);

	if (watch)
		watch_change(watch, watch->modes, watch->expected | modes, watch->armed | modes);
	return watch;
}

void watch_set(struct client *client, struct bytes path, uint8_t modes)
{
	struct watch *watch = watch_find(client, path);

	watch_change(watch, watch->modes | modes, watch->expected, watch->armed);
}

void watch_settle(struct client *client, struct bytes path)
{
	struct watch *watch = watch_find(client, path);

	if (watch)
		watch_change(watch, watch->modes, 0, watch->armed);
}

uint8_t watch_modes(struct client *client, struct bytes path)
{
	const struct watch *watch = watch_find(client, path);

	return watch ? watch->modes : 0;
}

void watch_remove(struct client *client, struct bytes path, uint8_t modes)
{
	struct watch *watch = watch_find(client, path);

	if (watch)
		watch_change(watch, watch->modes & ~modes, watch->expected, watch->armed);
}

bool watches_end(struct client *client, unsigned int most)
{
	while (most-- && !LIST_EMPTY(&client->watches.all))
		watch_change(LIST_FIRST(&client->watches.all), 0, 0, 0);
	return LIST_EMPTY(&client->watches.all);
}

/* The modes on a change's own path that it triggers. */
static uint8_t watch_triggered(enum zk_event type)
{
	return type == ZK_NODE_DELETED ? WATCH_ANY :
	       type == ZK_NODE_CHILDREN_CHANGED ? WATCH_CHILDREN | WATCH_PERSISTENT :
						  WATCH_ANY & ~WATCH_CHILDREN;
}

/* Step to the next ancestor whose recursive watches a change triggers. False: there is none. */
static bool watch_climb(enum zk_event type, struct bytes *path)
{
	if (!n_recursive || type == ZK_NODE_CHILDREN_CHANGED || path_is_root(*path))
		return false;
	*path = path_parent(*path);
	return true;
}

static struct watch *watch_on(struct kv_node *node, struct bytes path)
{
	struct watch *watch = (struct watch *)node;

	return watch && bytes_equal(watch_path(watch), path) ? watch : NULL;
}

bool watches_tally(struct tally *tally, unsigned int most)
{
	struct kv_node *node = kv_tree_seek(&tree, watch_order,
					    &(struct place){ bytes_of(&tally->next), NULL });
	const struct watch *watch;
	unsigned int n = 0;
	struct bytes path;
	bool on_data;

	while (node && n < most) {
		path = watch_path((struct watch *)node);
		for (on_data = false; (watch = watch_on(node, path)); node = kv_tree_step(node, 1), n++)
			on_data |= watch->modes & ~WATCH_CHILDREN && watch->client->connection;
		tally->paths += on_data;
	}
	if (!node)
		return true;
	path = watch_path((struct watch *)node);
	buffer_empty(&tally->next);
	buffer_add(&tally->next, path.at, path.length);
	return tally->next.failed;
}

void watches_changed(enum zk_event type, struct bytes path, uint64_t revision)
{
	static uint64_t serial;
	struct change_note note = { ++serial, revision, type, path, newborn_acl(path) };
	uint8_t modes = watch_triggered(type);
	struct watch *watch, *next;

	if (!tree.root)
		return;
	do {
		next = watch_on(kv_tree_seek(&tree, watch_order, &(struct place){ path, NULL }),
				path);
		while ((watch = next)) {
			/* Sending the event frees watches, but only those of its own client. */
			next = watch_on(kv_tree_step(&watch->place, 1), path);
			if (!(watch->armed & modes))
				continue;
			watch->armed &= ~(modes & WATCH_ONCE);
			events_add(watch->client, &note);
		}
		modes = WATCH_RECURSIVE;
	} while (watch_climb(type, &path));
}

bool watches_fire(struct client *client, enum zk_event type, struct bytes path)
{
	const uint8_t modes = watch_modes(client, path) & watch_triggered(type);

	if (modes & WATCH_ONCE)
		watch_remove(client, path, modes & WATCH_ONCE);
	if (modes)
		return true;
	while (watch_climb(type, &path))
		if (watch_modes(client, path) & WATCH_RECURSIVE)
			return true;
	return false;
}
