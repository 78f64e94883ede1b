/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_DLM_H
#define _PAXOS_DLM_DLM_H

/*
 * The main thread: it hears what the kernel wants and what the store says, and
 * takes each lockspace one step further whenever it can. The fence and the POSIX
 * locks have threads of their own; so has whoever asks for the status.
 */

#include "dlm/plock/plock.h"
#include "fence/fence.h"
#include "member/netlink.h"
#include "members.h"
#include "resource/store.h"
#include "settings.h"
#include "status.h"
#include "view.h"

struct lockspace;

/**
 * struct dlm - this program
 * @life: of this host, from boot to boot
 * @pausable: it is a virtual machine, and NeverPaused is not set
 * @instance: of the group with which it has started
 * @monitor: while it is open, the kernel lets lockspaces run
 * @events: the kernel's
 * @told: where the kernel's DLM was told that hosts are
 * @said_with: the lease that the key with Cluster belongs to
 * @taken_since: when it first found its id registered under another name, in ms
 * @known: the store was asked once what everybody knows
 * @armed: lockspaces need this host to be armed
 * @serves: it controls the kernel's DLM; otherwise it only fences
 * @inert: so was the cluster, when it last tried to start
 */
struct dlm {
	struct settings settings;
	uint64_t life;
	bool pausable;
	uint64_t instance;
	struct members members;
	union address told[VIEW_HOSTS];

	int monitor;
	int events;
	struct netlink netlink;
	struct store store;
	struct fence *fence;
	struct plocks *plocks;

	struct lockspace *lockspaces;
	uint64_t said_with, taken_since;
	bool known;
	bool armed, armed_known;
	bool serves;
	bool inert;
	struct status status;
};

#endif
