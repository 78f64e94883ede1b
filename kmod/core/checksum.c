// SPDX-License-Identifier: GPL-2.0
#include "fold.h"
#include "internal.h"

/*
 * A running checksum of the log. One number covers everything that was chosen
 * and delivered from slot 1 on, so that two members that are at the same slot
 * can tell whether they hold the same log.
 *
 * It is meant to detect failing memory, failing disks and mistakes in this
 * code. It is no protection against attackers; the tags of the datagrams are.
 * Each step is one-to-one in the sum so far: if two sums differ, they never
 * become equal again over equal values. It is also one-to-one in each of its
 * words, so every change within eight bytes is noticed.
 *
 * The result does not depend on the processor. If you change this function,
 * change the version of the agents' heartbeats, too.
 */

static u64 checksum_add(u64 sum, const struct paxos_value *value,
			bool delivered)
{
	sum = paxos_fold(sum, value->origin.incarnation, value->origin.seq);
	sum = paxos_fold(sum, value->len, (u64)value->kind << 16 |
					  (u64)value->origin.member << 8 | delivered);
	return paxos_fold_bytes(sum, value->bytes, value->len);
}

static void checksum_keep(struct paxos_core *core)
{
	core->recent[core->commit % PAXOS_CHECKSUMS_RECENT] = core->checksum;
	if (core->commit % PAXOS_CHECKSUM_EVERY == 0)
		core->marks[core->commit / PAXOS_CHECKSUM_EVERY %
			    PAXOS_CHECKSUM_MARKS] = core->checksum;
}

/*
 * paxos_checksum_add - @value was chosen in slot core->commit
 *
 * @delivered is false for a no-op, a configuration, and a proposal that was
 * delivered before. These are part of the checksum as well, because the members
 * must also agree which slots they are in.
 */
void paxos_checksum_add(struct paxos_core *core,
			const struct paxos_value *value, bool delivered)
{
	core->checksum = checksum_add(core->checksum, value, delivered);
	checksum_keep(core);
}

/* Begin at core->commit with @checksum; that of no other slot is known. */
void paxos_checksum_begin(struct paxos_core *core, u64 checksum)
{
	memset(core->recent, 0, sizeof(core->recent));
	memset(core->marks, 0, sizeof(core->marks));
	core->checksum = checksum;
	checksum_keep(core);
}

u64 paxos_core_checksum(const struct paxos_core *core, u64 slot)
{
	const u64 ago = core->commit - slot;
	const u64 mark = slot / PAXOS_CHECKSUM_EVERY;

	if (!slot || slot > core->commit)
		return 0;
	if (ago < PAXOS_CHECKSUMS_RECENT)
		return core->recent[slot % PAXOS_CHECKSUMS_RECENT];
	if (slot % PAXOS_CHECKSUM_EVERY ||
	    core->commit / PAXOS_CHECKSUM_EVERY - mark >= PAXOS_CHECKSUM_MARKS)
		return 0;
	return core->marks[mark % PAXOS_CHECKSUM_MARKS];
}
