// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <sys/param.h>
#include "kernel/members.h"
#include "sync/repair/serve.h"
#include "sync/replica.h"

struct serve_values *serve_open(const struct scan_source *source, struct wal_index *index,
				uint64_t slot)
{
	struct serve_values *values;
	uint64_t sequence, offset;

	if (!wal_index_find(index, slot, &sequence, &offset))
		return NULL;
	values = calloc(1, sizeof(*values));
	if (!values || !sieve_open(&values->sieve, source, sequence, slot))
		return values;
	serve_close(values);
	return NULL;
}

void serve_close(struct serve_values *values)
{
	if (values)
		sieve_close(&values->sieve);
	free(values);
}

void serve_fill(struct serve_values *values, struct frame_batch *batch, uint64_t goal)
{
	struct sieve *sieve = &values->sieve;
	enum sieve_event event;

	while (batch->first + batch->count <= goal) {
		event = values->held ? SIEVE_VALUE : sieve_next(sieve);
		if (event == SIEVE_OTHER)
			continue;
		values->held = event == SIEVE_VALUE;
		if (!values->held || sieve->record->slot != batch->first + batch->count ||
		    !frame_batch_add(batch, sieve->record))
			return;
		values->held = false;
	}
}

int serve_reach(uint8_t id, struct frame_reach *reach)
{
	const struct group_member *member;
	struct group_state state;
	unsigned int i;

	/* Until the witnesses have answered, this member may lack votes itself. */
	if (group_look(process.config.group, &state) || state.state != PAXOS_NL_STATE_RUNNING ||
	    state.untold == ~0ULL)
		return -1;
	member = members_find(&state, id);
	if (!member || state.doubles >> (id - 1) & 1)
		return -1;
	*reach = (struct frame_reach){
		.promised = state.promised,
		.leads = state.phase == PAXOS_NL_PHASE_LEADER ? state.ballot : 0,
		.commit = state.commit,
		.highest = state.highest,
		.heard = MAX(member->durable, atomic_load(&membership.heard[id])),
		.epoch = state.epoch,
		.voters = state.voters,
		.q1 = state.q1,
	};
	for (i = 0; i < state.n_members; i++)
		reach->members |= 1ULL << (state.members[i].id - 1);
	return reach->heard < PAXOS_NL_DOUBLE ? 0 : -1;
}
