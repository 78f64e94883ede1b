// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include <linux/sched/signal.h>
#include <linux/string.h>
#include "kv/recipes/recipes.h"
#include <linux/paxos_lock.h>
#include <uapi/linux/paxos_keys.h>

/*
 * linux/paxos_lock.h. README.md describes the keys in the store; `paxosctl
 * lock` uses the same ones. lock_lease.c keeps the lease alive, from the grant until
 * the lock is lost or released.
 */

/* Protected by paxos_lock.lock. */
enum {
	WAITING,
	HELD,
	LOST,		/* its lease may end, or has ended */
	RELEASED,
};

/* Softirqs are off. lost() is called once, and only if the lock was held. */
void kv_lock_lose(struct paxos_lock *lock)
{
	bool held;

	spin_lock_bh(&lock->lock);
	held = lock->state == HELD;
	if (held || lock->state == WAITING)
		lock->state = LOST;
	spin_unlock_bh(&lock->lock);
	complete(&lock->woken);
	if (held && lock->lost)
		lock->lost(lock);
}

static void lease_lost(struct paxos_keeper *keeper)
{
	kv_lock_lose(container_of(keeper, struct paxos_lock, keeper));
}

/* Get a lease, and keep it alive from now on. */
static int lock_begin(struct paxos_lock *lock)
{
	u32 ttl = lock->keeper.ttl;
	u64 sent = kv_now_ms(), lease;
	int err;

	err = paxos_kv_grant(lock->kv, ttl, &lease, ttl / 4);
	if (err)
		return err;
	kv_keeper_start(&lock->keeper, lease, sent, sent + ttl / 4);
	return 0;
}

/* Put the key that belongs to the lease. */
static int lock_put_key(struct paxos_lock *lock, const void *value,
			u32 value_len)
{
	return paxos_kv_put(lock->kv, lock->key, lock->key_len, value,
			    value_len, lock->keeper.lease, &lock->token,
			    lock->keeper.ttl / 4) ?: kv_held_add(lock);
}

/**
 * struct queue - who is ahead of a lock
 * @lock: the one that waits
 * @revision: of the store
 * @key_len: of @key; 0: there is none
 * @key: the last key that must go first
 */
struct queue {
	struct paxos_lock *lock;
	u64 revision;
	u16 key_len;
	u8 key[KV_KEY_MAX];
};

static bool is_candidate(void *context, const struct kv_pair *pair)
{
	return pair->key_len <= KV_KEY_MAX &&
	       paxos_keys_owner(pair->key, pair->key_len, pair->lease);
}

static int ahead_find(struct kv_store *store, struct queue *queue)
{
	const struct paxos_lock *lock = queue->lock;
	const struct kv_choice choice = { .fits = is_candidate, .before = lock->token };
	struct kv_range range = { .prefix = queue->key, .prefix_len = lock->prefix_len };
	struct kv_pair pair;
	int err;

	memcpy(queue->key, lock->key, lock->prefix_len);
	if (lock->shared)
		queue->key[range.prefix_len++] = PAXOS_KEYS_ALONE;
	err = kv_get_oldest(store, &range, &choice, &pair);
	queue->revision = range.at;
	queue->key_len = err ? 0 : pair.key_len;
	if (!err)
		memcpy(queue->key, pair.key, pair.key_len);
	else if (err != -ENOENT)
		return err;
	if (kv_get(store, lock->key, lock->key_len, 0, &pair) || pair.create != lock->token)
		return -EKEYEXPIRED;
	return 0;
}

/*
 * What this host has applied is enough. It has applied the lock's own key; and
 * once a key ahead of that is gone, no other can take its place.
 */
static int ahead_look(struct queue *queue)
{
	struct kv_replica *replica = queue->lock->kv->replica;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica) ?: ahead_find(replica->store, queue);
	mutex_unlock(&replica->mutex);
	return err;
}

static void ahead_events(struct paxos_kv_watch *watch,
			 const struct paxos_kv_page *page, u64 next)
{
	complete(&container_of(watch, struct paxos_lock, watch)->woken);
}

static void ahead_end(struct paxos_kv_watch *watch, int error)
{
	complete(&container_of(watch, struct paxos_lock, watch)->woken);
}

static long lock_patience(u64 give_up)
{
	u64 now = kv_now_ms();

	if (give_up == U64_MAX)
		return MAX_SCHEDULE_TIMEOUT;
	return now < give_up ? msecs_to_jiffies(give_up - now) : 0;
}

/* Wait until the last key ahead is gone, or the lease is. */
static int await_one(struct queue *queue, u64 give_up)
{
	struct paxos_lock *lock = queue->lock;
	long left = lock_patience(give_up);
	int err;

	if (!left)
		return -ETIMEDOUT;
	lock->watch.events = ahead_events;
	lock->watch.end = ahead_end;
	err = paxos_kv_watch(lock->kv, &lock->watch, queue->key, queue->key_len,
			     false, queue->revision + 1);
	if (err)
		return err;
	left = wait_for_completion_killable_timeout(&lock->woken, left);
	paxos_kv_unwatch(&lock->watch);
	return left > 0 ? 0 : left ? -EINTR : -ETIMEDOUT;
}

/* Nobody is ahead. Take the lock, if its lease certainly still exists. */
static int lock_take(struct paxos_lock *lock)
{
	int err = -EKEYEXPIRED;

	spin_lock_bh(&lock->lock);
	if (lock->state == WAITING && kv_keeper_safe(&lock->keeper)) {
		lock->state = HELD;
		err = 0;
	}
	spin_unlock_bh(&lock->lock);
	return err;
}

static int await_all(struct paxos_lock *lock, u64 give_up)
{
	struct queue *queue = kmalloc(sizeof(*queue), GFP_NOIO);
	int err;

	if (!queue)
		return -ENOMEM;
	queue->lock = lock;
	do {
		/* a slow read may be aborted */
		do
			err = ahead_look(queue);
		while (err == -EAGAIN && !fatal_signal_pending(current));
		if (!err && !kv_keeper_safe(&lock->keeper))
			err = -EKEYEXPIRED;
		if (err || !queue->key_len)
			break;
		err = await_one(queue, give_up);
	} while (!err);
	kfree(queue);
	return err ?: lock_take(lock);
}

/* Can it be a part of a key? */
bool kv_name_fits(const void *name, size_t len)
{
	return len && len <= PAXOS_LOCK_NAME_MAX && !memchr(name, '/', len) &&
	       !memchr(name, 0, len);
}

/* Writes @kind, from paxos_keys.h, and "NAME/". */
static int prefix_of(char *prefix, size_t size, const char *kind,
		     const char *name, size_t name_len)
{
	if (!kv_name_fits(name, name_len))
		return -EINVAL;
	return scnprintf(prefix, size, "%s%.*s/", kind, (int)name_len, name);
}

/* Initialize @lock; nothing is under way yet. */
static int lock_prepare(struct paxos_kv *kv, struct paxos_lock *lock,
			const char *kind, const char *name, size_t name_len,
			u32 ttl_ms)
{
	int err = prefix_of(lock->key, sizeof(lock->key), kind, name, name_len);

	if (err < 0 || ttl_ms < PAXOS_LOCK_TTL_MIN)
		return -EINVAL;
	lock->prefix_len = err;
	lock->kv = kv;
	lock->token = 0;
	lock->held = NULL;
	lock->state = WAITING;
	spin_lock_init(&lock->lock);
	init_completion(&lock->woken);
	kv_keeper_init(&lock->keeper, kv, ttl_ms, lease_lost);
	return 0;
}

/* At first, the key of @lock is the prefix of all keys that want this lock. */
static int lock_obtain(struct paxos_lock *lock, const void *value,
		       u32 value_len, u32 timeout_ms)
{
	u64 give_up = timeout_ms == PAXOS_LOCK_FOREVER ? U64_MAX :
		      kv_now_ms() + timeout_ms;
	int err = lock_begin(lock);

	if (err)
		return err;
	lock->key_len = lock->prefix_len +
		scnprintf(lock->key + lock->prefix_len,
			  sizeof(lock->key) - lock->prefix_len, "%c%llu",
			  lock->shared ? PAXOS_KEYS_SHARED : PAXOS_KEYS_ALONE,
			  lock->keeper.lease);
	err = lock_put_key(lock, value, value_len) ?: await_all(lock, give_up);
	if (err)
		paxos_lock_release(lock);
	return err;
}

/**
 * paxos_lock_acquire() - wait for a lock, and hold it
 * @kv: the store; keep it open until the lock is released
 * @lock: provided by the caller, with lost() set; not held
 * @name: of the lock, 1 to PAXOS_LOCK_NAME_MAX bytes, without / and zero bytes
 * @name_len: of @name
 * @shared: hold it together with others that share it
 * @ttl_ms: how long the lock stays at most if this host dies, at least
 *          PAXOS_LOCK_TTL_MIN; it may be longer if the leader's host does not
 *          hold the store, see paxos_kv_grant(). The lease is kept every
 *          quarter of this time, and the lock is lost after four fifths without
 *          a keep
 * @timeout_ms: how long to wait for other holders; 0: do not wait;
 *              PAXOS_LOCK_FOREVER: until the lock is free
 *
 * The lock is given in the order of the requests. There is no polling: each
 * waiter is woken when the one in front of it is gone, and keeps a lease of its
 * own meanwhile.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait. Not from a
 * callback of @kv.
 * Return: 0: the lock is held. Call paxos_lock_release() later, even if lost()
 * was called. After an error the lock is not held and must not be released;
 * others can have it at once or, if this host cannot tell them, after @ttl_ms:
 * * -ETIMEDOUT: others hold it
 * * -EKEYEXPIRED: while it waited, there was no quorum for too long
 * * -EINVAL: the name or time is not valid
 * * or an error of paxos_kv_grant(), paxos_kv_put() or paxos_kv_watch()
 */
int paxos_lock_acquire(struct paxos_kv *kv, struct paxos_lock *lock,
		       const char *name, size_t name_len, bool shared,
		       u32 ttl_ms, u32 timeout_ms)
{
	int err = lock_prepare(kv, lock, PAXOS_KEYS_LOCK, name, name_len,
			       ttl_ms);

	lock->shared = shared;
	return err ?: lock_obtain(lock, NULL, 0, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_lock_acquire);

/**
 * paxos_elect() - stand for election, and wait to be elected
 * @kv: the store
 * @lock: the candidacy, as for paxos_lock_acquire()
 * @name: of the election
 * @name_len: of @name
 * @value: any bytes, which others can read
 * @value_len: of @value
 * @ttl_ms: as for paxos_lock_acquire()
 * @timeout_ms: as for paxos_lock_acquire()
 *
 * An election is a lock that is not shared and shows who holds it. The first
 * candidate is elected. To resign, call paxos_lock_release().
 *
 * Context: As paxos_lock_acquire().
 * Return: As paxos_lock_acquire().
 */
int paxos_elect(struct paxos_kv *kv, struct paxos_lock *lock, const char *name,
		size_t name_len, const void *value, u32 value_len, u32 ttl_ms,
		u32 timeout_ms)
{
	int err = lock_prepare(kv, lock, PAXOS_KEYS_ELECT, name, name_len,
			       ttl_ms);

	lock->shared = false;
	return err ?: lock_obtain(lock, value, value_len, timeout_ms);
}
EXPORT_SYMBOL_GPL(paxos_elect);

/**
 * paxos_elected() - who is elected
 * @kv: the store
 * @name: of the election
 * @name_len: of @name
 * @serializable: answer at once, as far as this host knows; otherwise as
 *                paxos_kv_read()
 * @page: emptied; then its only pair has the value, and the token as its create
 *        revision
 * @timeout_ms: for a read that is not serializable
 *
 * Context: Process context, sleeps; a fatal signal ends it. Not from done().
 * Return: 0; -ENOENT: nobody is elected; -ENOSPC: @page is too small; -EINVAL:
 * the name is not valid; or an error of paxos_kv_read().
 */
int paxos_elected(struct paxos_kv *kv, const char *name, size_t name_len,
		  bool serializable, struct paxos_kv_page *page, u32 timeout_ms)
{
	struct kv_replica *replica = kv->replica;
	char prefix[PAXOS_LOCK_NAME_MAX + 32];
	struct kv_range range = { .prefix = prefix };
	const struct kv_choice choice = { .fits = is_candidate };
	struct kv_filling filling = { kv, page };
	struct kv_pair first;
	int err;

	kv_page_clear(page);
	err = prefix_of(prefix, sizeof(prefix), PAXOS_KEYS_ELECT, name,
			name_len);
	if (err < 0)
		return err;
	range.prefix_len = err;
	err = serializable ? 0 : kv_user_barrier(replica, timeout_ms);
	if (err)
		return err;
	mutex_lock(&replica->mutex);
	err = kv_user_error(replica);
	if (!err)
		err = kv_get_oldest(replica->store, &range, &choice, &first);
	if (!err && !kv_filling_found(&filling, &first))
		err = kv_filling_error(&filling);
	mutex_unlock(&replica->mutex);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_elected);

/**
 * paxos_service_register() - register a service while its lease is kept
 * @kv: the store
 * @lock: the registration, as for paxos_lock_acquire(). When lost() is called,
 *        the lease may end, and then the service is not listed any more:
 *        release the registration, and register again
 * @name: of the service
 * @name_len: of @name
 * @id: of this instance of the service. A later registration with the same id
 *      replaces this one
 * @id_len: of @id
 * @address: any bytes, which others can read
 * @address_len: of @address
 * @ttl_ms: as for paxos_lock_acquire()
 *
 * To list the instances, read the prefix service/NAME/; to see them come and
 * go, watch it.
 *
 * Context: Process context, sleeps; a fatal signal ends the wait. Not from a
 * callback of @kv.
 * Return: 0: call paxos_lock_release() later. After an error there is nothing
 * to release: -EINVAL: the name, id or time is not valid; or as
 * paxos_lock_acquire().
 */
int paxos_service_register(struct paxos_kv *kv, struct paxos_lock *lock,
			   const char *name, size_t name_len, const char *id,
			   size_t id_len, const void *address, u32 address_len,
			   u32 ttl_ms)
{
	int err = lock_prepare(kv, lock, PAXOS_KEYS_SERVICE, name, name_len,
			       ttl_ms);

	if (!err && !kv_name_fits(id, id_len))
		err = -EINVAL;
	if (!err)
		err = lock_begin(lock);
	if (err)
		return err;
	lock->key_len = lock->prefix_len + id_len;
	memcpy(lock->key + lock->prefix_len, id, id_len);
	err = lock_put_key(lock, address, address_len) ?: lock_take(lock);
	if (err)
		paxos_lock_release(lock);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_service_register);

/**
 * paxos_lock_held() - whether it is certain that nobody else holds the lock
 * @lock: from paxos_lock_acquire(), not released
 *
 * This looks at the clock, while lost() may be late after the host was
 * suspended.
 *
 * Context: Any except hard interrupt.
 */
bool paxos_lock_held(struct paxos_lock *lock)
{
	return READ_ONCE(lock->state) == HELD && kv_keeper_safe(&lock->keeper);
}
EXPORT_SYMBOL_GPL(paxos_lock_held);

/**
 * paxos_lock_release() - release a lock, a candidacy or a registration
 * @lock: acquired, elected or registered; lost or not
 *
 * First end what you do under the lock. When this returns, lost() does not run
 * and will not run, and @lock belongs to the caller again. After an error the
 * call may be repeated, as long as @lock is unchanged and its store is open.
 *
 * Context: Process context, sleeps for at most a quarter of the lease's time,
 * unless this host lags behind; a fatal signal ends the wait. Not from a
 * callback of @lock or of its store.
 * Return: 0: others can have the lock. After an error they can have it later,
 * when the lease ends at the latest: -EKEYEXPIRED: the lease has already ended;
 * or as paxos_kv_revoke().
 */
int paxos_lock_release(struct paxos_lock *lock)
{
	spin_lock_bh(&lock->lock);
	lock->state = RELEASED;
	spin_unlock_bh(&lock->lock);
	kv_held_remove(lock);
	kv_keeper_stop(&lock->keeper);
	return paxos_kv_revoke(lock->kv, lock->keeper.lease,
			       lock->keeper.ttl / 4);
}
EXPORT_SYMBOL_GPL(paxos_lock_release);
