// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include "base/say.h"
#include "base/wrong.h"
#include "fence/disk.h"
#include "fence/lease.h"
#include "fence/takeover.h"

/*
 * Checking a path makes the disk write to its own stable storage. So that is done
 * for new paths, when the disk lists our key more or less often, and otherwise only
 * after this many looks.
 */
#define CHECK_LOOKS 60

#define complain(why, ...) wrong_first(why, DISK_WHY, __VA_ARGS__)

bool disk_explain(const char *device, int error, char why[DISK_WHY])
{
	switch (error) {
	case -EOPNOTSUPP:
	case -ENOTBLK:
		complain(why, "%s has no persistent reservations, so it cannot keep a dead host out: remove this Disk line",
			 device);
		return true;
	case -EXDEV:
		complain(why, "%s spans several disks: give each its own Disk line",
			 device);
		return true;
	case -EBUSY:
		complain(why, "another program has reserved %s (sg_persist --in --read-reservation %s)",
			 device, device);
		return true;
	default:
		complain(why, "cannot reach %s: %s", device, strerror(-error));
		return false;
	}
}

static bool is_good(const struct disk *disk, const struct path *path)
{
	unsigned int i;

	for (i = 0; i < disk->n_good; i++)
		if (disk->good[i] == path->id)
			return true;
	return false;
}

/* Paths that worked come first: one that hangs takes seconds. */
int disk_read(struct disk *disk)
{
	const unsigned int n = disk->paths.n;
	int result = disk->error ?: -ENXIO;
	unsigned int i;

	for (i = 0; i < 2 * n; i++) {
		const struct path *path = &disk->paths.path[i % n];

		if (is_good(disk, path) != (i < n))
			continue;
		result = reservation_read(path, &disk->state);
		if (!result || result == -EBUSY)
			break;
		disk->looks = CHECK_LOOKS;
	}
	return result;
}

/* Run @command on each path until it succeeds: only registered ones will. */
static int on_any_path(const struct disk *disk, uint64_t life,
		       int (*command)(const struct path *, uint64_t))
{
	int result = -ENXIO;
	unsigned int i;

	for (i = 0; result && i < disk->paths.n; i++)
		result = command(&disk->paths.path[i], life);
	return result;
}

/* --- The other hosts -------------------------------------------------------- */

static bool is_registered(const struct disk *disk, const struct roster *roster,
			  const struct fence_host *host)
{
	const struct announcement *said = roster_said(roster, disk->paths.wwid,
						      host->id);

	if (!reservation_count(&disk->state, host->life))
		return false;
	return said && said->life == host->life && said->registered;
}

/*
 * A host that reserving would lock out, or NULL. One that relied on the disks and
 * has lost its lease does not count: it is waiting to be locked out.
 */
static const struct fence_host *find_missing(const struct disk *disk,
					     const struct roster *roster)
{
	unsigned int i;

	for (i = 0; i < roster->n_hosts; i++) {
		const struct fence_host *host = &roster->hosts[i].host;

		if (host->disks && !roster_host(roster, host->life, false))
			continue;
		if (!is_registered(disk, roster, host))
			return host;
	}
	return NULL;
}

static bool others_want(const struct disk *disk, const struct disk_round *round)
{
	const struct roster *roster = &round->roster;
	unsigned int i;

	for (i = 0; i < roster->n_hosts; i++) {
		const struct fence_host *host = &roster->hosts[i].host;
		const struct announcement *said =
			roster_said(roster, disk->paths.wwid, host->id);

		if (host->life != round->life && said && said->life == host->life && said->wanted)
			return true;
	}
	return false;
}

/* --- This host's announcement ----------------------------------------------- */

/* What it has announced in this life; no flag is set if there is nothing. */
static struct announcement own(const struct disk *disk,
			       const struct disk_round *round)
{
	const struct announcement *said =
		roster_said(&round->roster, disk->paths.wwid, round->self);
	struct announcement fresh = { .id = round->self };

	if (said && said->life == round->life)
		return *said;
	strcpy(fresh.wwid, disk->paths.wwid);
	if (said) {
		fresh.mod = said->mod;
		fresh.reserved = said->reserved;
	}
	return fresh;
}

static bool is_same(const struct announcement *a, const struct announcement *b)
{
	return a->life == b->life && a->wanted == b->wanted &&
	       a->registering == b->registering &&
	       a->registered == b->registered && a->reserved == b->reserved &&
	       !strcmp(a->device, b->device);
}

static bool announce(struct disk_round *round, struct announcement *next,
		     const struct roster_host *present,
		     const struct roster_host *record)
{
	const int result = roster_announce(round->store, next, present, record);

	if (result < 0)
		complain(round->why, "cannot announce the state of %s: %s",
			 next->device, round->store->error);
	else
		round->again = true;
	return result == 1;
}

/* --- Registering ------------------------------------------------------------ */

/* Update @disk->good, and collect the paths that answer but lack the key. */
static void check_paths(struct disk *disk, uint64_t life, struct paths *lacking)
{
	const unsigned int copies = reservation_count(&disk->state, life);
	ino_t good[PATHS_MAX] = { 0 };
	unsigned int i, n = 0;

	if (copies != disk->copies || ++disk->looks > CHECK_LOOKS) {
		disk->n_good = 0;
		disk->looks = 0;
	}
	disk->copies = copies;
	for (i = 0; i < disk->paths.n; i++) {
		const struct path *path = &disk->paths.path[i];
		const int result = path->running && is_good(disk, path) ? 0 :
				   reservation_check(path, life);

		if (!result)
			good[n++] = path->id;
		else if (result == -EBADE)
			paths_add(lacking, path);
	}
	memcpy(disk->good, good, n * sizeof(*good));
	disk->n_good = n;
}

/*
 * A disk lets anybody register, and a machine may be paused and fenced between any
 * check and the command. So the host first announces that it is registering, in a
 * transaction that fails once its lease has ended. Whoever fences it reads the
 * announcement after the lease has ended, and does not count on the disks while it
 * says so. Either the fencer sees the flag, or the host never sends the command.
 */
static void register_paths(struct disk *disk, struct disk_round *round,
			   struct announcement *next, const struct paths *lacking)
{
	const struct roster *roster = &round->roster;
	const struct roster_host *present = roster_host(roster, round->life, false);
	const struct roster_host *record = roster_host(roster, round->life, true);
	const bool again = round->again;
	struct lease_state lease;
	bool failed = false;
	unsigned int i;

	if (lease_state(round->store, &lease))
		return;
	if (lease.armed && !(present && record)) {
		complain(round->why, "this host was fenced, and does not register on %s again: restart the host",
			 disk->device);
		return;
	}
	next->registering = true;
	next->registered = false;
	if (!present || !announce(round, next, present, record))
		return;
	for (i = 0; i < lacking->n; i++) {
		const struct path *path = &lacking->path[i];
		const int result = reservation_register(path, round->life);

		if (result)
			complain(round->why, "cannot register on %s through %s: %s",
				 disk->device, path->name, strerror(-result));
		else
			say_notice("registered on %s through %s", disk->device,
				   path->name);
		failed |= result != 0;
	}
	next->registering = false;
	announce(round, next, NULL, NULL);
	if (failed)
		round->again = again;
}

/* --- Releasing -------------------------------------------------------------- */

/* A disk that does not count this host as a holder ignores the command. */
static int release(struct disk *disk, uint64_t life)
{
	int result;

	if (!disk->state.held)
		return 0;
	result = on_any_path(disk, life, reservation_release) ?: disk_read(disk);
	if (result || disk->state.held)
		return result ?: -EAGAIN;
	say_notice("released %s: no host needs its reservation", disk->device);
	return 0;
}

static void unregister(const struct disk *disk, uint64_t life)
{
	unsigned int i;

	for (i = 0; i < disk->paths.n; i++)
		reservation_unregister(&disk->paths.path[i], life);
}

/* With @all, also what hosts that are gone have said: it is no longer true. */
static void withdraw(const struct disk *disk, struct disk_round *round, bool all)
{
	const struct roster *roster = &round->roster;
	unsigned int i;

	for (i = 0; i < roster->n_said; i++) {
		const struct announcement *said = &roster->said[i];

		if (strcmp(said->wwid, disk->paths.wwid))
			continue;
		if (said->id == round->self ||
		    (all && said->mod <= roster->revision &&
		     !roster_lives(roster, said->life)))
			roster_withdraw(round->store, said);
	}
}

static void retire(struct disk *disk, struct disk_round *round)
{
	const int result = release(disk, round->life);

	if (result) {
		complain(round->why, "cannot release %s: %s", disk->device,
			 strerror(-result));
		return;
	}
	unregister(disk, round->life);
	withdraw(disk, round, true);
}

void disk_leave(struct disk *disk, struct disk_round *round)
{
	bool released;

	if (disk_read(disk))
		return;
	released = !round->roster.inert.cause && !disk->ousted && !others_want(disk, round) &&
		   !release(disk, round->life);
	unregister(disk, round->life);
	withdraw(disk, round, released);
}

/* --- Looking ---------------------------------------------------------------- */

static void reserve(struct disk *disk, struct disk_round *round)
{
	const int result = on_any_path(disk, round->life, reservation_reserve);

	if (result) {
		complain(round->why, "cannot reserve %s: %s", disk->device,
			 strerror(-result));
		return;
	}
	say_notice("reserved %s: all hosts are registered", disk->device);
	round->again = true;
}

/* The disk has not answered: what was announced about it stays. */
static void look_in_vain(struct disk *disk, struct disk_round *round, int error,
			 struct announcement *next)
{
	const struct announcement said = own(disk, round);

	disk->ready = false;
	disk->n_good = 0;
	disk->protects = !disk_explain(disk->device, error, round->why) &&
			 said.wanted && said.reserved;
	if (!roster_host(&round->roster, round->life, false))
		return;
	if (!disk->wanted && error == -ENOENT && !others_want(disk, round))
		withdraw(disk, round, true);
	else if (said.mod && !is_same(next, &said))
		announce(round, next, NULL, NULL);
}

/*
 * Reserving and releasing take two looks. The first announces the step, and the
 * second takes it if the roster still allows it. A host that arrives in between
 * either is in that roster or sees the announcement.
 */
void disk_look(struct disk *disk, struct disk_round *round)
{
	const struct announcement said = own(disk, round);
	const struct fence_host *missing;
	struct announcement next = said;
	struct paths lacking = { .n = 0 };
	const int taken = takeover_read(disk, round);
	const int error = disk_read(disk);
	bool needed;

	next.life = round->life;
	next.wanted = disk->wanted;
	next.registering = false;
	strcpy(next.device, disk->device);
	if (error) {
		look_in_vain(disk, round, error, &next);
		return;
	}
	if (!takeover_look(disk, round, taken)) {
		disk->ready = false;
		return;
	}
	next.reserved = disk->state.held;
	needed = disk->wanted || others_want(disk, round);
	check_paths(disk, round->life, &lacking);
	disk->protects = disk->state.held && disk->copies && said.wanted;
	disk->ready = disk->n_good && !lacking.n && said.registered;
	if (lacking.n && (needed || disk->state.held)) {
		register_paths(disk, round, &next, &lacking);
		return;
	}
	disk->ready &= disk->taken;
	if (!roster_host(&round->roster, round->life, false) ||
	    (disk->n_good && !takeover_step(disk, round)))
		return;
	if (needed && !disk->n_good)
		complain(round->why, "%s rejects registrations on all paths: see the kernel's log",
			 disk->device);
	missing = find_missing(disk, &round->roster);
	next.registered = needed && disk->n_good;
	next.reserved |= disk->wanted && !missing;
	if (!is_same(&next, &said))
		announce(round, &next, NULL, NULL);
	else if (!needed)
		retire(disk, round);
	else if (next.reserved && !disk->state.held)
		reserve(disk, round);
	else if (!disk->state.held && disk->wanted)
		complain(round->why, "%s is not reserved and protects nothing: host %u (%s) is not registered there and may lack the Disk line",
			 disk->device, missing->id, missing->name);
}

bool disk_refuse(struct disk *disk, uint64_t life, uint64_t dead,
		 char why[DISK_WHY])
{
	int result = -ENXIO;
	unsigned int i;

	/* a conflict may mean that another host was faster: the report decides */
	for (i = 0; result && i < disk->paths.n; i++)
		result = reservation_preempt(&disk->paths.path[i], life, dead);
	result = disk_read(disk);
	if (result)
		disk_explain(disk->device, result, why);
	else if (reservation_count(&disk->state, dead))
		complain(why, "%s still has its key", disk->device);
	else if (!disk->state.held)
		complain(why, "%s is not reserved", disk->device);
	else
		return true;
	return false;
}
