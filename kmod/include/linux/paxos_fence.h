/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_FENCE_H
#define _LINUX_PAXOS_FENCE_H

/*
 * Fencing, for kernel subsystems whose hosts write to something that they share,
 * such as a disk. A token (linux/paxos_lock.h) is better wherever what is shared
 * can check it.
 *
 * Each host has one lease for each group, which paxos_kv.ko keeps. While a
 * subsystem relies on it, the host is armed. If the lease is not kept, counted from
 * when the last keep that succeeded was sent, then
 *
 *	after 3/5 of its time	subsystems stop writing
 *	after 4/5		the kernel restarts the host, without writing
 *				anything back
 *	after all of it		others may end the lease
 *
 * The host needs a quorum for that, but neither its own agent nor any log disk.
 * There are two ways to rely on the lease.
 *
 * A fenced lock is held by one host, until that releases it or has been fenced.
 * Call paxos_fenced_check() before each write. paxos-dlm(8) must run, also on a
 * kernel without the DLM, and all of its settings apply: the watchdog, FenceCommand,
 * Disk, and maintenance mode and OnQuorumLoss = freeze, in which a host without a
 * quorum goes on writing until it is fenced. kmod/dm is a complete user.
 *
 * paxos_fence_join() needs no program. A subsystem puts the keys that say what its
 * host holds with the lease. One on another host sees that they are gone, calls
 * paxos_fence_void(), and takes over when that returns 0. Nothing but the restart
 * protects it, so that happens even in maintenance mode. This does not cover a kernel
 * whose timers do not run any more, unless the host has a watchdog
 * (PAXOS_KV_CMD_FENCE_WATCHDOG, which paxos-dlm uses), nor a virtual machine that is
 * paused, unless paxos-dlm has armed the host, too.
 *
 * Neither protects against a person who revokes the lease of a host that runs, or
 * deletes a lock's key.
 */

#include <linux/list.h>
#include <linux/types.h>

struct kv_fence;
struct paxos_fenced_lock;
struct paxos_kv;

#define PAXOS_FENCED_NAME_MAX	128

/**
 * struct paxos_fenced_holder - who holds a fenced lock
 * @host: its host name, in printable ASCII
 * @lease: of that host
 * @token: higher for each later holder
 * @dead: its lease has ended, but it is not fenced yet
 */
struct paxos_fenced_holder {
	char host[65];
	u64 lease;
	u64 token;
	bool dead;
};

/**
 * struct paxos_fence - a subsystem that relies on its host's lease
 * @safe: false: begin nothing more, and stop what can be stopped; true: the
 *        lease was kept after all: go on. Called in turns, false first. Softirqs
 *        are off; must not sleep, and must not call anything declared here
 * @lease: id of the host's lease, for keys that end with the host
 * @ttl_ms: time of that lease
 *
 * The caller embeds it, sets @safe, and keeps it until paxos_fence_leave() has
 * returned. The other fields are set by paxos_fence_join().
 */
struct paxos_fence {
	void (*safe)(struct paxos_fence *fence, bool safe);
	u64 lease;
	u32 ttl_ms;

	/* private: kmod/kv/fence/fence.c */
	struct kv_fence *host;
	struct list_head node;
};

/* The kernel-doc is with the functions: kmod/kv/fence/fenced.c, fence.c, record.c. */
struct paxos_fenced_lock *paxos_fenced_trylock(struct paxos_kv *kv, const char *name,
					       struct paxos_fenced_holder *holder);
int paxos_fenced_check(const struct paxos_fenced_lock *lock);
int paxos_fenced_wait(const struct paxos_fenced_lock *lock);
int paxos_fenced_unlock(struct paxos_fenced_lock *lock);

int paxos_fence_join(struct paxos_kv *kv, struct paxos_fence *fence,
		     u32 ttl_ms);
void paxos_fence_leave(struct paxos_fence *fence);
bool paxos_fence_safe(const struct paxos_fence *fence);
int paxos_fence_void(struct paxos_kv *kv, u64 lease, u32 timeout_ms);

#endif
