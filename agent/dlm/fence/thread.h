/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_FENCE_THREAD_H
#define _PAXOS_DLM_FENCE_THREAD_H

#include <pthread.h>
#include <stdatomic.h>
#include "dlm/fence/decide.h"
#include "dlm/fence/disks.h"
#include "dlm/fence/fence.h"
#include "dlm/fence/program.h"
#include "dlm/store.h"

#define FENCE_HOSTS	64
#define FENCE_WHY	256

/**
 * struct dead - a host that was armed, until it is disarmed or fenced
 * @lease: of that host; 0: this place is free
 * @mod: revision of dlm/fence/LEASE
 * @host: what is said there
 * @look: what is known; its @host points here
 * @claim: revision of dlm/fencer/LEASE; 0: there is no such key
 * @own: the revision in which this thread has put it; 0: it has not
 * @program: the FenceCommand, if it runs here
 * @again: when to try again what has failed, ms of CLOCK_MONOTONIC
 * @why: what its fencing waits for; protected by fence.said
 */
struct dead {
	uint64_t lease;
	uint64_t mod;
	struct fence_host host;
	struct fence_look look;
	uint64_t claim;
	uint64_t own;
	struct program program;
	uint64_t again;
	char why[FENCE_WHY];
	bool seen;
};

/**
 * struct fence - all of it
 * @settings: copied
 * @self: this host, as others read it
 * @disks: their thread
 * @published: the store has @self.disks
 * @lease: 0: none at the moment
 * @arming: held while the lease, or what depends on it, changes
 * @calls: the store for callers; protected by @asking
 * @store: the thread's
 * @status: the thread's, to ask for the members
 * @dead: the thread's, but for what it says
 * @news: tells callers; @wake: tells the thread
 */
struct fence {
	struct fence_settings settings;
	struct fence_host self;
	struct disks *disks;
	bool published;
	_Atomic uint64_t lease;
	pthread_mutex_t arming;
	pthread_mutex_t asking;
	struct store calls;

	pthread_t thread;
	atomic_bool ends;
	struct store store;
	struct netlink status;
	struct dead dead[FENCE_HOSTS];
	pthread_mutex_t said;
	int news;
	int wake;
};

/* fence.c: with @arming held. Take a new lease, and put dlm/host/ID. */
int fence_renew(struct fence *fence, struct store *store);
/* Say in the store how many disks protect the data, if that has changed. */
void fence_publish_disks(struct fence *fence);
void fence_tell(int fd);

/* thread.c: see to other hosts, until @ends */
void *fence_run(void *context);
/* dead.c: one look at all that were armed. Returns when to look again, ms. */
int dead_look(struct fence *fence);
/* Their programs end, too. */
void dead_end(struct fence *fence);

#endif
