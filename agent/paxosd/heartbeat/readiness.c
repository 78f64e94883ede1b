// SPDX-License-Identifier: GPL-2.0
/*
 * A member is ready if its disk can rebuild the state of every consumer: its log begins at
 * slot 1, or a complete snapshot reaches it. The kernel promotes only such members, and lets
 * a member leave only if a quorum of them remains.
 */

#include "heartbeat/thread.h"
#include "runtime/warnings.h"

uint8_t readiness_own(const struct group_state *state)
{
	const bool lags = state->behind || state->wait == PAXOS_NL_WAIT_WITNESS ||
			  state->wait == PAXOS_NL_WAIT_DISK;

	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return HEARTBEAT_UNSAID;
	if (wal_index_first(&storage.index) <= atomic_load(&replica.snapshots.slot) + 1)
		return lags ? HEARTBEAT_PENDING : HEARTBEAT_READY;
	return warning_state(WARNING_NO_STORE).level ? HEARTBEAT_MISSING : HEARTBEAT_PENDING;
}

bool readiness_suffices(const struct group_state *state, const struct heartbeat *said)
{
	if (!said->from)
		return false;
	if (said->readiness == HEARTBEAT_UNSAID)
		return true;
	/* An empty log may yet begin at any slot. */
	if (!said->stored && state->commit && !(state->voters >> (said->from - 1) & 1))
		return false;
	/* A group without consumers may have no snapshots at all. */
	return said->readiness == HEARTBEAT_READY ||
	       (said->readiness == HEARTBEAT_PENDING && !atomic_load(&replica.snapshots.stands));
}

void readiness_report(struct heart *heart, const struct group_state *state)
{
	struct heartbeat own = {
		.from = process.config.self,
		.stored = wal_index_chosen(&storage.index),
	};
	uint64_t ready = 0, missing = 0;
	char names[256];
	unsigned int i;

	own.readiness = readiness_own(state);
	if (own.readiness == HEARTBEAT_UNSAID)
		return;
	for (i = 0; i < state->n_members; i++) {
		const uint8_t id = state->members[i].id;

		if (readiness_suffices(state, id == own.from ? &own : &transport.said[id]))
			ready |= 1ULL << (id - 1);
		if (transport.said[id].readiness == HEARTBEAT_MISSING)
			missing |= 1ULL << (id - 1);
	}
	/* After a failure, the next beat tries again. */
	if (state->unready != ~ready)
		group_unready(&netlinks.heart, process.config.group, state->epoch, ~ready);
	missing &= state->voters & ~heart->suspected;
	if (missing)
		warning_caution(WARNING_VOTER_STATE,
				"these voters lack the state of a kernel subsystem, so it has fewer copies than it should: %s. See paxosctl status on their hosts",
				members_names(missing, names));
	else
		warning_clear(WARNING_VOTER_STATE);
}
