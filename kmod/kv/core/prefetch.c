// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "order.h"

/*
 * In a large store, a lookup waits for memory at most levels of the tree. The keys of a batch
 * are known in advance, so their lookups go down side by side, and wait together.
 */
#define KEYS_CACHED	16384	/* a smaller tree stays in the processor's caches */
#define ABREAST		16	/* few batches have more */

/* @node: the next one to look at; NULL: it has ended */
struct lookup {
	const struct kv_node *node;
	const u8 *key;
	u32 len;
};

static void lookup_step(struct lookup *lookup)
{
	const struct kv_key *key = node_key(lookup->node);
	size_t same = 0;
	const int sign = kv_order_after(key->name, key->len, lookup->key, lookup->len, &same);

	lookup->node = sign ? key->node.child[sign < 0] : NULL;
	if (!sign) {
		__builtin_prefetch(&key->newest->link);
		__builtin_prefetch(&key->newest->sub);
	} else if (lookup->node) {
		__builtin_prefetch(lookup->node);
		__builtin_prefetch(node_key(lookup->node)->name);
	}
}

/* Have the processor fetch what the first item of each transaction of @batch will look at. */
void kv_prefetch(const struct kv_store *store, const struct kv_entry *batch)
{
	struct lookup lookups[ABREAST];
	u32 at = 0, n = 0, i;
	struct kv_item item;

	if (!store->keys.root || node_key(store->keys.root)->count < KEYS_CACHED)
		return;
	do {
		at = kv_batched_key(batch, at, &item);
		if (item.key_len)
			lookups[n++] = (struct lookup){ store->keys.root, item.key, item.key_len };
	} while (at && n < ABREAST);
	for (i = 0; n; i = i + 1 < n ? i + 1 : 0) {
		lookup_step(&lookups[i]);
		if (!lookups[i].node)
			lookups[i] = lookups[--n];
	}
}
