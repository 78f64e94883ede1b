/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_KERNEL_LEARN_H
#define _PAXOSD_KERNEL_KERNEL_LEARN_H

/* Gives the kernel values from another member's log: GROUP_GET and LEARN. */

#include "member/netlink.h"
#include "storage/wal/wal.h"

/* Another member, as a source of what this one lacks. */
struct kernel_learn_source {
	uint8_t id;
	bool heard;		/* its agent was heard recently */
	uint64_t commit;
};

/**
 * struct kernel_learn_state - how far this member is
 * @behind: it lacks values that the kernels no longer hold
 * @commit: all slots up to here are known here
 * @agent: netlink port of the agent
 */
struct kernel_learn_state {
	bool behind;
	uint64_t commit;
	uint32_t agent;
	uint8_t leader;
	unsigned int n;
	struct kernel_learn_source sources[PAXOS_NL_MEMBERS_MAX];
};

/* 0 or a negative errno, with netlink->error set. */
int kernel_learn_get(struct netlink *netlink, uint32_t group,
		     struct kernel_learn_state *state);

/**
 * struct kernel_learn - values on their way into the kernel
 * @from: the member that they come from
 * @goal: up to where its log goes
 */
struct kernel_learn {
	struct netlink *netlink;
	uint32_t group;
	uint32_t agent;
	uint8_t from;
	uint64_t goal;
};

/*
 * Begin, add values in the order of their slots, send. kernel_learn_add()
 * returns 1 if the value has no room: send, begin again, and add it then.
 * kernel_learn_send() returns -EAGAIN if the kernel has no room until its disk
 * has caught up (it may have taken some values), and -EEXIST if it knows that
 * another value was chosen.
 */
void kernel_learn_begin(const struct kernel_learn *learn);
int kernel_learn_add(const struct kernel_learn *learn,
		     const struct record *record);
int kernel_learn_send(const struct kernel_learn *learn);
/*
 * Make the kernel begin after @slot, with the checkpoint of that slot. @loads:
 * there is a snapshot from which its consumers can go on. -ENOTEMPTY: there is
 * none, and the kernel has already delivered something.
 */
int kernel_learn_snapshot(const struct kernel_learn *learn, uint64_t slot,
			  bool loads, const uint8_t *bytes, uint32_t length);
/* Report that no log within reach holds a slot below @first; 0: one does. */
int kernel_learn_trimmed(const struct kernel_learn *learn, uint64_t first);

#endif
