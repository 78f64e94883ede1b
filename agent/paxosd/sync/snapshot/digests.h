/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_DIGESTS_H
#define _PAXOSD_SNAPSHOT_DIGESTS_H

/*
 * Compares the consumers' state with the other members'. The heart thread carries the
 * digests; the snapshot thread fetches them from the kernel, judges and acts.
 */

#include <pthread.h>
#include <stdatomic.h>
#include "sync/snapshot/verdict.h"

#define DIGESTS_MAX	8	/* consumers that are compared */

struct snapshot;

/**
 * struct digests_heard - all members' words about one consumer
 * @own: this member's; name "": the place is free
 * @words, @times: by id: the last one, and when it came
 */
struct digests_heard {
	struct digest_word own;
	struct digest_word words[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t times[PAXOS_NL_MEMBERS_MAX + 1];
};

/**
 * struct digests - what the threads share
 * @withheld: a saved state is in doubt: no snapshot is taken, sent or trimmed on
 * @disputed: a person may decide
 * @trust: a person has decided for this member
 * @sources: set of the members whose snapshot to prefer; 0: any
 * @source: the member whose snapshot was copied last
 * @lock: protects what follows; the heart thread never waits for it
 * @voters: set, as the heart thread knows it
 * @told: when it last announced a word
 * @turn: whose word that was
 */
struct digests {
	atomic_bool withheld;
	atomic_bool disputed;
	atomic_bool trust;
	_Atomic uint64_t sources;
	_Atomic uint8_t source;
	pthread_mutex_t lock;
	uint64_t voters;
	uint64_t told;
	unsigned int turn;
	struct digests_heard heard[DIGESTS_MAX];
};

/**
 * struct digests_case - the snapshot thread's own state for one consumer
 * @id: of the consumer; 0: the place is free
 * @cleared: the snapshots from before the verdict are out of the way
 * @reloads: the kernel has been told to reload it
 * @reloaded: when the last reload ended, or 0
 * @pause: how long after that the next one may begin
 * @aside: slot of the last snapshot that was set aside for it, or 0
 */
struct digests_case {
	uint32_t id;
	struct verdict verdict;
	bool cleared;
	bool reloads;
	uint64_t reloaded;
	uint64_t pause;
	uint64_t aside;
};

/* Heart thread: the word for the heartbeats of this interval; most have none. */
void digests_announce(struct digests *shared, uint64_t voters, uint64_t now,
		      struct digest_word *word);
void digests_hear(struct digests *shared, uint8_t id, const struct digest_word *word,
		  uint64_t now);
/* Snapshot thread, after it has listed the consumers. */
void digests_look(struct snapshot *snapshot);

#endif
