/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_KV_MODEL_H
#define _SELFTESTS_KV_MODEL_H

#include "draw.h"

/*
 * The store, as simple as it gets: all that ever happened in one array, and
 * every question answered by looking through it.
 */
#define MODEL_EVENTS	40000
#define MODEL_LEASES	4000
#define MODEL_FRAGMENTS	200
#define MODEL_KEYS	1000

struct model_event {
	u64 revision;
	u64 lease;
	u64 least;		/* its version is at least this */
	u16 key_len;
	u16 notify_len;
	u32 value_len;
	bool deleted;
	u8 key[DRAW_KEY_MAX];
	const u8 *value;	/* in the entry, or in &model.grown */
	const u8 *notify;	/* in the entry */
};

struct model {
	struct model_event events[MODEL_EVENTS];
	u32 n;
	struct model_event keys[MODEL_KEYS];	/* one for each key there has been */
	u32 n_keys;
	u8 *grown[MODEL_EVENTS];
	u32 n_grown;
	struct {
		u64 id;
		u64 renewed;
		u64 ttl;
	} leases[MODEL_LEASES];
	u32 n_leases;
	struct kv_entry fragments[MODEL_FRAGMENTS];	/* too few to expire */
	u32 n_fragments;
	u8 *joined[MODEL_FRAGMENTS];
	u32 n_joined;
	u64 compacted;
	bool below;	/* and all that happened in that revision is there */
	u64 limit;
	u64 ceiling;	/* the limit for the current entry */
	u64 history_kept;
	u64 deleted;
	bool succeeded;
	bool held[KV_NESTS_MAX];
	u32 nests;
	u32 failed;
	u64 found;	/* model_found() of all that the gets have found */
	struct {
		u32 undone, spared, numbered, notified, grown, long_ones;
	} seen;		/* how often these have happened */
};

void model_reset(struct model *model);
/* Its status. @bytes must stay until the next reset. */
int model_apply(struct model *model, u64 slot, const void *bytes, u32 len);
u64 model_used(const struct model *model);
/* Add to @hash that the get in place @operation has found @pair. */
u64 model_found(u64 hash, u32 operation, const struct kv_pair *pair);

/* False: not there. @pair points into @model. */
bool model_get(const struct model *model, const u8 *key, u16 len, u64 revision,
	       struct kv_pair *pair);

#endif
