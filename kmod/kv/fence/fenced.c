// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/export.h>
#include <linux/sched/signal.h>
#include <linux/string.h>
#include <linux/timekeeping.h>
#include <linux/utsname.h>
#include "kv/fence/fence.h"

/*
 * linux/paxos_fence.h: locks that outlast a dead host until it is fenced.
 *
 * A lock is a key without a lease, whose value names the lease of its host. It is
 * free if there is no key, or paxos_fence_void() holds for that lease. It is taken
 * by a transaction that requires the key to be unchanged, and the taker's record
 * in dlm/fence/ to exist. paxos-dlm deletes that record only after it has disarmed
 * the host, which kv_fence_arm() refuses while kv_replica.n_relying counts a lock.
 */

#define KEY_SIZE	(sizeof(PAXOS_KEYS_FENCED) + PAXOS_FENCED_NAME_MAX)
#define VALUE_SIZE	160
#define CALL_MS		3000
#define ENTRY_SIZE	(sizeof(struct kv_header) + sizeof(struct kv_counts) + \
			 4 * (sizeof(struct kv_wire_item) + KEY_SIZE) + VALUE_SIZE)
#define RING_MS		1000	/* until paxos-dlm is asked again */
#define RINGS		5
#define ARMED_MS	10	/* between looks at whether it has answered */

/**
 * struct paxos_fenced_lock - a name that this host holds, wants or has left behind
 * @fence: set while the host is armed for it, and so whenever @token is
 * @lost: its key, or the host's record, was deleted while it was held
 * @node: in &kv_replica.fenced; kv_replica.mutex protects it and the next four
 * @token: mod revision of its key, while it is held; otherwise 0
 * @used: a caller holds it, or is trying to
 * @stray: this lease may be named by a key that no caller holds, now or later,
 *         because an outcome was unknown; 0: none may
 * @tidy_at: when to propose the deletion of such a key again
 * @replica: the store
 * @kv: of the caller
 * @key_len: of @key
 * @key: in the store
 */
struct paxos_fenced_lock {
	struct kv_fence *fence;
	bool lost;

	struct list_head node;
	u64 token;
	bool used;
	u64 stray;
	u64 tidy_at;

	struct kv_replica *replica;
	struct paxos_kv *kv;
	u16 key_len;
	char key[KEY_SIZE];
};

/* Host names are shown to people. */
static void host_name_clean(char *name)
{
	for (; *name; name++)
		if (*name <= ' ' || *name > '~')
			*name = '?';
}

/* Who the key names, as far as this host knows. False: there is no key. */
static bool holder_get(const struct paxos_fenced_lock *lock,
		       struct paxos_fenced_holder *holder)
{
	char value[VALUE_SIZE] = "";
	struct kv_pair pair;

	lockdep_assert_held(&lock->replica->mutex);
	*holder = (struct paxos_fenced_holder){ .host = "?" };
	if (kv_get(lock->replica->store, lock->key, lock->key_len, 0, &pair))
		return false;
	holder->token = pair.mod;
	if (pair.value_len && pair.value_len < sizeof(value))
		memcpy(value, pair.value, pair.value_len);
	if (sscanf(value, "lease=%llu host=%64s", &holder->lease, holder->host) != 2)
		holder->lease = 0;
	host_name_clean(holder->host);
	return true;
}

/* Begin a transaction that requires the key to have the mod revision @mod. */
static void entry_begin(struct kv_writer *writer,
			const struct paxos_fenced_lock *lock, u64 mod)
{
	const struct kv_item unchanged = {
		.target = KV_ON_MOD,
		.what = KV_EQUAL,
		.key = lock->key,
		.key_len = lock->key_len,
		.number = mod,
	};

	kv_entry_txn(writer);
	kv_entry_item(writer, KV_IF, &unchanged);
}

static void entry_release(struct kv_writer *writer,
			  const struct paxos_fenced_lock *lock, u64 token)
{
	const struct kv_item delete = {
		.what = KV_DELETE,
		.key = lock->key,
		.key_len = lock->key_len,
	};

	entry_begin(writer, lock, token);
	kv_entry_item(writer, KV_THEN, &delete);
}

/* Nobody learns the outcome. */
static void propose(struct kv_replica *replica, struct kv_writer *writer)
{
	struct kv_answer nobody = { .skb = NULL };

	kv_call(replica, &nobody, writer, kv_rank_of(PAXOS_KV_RESERVE_ALL, 0),
		GFP_NOIO, CALL_MS);
}

/* --- The names of this host ------------------------------------------------- */

static struct paxos_fenced_lock *lock_get(struct kv_replica *replica,
					  const char *name)
{
	struct paxos_fenced_lock *lock, *new = kzalloc(sizeof(*new), GFP_KERNEL);

	if (!new)
		return ERR_PTR(-ENOMEM);
	new->replica = replica;
	new->key_len = scnprintf(new->key, KEY_SIZE, PAXOS_KEYS_FENCED "%s", name);
	mutex_lock(&replica->mutex);
	list_for_each_entry(lock, &replica->fenced, node)
		if (!strcmp(lock->key, new->key))
			goto found;
	list_add(&new->node, &replica->fenced);
	lock = new;
	new = NULL;
found:
	if (lock->used)
		lock = ERR_PTR(-EEXIST);
	else
		lock->used = true;
	mutex_unlock(&replica->mutex);
	kfree(new);
	return lock;
}

static void lock_free(struct paxos_fenced_lock *lock)
{
	list_del(&lock->node);
	kfree(lock);
}

/* @stray: the lease that its key may still name, or 0 */
static void lock_put(struct paxos_fenced_lock *lock, u64 stray)
{
	struct kv_replica *replica = lock->replica;

	mutex_lock(&replica->mutex);
	lock->used = false;
	lock->lost = false;
	lock->stray = stray ?: lock->stray;
	if (!lock->stray)
		lock_free(lock);
	mutex_unlock(&replica->mutex);
}

static void token_set(struct paxos_fenced_lock *lock, u64 token)
{
	mutex_lock(&lock->replica->mutex);
	lock->token = token;
	mutex_unlock(&lock->replica->mutex);
}

/* A key that names a live lease keeps all other hosts out, so delete it. */
static void stray_tidy(struct paxos_fenced_lock *lock)
{
	u8 bytes[ENTRY_SIZE];
	struct kv_writer writer = { .bytes = bytes };
	struct paxos_fenced_holder holder;
	u64 now = kv_now_ms();

	if (!kv_lease_find(lock->replica->store, lock->stray)) {
		lock_free(lock);
		return;
	}
	if (now < lock->tidy_at || !holder_get(lock, &holder) ||
	    holder.lease != lock->stray)
		return;
	lock->tidy_at = now + RING_MS;
	entry_release(&writer, lock, holder.token);
	propose(lock->replica, &writer);
}

/* A paxos-dlm that knows no fenced locks deletes the record with its last lockspace. */
static void held_check(struct paxos_fenced_lock *lock)
{
	const struct kv_replica *replica = lock->replica;
	struct kv_pair pair;
	const char *why;

	if (lock->lost || replica->store->applied < lock->token)
		return;
	if (kv_get(replica->store, lock->key, lock->key_len, 0, &pair) ||
	    pair.mod != lock->token)
		why = "its key was deleted or replaced";
	else if (!kv_fence_recorded(replica, lock->fence->lease))
		why = "the other hosts would not fence this one: is paxos-dlm too old?";
	else
		return;
	WRITE_ONCE(lock->lost, true);
	pr_err("paxos_kv: group %u: the lock %s is lost: %s\n", replica->group,
	       lock->key, why);
}

void kv_fenced_tick(struct kv_replica *replica)
{
	struct paxos_fenced_lock *lock, *next;

	lockdep_assert_held(&replica->mutex);
	list_for_each_entry_safe(lock, next, &replica->fenced, node)
		if (lock->token)
			held_check(lock);
		else if (!lock->used)
			stray_tidy(lock);
}

/* Only strays are left: whoever uses a lock has the store open. */
void kv_fenced_free(struct kv_replica *replica)
{
	struct paxos_fenced_lock *lock, *next;

	list_for_each_entry_safe(lock, next, &replica->fenced, node)
		lock_free(lock);
}

/* --- Arming the host -------------------------------------------------------- */

static void rely(struct paxos_fenced_lock *lock, bool relies)
{
	struct kv_replica *replica = lock->replica;

	mutex_lock(&replica->fence_mutex);
	replica->n_relying += relies ? 1 : -1;
	lock->fence = NULL;
	mutex_unlock(&replica->fence_mutex);
}

/* Returns the lease that a program looks after, or 0. Sets @lock->fence if armed. */
static u64 host_look(struct paxos_fenced_lock *lock)
{
	struct kv_replica *replica = lock->replica;
	struct kv_fence *fence;
	u64 lease = 0;

	mutex_lock(&replica->fence_mutex);
	fence = replica->fence;
	if (fence && fence->taken) {
		lease = fence->lease;
		if (fence->armed)
			lock->fence = fence;
	}
	mutex_unlock(&replica->fence_mutex);
	return lease;
}

/* paxos-dlm tries once to arm the host whenever this key is put. */
static void ring(struct kv_replica *replica, u64 lease)
{
	char key[sizeof(PAXOS_KEYS_ARM) + 20];
	const struct kv_item put = {
		.what = KV_PUT,
		.key = key,
		.key_len = scnprintf(key, sizeof(key), PAXOS_KEYS_ARM "%llu", lease),
		.number = lease,
	};
	u8 bytes[ENTRY_SIZE];
	struct kv_writer writer = { .bytes = bytes };

	kv_entry_txn(&writer);
	kv_entry_item(&writer, KV_THEN, &put);
	propose(replica, &writer);
}

static int host_arm(struct paxos_fenced_lock *lock)
{
	u32 rings = 0;
	u64 ring_at = 0;

	do {
		u64 lease = host_look(lock), now = kv_now_ms();

		if (lock->fence)
			return 0;
		if (!lease || (now >= ring_at && rings++ == RINGS))
			return -ENOKEY;
		if (now >= ring_at) {
			ring(lock->replica, lease);
			ring_at = now + RING_MS;
		}
		schedule_timeout_killable(msecs_to_jiffies(ARMED_MS));
	} while (!fatal_signal_pending(current));
	return -EINTR;
}

/* --- Taking and releasing --------------------------------------------------- */

/* -EBUSY: it is not free. A key of this host is a stray, and may be replaced. */
static int lock_look(struct paxos_fenced_lock *lock,
		     struct paxos_fenced_holder *holder)
{
	struct kv_replica *replica = lock->replica;
	int err;

	mutex_lock(&replica->mutex);
	err = kv_user_error(replica);
	if (!err && kv_fence_inert(replica))
		err = -EHOSTDOWN;
	if (!err && holder_get(lock, holder) &&
	    !(replica->fence && replica->fence->lease == holder->lease)) {
		bool lives = !holder->lease ||
			     kv_lease_find(replica->store, holder->lease);

		holder->dead = !lives;
		if (lives || kv_fence_recorded(replica, holder->lease))
			err = -EBUSY;
	}
	mutex_unlock(&replica->mutex);
	return err;
}

/* Replace the key with mod revision @mod by one that names @self. */
static int lock_write(struct paxos_fenced_lock *lock, u64 mod,
		      struct paxos_fenced_holder *self)
{
	char record[FENCE_RECORD_SIZE], value[VALUE_SIZE];
	const struct kv_item recorded = {
		.target = KV_ON_MOD,
		.what = KV_GREATER,
		.key = record,
		.key_len = kv_fence_record(record, self->lease),
	};
	const struct kv_item active = {
		.target = KV_ON_MOD,
		.what = KV_EQUAL,
		.key = PAXOS_KEYS_INERT,
		.key_len = strlen(PAXOS_KEYS_INERT),
	};
	const struct kv_item put = {
		.what = KV_PUT,
		.key = lock->key,
		.key_len = lock->key_len,
		.value = value,
		.value_len = scnprintf(value, sizeof(value), "lease=%llu host=%s since=%lld",
				       self->lease, self->host, ktime_get_real_seconds()),
	};
	u8 bytes[ENTRY_SIZE];
	struct kv_writer writer = { .bytes = bytes };
	struct paxos_kv_request request;
	int err;

	entry_begin(&writer, lock, mod);
	kv_entry_item(&writer, KV_IF, &recorded);
	kv_entry_item(&writer, KV_IF, &active);
	kv_entry_item(&writer, KV_THEN, &put);
	err = kv_user_vital(lock->kv, &request, &writer, CALL_MS);
	self->token = request.revision;
	return err ?: request.succeeded ? 0 : -EAGAIN;
}

/* The host is armed. *@stray: its lease, if the key may be written later. */
static int lock_take(struct paxos_fenced_lock *lock,
		     struct paxos_fenced_holder *holder, u64 *stray)
{
	struct paxos_fenced_holder self = { .lease = lock->fence->lease };
	int err;

	if (strscpy(self.host, utsname()->nodename, sizeof(self.host)) <= 0)
		strscpy(self.host, "?", sizeof(self.host));
	host_name_clean(self.host);
	err = lock_look(lock, holder) ?: lock_write(lock, holder->token, &self);
	if (err == -ETIME || err == -EINTR)
		*stray = self.lease;
	/* after a race, name the winner */
	if (err)
		return err == -EAGAIN ? lock_look(lock, holder) ?: err : err;
	token_set(lock, self.token);
	*holder = self;
	return 0;
}

/**
 * paxos_fenced_trylock() - take a lock for this host, unless another one has it
 * @kv: the store; keep it open until paxos_fenced_unlock() has returned
 * @name: the same on all hosts: 1 to PAXOS_FENCED_NAME_MAX bytes, without a /.
 *        Begin it with your subsystem's name and a colon
 * @holder: filled with this host, or after -EBUSY with the other one
 *
 * The host is armed only if a quorum confirms that the lock is free. To wait for it,
 * try again when a key below PAXOS_KEYS_FENCED or PAXOS_KEYS_FENCE changes, and every
 * few seconds. It works in a full store.
 *
 * Context: Process context; sleeps for up to 11 s if the group or paxos-dlm does not
 * answer, and a fatal signal ends that. Not from a callback of @kv.
 * Return: the lock; or ERR_PTR() of
 * * -EBUSY: another host holds it, or has died and is not fenced yet
 * * -EAGAIN: it has changed meanwhile
 * * -ENOKEY: paxos-dlm has not armed this host: it does not run, or logs why not
 * * -EHOSTDOWN: the cluster is inert, see PAXOS_KEYS_INERT
 * * -EEXIST: this host already holds it, or is taking it
 * * -EPERM: the group does not belong to the initial user namespace
 * * -EINVAL: @name is not valid
 * * or an error of paxos_kv_read() or paxos_kv_txn(). If the lock is taken later
 *   after all, it is released again
 */
struct paxos_fenced_lock *paxos_fenced_trylock(struct paxos_kv *kv, const char *name,
					       struct paxos_fenced_holder *holder)
{
	size_t len = strnlen(name, PAXOS_FENCED_NAME_MAX + 1);
	struct kv_replica *replica = kv->replica;
	struct paxos_fenced_lock *lock;
	u64 stray = 0;
	int err;

	if (replica->foreign)
		return ERR_PTR(-EPERM);
	if (len > PAXOS_FENCED_NAME_MAX || !kv_name_fits(name, len))
		return ERR_PTR(-EINVAL);
	lock = lock_get(replica, name);
	if (IS_ERR(lock))
		return lock;
	lock->kv = kv;
	err = kv_barrier(replica, CALL_MS) ?: lock_look(lock, holder);
	if (!err) {
		rely(lock, true);
		err = host_arm(lock) ?: lock_take(lock, holder, &stray);
		if (!err)
			return lock;
		rely(lock, false);
	}
	lock_put(lock, stray);
	return ERR_PTR(kv_user_error(replica) ?: err);
}
EXPORT_SYMBOL_GPL(paxos_fenced_trylock);

/**
 * paxos_fenced_unlock() - release a lock, so that another host can take it at once
 * @lock: held or lost; freed in any case
 *
 * First wait until all that you have begun under the lock has ended. The host is
 * disarmed within a second, even without a quorum, unless something else needs it.
 *
 * Context: Process context, sleeps for up to 3 s; a fatal signal ends the wait.
 * Return: 0; or an error of paxos_kv_txn(): the lock is then released as soon as
 * the group can be reached, or this host is fenced.
 */
int paxos_fenced_unlock(struct paxos_fenced_lock *lock)
{
	u64 lease = lock->fence->lease;
	u8 bytes[ENTRY_SIZE];
	struct kv_writer writer = { .bytes = bytes };
	struct paxos_kv_request request;
	int err;

	entry_release(&writer, lock, lock->token);
	token_set(lock, 0);
	rely(lock, false);
	err = kv_user_vital(lock->kv, &request, &writer, CALL_MS);
	lock_put(lock, err ? lease : 0);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_fenced_unlock);

/**
 * paxos_fenced_check() - may an operation begin under the lock now?
 * @lock: from paxos_fenced_trylock()
 *
 * This reads the clock, so it notices a suspend at once. It sends nothing, and
 * takes no lock while the lease is being renewed.
 *
 * Context: Any except hard interrupt.
 * Return: 0; -EAGAIN: not until the host's lease is renewed, see
 * paxos_fenced_wait(); -ENOLCK: never again, because a person deleted a key.
 */
int paxos_fenced_check(const struct paxos_fenced_lock *lock)
{
	if (unlikely(READ_ONCE(lock->lost)))
		return -ENOLCK;
	if (likely(kv_now_ms() < kv_fence_doubt_at(lock->fence)))
		return 0;
	/* otherwise the others know that only fencing stops this host */
	return kv_fence_timed(lock->fence) ? -EAGAIN : 0;
}
EXPORT_SYMBOL_GPL(paxos_fenced_check);

/**
 * paxos_fenced_wait() - wait until paxos_fenced_check() no longer says -EAGAIN
 * @lock: from paxos_fenced_trylock()
 *
 * That takes at most a fifth of the lease's time: then the host is reset.
 *
 * Context: Process context, sleeps. It allocates nothing.
 * Return: 0 or -ENOLCK, as paxos_fenced_check().
 */
int paxos_fenced_wait(const struct paxos_fenced_lock *lock)
{
	int err;

	wait_event(lock->fence->judged, (err = paxos_fenced_check(lock)) != -EAGAIN);
	return err;
}
EXPORT_SYMBOL_GPL(paxos_fenced_wait);
