/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_FILES_LOG_H
#define _SELFTESTS_FILES_LOG_H

#include "agent.h"
#include "image.h"

#define LOG_SAMPLES	12
#define LOG_SEGMENT	(12 * WAL_BLOCK)
#define LOG_SLOTS	128
#define LOG_RECORDS	512
#define LOG_GENERATION	7	/* heard of every other member; 0 in some samples */

/* The files of a state directory. The segments come last, in order. */
enum {
	FILE_DURABLE,
	FILE_DURABLE_OLD,	/* as a power cut may leave it */
	FILE_SUMMARY,
	FILE_HEARD,
	FILE_GENERATION,
	FILE_SUCCESSOR,
	FILE_MACHINE,
	FILE_SEGMENTS,
	FILES_MOST = 32,
};

struct files {
	unsigned int n;
	struct image images[FILES_MOST];
};

/**
 * struct outcome - what a replay has delivered
 * @trail: a hash of each of the @n records
 * @base: the last Trim
 * @votes: the last Accept of each slot; ballot 0: none. These and @base own their values
 */
struct outcome {
	unsigned int n;
	uint32_t trail[LOG_RECORDS];
	uint64_t promised, commit;
	struct record base, votes[LOG_SLOTS];
};

/* An intact state directory, with what an agent knew that had opened it. */
struct log_sample {
	struct files files;
	struct outcome outcome;
	struct wal wal;
	struct wal_index index;
	uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1];
};

/* log_sample.c. Samples are written once, and kept. */
struct log_sample *log_sample(unsigned int number);
/* Make the agent that of a log with @identity in the trial's directory. */
void log_agent(const struct wal_identity *identity);
void log_agent_close(void);
/* A wal_visit. */
int outcome_add(void *outcome, const struct record *record);
void outcome_clear(struct outcome *outcome);

/* log_seal.c. Correct all checksums, and note where the structures are. */
void log_seal(struct files *files, const struct wal *wal);

#endif
