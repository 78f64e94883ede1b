// SPDX-License-Identifier: GPL-2.0
#include "order.h"
#include "tree.h"

/* The height of the right child less that of the left one: -1, 0 or 1. */
static int lean(const struct kv_node *node)
{
	return (int)(node->up & 3) - 1;
}

static void set_lean(struct kv_node *node, int to)
{
	node->up = (node->up & ~3UL) | (to + 1);
}

static void adopt(struct kv_node *parent, int side, struct kv_node *child)
{
	parent->child[side] = child;
	if (child)
		child->up = (unsigned long)parent | (child->up & 3);
}

/* Hang @heir, which may be NULL, where @node hangs. */
static void replace(struct kv_tree *tree, const struct kv_node *node,
		    struct kv_node *heir)
{
	struct kv_node *parent = kv_parent(node);

	if (parent) {
		adopt(parent, parent->child[1] == node, heir);
		return;
	}
	tree->root = heir;
	if (heir)
		heir->up &= 3;
}

/* @to, a copy of @from, takes its place. */
void kv_tree_moved(struct kv_tree *tree, const struct kv_node *from, struct kv_node *to)
{
	replace(tree, from, to);
	adopt(to, 0, to->child[0]);
	adopt(to, 1, to->child[1]);
}

/* The child on @side takes the place of @node. */
static void rotate(struct kv_tree *tree, struct kv_node *node, int side,
		   kv_sum sum)
{
	struct kv_node *child = node->child[side];

	replace(tree, node, child);
	adopt(node, side, child->child[!side]);
	adopt(child, !side, node);
	if (sum) {
		sum(node);
		sum(child);
	}
}

/* @node is higher by two on @side. Returns the node that takes its place. */
static struct kv_node *rebalance(struct kv_tree *tree, struct kv_node *node,
				 int side, kv_sum sum)
{
	struct kv_node *child = node->child[side], *inner = child->child[!side];
	int sign = side ? 1 : -1;

	if (lean(child) != -sign) {
		rotate(tree, node, side, sum);
		set_lean(node, lean(child) ? 0 : sign);
		set_lean(child, -lean(node));
		return child;
	}
	rotate(tree, child, !side, sum);
	rotate(tree, node, side, sum);
	set_lean(node, lean(inner) == sign ? -sign : 0);
	set_lean(child, lean(inner) == -sign ? sign : 0);
	set_lean(inner, 0);
	return inner;
}

/* Make @node the child on @side of @parent, which has none there; or the root. */
void kv_tree_link(struct kv_tree *tree, struct kv_node *node,
		  struct kv_node *parent, int side, kv_sum sum)
{
	int sign;

	*node = (struct kv_node){ .up = 1 };
	if (sum)
		sum(node);
	if (parent)
		adopt(parent, side, node);
	else
		tree->root = node;
	for (; parent; node = parent, parent = kv_parent(node)) {
		side = parent->child[1] == node;
		sign = side ? 1 : -1;
		if (lean(parent) == sign) {
			rebalance(tree, parent, side, sum);
			return;
		}
		set_lean(parent, lean(parent) + sign);
		if (!lean(parent))
			return;
	}
}

/* Compute the summaries from @node up to the root. */
void kv_tree_update(struct kv_node *node, kv_sum sum)
{
	for (; node; node = kv_parent(node))
		sum(node);
}

/* The child on @side of @node has become lower by one. */
static void shrink(struct kv_tree *tree, struct kv_node *node, int side,
		   kv_sum sum)
{
	struct kv_node *parent;
	int sign;

	for (; node; node = parent) {
		sign = side ? 1 : -1;
		if (lean(node) == -sign)
			node = rebalance(tree, node, !side, sum);
		else
			set_lean(node, lean(node) - sign);
		if (lean(node))
			return;
		parent = kv_parent(node);
		side = parent && parent->child[1] == node;
	}
}

void kv_tree_remove(struct kv_tree *tree, struct kv_node *node, kv_sum sum)
{
	struct kv_node *gap = node, *lower;
	int side;

	/* take out a node with one child at most, and put that where @node is */
	if (node->child[0] && node->child[1])
		gap = kv_tree_end(node->child[1], 0);
	lower = kv_parent(gap);
	side = lower && lower->child[1] == gap;
	replace(tree, gap, gap->child[0] ?: gap->child[1]);
	if (gap != node) {
		replace(tree, node, gap);
		set_lean(gap, lean(node));
		adopt(gap, 0, node->child[0]);
		adopt(gap, 1, node->child[1]);
		if (lower == node)
			lower = gap;
	}
	if (sum)
		kv_tree_update(lower, sum);
	shrink(tree, lower, side, sum);
}

/*
 * Take any node out of a tree that is being emptied, in amortized constant time;
 * NULL: it is empty. The tree is good for nothing else from the first call on.
 */
struct kv_node *kv_tree_pluck(struct kv_tree *tree)
{
	struct kv_node *node = tree->root, *left;

	if (!node)
		return NULL;
	while ((left = node->child[0])) {
		node->child[0] = left->child[1];
		left->child[1] = node;
		node = left;
	}
	tree->root = node->child[1];
	return node;
}

/* The order of keys and values: by their bytes, and a prefix comes first. */
int kv_order_bytes(const void *a, u32 a_len, const void *b, u32 b_len)
{
	size_t same = 0;

	return kv_order_after(a, a_len, b, b_len, &same);
}
