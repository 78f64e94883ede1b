// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include "member/relay.h"
#include "membership/admission/claim.h"
#include "membership/admission/founding.h"
#include "membership/membership.h"
#include "storage/evidence.h"
#include "storage/removal.h"

#define TEXT_SIZE (WAL_CLUSTER_NAME_SIZE + 40)

static _Atomic enum founding_stage own = FOUNDING_PAST;

struct wal_first founding_voters(const struct config *config)
{
	struct wal_first first = { 0 };
	unsigned int i, majority;

	for (i = 0; i < config->n_members; i++)
		if (config->members[i].role == PAXOS_NL_ROLE_VOTER)
			first.voters |= 1ULL << (config->members[i].id - 1);
	majority = __builtin_popcountll(first.voters) / 2 + 1;
	first.q1 = config->q1 ?: majority;
	first.q2 = config->q2 ?: majority;
	return first;
}

static int founding_print(char text[TEXT_SIZE], const struct config *config)
{
	const struct wal_first first = founding_voters(config);
	char cluster[WAL_CLUSTER_NAME_SIZE];

	return snprintf(text, TEXT_SIZE, "%s %u %" PRIx64 " %u %u\n",
			wal_cluster_name(cluster, config->cluster), config->self, first.voters,
			first.q1, first.q2);
}

bool founding_is_allowed(const struct state *state)
{
	return state_has(state, "setup");
}

int founding_allow(const struct state *state)
{
	return state_write(state, "setup", "", 0);
}

int founding_prepare(const struct state *state, const struct config *config)
{
	char text[TEXT_SIZE];

	return state_write(state, "founders", text, founding_print(text, config));
}

int founding_end(const struct state *state)
{
	return state_remove(state, "founders") ?: state_remove(state, "setup");
}

enum founding_stage founding_load(bool kernel_started)
{
	char recorded[TEXT_SIZE] = "", filed[TEXT_SIZE];

	founding_print(filed, &process.filed);
	state_read(&storage.state, "founders", recorded, sizeof(recorded) - 1);
	if (kernel_started || evidence_of_a_past(&storage.state) ||
	    removal_is_recorded(&process.filed))
		own = FOUNDING_PAST;
	else if (!founding_is_allowed(&storage.state) || process.filed.omitted)
		own = FOUNDING_UNKNOWN;
	else
		own = strcmp(recorded, filed) ? FOUNDING_EMPTY : FOUNDING_READY;
	return own;
}

static __le32 founding_quorums(const struct wal_first *first)
{
	return htole32(first->q1 << 8 | first->q2);
}

static uint64_t founding_commit(void)
{
	return process.standby && agent_log_is_damaged() ? 0 : wal_index_chosen(&storage.index);
}

void founding_answer(struct relay_answer *answer)
{
	const bool started = !process.standby && !membership.generation && !state_joined(&storage.state);
	const struct wal_first first = started ? storage.wal.first : founding_voters(&process.filed);

	*answer = (struct relay_answer){
		.status = RELAY_ANSWERED,
		.stage = started ? FOUNDING_STARTED : own,
		.quorums = founding_quorums(&first),
		.founders = htole64(first.voters),
		.rank = htole64(founding_commit() << 1 | !process.standby),
	};
}

/* @rank: of its log, as in RELAY_STATE. */
static enum founding_stage founding_ask(const struct config_member *member,
					struct founding_survey *survey, uint64_t *rank)
{
	const struct wal_first first = founding_voters(&process.filed);
	struct relay_answer answer;
	bool same;

	*rank = 0;
	if (!claim_ask_state(member, &answer, survey->reason, sizeof(survey->reason)))
		return FOUNDING_UNKNOWN;
	*rank = le64toh(answer.rank);
	same = le64toh(answer.founders) == first.voters && answer.quorums == founding_quorums(&first);
	if (answer.stage >= FOUNDING_STARTED)
		return same && answer.stage == FOUNDING_STARTED ? FOUNDING_STARTED : FOUNDING_PAST;
	if (same && answer.stage)
		return answer.stage;
	snprintf(survey->reason, sizeof(survey->reason), "member %u: %s", member->id,
		 answer.stage ? "its file has other voters or quorums" :
				"it needs paxosd setup, or cannot resolve a name");
	return FOUNDING_UNKNOWN;
}

void founding_survey(struct founding_survey *survey)
{
	const struct config *config = &process.config;
	const struct config_member *member;
	uint64_t rank, best = founding_commit() << 1;
	unsigned int stages = 1 << FOUNDING_READY;
	enum founding_stage stage;

	*survey = (struct founding_survey){ .best = config->self, .unranked = config->omitted };
	if (!best)
		survey->unranked |= 1ULL << (config->self - 1);
	for (member = config->members; member < config->members + config->n_members; member++) {
		if (member->id == config->self)
			continue;
		stage = founding_ask(member, survey, &rank);
		stages |= 1 << stage;
		if (stage == FOUNDING_UNKNOWN)
			survey->missing |= 1ULL << (member->id - 1);
		if (!rank)
			survey->unranked |= 1ULL << (member->id - 1);
		if (rank > best)
			survey->best = member->id;
		best = MAX(best, rank);
	}
	survey->commit = best >> 1;
	survey->best = survey->commit ? survey->best : 0;
	survey->stage = __builtin_ctz(stages & ~0U << FOUNDING_STARTED ?: stages);
}
