// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "kv/fence/fence.h"

/*
 * Renews the lease of this host; fence.c decides what follows from its age.
 *
 * A timer sends a keep every eighth of the lease's time, without waiting for
 * earlier ones, so neither a slow commit nor a lost answer delays the next one.
 * Nothing on that path sleeps, or needs this host's agent, disk or store.
 *
 * The keep is a query to the leader (replica/reign.c). If that has not renewed the lease
 * after a quarter of the period, another keep goes through the log.
 */

/* In the seq of a keep, which no call has. */
#define SEQ_RENEWAL	BIT_ULL(63)

/* A keep under way, with a reference to @fence. */
struct renewal {
	struct paxos_query query;
	struct kv_fence *fence;
	u64 lease;
	u64 sent;
	bool logged;
};

static void fence_release(struct kref *refs)
{
	kfree(container_of(refs, struct kv_fence, refs));
}

void kv_fence_put(struct kv_fence *fence)
{
	kref_put(&fence->refs, fence_release);
}

static void renewal_free(struct renewal *renewal)
{
	kv_fence_put(renewal->fence);
	kfree(renewal);
}

static void renewal_done(struct paxos_request *request)
{
	struct renewal *renewal = container_of(request, struct renewal, query.request);

	if (request->result == PAXOS_RESULT_CHOSEN && (renewal->logged || renewal->query.answer))
		kv_fence_kept(renewal->fence, renewal->lease, renewal->sent,
			      false);
	renewal_free(renewal);
}

static int renewal_propose(struct kv_fence *fence, struct renewal *renewal, u32 timeout)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_replica *replica = fence->kv->replica;
	struct kv_writer writer = { .bytes = bytes };
	u32 place;
	int err;

	kv_entry_numbers(&writer, KV_KEEP, fence->lease, 0);
	spin_lock_bh(&replica->lock);
	place = fence->n_keeps % ARRAY_SIZE(fence->keeps);
	fence->keeps[place].seq = SEQ_RENEWAL | kv_seq_next(replica, renewal->sent);
	fence->keeps[place].sent = renewal->sent;
	kv_entry_sign(&writer, replica->instance, fence->keeps[place].seq);
	spin_unlock_bh(&replica->lock);
	err = paxos_propose_vital(replica->handle, &renewal->query.request, bytes, writer.len,
				  timeout);
	fence->n_keeps += !err;
	return err;
}

/* Each ends after four periods at the latest, which bounds their number. */
static int renewal_send(struct kv_fence *fence, u64 now, bool logged)
{
	const u32 timeout = 4 * kv_fence_period(fence);
	struct kv_replica *replica = fence->kv->replica;
	const __le64 lease = cpu_to_le64(fence->lease);
	struct renewal *renewal;
	int err;

	renewal = kzalloc(sizeof(*renewal), GFP_ATOMIC | __GFP_NOWARN);
	if (!renewal)
		return -ENOMEM;
	kref_get(&fence->refs);
	renewal->query.request.done = renewal_done;
	renewal->fence = fence;
	renewal->lease = fence->lease;
	renewal->sent = now;
	renewal->logged = logged;
	err = kv_replica_enter(replica);
	if (!err) {
		err = logged ? renewal_propose(fence, renewal, timeout) :
			       paxos_query(replica->handle, &renewal->query, &lease, sizeof(lease),
					   timeout, true);
		kv_replica_leave(replica);
	}
	if (err)
		renewal_free(renewal);
	return err;
}

/* Send the keep that is due. Returns when the next one is. */
static u64 renewal_next(struct kv_fence *fence, u64 now)
{
	const u32 period = kv_fence_period(fence);
	const u64 queried = fence->queried;

	fence->queried = 0;
	if (queried && READ_ONCE(fence->sent) >= queried)
		return queried + period;
	if (!queried && READ_ONCE(fence->settled) && !renewal_send(fence, now, false)) {
		fence->queried = now;
		return now + period / 4;
	}
	return renewal_send(fence, now, true) ? now + FENCE_RETRY_MS : (queried ?: now) + period;
}

static enum hrtimer_restart renew_timer(struct hrtimer *timer)
{
	struct kv_fence *fence = container_of(timer, struct kv_fence, timer);
	u64 now = kv_now_ms(), next = kv_fence_judge(fence, now);

	if (!next)
		return HRTIMER_NORESTART;
	if (now >= fence->keep_at)
		fence->keep_at = renewal_next(fence, now);
	/* if a keep succeeds before that, the timer is merely early */
	hrtimer_set_expires(timer, ms_to_ktime(min(fence->keep_at, next)));
	return HRTIMER_RESTART;
}

void kv_renew_init(struct kv_fence *fence)
{
	kref_init(&fence->refs);
	hrtimer_setup(&fence->timer, renew_timer, CLOCK_BOOTTIME,
		      HRTIMER_MODE_ABS_SOFT);
}

/* Send a keep now, and from then on as often as a time of @ttl ms needs. */
void kv_renew_start(struct kv_fence *fence, u32 ttl)
{
	lockdep_assert_held(&fence->kv->replica->mutex);
	hrtimer_cancel(&fence->timer);
	WRITE_ONCE(fence->wanted, ttl);
	fence->settled = false;
	fence->queried = 0;
	fence->keep_at = kv_now_ms();
	hrtimer_start(&fence->timer, ms_to_ktime(fence->keep_at),
		      HRTIMER_MODE_ABS_SOFT);
}

/* Give the lease up, without a restart. Keeps under way have no effect here. */
void kv_renew_stop(struct kv_fence *fence)
{
	spin_lock_bh(&fence->lock);
	fence->state = FENCE_LOST;
	spin_unlock_bh(&fence->lock);
	hrtimer_cancel(&fence->timer);
}

/*
 * When was the keep @seq sent? 0: four terms ago or more; or after a snapshot of this host's
 * memory was taken and before it was reverted, by a clock that says nothing now.
 */
static u64 renewal_sent(struct kv_replica *replica, u64 seq)
{
	const struct kv_fence *fence = replica->fence;
	u64 sent = 0;
	u32 i;

	spin_lock_bh(&replica->lock);
	for (i = 0; i < ARRAY_SIZE(fence->keeps); i++)
		if (fence->keeps[i].seq == seq)
			sent = fence->keeps[i].sent;
	spin_unlock_bh(&replica->lock);
	return sent;
}

/*
 * An entry has granted, kept or ended @result->lease.
 *
 * A store that differs may be wrong about an expiry, or about a keep, so it is
 * believed only if the lease was revoked outright. Fencing does not depend on the
 * rest: an expiry is proposed a whole term after the last renewal, so if it holds on
 * the other members, the timer here has run out before, and later keeps do not
 * count. A host that waits instead is known to stop only when it is fenced.
 * kv_renew_tick() looks again as soon as the store serves.
 */
void kv_renew_applied(struct kv_replica *replica,
		      const struct kv_result *result)
{
	struct kv_fence *fence = replica->fence;
	u64 sent;

	lockdep_assert_held(&replica->mutex);
	if (!fence || !result->lease || fence->lease != result->lease)
		return;
	if (paxos_halted(replica->handle) && (result->type != KV_REVOKE || result->expired))
		return;
	sent = result->seq & SEQ_RENEWAL ? renewal_sent(replica, result->seq) : 0;
	if (result->type == KV_REVOKE)
		kv_fence_lose(fence);
	else if (result->instance == replica->instance && sent)
		kv_fence_kept(fence, result->lease, sent, true);
}

/*
 * Count with @ttl from now on. A shorter time has to wait for a keep that is
 * young even by its measure.
 */
static bool ttl_set(struct kv_fence *fence, u32 ttl)
{
	bool set;

	spin_lock_bh(&fence->lock);
	set = fence->state != FENCE_LOST &&
	      (ttl >= fence->ttl ||
	       (kv_now_ms() - fence->sent < ttl / 4 &&
		kv_watchdog_young(fence, READ_ONCE(fence->watchdog_ms), ttl)));
	if (set)
		WRITE_ONCE(fence->ttl, ttl);
	spin_unlock_bh(&fence->lock);
	return set;
}

/*
 * Give the lease the time that is wanted. This host never counts with a longer
 * one than the store has or may get: it takes a shorter time before it proposes
 * it, and a longer one after it has applied it. An entry cannot shorten the lease
 * any more once there is a renewal after the one that it names.
 */
static void renew_retime(struct kv_fence *fence, const struct kv_lease *lease)
{
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers) +
		 sizeof(__le64)];
	const struct kv_rank rank = { .places = KV_PLACES_ALL };
	struct kv_answer nobody = { .skb = NULL };
	struct kv_writer writer = { .bytes = bytes };

	if (lease->renewed == fence->asked ||
	    !ttl_set(fence, min_t(u64, lease->ttl, fence->wanted)) ||
	    lease->ttl == fence->wanted)
		return;
	fence->asked = lease->renewed;
	kv_entry_retime(&writer, lease->id, lease->renewed, fence->wanted);
	/* if this fails, the next renewal brings another try */
	kv_call(fence->kv->replica, &nobody, &writer, rank, GFP_NOIO,
		4 * kv_fence_period(fence));
}

/* The lease may also have ended in slots that came as a snapshot. */
void kv_renew_tick(struct kv_replica *replica)
{
	struct kv_fence *fence = replica->fence;
	const struct kv_lease *lease;

	lockdep_assert_held(&replica->mutex);
	if (!fence)
		return;
	lease = kv_lease_find(replica->store, fence->lease);
	if (!lease) {
		kv_fence_lose(fence);
		return;
	}
	renew_retime(fence, lease);
	WRITE_ONCE(fence->settled, READ_ONCE(fence->state) != FENCE_NEW &&
		   lease->renewed != fence->asked && lease->ttl == fence->wanted &&
		   fence->ttl == fence->wanted);
}
