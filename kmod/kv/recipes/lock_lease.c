// SPDX-License-Identifier: GPL-2.0
#include "kv/recipes/recipes.h"
#include <linux/paxos_lock.h>

/*
 * A lease that this host keeps alive for a lock; renew.c keeps the host's own.
 *
 * One timer keeps the lease, and says when it is lost. It proposes from softirq,
 * so the lease depends on no worker, no write-back and no sleep. It runs until
 * the lease is lost or kv_keeper_stop() is called.
 */

static u64 safe_until(const struct paxos_keeper *keeper, u64 sent)
{
	return sent + keeper->ttl / 5 * 4;
}

/* Is it certain that nobody has ended the lease? Looks at the clock. */
bool kv_keeper_safe(const struct paxos_keeper *keeper)
{
	return kv_now_ms() < atomic64_read(&keeper->safe);
}

static void keep_done(struct paxos_kv_request *request)
{
	struct paxos_keeper *keeper =
		container_of(request, struct paxos_keeper, request);

	if (request->outcome == PAXOS_RESULT_CHOSEN) {
		if (request->status == KV_OK)
			atomic64_set(&keeper->safe,
				     safe_until(keeper, keeper->sent));
		else if (request->status == KV_NO_LEASE)
			keeper->lost(keeper);
	}
	complete_all(&keeper->idle);	/* from here on @keeper may be gone */
}

/* False: nothing was sent, or the last keep has not ended yet. */
static bool keep(struct paxos_keeper *keeper, u64 now)
{
	if (!completion_done(&keeper->idle))
		return false;
	reinit_completion(&keeper->idle);
	keeper->sent = now;
	if (!kv_user_submit(keeper->kv, &keeper->request, KV_KEEP,
			    keeper->lease, GFP_ATOMIC | __GFP_NOWARN,
			    keeper->ttl / 4))
		return true;
	complete_all(&keeper->idle);
	return false;
}

static enum hrtimer_restart keeper_timer(struct hrtimer *timer)
{
	struct paxos_keeper *keeper =
		container_of(timer, struct paxos_keeper, timer);
	u64 now = kv_now_ms(), safe = atomic64_read(&keeper->safe);

	if (now >= safe) {
		keeper->lost(keeper);
		return HRTIMER_NORESTART;
	}
	if (now >= keeper->keep_at)
		keeper->keep_at =
			now + keeper->ttl / (keep(keeper, now) ? 4 : 16);
	/* if a keep succeeds before that, the timer is merely early */
	hrtimer_set_expires(timer, ms_to_ktime(min(keeper->keep_at, safe)));
	return HRTIMER_RESTART;
}

/**
 * kv_keeper_init() - prepare to keep a lease
 * @keeper: nothing is under way yet
 * @kv: the store; stays open until kv_keeper_stop() has returned
 * @ttl_ms: time of the lease
 * @lost: the lease may end from now on, or has ended. Softirqs are off. May be
 *        called twice, if a keep finds no lease just when the time is over
 */
void kv_keeper_init(struct paxos_keeper *keeper, struct paxos_kv *kv,
		    u32 ttl_ms, void (*lost)(struct paxos_keeper *keeper))
{
	*keeper = (struct paxos_keeper){
		.lost = lost,
		.kv = kv,
		.request.done = keep_done,
		.ttl = ttl_ms,
	};
	atomic64_set(&keeper->safe, 0);
	init_completion(&keeper->idle);
	complete_all(&keeper->idle);
	hrtimer_setup(&keeper->timer, keeper_timer, CLOCK_BOOTTIME,
		      HRTIMER_MODE_ABS_SOFT);
}

/**
 * kv_keeper_start() - keep a lease from now on
 * @keeper: initialized
 * @lease: id of the lease
 * @sent: when the grant was sent
 * @keep_at: when to send the first keep
 *
 * Context: Process context. Does not wait.
 */
void kv_keeper_start(struct paxos_keeper *keeper, u64 lease, u64 sent,
		     u64 keep_at)
{
	keeper->lease = lease;
	atomic64_set(&keeper->safe, safe_until(keeper, sent));
	keeper->keep_at = keep_at;
	hrtimer_start(&keeper->timer, ms_to_ktime(keep_at),
		      HRTIMER_MODE_ABS_SOFT);
}

/* When this returns, no callback runs or will run. The lease may go on. */
void kv_keeper_stop(struct paxos_keeper *keeper)
{
	hrtimer_cancel(&keeper->timer);
	/* a keep under way may still be chosen */
	kv_user_calls_end(keeper->kv, &keeper->request);
	wait_for_completion(&keeper->idle);
}
