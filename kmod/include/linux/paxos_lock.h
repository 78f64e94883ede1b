/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_LOCK_H
#define _LINUX_PAXOS_LOCK_H

/*
 * Locks between hosts, elections and services, for kernel subsystems that use a
 * store of paxos_kv.ko. They use the same keys as the tool (`paxosctl lock`,
 * `elect`, `service`; see kmod/kv/README.md), so its holders and those in the
 * kernel exclude each other.
 *
 * Each lock has a lease, which it keeps alive by itself. A holder can rely on
 * two things:
 *
 * - The token. Each later holder has a higher one. Have whatever the lock
 *   protects refuse every token that is lower than one it has seen. This works
 *   whatever the clocks do, and nothing else does.
 * - lost(), which is called before anybody else can hold the lock. A lease ends
 *   when it was not kept for its time. The host that ends it counts that time
 *   from when it saw the lease granted or kept. The holder counts from before
 *   it sent the grant or keep, and only up to four fifths of the time. The last
 *   fifth allows for clocks that run at different rates, and for a late
 *   callback.
 *
 * Both hosts use CLOCK_BOOTTIME, which goes on while a host is suspended and
 * which nobody can set. After a resume, other code may run before lost() does:
 * call paxos_lock_held() before anything that must not be done without the
 * lock. A virtual machine whose clocks were stopped, too, does not notice that
 * it was stopped: there only the token helps. The same is true if a person
 * revokes the lease or deletes the key: lost() is called when this host applies
 * that, and by then somebody else may hold the lock.
 *
 * Keeping a lease alive needs a little memory, allocated atomically, and waits
 * for earlier entries only briefly, unless one may revoke the lease. A host that
 * finds no memory for four fifths of the lease's time loses the lock, with
 * lost() in time.
 *
 * For errors, see linux/paxos_kv.h.
 */

#include <linux/atomic.h>
#include <linux/completion.h>
#include <linux/hrtimer.h>
#include <linux/paxos_kv.h>
#include <linux/spinlock.h>

#define PAXOS_LOCK_NAME_MAX	255
#define PAXOS_LOCK_TTL_MIN	1000		/* ms */
#define PAXOS_LOCK_FOREVER	U32_MAX		/* for timeout_ms */

struct kv_held;

/* A lease that this host keeps. Private: kmod/kv/recipes/lock_lease.c */
struct paxos_keeper {
	void (*lost)(struct paxos_keeper *keeper);
	struct paxos_kv *kv;
	struct paxos_kv_request request;
	struct completion idle;
	struct hrtimer timer;
	atomic64_t safe;
	u64 sent;
	u64 keep_at;
	u64 lease;
	u32 ttl;
};

/**
 * struct paxos_lock - a lock, a candidacy or the registration of a service
 * @lost: the lock is not held any more. Nobody else can hold it yet, unless a
 *        person took it away. Called at most once, perhaps before
 *        paxos_lock_acquire() has returned 0. Softirqs are off, and it must not
 *        sleep. paxos_lock_release() waits for a call that is running; none
 *        begins after it was called. May be NULL
 * @token: the fencing token, while the lock is held
 *
 * The caller embeds it, sets @lost, and keeps it until paxos_lock_release() has
 * returned. The other fields belong to the lock.
 */
struct paxos_lock {
	void (*lost)(struct paxos_lock *lock);
	u64 token;

	/* private: kmod/kv/recipes/lock.c */
	struct paxos_kv *kv;
	struct paxos_keeper keeper;
	struct paxos_kv_watch watch;
	struct kv_held *held;
	struct completion woken;
	spinlock_t lock;	/* protects @state; lost() runs without it */
	u8 state;
	bool shared;
	u16 prefix_len;
	u16 key_len;
	char key[2 * PAXOS_LOCK_NAME_MAX + 32];
};

/* The kernel-doc is with the functions: kmod/kv/recipes/lock.c. */
int paxos_lock_acquire(struct paxos_kv *kv, struct paxos_lock *lock,
		       const char *name, size_t name_len, bool shared,
		       u32 ttl_ms, u32 timeout_ms);
int paxos_elect(struct paxos_kv *kv, struct paxos_lock *lock, const char *name,
		size_t name_len, const void *value, u32 value_len, u32 ttl_ms,
		u32 timeout_ms);
int paxos_elected(struct paxos_kv *kv, const char *name, size_t name_len,
		  bool serializable, struct paxos_kv_page *page,
		  u32 timeout_ms);
int paxos_service_register(struct paxos_kv *kv, struct paxos_lock *lock,
			   const char *name, size_t name_len, const char *id,
			   size_t id_len, const void *address, u32 address_len,
			   u32 ttl_ms);
bool paxos_lock_held(struct paxos_lock *lock);
int paxos_lock_release(struct paxos_lock *lock);

#endif
