/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_KV_MODEL_H
#define _SELFTESTS_KV_MODEL_H

#include "kv/core/store.h"

/*
 * The store, as simple as it gets: all that ever happened in one array, and
 * every question answered by looking through it.
 */
#define MODEL_EVENTS	40000
#define MODEL_LEASES	4000
#define MODEL_FRAGMENTS	200

struct model_event {
	u64 revision;
	u64 lease;
	u16 key_len;
	u32 value_len;
	bool deleted;
	u8 key[4];
	const u8 *value;	/* in the entry */
};

struct model {
	struct model_event events[MODEL_EVENTS];
	u32 n;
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
};

void model_reset(struct model *model);
/* Its status. @bytes must stay until the next reset. */
int model_apply(struct model *model, u64 slot, const void *bytes, u32 len);
u64 model_used(const struct model *model);

/* False: not there. @pair points into @model. */
bool model_get(const struct model *model, const u8 *key, u16 len, u64 revision,
	       struct kv_pair *pair);

#endif
