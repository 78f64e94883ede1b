// SPDX-License-Identifier: GPL-2.0
#include <linux/ktime.h>
#include "kv/recipes/queue.h"

/* linux/paxos_queue.h: the calls that name an item. */

#define ACK_ITEMS	4	/* that an ack adds by itself, at most */

/* To be freed with kfree(); or ERR_PTR(). @id may be NULL. */
struct kv_queue *kv_queue_new(const char *name, size_t name_len, const char *id, size_t id_len)
{
	struct kv_queue *queue = kmalloc(sizeof(*queue), GFP_NOIO);

	if (!queue)
		return ERR_PTR(-ENOMEM);
	if (kv_queue_init(queue, name, name_len) && (!id || kv_queue_name(queue, id, id_len)))
		return queue;
	kfree(queue);
	return ERR_PTR(-EINVAL);
}

/**
 * paxos_queue_push() - append an item
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @id: of the item. If the same id is pushed twice, the item is there once
 * @id_len: of @id
 * @value: any bytes
 * @value_len: of @value
 * @timeout_ms: as for paxos_kv_submit()
 *
 * After -ETIME or -EINTR, push the item again with the same @id.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait.
 * Return: 0: the item was appended; -EEXIST: it was there before; -EINVAL: the
 * name or id is not valid; or as paxos_kv_txn().
 */
int paxos_queue_push(struct paxos_kv *kv, const char *name, size_t name_len,
		     const char *id, size_t id_len, const void *value,
		     u32 value_len, u32 timeout_ms)
{
	struct kv_queue *queue = kv_queue_new(name, name_len, id ?: "", id_len);
	const __le64 now = cpu_to_le64(ktime_get_real_seconds());
	struct paxos_kv_request request = { .page = NULL };
	struct paxos_kv_item items[3];
	int err;

	if (IS_ERR(queue))
		return PTR_ERR(queue);
	items[0] = kv_queue_if(queue, KV_PART_ITEM, KV_EQUAL, 0);
	items[1] = kv_queue_do(KV_PUT, queue, KV_PART_ORDER, 0);
	items[1].value = &now;
	items[1].value_len = sizeof(now);
	items[2] = kv_queue_do(KV_PUT, queue, KV_PART_ITEM, 0);
	items[2].value = value;
	items[2].value_len = value_len;
	err = paxos_kv_txn(kv, &request, items, ARRAY_SIZE(items), timeout_ms);
	kfree(queue);
	return err ?: request.succeeded ? 0 : -EEXIST;
}
EXPORT_SYMBOL_GPL(paxos_queue_push);

/* 0 if there is no such key. */
static u64 queue_mod(const struct kv_store *store, const struct kv_queue *queue, enum kv_part part)
{
	struct kv_pair pair;

	return kv_get(store, queue->keys[part], queue->prefix[part] + queue->id_len, 0, &pair) ?
	       0 : pair.mod;
}

/**
 * paxos_queue_keep() - keep a claim: its time begins again
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @claim: from paxos_queue_pop()
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Use this instead of paxos_kv_keep() for the claim's lease: it also tells you
 * if a person has given the item to somebody else, or has deleted it.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait. Not from
 * done().
 * Return: 0; -EKEYEXPIRED: the item no longer belongs to the caller: stop
 * working on it; -EINVAL: the name or id is not valid; or as paxos_kv_keep().
 */
int paxos_queue_keep(struct paxos_kv *kv, const char *name, size_t name_len,
		     const struct paxos_queue_claim *claim, u32 timeout_ms)
{
	struct kv_queue *queue = kv_queue_new(name, name_len, claim->id, claim->id_len);
	struct kv_replica *replica = kv->replica;
	int err;

	if (IS_ERR(queue))
		return PTR_ERR(queue);
	err = paxos_kv_keep(kv, claim->lease, timeout_ms) ?:
	      kv_overtaken_await(replica, timeout_ms);
	if (!err) {
		/* this host has applied the keep, and everything before it */
		mutex_lock(&replica->mutex);
		if (queue_mod(replica->store, queue, KV_PART_CLAIM) != claim->token ||
		    !queue_mod(replica->store, queue, KV_PART_ITEM))
			err = -EKEYEXPIRED;
		mutex_unlock(&replica->mutex);
	}
	kfree(queue);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_keep);

/* Propose @items, which end @claim. */
static int queue_settle(struct paxos_kv *kv, const struct paxos_queue_claim *claim,
			const struct paxos_kv_item *items, u32 n, u32 timeout_ms)
{
	struct paxos_kv_request request = { .page = NULL };
	int err = claim->token ? paxos_kv_txn(kv, &request, items, n, timeout_ms) : -EINVAL;

	if (err || !request.succeeded)
		return err ?: -EKEYEXPIRED;
	/* a lease that was granted separately has no keys any more, and would end by itself */
	if (claim->lease != claim->token)
		paxos_kv_revoke(kv, claim->lease, timeout_ms);
	return 0;
}

/**
 * paxos_queue_ack() - acknowledge an item: it has been dealt with
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @claim: from paxos_queue_pop()
 * @with: further items for the same transaction, such as the effect of the
 *        queue's item, which therefore happens exactly once. They are in the
 *        order that paxos_kv_txn() wants, and their compares must hold, too.
 *        May be NULL
 * @n_with: how many items @with has
 * @timeout_ms: as for paxos_kv_submit()
 *
 * Context: Process context, sleeps; a fatal signal ends the wait.
 * Return: 0: the item is not delivered again; or
 * * -EKEYEXPIRED: nothing was done. The item no longer belongs to the caller:
 *   it took too long and is delivered again, or it was acknowledged before. Or
 *   a compare of @with does not hold
 * * -EINVAL: the name or id is not valid
 * * or an error of paxos_kv_txn(). After -ETIME or -EINTR you may try again,
 *   but -EKEYEXPIRED then means nothing
 */
int paxos_queue_ack(struct paxos_kv *kv, const char *name, size_t name_len,
		    const struct paxos_queue_claim *claim,
		    const struct paxos_kv_item *with, u32 n_with, u32 timeout_ms)
{
	struct kv_queue *queue = kv_queue_new(name, name_len, claim->id, claim->id_len);
	struct paxos_kv_item *items;
	u32 i = 0, n = 0;
	int err;

	if (IS_ERR(queue))
		return PTR_ERR(queue);
	items = kv_memory(array_size(ACK_ITEMS + (size_t)n_with, sizeof(*items)), GFP_NOIO);
	if (!items) {
		kfree(queue);
		return -ENOMEM;
	}
	/* compares come first */
	items[n++] = kv_queue_if(queue, KV_PART_CLAIM, KV_EQUAL, claim->token);
	while (i < n_with && with[i].section == PAXOS_KV_SECTION_IF)
		items[n++] = with[i++];
	if (claim->lease == claim->token) {
		items[n++] = kv_queue_do(KV_ACK, queue, KV_PART_CLAIM, 0);
	} else {
		items[n++] = kv_queue_do(KV_DELETE, queue, KV_PART_CLAIM, 0);
		items[n++] = kv_queue_do(KV_DELETE, queue, KV_PART_ITEM, 0);
		items[n++] = kv_queue_do(KV_DELETE, queue, KV_PART_ORDER, 0);
	}
	while (i < n_with)
		items[n++] = with[i++];
	err = queue_settle(kv, claim, items, n, timeout_ms);
	kvfree(items);
	kfree(queue);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_ack);

/**
 * paxos_queue_release() - give an item back
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @claim: from paxos_queue_pop()
 * @delay_ms: for how long at least the item is not delivered; PAXOS_QUEUE_DEAD: it
 *            becomes a dead letter
 * @timeout_ms: as for paxos_kv_submit()
 *
 * The item keeps its position. A dead letter returns to the queue with no deliveries.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait.
 * Return: As paxos_queue_ack().
 */
int paxos_queue_release(struct paxos_kv *kv, const char *name, size_t name_len,
			const struct paxos_queue_claim *claim, u32 delay_ms, u32 timeout_ms)
{
	struct kv_queue *queue = kv_queue_new(name, name_len, claim->id, claim->id_len);
	const u64 terms = delay_ms == PAXOS_QUEUE_DEAD ? PAXOS_TERMS_DEAD : delay_ms;
	struct paxos_kv_item items[2];
	int err;

	if (IS_ERR(queue))
		return PTR_ERR(queue);
	items[0] = kv_queue_if(queue, KV_PART_CLAIM, KV_EQUAL, claim->token);
	items[1] = kv_queue_do(terms || claim->lease == claim->token ? KV_RELEASE : KV_DELETE,
			       queue, KV_PART_CLAIM, terms);
	err = queue_settle(kv, claim, items, ARRAY_SIZE(items), timeout_ms);
	kfree(queue);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_release);
