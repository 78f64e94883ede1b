/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_TREE_H
#define _PAXOS_KV_TREE_H

/*
 * An AVL tree whose nodes are part of the objects that it orders, so that no
 * change to it can fail. The kernel's rbtree would do, but the core also runs in
 * user space.
 *
 * An object may hold a summary of its subtree. The functions that change such a
 * tree take a kv_sum, which computes it from the object and its children.
 */

#include <linux/types.h>

#define KV_DEPTH_MAX	48	/* of a tree of 2^32 nodes */

/* @up: the parent; its two low bits say which child is higher. */
struct kv_node {
	unsigned long up;
	struct kv_node *child[2];
};

struct kv_tree {
	struct kv_node *root;
};

typedef void (*kv_sum)(struct kv_node *node);
/* Below 0, 0 or above 0, as @node is before, at or after @place. */
typedef int (*kv_order)(const struct kv_node *node, const void *place);

static inline struct kv_node *kv_parent(const struct kv_node *node)
{
	return (struct kv_node *)(node->up & ~3UL);
}

/* The first (@side 0) or last node at or below @node, which may be NULL. */
static inline struct kv_node *kv_tree_end(struct kv_node *node, int side)
{
	while (node && node->child[side])
		node = node->child[side];
	return node;
}

/* The node before (@side 0) or after @node, or NULL. */
static inline struct kv_node *kv_tree_step(const struct kv_node *node, int side)
{
	struct kv_node *parent;

	if (node->child[side])
		return kv_tree_end(node->child[side], !side);
	while ((parent = kv_parent(node)) && parent->child[side] == node)
		node = parent;
	return parent;
}

/* The first node that is not before @place, or NULL. */
static inline struct kv_node *kv_tree_seek(const struct kv_tree *tree,
					   kv_order order, const void *place)
{
	struct kv_node *node = tree->root, *best = NULL;

	while (node) {
		if (order(node, place) < 0) {
			node = node->child[1];
		} else {
			best = node;
			node = node->child[0];
		}
	}
	return best;
}

/* A node at @place, or NULL. */
static inline struct kv_node *kv_tree_find(const struct kv_tree *tree,
					   kv_order order, const void *place)
{
	struct kv_node *node = tree->root;
	int sign;

	while (node && (sign = order(node, place)))
		node = node->child[sign < 0];
	return node;
}

void kv_tree_link(struct kv_tree *tree, struct kv_node *node,
		  struct kv_node *parent, int side, kv_sum sum);
void kv_tree_remove(struct kv_tree *tree, struct kv_node *node, kv_sum sum);
void kv_tree_moved(struct kv_tree *tree, const struct kv_node *from, struct kv_node *to);
void kv_tree_update(struct kv_node *node, kv_sum sum);
struct kv_node *kv_tree_pluck(struct kv_tree *tree);

/*
 * Insert @node at @place, after any others there. If it adds anything to the
 * summaries above it, call kv_tree_update() next.
 */
static inline void kv_tree_insert(struct kv_tree *tree, struct kv_node *node,
				  kv_order order, const void *place, kv_sum sum)
{
	struct kv_node *at = tree->root, *parent = NULL;
	int side = 0;

	for (; at; at = at->child[side]) {
		parent = at;
		side = order(at, place) <= 0;
	}
	kv_tree_link(tree, node, parent, side, sum);
}

/* Add @node after all others, to a tree without summaries. */
static inline void kv_tree_append(struct kv_tree *tree, struct kv_node *node)
{
	kv_tree_link(tree, node, kv_tree_end(tree->root, 1), 1, NULL);
}

static inline int kv_order_numbers(u64 a, u64 b)
{
	return a < b ? -1 : a > b;
}

int kv_order_bytes(const void *a, u32 a_len, const void *b, u32 b_len);

#endif
