/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_THREAD_H
#define _PAXOS_FENCE_THREAD_H

#include <pthread.h>
#include <stdatomic.h>
#include "fence/decide.h"
#include "fence/disks.h"
#include "fence/fence.h"
#include "fence/lease.h"
#include "fence/program.h"
#include "fence/roster.h"
#include "fence/watchdog.h"
#include "resource/store.h"

#define FENCE_HOSTS	64
#define FENCE_WHY	256
#define FENCE_KEY_MAX	64

/**
 * struct dead - a host that was armed, until it is disarmed or fenced
 * @lease: of that host; 0: this place is free
 * @mod: revision of dlm/fence/LEASE
 * @host: what is said there
 * @look: what is known; its @host points here
 * @claim: revision of dlm/fencer/LEASE; 0: there is no such key
 * @claimed_at: when that revision was first seen, ms of CLOCK_MONOTONIC
 * @claimant: the host that is about to run the FenceCommand, or runs it; 0: none
 * @program: the FenceCommand, if it runs here
 * @off: it has confirmed that the host is off
 * @again: when to run it again, after it has failed
 * @drained_at: when the disks are done with its writes; 0: it is not known to be off,
 *              and they do not refuse it yet
 * @why: what its fencing waits for; protected by fence.said
 * @seen, @claim_seen: its keys were found in this look
 */
struct dead {
	uint64_t lease;
	uint64_t mod;
	struct fence_host host;
	struct fence_look look;
	uint64_t claim;
	uint64_t claimed_at;
	uint8_t claimant;
	struct program program;
	bool off;
	uint64_t again;
	uint64_t drained_at;
	char why[FENCE_WHY];
	bool seen;
	bool claim_seen;
};

/**
 * struct fence - all of it
 * @settings: copied
 * @lease: 0: none at the moment
 * @disks: persistent reservations
 * @arming: protects the next eleven fields; held while the lease changes
 * @self: this host, as others read it
 * @recorded: it is to have a record in dlm/fence/
 * @wanted: the caller wants it armed; otherwise only the kernel may
 * @rung: revision of the kernel's last request to be armed, dlm/arm/LEASE
 * @unsure: a change of its keys may still be chosen
 * @watchdog: the one that the kernel feeds; zeroes until it is known
 * @absent: why none could be opened, or ""
 * @tuned: the time that the lease had when the watchdog was last set; 0: it was not
 * @doubt: why nothing would prove that this host has stopped, or ""
 * @retimed: the time that the kernel has been asked to give the lease, or 0
 * @warned: what has been logged once; see settle.c
 * @calls: the store for callers; protected by @asking
 * @store: the thread's
 * @dead: the thread's, but for what it says
 * @closer: the thread's: the process that closes the volumes, or 0
 * @close_at: when the next one may start, s of CLOCK_MONOTONIC
 * @refusal: why the host could not be armed; protected by @said
 * @news: tells callers; @wake: tells the thread
 */
struct fence {
	struct fence_settings settings;
	_Atomic uint64_t lease;
	struct disks *disks;

	pthread_mutex_t arming;
	struct fence_host self;
	atomic_bool recorded;
	bool wanted;
	uint64_t rung;
	bool unsure;
	struct watchdog watchdog;
	char absent[FENCE_WHY];
	uint32_t tuned;
	char doubt[FENCE_WHY];
	uint32_t retimed;
	unsigned int warned;

	pthread_mutex_t asking;
	struct store calls;

	pthread_t thread;
	atomic_bool ends;
	struct store store;
	struct dead dead[FENCE_HOSTS];
	pid_t closer;
	time_t close_at;
	pthread_mutex_t said;
	char refusal[FENCE_WHY];
	int news;
	int wake;
};

/* fence.c: with @arming held. Take a new lease, and put dlm/host/ID. */
int fence_renew(struct fence *fence, struct store *store);
/* The same. Arm or disarm the host; it stays armed while the kernel insists. */
int fence_change(struct fence *fence, bool armed);
void fence_tell(int fd);

/* settle.c: with @arming held. Make this host's keys say @self and @recorded. */
int settle_keys(struct fence *fence, struct store *store);
/* The same, after the kernel was told what settings and maintenance mode want. */
int settle(struct fence *fence, struct store *store);
/* Returns 1 in maintenance mode, 0, or an error. */
int settle_maintenance(struct store *store);

/* proof.c: with @arming held. The time that the lease should have: Lease, or longer. */
uint32_t proof_lease(const struct fence *fence);
/* Set the watchdog @fd, and have the kernel feed it. The caller closes @fd. */
int proof_give(struct fence *fence, struct store *store, const struct lease_state *state,
	       int fd);
/* Set the one that the kernel feeds, unless that was done for this time of the lease. */
void proof_tune(struct fence *fence, struct store *store, const struct lease_state *state);
/* Will the watchdog reset the host before its lease can end? Sets @doubt. */
bool proof_judge(struct fence *fence, const struct lease_state *state);
/* True: nothing protects this host until a person acts, as @why says. */
bool proof_is_missing(const struct fence *fence, char *why, size_t size);
/* Log why the watchdog is no proof, if there is another one. */
void proof_say_spare(const struct fence *fence);

/* thread.c: see to other hosts, until @ends */
void *fence_run(void *context);
/* evict.c: close this host's volumes if the cluster has become inert. It does not wait. */
void evict_look(struct fence *fence);
/* dead.c: one look at all that were armed. True: look again at once. */
bool dead_look(struct fence *fence);
/* Their programs end, too. */
void dead_end(struct fence *fence);

#endif
