// SPDX-License-Identifier: GPL-2.0
#include <linux/completion.h>
#include <linux/random.h>
#include "kv/recipes/queue.h"

/* linux/paxos_queue.h: waiting for an item, and claiming it. */

#define LOOK_MS		1000	/* the worker that was woken for an item may have died */

/**
 * struct pop - a call of paxos_queue_take()
 * @kv: the store
 * @terms: of the caller
 * @queue: the keys of the item that was seen last
 * @claim: of the caller
 * @page: of the caller
 * @timeout: for each step
 * @claimant: tells its claim from others
 * @sleeper: while it waits
 * @woken: completed for @sleeper
 */
struct pop {
	struct paxos_kv *kv;
	const struct paxos_queue_terms *terms;
	struct kv_queue *queue;
	struct paxos_queue_claim *claim;
	struct paxos_kv_page *page;
	u32 timeout;
	u64 claimant;
	struct kv_sleeper sleeper;
	struct completion woken;
};

static void pop_wake(struct kv_replica *replica, struct kv_sleeper *sleeper)
{
	complete(&container_of(sleeper, struct pop, sleeper)->woken);
}

/* It drops the mutex. */
static int pop_sleep(struct pop *pop, u32 ms)
{
	struct kv_replica *replica = pop->kv->replica;
	long left;

	lockdep_assert_held(&replica->mutex);
	init_completion(&pop->woken);
	pop->sleeper = (struct kv_sleeper){
		.span.key = pop->queue->keys[KV_PART_ORDER],
		.span.key_len = pop->queue->space,
		.span.reach = KV_REACH_PREFIX,
		.worker = !pop->terms->dead,
		.wake = pop_wake,
	};
	kv_wake_eager(replica);
	kv_sleep(replica, &pop->sleeper);
	mutex_unlock(&replica->mutex);
	left = wait_for_completion_killable_timeout(&pop->woken, msecs_to_jiffies(ms));
	mutex_lock(&replica->mutex);
	kv_rouse(replica, &pop->sleeper);
	return left < 0 ? -EINTR : 0;
}

/* Wait @until then for an item that is free, as far as this host knows. */
static int pop_look(struct pop *pop, u64 until)
{
	const enum kv_part from = pop->terms->dead ? KV_PART_DEAD : KV_PART_ORDER;
	struct kv_replica *replica = pop->kv->replica;
	struct kv_pair place;
	u64 now;
	int err;

	mutex_lock(&replica->mutex);
	do {
		err = kv_user_error(replica) ?:
		      kv_queue_first(replica->store, pop->queue, from, 0, &place);
		now = kv_now_ms();
		if (err != -ENOENT || now >= until)
			break;
		err = pop_sleep(pop, min_t(u64, until - now, LOOK_MS));
	} while (!err);
	mutex_unlock(&replica->mutex);
	return err;
}

/* kv_found: one claim of the queue. */
static bool pop_recognise(void *context, const struct kv_pair *claim)
{
	const struct kv_place place = kv_place_read(claim->value, claim->value_len);
	struct pop *pop = context;

	if (claim->lease == claim->mod &&
	    !memcmp(place.claimant, &pop->claimant, sizeof(pop->claimant)))
		pop->claim->lease = claim->lease;
	return true;
}

/* The next two set the claim's lease if there is one. 1: somebody else was faster. */
static int pop_claim(struct pop *pop, struct paxos_kv_request *request)
{
	const struct paxos_queue_terms *terms = pop->terms;
	struct kv_replica *replica = pop->kv->replica;
	struct paxos_kv_item item =
		kv_queue_do(KV_CLAIM, pop->queue, KV_PART_ORDER, terms->ttl_ms +
			    terms->attempts * PAXOS_TERMS_ATTEMPT + terms->dead * PAXOS_TERMS_DEAD);
	struct kv_range claims = {
		.prefix = pop->queue->keys[KV_PART_CLAIM],
		.prefix_len = pop->queue->prefix[KV_PART_CLAIM],
	};
	int err;

	item.key_len = pop->queue->space;
	item.value = &pop->claimant;
	item.value_len = sizeof(pop->claimant);
	err = paxos_kv_txn(pop->kv, request, &item, 1, pop->timeout);
	pop->claim->lease = request->lease;
	if (err == -ETIME && !kv_barrier(replica, pop->timeout))
		kv_queue_read(replica, &claims, pop_recognise, pop);
	return err ?: !request->lease;
}

/* If this does not return 0, no claim stays. */
static int pop_try(struct pop *pop)
{
	const u16 prefix = pop->queue->prefix[KV_PART_ITEM];
	struct paxos_kv_request request = { .page = pop->page };
	const struct paxos_kv_pair *item = pop->page->bytes;
	struct paxos_queue_claim *claim = pop->claim;
	int err;

	claim->lease = 0;
	err = pop_claim(pop, &request);
	if (!err && pop->page->count) {
		claim->token = request.revision;
		claim->deliveries = item->version;
		claim->id_len = item->key_len - prefix;
		memcpy(claim->id, item->key + prefix, claim->id_len);
		return 0;
	}
	if (claim->lease)
		paxos_kv_revoke(pop->kv, claim->lease, pop->timeout);
	return err == -ETIME && pop->page->more ? -EMSGSIZE : err ?: -ENOSPC;
}

/**
 * paxos_queue_take() - pop an item, with further terms
 * @kv: the store
 * @name: of the queue
 * @name_len: of @name
 * @terms: which item, for how long, and how long to wait for one
 * @claim: as for paxos_queue_pop()
 * @page: as for paxos_queue_pop()
 * @timeout_ms: as for paxos_queue_pop()
 *
 * A new item wakes one of the callers that wait on each host.
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: As paxos_queue_pop().
 */
int paxos_queue_take(struct paxos_kv *kv, const char *name, size_t name_len,
		     const struct paxos_queue_terms *terms, struct paxos_queue_claim *claim,
		     struct paxos_kv_page *page, u32 timeout_ms)
{
	const u64 until = kv_now_ms() + terms->wait_ms;
	struct pop pop = { kv, terms, NULL, claim, page, timeout_ms, get_random_u64() };
	int err;

	if (terms->ttl_ms < PAXOS_QUEUE_TTL_MIN || (terms->dead && terms->attempts))
		return -EINVAL;
	kv_page_clear(page);
	pop.queue = kv_queue_new(name, name_len, NULL, 0);
	if (IS_ERR(pop.queue))
		return PTR_ERR(pop.queue);
	do {
		err = pop_look(&pop, until);
		/* only a quorum can say that there is no item */
		if (err == -ENOENT)
			err = kv_user_barrier(kv->replica, timeout_ms) ?: pop_look(&pop, until);
		err = err ?: pop_try(&pop);
	} while (err == 1);
	kfree(pop.queue);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_queue_take);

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
 * * -ENOSPC: @page is too small, and the item was given back; or the store is full
 * * -EMSGSIZE: the item is large, and was given back. Both count as deliveries
 * * -EINVAL: the name or time is not valid
 * * or an error of paxos_kv_read(), paxos_kv_grant() or paxos_kv_txn(): then it
 *   may take @ttl_ms until the item can be popped again
 */
int paxos_queue_pop(struct paxos_kv *kv, const char *name, size_t name_len,
		    u32 ttl_ms, struct paxos_queue_claim *claim,
		    struct paxos_kv_page *page, u32 timeout_ms)
{
	const struct paxos_queue_terms terms = { .ttl_ms = ttl_ms };

	return paxos_queue_take(kv, name, name_len, &terms, claim, page, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_queue_pop);
