// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/* Deliver what is chosen, in order, and fetch what this member has missed. */

/* The value of @slot is chosen, and this member has it. */
void paxos_learner_chosen(struct paxos_core *core, u64 slot)
{
	struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

	entry->flags |= PAXOS_ENTRY_CHOSEN;
	paxos_observe(core, PAXOS_EVENT_CHOSEN, slot, entry->ballot);
}

/* The commit has moved. Does it reach the slots that others still hold? */
void paxos_learner_reached(struct paxos_core *core)
{
	if (!core->behind || core->commit + 1 < core->behind)
		return;
	core->behind = 0;
	core->fetch_retry = core->now;
}

/*
 * Listeners get a copy of each delivered value, and its proposer gets an
 * answer. So there may be much to do when a gap closes. This is less work than
 * sending the values to other members, so one call may deliver several bursts.
 * While restoring there is no limit, because nobody is told.
 */
#define DELIVERY_BURSTS	4ULL
#define DELIVERY_BYTES	1024	/* what a slot counts, besides its value */

static bool delivery_over(struct paxos_core *core, u64 bytes)
{
	if (core->state != PAXOS_RUNNING ||
	    bytes <= DELIVERY_BURSTS * core->settings.burst)
		return false;
	paxos_pause(core);
	return true;
}

/* Deliver what has become contiguous. If it is much, the next call goes on. */
void paxos_learner_advance(struct paxos_core *core)
{
	u64 before = core->commit;

	for (;;) {
		struct paxos_entry *entry =
			paxos_log_entry(&core->log, core->commit + 1);
		struct paxos_value *value;

		if (!entry)
			break;
		if (!(entry->flags & PAXOS_ENTRY_CHOSEN) &&
		    (core->tally_last <= core->commit || !paxos_tally_next(core, entry)))
			break;
		value = entry->value;
		if (core->delivered_bytes &&
		    delivery_over(core, core->delivered_bytes + value->len))
			break;
		core->delivered_bytes += value->len + DELIVERY_BYTES;
		/* A configuration ends the lead. */
		if (value->kind == PAXOS_CONFIG && core->untold)
			paxos_done_send(core);
		core->commit++;
		if (value->kind == PAXOS_CONFIG) {
			paxos_checksum_add(core, value, false);
			paxos_config_delivered(core, core->commit, value);
			core->ops->deliver(core, core->commit, NULL);
			paxos_forward_delivered(core, core->commit, value);
			continue;
		}
		if (!value->origin.member ||
		    !paxos_seen_add(&core->delivered[value->origin.member],
				    &value->origin)) {
			paxos_checksum_add(core, value, false);
			core->ops->deliver(core, core->commit, NULL);
			continue;
		}
		paxos_checksum_add(core, value, value->kind != PAXOS_NOOP);
		core->ops->deliver(core, core->commit,
				   value->kind == PAXOS_NOOP ? NULL : value);
		paxos_forward_delivered(core, core->commit, value);
	}
	if (core->commit == before)
		return;
	if (core->untold)
		paxos_done_send(core);
	paxos_learner_reached(core);

	/* This puts it after the records of all slots that it covers. */
	paxos_record_add(core, &core->commit_record, false);
	if (paxos_record_durable(&core->commit_record)) {
		core->commit_durable = core->commit;
	} else if (core->commit_flush == PAXOS_NEVER) {
		core->commit_flush = core->now + PAXOS_COMMIT_FLUSH_US;
		paxos_wake(core, core->commit_flush);
	}
	paxos_leader_committed(core);
	paxos_read_delivered(core);
}

/* Others have trimmed the slots below @held, and this member lacks some. */
void paxos_learner_behind(struct paxos_core *core, u64 held)
{
	if (held <= core->behind)
		return;
	core->behind = held;
	paxos_observe(core, PAXOS_EVENT_BEHIND, held, 0);
}

#define FETCH_SLOTS	512	/* that may be on their way through a flow */
#define FETCH_RETRIES	2	/* for ordinary loss: others may hold fewer slots */

/* The last of the missing slots after the commit, @last at most. */
static u64 gap_end(const struct paxos_core *core, u64 last)
{
	u64 slot = core->commit + 1;

	last = min(last, core->commit + FETCH_SLOTS);
	while (slot < last && !paxos_core_chosen(core, slot + 1))
		slot++;
	return slot;
}

/*
 * A member that is heard may not be reached: in an old epoch, or without a leader,
 * its address here may be outdated. So if @fetch remains unanswered, the other
 * members get it too, in turn.
 */
static void learner_ask_another(struct paxos_core *core, struct paxos_message *fetch)
{
	u8 other;

	if (core->fetch_first != fetch->fetch.first || core->fetch_from == core->leader) {
		core->fetch_retries = 0;
	} else if (core->fetch_retries < FETCH_RETRIES) {
		core->fetch_retries++;
	} else {
		other = paxos_config_turn(core);
		if (other && other != core->fetch_from)
			paxos_message_send(core, other, PAXOS_FETCH, core->ballot, fetch);
	}
}

/*
 * Ask for slots that are known to be chosen, but are missing here. Do not ask
 * for more than the log can hold: the answer would be dropped whole, each time.
 */
void paxos_learner_ask(struct paxos_core *core)
{
	struct paxos_message message = {
		.fetch.first = core->commit + 1,
		.fetch.last = min(core->commit_known,
				  core->commit + core->log.size),
	};

	if (core->commit_known <= core->commit || !core->fetch_from)
		return;
	/* The next slot is here, and will be delivered. */
	if (paxos_core_chosen(core, core->commit + 1))
		return;
	if (paxos_reliable(core, core->fetch_from) && !core->behind &&
	    core->fetch_first != message.fetch.first)
		core->fetch_retry = core->now;
	if (core->now >= core->fetch_retry) {
		if (paxos_reliable(core, core->fetch_from))
			message.fetch.last = gap_end(core, message.fetch.last);
		paxos_message_send(core, core->fetch_from, PAXOS_FETCH,
				   core->ballot, &message);
		learner_ask_another(core, &message);
		core->fetch_first = message.fetch.first;
		core->fetch_retry = core->now + (core->behind ?
			PAXOS_SILENCE_US :
			paxos_peer_timeout(&core->peers[core->fetch_from]));
	}
	paxos_wake(core, core->fetch_retry);
}

/* The disk may have made room for an answer that had none: ask again without a time-out. */
void paxos_learner_written(struct paxos_core *core)
{
	if (!core->fetch_refused)
		return;
	core->fetch_refused = false;
	core->fetch_retry = core->now;
	paxos_wake(core, core->now);
}

/* Follow the leader of @message, if it is a new one. */
static void learner_follow(struct paxos_core *core,
			   const struct paxos_message *message)
{
	core->leader_heard = core->now;
	paxos_wake(core, core->now + PAXOS_SILENCE_US);
	if (core->ballot == message->ballot && core->leader == message->from)
		return;
	paxos_step_down(core);
	core->ballot = message->ballot;
	core->leader = message->from;
	paxos_observe(core, PAXOS_EVENT_LEADER, 0, core->ballot);
	paxos_forward_pump(core);
}

/*
 * paxos_learner_commit - the leader says what is chosen, in Accept or Commit
 *
 * The leader means the values in its own log. This member knows that it has the
 * same value only if it accepted it in this very ballot; it fetches the others.
 */
enum paxos_drop paxos_learner_commit(struct paxos_core *core,
				     const struct paxos_message *message)
{
	u64 last = min(message->commit, core->log.last);
	u64 slot;

	if (paxos_ballot_member(message->ballot) != message->from)
		return PAXOS_DROP_SENDER;
	if (message->ballot < core->promised) {
		paxos_reject_send(core, message);
		return PAXOS_DROP_NONE;
	}
	if (message->ballot < core->ballot)
		return PAXOS_DROP_STALE;
	learner_follow(core, message);

	for (slot = core->commit + 1; slot <= last; slot++) {
		struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

		if (entry->value && entry->ballot == message->ballot &&
		    !(entry->flags & PAXOS_ENTRY_CHOSEN))
			paxos_learner_chosen(core, slot);
	}
	paxos_learner_advance(core);
	/* Answer, unless this delivered a configuration without the leader. */
	if (message->type == PAXOS_COMMIT && core->leader == message->from) {
		struct paxos_message answer = {
			.stamp = message->stamp,
			.accepted.durable =
				paxos_witness_durable(core, message->from),
		};

		paxos_message_send(core, message->from, PAXOS_ACCEPTED,
				   message->ballot, &answer);
	}
	core->commit_known = max(core->commit_known, message->commit);
	if (message->commit > core->commit) {
		core->fetch_from = message->from;
		paxos_learner_ask(core);
	}
	return PAXOS_DROP_NONE;
}

static bool chosen_takes(const struct paxos_core *core, u64 slot,
			 const struct paxos_entry *entry)
{
	return entry->flags & PAXOS_ENTRY_CHOSEN;
}

/* Send @to the chosen values of slots @first to @last, as many as fit. */
void paxos_learner_show(struct paxos_core *core, u8 to, u64 first, u64 last,
			u32 stamp)
{
	u64 slot = max(first, core->log.first);
	struct paxos_message message = {
		.stamp = stamp,
		.chosen.held = core->log.first,
		.items = core->items,
	};

	message.count = paxos_page(core, to, &slot, min(last, core->log.last),
				   chosen_takes);
	if (message.count || core->log.first > first)
		paxos_message_send(core, to, PAXOS_CHOSEN, core->ballot,
				   &message);
}

/*
 * Answer a Fetch through a flow, which can take many pages. Each page brings another
 * Fetch. If that asks for what is on its way, go on after the last page.
 */
static void learner_stream(struct paxos_core *core, const struct paxos_message *fetch)
{
	struct paxos_peer *peer = &core->peers[fetch->from];
	u64 slot = fetch->fetch.first, last = min(fetch->fetch.last, core->commit);
	u64 carried = paxos_carried(core, fetch->from, false, slot);
	struct paxos_message message = {
		.chosen.held = core->log.first,
		.items = core->items,
	};
	u32 i;

	if (carried == slot) {
		if (slot > peer->shown || last <= peer->shown ||
		    paxos_congested(core, fetch->from))
			return;
		slot = peer->shown + 1;
		carried = paxos_carried(core, fetch->from, false, slot);
	}
	last = min(last, carried - 1);
	while (slot <= last && core->burst < core->settings.burst) {
		message.count = paxos_page(core, fetch->from, &slot, last, chosen_takes);
		for (i = 0; i < message.count; i++)
			core->burst += paxos_wire_item_size(core->items[i].len);
		paxos_message_send(core, fetch->from, PAXOS_CHOSEN, core->ballot, &message);
		if (carried > peer->shown)
			peer->shown = slot - 1;
		if (paxos_congested(core, fetch->from))
			break;
	}
}

enum paxos_drop paxos_learner_fetch(struct paxos_core *core,
				    const struct paxos_message *message)
{
	/* A reader may need a slot that no Accept quorum has ever seen. */
	if (message->epoch == core->config.epoch)
		paxos_leader_fill(core, message->fetch.last);
	if (paxos_reliable(core, message->from) &&
	    message->fetch.first >= core->log.first && message->fetch.first <= core->commit)
		learner_stream(core, message);
	else
		paxos_learner_show(core, message->from, message->fetch.first,
				   message->fetch.last, message->stamp);
	return PAXOS_DROP_NONE;
}

/* Make a value for @item, which was chosen; NULL: it is here already. */
static enum paxos_drop learn_value(struct paxos_core *core,
				   const struct paxos_item *item, u32 spare,
				   struct paxos_value **value)
{
	struct paxos_entry *entry;
	enum paxos_drop drop;

	*value = NULL;
	if (item->slot <= core->commit)
		return PAXOS_DROP_NONE;
	drop = paxos_log_room(core, item->slot);
	if (drop)
		return drop;
	entry = paxos_log_entry(&core->log, item->slot);
	if (entry->value && paxos_value_is(entry->value, item))
		return PAXOS_DROP_NONE;
	if (entry->flags & PAXOS_ENTRY_CHOSEN)
		return PAXOS_DROP_CONFLICT;
	*value = paxos_value_new(core, item, spare);
	return *value ? PAXOS_DROP_NONE : PAXOS_DROP_NOMEM;
}

/* Like accept_check(): put all values into core->values, or none. */
static enum paxos_drop learn_check(struct paxos_core *core,
				   const struct paxos_message *message)
{
	enum paxos_drop drop = PAXOS_DROP_NONE;
	const u8 *at = message->body;
	u32 spare = 0;
	u32 i;

	for (i = 0; i < message->count; i++) {
		struct paxos_item item;

		at = paxos_wire_item(at, &item);
		if (!i)
			spare = paxos_value_spare(core, item.slot);
		drop = learn_value(core, &item, spare, &core->values[i]);
		if (drop)
			break;
	}
	if (drop)
		while (i--)
			if (core->values[i])
				paxos_value_put(core, core->values[i]);
	return drop;
}

/* Second half: @item is chosen, and @value is what learn_value() made. */
static void learn_item(struct paxos_core *core, const struct paxos_item *item,
		       struct paxos_value *value)
{
	struct paxos_entry *entry;

	if (item->slot <= core->commit)
		return;
	/* If the item has a higher ballot, this member's own ballot is over.
	 *
	 * It is also over if this member leads, and the slot is one that it has
	 * not proposed in yet, or in which it has proposed another value. Its
	 * phase 1 has shown everything that was chosen in lower ballots, so the
	 * item was chosen in a higher one. The item may still name a lower
	 * ballot: the one in which the member that sent it had accepted it. If
	 * this leader went on, its Commit would make its followers take its own
	 * value for the chosen one.
	 */
	core->seen = max(core->seen, item->ballot);
	if ((core->role != PAXOS_FOLLOWER && item->ballot > core->ballot) ||
	    (core->role == PAXOS_LEADER &&
	     (value || item->slot >= core->next_slot)))
		paxos_step_down(core);
	entry = paxos_log_entry(&core->log, item->slot);
	if (value) {
		/* This member had accepted another value, which lost. So it
		 * was in a lower ballot than the one that was chosen.
		 */
		paxos_entry_set(core, item->slot, value,
				max(entry->ballot, item->ballot));
		entry->flags &= ~PAXOS_ENTRY_VOTED;
		paxos_record_add(core, &entry->record, true);
	}
	if (!(entry->flags & PAXOS_ENTRY_CHOSEN))
		paxos_learner_chosen(core, item->slot);
}

enum paxos_drop paxos_learner_learn(struct paxos_core *core,
				    const struct paxos_message *message)
{
	const bool ended = paxos_forward_shown(core, message);
	const u8 *at = message->body;
	u64 before = core->commit;
	enum paxos_drop drop;
	u32 i;

	if (message->chosen.held > core->commit + 1) {
		/* There is a gap before the slots that the sender still has. */
		paxos_learner_behind(core, message->chosen.held);
		return PAXOS_DROP_NONE;
	}
	drop = learn_check(core, message);
	core->fetch_refused = drop == PAXOS_DROP_WINDOW || drop == PAXOS_DROP_NOMEM;
	if (drop)
		return ended ? PAXOS_DROP_NONE : drop;
	paxos_peer_answered(core, message, &core->peers[message->from].network);

	for (i = 0; i < message->count; i++) {
		struct paxos_item item;

		at = paxos_wire_item(at, &item);
		learn_item(core, &item, core->values[i]);
	}
	paxos_learner_advance(core);
	if (core->commit > before) {
		core->fetch_retry = core->now;
		/* Whoever answers first is asked for the next page. */
		if (core->fetch_from != core->leader &&
		    paxos_config_known(core) & paxos_member_bit(message->from))
			core->fetch_from = message->from;
	}
	paxos_learner_ask(core);
	return PAXOS_DROP_NONE;
}

/* Does @item, from another log, agree with what is chosen here? */
static bool learn_agrees(const struct paxos_core *core,
			 const struct paxos_item *item)
{
	struct paxos_entry *entry = paxos_log_entry(&core->log, item->slot);

	return !entry || paxos_value_is(entry->value, item);
}

int paxos_core_learn(struct paxos_core *core, const struct paxos_item *item,
		     u64 now)
{
	struct paxos_value *value;
	enum paxos_drop drop;

	if (core->state != PAXOS_RUNNING)
		return -EUNATCH;
	if (!paxos_item_valid(item) || !item->slot || !item->ballot)
		return -EINVAL;
	core->now = max(core->now, now);
	if (item->slot <= core->commit)
		return learn_agrees(core, item) ? 0 : -EEXIST;
	if (item->slot > core->commit + 1)
		return -ERANGE;
	drop = learn_value(core, item, 0, &value);
	if (drop) {
		/* If there was no room, the disk may have to make some. */
		paxos_call_refused(core);
		return drop == PAXOS_DROP_CONFLICT ? -EEXIST : -EAGAIN;
	}
	learn_item(core, item, value);
	paxos_learner_advance(core);
	paxos_learner_ask(core);
	paxos_call_end(core);
	return 0;
}

void paxos_learner_tick(struct paxos_core *core)
{
	if (core->leader && core->leader != core->settings.self) {
		if (core->leader_heard + PAXOS_SILENCE_US <= core->now) {
			core->leader = 0;
			paxos_observe(core, PAXOS_EVENT_LEADER, 0, 0);
		} else {
			paxos_wake(core, core->leader_heard + PAXOS_SILENCE_US);
		}
	}
	paxos_learner_advance(core);
	paxos_learner_ask(core);
	if (core->commit_flush <= core->now) {
		core->commit_flush = PAXOS_NEVER;
		core->urgent |= !paxos_record_durable(&core->commit_record);
	}
	paxos_wake(core, core->commit_flush);
}
