// SPDX-License-Identifier: GPL-2.0
#include "internal.h"

/*
 * A follower that waits for a slot counts the votes itself, like a learner in
 * Lamport 2001, 2.3. README.md says why this is safe.
 *
 * A Vote names the sender's latest run of durable votes, so it replaces all
 * earlier ones. The leader's Vote is also a Commit. Members that wait for nothing
 * get no Votes, and hear of a commit with the next Accept.
 */
#define WATCH_US	1000000		/* between Waits for every slot */
#define WATCH_BEATS	35		/* how many heartbeats one of them lasts */

/* Is the slot after the commit chosen, by the votes that this follower knows of? */
bool paxos_tally_next(struct paxos_core *core, const struct paxos_entry *entry)
{
	u64 slot = core->commit + 1, votes = 0, rest;
	u8 id;

	if (core->role != PAXOS_FOLLOWER || !entry->value ||
	    entry->ballot != core->tally_ballot)
		return false;
	/* The leader should be the first to enter a new epoch. */
	if (entry->value->kind == PAXOS_CONFIG)
		return false;
	if (entry->flags & PAXOS_ENTRY_VOTED && paxos_record_durable(&entry->record))
		votes = paxos_member_bit(core->settings.self);
	paxos_for_each_member(id, rest, core->config.voters) {
		const struct paxos_run *run = &core->peers[id].voted;

		if (run->ballot == entry->ballot &&
		    run->first <= slot && slot <= run->last)
			votes |= paxos_member_bit(id);
	}
	if (!paxos_quorum_accept(&core->config, votes))
		return false;
	paxos_learner_chosen(core, slot);
	return true;
}

/* Can @to use votes of this member that it has not heard of? */
static bool lacks_votes(const struct paxos_core *core, u8 to)
{
	u8 leader = paxos_ballot_member(core->promised);

	if (!(paxos_member_bit(to) & core->reliable & core->config.voters &
	      ~core->voted_told))
		return false;
	if (core->voted.ballot != core->promised || core->voted.last <= core->commit)
		return false;
	/* A former leader's Vote would be taken for a Commit. */
	if (leader == core->settings.self)
		return core->role == PAXOS_LEADER;
	/* With a quorum of two, its own vote and the leader's are enough. */
	return core->config.q2 > 2 && to != leader;
}

static bool lacks_commit(const struct paxos_core *core, u8 to)
{
	const struct paxos_peer *peer = &core->peers[to];

	return core->role == PAXOS_LEADER &&
	       max(peer->told, peer->hurried) < core->commit;
}

static void tell(struct paxos_core *core, u8 to)
{
	struct paxos_message message = { .count = 0 };
	struct paxos_peer *peer = &core->peers[to];

	if (!paxos_reliable(core, to)) {
		peer->told = core->commit;
		paxos_message_send(core, to, PAXOS_COMMIT, core->ballot, &message);
		return;
	}
	if (core->voted.ballot == core->promised) {
		message.vote.first = core->voted.first;
		message.vote.last = core->voted.last;
	}
	message.vote.durable = paxos_witness_durable(core, to);
	core->voted_told |= paxos_member_bit(to);
	peer->hurried = core->commit;
	paxos_message_send(core, to, PAXOS_VOTE, core->promised, &message);
}

/* At the end of a call: tell those who wait what is new. */
void paxos_tally_send(struct paxos_core *core)
{
	u64 rest;
	u8 id;

	if (core->state != PAXOS_RUNNING)
		return;
	core->waiting &= paxos_config_members(&core->config);
	paxos_for_each_member(id, rest, core->waiting) {
		const struct paxos_peer *peer = &core->peers[id];

		if (lacks_votes(core, id) || lacks_commit(core, id))
			tell(core, id);
		if (peer->awaits <= core->commit &&
		    !(peer->watches && core->role == PAXOS_LEADER))
			core->waiting &= ~paxos_member_bit(id);
	}
}

enum paxos_drop paxos_tally_vote(struct paxos_core *core,
				 const struct paxos_message *message)
{
	struct paxos_run *run = &core->peers[message->from].voted;

	if (!paxos_config_votes(&core->config, message->from))
		return PAXOS_DROP_SENDER;
	paxos_core_heard(core, message->from, message->vote.durable);
	if (message->ballot > run->ballot ||
	    (message->ballot == run->ballot && message->vote.last > run->last)) {
		run->ballot = message->ballot;
		run->first = message->vote.first;
		run->last = message->vote.last;
		core->tally_last = max(core->tally_last, run->last);
	}
	if (paxos_from_leader(core, message))
		paxos_learner_commit(core, message);
	return PAXOS_DROP_NONE;
}

/* Tell the leader, who knows Wait, that this member waits for @slot; 0: for all. */
void paxos_tally_ask(struct paxos_core *core, u64 slot)
{
	struct paxos_message message = { .wait.slot = slot };

	paxos_message_send(core, core->leader, PAXOS_WAIT, core->ballot, &message);
}

enum paxos_drop paxos_tally_wait(struct paxos_core *core,
				 const struct paxos_message *message)
{
	struct paxos_peer *peer = &core->peers[message->from];

	if (core->role != PAXOS_LEADER)
		return PAXOS_DROP_NOT_LEADER;
	/* No flow repeats a Commit that was lost. */
	peer->told = min(peer->told, message->commit);
	if (!message->wait.slot)
		peer->watches = WATCH_BEATS;
	paxos_tally_await(core, message->from, message->wait.slot);
	paxos_leader_fill(core, message->wait.slot);
	return PAXOS_DROP_NONE;
}

void paxos_core_watch(struct paxos_core *core, u64 now)
{
	if (core->state != PAXOS_RUNNING || core->role != PAXOS_FOLLOWER ||
	    !core->leader || !paxos_reliable(core, core->leader))
		return;
	if (core->watch_ballot == core->ballot && now < core->watch_due)
		return;
	core->now = max(core->now, now);
	core->watch_ballot = core->ballot;
	core->watch_due = now + WATCH_US;
	paxos_tally_ask(core, 0);
}
