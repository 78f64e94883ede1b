/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_KV_H
#define _PAXOS_KV_KV_H

/*
 * paxos_kv.ko uses paxos.ko as a consumer.
 *
 *	a value was chosen	replica.c	apply(): work of the handle
 *	a proposal has ended	call.c		done(): softirq
 *	time passes		replica.c	tick: work
 *	a netlink command	change.c, read.c, watch.c, barrier.c	process
 *	a kernel subsystem	user.c, listen.c		process; submits
 *							from softirq, too
 *	a lease's time		keep.c, renew.c	softirq
 *
 * Locks, outermost first: kv_net.mutex; kv_replica.fence_mutex; kv_replica.mutex,
 * which protects the store; kv_replica.lock, which protects the calls, with
 * softirqs off.
 */

#include <linux/kref.h>
#include <linux/mutex.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>
#include <linux/spinlock.h>
#include <linux/workqueue.h>
#include <linux/xarray.h>
#include <net/genetlink.h>
#include <uapi/linux/paxos.h>
#include <uapi/linux/paxos_kv.h>
#include "ack.h"
#include "compat.h"
#include "core/store.h"
#include "policy.h"

struct kv_fence;
struct paxos_keeper;
struct paxos_lock;

#define KV_CALLS_MAX	1024
#define KV_WATCHES_MAX	1024
#define KV_WAITERS_MAX	1024
#define KV_LIMIT_FOREIGN	KV_LIMIT_DEFAULT	/* kv_replica.foreign */
#define KV_AGES		16
#define KV_AGAIN_MS	100		/* until a slot tries again */
#define KV_ANSWER	160		/* bytes of an answer without pairs */
#define KV_ANSWER_MAX	(48 << 10)	/* enough for any pair, and more */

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

/**
 * struct kv_rank - what a request may use of all that is reserved
 * @places: enum kv_places, or 0
 * @reserves: of room in the store, for kv_ceiling()
 */
struct kv_rank {
	u8 places;
	u8 reserves;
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

/* At @time (ms) this was the last revision; 0: there is none. */
struct kv_age {
	u64 time;
	u64 revision;
};

/**
 * struct kv_replica - the store of a group on this host
 * @refs: one for kv_net, one for each user
 * @net: of the group; valid while @error is 0 or there are @users
 * @group: id of the group
 * @foreign: the namespace belongs to another user namespace than the initial
 *           one
 * @handle: of the group; closed when kv_net releases the store
 * @users: how many use @handle and @net at this moment
 * @queue: for @catch_up, which waits, and for @tick
 * @catch_up: the end of @question
 * @mutex: protects the fields from here to @compact_due
 * @store: what was applied; replaced when a snapshot is loaded
 * @error: why the store is useless now; set by apply() and stop()
 * @watches: struct kv_watch, which wait
 * @listeners: struct kv_listener
 * @n_watches: how many watches and listeners there are
 * @waiters: struct kv_waiter
 * @n_waiters: how many waiters there are
 * @question: to a quorum, for those who wait; see barrier.c
 * @asked_at: when it was asked, in kv_now_ms()
 * @refused: it was not even asked, because of this error
 * @asking: it is under way
 * @quorum: the group can decide something, as far as this host knows
 * @caught_up: this host has caught up since there has been a quorum: @store lacks
 *             only what is under way
 * @held: locks of kernel subsystems, by their keys: struct kv_held
 * @led: this member led at the last tick
 * @reserving: what paxos_reserve() was told last
 * @anew: the next tick gives all leases their full time again
 * @since: the time of every lease begins here or later, in kv_now_ms()
 * @ages: the newest first
 * @parked: some of @calls may be waiting for room in @store
 * @lacking: bytes that a refused entry needed, until they fit; 0: none
 * @compact_at: no compaction is proposed before this time
 * @compact_due: since when there has been too much history; 0: there is not
 * @lock: protects @calls, @n_calls, @seq, @loaded, and the slots of calls
 * @calls: struct kv_call whose entries were not applied yet
 * @n_calls: how many calls there are
 * @seq: of the last call
 * @loaded: entries up to this slot came in a snapshot
 * @instance: random; marks the entries that were proposed by @calls
 * @tick: runs every 100 ms
 * @fence_mutex: protects @fence and its use
 * @fence: the lease of this host; NULL: none. Set under both mutexes
 */
struct kv_replica {
	struct kref refs;
	struct net *net;
	u32 group;
	bool foreign;
	struct paxos_handle *handle;
	atomic_t users;
	struct workqueue_struct *queue;
	struct work_struct catch_up;

	struct mutex mutex;	/* the store, and who watches it */
	struct kv_store *store;
	int error;
	struct list_head watches;
	struct list_head listeners;
	u32 n_watches;
	struct list_head waiters;
	u32 n_waiters;
	struct paxos_request question;
	u64 asked_at;
	int refused;
	bool asking;
	bool quorum;
	bool caught_up;
	struct kv_index held;
	bool led;
	bool reserving;
	bool anew;
	u64 since;
	struct kv_age ages[KV_AGES];
	bool parked;
	u64 lacking;
	u64 compact_at;
	u64 compact_due;

	spinlock_t lock;	/* the calls under way */
	struct list_head calls;
	u32 n_calls;
	u64 seq;
	u64 loaded;
	u64 instance;

	struct delayed_work tick;

	struct mutex fence_mutex;	/* the host's lease */
	struct kv_fence *fence;
};

/**
 * struct paxos_kv - a store that a kernel subsystem has open
 * @replica: the store, with a reference
 * @queue: for its listeners
 * @listeners: struct kv_listener; protected by kv_replica.mutex
 * @pending: how many requests are under way
 * @reserve: enum paxos_kv_reserve, for all its requests
 * @closing: new requests are refused; protected by kv_replica.lock
 */
struct paxos_kv {
	struct kv_replica *replica;
	struct workqueue_struct *queue;
	struct list_head listeners;
	atomic_t pending;
	u8 reserve;
	bool closing;
};

/**
 * struct kv_answer - an answer that was not sent yet
 * @user: the kernel subsystem that asked; NULL: a netlink command, or nobody
 * @request: of @user
 * @skb: the netlink answer; NULL: there is none, or it was sent
 * @ack: what follows @skb, or NULL
 * @net: of the socket that asked
 * @portid: of the socket that asked
 * @more: pairs were left out, because there was no room
 */
struct kv_answer {
	struct paxos_kv *user;
	struct paxos_kv_request *request;
	struct sk_buff *skb;
	struct sk_buff *ack;
	struct net *net;
	u32 portid;
	bool more;
};

/**
 * struct kv_get - which keys a command names, and what it wants of them
 * @range: the keys; with @exact, its prefix is the key
 * @exact: one key
 * @total: say how many there are, too
 * @show: enum paxos_kv_show
 */
struct kv_get {
	struct kv_range range;
	bool exact;
	bool total;
	u8 show;
};

/**
 * struct kv_pairs - pairs for an answer, found by kv_pairs_found()
 * @skb: the answer; NULL: only see how large it must be
 * @size: bytes of the pairs
 * @history: set: show each pair with the one before it, from this store
 * @keys: values are empty
 * @more: there was no room for all
 */
struct kv_pairs {
	struct sk_buff *skb;
	size_t size;
	const struct kv_store *history;
	bool keys;
	bool more;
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
 * @parked: it waits for a compaction; protected by kv_replica.mutex
 * @refused: slot in which the entry last found no room; 0: it never did, and
 *           the fields below are unused
 * @need: bytes that it needed then
 * @len: of @entry
 * @entry: a copy, to propose again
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
	bool parked;
	u64 refused;
	u64 need;
	u32 len;
	u8 entry[];
};

/*
 * A netlink command that waits for something to happen, until a time in
 * jiffies. While its revision is 0, it is not known where it begins. @asked: a
 * barrier that will tell is under way. @request: header of the command. @before:
 * show the pairs before, too. @key is followed by the end of the range, if it
 * @ends, and otherwise is a prefix, or @exact.
 */
struct kv_watch {
	struct list_head node;
	struct kv_position position;
	bool asked;
	unsigned long until;
	struct nlmsghdr request;
	bool exact;
	bool before;
	bool ends;
	u16 key_len;
	u16 end_len;
	u8 key[];
};

#define PAXOS_KV_REFUSE_GROUP(extack, attr)				\
	PAXOS_REFUSE_FMT(extack, "no group %u in this network namespace", \
			 nla_get_u32(attr))

extern struct genl_family paxos_kv_family;

/* main.c */
struct kv_net *kv_net(const struct net *net);

/* replica.c: process context */
u64 kv_now_ms(void);
struct kv_replica *kv_replica_get(struct net *net, u32 group);
void kv_replica_put(struct kv_replica *replica);
void kv_replicas_gone(struct work_struct *work);
void kv_replicas_close(struct kv_net *replicas);
int kv_replica_enter(struct kv_replica *replica);
void kv_replica_leave(struct kv_replica *replica);
int kv_replica_able(struct kv_replica *replica);
bool kv_store_foreign(const struct kv_replica *replica,
		      const struct kv_store *store);
struct kv_store *kv_store_new(bool foreign);
void kv_store_free(struct kv_store *store);

/* replica.c: process context, kv_replica.mutex held */
u64 kv_lease_deadline(const struct kv_replica *replica,
		      const struct kv_lease *lease);

/* answer.c: process context */
int kv_answer_new(struct kv_answer *answer, struct net *net, u32 portid,
		  u32 seq, u8 cmd, size_t size);
size_t kv_pair_size(const struct kv_pair *pair);
int kv_pair_put(struct sk_buff *skb, const struct kv_pair *pair,
		const struct kv_pair *before, const u16 *operation);
bool kv_pairs_found(void *context, const struct kv_pair *pair);
void kv_answer_end(struct net *net, const struct nlmsghdr *request, int err,
		   const struct netlink_ext_ack *extack);
/* answer.c: any context but hard interrupt */
int kv_answer_send(struct kv_answer *answer);
void kv_answer_free(struct kv_answer *answer);

/* call.c: process context */
bool kv_call_new(struct kv_replica *replica);
int kv_call(struct kv_replica *replica, struct kv_answer *answer,
	    struct kv_writer *writer, struct kv_rank rank, gfp_t gfp,
	    u32 timeout);
void kv_user_calls_end(const struct paxos_kv *kv,
		       const struct paxos_kv_request *request);
/* call.c: process context, kv_replica.mutex held */
void kv_calls_end(struct kv_replica *replica, const struct paxos_kv *user,
		  const struct paxos_kv_request *request);
int kv_call_apply(struct kv_replica *replica, u64 slot, const void *bytes,
		  u32 len, struct kv_result *result);
u64 kv_calls_resume(struct kv_replica *replica);
void kv_calls_loaded(struct kv_replica *replica, u64 slot);

/* snapshot.c: process context; as struct paxos_handle_ops says */
int kv_snapshot_begin(void *context, u64 slot, void **view);
int kv_snapshot_save(void *context, void *view,
		     struct paxos_snapshot *snapshot);
void kv_snapshot_end(void *context, void *view);
int kv_snapshot_load(void *context, u64 slot, struct paxos_snapshot *snapshot);

/* change.c: process context */
int kv_refuse(struct netlink_ext_ack *extack, int err);
int kv_nl_txn(struct sk_buff *skb, struct genl_info *info);
int kv_nl_numbers(struct sk_buff *skb, struct genl_info *info);
int kv_nl_history(struct sk_buff *skb, struct genl_info *info);

/* reserve.c: any context */
struct kv_rank kv_rank_of(u8 reserve, u64 kept);
struct kv_rank kv_nl_rank(const struct genl_info *info);
/* reserve.c: process context, kv_replica.mutex held */
void kv_reserve_tick(struct kv_replica *replica);

/* limit.c: process context */
int kv_info(struct kv_replica *replica, struct paxos_kv_info *info);

/* barrier.c: process context */
int kv_barrier(struct kv_replica *replica, u32 timeout);
int kv_wait(struct kv_replica *replica, struct genl_info *info,
	    const struct kv_get *get);
void kv_catch_up(struct work_struct *work);
int kv_nl_barrier(struct sk_buff *skb, struct genl_info *info);
/* barrier.c: process context, kv_replica.mutex held */
void kv_barrier_ask(struct kv_replica *replica);
void kv_waiters_tell(struct kv_replica *replica, int error);

/* get.c: process context */
int kv_get_parse(struct nlattr **attrs, struct netlink_ext_ack *extack,
		 struct kv_get *get);
int kv_get_refuse(struct netlink_ext_ack *extack, const struct kv_get *get,
		  int err);
int kv_nl_get(struct sk_buff *skb, struct genl_info *info);
/* get.c: process context, kv_replica.mutex held */
int kv_get_find(const struct kv_store *store, struct kv_get *get,
		kv_found found, void *context);
int kv_get_answer(struct kv_replica *replica, struct kv_get *get, u32 portid,
		  u32 seq);

/* read.c: process context */
struct kv_replica *kv_dump_replica(struct netlink_callback *cb);
int kv_nl_info(struct sk_buff *skb, struct genl_info *info);
int kv_nl_gets_start(struct netlink_callback *cb);
int kv_nl_gets(struct sk_buff *skb, struct netlink_callback *cb);
int kv_nl_gets_done(struct netlink_callback *cb);

/* lease.c: process context */
int kv_nl_lease(struct sk_buff *skb, struct genl_info *info);
int kv_nl_leases(struct sk_buff *skb, struct netlink_callback *cb);

/* user.c: process context */
struct paxos_kv *kv_user_new(struct kv_replica *replica);
int kv_user_error(struct kv_replica *replica);
void kv_page_clear(struct paxos_kv_page *page);
bool kv_page_add(struct paxos_kv_page *page, const struct kv_pair *pair,
		 u16 operation);
int kv_user_numbers(struct paxos_kv *kv, enum kv_type type, u64 number,
		    u64 *lease, u32 timeout_ms);
/* user.c: any context but hard interrupt */
int kv_user_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
		   enum kv_type type, u64 number, gfp_t gfp, u32 timeout_ms);

/* listen.c: process context */
void kv_listeners_close(struct paxos_kv *kv);
/* listen.c: process context, kv_replica.mutex held */
void kv_listeners_tell(struct kv_replica *replica, bool over);

/* keep.c: process context */
void kv_keeper_init(struct paxos_keeper *keeper, struct paxos_kv *kv,
		    u32 ttl_ms, void (*lost)(struct paxos_keeper *keeper));
void kv_keeper_start(struct paxos_keeper *keeper, u64 lease, u64 sent,
		     u64 keep_at);
void kv_keeper_stop(struct paxos_keeper *keeper);
/* keep.c: any context */
bool kv_keeper_safe(const struct paxos_keeper *keeper);

/* fence.c: process context */
void kv_fence_end(struct kv_replica *replica);
/* fence.c: process context, kv_replica.mutex held */
bool kv_fence_suspended(const struct kv_replica *replica, u64 lease);

/* renew.c: process context, kv_replica.mutex held */
void kv_renew_applied(struct kv_replica *replica,
		      const struct kv_result *result);
void kv_renew_tick(struct kv_replica *replica);

/* fence_command.c: process context */
int kv_nl_fence_keep(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_arm(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_watchdog(struct sk_buff *skb, struct genl_info *info);
int kv_nl_fence_get(struct sk_buff *skb, struct genl_info *info);

/* lock.c: any context */
bool kv_name_fits(const void *name, size_t len);
/* lock.c: softirqs off */
void kv_lock_lose(struct paxos_lock *lock);

/* held.c: process context */
int kv_held_add(struct paxos_lock *lock);
void kv_held_remove(struct paxos_lock *lock);
/* held.c: process context, kv_replica.mutex held */
void kv_held_applied(struct kv_replica *replica, u64 slot);
void kv_held_loaded(struct kv_replica *replica);

/* history.c: process context, kv_replica.mutex held */
void kv_history_applied(struct kv_replica *replica,
			const struct kv_result *result);
void kv_history_tick(struct kv_replica *replica, bool leads);

/* watch.c: process context */
int kv_nl_watch(struct sk_buff *skb, struct genl_info *info);
/* watch.c: process context, kv_replica.mutex held */
bool kv_watches_ask(struct kv_replica *replica);
void kv_watches_start(struct kv_replica *replica);
void kv_watches_tell(struct kv_replica *replica, bool over);

#endif
