// SPDX-License-Identifier: GPL-2.0
#include <linux/list.h>
#include <linux/minmax.h>
#include "span.h"

#define node_span(at)	list_entry(at, struct kv_span, node)

const struct kv_span kv_all_keys = { .reach = KV_REACH_BELOW };

/* Is the key beyond the end of @span? */
bool kv_span_ends_before(const struct kv_span *span, const void *key, u32 len)
{
	if (span->reach == KV_REACH_BELOW)
		return span->end_len &&
		       kv_order_bytes(key, len, span->end, span->end_len) >= 0;
	if (span->reach == KV_REACH_PREFIX)
		len = min_t(u32, len, span->key_len);
	return kv_order_bytes(key, len, span->key, span->key_len) > 0;
}

bool kv_span_has(const struct kv_span *span, const void *key, u32 len)
{
	return kv_order_bytes(key, len, span->key, span->key_len) >= 0 &&
	       !kv_span_ends_before(span, key, len);
}

/* The key at which @span ends. */
static const u8 *end_key(const struct kv_span *span, u32 *len)
{
	*len = span->reach == KV_REACH_BELOW ? span->end_len : span->key_len;
	return span->reach == KV_REACH_BELOW ? span->end : span->key;
}

/*
 * What stands for a byte after that key, when ends are compared: the span ends
 * before the key (-2), after it (-1), or after all that begin with it (256).
 */
static int end_symbol(const struct kv_span *span)
{
	if (span->reach == KV_REACH_BELOW)
		return span->end_len ? -2 : 256;
	return span->reach == KV_REACH_EXACT ? -1 : 256;
}

static bool ends_later(const struct kv_span *span, const struct kv_span *other)
{
	u32 our_len, their_len, len;
	const u8 *ours = end_key(span, &our_len);
	const u8 *theirs = end_key(other, &their_len);
	int sign;

	len = min(our_len, their_len);
	sign = kv_order_bytes(ours, len, theirs, len);
	if (sign)
		return sign > 0;
	return (len < our_len ? ours[len] : end_symbol(span)) >
	       (len < their_len ? theirs[len] : end_symbol(other));
}

static void span_sum(struct kv_node *node)
{
	struct kv_span *span = node_span(node);
	const struct kv_span *other;
	int side;

	span->farthest = span;
	for (side = 0; side < 2; side++) {
		if (!node->child[side])
			continue;
		other = node_span(node->child[side])->farthest;
		if (ends_later(other, span->farthest))
			span->farthest = other;
	}
}

static int span_order(const struct kv_node *node, const void *place)
{
	const struct kv_span *span = node_span(node), *other = place;

	return kv_order_bytes(span->key, span->key_len, other->key,
			      other->key_len);
}

void kv_spans_add(struct kv_tree *spans, struct kv_span *span)
{
	kv_tree_insert(spans, &span->node, span_order, span, span_sum);
	kv_tree_update(&span->node, span_sum);
}

void kv_spans_remove(struct kv_tree *spans, struct kv_span *span)
{
	kv_tree_remove(spans, &span->node, span_sum);
}

/* Does any span of the subtree end after the key? */
static bool any_reaches(const struct kv_node *node, const void *key, u32 len)
{
	return node && !kv_span_ends_before(node_span(node)->farthest, key, len);
}

static struct kv_node *first_that_may(struct kv_node *node, const void *key,
				      u32 len)
{
	while (any_reaches(node->child[0], key, len))
		node = node->child[0];
	return node;
}

static struct kv_node *next_that_may(const struct kv_node *node, const void *key,
				     u32 len)
{
	struct kv_node *parent;

	if (any_reaches(node->child[1], key, len))
		return first_that_may(node->child[1], key, len);
	while ((parent = kv_parent(node)) && parent->child[1] == node)
		node = parent;
	return parent;
}

/**
 * kv_spans_find() - find the next span that contains a key
 * @spans: the tree
 * @after: a span in it; NULL: find the first
 * @key: the key
 * @len: of @key
 *
 * Spans are ordered by where they begin, then by when they were added.
 *
 * Return: the span, or NULL.
 */
struct kv_span *kv_spans_find(const struct kv_tree *spans,
			      const struct kv_span *after, const void *key,
			      u32 len)
{
	struct kv_node *node = NULL;
	struct kv_span *span;

	if (after)
		node = next_that_may(&after->node, key, len);
	else if (any_reaches(spans->root, key, len))
		node = first_that_may(spans->root, key, len);
	for (; node; node = next_that_may(node, key, len)) {
		span = node_span(node);
		if (kv_order_bytes(span->key, span->key_len, key, len) > 0)
			break;
		if (!kv_span_ends_before(span, key, len))
			return span;
	}
	return NULL;
}
