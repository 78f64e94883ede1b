/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_KERNEL_H
#define _PAXOS_DLM_KERNEL_H

/*
 * What the kernel's DLM wants to be told, below /sys/kernel/config/dlm and
 * /sys/kernel/dlm. It knows hosts by number only:
 *
 *	cluster/comms/ID			a host, and where it is
 *	cluster/spaces/NAME/nodes/ID		a member of a lockspace
 *
 * Whoever comes after this process must know which life of a host that is. So each
 * of these has a note: an empty directory below spaces, where the kernel accepts
 * any name and ignores what is no lockspace. Unlike a file in /run, a note lasts
 * exactly as long as the kernel's own state. Without its directory it means nothing.
 *
 *	cluster/spaces/.paxos-ID-LIFE-0:		of a host
 *	cluster/spaces/.paxos-ID-LIFE-SINCE:NAME	of a member
 *
 * If the directory below comms is still the one that a member joined with, the
 * kernel takes that member for one that left; else its journal is recovered.
 *
 * Results are 0, or -1 after an error was logged.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "base/address.h"
#include "view.h"

#define KERNEL_NAME_MAX	64	/* of a lockspace */
#define KERNEL_PORT	21064U	/* TCP, between the hosts' kernels */

/* False: this kernel has no DLM. */
bool kernel_load(void);
/* Does it have lockspaces? */
bool kernel_in_use(void);
/* Why the kernel cannot be used is in @error: a person has to mend that. */
int kernel_open(const char *cluster, char *error, size_t size);
/* Must stay open: when the last one is closed, the kernel stops all lockspaces. */
int kernel_monitor(char *error, size_t size);

/* Tell the kernel where a host is. This host's own comes last. */
int kernel_host(uint8_t id, uint64_t life, const union address *address,
		bool self);
/* The host has one more address, if the kernel knows it. */
void kernel_host_moved(uint8_t id, const union address *address);
/* That life of the host has ended: what it held must be recovered. */
void kernel_host_died(uint8_t id, uint64_t life);

/* Call @visit for each lockspace that the kernel has. */
void kernel_lockspaces(void (*visit)(void *context, const char *name),
		       void *context);
bool kernel_has(const char *name);
/* The members that the kernel was last told of. */
void kernel_members(const char *name, struct view_host hosts[VIEW_HOSTS]);
int kernel_set_members(const char *name,
		       const struct view_host hosts[VIEW_HOSTS]);
/* Can it recover a member that leaves? Since Linux 6.18. */
bool kernel_recovers_living(const char *name, uint8_t self);
/* Have it recover this member when kernel_set_members() removes it. */
int kernel_recover_living(const char *name, uint8_t id);

int kernel_stop(const char *name);
int kernel_start(const char *name);
int kernel_set_id(const char *name, uint32_t id);
/* 0: nobody has told the kernel yet, so it still waits to join. */
uint32_t kernel_id(const char *name);
/* The kernel has waited for this since it said online or offline. */
int kernel_event_done(const char *name, int result);
int kernel_forget(const char *name);
/*
 * The host that the kernel waits for while it recovers a lockspace, or 0.
 * *recovers: it does, or is stopped.
 */
uint8_t kernel_waits(const char *name, bool *recovers);

/*
 * Before Linux 6.19, a GFS2 that has withdrawn has handed its journal to the others,
 * and waits for a word before it leaves its lockspace. Say it to all that do.
 */
void kernel_withdrawals(void);
/*
 * Later ones leave by themselves, with a dirty journal. Has the GFS2 of this
 * lockspace done that? Its event says so, too, but may have been lost.
 */
bool kernel_withdrew(const char *cluster, const char *name);

#endif
