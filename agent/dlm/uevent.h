/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_UEVENT_H
#define _PAXOS_DLM_UEVENT_H

/*
 * What the kernel asks for: a process of this host that joins a lockspace, or
 * leaves it, waits until it is told that this was done.
 */

#include <stdbool.h>
#include <stddef.h>
#include "kernel.h"

enum uevent_what {
	UEVENT_NONE,
	UEVENT_ONLINE,		/* of a lockspace: it wants to join */
	UEVENT_OFFLINE,		/* it wants to leave */
	UEVENT_WITHDRAWN,	/* a GFS2 has given up its disk */
};

struct uevent {
	enum uevent_what what;
	char name[2 * KERNEL_NAME_MAX + 1];	/* of the lockspace or GFS2 */
	bool recover;	/* it leaves with something that others must recover */
};

int uevent_open(char *error, size_t size);
/* 1: there was one; 0: none, for now; -ENOBUFS: some were lost. */
int uevent_take(int fd, struct uevent *event);

/*
 * What a lockspace waits for that nobody has answered, according to the kernel's
 * log: the event may have come while no paxos-dlm ran.
 */
enum uevent_what uevent_pending(const char *name);

#endif
