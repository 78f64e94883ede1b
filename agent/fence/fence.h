/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_FENCE_H
#define _PAXOS_FENCE_FENCE_H

/*
 * Is a host whose lease has ended certainly unable to write to a shared disk?
 *
 * The kernel keeps this host's lease and feeds its watchdog; see
 * kmod/include/linux/paxos_fence.h. The thread that fence_start() starts takes
 * that lease, or takes it over from an earlier daemon, and fences others. All
 * functions may be called by any thread. Only fence_start() and fence_arm()
 * wait for others, for a lease's time at most.
 *
 * The thread owns these keys:
 *
 *	dlm/host/ID	while the host has its lease
 *	dlm/fence/LEASE	from before the host is armed until it was disarmed, or
 *			fenced. It has no lease, so it outlasts its host
 *	dlm/fencer/LEASE  who runs a FenceCommand against that host
 *
 * The first two have the same value: struct fence_host.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "resource/fence_host.h"

struct fence;

/**
 * struct fence_settings - what dlm.conf says, and who this host is
 * @group: of paxosd
 * @self: this host's id in the group
 * @life: of this host, from boot to boot; never 0. See fence_life()
 * @lease_ms: Lease
 * @freezes: OnQuorumLoss = freeze
 * @pausable: this is a virtual machine, and NeverPaused is not set
 * @no_lockspaces: only the kernel's own locks may still need this host to be armed
 * @watchdog: Watchdog; NULL: the first one there is
 * @command: FenceCommand; NULL: none
 * @options: FenceOption, lines for @command. "{id}" stands for the id of the
 *           host that is to be off, and "{name}" for its host name
 * @n_options: how many @options there are
 * @disks: Disk
 * @n_disks: how many @disks there are
 *
 * Everything is copied by fence_start().
 */
struct fence_settings {
	uint32_t group;
	uint8_t self;
	uint64_t life;
	uint32_t lease_ms;
	bool freezes;
	bool pausable;
	bool no_lockspaces;
	const char *watchdog;
	const char *command;
	const char *const *options;
	unsigned int n_options;
	const char *const *disks;
	unsigned int n_disks;
};

/*
 * Start the thread that holds this host's lease. Returns 0 when the host has
 * it. Otherwise @error has a sentence that says what to do:
 * -EINVAL: the settings are unsafe or wrong (exit status 3);
 * -EEXIST: another host, or another life of this one, uses this id;
 * -EHOSTDOWN: the cluster is inert;
 * or another negative errno: it may work later.
 */
int fence_start(struct fence **fence, const struct fence_settings *settings,
		char *error, size_t size);

/*
 * Keys that end with this host belong to this lease. 0: there is none at the
 * moment. An armed host never sees another lease than before; one that is not
 * armed may lose its lease and get a new one: then put those keys again.
 */
uint64_t fence_lease(struct fence *fence);
/* What the others know this boot of the host as. It differs from one history to the next. */
uint64_t fence_life(const struct fence *fence);

/*
 * Armed: losing the lease restarts the host. To be true before the host joins
 * its first lockspace, and until it has left the last one. Returns 0 or a
 * negative errno: try again.
 *
 * The thread also arms the host for as long as the kernel holds a fenced lock, such
 * as a volume's. fence_armed() tells whether it is armed for either reason.
 */
int fence_arm(struct fence *fence, bool armed);
bool fence_armed(const struct fence *fence);

/* Why the host could not be armed, or what is wrong with its disks; or "". */
void fence_trouble(struct fence *fence, char *text, size_t size);

/*
 * The lease of @host, whose life was @life, has ended: has it certainly stopped
 * writing? 1: yes. 0: not yet; @why says what it waits for.
 */
int fence_done(struct fence *fence, uint8_t host, uint64_t life, char *why,
	       size_t size);

/*
 * Becomes readable when fence_lease(), fence_armed() or fence_done() may return
 * something else than before. Read 8 bytes to take the news.
 */
int fence_fd(const struct fence *fence);

/* Leaves the lease and the watchdog to the kernel if the host is armed. */
void fence_end(struct fence *fence);

#endif
