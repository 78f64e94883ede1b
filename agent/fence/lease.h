/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_LEASE_H
#define _PAXOS_FENCE_LEASE_H

/* Leases, and the commands FENCE_* of the family paxos_kv (linux/paxos_kv.h). */

#include "resource/store.h"

/**
 * struct lease_state - the lease that the kernel keeps for this host
 * @lease: 0: none
 * @ttl: its time, ms
 * @remaining: ms until it is lost; 0: it is
 * @watchdog: time-out of the watchdog that the kernel feeds, ms; 0: none
 * @unfed: its driver refused the last feed
 * @waits: if it is armed, the host waits for a quorum instead of restarting
 */
struct lease_state {
	uint64_t lease;
	uint32_t ttl;
	uint64_t remaining;
	uint32_t watchdog;
	bool unfed;
	bool armed;
	bool waits;
};

/*
 * Results are 0 or a negative errno, with store->error set. A grant or a revocation
 * is retried, and may end as PAXOS_UNKNOWN; the other commands are sent once.
 */
int lease_state(struct store *store, struct lease_state *state);
int lease_grant(struct store *store, uint32_t ttl, uint64_t *lease);
/* -EKEYEXPIRED: it has already ended. */
int lease_revoke(struct store *store, uint64_t lease);
/* @lease 0: keep none any more. */
int lease_keep(struct store *store, uint64_t lease);
/* Whether the host waits for a quorum stays as it is. */
int lease_arm(struct store *store, bool armed);
/* The kernel feeds the watchdog from now on; the caller closes @fd. */
int lease_give_watchdog(struct store *store, int fd, uint32_t timeout);
/* Returns a descriptor. */
int lease_take_watchdog(struct store *store);

/* Returns a descriptor, to set @timeout with and to give back. */
int lease_borrow_watchdog(struct store *store, uint32_t timeout);
/* The kernel changes the lease's time in the background. */
int lease_retime(struct store *store, uint64_t lease, uint32_t ttl);
int lease_wait(struct store *store, bool waits);

#endif
