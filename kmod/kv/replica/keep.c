// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "kv/replica/replica.h"

/*
 * Keeps are first put to the leader, as a query that lists their leases: see reign.c. Those that
 * it does not renew go through the log. A batch shares a query, and so do the keeps that find
 * FLYING_MAX queries under way.
 */
#define FLYING_MAX	16
#define QUERY_MS	2000	/* at most; half of a keep's time if the log can use the rest */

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

/* The leader has renewed the lease of @call, when the slots up to @after were chosen. */
static void call_renewed(struct kv_call *call, u64 after)
{
	struct kv_replica *replica = call->replica;

	spin_lock_bh(&replica->lock);
	call->after = after;
	WRITE_ONCE(replica->keeps.behind, true);
	spin_unlock_bh(&replica->lock);
	kv_call_put(call);
}

/* Take the calls out of the list that are @due by @limits. Returns the first, by their next. */
static struct kv_call *calls_take(struct kv_replica *replica, const u64 *limits,
				  bool (*due)(const struct kv_call *call, const u64 *limits))
{
	struct kv_call *call, *next, *first = NULL, **last = &first;

	spin_lock_bh(&replica->lock);
	list_for_each_entry_safe(call, next, &replica->calls, node) {
		if (!due(call, limits))
			continue;
		kv_call_unlist(replica, call);
		*last = call;
		last = &call->next;
	}
	spin_unlock_bh(&replica->lock);
	return first;
}

/* Answer keeps that have succeeded, unless their leases have ended here since. */
static void calls_answer_kept(struct kv_call *call)
{
	struct kv_result result;
	struct kv_call *next;

	for (; call; call = next) {
		const struct kv_store *store = call->replica->store;

		next = call->next;
		if (kv_lease_find(store, call->lease))
			result = (struct kv_result){ .lease = call->lease };
		else
			result = (struct kv_result){ .status = KV_NO_LEASE };
		kv_call_answer(call, PAXOS_RESULT_CHOSEN, store->applied, &result);
		kv_call_put(call);
	}
}

static bool call_kept(const struct kv_call *call, const u64 *entry)
{
	const u64 seq = entry[0], ahead = entry[1];
	const struct kv_lease *lease;

	if (call->seq != seq)
		return false;
	lease = ahead ? kv_lease_find(call->replica->store, call->lease) : NULL;
	return !ahead || (lease && lease->ahead == ahead);
}

/**
 * kv_calls_kept() - answer the keeps of an entry of this host
 * @replica: locked
 * @seq: of the entry
 * @ahead: 0: it was just applied. Otherwise it is yet to be applied in this slot,
 *         and only the keeps are answered that kv_ahead() has found to succeed
 */
void kv_calls_kept(struct kv_replica *replica, u64 seq, u64 ahead)
{
	lockdep_assert_held(&replica->mutex);
	calls_answer_kept(calls_take(replica, (u64[]){ seq, ahead }, call_kept));
}

static bool call_caught_up(const struct kv_call *call, const u64 *ahead)
{
	struct kv_replica *replica = call->replica;

	if (call->after <= kv_slot(replica->store))
		return call->after;
	if (call->after <= *ahead && kv_lease_find(replica->store, call->lease)) {
		replica->overtook = max(replica->overtook, call->after);
		return true;
	}
	WRITE_ONCE(replica->keeps.behind, true);
	return false;
}

/**
 * kv_calls_renewed() - answer keeps that the leader has renewed in memory
 * @replica: locked
 * @ahead: 0, or the slot up to which keeps may overtake
 *
 * A holder looks for its keys in this store after a keep. So that succeeds only while this
 * host keeps up with the leader, as it would if it went through the log.
 */
void kv_calls_renewed(struct kv_replica *replica, u64 ahead)
{
	lockdep_assert_held(&replica->mutex);
	if (xchg(&replica->keeps.behind, false))
		calls_answer_kept(calls_take(replica, &ahead, call_caught_up));
}

static bool call_overdue(const struct kv_call *call, const u64 *now)
{
	return call->shares && !call->slot && *now >= call->until;
}

/* A keep whose time is over does not wait for the rest of its batch, or for this host. */
void kv_calls_tick(struct kv_replica *replica)
{
	const u64 now = kv_now_ms();
	struct kv_call *call, *next;

	for (call = calls_take(replica, &now, call_overdue); call; call = next) {
		next = call->next;
		kv_call_answer(call, PAXOS_RESULT_UNKNOWN, 0, NULL);
		kv_call_put(call);
	}
}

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
			call_renewed(call, slot);
		} else {
			left++;
		}
	}
	if (entered && renewed)
		queue_work(replica->queue, &replica->keeps.work);
	if (left)
		kv_batch_propose(replica, calls, left);
	else if (entered)
		kv_replica_leave(replica);
}

static void keeps_send(struct kv_replica *replica, bool probe);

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
	keeps_send(replica, false);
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
static void keeps_send(struct kv_replica *replica, bool probe)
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

/**
 * kv_keeps_ask() - put keeps to the leader
 * @replica: entered
 * @calls: by their line
 *
 * Return: true: they are taken over, and will be answered. False: the caller proposes them.
 */
bool kv_keeps_ask(struct kv_replica *replica, struct list_head *calls)
{
	const u64 now = kv_now_ms();
	struct kv_call *call, *next;
	u32 us, bytes;

	/* without a quorum the caller should hear the reason, and at once */
	if (!READ_ONCE(replica->keeps.asks) || !READ_ONCE(replica->quorum))
		return false;
	paxos_distance(replica->handle, &us, &bytes);
	spin_lock_bh(&replica->lock);
	list_for_each_entry_safe(call, next, calls, line) {
		u64 until = (now + call->until) / 2;

		/* the log may need two round trips */
		if (until + 2 * us / 1000 >= call->until)
			until = call->until;
		call->asks_until = min(until, now + QUERY_MS);
		call->shares = true;
		list_move_tail(&call->line, &replica->keeps.waiting);
	}
	spin_unlock_bh(&replica->lock);
	keeps_send(replica, false);
	return true;
}

/* Have a query under way. It tells the leader that leases are in use, and finds a vacancy. */
void kv_keeps_probe(struct kv_replica *replica)
{
	keeps_send(replica, true);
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
