/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_NETLINKS_H
#define _PAXOSD_KERNEL_NETLINKS_H

#include "member/netlink.h"
#include "runtime/process.h"

/**
 * struct netlinks - one netlink socket for each thread that keeps one
 * @attached: to the group; main's, and the disk thread's while that runs
 * @space: another, the disk thread's
 * @heart: another, the heart thread's
 * @learn: another, the transfer thread's
 * @events: the transfer thread's, too; it only listens
 * @consumer: another, the snapshot thread's
 */
struct netlinks {
	struct netlink attached;
	struct netlink space;
	struct netlink heart;
	struct netlink learn;
	struct netlink events;
	struct netlink consumer;
};

extern struct netlinks netlinks;

#endif
