/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_FENCE_HOST_H
#define _PAXOS_RESOURCE_FENCE_HOST_H

/*
 * The times of fencing, which all follow from one lease, and what a host says of
 * itself in the store. No I/O. kmod/kv/fence/fence.h and watchdog.c have the same times.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define FENCE_LEASE_MIN	4000	/* ms */
#define FENCE_LEASE_MAX	600000

/**
 * struct fence_times - what happens when, in ms
 * @keep: how often the kernel keeps the lease
 * @stop: subsystems are told to stop writing, after so long without a keep
 * @restart: the kernel restarts the host
 * @young: the watchdog is fed only while the last keep is no older, so no commit
 *         may take longer
 * @reset: the watchdog resets the host by then, if the kernel cannot
 * @lease: others may end the lease and take over
 */
struct fence_times {
	uint32_t keep;
	uint32_t stop;
	uint32_t restart;
	uint32_t young;
	uint32_t reset;
	uint32_t lease;
};

/* @watchdog: the longest time from a feed to the reset */
void fence_times(struct fence_times *times, uint32_t lease, uint32_t watchdog);

/*
 * Does @lease suit a watchdog that resets from @earliest to @latest ms after a feed? The
 * host must survive commits of a quarter of the lease, and an outage of a third.
 */
bool fence_fits(uint32_t lease, uint32_t earliest, uint32_t latest);

#define FENCE_HOST_KEYS		"dlm/host/"
#define FENCE_CLAIM_KEYS	"dlm/fencer/"

/* What an armed host does if it cannot keep its lease. */
enum fence_mode {
	FENCE_RESETS,
	FENCE_FREEZES,		/* it waits for a quorum: OnQuorumLoss = freeze */
	FENCE_SUSPENDED,	/* the same, because of maintenance mode */
	FENCE_MODES,
};

#define FENCE_NAME_MAX	64
#define FENCE_VALUE_MAX	256

/**
 * struct fence_host - the value of dlm/host/ID and dlm/fence/LEASE
 * @id: of the host
 * @life: of the host, from boot to boot; never 0
 * @lease_ms: its Lease
 * @watchdog_ms: how long its watchdog takes at most; 0: none is certain to reset it
 *               before its lease is over
 * @program: it has a FenceCommand, and so can fence others
 * @disks: how many reserved disks have its key, which is @life
 * @name: its host name, without characters that a terminal would obey
 * @mode: enum fence_mode; older builds neither write nor read it
 */
struct fence_host {
	uint8_t id;
	uint64_t life;
	uint32_t lease_ms;
	uint32_t watchdog_ms;
	bool program;
	unsigned int disks;
	char name[FENCE_NAME_MAX + 1];
	uint8_t mode;
};

/* Returns the length of the text. */
size_t fence_host_write(const struct fence_host *host,
			char text[FENCE_VALUE_MAX]);
/* False: @value is not such a value. */
bool fence_host_parse(struct fence_host *host, const void *value,
		      size_t length);

#endif
