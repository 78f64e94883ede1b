// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "kv/replica/replica.h"

/*
 * Keeps are first put to the leader, as a query that lists their leases: see reign.c. Those that
 * it does not renew go through the log. None waits for others to come, but those that find
 * FLYING_MAX queries under way share the next one.
 */
#define FLYING_MAX	16
#define QUERY_MS	2000	/* at most, and half of a keep's time: the rest is for the log */

static_assert(KV_BATCH_MAX <= PAXOS_ANSWER_BITS);
static_assert(sizeof(u64) * KV_BATCH_MAX <= PAXOS_QUERY_MAX);

/* @calls, by their line, are those of the lowest bits of the answer. @begun: of the reign. */
struct keep_query {
	struct paxos_query query;
	struct kv_replica *replica;
	struct list_head calls;
	u64 begun;
	__le64 leases[];
};

/* Each of @calls that has a bit in @renewed is done with; the others go through the log. */
static void keeps_end(struct kv_replica *replica, struct list_head *calls, u64 renewed, u64 slot)
{
	const bool entered = !kv_replica_enter(replica);
	struct kv_call *call, *next;
	u32 i = 0, left = 0;

	list_for_each_entry_safe(call, next, calls, line) {
		if (!entered) {
			kv_call_done(call, PAXOS_RESULT_UNKNOWN, 0);
		} else if (renewed & BIT_ULL(i++)) {
			list_del(&call->line);
			kv_call_renewed(call, slot);
		} else {
			left++;
		}
	}
	if (entered && renewed)
		queue_work(replica->queue, &replica->keeps.work);
	if (left)
		kv_batch_send(replica, calls, left);
	else if (entered)
		kv_replica_leave(replica);
}

static void keeps_ask(struct kv_replica *replica, bool probe);

static void query_done(struct paxos_request *request)
{
	struct keep_query *query = container_of(request, struct keep_query, query.request);
	const bool answered = request->result == PAXOS_RESULT_CHOSEN;
	struct kv_replica *replica = query->replica;
	struct kv_reign *reign = &replica->reign;
	const u64 now = kv_now_ms();
	struct kv_call *call, *next;

	spin_lock_bh(&replica->lock);
	list_for_each_entry_safe(call, next, &query->calls, line)
		if (!answered && now < call->asks_until)
			list_move_tail(&call->line, &replica->keeps.waiting);
	replica->keeps.flying--;
	if (answered && !request->slot && query->begun == reign->begun && !reign->vacant)
		reign->vacant = now;
	spin_unlock_bh(&replica->lock);
	keeps_end(replica, &query->calls, answered ? query->query.answer : 0, request->slot);
	kfree(query);
	keeps_ask(replica, false);
}

/* Unless this fails, it takes over @calls. */
static int query_send(struct kv_replica *replica, struct list_head *calls, u32 count, u64 begun)
{
	const u64 now = kv_now_ms();
	u64 until = now + QUERY_MS;
	struct keep_query *query;
	struct kv_call *call;
	int err;

	query = kzalloc(struct_size(query, leases, count), GFP_ATOMIC | __GFP_NOWARN);
	if (!query)
		return -ENOMEM;
	query->query.request.done = query_done;
	query->replica = replica;
	query->begun = begun;
	count = 0;
	list_for_each_entry(call, calls, line) {
		query->leases[count++] = cpu_to_le64(call->lease);
		until = clamp_t(u64, call->asks_until, now, until);
	}
	INIT_LIST_HEAD(&query->calls);
	list_splice_init(calls, &query->calls);
	err = kv_replica_enter(replica);
	if (!err) {
		err = paxos_query(replica->handle, &query->query, query->leases,
				  count * sizeof(*query->leases), until - now, false);
		kv_replica_leave(replica);
	}
	if (err) {
		list_splice_init(&query->calls, calls);
		kfree(query);
	}
	return err;
}

/* Send the keeps that wait, as far as there are places. With @probe, at least an empty query. */
static void keeps_ask(struct kv_replica *replica, bool probe)
{
	struct kv_keeps *keeps = &replica->keeps;

	spin_lock_bh(&replica->lock);
	for (probe &= !keeps->flying;
	     keeps->flying < FLYING_MAX && (probe || !list_empty(&keeps->waiting)); probe = false) {
		const u64 begun = replica->reign.begun;
		LIST_HEAD(calls);
		u32 count;
		int err;

		for (count = 0; count < KV_BATCH_MAX && !list_empty(&keeps->waiting); count++)
			list_move_tail(keeps->waiting.next, &calls);
		keeps->flying++;
		spin_unlock_bh(&replica->lock);
		err = query_send(replica, &calls, count, begun);
		if (err)
			keeps_end(replica, &calls, 0, 0);
		spin_lock_bh(&replica->lock);
		keeps->flying -= !!err;
	}
	spin_unlock_bh(&replica->lock);
}

/* As kv_batch_join(), but kv_call_renewed() may be called instead. */
bool kv_keeps_join(struct kv_call *call, u32 timeout)
{
	struct kv_replica *replica = call->replica;

	/* without a quorum the caller should hear the reason, and at once */
	if (!READ_ONCE(replica->keeps.asks) || !READ_ONCE(replica->quorum))
		return false;
	spin_lock_bh(&replica->lock);
	call->shares = true;
	call->asks_until = kv_now_ms() + min_t(u32, timeout / 2, QUERY_MS);
	list_add_tail(&call->line, &replica->keeps.waiting);
	spin_unlock_bh(&replica->lock);
	keeps_ask(replica, false);
	return true;
}

/* Have a query under way. It tells the leader that leases are in use, and finds a vacancy. */
void kv_keeps_probe(struct kv_replica *replica)
{
	keeps_ask(replica, true);
}

static void keeps_work(struct work_struct *work)
{
	struct kv_replica *replica = container_of(work, struct kv_replica, keeps.work);

	mutex_lock(&replica->mutex);
	kv_calls_renewed(replica, 0);
	mutex_unlock(&replica->mutex);
}

void kv_keeps_init(struct kv_keeps *keeps)
{
	INIT_LIST_HEAD(&keeps->waiting);
	INIT_WORK(&keeps->work, keeps_work);
}
