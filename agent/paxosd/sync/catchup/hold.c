// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "sync/catchup/hold.h"
#include "sync/replica.h"

#define NS_PER_S	1000000000ULL
#define LINGER_S	30
#define SLOW_DISK	(16 << 20)	/* bytes a second */

void hold_begin(struct log_hold *hold, uint64_t slot)
{
	*hold = (struct log_hold){ .active = true, .slot = slot };
}

void hold_linger(struct log_hold *hold, uint64_t size)
{
	hold->until = agent_now() + (LINGER_S + size / SLOW_DISK) * NS_PER_S;
}

bool holds_update(struct log_hold holds[PAXOS_NL_MEMBERS_MAX + 1], uint64_t connected)
{
	struct log_hold *hold;
	bool any = false;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		hold = &holds[id];
		if (!hold->active)
			continue;
		hold->active = connected >> (id - 1) & 1 ||
			       (agent_now() < hold->until &&
				atomic_load(&transport.stored[id]) <= hold->slot + 1);
		atomic_store(&replica.held[id], hold->active ? hold->slot + 1 : 0);
		any |= hold->active;
	}
	return any;
}

uint64_t holds_limit(void)
{
	const uint64_t first = wal_index_first(&storage.index);
	uint64_t limit = UINT64_MAX, next;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		next = atomic_load(&replica.held[id]);
		if (!next)
			continue;
		next = MAX(next, atomic_load(&transport.stored[id]));
		/* The rest is useless to a member that lacks what is gone. */
		if (next >= first)
			limit = MIN(limit, next - 1);
	}
	return limit;
}
