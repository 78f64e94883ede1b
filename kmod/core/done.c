// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * The leader tells other members that their proposals are chosen. So those end even on a
 * member that cannot deliver them, because it lags or its disk stands still.
 */
#define DONE_SLOTS	32	/* after the first: the bits of a stamp */

/* Take the proposals after @origin, which is in @slot, that the same Done can name. */
static u32 done_further(struct paxos_core *core, u64 slot, const struct paxos_origin *origin)
{
	u64 seq = origin->seq + 1;
	u32 further = 0, i;

	for (i = 0; i < DONE_SLOTS && slot + i < core->commit; i++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, slot + 1 + i);
		const struct paxos_origin *next = &entry->value->origin;

		if (!(entry->flags & PAXOS_ENTRY_UNTOLD) || next->member != origin->member ||
		    next->incarnation != origin->incarnation || next->seq != seq)
			continue;
		entry->flags &= ~PAXOS_ENTRY_UNTOLD;
		further |= 1U << i;
		seq++;
	}
	return further;
}

static void done_send(struct paxos_core *core, u64 slot, const struct paxos_origin *origin)
{
	struct paxos_message message = {
		.done.incarnation = origin->incarnation,
		.done.seq = origin->seq,
		.done.slot = slot,
		.done.outcome = PAXOS_OUTCOME_CHOSEN,
	};

	if (paxos_batching(core, origin->member))
		message.stamp = done_further(core, slot, origin);
	paxos_message_send(core, origin->member, PAXOS_DONE, core->ballot, &message);
	if (paxos_reliable(core, origin->member))
		core->peers[origin->member].hurried = core->commit;
}

/* For the slots from core->untold on. A Done is also a Commit, so this member must still lead. */
void paxos_done_send(struct paxos_core *core)
{
	u64 slot;

	for (slot = core->untold; slot <= core->commit; slot++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

		if (!(entry->flags & PAXOS_ENTRY_UNTOLD))
			continue;
		entry->flags &= ~PAXOS_ENTRY_UNTOLD;
		done_send(core, slot, &entry->value->origin);
	}
	core->untold = 0;
}
