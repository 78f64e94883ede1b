/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_ROSTER_H
#define _PAXOS_FENCE_ROSTER_H

/*
 * Which hosts may write, and what they announce about their disks in the keys
 * dlm/disk/WWID/ID. These have no lease: whoever fences a host needs them.
 */

#include "resource/fence_host.h"
#include "resource/inert.h"
#include "resource/paths.h"
#include "resource/store.h"

#define ROSTER_DISKS	"dlm/disk/"
#define ROSTER_DEVICE	256

/**
 * struct roster_host - a key dlm/host/ID or dlm/fence/LEASE
 * @host: its value
 * @record: it is the latter
 * @lease: the host's
 * @mod: revision of the key
 */
struct roster_host {
	struct fence_host host;
	bool record;
	uint64_t lease;
	uint64_t mod;
};

/**
 * struct announcement - a key dlm/disk/WWID/ID
 * @wwid: of the disk
 * @id: of the host
 * @mod: revision of the key
 * @life: of the host, which is its reservation key
 * @wanted: the host has a Disk line for the disk
 * @registering: it may register at any moment, so preempting it proves nothing
 * @registered: on every path that answers; reserving will not lock it out
 * @reserved: it has seen the disk reserved, or is about to reserve it
 * @device: what it calls the disk, for when the Disk line is gone
 */
struct announcement {
	char wwid[PATHS_WWID];
	uint8_t id;
	uint64_t mod;
	uint64_t life;
	bool wanted;
	bool registering;
	bool registered;
	bool reserved;
	char device[ROSTER_DEVICE];
};

/**
 * struct roster - all of these keys
 * @hosts: hosts that are present or armed; most appear twice
 * @n_hosts: how many there are
 * @said: the announcements, read after @hosts
 * @n_said: how many there are
 * @inert: read last
 * @revision: before which nothing was read
 */
struct roster {
	struct roster_host *hosts;
	unsigned int n_hosts;
	struct announcement *said;
	unsigned int n_said;
	struct inert inert;
	uint64_t revision;
};

/* 0 or a negative errno. Call roster_free() in both cases. */
int roster_read(struct roster *roster, struct store *store, bool quorum);
void roster_free(struct roster *roster);
/* Only that part of it. */
int roster_read_inert(struct inert *inert, struct store *store, bool quorum);

/* The record, or the key dlm/host/ID, of the host with @life; or NULL. */
const struct roster_host *roster_host(const struct roster *roster, uint64_t life,
				      bool record);
/* Is the host with @life present or armed? */
bool roster_lives(const struct roster *roster, uint64_t life);
/* What host @id has announced about a disk, in any life; or NULL. */
const struct announcement *roster_said(const struct roster *roster,
				       const char *wwid, uint8_t id);

/*
 * Put @said, unless its key has changed since @said->mod, or one of the two keys
 * that may be given. Returns as store_txn() does, and updates @said->mod.
 */
int roster_announce(struct store *store, struct announcement *said,
		    const struct roster_host *present,
		    const struct roster_host *record);
/* Delete @said, unless it has changed. Returns as store_txn() does. */
int roster_withdraw(struct store *store, const struct announcement *said);

#endif
