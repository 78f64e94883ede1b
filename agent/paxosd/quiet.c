// SPDX-License-Identifier: GPL-2.0
#include "quiet.h"

bool quiet_look(struct quiet *quiet, const struct group_state *state, uint64_t now)
{
	if (!quiet->since || state->commit != quiet->commit ||
	    state->n_consumers != quiet->consumers ||
	    state->applied != state->commit || state->halted ||
	    state->wait != PAXOS_NL_WAIT_NONE)
		*quiet = (struct quiet){
			.commit = state->commit,
			.consumers = state->n_consumers,
			.since = now,
		};
	return now - quiet->since >= QUIET_AFTER_NS;
}
