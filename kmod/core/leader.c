// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/* The leader: phase 2, for as long as nobody has a higher ballot. */

static u64 leader_others(const struct paxos_core *core)
{
	return (core->config.voters | core->config.learners) &
	       ~paxos_member_bit(core->settings.self);
}

/* Stop leading or campaigning; forget what was found for open slots. */
void paxos_step_down(struct paxos_core *core)
{
	u64 rest;
	u64 slot;
	u8 id;

	if (core->role == PAXOS_CANDIDATE)
		for (slot = core->commit + 1; slot <= core->prepared; slot++)
			paxos_entry_found(core,
					  paxos_log_entry(&core->log, slot),
					  NULL, 0);
	if (core->role != PAXOS_FOLLOWER) {
		paxos_for_each_member(id, rest, leader_others(core)) {
			core->peers[id].deadline = PAXOS_NEVER;
			core->peers[id].retries = 0;
		}
		if (core->leader == core->settings.self) {
			core->leader = 0;
			paxos_observe(core, PAXOS_EVENT_LEADER, 0, 0);
		}
	}
	core->role = PAXOS_FOLLOWER;
	core->yield_to = 0;
	core->barrier = 0;
	paxos_backlog_clear(core);
	paxos_queries_end(core);
}

/* Somebody has promised a higher ballot (P1a): the next campaign beats it. */
enum paxos_drop paxos_reject(struct paxos_core *core,
			     const struct paxos_message *message)
{
	core->seen = max(core->seen, message->reject.promised);
	if (core->role == PAXOS_FOLLOWER || message->ballot != core->ballot)
		return PAXOS_DROP_STALE;
	paxos_step_down(core);
	return PAXOS_DROP_NONE;
}

/* Propose @value for @slot in this ballot; takes over the reference. */
static void leader_propose(struct paxos_core *core, u64 slot,
			   struct paxos_value *value)
{
	struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

	paxos_entry_set(core, slot, value, core->ballot);
	entry->flags |= PAXOS_ENTRY_VOTED;
	if (paxos_config_next(core, value))
		core->barrier = slot;
	if (value->origin.member) {
		paxos_seen_add(&core->proposed[value->origin.member],
			       &value->origin);
		if (value->origin.member == core->settings.self)
			paxos_forward_adopt(core, value);
		else
			paxos_tally_await(core, value->origin.member, slot);
	}
	paxos_record_add(core, &entry->record, true);
	paxos_observe(core, PAXOS_EVENT_ACCEPTED, slot, core->ballot);
	core->next_slot = slot + 1;
	/* A leader is an acceptor, too: its vote counts when it is durable. */
	if (paxos_record_durable(&entry->record)) {
		paxos_tally_voted(core, slot, core->ballot);
		paxos_leader_voted(core, core->settings.self, slot, slot);
	}
}

/*
 * paxos_leader_start - a quorum has promised
 *
 * 2.2, P2c: for each open slot, propose the value with the highest ballot that
 * was found. Where nothing was found, nothing can have been chosen, and a no-op
 * fills the gap.
 */
void paxos_leader_start(struct paxos_core *core)
{
	u64 rest;
	u64 slot;
	u8 id;

	core->role = PAXOS_LEADER;
	core->leader = core->settings.self;
	core->leader_heard = core->now;
	core->quorum = true;
	core->next_slot = core->commit + 1;
	core->barrier = 0;
	memset(core->proposed, 0, sizeof(core->proposed));
	paxos_for_each_member(id, rest, leader_others(core)) {
		struct paxos_peer *peer = &core->peers[id];

		peer->next = core->commit + 1;
		peer->acked = core->commit;
		peer->told = 0;
		peer->hurried = 0;
		peer->retries = 0;
		peer->deadline = PAXOS_NEVER;
	}
	paxos_observe(core, PAXOS_EVENT_LEADER, 0, core->ballot);

	/* Slots that it learnt as a candidate may lie after a gap. */
	core->prepared = max(core->prepared, core->log.last);
	for (slot = core->commit + 1; slot <= core->prepared; slot++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, slot);
		struct paxos_value *value = entry->value;

		/* P2: every higher ballot proposes the value that is chosen. */
		if (!(entry->flags & PAXOS_ENTRY_CHOSEN) &&
		    entry->found && entry->found_ballot > entry->ballot)
			value = entry->found;
		/* After a configuration, the new epoch decides: see barrier. */
		if (core->barrier) {
			paxos_entry_found(core, entry, NULL, 0);
			continue;
		}
		value = paxos_value_get(value ? value : &core->noop);
		paxos_entry_found(core, entry, NULL, 0);
		leader_propose(core, slot, value);
	}
	core->beat = core->now;
	core->flush = core->now;
	paxos_wake(core, core->now);
}

/*
 * paxos_leader_propose - put @value into the next slot
 *
 * Takes over the reference, unless it returns a reason why not. WINDOW: the
 * window or the log is full, a configuration that would hold for the slot is not
 * chosen yet, or the lead is being handed over. The end of the call sends what
 * was proposed.
 */
enum paxos_drop paxos_leader_propose(struct paxos_core *core,
				     struct paxos_value *value)
{
	enum paxos_drop drop;

	if (core->yield_to || core->barrier ||
	    core->next_slot - core->commit > core->settings.window)
		return PAXOS_DROP_WINDOW;
	drop = paxos_log_room(core, core->next_slot);
	if (!drop)
		leader_propose(core, core->next_slot, value);
	return drop;
}

/*
 * A reader needs the slots up to @last to be chosen, and only the leader can
 * fill them. Nobody can have voted further above the commit than the largest
 * window, so a higher @last is ignored.
 */
void paxos_leader_fill(struct paxos_core *core, u64 last)
{
	if (core->role != PAXOS_LEADER ||
	    last > core->commit + PAXOS_WINDOW_MAX)
		return;
	while (core->next_slot <= last)
		if (paxos_leader_propose(core, paxos_value_get(&core->noop))) {
			paxos_value_put(core, &core->noop);
			break;
		}
}

static bool accept_takes(const struct paxos_core *core, u64 slot,
			 const struct paxos_entry *entry)
{
	return true;
}

/* Set the time by which slots up to @due should have been answered. */
static void deadline_arm(struct paxos_core *core, struct paxos_peer *peer,
			 u64 due)
{
	if (core->commit >= due)
		return;
	peer->due = due;
	peer->deadline = core->now + paxos_peer_timeout(peer);
	paxos_wake(core, peer->deadline);
}

/* Send @to the first @count of core->items. */
static void accept_items(struct paxos_core *core, u8 to, u32 count, bool more)
{
	struct paxos_message message = {
		.stamp = more ? PAXOS_STAMP_MORE : 0,
		.count = count,
		.items = core->items,
	};
	u32 i;

	for (i = 0; i < count; i++)
		core->burst += paxos_wire_item_size(core->items[i].len);
	paxos_message_send(core, to, PAXOS_ACCEPT, core->ballot, &message);
	core->peers[to].told = core->commit;
}

/* Slots @first to @next - 1, the @count of them in core->items. @expect: who was told of more. */
struct batch {
	u64 expect;
	u64 first;
	u64 next;
	u32 payload;
	u32 count;
};

/* Collect the slots from *@slot on for @to, unless @batch has the same. */
static u32 batch_collect(struct paxos_core *core, u8 to, u64 *slot,
			 struct batch *batch)
{
	u32 payload = paxos_core_payload(core, to);

	if (batch->first != *slot || batch->payload != payload) {
		batch->first = *slot;
		batch->payload = payload;
		batch->count = paxos_page(core, to, slot, core->next_slot - 1,
					  accept_takes);
		batch->next = *slot;
	}
	*slot = batch->next;
	return batch->count;
}

/*
 * May a batch that is not full wait any longer? Not for the votes, if they need a disk
 * write. A peer that answers slowly gets larger batches, since it may be short of CPU.
 */
static bool batch_lingers(struct paxos_core *core, struct paxos_peer *peer)
{
	if (core->settings.durability == PAXOS_MEMORY)
		return true;
	if (!peer->linger)
		peer->linger = core->now + max(peer->response.smoothed / 4, PAXOS_LINGER_US);
	if (peer->linger <= core->now)
		return false;
	core->linger = min(core->linger, peer->linger);
	return true;
}

/* Send @to one batch that it was not sent yet. Is there another one? */
static bool accept_send(struct paxos_core *core, u8 to, struct batch *batch)
{
	struct paxos_peer *peer = &core->peers[to];
	u64 open, slot, first;
	bool blocked, more;
	u32 count;

	if (peer->next >= core->next_slot)
		return false;
	/* A peer that keeps up also gets what others have chosen meanwhile. */
	blocked = peer->retries || paxos_congested(core, to);
	if (blocked || !paxos_reliable(core, to) || peer->next < core->log.first)
		peer->next = max(peer->next, core->commit + 1);
	if (blocked || peer->next >= core->next_slot)
		return false;
	open = max(peer->acked, core->commit) + 1;
	first = peer->next;
	slot = first;
	count = batch_collect(core, to, &slot, batch);
	/* If many answers are still due, wait for the batch to fill. */
	if (first >= open + PAXOS_PIPELINE + peer->transit / PAXOS_PIPELINE_US &&
	    slot == core->next_slot && count < PAXOS_ITEMS_MAX &&
	    !(batch->expect & paxos_member_bit(to)) && batch_lingers(core, peer))
		return false;
	peer->linger = 0;
	more = count > 1 && slot < core->next_slot && paxos_batching(core, to);
	if (more)
		batch->expect |= paxos_member_bit(to);
	accept_items(core, to, count, more);
	peer->next = slot;
	if (peer->deadline == PAXOS_NEVER)
		deadline_arm(core, peer, slot - 1);
	return slot < core->next_slot;
}

/* Send to the voters in turn, so that a burst has something for each. */
void paxos_leader_send(struct paxos_core *core)
{
	u64 more = leader_others(core) & core->config.voters;
	struct batch batch = { .first = 0 };
	u64 rest;
	u8 id;

	if (core->role != PAXOS_LEADER)
		return;
	while (more && !paxos_burst_over(core))
		paxos_for_each_member(id, rest, more)
			if (!accept_send(core, id, &batch))
				more &= ~paxos_member_bit(id);
}

void paxos_core_send(struct paxos_core *core, u64 now)
{
	core->now = max(core->now, now);
	core->linger = PAXOS_NEVER;
	if (core->state != PAXOS_RUNNING)
		return;
	paxos_forward_pump(core);
	paxos_call_end(core);
}

static bool lacks_vote(const struct paxos_core *core, u64 slot,
		       const struct paxos_entry *entry, u8 id)
{
	return entry && entry->value && !(entry->flags & PAXOS_ENTRY_CHOSEN) &&
	       !(entry->votes & paxos_member_bit(id));
}

/* The peer has not answered in time: send again what it did not vote for. */
void paxos_leader_resend(struct paxos_core *core, u8 to)
{
	struct paxos_peer *peer = &core->peers[to];
	u64 first = core->commit + 1;
	u64 last;
	u32 count;

	while (first < peer->next &&
	       !lacks_vote(core, first, paxos_log_entry(&core->log, first), to))
		first++;
	if (first > peer->due) {
		/* All slots that were due were answered. The later ones were
		 * sent after them, and get a new deadline.
		 */
		peer->retries = 0;
		deadline_arm(core, peer, peer->next - 1);
		return;
	}
	if (paxos_carried(core, to, false, first) == first) {
		deadline_arm(core, peer, peer->due);
		return;
	}
	for (last = first; last < peer->due; last++)
		if (!lacks_vote(core, last + 1,
				paxos_log_entry(&core->log, last + 1), to))
			break;
	peer->doubt |= !paxos_reliable(core, to);
	count = paxos_page(core, to, &first, last, accept_takes);
	accept_items(core, to, count, false);
	peer->resent = (u32)core->now | 1;
	if (peer->retries < 255)
		peer->retries++;
	deadline_arm(core, peer, peer->next - 1);
}

/*
 * @to has answered what was sent again. That was sent after everything else, so
 * the votes that are still missing will not come. A full queue drops many Accepts
 * in a row: send a burst of them now, instead of one after each time-out.
 */
static void leader_repair(struct paxos_core *core, u8 to)
{
	u64 slot = core->commit + 1;
	const u64 end = min(core->peers[to].next, paxos_carried(core, to, false, slot));
	u64 run;

	while (slot < end) {
		for (run = slot; run < end; run++)
			if (!lacks_vote(core, run, paxos_log_entry(&core->log, run), to))
				break;
		while (slot < run) {
			if (core->burst >= core->settings.burst)
				return;
			accept_items(core, to,
				     paxos_page(core, to, &slot, run - 1, accept_takes), false);
		}
		slot++;
	}
}

/* @from has durably accepted slots @first to @last in this ballot. */
void paxos_leader_voted(struct paxos_core *core, u8 from, u64 first, u64 last)
{
	u64 slot;

	first = max(first, core->commit + 1);
	last = min(last, core->next_slot - 1);
	for (slot = first; slot <= last; slot++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

		/* This is a set, so a vote that comes twice is one vote. */
		entry->votes |= paxos_member_bit(from);
		if (!(entry->flags & PAXOS_ENTRY_CHOSEN) &&
		    paxos_quorum_accept(&core->config, entry->votes))
			paxos_learner_chosen(core, slot);
	}
}

enum paxos_drop paxos_leader_accepted(struct paxos_core *core,
				      const struct paxos_message *message)
{
	struct paxos_peer *peer = &core->peers[message->from];
	u64 open = core->next_slot - 1 - core->commit;
	const u8 *at = message->body;
	u32 i;

	if (core->role != PAXOS_LEADER || message->ballot != core->ballot)
		return PAXOS_DROP_STALE;
	paxos_core_heard(core, message->from, message->accepted.durable);
	if (!message->count) {
		paxos_peer_answered(core, message, &peer->network);
		paxos_yield_answered(core, message->from);
		return PAXOS_DROP_NONE;
	}
	if (!paxos_config_votes(&core->config, message->from))
		return PAXOS_DROP_SENDER;

	paxos_peer_answered(core, message, &peer->response);
	for (i = 0; i < message->count; i++) {
		struct paxos_range range;
		u64 first, last;

		at = paxos_wire_range(at, &range);
		first = max(range.first, core->commit + 1);
		last = min(range.first + range.count - 1, core->next_slot - 1);
		/* Ranges do not overlap, unless the sender lies. */
		if (last >= first) {
			if (last - first >= open)
				break;
			open -= last - first + 1;
		}
		paxos_leader_voted(core, message->from, first, last);
		peer->acked = max(peer->acked, last);
	}
	if (peer->retries && message->stamp == peer->resent)
		leader_repair(core, message->from);
	peer->retries = 0;
	paxos_learner_advance(core);
	/* The last answer alone does not count: an older Accept may be lost. */
	if (core->commit + 1 >= peer->next)
		peer->deadline = PAXOS_NEVER;
	paxos_yield_answered(core, message->from);
	return PAXOS_DROP_NONE;
}

/* There is a new commit: tell the others soon, unless an Accept does. */
void paxos_leader_committed(struct paxos_core *core)
{
	if (core->role != PAXOS_LEADER || core->flush != PAXOS_NEVER)
		return;
	core->flush = core->now + PAXOS_COMMIT_DELAY_US;
	paxos_wake(core, core->flush);
}

static void check_voters(struct paxos_core *core)
{
	bool quorum = paxos_quorum_accept(&core->config,
					  paxos_core_up(core, core->now));

	if (quorum == core->quorum)
		return;
	core->quorum = quorum;
	paxos_observe(core, quorum ? PAXOS_EVENT_QUORUM_REGAINED :
				     PAXOS_EVENT_QUORUM_LOST, 0, core->ballot);
}

/* Send Commits by themselves: if no Accept has told it, and as heartbeats. */
void paxos_leader_tick(struct paxos_core *core)
{
	bool beat = core->beat <= core->now;
	u64 rest;
	u8 id;

	if (beat || core->flush <= core->now) {
		paxos_for_each_member(id, rest, leader_others(core)) {
			struct paxos_message message = { .count = 0 };
			struct paxos_peer *peer = &core->peers[id];

			if (beat && peer->watches)
				peer->watches--;
			if (!beat && peer->told >= core->commit)
				continue;
			paxos_message_send(core, id, PAXOS_COMMIT,
					   core->ballot, &message);
			peer->told = core->commit;
		}
		core->flush = PAXOS_NEVER;
	}
	if (beat) {
		if (core->now - core->leader_heard >= PAXOS_HEARTBEAT_US)
			check_voters(core);
		core->beat = core->now + PAXOS_HEARTBEAT_US;
	}
	paxos_wake(core, core->flush);
	paxos_wake(core, core->beat);
	paxos_yield_tick(core);
}
