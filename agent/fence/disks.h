/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_FENCE_DISKS_H
#define _PAXOS_FENCE_DISKS_H

/*
 * Persistent reservations: a reserved disk takes writes only from hosts whose key
 * is registered there. A host's key is its life.
 *
 * A thread with its own store does all disk I/O and looks at every disk once a
 * second, so a disk that hangs blocks no caller. Any thread may call these
 * functions.
 *
 * The caller must keep two rules, or a fenced host could register again:
 *
 *  - dlm/host/ID belongs to the host's lease, and while the host is armed, that
 *    lease has a record dlm/fence/LEASE.
 *  - An armed host whose lease has ended never gets both keys back.
 */

#include <stdbool.h>
#include <stddef.h>
#include "fence/fence.h"
#include "resource/store.h"

struct disks;

/**
 * disks_start() - start the thread
 * @disks: the result
 * @settings: @group, @self, @life, @disks and @n_disks are copied
 * @news: an eventfd, signalled when a function below may have a new answer
 * @error: a sentence, on failure
 * @size: of @error
 *
 * Call it even without a Disk line: one may just have been removed. It needs no
 * lease yet, and waits a few seconds at most for a first look at the disks. A disk
 * that is missing or does not answer is no error; see disks_trouble().
 *
 * Return: 0; -EINVAL if a person must mend something; or another negative errno.
 */
int disks_start(struct disks **disks, const struct fence_settings *settings,
		int news, char *error, size_t size);

/**
 * disks_may_arm() - will every reserved disk take this host's writes?
 * @disks: from disks_start()
 * @store: the calling thread's; a quorum is asked
 * @why: a sentence, if not
 * @size: of @why
 *
 * Ask before the record is put, and let the lease not be replaced in between. Do
 * not ask for a host that is armed already. Registering takes a moment after
 * dlm/host/ID has appeared, so ask again after a no.
 *
 * Return: true if the host may arm.
 */
bool disks_may_arm(struct disks *disks, struct store *store, char *why,
		   size_t size);

/**
 * disks_protecting() - do the disks protect the data from this host?
 * @disks: from disks_start()
 * @all: set if that holds for every Disk line
 *
 * The answer stays as it was while a disk or the quorum cannot be reached, also
 * across a restart of this program.
 *
 * Return: the number of disks in Disk lines that are reserved and have this
 * host's key.
 */
unsigned int disks_protecting(struct disks *disks, bool *all);

/*
 * False if another cluster has taken over one of the disks, which the store says a moment later.
 * A host that is not @armed may just have booted, so it first waits a while for them to appear.
 */
bool disks_may_fence(struct disks *disks, bool armed);

/**
 * disks_trouble() - what the status should say about the disks
 * @disks: from disks_start()
 * @text: a sentence, or empty. The thread has logged it already
 * @size: of @text
 *
 * Return: true if something is wrong.
 */
bool disks_trouble(struct disks *disks, char *text, size_t size);

/**
 * disks_refuse() - have the disks refuse a host whose lease has ended
 * @disks: from disks_start()
 * @dead: its record, with @disks above 0
 * @why: a sentence, until they do
 * @size: of @why
 *
 * Never waits. The first call starts the work; call again after @news, or
 * periodically, until it returns true. It does so once, so remember that.
 *
 * Return: true if each of that host's disks was seen to be reserved and without
 * its key, and the host cannot register again.
 */
bool disks_refuse(struct disks *disks, const struct fence_host *dead, char *why,
		  size_t size);

/**
 * disks_end() - stop the thread and free @disks
 * @disks: from disks_start(), or NULL
 * @leave: the host is not armed, so remove its key from the disks
 *
 * Waits a few seconds at most. @news is not used afterwards.
 */
void disks_end(struct disks *disks, bool leave);

#endif
