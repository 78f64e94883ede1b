// SPDX-License-Identifier: GPL-2.0
#include <linux/bottom_half.h>
#include <linux/err.h>
#include <linux/export.h>
#include <linux/reboot.h>
#include <linux/sched.h>
#include <linux/sched/signal.h>
#include <linux/slab.h>
#include <linux/string.h>
#include "fence.h"
#include <uapi/linux/paxos_keys.h>

/*
 * linux/paxos_fence.h: the lease of this host. Nothing here depends on a
 * program: if one dies, the lease is kept, and the next one finds it.
 */

bool kv_fence_armed(struct kv_fence *fence)
{
	bool armed;

	spin_lock_bh(&fence->lock);
	armed = fence->armed || !list_empty(&fence->users);
	spin_unlock_bh(&fence->lock);
	return armed;
}

/*
 * Not panic(): with panic=0 it waits for a person, and otherwise it may first
 * write a dump for minutes. emergency_restart() neither sleeps nor writes
 * anything back, which others may already have replaced.
 */
static void restart_host(const struct kv_fence *fence, const char *why)
{
	pr_emerg("paxos_kv: group %u: %s: restarting this host at once, because others may take over what it held\n",
		 fence->kv->replica->group, why);
	emergency_restart();
}

static void tell_users(struct kv_fence *fence, bool safe)
{
	struct paxos_fence *user;

	lockdep_assert_held(&fence->lock);
	list_for_each_entry(user, &fence->users, node)
		user->safe(user, safe);
}

static void fence_lost(struct paxos_keeper *keeper)
{
	struct kv_fence *fence = container_of(keeper, struct kv_fence, keeper);

	spin_lock_bh(&fence->lock);
	fence->state = FENCE_LOST;
	spin_unlock_bh(&fence->lock);
	if (kv_fence_armed(fence))
		restart_host(fence, "the host's lease is lost");
}

static u64 doubt_at(const struct kv_fence *fence)
{
	return kv_keeper_sent(&fence->keeper) + fence->keeper.ttl / 5 * 3;
}

static void fence_kept(struct paxos_keeper *keeper)
{
	struct kv_fence *fence = container_of(keeper, struct kv_fence, keeper);

	spin_lock_bh(&fence->lock);
	if (fence->state == FENCE_DOUBT)
		tell_users(fence, true);
	if (fence->state != FENCE_LOST)
		fence->state = FENCE_SAFE;
	spin_unlock_bh(&fence->lock);
	hrtimer_start(&fence->doubt, ms_to_ktime(doubt_at(fence)),
		      HRTIMER_MODE_ABS_SOFT);
	kv_watchdog_feed(fence);
}

static enum hrtimer_restart fence_doubt(struct hrtimer *timer)
{
	struct kv_fence *fence = container_of(timer, struct kv_fence, doubt);

	spin_lock_bh(&fence->lock);
	/* unless a keep was chosen just now */
	if (fence->state == FENCE_SAFE && kv_now_ms() >= doubt_at(fence)) {
		fence->state = FENCE_DOUBT;
		tell_users(fence, false);
	}
	spin_unlock_bh(&fence->lock);
	return HRTIMER_NORESTART;
}

/* Open the store for requests that may use all that is reserved. */
static struct paxos_kv *fence_user(struct kv_replica *replica)
{
	struct paxos_kv *kv;

	kref_get(&replica->refs);
	kv = kv_user_new(replica);
	if (!IS_ERR(kv))
		kv->reserve = PAXOS_KV_RESERVE_ALL;
	return kv;
}

static struct kv_fence *fence_new(struct kv_replica *replica)
{
	struct kv_fence *fence = kzalloc(sizeof(*fence), GFP_KERNEL);
	int err = -ENOMEM;

	if (!fence)
		return ERR_PTR(-ENOMEM);
	if (kv_watchdog_init(fence))
		goto err_free;
	fence->kv = fence_user(replica);
	if (IS_ERR(fence->kv)) {
		err = PTR_ERR(fence->kv);
		goto err_watchdog;
	}
	spin_lock_init(&fence->lock);
	INIT_LIST_HEAD(&fence->users);
	hrtimer_setup(&fence->doubt, fence_doubt, CLOCK_BOOTTIME,
		      HRTIMER_MODE_ABS_SOFT);
	/* so that there is always one to stop */
	kv_keeper_init(&fence->keeper, fence->kv, 0, fence_lost, fence_kept);
	return fence;

err_watchdog:
	kv_watchdog_exit(fence);
err_free:
	kfree(fence);
	return ERR_PTR(err);
}

static void fence_stop(struct kv_fence *fence)
{
	kv_keeper_stop(&fence->keeper);
	hrtimer_cancel(&fence->doubt);
}

/* @fence: NULL: there is none any more */
static void fence_set(struct kv_replica *replica, struct kv_fence *fence)
{
	mutex_lock(&replica->mutex);
	replica->fence = fence;
	mutex_unlock(&replica->mutex);
}

static void fence_free(struct kv_replica *replica)
{
	struct kv_fence *fence = replica->fence;

	lockdep_assert_held(&replica->fence_mutex);
	fence_set(replica, NULL);
	fence_stop(fence);
	kv_watchdog_exit(fence);
	paxos_kv_close(fence->kv);
	kfree(fence);
}

static bool fence_is(struct kv_fence *fence, enum fence_state state)
{
	bool is;

	spin_lock_bh(&fence->lock);
	is = fence->state == state;
	spin_unlock_bh(&fence->lock);
	return is;
}

/* As long as somebody relies on the lease, nobody can delete its group. */
void kv_fence_hold(struct kv_fence *fence)
{
	struct kv_replica *replica = fence->kv->replica;
	bool hold = fence->watchdog || kv_fence_armed(fence);

	lockdep_assert_held(&replica->fence_mutex);
	if (hold == fence->held || kv_replica_enter(replica))
		return;
	paxos_hold(replica->handle, hold);
	fence->held = hold;
	kv_replica_leave(replica);
}

/**
 * kv_fence_keep() - keep a lease as this host's
 * @replica: with @fence_mutex held
 * @lease: id of the lease, which was not chosen: others take the end of this
 *         lease for the end of all that the host writes
 * @ttl: its time, in ms
 * @sent: when its grant was sent; 0: that is not known, so the lease is safe
 *        only after its first keep
 *
 * Return: 0, also if this lease is the host's already; -EKEYREJECTED: its id was
 * chosen; -EEXIST: the host has another lease; -EINVAL: @ttl is too short or too
 * long, or does not fit the host's watchdog; or an error of paxos_kv_open().
 */
int kv_fence_keep(struct kv_replica *replica, u64 lease, u64 ttl, u64 sent)
{
	struct kv_fence *fence = replica->fence;
	u64 now = kv_now_ms();

	lockdep_assert_held(&replica->fence_mutex);
	if (lease & KV_LEASE_CHOSEN)
		return -EKEYREJECTED;
	if (ttl < PAXOS_LOCK_TTL_MIN || ttl > FENCE_TTL_MAX ||
	    (fence && fence->watchdog &&
	     !kv_watchdog_fits(fence->watchdog_ms, ttl)))
		return -EINVAL;
	if (fence && !fence_is(fence, FENCE_LOST))
		return fence->keeper.lease == lease ? 0 : -EEXIST;
	if (!fence) {
		fence = fence_new(replica);
		if (IS_ERR(fence))
			return PTR_ERR(fence);
		fence_set(replica, fence);
	}
	fence_stop(fence);
	mutex_lock(&replica->mutex);
	kv_keeper_init(&fence->keeper, fence->kv, ttl, fence_lost, fence_kept);
	spin_lock_bh(&fence->lock);
	fence->state = sent ? FENCE_SAFE : FENCE_NEW;
	spin_unlock_bh(&fence->lock);
	hrtimer_start(&fence->doubt, ms_to_ktime((sent ?: now) + ttl / 5 * 3),
		      HRTIMER_MODE_ABS_SOFT);
	kv_keeper_start(&fence->keeper, lease, sent ?: now, now);
	mutex_unlock(&replica->mutex);
	return 0;
}

/*
 * A lease was revoked, for example because a program has confirmed that its host
 * is off. If that was this host's, the program was wrong.
 */
void kv_fence_revoked(struct kv_replica *replica, u64 lease)
{
	lockdep_assert_held(&replica->mutex);
	if (replica->fence && replica->fence->keeper.lease == lease) {
		local_bh_disable();
		fence_lost(&replica->fence->keeper);
		local_bh_enable();
	}
}

/* -EBUSY: somebody relies on the lease, or the watchdog was not taken back. */
int kv_fence_drop(struct kv_replica *replica)
{
	struct kv_fence *fence = replica->fence;

	lockdep_assert_held(&replica->fence_mutex);
	if (!fence)
		return 0;
	if (fence->watchdog || kv_fence_armed(fence))
		return -EBUSY;
	fence_free(replica);
	return 0;
}

/* A subsystem, or a program (@user: NULL), relies on the lease from now on. */
static int fence_arm(struct kv_fence *fence, struct paxos_fence *user)
{
	int err = 0;

	/* else the watchdog might reset the host too late */
	mutex_lock(&fence->feeding);
	if (fence->watchdog && !fence->fed_young)
		err = -EAGAIN;
	spin_lock_bh(&fence->lock);
	if (fence->state == FENCE_LOST || !kv_keeper_safe(&fence->keeper))
		err = -EKEYEXPIRED;
	else if (fence->state != FENCE_SAFE)
		err = -EAGAIN;
	if (!err && user)
		list_add_tail(&user->node, &fence->users);
	else if (!err)
		fence->armed = true;
	spin_unlock_bh(&fence->lock);
	mutex_unlock(&fence->feeding);
	return err;
}

/*
 * -ENOKEY: the host has no lease; -EKEYEXPIRED: it has lost it; -EAGAIN: its
 * last keep, or the first one, has yet to be chosen.
 */
int kv_fence_arm(struct kv_replica *replica, bool armed)
{
	struct kv_fence *fence = replica->fence;
	int err = 0;

	lockdep_assert_held(&replica->fence_mutex);
	if (!fence)
		return armed ? -ENOKEY : 0;
	if (armed) {
		err = fence_arm(fence, NULL);
	} else {
		spin_lock_bh(&fence->lock);
		fence->armed = false;
		spin_unlock_bh(&fence->lock);
	}
	kv_fence_hold(fence);
	return err;
}

/*
 * The store is being closed, since its namespace ends. An armed host can keep
 * its lease no longer: it is lost.
 */
void kv_fence_end(struct kv_replica *replica)
{
	mutex_lock(&replica->fence_mutex);
	if (replica->fence) {
		if (kv_fence_armed(replica->fence))
			restart_host(replica->fence,
				     "the network namespace of the host's lease was deleted");
		fence_free(replica);
	}
	mutex_unlock(&replica->fence_mutex);
}

static int fence_grant(struct kv_replica *replica, u32 ttl_ms, u64 *lease)
{
	struct paxos_kv *kv = fence_user(replica);
	int err;

	if (IS_ERR(kv))
		return PTR_ERR(kv);
	err = paxos_kv_grant(kv, ttl_ms, lease, ttl_ms / 4);
	paxos_kv_close(kv);
	return err;
}

static int join(struct kv_replica *replica, struct paxos_fence *fence,
		u32 ttl_ms)
{
	struct kv_fence *host = replica->fence;
	u64 sent = kv_now_ms(), lease;
	int err = 0;

	lockdep_assert_held(&replica->fence_mutex);
	if (!host || fence_is(host, FENCE_LOST)) {
		err = fence_grant(replica, ttl_ms, &lease) ?:
		      kv_fence_keep(replica, lease, ttl_ms, sent);
		if (err)
			return err;
		host = replica->fence;
	}
	fence->host = host;
	fence->lease = host->keeper.lease;
	fence->ttl_ms = host->keeper.ttl;
	err = fence_arm(host, fence);
	kv_fence_hold(host);
	return err;
}

/**
 * paxos_fence_join() - rely on this host's lease
 * @kv: the store; keep it open until paxos_fence_leave() has returned
 * @fence: provided by the caller, with safe() set
 * @ttl_ms: time of the lease if the host has none yet, 1000 to 600000. If it has
 *          one, that one is used, with its time
 *
 * From now on, and until paxos_fence_leave(), this host is restarted if it loses
 * its lease, and its group cannot be deleted. If the group's network namespace
 * is deleted, the lease is lost.
 *
 * Context: Process context, sleeps for up to a quarter of @ttl_ms; a fatal signal
 * ends the wait. Not from a callback of @kv.
 * Return: 0. After an error nothing has changed, but the host may have a lease
 * already, which the next try uses:
 * * -EPERM: the group does not belong to the initial user namespace
 * * -EINVAL: @ttl_ms is too short or too long
 * * -EAGAIN: the host's lease has not been kept for a while, or not yet: try
 *   again after a quarter of its time
 * * -EKEYEXPIRED: it was lost just now
 * * or an error of paxos_kv_grant() or paxos_kv_open()
 */
int paxos_fence_join(struct paxos_kv *kv, struct paxos_fence *fence,
		     u32 ttl_ms)
{
	struct kv_replica *replica = kv->replica;
	int err;

	if (replica->foreign)
		return -EPERM;
	if (ttl_ms < PAXOS_LOCK_TTL_MIN || ttl_ms > FENCE_TTL_MAX)
		return -EINVAL;
	mutex_lock(&replica->fence_mutex);
	err = join(replica, fence, ttl_ms);
	mutex_unlock(&replica->fence_mutex);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_fence_join);

/**
 * paxos_fence_leave() - do not rely on this host's lease any more
 * @fence: joined
 *
 * First stop writing, and delete the keys that say what this host holds. When
 * this returns, safe() does not run and will not run. If nobody else needs the
 * lease, it ends.
 *
 * Context: Process context, sleeps for up to a quarter of the lease's time. Not
 * from a callback of the store.
 */
void paxos_fence_leave(struct paxos_fence *fence)
{
	struct kv_fence *host = fence->host;
	struct kv_replica *replica = host->kv->replica;

	mutex_lock(&replica->fence_mutex);
	spin_lock_bh(&host->lock);
	list_del(&fence->node);
	spin_unlock_bh(&host->lock);
	kv_fence_hold(host);
	if (!host->taken && !kv_fence_armed(host)) {
		/* if this fails, the lease ends by itself */
		kv_keeper_stop(&host->keeper);
		paxos_kv_revoke(host->kv, fence->lease, fence->ttl_ms / 4);
		kv_fence_drop(replica);
	}
	mutex_unlock(&replica->fence_mutex);
}
EXPORT_SYMBOL_GPL(paxos_fence_leave);

/**
 * paxos_fence_safe() - whether the lease is certain to go on for a while
 * @fence: joined
 *
 * This looks at the clock. safe() may be late after the host was suspended.
 *
 * Context: Any except hard interrupt.
 */
bool paxos_fence_safe(const struct paxos_fence *fence)
{
	return kv_now_ms() < doubt_at(fence->host);
}
EXPORT_SYMBOL_GPL(paxos_fence_safe);

/*
 * May the host with @lease still write? This host's store is enough: it knows
 * the lease, and neither a host's lease nor its key in dlm/fence/ ever comes back:
 * its id was not chosen (see kv_fence_keep()).
 */
static int may_write(struct paxos_kv *kv, u64 lease)
{
	char key[sizeof(PAXOS_KEYS_FENCE) + 20];
	struct paxos_kv_page page = { .size = 0 };
	struct paxos_kv_lease is;
	int len = scnprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%llu", lease);
	int err;

	err = paxos_kv_lease(kv, lease, &is);
	if (err != -EKEYEXPIRED)
		return err ?: 1;
	/* no room for the pair: it is there */
	err = paxos_kv_get(kv, key, len, true, &page, 0);
	return err == -ENOENT ? 0 : err == -ENOSPC ? 1 : err;
}

/**
 * paxos_fence_void() - wait until everything that a host held is void
 * @kv: the store
 * @lease: of that host; this host must have seen a key with it
 * @timeout_ms: how long to wait; 0: do not wait
 *
 * When this returns 0, the lease has ended, so its host has restarted or was
 * never armed; and if paxos-dlm fences that host, it is done. Nobody can write
 * under that lease any more.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait. Not from done().
 * Return: 0; -ETIMEDOUT: not yet; -EINTR; or an error of paxos_kv_lease().
 */
int paxos_fence_void(struct paxos_kv *kv, u64 lease, u32 timeout_ms)
{
	u64 give_up = kv_now_ms() + timeout_ms;
	int err;

	while ((err = may_write(kv, lease)) > 0) {
		if (kv_now_ms() >= give_up)
			return -ETIMEDOUT;
		/* as often as the store looks for leases that are over */
		schedule_timeout_killable(HZ / 10);
		if (fatal_signal_pending(current))
			return -EINTR;
	}
	return err;
}
EXPORT_SYMBOL_GPL(paxos_fence_void);
