// SPDX-License-Identifier: GPL-2.0
#include <linux/bottom_half.h>
#include <linux/err.h>
#include <linux/export.h>
#include <linux/module.h>
#include <linux/reboot.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include "kv/fence/fence.h"

/*
 * linux/paxos_fence.h: the lease of this host. Nothing here depends on a
 * program: if one dies, the lease is kept, and the next one finds it.
 */

static bool is_armed(const struct kv_fence *fence)
{
	lockdep_assert_held(&fence->lock);
	return fence->armed || !list_empty(&fence->users);
}

/* Subsystems were promised a restart, whatever a program wants. */
static bool is_patient(const struct kv_fence *fence)
{
	lockdep_assert_held(&fence->lock);
	return fence->armed && fence->waits && list_empty(&fence->users);
}

bool kv_fence_armed(struct kv_fence *fence)
{
	bool armed;

	spin_lock_bh(&fence->lock);
	armed = is_armed(fence);
	spin_unlock_bh(&fence->lock);
	return armed;
}

/* Do others count on this host being reset when its time is over? */
bool kv_fence_timed(struct kv_fence *fence)
{
	bool timed;

	spin_lock_bh(&fence->lock);
	timed = is_armed(fence) && !is_patient(fence);
	spin_unlock_bh(&fence->lock);
	return timed;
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

	lockdep_assert_held(&fence->telling);
	lockdep_assert_not_held(&fence->lock);
	list_for_each_entry(user, &fence->users, node)
		user->safe(user, safe);
}

/* The lease has ended, or may end from now on. */
void kv_fence_lose(struct kv_fence *fence)
{
	bool armed;

	spin_lock_bh(&fence->lock);
	fence->state = FENCE_LOST;
	armed = is_armed(fence);
	spin_unlock_bh(&fence->lock);
	if (armed)
		restart_host(fence, "the host's lease is lost");
}

/**
 * kv_fence_kept() - a keep was chosen, or the leader has renewed the lease in memory
 * @fence: of this host
 * @lease: that the keep names
 * @sent: when it was sent
 * @applied: this host has applied it, and the lease was there
 *
 * A host without a disk soon stops applying entries, so being chosen has to be
 * enough. It is, as long as the lease is safe: all slots before the keep's are
 * chosen by then, and nobody can have proposed the lease's expiry yet.
 */
void kv_fence_kept(struct kv_fence *fence, u64 lease, u64 sent, bool applied)
{
	u64 now = kv_now_ms();
	bool counts;

	spin_lock_bh(&fence->lock);
	if (fence->state == FENCE_NEW)
		counts = applied;
	else
		counts = fence->state != FENCE_LOST && sent > fence->sent &&
			 (applied || now < kv_fence_lost_at(fence));
	if (counts && lease == fence->lease) {
		WRITE_ONCE(fence->sent, sent);
		fence->took = now - sent;
		if (fence->state == FENCE_NEW)
			fence->state = FENCE_SAFE;
		kv_watchdog_feed(fence);
	}
	spin_unlock_bh(&fence->lock);
}

/* Returns when to look again, which may be in the past. */
static u64 state_update(struct kv_fence *fence, u64 now)
{
	lockdep_assert_held(&fence->lock);
	if (fence->state == FENCE_LOST)
		return 0;
	if (fence->state == FENCE_NEW)
		return kv_fence_lost_at(fence);
	if (now < kv_fence_doubt_at(fence)) {
		fence->state = FENCE_SAFE;
		return kv_fence_doubt_at(fence);
	}
	if (fence->state == FENCE_SAFE && is_armed(fence))
		pr_warn_ratelimited("paxos_kv: group %u: the host's lease was last renewed %llu ms ago: %s\n",
				    fence->kv->replica->group, now - fence->sent,
				    is_patient(fence) ? "waiting for a quorum" :
				    "without a quorum this host restarts soon");
	fence->state = FENCE_DOUBT;
	if (is_patient(fence))
		return now + FENCE_RETRY_MS;
	return min(now + FENCE_RETRY_MS, kv_fence_lost_at(fence));
}

/*
 * Act on the lease's age. Returns when to look again; 0: the lease is lost.
 * Subsystems are told from here only, and without @fence->lock: if they propose,
 * that may end a keep.
 */
u64 kv_fence_judge(struct kv_fence *fence, u64 now)
{
	enum fence_state before, after;
	u64 next;

	spin_lock_bh(&fence->telling);
	spin_lock(&fence->lock);
	before = fence->state;
	next = state_update(fence, now);
	after = fence->state;
	spin_unlock(&fence->lock);
	if (after != before)
		tell_users(fence, after == FENCE_SAFE);
	spin_unlock_bh(&fence->telling);
	wake_up_all(&fence->judged);
	if (next > now)
		return next;
	kv_fence_lose(fence);
	return 0;
}

/* Open the store for requests that may use all that is reserved. */
static struct paxos_kv *fence_user(struct kv_replica *replica)
{
	struct paxos_kv *kv;

	kref_get(&replica->refs);
	kv = kv_user_new(replica);
	if (!IS_ERR(kv))
		paxos_kv_allow_reserve(kv);
	return kv;
}

/* It pins the module until kv_fence_park() frees it. */
static struct kv_fence *fence_new(void)
{
	struct kv_fence *fence = kzalloc(sizeof(*fence), GFP_KERNEL);

	if (!fence || kv_watchdog_init(fence)) {
		kfree(fence);
		return NULL;
	}
	spin_lock_init(&fence->telling);
	spin_lock_init(&fence->lock);
	INIT_LIST_HEAD(&fence->users);
	init_waitqueue_head(&fence->judged);
	fence->state = FENCE_LOST;
	kv_renew_init(fence);
	__module_get(THIS_MODULE);
	return fence;
}

/* @fence: NULL: there is none any more */
static void fence_set(struct kv_replica *replica, struct kv_fence *fence)
{
	mutex_lock(&replica->mutex);
	replica->fence = fence;
	mutex_unlock(&replica->mutex);
}

/* Give a new or unparked @fence to @replica. After an error it is parked. */
static int fence_attach(struct kv_replica *replica, struct kv_fence *fence)
{
	struct paxos_kv *kv = fence_user(replica);

	if (IS_ERR(kv)) {
		kv_fence_park(fence);
		return PTR_ERR(kv);
	}
	fence->kv = kv;
	fence->net = replica->net;
	fence->group = replica->group;
	fence_set(replica, fence);
	return 0;
}

static void fence_detach(struct kv_replica *replica)
{
	struct kv_fence *fence = replica->fence;

	lockdep_assert_held(&replica->fence_mutex);
	fence_set(replica, NULL);
	kv_renew_stop(fence);
	/* in the next group, this id may be another host's */
	spin_lock_bh(&fence->lock);
	fence->lease = 0;
	spin_unlock_bh(&fence->lock);
	fence->taken = false;
	paxos_kv_close(fence->kv);
	fence->kv = NULL;
	kv_fence_park(fence);
}

/* Take over the watchdog of a deleted group, if there is one, as if the lease was lost. */
int kv_fence_adopt(struct kv_replica *replica)
{
	struct kv_fence *fence;

	lockdep_assert_held(&replica->fence_mutex);
	if (replica->fence || replica->foreign)
		return 0;
	fence = kv_fence_unpark(replica->net, replica->group);
	return fence ? fence_attach(replica, fence) : 0;
}

static bool fence_is(struct kv_fence *fence, enum fence_state state)
{
	bool is;

	spin_lock_bh(&fence->lock);
	is = fence->state == state;
	spin_unlock_bh(&fence->lock);
	return is;
}

/* While the host is armed, nobody can delete its group. The handle outlives the fence. */
static void fence_hold(struct kv_fence *fence)
{
	struct kv_replica *replica = fence->kv->replica;

	lockdep_assert_held(&replica->fence_mutex);
	paxos_hold(replica->handle, kv_fence_armed(fence));
}

static bool ttl_fits(const struct kv_fence *fence, u64 ttl)
{
	if (ttl < PAXOS_LOCK_TTL_MIN || ttl > FENCE_TTL_MAX)
		return false;
	return !fence || !fence->watchdog ||
	       kv_watchdog_fits(fence->watchdog_ms, ttl);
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
	int err = kv_fence_adopt(replica);
	struct kv_fence *fence = replica->fence;

	lockdep_assert_held(&replica->fence_mutex);
	if (err)
		return err;
	if (lease & KV_LEASE_CHOSEN)
		return -EKEYREJECTED;
	if (!ttl_fits(fence, ttl))
		return -EINVAL;
	if (fence && !fence_is(fence, FENCE_LOST))
		return fence->lease == lease ? 0 : -EEXIST;
	if (!fence) {
		fence = fence_new();
		err = fence ? fence_attach(replica, fence) : -ENOMEM;
		if (err)
			return err;
	}
	kv_renew_stop(fence);
	mutex_lock(&replica->mutex);
	spin_lock_bh(&fence->lock);
	fence->state = sent ? FENCE_SAFE : FENCE_NEW;
	fence->lease = lease;
	fence->took = 0;
	WRITE_ONCE(fence->sent, sent ?: kv_now_ms());
	WRITE_ONCE(fence->ttl, ttl);
	spin_unlock_bh(&fence->lock);
	fence->asked = 0;
	kv_renew_start(fence, ttl);
	mutex_unlock(&replica->mutex);
	return 0;
}

/**
 * kv_fence_retime() - begin to change the time of this host's lease
 * @replica: with @fence_mutex held, and with a lease
 * @ttl: the new time, in ms
 *
 * Return: 0; -EINVAL as for kv_fence_keep(); -EUSERS: a subsystem counts on the
 * present time; an error of kv_replica_enter().
 */
int kv_fence_retime(struct kv_replica *replica, u64 ttl)
{
	struct kv_fence *fence = replica->fence;
	int err;

	lockdep_assert_held(&replica->fence_mutex);
	if (ttl == fence->wanted)
		return 0;
	if (!ttl_fits(fence, ttl))
		return -EINVAL;
	if (!list_empty(&fence->users))
		return -EUSERS;
	err = kv_replica_enter(replica);
	if (err)
		return err;
	kv_replica_leave(replica);
	mutex_lock(&replica->mutex);
	kv_renew_start(fence, ttl);
	mutex_unlock(&replica->mutex);
	return 0;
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
	fence_detach(replica);
	return 0;
}

/* May others begin to count on this host being reset in time? */
static int check_safe(const struct kv_fence *fence)
{
	u64 now = kv_now_ms();

	lockdep_assert_held(&fence->feeding);
	lockdep_assert_held(&fence->lock);
	if (fence->state == FENCE_LOST ||
	    (now >= kv_fence_lost_at(fence) && !is_patient(fence)))
		return -EKEYEXPIRED;
	if (fence->state != FENCE_SAFE || now >= kv_fence_doubt_at(fence))
		return -EAGAIN;
	/* else the watchdog might reset the host too late */
	return fence->watchdog && !fence->fed_young ? -EAGAIN : 0;
}

/* A subsystem, or a program (@user: NULL), relies on the lease from now on. */
static int fence_arm(struct kv_fence *fence, struct paxos_fence *user,
		     bool waits)
{
	struct kv_replica *replica = fence->kv->replica;
	struct paxos_handle *handle = replica->handle;
	bool inert;
	int err;

	mutex_lock(&replica->mutex);
	inert = kv_fence_inert(replica);
	mutex_unlock(&replica->mutex);
	if (inert && (user || !fence->armed))
		return -EHOSTDOWN;
	/* first: a host that is armed after its group was deleted would be reset */
	paxos_hold(handle, true);
	if (paxos_gone(handle))
		return -EKEYEXPIRED;
	mutex_lock(&fence->feeding);
	spin_lock_bh(&fence->telling);
	spin_lock(&fence->lock);
	err = check_safe(fence);
	if (!err && user && fence->ttl != fence->wanted)
		err = -EAGAIN;
	if (!err && user) {
		user->ttl_ms = fence->ttl;
		list_add_tail(&user->node, &fence->users);
	} else if (!err) {
		fence->armed = true;
		fence->waits = waits;
	}
	spin_unlock(&fence->lock);
	spin_unlock_bh(&fence->telling);
	mutex_unlock(&fence->feeding);
	return err;
}

/*
 * With @waits, an armed host is restarted only when it learns that its lease has
 * ended, however long that takes. -EUSERS: a subsystem counts on the restart; or
 * as kv_fence_arm().
 */
int kv_fence_wait(struct kv_replica *replica, bool waits)
{
	struct kv_fence *fence = replica->fence;
	int err = 0;

	lockdep_assert_held(&replica->fence_mutex);
	if (!fence)
		return -ENOKEY;
	mutex_lock(&fence->feeding);
	spin_lock_bh(&fence->lock);
	if (waits && !list_empty(&fence->users))
		err = -EUSERS;
	else if (!waits && is_patient(fence))
		err = check_safe(fence);
	if (!err)
		fence->waits = waits;
	spin_unlock_bh(&fence->lock);
	mutex_unlock(&fence->feeding);
	return err;
}

/*
 * Arming also sets @waits, so that a program that knows nothing of waiting gets the
 * restart that it counts on.
 *
 * -ENOKEY: the host has no lease; -EKEYEXPIRED: it has lost it; -EAGAIN: its
 * last keep, or the first one, has yet to be chosen; -EUSERS: it stays armed for a
 * fenced lock; -EHOSTDOWN: the cluster is inert.
 */
int kv_fence_arm(struct kv_replica *replica, bool armed, bool waits)
{
	struct kv_fence *fence = replica->fence;
	int err = 0;

	lockdep_assert_held(&replica->fence_mutex);
	if (!fence)
		return armed ? -ENOKEY : 0;
	if (armed) {
		err = fence_arm(fence, NULL, waits);
	} else if (fence->armed && replica->n_relying) {
		err = -EUSERS;
	} else if (fence->armed) {
		spin_lock_bh(&fence->lock);
		fence->armed = false;
		spin_unlock_bh(&fence->lock);
		mutex_lock(&replica->mutex);
		if (!replica->quorum)
			kv_fence_retract(replica, fence->lease);
		mutex_unlock(&replica->mutex);
	}
	fence_hold(fence);
	return err;
}

/*
 * The store is being closed, since its group was deleted or its namespace ends. Only
 * the latter can happen to an armed host, whose lease is then lost.
 */
void kv_fence_end(struct kv_replica *replica)
{
	mutex_lock(&replica->fence_mutex);
	if (replica->fence) {
		if (kv_fence_armed(replica->fence))
			restart_host(replica->fence,
				     "the network namespace of the host's lease was deleted");
		fence_detach(replica);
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
	fence->lease = host->lease;
	err = fence_arm(host, fence, false);
	fence_hold(host);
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
 * * -EAGAIN: the host's lease has not been kept for a while, or not yet, or its
 *   time is being changed: try again after a quarter of its time
 * * -EKEYEXPIRED: it was lost just now
 * * -EHOSTDOWN: the cluster is inert, see PAXOS_KEYS_INERT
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
	spin_lock_bh(&host->telling);
	spin_lock(&host->lock);
	list_del(&fence->node);
	spin_unlock(&host->lock);
	spin_unlock_bh(&host->telling);
	fence_hold(host);
	if (!host->taken && !kv_fence_armed(host)) {
		/* if this fails, the lease ends by itself */
		kv_renew_stop(host);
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
	return kv_now_ms() < kv_fence_doubt_at(fence->host);
}
EXPORT_SYMBOL_GPL(paxos_fence_safe);
