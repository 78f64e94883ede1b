// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * Law 3 for a host whose memory went back in time with its disk. It does not start again, so
 * it would not ask its witnesses before it votes. Its clocks and random numbers went back,
 * too; only the other members did not. There are three signs:
 *
 * - Another member's clock has leapt against this one's. That member is not heard until it
 *   has said what it knows of this disk, or for a second. A pause costs one round trip.
 * - Another member reports a lower commit than before. It is told what is known of its disk
 *   before it gets its answer. This is mostly reordering, so nothing waits.
 * - A value was chosen under this member's origin that it has not proposed (forward.c).
 *
 * What a leader has answered to queries is on no disk, so a leap also ends its reign.
 */
#define SKEW_SHIFT	16
#define LEAP		(1000000 >> SKEW_SHIFT)
#define DELAY		(30000000 >> SKEW_SHIFT)	/* a late message is no leap */
#define ASK_US		100000

/* This call may have more to do, so the next tick stops. Until then, nothing is sent. */
void paxos_reverted(struct paxos_core *core)
{
	core->reverted = true;
	paxos_observe(core, PAXOS_EVENT_FORGOT, core->settings.self, 0);
	paxos_wake(core, core->now);
}

/* To the agent, it is now an older copy that nobody has vouched for, and may start over. */
void paxos_revert_stop(struct paxos_core *core)
{
	core->vouched = false;
	if (core->settings.durability == PAXOS_SYNC)
		core->forgot = max(core->forgot, core->lsn + 1);
}

/* A Witness waits in no flow, so it is the best reading of its sender's clock. */
static void revert_compare_clocks(struct paxos_core *core, const struct paxos_message *message)
{
	const u16 skew = (message->stamp - (u32)core->now) >> SKEW_SHIFT | 1;
	u16 *before = &core->skews[message->from - 1];

	if (*before && (u16)(skew - *before + DELAY) > DELAY + LEAP) {
		core->unheard |= paxos_member_bit(message->from);
		core->unheard_until = core->now + PAXOS_SILENCE_US;
		/* If that member had restarted or paused instead, it would have been silent. */
		core->leaps += core->peers[message->from].heard + PAXOS_SILENCE_US > core->now;
		/* The others may know more than this one. */
		core->witness_due = min(core->witness_due, core->now + PAXOS_PAUSE_US);
		paxos_wake(core, core->witness_due);
	} else if (*before && message->type != PAXOS_WITNESS) {
		return;
	}
	*before = skew;
}

/* Call this before a member's @message is handled. True: drop it. */
bool paxos_revert_suspected(struct paxos_core *core, const struct paxos_message *message)
{
	const struct paxos_peer *peer = &core->peers[message->from];
	const u64 bit = paxos_member_bit(message->from);

	if (paxos_message_asks(message->type) || message->type == PAXOS_WITNESS)
		revert_compare_clocks(core, message);
	if (!core->unheard && message->commit >= peer->commit)
		return false;
	if (core->now >= core->unheard_until)
		core->unheard = 0;
	if (core->now >= core->hurried_until) {
		core->hurried = 0;
		core->hurried_until = core->now + ASK_US;
	}
	if (message->type == PAXOS_WITNESS || message->type == PAXOS_WITNESS_REPLY) {
		core->unheard &= ~bit;
	} else if (!(core->hurried & bit) &&
		   (core->unheard & bit || message->commit < peer->commit)) {
		core->hurried |= bit;
		paxos_witness_ask(core, message->from);
	}
	return core->unheard & bit;
}
