// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/*
 * The acceptor: Lamport 2001, "Paxos Made Simple", 2.2. Promises and accepted
 * values are recorded separately, and are on the disk before any other member
 * hears of them.
 */

/* The other side of P1a: tell a proposer which ballot it must beat. */
void paxos_reject_send(struct paxos_core *core,
		       const struct paxos_message *about)
{
	struct paxos_message message = {
		.stamp = about->stamp,
		.reject.promised = core->promised,
		.reject.held = core->log.first,
	};

	paxos_message_send(core, about->from, PAXOS_REJECT, about->ballot,
			   &message);
}

/* Promise @ballot. Stop if this member leads or campaigns in a lower one. */
void paxos_acceptor_promise(struct paxos_core *core, u64 ballot)
{
	core->promised = ballot;
	core->accept_stamp = 0;
	core->seen = max(core->seen, ballot);
	if (core->role != PAXOS_FOLLOWER && core->ballot < ballot)
		paxos_step_down(core);
	paxos_record_add(core, &core->promise_record, true);
	paxos_observe(core, PAXOS_EVENT_PROMISED, 0, ballot);
}

/*
 * Which entries a Promise shows. Those of the candidate's own ballot come from
 * its phase 2, and might not be durable yet. By then it needs no more promises.
 */
static bool promise_takes(const struct paxos_core *core, u64 slot,
			  const struct paxos_entry *entry)
{
	return entry->ballot < core->prepare_ballot;
}

/* Send one page of a Promise, which core->prepare_* describes. */
static void promise_send(struct paxos_core *core)
{
	u64 slot = max(core->prepare_first, core->log.first);
	u32 count = paxos_page(core, core->prepare_from, &slot, core->log.last,
			       promise_takes);
	struct paxos_message message = {
		.stamp = core->prepare_stamp,
		.promise.first = core->prepare_first,
		.promise.next = slot <= core->log.last ? slot : 0,
		.promise.held = core->log.first,
		.count = count,
		.items = core->items,
	};

	paxos_message_send(core, core->prepare_from, PAXOS_PROMISE,
			   core->prepare_ballot, &message);
}

enum paxos_drop paxos_acceptor_prepare(struct paxos_core *core,
				       const struct paxos_message *message)
{
	if (paxos_ballot_member(message->ballot) != message->from ||
	    !paxos_config_votes(&core->config, message->from) ||
	    !paxos_config_votes(&core->config, core->settings.self))
		return PAXOS_DROP_SENDER;
	if (!core->vouched)
		return PAXOS_DROP_UNVOUCHED;
	if (message->ballot < core->promised) {
		paxos_reject_send(core, message);
		return PAXOS_DROP_NONE;
	}

	/* 2.2, P1b: "it responds with a promise not to accept any more
	 * proposals numbered less than n".
	 */
	if (message->ballot > core->promised)
		paxos_acceptor_promise(core, message->ballot);
	core->prepare_ballot = message->ballot;
	core->prepare_first = message->prepare.first;
	core->prepare_stamp = message->stamp;
	core->prepare_from = message->from;
	if (paxos_record_durable(&core->promise_record)) {
		promise_send(core);
		core->prepare_ballot = 0;
	}
	return PAXOS_DROP_NONE;
}

/* The promise is on the disk: tell the member that it was made to. */
void paxos_acceptor_promised(struct paxos_core *core)
{
	if (core->role == PAXOS_CANDIDATE && core->ballot == core->promised) {
		paxos_candidate_start(core);
	} else if (core->prepare_ballot &&
		   core->prepare_ballot == core->promised) {
		promise_send(core);
		core->prepare_ballot = 0;
	}
}

/* Send the votes in core->ranges, or count them if this member leads. */
void paxos_acceptor_flush(struct paxos_core *core)
{
	u8 leader = paxos_ballot_member(core->ranges_ballot);
	u32 count = core->n_ranges;
	u32 i;

	core->n_ranges = 0;
	if (!count)
		return;
	if (leader != core->settings.self) {
		struct paxos_message message = {
			.stamp = core->accept_stamp,
			.accepted.durable = paxos_witness_durable(core, leader),
			.count = count,
			.ranges = core->ranges,
		};

		paxos_message_send(core, leader, PAXOS_ACCEPTED,
				   core->ranges_ballot, &message);
		core->accept_stamp = 0;
	} else if (core->role == PAXOS_LEADER &&
		   core->ballot == core->ranges_ballot) {
		for (i = 0; i < count; i++)
			paxos_leader_voted(core, leader, core->ranges[i].first,
					   core->ranges[i].first +
					   core->ranges[i].count - 1);
		paxos_learner_advance(core);
	}
}

/* Would one more range make the Accepted too large for the leader's path? */
static bool accepted_full(const struct paxos_core *core)
{
	u8 leader = paxos_ballot_member(core->ranges_ballot);
	size_t size = paxos_wire_front(PAXOS_ACCEPTED) +
		      (core->n_ranges + 1) * sizeof(struct paxos_wire_range);

	return core->n_ranges == PAXOS_RANGES_MAX ||
	       size > paxos_core_payload(core, leader);
}

/* A vote for @slot in @ballot is durable: add it to those to be sent. */
void paxos_acceptor_voted(struct paxos_core *core, u64 slot, u64 ballot)
{
	struct paxos_range *range = &core->ranges[core->n_ranges];

	paxos_tally_voted(core, slot, ballot);
	if (core->n_ranges && core->ranges_ballot == ballot &&
	    range[-1].first + range[-1].count == slot) {
		range[-1].count++;
		return;
	}
	if (core->n_ranges &&
	    (core->ranges_ballot != ballot || accepted_full(core))) {
		paxos_acceptor_flush(core);
		range = core->ranges;
	}
	core->ranges_ballot = ballot;
	range->first = slot;
	range->count = 1;
	core->n_ranges++;
}

/* Did this member vote for another value in the ballot of @item? Then its leader was reverted. */
static bool accept_differs(const struct paxos_core *core, const struct paxos_item *item)
{
	const struct paxos_entry *entry = paxos_log_entry(&core->log, item->slot);

	return entry && entry->ballot == item->ballot && entry->flags & PAXOS_ENTRY_VOTED &&
	       !paxos_value_is(entry->value, item);
}

/*
 * First half of an Accept: check whether all of it can be done, and put the
 * values that it needs into core->values, and its first slot into *@first. A
 * failure leaves nothing changed.
 */
static enum paxos_drop accept_check(struct paxos_core *core,
				    const struct paxos_message *message,
				    u64 *first)
{
	enum paxos_drop drop = PAXOS_DROP_NONE;
	const u8 *at = message->body;
	u32 spare = 0;
	u32 i;

	for (i = 0; i < message->count; i++) {
		struct paxos_entry *entry;
		struct paxos_item item;

		at = paxos_wire_item(at, &item);
		if (!i) {
			*first = item.slot;
			spare = paxos_value_spare(core, item.slot);
		}
		core->values[i] = NULL;
		if (item.slot <= core->commit && accept_differs(core, &item)) {
			/* The value that it has forgotten will stop it. */
			paxos_learner_show(core, message->from, item.slot, item.slot,
					   message->stamp);
			drop = PAXOS_DROP_CONFLICT;
			break;
		}
		if (item.slot <= core->commit)
			continue;
		drop = paxos_log_room(core, item.slot);
		if (drop)
			break;
		entry = paxos_log_entry(&core->log, item.slot);
		if (entry->value && paxos_value_is(entry->value, &item)) {
			if (entry->flags & PAXOS_ENTRY_CHOSEN)
				continue;
			core->values[i] = paxos_value_get(entry->value);
			continue;
		}
		if (entry->flags & PAXOS_ENTRY_CHOSEN ||
		    (entry->value && entry->ballot == message->ballot)) {
			drop = PAXOS_DROP_CONFLICT;
			break;
		}
		core->values[i] = paxos_value_new(core, &item, spare);
		if (!core->values[i]) {
			drop = PAXOS_DROP_NOMEM;
			break;
		}
	}
	if (drop)
		while (i--)
			if (core->values[i])
				paxos_value_put(core, core->values[i]);
	return drop;
}

/*
 * @slot is known to be chosen, so it cannot change any more. If this member
 * voted for it in @ballot, it repeats the vote. Otherwise the leader does not
 * know that the slot is chosen: it will be told, from *@show on.
 */
static void accept_known(struct paxos_core *core, u64 slot, u64 ballot,
			 u64 *show)
{
	struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

	if (entry && entry->ballot == ballot &&
	    entry->flags & PAXOS_ENTRY_VOTED) {
		if (paxos_record_durable(&entry->record))
			paxos_acceptor_voted(core, slot, ballot);
	} else if (!*show) {
		*show = slot;
	}
}

enum paxos_drop paxos_acceptor_accept(struct paxos_core *core,
				      const struct paxos_message *message)
{
	enum paxos_drop drop;
	bool stamped = !core->accept_stamp;
	bool waits = false;
	u64 show = 0;
	u64 slot = 0;
	u32 i;

	if (paxos_ballot_member(message->ballot) != message->from ||
	    !paxos_config_votes(&core->config, core->settings.self))
		return PAXOS_DROP_SENDER;
	if (!core->vouched)
		return PAXOS_DROP_UNVOUCHED;
	if (message->ballot < core->promised) {
		paxos_reject_send(core, message);
		return PAXOS_DROP_NONE;
	}
	drop = accept_check(core, message, &slot);
	if (drop)
		return drop;

	/* Accepting raises the promise as well (van Renesse, Altinbuken 2015,
	 * 2.2). Otherwise a later Prepare with a lower ballot would get a
	 * promise.
	 */
	if (message->ballot > core->promised)
		paxos_acceptor_promise(core, message->ballot);
	if (stamped)
		core->accept_stamp = message->stamp;

	/* The slots of an Accept follow one another. Its items must not be read
	 * again: ops->send() may have put the answer in their place.
	 */
	for (i = 0; i < message->count; i++, slot++) {
		struct paxos_entry *entry;

		if (!core->values[i]) {	/* it is known to be chosen */
			accept_known(core, slot, message->ballot, &show);
			continue;
		}
		entry = paxos_log_entry(&core->log, slot);
		if (entry->value && entry->ballot == message->ballot &&
		    entry->flags & PAXOS_ENTRY_VOTED) {
			paxos_value_put(core, core->values[i]);
		} else {
			paxos_entry_set(core, slot, core->values[i],
					message->ballot);
			entry->flags |= PAXOS_ENTRY_VOTED;
			paxos_record_add(core, &entry->record, true);
			paxos_observe(core, PAXOS_EVENT_ACCEPTED, slot,
				      message->ballot);
			if (entry->value->origin.member != message->from)
				paxos_forward_accepted(core, slot, &entry->value->origin);
		}
		if (paxos_record_durable(&entry->record))
			paxos_acceptor_voted(core, slot, message->ballot);
		else
			waits = true;
	}
	paxos_acceptor_flush(core);
	/* No vote of it waits for the disk: nobody needs its stamp later. */
	if (stamped && !waits)
		core->accept_stamp = 0;
	if (show && slot - 1 > message->commit)
		paxos_learner_show(core, message->from, show, slot - 1,
				   message->stamp);
	core->tally_ballot = message->ballot;
	/* If the ballot is below the leader's, only the vote counts. */
	paxos_learner_commit(core, message);
	return PAXOS_DROP_NONE;
}
