/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_SNAPSHOT_H
#define _PAXOSD_SNAPSHOT_SNAPSHOT_H

/*
 * The thread that takes snapshots, and gives consumers what they lack. With
 * Durability = memory it only loads the subsystems that other members have.
 */

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include "kernel/consumer.h"
#include "sync/snapshot/digests.h"
#include "sync/snapshot/subsystem.h"

#define SNAPSHOT_ERROR_SIZE 512

/**
 * struct snapshots - what the snapshot thread shares with others
 * @slot: of the newest intact snapshot, 0: there is none
 * @size: of that snapshot, or of the next one once it is larger
 * @stands: the log must keep what comes after @slot: consumers need it
 * @known: the consumers are known; until then nothing is trimmed
 * @fails: the last attempt to take one failed
 * @wanted: the log cannot be trimmed without a newer one
 * @lacks: consumers need one at this slot or later, 0: they do not
 * @urgent: a consumer is waiting for that one
 * @sought: another member asked in vain for one at this slot or later
 * @fetching: the transfer thread is copying one from another member
 * @fetched: it has copied one; the snapshot thread clears this
 * @unpruned: a new one is being verified, and the oldest is not deleted yet
 * @saving: one is being written
 * @other_saves: when another member last said that of itself
 * @after: SnapshotAfter
 * @kept: SnapshotsKept
 * @digests: for comparing the consumers' state
 * @lock: protects what follows
 * @saved: subsystems with state in the newest snapshot
 * @here: these, and those with state in this kernel; heartbeats name them
 * @elsewhere: subsystems that the heartbeats of other members have named
 * @asked: how often a person asked for one
 * @done: how many of these requests were answered
 * @error: why the last of them failed, or ""
 */
struct snapshots {
	_Atomic uint64_t slot;
	_Atomic uint64_t size;
	atomic_bool stands;
	atomic_bool known;
	atomic_bool fails;
	atomic_bool wanted;
	_Atomic uint64_t lacks;
	atomic_bool urgent;
	_Atomic uint64_t sought;
	atomic_bool fetching;
	atomic_bool fetched;
	atomic_bool unpruned;
	atomic_bool saving;
	_Atomic uint64_t other_saves;
	_Atomic uint64_t after;
	_Atomic uint32_t kept;
	struct digests digests;
	pthread_mutex_t lock;
	struct names saved;
	struct names here;
	struct names elsewhere;
	uint32_t asked;
	uint32_t done;
	char error[SNAPSHOT_ERROR_SIZE];
};

/**
 * struct snapshot - the snapshot thread's own state
 * @consumers: at the last look
 * @content: of the newest intact file; about.slot 0: there is none
 * @needed: subsystems whose state this member must hold; it only grows
 * @awaited: those of them that are not in @content
 * @unwritten: the last attempt to write @awaited to its file failed
 * @seen: subsystems that had state in this kernel since the agent started
 * @store_stale: the store has stopped in this kernel for lack of a snapshot
 * @requested: since when a person's request is being served, or 0
 * @due: since when the next one waits for its turn, or 0
 * @tried: when it was last tried to load a missing one
 * @told_missing: when a failure of that was last logged, 0: it does not fail
 * @damaged: highest slot of a damaged file that was logged
 * @began: when the last attempt to take one did
 * @wasted: bytes that were written for it
 * @told: when that was last logged
 * @unread: when it last failed to give a consumer what it lacks
 * @lacking: how many looks in a row found nothing of what @lacking_id lacks
 * @halted: the kernel's value at the last look
 * @cases: the consumers whose digests are compared
 * @shown, @unsaved, @missing: what status shows
 * @error: why the last one failed, or ""
 */
struct snapshot {
	struct consumers consumers;
	struct snapshot_content content;
	struct names needed;
	struct names awaited;
	bool unwritten;
	struct names seen;
	bool store_stale;
	uint64_t requested;
	uint64_t due;
	uint64_t tried;
	uint64_t told_missing;
	uint64_t damaged;
	uint64_t began;
	uint64_t wasted;
	uint64_t told;
	uint64_t unread;
	unsigned int lacking;
	uint32_t lacking_id;
	bool halted;
	struct digests_case cases[DIGESTS_MAX];
	uint64_t shown;
	bool unsaved;
	char missing[SNAPSHOT_NAME_MAX + 1];
	char error[SNAPSHOT_ERROR_SIZE];
};

void snapshots_init(struct snapshots *snapshots);
void *snapshot_run(void *unused);
/* The slot up to which consumers allow the log to be trimmed. */
uint64_t snapshot_limit(void);

/* Does it belong to this cluster, or to the one this was recovered from? */
bool snapshot_is_ours(const struct snapshot_about *about);
/* Find the newest intact snapshot up to slot @most. False: there is none. */
bool snapshot_newest(struct snapshot *snapshot, uint64_t most,
		     struct snapshot_content *content);
/* Set the snapshot at @slot aside: its log differs from the others'. */
void snapshot_reject(struct snapshot *snapshot, uint64_t slot);
/* Give @consumer what it lacks, as far as that is here. */
void snapshot_feed(struct snapshot *snapshot, const struct consumer *consumer);

#endif
