// SPDX-License-Identifier: GPL-2.0
#include <linux/math64.h>
#include "internal.h"

/*
 * A small value waits for the large ones in earlier slots, so few of those may be in flight.
 * They are admitted in portions, and a portion begins once the last but one is chosen. Its size
 * follows the time that this takes. A leader does so with the slots that it gives out, and a
 * follower with the proposals that it forwards. No law depends on it.
 */
#define PORTION_MIN	(512U << 10)	/* two of an agent's disk writes, however long they take */
#define PORTION_MAX	(16U << 20)
#define PORTION_US	50000		/* for a portion, besides two round trips */
#define FOLLOWER_US	80000		/* the same there: it also waits behind the leader's */
#define PATH_BYTES	32		/* for each us of its round trip */
#define FORGET_US	10000000	/* then the disks may have become slower */
#define DEEP		(64U << 10)	/* bytes in flight that count as a queue */
#define ROUND_US	200000		/* of work that a voter may lag */
#define PATIENCE_US	1500000		/* for such a round, or the voter is left behind */

static u32 bulk_transit(const struct paxos_core *core)
{
	u32 longest = 0;
	u64 rest;
	u8 id;

	paxos_for_each_member(id, rest, core->config.voters)
		longest = max(longest, core->peers[id].transit);
	return longest;
}

/* A follower's two portions must fit into the leader's backlog and on the path. */
static void bulk_resize(struct paxos_core *core, struct paxos_bulk *bulk, bool leads)
{
	const u64 transit = bulk_transit(core);
	const u64 goal = (leads ? PORTION_US : FOLLOWER_US) + 2 * transit;
	const u32 took = min_t(u64, max(core->now - bulk->began, goal / 2), FORGET_US);
	u64 size = min_t(u64, div_u64(bulk->size * goal, took), PORTION_MAX);

	if (!leads)
		size = min(size, paxos_backlog_share(core) / 2 + transit * PATH_BYTES);
	bulk->size = max_t(u64, size, PORTION_MIN);
}

/* The voters whose disks have written the slots of the last round. */
static u64 bulk_written(const struct paxos_core *core)
{
	u64 written = 0, rest;
	u8 id;

	paxos_for_each_member(id, rest, core->config.voters)
		if ((id == core->settings.self ? core->voted.last : core->peers[id].acked) >=
		    core->bulk.round)
			written |= paxos_member_bit(id);
	return written;
}

/*
 * While a queue keeps the quorum's disks busy, a voter that falls behind, as for a snapshot,
 * never catches up. Its host would soon commit nothing, and neither would the group if it needed
 * that vote. So wait for each voter that has kept up so far, unless the network holds it back.
 */
static bool bulk_awaits_voters(struct paxos_core *core, struct paxos_bulk *bulk)
{
	const u64 deadline = bulk->round_began + PATIENCE_US;
	u64 written;

	if (core->now < bulk->round_began + ROUND_US)
		return false;
	written = bulk_written(core);
	if (bulk->in_step & ~written & ~core->congested && core->now < deadline) {
		paxos_wake(core, deadline);
		return true;
	}
	bulk->in_step = written;
	bulk->round = core->next_slot - 1;
	bulk->round_began = core->now;
	return false;
}

/* May another large value get a slot, or be forwarded? */
bool paxos_bulk_admits(struct paxos_core *core)
{
	const bool leads = core->role == PAXOS_LEADER;
	struct paxos_bulk *bulk = &core->bulk;

	if (core->now > bulk->began + FORGET_US || !bulk->size)
		bulk->size = PORTION_MIN;
	if (bulk->bytes < bulk->size)
		return true;
	if ((leads ? core->commit + 1 : core->oldest_seq) < bulk->first) {
		bulk->held = true;
		paxos_wake(core, core->now + PAXOS_HEARTBEAT_US);
		return false;
	}
	if (bulk->held)
		bulk_resize(core, bulk, leads);
	bulk->held = false;
	if (leads && bulk->deep && bulk_awaits_voters(core, bulk))
		return false;
	bulk->first = leads ? core->next_slot : core->pump_seq;
	bulk->began = core->now;
	bulk->bytes = 0;
	return true;
}

/* A large value of @len bytes has got a slot, or was forwarded. */
void paxos_bulk_add(struct paxos_core *core, u32 len)
{
	core->bulk.bytes += len;
	core->bulk.deep = (core->next_slot - core->commit) * len >= DEEP;
}
