/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _LINUX_PAXOS_FENCE_H
#define _LINUX_PAXOS_FENCE_H

/*
 * Fencing, for kernel subsystems whose hosts write to something that they share,
 * such as a disk. A token (linux/paxos_lock.h) is better wherever what is shared
 * can check it.
 *
 * Each host has one lease for each group, which paxos_kv.ko keeps. A subsystem
 * puts the keys that say what its host holds with that lease. On a host where a
 * subsystem has joined, the lease is armed. If it is not kept, counted from when
 * the last keep that was chosen was sent, then
 *
 *	after 3/5 of its time	safe(false): stop writing
 *	after 4/5		the kernel restarts the host, without writing
 *				anything back
 *	after all of it		others may end the lease
 *
 * So when the lease has ended and its keys are gone, everything that the host
 * held is void. A subsystem on another host sees that its keys are gone, calls
 * paxos_fence_void(), and takes over when that returns 0.
 *
 * The host needs a quorum for that, but neither its own agent nor its log disk.
 * It is restarted even in maintenance mode (paxos-dlm(8)), which only keeps the
 * lease from ending.
 *
 * What this does not cover: a kernel whose timers do not run any more, unless
 * the host has a watchdog (PAXOS_KV_CMD_FENCE_WATCHDOG, which paxos-dlm uses);
 * a virtual machine that is paused, unless its disk refuses it afterwards; and a
 * person who revokes the lease of a host that runs. paxos_fence_void() waits for
 * the protections that paxos-dlm has set up.
 */

#include <linux/list.h>
#include <linux/types.h>

struct kv_fence;
struct paxos_kv;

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

	/* private: kmod/kv/fence.c */
	struct kv_fence *host;
	struct list_head node;
};

/* The kernel-doc is with the functions: kmod/kv/fence.c. */
int paxos_fence_join(struct paxos_kv *kv, struct paxos_fence *fence,
		     u32 ttl_ms);
void paxos_fence_leave(struct paxos_fence *fence);
bool paxos_fence_safe(const struct paxos_fence *fence);
int paxos_fence_void(struct paxos_kv *kv, u64 lease, u32 timeout_ms);

#endif
