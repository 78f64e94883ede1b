// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "gateway/store/space.h"
#include "kv/core/tree.h"
#include "newborn.h"

struct newborn {
	struct kv_node place;
	struct paxos_bytes key;
	struct bytes acl;
};

static struct kv_tree tree;

static int newborn_order(const struct kv_node *node, const void *place)
{
	const struct paxos_bytes *a = &((const struct newborn *)node)->key, *b = place;

	return kv_order_bytes(a->at, a->length, b->at, b->length);
}

static struct newborn *newborn_find(struct paxos_bytes key)
{
	return (struct newborn *)kv_tree_find(&tree, newborn_order, &key);
}

bool newborn_add(const struct paxos_pair *created, const struct paxos_pair *before)
{
	struct newborn *node = newborn_find(created->key);

	if (!node) {
		node = calloc(1, sizeof(*node));
		if (!node)
			return false;
		node->key = created->key;
		kv_tree_insert(&tree, &node->place, newborn_order, &node->key, NULL);
	}
	/* plan_add_node() puts an ACL that is not open right before the data. */
	node->acl = before && before->version && layout_part(before->key) == PART_ACL ?
		    from_store(before->value) : BYTES("");
	return true;
}

const struct bytes *newborn_acl(struct bytes path)
{
	uint8_t key[LAYOUT_KEY_MOST];
	const struct newborn *node = newborn_find(layout_key(key, path, PART_DATA));

	return node ? &node->acl : NULL;
}

void newborn_forget(void)
{
	while (tree.root)
		free(kv_tree_pluck(&tree));
}
