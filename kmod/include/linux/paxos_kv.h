/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_KV_H
#define _LINUX_PAXOS_KV_H

/*
 * The interface for kernel subsystems to the store of paxos_kv.ko. It is the
 * store of the netlink family "paxos_kv"; uapi/linux/paxos_kv.h explains the
 * words section, target, relation, operation, status and revision.
 *
 * What always holds:
 *
 * - All users of a group on a host share one store. The first call of
 *   paxos_kv_open() makes the host hold the store, until the group or its
 *   namespace is deleted.
 * - Every request that was not refused ends exactly once. After
 *   paxos_kv_close() has returned, no callback of that user runs or will run;
 *   after paxos_kv_unwatch() has returned, no callback of that watch.
 * - An open store keeps paxos_kv.ko loaded, but not the module that opened it,
 *   which must close it before it is unloaded. It keeps neither the group nor
 *   the namespace alive: if one of them is deleted, all calls return
 *   -ESHUTDOWN, and paxos_kv_close() must still be called.
 * - An outcome may be unknown: this host cannot tell whether the change was
 *   made. A transaction that compares first can be tried again without harm.
 * - If a host has no memory for what a slot puts, its store waits at that slot.
 *   A put and a transaction allocate their size with GFP_NOIO. So do not use the
 *   store on the path that writes memory back.
 *
 * Errors of all calls, if they can occur there:
 *
 *	-EAGAIN		too many under way: requests, reads, watches; or a long
 *			read could not keep up with writes
 *	-ENOMEM		nothing was done; try again
 *	-ENOLINK	no leader is known, there is no quorum, or this host is
 *			not a member
 *	-EUNATCH	the group has no agent, or is not started
 *	-ESHUTDOWN	the group or its namespace was deleted
 *	-ENOTRECOVERABLE  the log was trimmed before this host had applied it
 *	-EPROTO		the store has entries of a later version: upgrade this
 *			host
 *	-EBADMSG	this host's log differs from the others'
 *			(paxos_halted()), so its store can be neither read nor
 *			changed
 *	-EDQUOT		the store is larger than allowed outside the initial
 *			user namespace
 *	-EMSGSIZE	over the limits below; or a read has met a large value
 *			without paxos_kv_allow_large(), or a long key
 *	-EINVAL		an item makes no sense, or is out of order
 *	-E2BIG		over 32767 items in a section
 *	-EINTR		a fatal signal; the request may be carried out
 *			nevertheless
 *
 * Further errors of calls that wait for a change to be chosen:
 *
 *	-ECANCELED	certainly not chosen
 *	-ETIME		unknown: it may be chosen, or may be later
 *
 * and, if it was chosen but changed nothing:
 *
 *	-ENOSPC		the store's limit is reached
 *	-EKEYEXPIRED	there is no such lease (any more)
 *	-ESTALE		history was already compacted up to there
 *	-ERANGE		that revision does not exist yet
 *
 * Limits: a key has at most 1024 bytes, a value PAXOS_KV_VALUE_MAX, and a
 * transaction (all items, keys and values) PAXOS_KV_TXN_MAX.
 * For each group on a host, 1024 requests, of which the large
 * ones have 64 MiB together, 64 linearizable reads and 16384 watches can be under
 * way, including those over netlink. While
 * the store has leases, PAXOS_RESERVE of the requests are set aside for keeps
 * and for fencing.
 *
 * Programs can put long keys (uapi/linux/paxos_kv.h). A
 * subsystem is never given one: a read or a watch that reaches one fails, and a
 * transaction that finds one takes effect, but ends as unknown. Locks, elections,
 * queues, services and fencing never meet one.
 */

#include <linux/gfp.h>
#include <linux/kernel.h>
#include <linux/paxos.h>
#include <linux/types.h>
#include <uapi/linux/paxos_kv.h>

struct kv_listener;
struct net;
struct paxos_kv;

/**
 * struct paxos_kv_pair - a key and its value at a revision; or an event
 * @key: @key_len bytes
 * @value: @value_len bytes
 * @key_len: of @key
 * @value_len: of @value
 * @create: revision in which the key was created
 * @mod: revision in which it got this value
 * @version: counts from 1 at @create; 0: the event deleted the key
 * @lease: to which the key belongs; 0: none
 * @operation: number of the operation that found it, in its section, from 0
 */
struct paxos_kv_pair {
	const u8 *key;
	const u8 *value;
	u16 key_len;
	u16 operation;
	u32 value_len;
	u64 create;
	u64 mod;
	u64 version;
	u64 lease;
};

/**
 * struct paxos_kv_page - memory of the caller, and the pairs copied there
 * @bytes: aligned like a pointer
 * @size: of @bytes. PAXOS_KV_PAGE_MIN is enough for any pair that is not large
 * @used: how many of @bytes are in use
 * @count: how many pairs there are
 * @more: there are more pairs than fit
 */
struct paxos_kv_page {
	void *bytes;
	size_t size;
	size_t used;
	u32 count;
	bool more;
};

#define PAXOS_KV_PAGE_MIN	(PAXOS_VALUE_MAX + 128)
#define PAXOS_KV_PAGE_LARGE	(PAXOS_KV_VALUE_MAX + PAXOS_KV_KEY_MAX + 128)

static inline size_t paxos_kv_pair_size(const struct paxos_kv_pair *pair)
{
	return ALIGN(sizeof(*pair) + pair->key_len + pair->value_len,
		     sizeof(u64));
}

#define paxos_kv_for_each_pair(pair, page)				\
	for ((pair) = (page)->bytes;					\
	     (void *)(pair) < (page)->bytes + (page)->used;		\
	     (pair) = (void *)(pair) + paxos_kv_pair_size(pair))

/**
 * struct paxos_kv_query - what to read
 * @key: a key, or, with @prefix, what the keys begin with (may be empty)
 * @key_len: of @key
 * @prefix: read all keys that begin with @key
 * @serializable: read at once what this host knows. Otherwise the read sees all
 *                that was chosen before the call, on any host, and costs a
 *                round trip to a quorum
 * @revision: the revision to read; 0: the current one. The read sets it to the
 *            revision that was read: leave it unchanged, and the next page is
 *            of the same revision
 * @limit: at most this many pairs; 0: all that fit
 * @after: only keys after this one, which is the last key of the page before;
 *         NULL: all
 * @after_len: of @after
 *
 * After a read, @more of the page says that more pairs follow the last one.
 */
struct paxos_kv_query {
	const void *key;
	const void *after;
	u16 key_len;
	u16 after_len;
	bool prefix;
	bool serializable;
	u64 revision;
	u64 limit;
};

/**
 * struct paxos_kv_item - a compare or an operation of a transaction
 * @section: enum paxos_kv_section; items are in ascending order of sections
 * @target: enum paxos_kv_target, for a compare (PAXOS_KV_SECTION_IF)
 * @what: enum paxos_kv_relation for a compare, else enum paxos_kv_operation
 * @key: @key_len bytes
 * @value: @value_len bytes, to put or to compare with
 * @number: to compare with; or the lease of a PUT; or how many keys GET_PREFIX
 *          finds at most. uapi/linux/paxos_kv.h has its other meanings
 */
struct paxos_kv_item {
	u8 section;
	u8 target;
	u8 what;
	u16 key_len;
	u32 value_len;
	u64 number;
	const void *key;
	const void *value;
};

/**
 * struct paxos_kv_request - a change under way
 * @done: called once, when the request has ended. Softirqs are off, and it must
 *        not sleep; it may submit again. From the moment it is called, the
 *        request belongs to the caller again
 * @page: receives what GET and GET_PREFIX of a transaction find; may be NULL.
 *        It belongs to the caller again when done() is called, and is valid
 *        only if @outcome is chosen and @status is OK
 * @outcome: enum paxos_result; the fields below are valid only if it is chosen
 * @status: enum paxos_kv_status; unless it is OK, nothing has changed
 * @succeeded: the compares held
 * @failed: 1 + the position in its section of the compare after a REQUIRE that
 *          failed; 0: none did
 * @deleted: how many keys were deleted
 * @lease: the lease that was granted, kept or revoked
 * @revision: in which it happened
 */
struct paxos_kv_request {
	void (*done)(struct paxos_kv_request *request);
	struct paxos_kv_page *page;

	u8 outcome;
	u8 status;
	bool succeeded;
	u16 failed;
	u64 deleted;
	u64 lease;
	u64 revision;
};

/**
 * struct paxos_kv_info - how full a store is, as far as this host knows
 * @revision: the last one that was applied
 * @compacted: 0, or the first revision that can still be read
 * @used: how many bytes the store has
 * @limit: how many bytes it may have
 * @revisions: how many revisions of history are kept; 0: no such limit
 * @period_ms: how many ms of history are kept; 0: no such limit
 * @leads: this member led a moment ago
 * @automatic: the oldest history is compacted when the store nears @limit
 * @full: a change was refused for lack of space, and still would be
 * @live: the part of @used that is not history
 */
struct paxos_kv_info {
	u64 revision;
	u64 compacted;
	u64 used;
	u64 limit;
	u64 revisions;
	u64 period_ms;
	bool leads;
	bool automatic;
	bool full;
	u64 live;
};

/**
 * struct paxos_kv_lease - a lease, as far as this host knows
 * @id: of the lease
 * @ttl_ms: as granted
 * @remaining_ms: time left, counted from when this host heard of the last grant
 *                or keep; 0: the leader may end the lease at any time. Only for
 *                showing to people: the owner of a lease must count from before
 *                it sent its own last grant or keep that succeeded
 * @renewed: revision of the last grant or keep in the log; most keeps are not logged
 */
struct paxos_kv_lease {
	u64 id;
	u64 ttl_ms;
	u64 remaining_ms;
	u64 renewed;
};

/**
 * struct paxos_kv_watch - what happens to a key, or to all keys with a prefix
 * @events: @page holds one or more events, in order. With this call, everything
 *          that happened before revision @next has been told, and perhaps a
 *          part of @next itself. No event is left out or told twice. Called in
 *          process context, one call at a time; no allocation starts I/O. May
 *          sleep, and may call everything here except paxos_kv_unwatch() for
 *          this watch and paxos_kv_close()
 * @end: no more events will come. -ESTALE: the next events were compacted (read
 *       the keys, and watch from the revision after the one that was read);
 *       -EMSGSIZE, -ESHUTDOWN, -ENOTRECOVERABLE, -EPROTO, -EBADMSG: as above.
 *       Called like @events, at most once; paxos_kv_unwatch() must still be
 *       called
 * @listener: belongs to the store
 *
 * The caller embeds it, sets @events and @end, and keeps it until
 * paxos_kv_unwatch() or paxos_kv_close() has returned.
 */
struct paxos_kv_watch {
	void (*events)(struct paxos_kv_watch *watch,
		       const struct paxos_kv_page *page, u64 next);
	void (*end)(struct paxos_kv_watch *watch, int error);

	struct kv_listener *listener;
};

/* The kernel-doc is with the functions, in kmod/kv/api. */
struct paxos_kv *paxos_kv_open(struct net *net, u32 group, u32 timeout_ms);
void paxos_kv_close(struct paxos_kv *kv);
void paxos_kv_allow_large(struct paxos_kv *kv);
void paxos_kv_allow_reserve(struct paxos_kv *kv);
int paxos_kv_read(struct paxos_kv *kv, struct paxos_kv_query *query,
		  struct paxos_kv_page *page, u32 timeout_ms);
int paxos_kv_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
		    const struct paxos_kv_item *items, unsigned int n_items,
		    gfp_t gfp, u32 timeout_ms);
int paxos_kv_txn(struct paxos_kv *kv, struct paxos_kv_request *request,
		 const struct paxos_kv_item *items, unsigned int n_items,
		 u32 timeout_ms);
int paxos_kv_put(struct paxos_kv *kv, const void *key, u16 key_len,
		 const void *value, u32 value_len, u64 lease, u64 *revision,
		 u32 timeout_ms);
int paxos_kv_delete(struct paxos_kv *kv, const void *key, u16 key_len,
		    u64 *deleted, u32 timeout_ms);
int paxos_kv_grant(struct paxos_kv *kv, u64 ttl_ms, u64 *lease, u32 timeout_ms);
int paxos_kv_keep(struct paxos_kv *kv, u64 lease, u32 timeout_ms);
int paxos_kv_revoke(struct paxos_kv *kv, u64 lease, u32 timeout_ms);
int paxos_kv_lease(struct paxos_kv *kv, u64 lease, struct paxos_kv_lease *what);
int paxos_kv_lease_after(struct paxos_kv *kv, u64 lease,
			 struct paxos_kv_lease *what);
int paxos_kv_compact(struct paxos_kv *kv, u64 revision, u32 timeout_ms);
int paxos_kv_history(struct paxos_kv *kv, u64 revisions, u64 period_ms,
		     u32 timeout_ms);
int paxos_kv_limit(struct paxos_kv *kv, u64 bytes, u32 timeout_ms);
int paxos_kv_info(struct paxos_kv *kv, struct paxos_kv_info *info);
int paxos_kv_watch(struct paxos_kv *kv, struct paxos_kv_watch *watch,
		   const void *key, u16 key_len, bool prefix, u64 revision);
void paxos_kv_unwatch(struct paxos_kv_watch *watch);

/* Read one key; it becomes the first pair of @page. */
static inline int paxos_kv_get(struct paxos_kv *kv, const void *key,
			       u16 key_len, bool serializable,
			       struct paxos_kv_page *page, u32 timeout_ms)
{
	struct paxos_kv_query query = {
		.key = key,
		.key_len = key_len,
		.serializable = serializable,
	};

	return paxos_kv_read(kv, &query, page, timeout_ms);
}

#endif
