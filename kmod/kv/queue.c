// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/export.h>
#include <linux/paxos_queue.h>
#include <linux/slab.h>
#include <linux/string.h>
#include <uapi/linux/paxos_keys.h>
#include "kv.h"

/* linux/paxos_queue.h: the same transactions as those of `paxosctl queue`. */

#define ACK_ITEMS	4	/* that an ack adds by itself */

struct queue_key {
	u16 len;
	char bytes[2 * PAXOS_QUEUE_NAME_MAX + 16];
};

/* The keys of an item; or, without an id, the prefixes of all items' keys. */
struct keys {
	struct queue_key order;
	struct queue_key item;
	struct queue_key claim;
};

static void key_write(struct queue_key *key, const char *name, size_t name_len,
		      const char *part, const char *id, size_t id_len)
{
	key->len = scnprintf(key->bytes, sizeof(key->bytes),
			     PAXOS_KEYS_QUEUE "%.*s/%s/%.*s", (int)name_len, name, part,
			     (int)id_len, id);
}

static void keys_write(struct keys *keys, const char *name, size_t name_len,
		       const char *id, size_t id_len)
{
	key_write(&keys->order, name, name_len, PAXOS_KEYS_ORDER, id, id_len);
	key_write(&keys->item, name, name_len, PAXOS_KEYS_ITEM, id, id_len);
	key_write(&keys->claim, name, name_len, PAXOS_KEYS_CLAIM, id, id_len);
}

/* To be freed with kfree(); or ERR_PTR(). */
static struct keys *keys_new(const char *name, size_t name_len, const char *id,
			     size_t id_len)
{
	struct keys *keys;

	if (!kv_name_fits(name, name_len) || !kv_name_fits(id, id_len))
		return ERR_PTR(-EINVAL);
	keys = kmalloc(sizeof(*keys), GFP_NOIO);
	if (!keys)
		return ERR_PTR(-ENOMEM);
	keys_write(keys, name, name_len, id, id_len);
	return keys;
}

static struct paxos_kv_item only_if(u8 target, const struct queue_key *key,
				    u8 relation, u64 number)
{
	return (struct paxos_kv_item){
		.section = PAXOS_KV_SECTION_IF,
		.target = target,
		.what = relation,
		.key_len = key->len,
		.number = number,
		.key = key->bytes,
	};
}

static struct paxos_kv_item then_do(u8 operation, const struct queue_key *key,
				    const void *value, u32 value_len, u64 lease)
{
	return (struct paxos_kv_item){
		.section = PAXOS_KV_SECTION_THEN,
		.what = operation,
		.key_len = key->len,
		.value_len = value_len,
		.number = lease,
		.key = key->bytes,
		.value = value,
	};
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
	struct keys *keys = keys_new(name, name_len, id, id_len);
	struct paxos_kv_request request = { .page = NULL };
	struct paxos_kv_item items[3];
	int err;

	if (IS_ERR(keys))
		return PTR_ERR(keys);
	items[0] = only_if(PAXOS_KV_TARGET_VERSION, &keys->order,
			   PAXOS_KV_RELATION_EQUAL, 0);
	items[1] = then_do(PAXOS_KV_OPERATION_PUT, &keys->order, NULL, 0, 0);
	items[2] = then_do(PAXOS_KV_OPERATION_PUT, &keys->item, value,
			   value_len, 0);
	err = paxos_kv_txn(kv, &request, items, ARRAY_SIZE(items), timeout_ms);
	kfree(keys);
	return err ?: request.succeeded ? 0 : -EEXIST;
}
EXPORT_SYMBOL_GPL(paxos_queue_push);

/**
 * struct choice - the first item that nobody has
 * @store: of the queue
 * @all: prefixes of the keys; an id is written after them
 * @id_len: of @id
 * @id: of the item
 */
struct choice {
	const struct kv_store *store;
	struct keys all;
	u16 id_len;
	char id[PAXOS_QUEUE_NAME_MAX];
};

/* Does the key exist that consists of @prefix and @id? */
static bool queue_has(const struct kv_store *store, struct queue_key *prefix,
		      const void *id, u16 id_len)
{
	struct kv_pair pair;

	memcpy(prefix->bytes + prefix->len, id, id_len);
	return !kv_get(store, prefix->bytes, prefix->len + id_len, 0, &pair);
}

/* The length of the id at the end of an order's key; 0: the id is not valid. */
static u16 id_of(const struct keys *all, const struct kv_pair *place)
{
	u16 skip = all->order.len, id_len = place->key_len - skip;

	return kv_name_fits(place->key + skip, id_len) ? id_len : 0;
}

static bool queue_fits(void *context, const struct kv_pair *place)
{
	struct choice *choice = context;
	struct keys *all = &choice->all;
	u16 id_len = id_of(all, place);

	return id_len && queue_has(choice->store, &all->item,
				   place->key + all->order.len, id_len);
}

/* Call @found for all items of the queue, as far as this host knows. */
static int queue_walk(struct kv_replica *replica, struct choice *choice,
		      kv_found found, void *context)
{
	struct kv_range range = {
		.prefix = choice->all.order.bytes,
		.prefix_len = choice->all.order.len,
	};
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica);
	choice->store = replica->store;
	if (!err)
		err = kv_get_range(replica->store, &range, found, context);
	mutex_unlock(&replica->mutex);
	return err;
}

/* Choose an item that seems free; a transaction will find out whether it is. */
static int queue_look(struct kv_replica *replica, struct choice *choice)
{
	const struct keys *all = &choice->all;
	struct kv_range range = {
		.prefix = all->order.bytes,
		.prefix_len = all->order.len,
	};
	const struct kv_choice unclaimed = {
		.unless = all->claim.bytes,
		.unless_len = all->claim.len,
		.fits = queue_fits,
		.context = choice,
	};
	struct kv_pair place;
	int err;

	mutex_lock(&replica->mutex);
	choice->store = replica->store;
	err = kv_user_error(replica) ?:
	      kv_get_oldest(replica->store, &range, &unclaimed, &place);
	if (!err) {
		choice->id_len = id_of(all, &place);
		memcpy(choice->id, place.key + all->order.len, choice->id_len);
	}
	mutex_unlock(&replica->mutex);
	return err;
}

/* 1: somebody else was faster. */
static int queue_take(struct paxos_kv *kv, const struct keys *keys,
		      struct paxos_queue_claim *claim,
		      struct paxos_kv_page *page, u32 timeout_ms)
{
	const struct paxos_kv_item items[] = {
		only_if(PAXOS_KV_TARGET_VERSION, &keys->order,
			PAXOS_KV_RELATION_GREATER, 0),
		only_if(PAXOS_KV_TARGET_VERSION, &keys->item,
			PAXOS_KV_RELATION_GREATER, 0),
		only_if(PAXOS_KV_TARGET_VERSION, &keys->claim,
			PAXOS_KV_RELATION_EQUAL, 0),
		then_do(PAXOS_KV_OPERATION_PUT, &keys->claim, NULL, 0,
			claim->lease),
		then_do(PAXOS_KV_OPERATION_GET, &keys->item, NULL, 0, 0),
	};
	struct paxos_kv_request request = { .page = page };
	int err = paxos_kv_txn(kv, &request, items, ARRAY_SIZE(items),
			       timeout_ms);

	if (err)
		return err == -ETIME && page->more ? -EMSGSIZE : err;
	if (!request.succeeded)
		return 1;
	claim->token = request.revision;
	return page->count ? 0 : -ENOSPC;
}

/* Claim the chosen item. If that fails, no claim stays. */
static int try_pop(struct paxos_kv *kv, const struct keys *keys, u32 ttl_ms,
		   struct paxos_queue_claim *claim, struct paxos_kv_page *page,
		   u32 timeout_ms)
{
	int err = paxos_kv_grant(kv, ttl_ms, &claim->lease, timeout_ms);

	if (err)
		return err;
	err = queue_take(kv, keys, claim, page, timeout_ms);
	if (err)
		paxos_kv_revoke(kv, claim->lease, timeout_ms);
	return err;
}

/**
 * paxos_queue_pop() - get the first item that nobody else has
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @ttl_ms: how long the item belongs to the caller, at least
 *          PAXOS_QUEUE_TTL_MIN. If you need it for longer, call
 *          paxos_queue_keep() in time
 * @claim: filled, for paxos_queue_ack()
 * @page: emptied; then its only pair has the item. PAXOS_KV_PAGE_MIN is enough
 *        for any item that is not large: see paxos_kv_allow_large()
 * @timeout_ms: for each step, as for paxos_kv_submit()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0, or
 * * -ENOENT: there is no item that nobody has
 * * -ENOSPC: @page is too small, and nothing was claimed; or the store is full
 * * -EMSGSIZE: the item is large, and nothing was claimed
 * * -EINVAL: the name or time is not valid
 * * or an error of paxos_kv_read(), paxos_kv_grant() or paxos_kv_txn(): then it
 *   may take @ttl_ms until the item can be popped again
 */
int paxos_queue_pop(struct paxos_kv *kv, const char *name, size_t name_len,
		    u32 ttl_ms, struct paxos_queue_claim *claim,
		    struct paxos_kv_page *page, u32 timeout_ms)
{
	struct kv_replica *replica = kv->replica;
	struct choice *choice;
	struct keys *keys;
	int err;

	if (ttl_ms < PAXOS_QUEUE_TTL_MIN || !kv_name_fits(name, name_len))
		return -EINVAL;
	kv_page_clear(page);
	keys = kmalloc(sizeof(*keys), GFP_NOIO);
	choice = kmalloc(sizeof(*choice), GFP_NOIO);
	err = keys && choice ? 0 : -ENOMEM;
	if (!err) {
		keys_write(&choice->all, name, name_len, "", 0);
		err = kv_barrier(replica, timeout_ms);
		if (err)
			err = kv_user_error(replica) ?: err;
	}
	while (!err) {
		err = queue_look(replica, choice);
		if (err)
			break;
		keys_write(keys, name, name_len, choice->id, choice->id_len);
		err = try_pop(kv, keys, ttl_ms, claim, page, timeout_ms);
		if (!err) {
			claim->id_len = choice->id_len;
			memcpy(claim->id, choice->id, choice->id_len);
			break;
		}
		if (err == 1)
			err = 0;
	}
	kfree(choice);
	kfree(keys);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_pop);

/* Counts the items of a queue, and those that somebody has claimed. */
struct counting {
	struct choice *choice;
	u64 items;
	u64 claimed;
};

static bool queue_count_item(void *context, const struct kv_pair *place)
{
	struct counting *counting = context;
	struct choice *choice = counting->choice;
	u16 id_len = id_of(&choice->all, place);

	if (!id_len)
		return true;
	counting->items++;
	counting->claimed += queue_has(choice->store, &choice->all.claim,
				       place->key + choice->all.order.len,
				       id_len);
	return true;
}

/**
 * paxos_queue_len() - how long a queue is
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @items: receives the number of items
 * @claimed: receives how many of them somebody has claimed; may be NULL
 * @timeout_ms: as for paxos_kv_read()
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -EINVAL: the name is not valid; or as paxos_kv_read().
 */
int paxos_queue_len(struct paxos_kv *kv, const char *name, size_t name_len,
		    u64 *items, u64 *claimed, u32 timeout_ms)
{
	struct counting counting = { .items = 0 };
	struct kv_replica *replica = kv->replica;
	int err;

	if (!kv_name_fits(name, name_len))
		return -EINVAL;
	counting.choice = kmalloc(sizeof(*counting.choice), GFP_NOIO);
	if (!counting.choice)
		return -ENOMEM;
	keys_write(&counting.choice->all, name, name_len, "", 0);
	err = kv_barrier(replica, timeout_ms);
	if (err)
		err = kv_user_error(replica) ?: err;
	else
		err = queue_walk(replica, counting.choice, queue_count_item,
				 &counting);
	kfree(counting.choice);
	*items = counting.items;
	if (claimed)
		*claimed = counting.claimed;
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_len);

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
	struct keys *keys = keys_new(name, name_len, claim->id, claim->id_len);
	struct kv_replica *replica = kv->replica;
	struct kv_pair pair;
	int err;

	if (IS_ERR(keys))
		return PTR_ERR(keys);
	err = paxos_kv_keep(kv, claim->lease, timeout_ms) ?:
	      kv_overtaken_await(replica, timeout_ms);
	if (!err) {
		/* this host has applied the keep, and everything before it */
		mutex_lock(&replica->mutex);
		if (kv_get(replica->store, keys->claim.bytes, keys->claim.len,
			   0, &pair) || pair.mod != claim->token ||
		    kv_get(replica->store, keys->item.bytes, keys->item.len, 0,
			   &pair))
			err = -EKEYEXPIRED;
		mutex_unlock(&replica->mutex);
	}
	kfree(keys);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_keep);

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
	struct keys *keys = keys_new(name, name_len, claim->id, claim->id_len);
	struct paxos_kv_request request = { .page = NULL };
	struct paxos_kv_item *items;
	u32 i = 0, n = 0;
	int err;

	if (IS_ERR(keys))
		return PTR_ERR(keys);
	items = kv_memory(array_size(ACK_ITEMS + (size_t)n_with, sizeof(*items)), GFP_NOIO);
	if (!items) {
		kfree(keys);
		return -ENOMEM;
	}
	/* compares come first */
	items[n++] = only_if(PAXOS_KV_TARGET_MOD, &keys->claim,
			     PAXOS_KV_RELATION_EQUAL, claim->token);
	while (i < n_with && with[i].section == PAXOS_KV_SECTION_IF)
		items[n++] = with[i++];
	items[n++] = then_do(PAXOS_KV_OPERATION_DELETE, &keys->claim, NULL, 0, 0);
	items[n++] = then_do(PAXOS_KV_OPERATION_DELETE, &keys->item, NULL, 0, 0);
	items[n++] = then_do(PAXOS_KV_OPERATION_DELETE, &keys->order, NULL, 0, 0);
	while (i < n_with)
		items[n++] = with[i++];
	err = paxos_kv_txn(kv, &request, items, n, timeout_ms);
	kvfree(items);
	kfree(keys);
	if (err)
		return err;
	if (!request.succeeded)
		return -EKEYEXPIRED;
	/* the lease has no keys any more, and would end by itself */
	paxos_kv_revoke(kv, claim->lease, timeout_ms);
	return 0;
}
EXPORT_SYMBOL_GPL(paxos_queue_ack);
