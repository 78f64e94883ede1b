// SPDX-License-Identifier: GPL-2.0
#include <linux/completion.h>
#include <linux/err.h>
#include <linux/export.h>
#include <linux/limits.h>
#include <linux/module.h>
#include <linux/slab.h>
#include <linux/wait_bit.h>
#include "kv/api/api.h"

/* linux/paxos_kv.h: the calls of kernel subsystems, except watches, leases and limits. */

/* Why @replica cannot be used, as an error of linux/paxos_kv.h; 0: it can. */
int kv_user_error(struct kv_replica *replica)
{
	int err = kv_replica_able(replica);

	return err == -ESTALE ? -ENOTRECOVERABLE : err;
}

/* Like kv_barrier(), with the errors of linux/paxos_kv.h. */
int kv_user_barrier(struct kv_replica *replica, u32 timeout_ms)
{
	int err = kv_barrier(replica, timeout_ms);

	return err ? kv_user_error(replica) ?: err : 0;
}

/*
 * Open @replica, for paxos_kv_close(). Takes over the reference, also if this
 * fails.
 */
struct paxos_kv *kv_user_new(struct kv_replica *replica)
{
	struct paxos_kv *kv = kzalloc(sizeof(*kv), GFP_KERNEL);
	int err = kv_user_error(replica);

	if (kv && !err)
		kv->queue = alloc_workqueue("paxos_kv_user",
					    WQ_MEM_RECLAIM | WQ_UNBOUND, 0);
	if (!kv || !kv->queue) {
		kfree(kv);
		kv_replica_put(replica);
		return ERR_PTR(err ?: -ENOMEM);
	}
	INIT_LIST_HEAD(&kv->listeners);
	kv->replica = replica;
	__module_get(THIS_MODULE);
	return kv;
}

/**
 * paxos_kv_open() - open the store of a group
 * @net: network namespace of the group; the caller has a reference
 * @group: id of the group
 * @timeout_ms: how long to wait until the group exists and runs; 0: do not
 *              wait, and open the store if the group exists, whether it runs or
 *              not
 *
 * Context: Process context, sleeps.
 * Return: the store, for paxos_kv_close(); or ERR_PTR() of
 * * -ENOENT: there is no such group, and @timeout_ms is 0
 * * -ETIMEDOUT: no such group was running in time
 * * -EINTR: a fatal signal ended the wait
 * * -ENOMEM
 * * -ENOSPC: the group has too many consumers
 * * -ENOTRECOVERABLE, -EPROTO, -EBADMSG, -ESHUTDOWN as in linux/paxos_kv.h
 */
struct paxos_kv *paxos_kv_open(struct net *net, u32 group, u32 timeout_ms)
{
	struct paxos_handle *there = NULL;
	struct kv_replica *replica;
	struct paxos_kv *kv;

	/* this handle only waits, because kv_replica_get() does not */
	if (timeout_ms) {
		there = paxos_open(net, group, 0, NULL, NULL, timeout_ms);
		if (IS_ERR(there))
			return ERR_CAST(there);
	}
	replica = kv_replica_get(net, group);
	kv = IS_ERR(replica) ? ERR_CAST(replica) : kv_user_new(replica);
	if (there)
		paxos_close(there);
	return kv;
}
EXPORT_SYMBOL_GPL(paxos_kv_open);

/**
 * paxos_kv_allow_reserve() - let requests succeed in a full or flooded store
 * @kv: from paxos_kv_open(), before its first request
 *
 * They share the room and the places that are reserved for fencing. This is for a
 * few small keys that a failover needs, and never for requests on behalf of others.
 *
 * Context: Any context.
 */
void paxos_kv_allow_reserve(struct paxos_kv *kv)
{
	kv->reserve = PAXOS_KV_RESERVE_ALL;
}
EXPORT_SYMBOL_GPL(paxos_kv_allow_reserve);

/**
 * paxos_kv_close() - close a store
 * @kv: from paxos_kv_open()
 *
 * Requests that have not ended do so now, as unknown. Watches end without a
 * call of end(). When this returns, all callbacks of @kv have returned. The
 * caller must make sure that no other call on @kv is running or will follow; a
 * call from done() is refused with -ESHUTDOWN.
 *
 * Context: Process context, sleeps. Not from a callback of @kv.
 */
void paxos_kv_close(struct paxos_kv *kv)
{
	struct kv_replica *replica = kv->replica;

	spin_lock_bh(&replica->lock);
	kv->closing = true;
	spin_unlock_bh(&replica->lock);
	kv_user_calls_end(kv, NULL);
	wait_var_event(&kv->pending, !atomic_read(&kv->pending));
	kv_listeners_close(kv);
	destroy_workqueue(kv->queue);
	kv_replica_put(replica);
	kfree(kv);
	module_put(THIS_MODULE);
}
EXPORT_SYMBOL_GPL(paxos_kv_close);

/**
 * paxos_kv_allow_large() - take pairs of more than PAXOS_KV_SMALL_MAX bytes
 * @kv: the store, before anything is read or watched
 *
 * Without this, a read or a watch that meets such a value fails with -EMSGSIZE,
 * and a transaction that finds one takes effect, but ends as unknown.
 * PAXOS_KV_PAGE_LARGE is enough for any pair.
 *
 * Context: Any.
 */
void paxos_kv_allow_large(struct paxos_kv *kv)
{
	kv->large = true;
}
EXPORT_SYMBOL_GPL(paxos_kv_allow_large);

static int read_one(const struct kv_store *store,
		    const struct paxos_kv_query *query, struct kv_filling *filling)
{
	struct kv_pair pair;
	int err;

	err = kv_get(store, query->key, query->key_len, query->revision, &pair);
	if (!err)
		kv_filling_found(filling, &pair);
	return err;
}

static int read_range(struct kv_store *store, const struct paxos_kv_query *query,
		      struct kv_filling *filling)
{
	struct kv_range range = {
		.prefix = query->key,
		.after = query->after,
		.prefix_len = query->key_len,
		.after_len = query->after_len,
		.revision = query->revision,
		.limit = query->limit,
	};
	int err;

	err = kv_get_range(store, &range, kv_filling_found, filling);
	filling->page->more = range.more;
	return err;
}

static int read_page(struct paxos_kv *kv, struct paxos_kv_query *query,
		     struct paxos_kv_page *page)
{
	struct kv_filling filling = { kv, page };
	struct kv_replica *replica = kv->replica;
	struct kv_store *store = replica->store;
	const u64 asked = query->revision;
	int err;

	lockdep_assert_held(&replica->mutex);
	err = kv_user_error(replica);
	if (err)
		return err;
	if (!query->revision)
		query->revision = store->applied;
	err = query->prefix ? read_range(store, query, &filling) :
			      read_one(store, query, &filling);
	if (err == -EAGAIN)
		query->revision = asked;
	return err ?: kv_filling_error(&filling);
}

/**
 * paxos_kv_read() - copy pairs into a page
 * @kv: the store
 * @query: which pairs to read; its revision is set to the one that was read
 * @page: emptied, and then filled. After a read with a prefix, its @more says
 *        that more pairs follow the last one
 * @timeout_ms: for a read that is not serializable
 *
 * A read of a revision that this host has already applied costs no round trip.
 * For a prefix, it is no error if there are no keys.
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0, or
 * * -ENOENT: no such key
 * * -ENOSPC: @page is too small for the first pair
 * * -EMSGSIZE: the first pair is large (see paxos_kv_allow_large()), or has a long key
 * * -ESTALE: the revision was compacted
 * * -ERANGE: the revision does not exist yet
 * * -ENOLINK: no quorum answered in time
 * * -ETIMEDOUT: a quorum answered, but this host did not apply everything in
 *   time
 * * -EINVAL: the key is not valid, or @query->after does not begin with the
 *   prefix
 * * -EAGAIN, -EINTR, -EUNATCH, -ESHUTDOWN, -ENOTRECOVERABLE, -EPROTO, -EBADMSG
 *   as in linux/paxos_kv.h
 */
int paxos_kv_read(struct paxos_kv *kv, struct paxos_kv_query *query,
		  struct paxos_kv_page *page, u32 timeout_ms)
{
	struct kv_replica *replica = kv->replica;
	bool known = query->serializable;
	int err;

	kv_page_clear(page);
	if (query->key_len > KV_KEY_MAX || (!query->prefix && !query->key_len))
		return -EINVAL;
	mutex_lock(&replica->mutex);
	if (query->revision && query->revision <= replica->store->applied)
		known = true;
	mutex_unlock(&replica->mutex);
	err = known ? 0 : kv_user_barrier(replica, timeout_ms);
	if (err)
		return err;
	mutex_lock(&replica->mutex);
	err = read_page(kv, query, page);
	mutex_unlock(&replica->mutex);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_read);

/* Propose what @writer has, for @request. @kept: as for kv_rank_of(). */
static int request_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
			  struct kv_writer *writer, u64 kept, gfp_t gfp,
			  u32 timeout_ms)
{
	struct kv_answer answer = { .user = kv, .request = request };
	struct kv_rank rank = kv_rank_of(kv->reserve, kept);
	int err;

	rank.suspect = kv_suspect(kv->replica, writer);
	err = kv_call(kv->replica, &answer, writer, rank, gfp, timeout_ms);
	return err == -ESTALE ? -ENOTRECOVERABLE : err;
}

static u64 size_of(const struct paxos_kv_item *items, unsigned int n_items)
{
	u64 size = sizeof(struct kv_header) + sizeof(struct kv_counts);

	while (n_items--)
		size += sizeof(struct kv_wire_item) + items[n_items].key_len +
			items[n_items].value_len;
	return size;
}

static int write_items(struct kv_writer *writer,
		       const struct paxos_kv_item *items, unsigned int n_items)
{
	unsigned int i;

	kv_entry_txn(writer);
	for (i = 0; i < n_items && !writer->err; i++) {
		const struct kv_item item = {
			.target = items[i].target,
			.what = items[i].what,
			.key_len = items[i].key_len,
			.value_len = items[i].value_len,
			.number = items[i].number,
			.key = items[i].key,
			.value = items[i].value,
		};

		/* both have only four bits in the entry */
		if (items[i].section > KV_ELSE || item.target >= KV_TARGETS)
			return -EINVAL;
		kv_entry_item(writer, items[i].section, &item);
	}
	return writer->err;
}

/**
 * paxos_kv_submit() - propose a transaction
 * @kv: the store
 * @request: provided by the caller, with done() set, and page if it has a get
 * @items: copied before this returns, with everything to which they point
 * @n_items: how many @items there are
 * @gfp: for memory; GFP_ATOMIC if the caller must not sleep, which a large
 *       transaction is likely to fail with
 * @timeout_ms: the request ends after this time at the latest, unless it was
 *              chosen and this host has yet to apply it
 *
 * The request ends when this host has applied it. From then on every read on
 * this host sees it, even a serializable one.
 *
 * Context: Any except hard interrupt, as @gfp allows. Does not wait for other
 * hosts.
 * Return: 0 if done() will be called, exactly once, perhaps before this
 * returns. Otherwise nothing was proposed, and done() will not be called:
 * -EAGAIN, -ENOMEM, -ENOLINK, -EUNATCH, -ESHUTDOWN, -ENOTRECOVERABLE, -EPROTO,
 * -EBADMSG, -EMSGSIZE, -EINVAL, -E2BIG as in linux/paxos_kv.h.
 */
int paxos_kv_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
		    const struct paxos_kv_item *items, unsigned int n_items,
		    gfp_t gfp, u32 timeout_ms)
{
	u64 size = size_of(items, n_items);
	struct kv_writer writer = { .section = KV_IF };
	int err;

	writer.large = size > KV_ENTRY_MAX || n_items > KV_ITEMS_FEW;
	if (size > kv_writer_room(&writer))
		return -EMSGSIZE;
	writer.bytes = kv_memory(size, gfp);
	if (!writer.bytes)
		return -ENOMEM;
	err = write_items(&writer, items, n_items);
	if (!err)
		err = request_submit(kv, request, &writer, 0, gfp, timeout_ms);
	kvfree(writer.bytes);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_submit);

struct waiter {
	struct paxos_kv_request request;
	struct completion done;
};

static void waiter_done(struct paxos_kv_request *request)
{
	complete(&container_of(request, struct waiter, request)->done);
}

static int result_of(const struct paxos_kv_request *request)
{
	if (request->outcome != PAXOS_RESULT_CHOSEN)
		return request->outcome == PAXOS_RESULT_NOT_CHOSEN ?
			-ECANCELED : -ETIME;
	switch (request->status) {
	case KV_OK:
		return 0;
	case KV_NO_SPACE:
		return -ENOSPC;
	case KV_NO_LEASE:
		return -EKEYEXPIRED;
	case KV_NO_KEY:
		return -ENOKEY;
	case KV_TOO_LARGE:
		return -EMSGSIZE;
	case KV_COMPACTED:
		return -ESTALE;
	case KV_FUTURE:
		return -ERANGE;
	default:
		return -EINVAL;
	}
}

/* After @patience jiffies, the request ends as unknown. */
static int request_await_for(struct paxos_kv *kv, struct waiter *waiter, long patience)
{
	long left = wait_for_completion_killable_timeout(&waiter->done, patience);

	if (left <= 0) {
		kv_user_calls_end(kv, &waiter->request);
		wait_for_completion(&waiter->done);
	}
	return left < 0 ? -EINTR : result_of(&waiter->request);
}

/* @err: from submitting the request of @waiter */
static int request_await(struct paxos_kv *kv, struct waiter *waiter, int err)
{
	return err ?: request_await_for(kv, waiter, MAX_SCHEDULE_TIMEOUT);
}

static void waiter_init(struct waiter *waiter, struct paxos_kv_page *page)
{
	*waiter = (struct waiter){
		.request.done = waiter_done,
		.request.page = page,
	};
	init_completion(&waiter->done);
}

/**
 * paxos_kv_txn() - propose a transaction, and wait until it has ended
 * @kv: the store
 * @request: receives the results. The caller sets only page; done() is not used
 * @items: as for paxos_kv_submit()
 * @n_items: as for paxos_kv_submit()
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: Process context, sleeps; a fatal signal ends the wait.
 * Return: 0: it was chosen, and @request->succeeded says whether the compares
 * held; an error of paxos_kv_submit(); or -EINTR, -ECANCELED, -ETIME, -ENOSPC,
 * -EKEYEXPIRED as in linux/paxos_kv.h; -ENOKEY: a put that keeps a value or a lease
 * has found no key; -ESTALE or -ERANGE: a READABLE revision is not; -EMSGSIZE:
 * PUT_VALUE would make a value too large.
 */
int paxos_kv_txn(struct paxos_kv *kv, struct paxos_kv_request *request,
		 const struct paxos_kv_item *items, unsigned int n_items,
		 u32 timeout_ms)
{
	struct waiter waiter;
	int err;

	waiter_init(&waiter, request->page);
	err = paxos_kv_submit(kv, &waiter.request, items, n_items, GFP_NOIO,
			      timeout_ms);
	err = request_await(kv, &waiter, err);
	waiter.request.done = request->done;
	*request = waiter.request;
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_txn);

/*
 * The same for fencing, with the entry in @writer. It may use all reserves, and ends in
 * time even if this host has stopped applying entries.
 */
int kv_user_vital(struct paxos_kv *kv, struct paxos_kv_request *request,
		  struct kv_writer *writer, u32 timeout_ms)
{
	struct waiter waiter;
	struct kv_answer answer = { .user = kv, .request = &waiter.request };
	int err;

	waiter_init(&waiter, NULL);
	err = kv_call(kv->replica, &answer, writer, kv_rank_of(PAXOS_KV_RESERVE_ALL, 0),
		      GFP_NOIO, timeout_ms) ?:
	      request_await_for(kv, &waiter, msecs_to_jiffies(timeout_ms));
	*request = waiter.request;
	return err == -ESTALE ? -ENOTRECOVERABLE : err;
}

/**
 * paxos_kv_put() - put a key
 * @kv: the store
 * @key: 1 to 1024 bytes
 * @key_len: of @key
 * @value: any bytes
 * @value_len: of @value
 * @lease: the key is deleted when this lease ends; 0: none
 * @revision: receives the revision in which the key was put; may be NULL
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn().
 */
int paxos_kv_put(struct paxos_kv *kv, const void *key, u16 key_len,
		 const void *value, u32 value_len, u64 lease, u64 *revision,
		 u32 timeout_ms)
{
	const struct paxos_kv_item item = {
		.section = PAXOS_KV_SECTION_THEN,
		.what = PAXOS_KV_OPERATION_PUT,
		.key = key,
		.key_len = key_len,
		.value = value,
		.value_len = value_len,
		.number = lease,
	};
	struct paxos_kv_request request = { .page = NULL };
	int err = paxos_kv_txn(kv, &request, &item, 1, timeout_ms);

	if (revision)
		*revision = request.revision;
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_put);

/**
 * paxos_kv_delete() - delete a key
 * @kv: the store
 * @key: 1 to 1024 bytes
 * @key_len: of @key
 * @deleted: receives 1, or 0 if there was no such key; may be NULL
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn().
 */
int paxos_kv_delete(struct paxos_kv *kv, const void *key, u16 key_len,
		    u64 *deleted, u32 timeout_ms)
{
	const struct paxos_kv_item item = {
		.section = PAXOS_KV_SECTION_THEN,
		.what = PAXOS_KV_OPERATION_DELETE,
		.key = key,
		.key_len = key_len,
	};
	struct paxos_kv_request request = { .page = NULL };
	int err = paxos_kv_txn(kv, &request, &item, 1, timeout_ms);

	if (deleted)
		*deleted = request.deleted;
	return err;
}
EXPORT_SYMBOL_GPL(paxos_kv_delete);

/* Like paxos_kv_submit(), for an entry that is not a transaction. */
int kv_user_submit(struct paxos_kv *kv, struct paxos_kv_request *request,
		   enum kv_type type, u64 number, gfp_t gfp, u32 timeout_ms)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };

	kv_entry_numbers(&writer, type, number,
			 type == KV_LIMIT ? kv_limit_how(number) : 0);
	return request_submit(kv, request, &writer,
			      type == KV_KEEP ? number : 0, gfp, timeout_ms);
}

/* The same, but wait until it has ended. */
int kv_user_numbers(struct paxos_kv *kv, enum kv_type type, u64 number,
		    u64 *lease, u32 timeout_ms)
{
	struct waiter waiter;
	int err;

	if (!number)
		return -EINVAL;
	waiter_init(&waiter, NULL);
	err = kv_user_submit(kv, &waiter.request, type, number, GFP_NOIO,
			     timeout_ms);
	err = request_await(kv, &waiter, err);
	if (lease)
		*lease = waiter.request.lease;
	return err;
}

/**
 * paxos_kv_compact() - forget history
 * @kv: the store
 * @revision: forget what was superseded up to this revision
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: As paxos_kv_txn().
 * Return: As paxos_kv_txn(); -ESTALE: history was already compacted that far;
 * -ERANGE: the revision does not exist yet.
 */
int paxos_kv_compact(struct paxos_kv *kv, u64 revision, u32 timeout_ms)
{
	return kv_user_numbers(kv, KV_COMPACT_BELOW, revision, NULL, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_kv_compact);
