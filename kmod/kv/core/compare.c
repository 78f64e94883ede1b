// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/* Does every number from @low to @high have this @relation to @number? */
static bool numbers_hold(u64 low, u64 high, u64 number, u8 relation)
{
	switch (relation) {
	case KV_EQUAL:
		return low == number && high == number;
	case KV_NOT_EQUAL:
		return low > number || high < number;
	case KV_LESS:
		return high < number;
	default:
		return low > number;
	}
}

static u64 version_number(const struct kv_version *version, u8 target)
{
	switch (target) {
	case KV_ON_VERSION:
	case KV_ON_RANGE_VERSION:
		return version->version;
	case KV_ON_CREATE:
	case KV_ON_RANGE_CREATE:
		return version->create;
	case KV_ON_MOD:
	case KV_ON_RANGE_MOD:
		return version->revision;
	default:
		return version->lease;
	}
}

/* Of a key; @version is NULL if it is missing. */
static bool version_holds(const struct kv_version *version,
			  const struct kv_item *item)
{
	u64 number;
	int sign;

	if (item->target != KV_ON_VALUE && item->target != KV_ON_RANGE_VALUE) {
		number = version ? version_number(version, item->target) : 0;
		return numbers_hold(number, number, item->number, item->what);
	}
	if (!version)
		return false;
	sign = kv_order_bytes(version->value, version->value_len,
			      item->value + item->number,
			      item->value_len - item->number);
	return numbers_hold(sign > 0, sign > 0, sign < 0, item->what);
}

struct comparing {
	struct kv_walk walk;
	const struct kv_item *item;
	bool any;
};

/* Once a key is known to exist, pass subtrees in which the compare must hold. */
static bool compare_passes(struct kv_walk *walk, const struct kv_key *top)
{
	const struct comparing *comparing =
		list_entry(walk, struct comparing, walk);
	const struct kv_item *item = comparing->item;

	if (!top->count)
		return true;
	if (!comparing->any || item->target >= KV_ON_RANGE_LEASE)
		return false;
	if (item->target == KV_ON_RANGE_VERSION)
		return numbers_hold(1, ~0ULL, item->number, item->what);
	return numbers_hold(top->first, top->changed, item->number, item->what);
}

static bool range_holds(struct comparing *comparing)
{
	const struct kv_version *version;
	const struct kv_key *key;

	for (key = kv_walk_first(&comparing->walk); key;
	     key = kv_walk_next(&comparing->walk, key)) {
		version = kv_key_current(key);
		if (version && !version_holds(version, comparing->item))
			return false;
		comparing->any |= !!version;
		if (comparing->item->target == KV_ON_RANGE_VALUE && version)
			comparing->walk.steps += version->value_len / 1024;
	}
	return comparing->any || version_holds(NULL, comparing->item);
}

/* Does a compare of the entry under way hold? The store may rest. */
bool kv_compare_holds(struct kv_store *store, const struct kv_item *item,
		      u32 *steps)
{
	struct comparing comparing;
	bool holds;

	kv_step(store, steps, 1);
	if (item->target <= KV_ON_VALUE)
		return version_holds(kv_key_current(kv_key_find(store, item->key,
								item->key_len)),
				     item);
	comparing = (struct comparing){
		.walk = {
			.store = store,
			.span = {
				.key = item->key,
				.key_len = item->key_len,
				.end = item->value,
				.end_len = item->target == KV_ON_RANGE_VALUE ?
					   item->number : item->value_len,
				.reach = KV_REACH_BELOW,
			},
			.steps = *steps,
			.passes = compare_passes,
		},
		.item = item,
	};
	holds = range_holds(&comparing);
	*steps = comparing.walk.steps;
	return holds;
}
