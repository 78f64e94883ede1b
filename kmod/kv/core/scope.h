/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_SCOPE_H
#define _PAXOS_KV_SCOPE_H

/*
 * What a narrowed socket or a user with grants may do. A change is judged on the host
 * that proposes it, from the entry itself, so no member has to know the scope.
 */

#include "store.h"

#define KV_RIGHT_COMPACT	1	/* these are PAXOS_KV_RIGHT_* */
#define KV_RIGHT_RESERVE	2
#define KV_RIGHT_CHOSEN		4
#define KV_RIGHT_ATTACH		8

#define KV_DOUBTS		4
#define KV_VERDICT_SIZE		80	/* the longest message that netlink formats */

/**
 * struct kv_prefix - the keys that begin with @key
 * @key: owned by the caller
 * @quota: how many bytes of &kv_store.live they may take, for a scope that is granted
 * @index: among all grants, in a copy of one
 * @len: of @key
 * @write: they may be changed
 * @exact: only @key itself
 */
struct kv_prefix {
	const u8 *key;
	u64 quota;
	u32 index;
	u16 len;
	bool write;
	bool exact;
};

/**
 * struct kv_scope - the part of a store that somebody may use
 * @prefixes: owned by the caller
 * @count: of @prefixes
 * @rights: KV_RIGHT_*
 * @holder: not 0; the same only for scopes that may share leases without keys
 * @uid: of the user, if it is @granted
 * @granted: it comes from grants, not from narrowing
 */
struct kv_scope {
	const struct kv_prefix *prefixes;
	u32 count;
	u32 rights;
	u64 holder;
	u32 uid;
	bool granted;
};

/* What entries that are not applied yet may add below a prefix: others, and this one. */
struct kv_load {
	u64 ahead;
	u64 cost;
};

/**
 * struct kv_verdict - what the checks of one request have found; starts out as zeros
 * @text: why it is refused
 * @doubts: the first leases that kv_scope_stored() took out of the entry
 * @cost: at most so many bytes are added to the store by the entry
 * @loads: the caller's, for a transaction of a scope that is granted: one for each prefix
 * @exceeded: the prefix whose quota refuses the entry, or NULL
 * @consults: the entry needs kv_scope_stored(), too
 */
struct kv_verdict {
	char text[KV_VERDICT_SIZE];
	u64 doubts[KV_DOUBTS];
	u64 cost;
	struct kv_load *loads;
	const struct kv_prefix *exceeded;
	bool consults;
};

bool kv_prefix_fine(const struct kv_prefix *prefix);
bool kv_scope_within(const struct kv_scope *scope, const struct kv_scope *outer);
bool kv_scope_shows(const struct kv_scope *scope, const struct kv_pair *pair);
bool kv_scope_owns(const struct kv_scope *scope, const struct kv_store *store,
		   const struct kv_lease *lease);

#define KV_SWEEP_REFUSAL \
	"this would also delete a gateway's keys: see RESERVED KEYS in paxosctl(8)"

static inline bool kv_item_sweeps(const struct kv_item *item)
{
	return (item->what == KV_DELETE_PREFIX || item->what == KV_DELETE_RANGE) && !item->target;
}

bool kv_sweeps_gateway(const struct kv_store *store, const struct kv_item *item, bool granted);

/* These return 0, or an error that @verdict explains. */
int kv_scope_lacks(const struct kv_scope *scope, struct kv_verdict *verdict);
int kv_scope_reserve(const struct kv_scope *scope, bool any, bool all,
		     struct kv_verdict *verdict);
int kv_scope_read(const struct kv_scope *scope, const struct kv_range *range, bool exact,
		  const struct kv_choice *choice, struct kv_verdict *verdict);
int kv_scope_entry(const struct kv_scope *scope, const struct kv_writer *writer,
		   const struct kv_pace *pace, struct kv_entry *entry,
		   struct kv_verdict *verdict);
int kv_scope_stored(const struct kv_scope *scope, struct kv_store *store,
		    struct kv_writer *writer, const struct kv_entry *entry, u64 ahead,
		    struct kv_verdict *verdict);

bool kv_scope_applied(const struct kv_scope *scope, struct kv_store *store,
		      const u64 doubts[KV_DOUBTS], const struct kv_result *result);

#endif
