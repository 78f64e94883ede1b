// SPDX-License-Identifier: GPL-2.0
#include "agent.h"
#include "snapshot/pace.h"

/* The index counts whole blocks, and knows what earlier lives have written. */
bool pace_is_due(struct agent *agent, uint64_t slot, uint64_t size)
{
	const uint64_t grown = wal_index_since(&agent->index, slot);

	return grown >= atomic_load(&agent->snapshots.after) &&
	       grown >= pace_distance(size);
}
