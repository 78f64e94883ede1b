/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_REPLICA_H
#define _PAXOS_KV_REPLICA_H

/* The store of a group on this host, and the calls that wait for it. */

#include "kv/grants/grants.h"

/*
 * How many places a request may take beyond those for everybody: among calls,
 * watches, waiters, and the member's proposals. No kind of request can use up
 * the places of the kinds after it. Clients of gateways cause only the first
 * two, because their leases have chosen ids.
 */
enum kv_places {
	KV_PLACES_KEEP_CHOSEN = 32,
	KV_PLACES_EXPIRE = 48,
	KV_PLACES_KEEP = 80,
	KV_PLACES_COMPACT = 88,
	KV_PLACES_ASKED = 104,
	KV_PLACES_ALL = PAXOS_RESERVE,
};

/* Keeps that share an entry or a query. Such an entry does not wait behind bulk data. */
#define KV_BATCH_MAX	((PAXOS_SMALL / 2 - sizeof(struct kv_header)) / sizeof(u64))
/* The longest time between two ticks. */
#define KV_TICK_MS	100

/**
 * struct kv_rank - what a request may use of all that is reserved
 * @kept: the lease that the request keeps, or 0
 * @places: enum kv_places, or 0
 * @reserves: of room in the store, for kv_ceiling()
 * @suspect: it may use an inherited lease, so a probe goes first: see call.c
 */
struct kv_rank {
	u64 kept;
	u8 places;
	u8 reserves;
	bool suspect;
};

/**
 * struct kv_net - the stores of a network namespace
 * @mutex: protects @replicas
 * @replicas: struct kv_replica, by group
 * @gone: closes the stores whose groups were deleted
 */
struct kv_net {
	struct mutex mutex;	/* protects @replicas */
	struct xarray replicas;
	struct work_struct gone;
};

/**
 * struct kv_sleeper - what all kinds of watches have; see kv_replica.mutex
 * @span: the keys
 * @position: the next event to look at; revision 0: not known yet
 * @asleep: it is in &kv_replica.sleepers, or in &kv_replica.workers
 * @worker: it waits for an item of a queue, and misses all other events
 * @rank: of a worker: the one with the lowest is woken first
 * @socket: of a worker, or NULL
 * @wake: it no longer is, and there is an event at @position. Must not rest
 */
struct kv_sleeper {
	struct kv_span span;
	struct kv_position position;
	bool asleep;
	bool worker;
	u32 rank;
	const struct kv_socket *socket;
	void (*wake)(struct kv_replica *replica, struct kv_sleeper *sleeper);
};

/**
 * struct paxos_kv - a store that a kernel subsystem has open
 * @replica: the store, with a reference
 * @queue: for its listeners
 * @listeners: struct kv_listener; protected by kv_replica.mutex
 * @pending: how many requests are under way
 * @reserve: enum paxos_kv_reserve, for all its requests
 * @large: it may be given large values
 * @closing: new requests are refused; protected by kv_replica.lock
 */
struct paxos_kv {
	struct kv_replica *replica;
	struct workqueue_struct *queue;
	struct list_head listeners;
	atomic_t pending;
	u8 reserve;
	bool large;
	bool closing;
};

/**
 * struct kv_answer - an answer that was not sent yet
 * @user: the kernel subsystem that asked; NULL: a netlink command, or nobody
 * @request: of @user
 * @skb: the netlink answer; NULL: there is none, or it was sent
 * @ack: what follows @skb, or NULL
 * @pass: of a netlink command that changes the store, with a reference; or NULL
 * @net: of the socket that asked
 * @portid: of the socket that asked
 * @start: where the current message begins in @skb
 * @rest: how many transactions of a batch follow the one that it is for
 * @large: a pair may have the size of its value instead of the value
 * @long_keys: a pair may have a long key
 * @more: pairs were left out, because there was no room
 * @lost: the socket had no room for earlier messages of a batch
 */
struct kv_answer {
	struct paxos_kv *user;
	struct paxos_kv_request *request;
	struct sk_buff *skb;
	struct sk_buff *ack;
	struct kv_pass *pass;
	struct net *net;
	u32 portid;
	u32 start;
	u8 rest;
	bool large;
	bool long_keys;
	bool more;
	bool lost;
};

/**
 * struct kv_pairs - pairs for an answer, found by kv_pairs_found()
 * @skb: the answer; NULL: only see how large it must be
 * @size: bytes of the pairs
 * @history: set: show each pair with the one before it, from this store
 * @scope: set: pass over the keys that it may not read
 * @only: set: there is at most one pair, which is copied here
 * @keys: values are empty
 * @large: as in struct kv_answer
 * @long_keys: as in struct kv_answer
 * @more: there was no room for all
 * @refused: the next one is large or long, and cannot be shown
 */
struct kv_pairs {
	struct sk_buff *skb;
	size_t size;
	const struct kv_store *history;
	const struct kv_scope *scope;
	struct kv_pair *only;
	bool keys;
	bool large;
	bool long_keys;
	bool more;
	bool refused;
};

/**
 * struct kv_call - an entry that was proposed and not applied yet
 * @request: belongs to paxos.ko until done()
 * @node: in &kv_replica.calls; whoever takes the call out of that list answers
 *        it
 * @replica: with a reference
 * @refs: one for the list, one for done()
 * @seq: as in the entry's header
 * @slot: in which it was chosen; 0: not yet
 * @places: of its struct kv_rank
 * @until: when its time is over, in kv_now_ms()
 * @answer: for whoever asked
 * @lease: that it keeps; 0: it is no keep
 * @probes: the probe of a suspect @entry is under way
 * @asks_until: for so long it is put to the leader, and then to the log
 * @after: the leader has renewed @lease in memory, when this slot was chosen; or 0
 * @shares: it has joined a batch or a query
 * @line: in one of those, in &kv_replica.keeps or in &kv_replica.upload
 * @next: among the calls that calls_take() has found
 * @sent: how many fragments of @entry were proposed
 * @flying: how many of them are under way
 * @failed: no more will be proposed
 * @ended: kv_calls_end() has come while it was being applied
 * @parked: it waits for a compaction; protected by kv_replica.mutex
 * @batch: it is a KV_TXNS
 * @refused: revision in which the entry last found no room; 0: it never did
 * @need: bytes that it needed then
 * @len: of @entry
 * @entry: a copy, if it is large or is to be proposed again
 */
struct kv_call {
	struct paxos_request request;
	struct list_head node;
	struct kv_replica *replica;
	refcount_t refs;
	u64 seq;
	u64 slot;
	u8 places;
	u64 until;
	struct kv_answer answer;
	u64 lease;
	u64 asks_until;
	u64 after;
	bool shares;
	bool probes;
	struct list_head line;
	struct kv_call *next;
	u16 sent;
	u8 flying;
	bool failed;
	bool ended;
	bool parked;
	bool batch;
	u64 refused;
	u64 need;
	u32 len;
	u8 entry[];
};

/**
 * struct kv_filling - a page that is being filled by kv_filling_found()
 * @kv: whose page it is
 * @page: the page
 * @need: bytes that the pair needs which did not fit
 * @refused: that pair is long, or large while @kv takes no such
 */
struct kv_filling {
	const struct paxos_kv *kv;
	struct paxos_kv_page *page;
	size_t need;
	bool refused;
};

/**
 * struct kv_events - how this directory reaches later ones; event.c fills it in
 * @apply: &paxos_handle_ops.apply, around kv_replica_apply()
 * @init: set up their parts of a new replica
 * @close: it has left the table of stores; may be called twice
 * @free: its last reference is gone; any context but hard interrupt
 * @tick: every 100 ms, unless the member has halted. It may rest
 * @give_up: nothing more will be applied, for now or for good
 * @end_waits: end the commands whose time for a barrier is over, or all with @error
 * @loaded: a snapshot has replaced the store
 * @answered: the oldest question to a quorum has led to @slot, or to @err. It may rest
 * @kept: a keep of this host has overtaken the entries before it
 * @suspended: must @lease begin anew instead of expiring?
 *
 * Those from @tick on are called with kv_replica.mutex held.
 */
struct kv_events {
	void (*apply)(void *context, u64 slot, const void *bytes, u32 len);
	void (*init)(struct kv_replica *replica);
	void (*close)(struct kv_replica *replica);
	void (*free)(struct kv_replica *replica);
	void (*tick)(struct kv_replica *replica);
	void (*give_up)(struct kv_replica *replica);
	void (*end_waits)(struct kv_replica *replica, int error);
	void (*loaded)(struct kv_replica *replica);
	void (*answered)(struct kv_replica *replica, u64 slot, int err);
	void (*kept)(struct kv_replica *replica, const struct kv_result *result);
	bool (*suspended)(const struct kv_replica *replica, u64 lease);
};

extern const struct kv_events *kv_events;
extern unsigned int kv_net_id;

static inline void kv_page_clear(struct paxos_kv_page *page)
{
	if (!page)
		return;
	page->used = 0;
	page->count = 0;
	page->more = false;
}

/* For kvfree(). Unlike kvmalloc() of older kernels, it takes any @gfp. */
static inline void *kv_memory(size_t size, gfp_t gfp)
{
	unsigned int flags;
	void *bytes;

	if (size <= PAGE_SIZE || !gfpflags_allow_blocking(gfp))
		return kmalloc(size, gfp);
	if ((gfp & GFP_KERNEL) == GFP_KERNEL)
		return kvmalloc(size, gfp);
	/* Before Linux 5.17, only GFP_KERNEL falls back to vmalloc(). */
	flags = memalloc_noio_save();
	bytes = kvmalloc(size, gfp | GFP_KERNEL);
	memalloc_noio_restore(flags);
	return bytes;
}

static inline bool kv_pair_large(const struct kv_pair *pair)
{
	return pair->key_len + pair->value_len > PAXOS_KV_SMALL_MAX;
}

/* Is @pair more than a reader has room for who takes @large values, or @long_keys? */
static inline bool kv_pair_refused(const struct kv_pair *pair, bool large, bool long_keys)
{
	return (kv_pair_large(pair) && !large) || (pair->key_len > KV_KEY_MAX && !long_keys);
}

/* Show the size of @pair's value instead of the value. */
static inline void kv_pair_shorten(struct kv_pair *pair)
{
	pair->value = NULL;
}

/* Might @writer's entry use an inherited lease? Any context. */
static inline bool kv_suspect(const struct kv_replica *replica, const struct kv_writer *writer)
{
	const u64 start = READ_ONCE(replica->start);

	return start && kv_entry_inherits(NULL, start, writer->bytes, writer->len);
}

/* The locked store has all that was chosen at some time since it was opened. */
static inline void kv_start_learn(struct kv_replica *replica)
{
	WRITE_ONCE(replica->start, kv_start(replica->store));
}

/* replica.c: process context */
struct kv_net *kv_net(const struct net *net);
struct kv_replica *kv_replica_find(struct net *net, u32 group);
struct kv_replica *kv_replica_get(struct net *net, u32 group);
void kv_replica_put(struct kv_replica *replica);
void kv_replicas_init(const struct kv_events *events);
void kv_replicas_gone(struct work_struct *work);
void kv_replicas_close(struct kv_net *replicas);
int kv_replica_able(struct kv_replica *replica);
bool kv_store_foreign(const struct kv_replica *replica,
		      const struct kv_store *store);
struct kv_store *kv_store_new(bool foreign);
void kv_store_free(struct kv_store *store);
/* replica.c: process context, kv_replica.mutex held */
int kv_replica_apply(struct kv_replica *replica, u64 slot, const void *bytes, u32 len,
		     struct kv_result *result);

/* reign.c: process context */
u64 kv_reign_answer(void *context, const void *bytes, u32 len, u64 *answer);
/* reign.c: process context, kv_replica.mutex held */
void kv_lease_begin(struct kv_store *store, struct kv_lease *lease);
void kv_reign_applied(struct kv_replica *replica, const struct kv_result *result);
void kv_reign_loaded(struct kv_replica *replica);
u32 kv_reign_tick(struct kv_replica *replica, bool leads);
u64 kv_lease_deadline(const struct kv_replica *replica,
		      const struct kv_lease *lease);

/* call.c: process context */
int kv_call(struct kv_replica *replica, struct kv_answer *answer,
	    struct kv_writer *writer, struct kv_rank rank, gfp_t gfp,
	    u32 timeout);
void kv_user_calls_end(const struct paxos_kv *kv,
		       const struct paxos_kv_request *request);
/* call.c: any context but hard interrupt */
void kv_call_done(struct kv_call *call, u8 result, u64 slot);
void kv_call_answer(struct kv_call *call, u8 outcome, u64 revision,
		    const struct kv_result *result);
void kv_call_put(struct kv_call *call);
/* call.c: kv_replica.lock held */
u64 kv_seq_next(struct kv_replica *replica, u64 hash);
void kv_call_unlist(struct kv_replica *replica, struct kv_call *call);
/* call.c: process context, kv_replica.mutex held */
void kv_calls_end(struct kv_replica *replica, const struct paxos_kv *user,
		  const struct paxos_kv_request *request);
int kv_call_apply(struct kv_replica *replica, u64 slot, const void *bytes,
		  u32 len, struct kv_result *result);
u64 kv_calls_resume(struct kv_replica *replica);
void kv_calls_loaded(struct kv_replica *replica, u64 slot);

/* keep.c: process context, kv_replica.mutex held */
void kv_calls_kept(struct kv_replica *replica, u64 seq, u64 ahead);
void kv_calls_renewed(struct kv_replica *replica, u64 ahead);
void kv_calls_tick(struct kv_replica *replica);
/* keep.c, batch.c, upload.c: any context but hard interrupt */
void kv_keeps_init(struct kv_keeps *keeps);
bool kv_keeps_ask(struct kv_replica *replica, struct list_head *calls);
void kv_keeps_probe(struct kv_replica *replica);
void kv_batch_propose(struct kv_replica *replica, struct list_head *calls, u32 count);
void kv_batch_init(struct kv_batch *batch);
bool kv_batch_join(struct kv_call *call, u32 timeout);
void kv_batch_passed(struct kv_replica *replica);
void kv_upload_init(struct kv_upload *upload);
void kv_upload(struct kv_call *call);
void kv_upload_kick(struct kv_replica *replica);

/* reserve.c: any context */
struct kv_rank kv_rank_of(u8 reserve, u64 kept);
struct kv_rank kv_nl_rank(const struct genl_info *info);
/* reserve.c: process context, kv_replica.mutex held */
void kv_reserve_tick(struct kv_replica *replica);

/* answer.c: process context */
void kv_answers_init(const struct genl_family *family);
int kv_answer_new(struct kv_answer *answer, struct net *net, u32 portid,
		  u32 seq, u8 cmd, size_t size);
void kv_answer_part(struct kv_answer *answer);
size_t kv_pair_size(const struct kv_pair *pair);
int kv_pair_put(struct sk_buff *skb, const struct kv_pair *pair,
		const struct kv_pair *before, const u32 *operation);
bool kv_pairs_found(void *context, const struct kv_pair *pair);
void kv_answer_end(struct net *net, const struct nlmsghdr *request, int err,
		   const struct netlink_ext_ack *extack);
/* answer.c: any context but hard interrupt */
bool kv_answer_grow(struct kv_answer *answer, size_t need);
void kv_answer_put(struct kv_answer *answer, u8 outcome, u64 revision,
		   const struct kv_result *result);
void kv_answer_next(struct kv_answer *answer);
int kv_answer_send(struct kv_answer *answer);
void kv_answer_free(struct kv_answer *answer);

/* page.c: process context */
bool kv_filling_add(struct kv_filling *filling, const struct kv_pair *pair, u16 operation);
bool kv_filling_found(void *filling, const struct kv_pair *pair);
int kv_filling_error(const struct kv_filling *filling);

/* barrier.c: process context */
int kv_barrier(struct kv_replica *replica, u32 timeout);
void kv_catch_up(struct work_struct *work);
/* barrier.c: process context, kv_replica.mutex held */
void kv_barrier_ask(struct kv_replica *replica);

/* wake.c: process context, kv_replica.mutex held */
void kv_sleep(struct kv_replica *replica, struct kv_sleeper *sleeper);
void kv_rouse(struct kv_replica *replica, struct kv_sleeper *sleeper);
void kv_wake_eager(struct kv_replica *replica);
void kv_wake_tick(struct kv_replica *replica);
void kv_wake_applied(struct kv_replica *replica);

/* overtake.c: process context */
void kv_store_rest(struct kv_store *store);
void kv_replica_nap(struct kv_replica *replica);
int kv_overtaken_await(struct kv_replica *replica, u32 timeout);

/* snapshot.c: process context; as struct paxos_handle_ops says */
int kv_snapshot_begin(void *context, u64 slot, void **view);
int kv_snapshot_save(void *context, void *view,
		     struct paxos_snapshot *snapshot);
void kv_snapshot_end(void *context, void *view);
int kv_snapshot_load(void *context, u64 slot, struct paxos_snapshot *snapshot);

/* history.c: process context */
void kv_history_sweep_work(struct work_struct *work);
/* history.c: process context, kv_replica.mutex held */
void kv_history_applied(struct kv_replica *replica,
			const struct kv_result *result);
bool kv_history_reclaim(struct kv_replica *replica, u64 goal);
void kv_history_tick(struct kv_replica *replica, bool leads);

/* limit.c: process context */
int kv_limit_check(struct kv_replica *replica, u64 bytes,
		   struct netlink_ext_ack *extack);
bool kv_limit_said(struct kv_replica *replica);
int kv_info(struct kv_replica *replica, struct paxos_kv_info *info, u64 *lead);
/* limit.c: any context but hard interrupt */
enum kv_limit kv_limit_how(u64 bytes);

#endif
