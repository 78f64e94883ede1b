// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * What a queue holds. A walk over its keys takes whole subtrees of places from their
 * summaries. It visits each claim, because that may be older than its place, or have none.
 */

/* @position: of the oldest item so far, whose place is @walk.best */
struct taker {
	struct kv_walk walk;
	struct kv_census *census;
	u64 position;
};

static enum kv_part part_of(const struct kv_walk *walk, const struct kv_key *key)
{
	return kv_span_has(&walk->span, key->name, key->len) ?
	       kv_queue_part(key->name, key->len, walk->span.key_len) : KV_PARTS;
}

static bool has_items(enum kv_part part)
{
	return part == KV_PART_ORDER || part == KV_PART_DELAY;
}

static void take_count(struct kv_census *census, enum kv_part part, u32 count)
{
	census->items += has_items(part) ? count : 0;
	census->delayed += part == KV_PART_DELAY ? count : 0;
	census->dead += part == KV_PART_DEAD ? count : 0;
}

static void take_position(struct taker *taker, const struct kv_version *place, u64 position)
{
	const struct kv_version *best = taker->walk.best;

	if (best && (kv_order_numbers(position, taker->position) ?:
		     kv_order_bytes(place->key->name, place->key->len, best->key->name,
				    best->key->len)) >= 0)
		return;
	taker->walk.best = place;
	taker->position = position;
}

static void take_claim(struct taker *taker, const struct kv_version *claim, enum kv_part part)
{
	const u16 space = taker->walk.span.key_len;
	const u16 id = space + strlen(kv_queue_parts[KV_PART_CLAIM]);
	const u16 prefix = space + strlen(kv_queue_parts[part]), id_len = claim->key->len - id;
	const struct kv_version *place;
	u8 key[KV_QUEUE_KEY_MAX];

	memcpy(key, claim->key->name, space);
	memcpy(key + space, kv_queue_parts[part], prefix - space);
	memcpy(key + prefix, claim->key->name + id, id_len);
	place = kv_key_at(kv_key_find(taker->walk.store, key, prefix + id_len),
			  taker->walk.revision);
	if (!place)
		return;
	taker->census->claimed++;
	take_position(taker, place, claim->create);
}

static void take_key(struct taker *taker, const struct kv_key *key)
{
	const struct kv_version *version = kv_key_at(key, taker->walk.revision);
	const enum kv_part part = part_of(&taker->walk, key);

	if (!version || key->stray)
		return;
	take_count(taker->census, part, 1);
	if (has_items(part)) {
		take_position(taker, version, version->create);
	} else if (part == KV_PART_CLAIM) {
		take_claim(taker, version, KV_PART_DELAY);
		take_claim(taker, version, KV_PART_ORDER);
	}
}

/* Of the keys that exist at or below @top. There must be one. */
static const struct kv_version *oldest_below(const struct kv_key *top)
{
	const struct kv_version *version;
	const struct kv_node *left;

	for (;;) {
		left = top->node.child[0];
		version = kv_key_current(top);
		if (left && node_key(left)->first == top->first) {
			top = node_key(left);
			continue;
		}
		if (version && version->create == top->first)
			return version;
		top = node_key(top->node.child[1]);
	}
}

static const struct kv_key *key_at_end(const struct kv_key *top, int side)
{
	while (top->node.child[side])
		top = node_key(top->node.child[side]);
	return top;
}

/* order/ is the last part. The timers of delayed items come after it. */
static bool follows_parts(const struct kv_walk *walk, const struct kv_key *key)
{
	const u16 space = walk->span.key_len;

	return kv_span_has(&walk->span, key->name, key->len) && key->len > space &&
	       key->name[space] > PAXOS_KEYS_ORDER[0];
}

static bool take_passes(struct kv_walk *walk, const struct kv_key *top)
{
	struct taker *taker = list_entry(walk, struct taker, walk);
	const struct kv_key *first;
	enum kv_part part;

	if (kv_walk_absent(walk, top))
		return true;
	first = key_at_end(top, 0);
	if (follows_parts(walk, first))
		return true;
	if (top->changed > walk->revision || top->strays)
		return false;
	part = part_of(walk, first);
	if (part == KV_PART_CLAIM || part == KV_PARTS || part != part_of(walk, key_at_end(top, 1)))
		return false;
	take_count(taker->census, part, top->count);
	if (has_items(part))
		take_position(taker, oldest_below(top), top->first);
	return true;
}

/* Is it the whole prefix queue/NAME/? */
bool kv_range_is_queue(const struct kv_range *range)
{
	return range->prefix_len && !range->end && !range->after &&
	       kv_queue_space(range->prefix, range->prefix_len) == range->prefix_len;
}

/**
 * kv_queue_census() - count the items of a queue, and find the oldest
 * @store: the store, which may rest
 * @range: see kv_range_is_queue()
 * @census: filled in, also if there is no item
 * @oldest: gets the place of that item
 *
 * The cost grows with the claims, but only with the logarithm of the other items.
 *
 * Return: as kv_get_oldest().
 */
int kv_queue_census(struct kv_store *store, struct kv_range *range, struct kv_census *census,
		    struct kv_pair *oldest)
{
	struct taker taker = { .walk.passes = take_passes, .census = census };
	struct kv_key *key;
	int err = kv_range_walk(store, range, &taker.walk, &key);

	*census = (struct kv_census){ .items = 0 };
	for (; key; key = kv_walk_next(&taker.walk, key))
		take_key(&taker, key);
	return kv_walk_best(&taker.walk, err, oldest);
}
