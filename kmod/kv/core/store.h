/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_STORE_H
#define _PAXOS_KV_STORE_H

/*
 * The store as a state machine. Chosen values go in, slot by slot; what they
 * did comes out. It has no clock, lock, thread or random number, so after the
 * same slot it is the same at every member.
 *
 * Each slot has a revision, and so has each further transaction of a batch. So revisions
 * equal slots until the first batch, and then lead them by more with each.
 *
 * Each key has a chain of versions. All versions together,
 * in the order in which they were made, are the history. A watch reads the
 * history, and a snapshot is made of it. A compaction to revision C removes all
 * versions that had a newer one at C, and deletions up to C. The versions that
 * were current at C stay, and so does everything later. KV_COMPACT_BELOW also
 * keeps what happened in C itself, so that a watch can begin there.
 *
 * The caller serialises all calls on one store, except that a long call rests
 * after each slice of its work, and others may run then. They see the store as it
 * was after the last whole entry. The caller also keeps the time: a lease has a
 * time to live, but only an entry ends it.
 */

#include <linux/list.h>
#include <linux/types.h>
#include "entry.h"
#include "heap.h"
#include "queue.h"
#include "span.h"

#define KV_LIMIT_DEFAULT	(64U << 20)
#define KV_RESERVE_MIN		(4U << 20)	/* see kv_ceiling() */
#define KV_COST			128	/* of each version, key and lease */
#define KV_SCAN_MAX		1024	/* versions that one kv_watch() reads */
#define KV_SLICE		2048	/* steps, each about one key's worth of work */
#define KV_LOOKS		8	/* items that are only read, in one step */
#define KV_COUNT_MAX		(~0ULL >> 1)	/* above any slot or version */

/* What became of an entry. Unless this is KV_OK, it changed nothing. */
enum kv_status {
	KV_OK = 0,
	KV_FOREIGN,		/* it was not for the store */
	KV_MALFORMED,
	KV_NO_SPACE,
	KV_NO_LEASE,
	KV_RENEWED,		/* the lease was renewed after that revision */
	KV_COMPACTED,		/* that revision was compacted already */
	KV_FUTURE,		/* that revision is yet to come */
	KV_EXISTS,		/* there is a lease with that id; the limit is set */
	KV_NO_KEY,		/* a put that keeps something has found no key */
	KV_TOO_LARGE,		/* a value would grow beyond KV_VALUE_MAX */
	KV_INCOMPLETE,		/* an earlier fragment is missing */
	KV_STATUSES,
};

/**
 * struct kv_pair - a key as it was at a revision, or an event
 * @create: revision in which the key was created
 * @mod: revision of this version
 * @sub: its place within @mod
 * @version: number of this version, 1 at @create; 0: @mod deleted the key
 * @lease: 0: none
 *
 * It points into the store, so do not keep it after the call.
 */
struct kv_pair {
	const u8 *key;
	const u8 *value;
	u16 key_len;
	u32 value_len;
	u32 sub;
	u64 create;
	u64 mod;
	u64 version;
	u64 lease;
};

/* Returns false if @pair was not taken, and no more is wanted now. */
typedef bool (*kv_found)(void *context, const struct kv_pair *pair);

/**
 * struct kv_result - what an entry did
 * @status: enum kv_status
 * @type: enum kv_type, 0 if the entry is not for the store; KV_TXN for the last
 *        fragment of one, and for each of a batch
 * @succeeded: a transaction did its KV_THEN operations, all of them
 * @empty: it is a transaction without any item
 * @expired: it is a KV_REVOKE that names the last renewal
 * @deleted: how many keys were deleted
 * @lease: the one lease that was granted, kept or revoked
 * @need: with KV_NO_SPACE: the entry needs at least this many bytes
 * @instance: from the entry's header, to recognise the proposer
 * @seq: from the entry's header, to recognise the proposal
 * @operation: for @found: the place of the current operation in its section
 * @failed: 1 + the place in its section of the compare after KV_REQUIRE that
 *          failed; 0: none did
 * @nests: how many nested transactions were reached
 * @held: a bit for each of them, in order, the lowest first: its compares held
 * @found: set by the caller, may be NULL: gets what the operations of a
 *         transaction find. Discard that if @status is not KV_OK, or if
 *         kv_apply() fails
 * @context: set by the caller
 */
struct kv_result {
	u8 status;
	u8 type;
	bool succeeded;
	bool empty;
	bool expired;
	u64 deleted;
	u64 lease;
	u64 need;
	u64 instance;
	u64 seq;
	u32 operation;
	u32 failed;
	u16 nests;
	u8 held[KV_NESTS_MAX / 8];
	kv_found found;
	void *context;
};

/**
 * struct kv_lease - a lease, which deletes its keys when it ends
 * @node: in &kv_store.leases
 * @id: revision in which it was granted; or it has KV_LEASE_CHOSEN
 * @ttl: time to live in ms
 * @renewed: revision in which it was last granted or kept
 * @versions: its keys, in the order in which they were put
 * @deadline: for the caller, who has a clock. The fields from here on are not
 *            part of the state
 * @wake: when kv_lease_woken() returns it; 0: at once
 * @turn: in &kv_store.turns
 * @ahead: the last slot in which kv_ahead() found that it will be kept
 * @doubt: an entry up to this slot may end it
 * @holder: &kv_scope.holder of whoever was granted it through this host, or 0
 */
struct kv_lease {
	struct kv_node node;
	u64 id;
	u64 ttl;
	u64 renewed;
	struct list_head versions;
	u64 deadline;
	u64 wake;
	struct kv_node turn;
	u64 ahead;
	u64 doubt;
	u64 holder;
};

/* The compacted and watched of a store, as a compaction has set them. */
struct kv_mark {
	u64 compacted;
	u64 watched;
};

/* The key @from, unless that is NULL, is now @to. Its versions up to @next do not know. */
struct kv_moving {
	struct kv_key *from;
	struct kv_key *to;
	struct kv_version *next;
};

/**
 * struct kv_store - all of the state
 * @alloc: allocates memory, which need not be cleared; returns NULL if it fails
 * @free: frees that memory
 * @rest: set by the caller, may be NULL: called after each slice of long work.
 *        Meanwhile anything may be done with the store, except to clear it, and
 *        except a second kv_apply() or kv_view_pin() during one of these two
 * @renew: set by the caller, may be NULL: @lease was granted or kept
 * @context: for the caller
 * @slice: steps between two rests; tests make it small
 * @steps: that whole entries have taken since the last rest
 * @resting: how many calls are in @rest
 * @resters: those calls: struct kv_rester. No history is freed that one may need
 * @keys: struct kv_key, by name
 * @history: struct kv_version, by revision and place in it
 * @past: the versions that are not current, in the order in which compactions
 *        remove them
 * @swept: versions that a compaction has removed, and that wait to be freed
 * @held: such versions that wait for the end of a view
 * @graves: how many versions are in @swept and @held
 * @leases: struct kv_lease, by id
 * @turns: the same, by the time at which each is to be woken
 * @fragments: struct kv_fragment, the oldest first
 * @n_fragments: how many those are
 * @large: there has been a fragment, or a value that is larger than an entry
 * @notifies: there has been a version with a notification. This sets @large, too
 * @extended: there has been a long key, a fragment of version 5, or @limit_meant
 * @applied: the last revision
 * @lead: how far that is above the slot of its entry
 * @next_txn: where the batch under way goes on; 0: there is none
 * @compacted: 0, or the first revision that can still be read
 * @watched: the first revision from which on nothing is missing in the history:
 *           @compacted, or the one after it
 * @due: how far kv_sweep() goes. A snapshot that was loaded stays whole until
 *       the next compaction, even if a restore has raised its @compacted
 * @used: bytes in use, computed with KV_COST, not the memory that is really
 *        taken. It includes what kv_sweep() has yet to remove
 * @live: the part of @used that no compaction frees: current keys, and leases
 * @sum: of the hashes of all that counts: see digest.c
 * @limit: of @used; above it nothing can be put, but everything can be deleted
 * @limit_meant: it is the default, but does not count as unset: see enum kv_limit
 * @limit_said: an entry has set it, or may have before a snapshot. Below feature
 *              level 5 nothing else tells. Not part of the state
 * @history_kept: the number of the last KV_HISTORY, 0 if there was none; the
 *                caller, who has a clock, proposes the compactions for it
 * @history_unsaid: that entry was the 0 by which builds before 1.4 asked for all
 *                  history. Their snapshots do not tell it from the default, so it
 *                  is the default, until the caller proposes KV_HISTORY_ALL. Not
 *                  part of the state
 * @views: struct kv_view, of those that are pinned
 * @ahead: the last slot that kv_ahead() has seen
 * @foreseen: the same for kv_foresee(); the caller resets it if open slots may have changed
 * @doubt: the last one of either that may end a lease
 * @unseen: the last one that was too long for kv_foresee(), and may end any claim
 * @numbered: where kv_apply() builds the key of an item after KV_NUMBERED
 * @queue: where it builds the keys of a queue's item
 * @reclaimed: @applied when kv_reclaim() last freed all garbage
 * @moving: a key that kv_sweep() has not finished moving
 * @heap: keys, versions and leases
 */
struct kv_store {
	void *(*alloc)(size_t size);
	void (*free)(void *memory);
	void (*rest)(struct kv_store *store);
	void (*renew)(struct kv_store *store, struct kv_lease *lease);
	void *context;
	u32 slice;
	u32 steps;
	u32 resting;
	struct list_head resters;
	struct kv_tree keys;
	struct kv_tree history;
	struct list_head past;
	struct list_head swept;
	struct list_head held;
	u64 graves;
	struct kv_tree leases;
	struct kv_tree turns;
	struct list_head fragments;
	u32 n_fragments;
	bool large;
	bool notifies;
	bool extended;
	u64 applied;
	u64 lead;
	u32 next_txn;
	u64 compacted;
	u64 watched;
	struct kv_mark due;
	u64 used;
	u64 live;
	u64 sum;
	u64 limit;
	u64 history_kept;
	bool history_unsaid;
	bool limit_meant;
	bool limit_said;
	struct list_head views;
	u64 ahead;
	u64 foreseen;
	u64 doubt;
	u64 unseen;
	union {
		u8 numbered[KV_LONG_KEY_MAX];
		struct kv_queue queue;
	};
	u64 reclaimed;
	struct kv_moving moving;
	struct kv_heap heap;
};

/* All values up to this slot are wholly applied. */
static inline u64 kv_slot(const struct kv_store *store)
{
	return store->applied - store->lead - !!store->next_txn;
}

void kv_rest(struct kv_store *store, u64 revision);

/* A call has done @more steps of work, after *@steps since its last rest. */
static inline void kv_step(struct kv_store *store, u32 *steps, u32 more)
{
	*steps += more;
	if (*steps < store->slice)
		return;
	*steps = 0;
	kv_rest(store, 0);
}

/* May history be compacted whenever room is needed? */
static inline bool kv_history_auto(const struct kv_store *store)
{
	return !store->history_kept || store->history_kept == KV_HISTORY_AUTO;
}

/*
 * Up to how many bytes an entry with @reserves may fill the store. The reserves
 * lie above the limit. Deletions are never refused, and their marks can add half
 * of the limit, so each reserve is KV_RESERVE_MIN larger than that.
 */
static inline u64 kv_ceiling(const struct kv_store *store, u8 reserves)
{
	if (!reserves || store->limit > KV_COUNT_MAX / 2)
		return store->limit;
	return store->limit + reserves * (store->limit / 2 + KV_RESERVE_MIN);
}

/* compact.c */
bool kv_sweep_due(const struct kv_store *store);
bool kv_sweep_left(const struct kv_store *store);
void kv_sweep(struct kv_store *store);
u64 kv_reclaim_goal(struct kv_store *store);
bool kv_reclaim(struct kv_store *store, u64 goal);
bool kv_can_fit(const struct kv_store *store, u64 need);
u64 kv_surplus(const struct kv_store *store, u64 need);
u64 kv_revision_freeing(const struct kv_store *store, u64 bytes);

/* store.c */
void kv_store_init(struct kv_store *store, void *(*alloc)(size_t size),
		   void (*free)(void *memory));
void kv_store_clear(struct kv_store *store);
u64 kv_prefix_bytes(const struct kv_store *store, const void *prefix, u16 len);

/* lease.c */
struct kv_lease *kv_lease_find(const struct kv_store *store, u64 id);
struct kv_lease *kv_lease_after(const struct kv_store *store, u64 id);
struct kv_lease *kv_lease_next(const struct kv_lease *lease);
void kv_lease_wake(struct kv_store *store, struct kv_lease *lease, u64 time);
struct kv_lease *kv_lease_woken(const struct kv_store *store, u64 now);
int kv_lease_keys(const struct kv_store *store, const struct kv_lease *lease,
		  kv_found found, void *context);

/* apply.c */
int kv_apply(struct kv_store *store, u64 slot, const void *bytes, u32 len,
	     struct kv_result *result);

/* digest.c */
#define KV_DIGEST_VERSION	1

u64 kv_digest(const struct kv_store *store);

/* ahead.c */
void kv_foresee(struct kv_store *store, u64 slot, const void *bytes, u32 len);
bool kv_lease_lasts(const struct kv_store *store, const struct kv_lease *lease);
int kv_ahead(struct kv_store *store, u64 slot, const void *bytes, u32 len,
	     struct kv_result *result);

/**
 * struct kv_range - which keys to read, and what came of it
 * @prefix: the prefix of the keys; empty: all keys
 * @end: NULL; or @prefix is where the keys begin, and they are below this one.
 *       If it is empty, there is no end
 * @after: only keys after this one; NULL: all
 * @revision: read the keys as they were then; 0: now
 * @limit: how many keys to read at most; 0: all
 * @again: read as of @at, even if that was compacted during a rest. Only for a
 *         caller who has let nobody else run since the call that set @at, and for
 *         the entry under way, with its own revision
 * @budget: give up after a look at so many keys; 0: never
 * @at: out: the revision that was read
 * @count: out: how many were found
 * @more: out: there are more
 */
struct kv_range {
	const void *prefix;
	const void *end;
	const void *after;
	u16 prefix_len;
	u16 end_len;
	u16 after_len;
	bool more;
	bool again;
	u32 budget;
	u64 revision;
	u64 limit;
	u64 at;
	u64 count;
};

/* walk.c */
void kv_reads_abort(struct kv_store *store, u64 revision);

/* read.c */
int kv_get(const struct kv_store *store, const void *key, u16 len, u64 revision,
	   struct kv_pair *pair);
int kv_get_placed(const struct kv_store *store, u64 revision, u32 sub,
		  struct kv_pair *pair);
int kv_get_range(struct kv_store *store, struct kv_range *range, kv_found found,
		 void *context);
int kv_count(struct kv_store *store, struct kv_range *range);

/**
 * struct kv_choice - which keys kv_get_oldest() may find
 * @unless: NULL; or only keys for which none exists that has this in place of the
 *          prefix of the range
 * @unless_len: of @unless
 * @fits: NULL; or only keys for which it returns true
 * @context: for @fits
 * @before: 0; or find the newest key that was created before this revision instead
 */
struct kv_choice {
	const void *unless;
	u16 unless_len;
	bool (*fits)(void *context, const struct kv_pair *pair);
	void *context;
	u64 before;
};

/* oldest.c */
int kv_get_oldest(struct kv_store *store, struct kv_range *range,
		  const struct kv_choice *choice, struct kv_pair *pair);

/* As in struct paxos_queue_state. */
struct kv_census {
	u64 items;
	u64 claimed;
	u64 delayed;
	u64 dead;
};

/* census.c */
bool kv_range_is_queue(const struct kv_range *range);
int kv_queue_census(struct kv_store *store, struct kv_range *range, struct kv_census *census,
		    struct kv_pair *oldest);

/* Where a watch is: the next event that it has not looked at. */
struct kv_position {
	u64 revision;
	u32 sub;		/* place within the revision */
};

int kv_watch(const struct kv_store *store, struct kv_position *position,
	     const struct kv_span *span, kv_found found, void *context);

/* snapshot.c, load.c */
#define KV_PIECE_MAX	40960	/* bytes of a piece of a snapshot */

struct kv_view;

struct kv_view *kv_view_pin(struct kv_store *store);
int kv_view_read(struct kv_store *store, struct kv_view *view, void *bytes,
		 size_t size);
void kv_view_unpin(struct kv_store *store, struct kv_view *view);
int kv_store_load(struct kv_store *store,
		  int (*read)(void *context, void *bytes, size_t len),
		  bool (*again)(void *context), void *context);

#endif
