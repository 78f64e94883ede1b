// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "core/fold.h"
#include "kv/replica/replica.h"

/*
 * Keeps in quick succession share a query (keep.c) or an entry. A batch is sent when it is
 * full, when no keep has come for GAP_US, or after WAIT_US.
 *
 * A caller that sends its next keep only after the answer to the last one would
 * wait in vain. So after a small batch, keeps go alone for a while.
 */
#define GAP_US		3000
#define WAIT_US		10000
#define SMALL		4	/* keeps in a batch that was not worth the wait */
#define ALONE_MAX	255
#define TIMEOUT_MIN	500	/* ms; more urgent keeps go alone */

static_assert(KV_BATCH_MAX <= KV_KEEPS_MAX);

/* A batch that was proposed. The entry follows @leases. */
struct carrier {
	struct paxos_request request;
	struct list_head calls;
	u64 leases[];
};

static void calls_done(struct list_head *calls, u8 result, u64 slot)
{
	struct kv_call *call, *next;

	list_for_each_entry_safe(call, next, calls, line)
		kv_call_done(call, result, slot);
}

static void carrier_done(struct paxos_request *request)
{
	struct carrier *carrier = container_of(request, struct carrier, request);

	calls_done(&carrier->calls, request->result, request->slot);
	kfree(carrier);
}

/* The entry lasts as long as its most patient call; the tick ends the others. */
static int carrier_propose(struct kv_replica *replica, struct carrier *carrier,
			   u32 count)
{
	struct kv_writer writer = { .bytes = (u8 *)(carrier->leases + count) };
	u64 now = kv_now_ms(), until = now + 1, seq;
	struct kv_call *call;
	u8 places = 0;
	u32 i = 0;

	list_for_each_entry(call, &carrier->calls, line) {
		carrier->leases[i++] = call->lease;
		until = max(until, call->until);
		places = max(places, call->places);
	}
	kv_entry_keeps(&writer, carrier->leases, count);
	spin_lock_bh(&replica->lock);
	seq = kv_seq_next(replica, paxos_fold_bytes(writer.len, writer.bytes, writer.len));
	list_for_each_entry(call, &carrier->calls, line)
		call->seq = seq;
	spin_unlock_bh(&replica->lock);
	kv_entry_sign(&writer, replica->instance, seq);
	carrier->request.done = carrier_done;
	return paxos_propose_reserved(replica->handle, &carrier->request,
				      writer.bytes, writer.len, until - now, places);
}

/* Propose one entry for @count keeps. @replica was entered, and is left here. */
void kv_batch_propose(struct kv_replica *replica, struct list_head *calls, u32 count)
{
	struct carrier *carrier;

	carrier = kzalloc(struct_size(carrier, leases, 2 * count) +
			  sizeof(struct kv_header) + sizeof(struct kv_numbers),
			  GFP_ATOMIC | __GFP_NOWARN);
	if (carrier) {
		list_replace(calls, &carrier->calls);
		if (carrier_propose(replica, carrier, count)) {
			calls_done(&carrier->calls, PAXOS_RESULT_NOT_CHOSEN, 0);
			kfree(carrier);
		}
	} else {
		calls_done(calls, PAXOS_RESULT_NOT_CHOSEN, 0);
	}
	kv_replica_leave(replica);
}

static void batch_send(struct kv_replica *replica, struct list_head *calls, u32 count)
{
	if (kv_keeps_ask(replica, calls))
		kv_replica_leave(replica);
	else
		kv_batch_propose(replica, calls, count);
}

/* Returns how many @calls there are. */
static u32 batch_take(struct kv_batch *batch, struct list_head *calls)
{
	u32 count = batch->count;

	list_splice_init(&batch->calls, calls);
	batch->count = 0;
	batch->backoff = count < SMALL ?
			 min_t(u32, 2 * batch->backoff + 1, ALONE_MAX) : 0;
	batch->alone = batch->backoff;
	return count;
}

static ktime_t batch_due(const struct kv_batch *batch)
{
	return min(ktime_add_us(batch->last, GAP_US),
		   ktime_add_us(batch->begun, WAIT_US));
}

static enum hrtimer_restart batch_timer(struct hrtimer *timer)
{
	struct kv_replica *replica =
		container_of(timer, struct kv_replica, batch.timer);
	struct kv_batch *batch = &replica->batch;
	LIST_HEAD(calls);
	u32 count = 0;

	spin_lock_bh(&replica->lock);
	if (batch->count && ktime_get() >= batch_due(batch))
		count = batch_take(batch, &calls);
	else if (batch->count)
		hrtimer_start(timer, batch_due(batch), HRTIMER_MODE_ABS_SOFT);
	spin_unlock_bh(&replica->lock);
	if (count)
		batch_send(replica, &calls, count);
	return HRTIMER_NORESTART;
}

void kv_batch_init(struct kv_batch *batch)
{
	INIT_LIST_HEAD(&batch->calls);
	hrtimer_setup(&batch->timer, batch_timer, CLOCK_MONOTONIC,
		      HRTIMER_MODE_ABS_SOFT);
}

/* Is a batch open for another keep? A batch uses the replica until it is sent. */
static bool batch_open(struct kv_replica *replica)
{
	struct kv_batch *batch = &replica->batch;
	ktime_t before = batch->last;

	lockdep_assert_held(&replica->lock);
	batch->last = ktime_get();
	if (batch->count)
		return true;
	if (ktime_us_delta(batch->last, before) >= GAP_US)
		return false;
	if (batch->alone) {
		batch->alone--;
		return false;
	}
	if (kv_replica_enter(replica))
		return false;
	batch->begun = batch->last;
	hrtimer_start(&batch->timer, batch_due(batch), HRTIMER_MODE_ABS_SOFT);
	return true;
}

/**
 * kv_batch_join() - let a keep share a query or an entry with others
 * @call: a keep; its replica is entered
 * @timeout: its time, in ms
 *
 * Context: Any except hard interrupt.
 * Return: true: it is taken over, and will be answered. False: the caller sends it.
 */
bool kv_batch_join(struct kv_call *call, u32 timeout)
{
	struct kv_replica *replica = call->replica;
	struct kv_batch *batch = &replica->batch;
	LIST_HEAD(calls);
	u32 count = 0;
	bool joins;

	/* without a quorum the caller should hear the reason, and at once */
	if (call->places > KV_PLACES_KEEP || timeout < TIMEOUT_MIN ||
	    !READ_ONCE(replica->quorum))
		return false;
	spin_lock_bh(&replica->lock);
	joins = batch_open(replica);
	if (joins) {
		call->shares = true;
		list_add_tail(&call->line, &batch->calls);
		if (++batch->count == KV_BATCH_MAX)
			count = batch_take(batch, &calls);
	}
	spin_unlock_bh(&replica->lock);
	if (count)
		batch_send(replica, &calls, count);
	return joins;
}

/* A keep was sent by itself. The time that this took is no pause between keeps. */
void kv_batch_passed(struct kv_replica *replica)
{
	spin_lock_bh(&replica->lock);
	replica->batch.last = ktime_get();
	spin_unlock_bh(&replica->lock);
}
