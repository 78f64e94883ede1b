/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_SPAN_H
#define _PAXOS_KV_SPAN_H

/*
 * Spans of keys, in an interval tree: those that contain a key are found without
 * a look at the others.
 */

#include "tree.h"

/* Where a span ends. */
enum kv_reach {
	KV_REACH_BELOW,		/* before @end; if that is empty, nowhere */
	KV_REACH_PREFIX,	/* after the last key that begins with @key */
	KV_REACH_EXACT,		/* right after @key */
};

/**
 * struct kv_span - the keys from @key on, as far as @reach says
 * @node: in a tree of spans
 * @farthest: the span in its subtree that ends last
 * @key: owned by the caller, like @end
 * @end: for KV_REACH_BELOW
 * @key_len: of @key
 * @end_len: of @end
 * @reach: enum kv_reach
 */
struct kv_span {
	struct kv_node node;
	const struct kv_span *farthest;
	const u8 *key;
	const u8 *end;
	u16 key_len;
	u16 end_len;
	u8 reach;
};

extern const struct kv_span kv_all_keys;

bool kv_span_ends_before(const struct kv_span *span, const void *key, u32 len);
bool kv_span_has(const struct kv_span *span, const void *key, u32 len);
void kv_spans_add(struct kv_tree *spans, struct kv_span *span);
void kv_spans_remove(struct kv_tree *spans, struct kv_span *span);
struct kv_span *kv_spans_find(const struct kv_tree *spans,
			      const struct kv_span *after, const void *key,
			      u32 len);

#endif
