/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_FOUNDING_H
#define _PAXOSD_RECOVERY_FOUNDING_H

/*
 * What a host tells the others about its state, and the two files of "Founding" in
 * ../../README.md: "setup" allows founding, and "founders" records that this host is ready.
 */

#include <stdbool.h>
#include <stdint.h>

struct config;
struct relay_answer;
struct state;

/* On the wire. */
enum founding_stage {
	FOUNDING_UNKNOWN,	/* it is silent, is not set up, or has other founders in its file */
	FOUNDING_EMPTY,
	FOUNDING_READY,		/* it is empty, and has seen that all others were */
	FOUNDING_STARTED,	/* it has a log that began with these founders */
	FOUNDING_PAST,		/* it has any other state */
};

/**
 * struct founding_survey - what the other hosts in the file say
 * @stage: STARTED or else PAST, if any is; otherwise the lowest
 * @missing: those that are UNKNOWN, by 1 << (id - 1)
 * @reason: why the last of them is
 * @best: the member, perhaps this one, whose intact log reaches furthest: to @commit. 0: none
 * @unranked: those that are silent, or have no intact log
 */
struct founding_survey {
	enum founding_stage stage;
	uint64_t missing;
	char reason[300];
	uint8_t best;
	uint64_t commit;
	uint64_t unranked;
};

/* The voters and quorums with which a cluster of this file begins. */
struct wal_first founding_voters(const struct config *config);

bool founding_is_allowed(const struct state *state);
/* These return 0 once the change is on the disk, or -1 with errno. */
int founding_allow(const struct state *state);
int founding_prepare(const struct state *state, const struct config *config);
int founding_end(const struct state *state);

/* Read the stage of a host without a log, and tell it to the others from now on. */
enum founding_stage founding_load(bool kernel_started);
/* Answer RELAY_STATE. Any thread. */
void founding_answer(struct relay_answer *answer);
void founding_survey(struct founding_survey *survey);

#endif
