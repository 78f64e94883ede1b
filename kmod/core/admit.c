// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/* When the leader gives a proposal a slot. Those of followers wait in backlog.c until then. */

/*
 * May a large value get a slot? Everything after it, keeps included, must wait
 * until a quorum has it. So it needs a quorum whose flows can take more.
 */
bool paxos_flows_admit(struct paxos_core *core)
{
	if (!core->reliable)
		return true;
	if (core->congested &&
	    !paxos_quorum_accept(&core->config, ~core->congested &
				 paxos_core_up(core, core->now))) {
		paxos_pause(core);
		return false;
	}
	return !paxos_burst_over(core);
}

/*
 * The last 64th of the window is for @vital values, and the one before also for a value that
 * is @alone: its member waits for no other slot. Vital values also have the last 64th of the
 * log, which fills while this member's disk lags.
 */
bool paxos_window_admits(struct paxos_core *core, bool vital, bool alone)
{
	const u32 window = core->settings.window, log = core->log.size;

	if (vital)
		return true;
	if (core->next_slot - core->commit > window - window / 64 * (alone ? 1 : 2))
		return false;
	if (core->next_slot - core->commit_durable <= log - log / 64)
		return true;
	core->urgent = true;
	return false;
}

/*
 * Each follower may have one large value under way, however greedy others are. If it has
 * @more, they wait for the disks like everybody's.
 */
static bool forwarded_admits(struct paxos_core *core, u8 from, bool more)
{
	if (core->peers[from].large <= core->commit)
		return !more || paxos_bulk_admits(core);
	return paxos_bulk_admits(core) && paxos_flows_admit(core);
}

/* As paxos_leader_propose(), for a follower's @value. */
static enum paxos_drop forwarded_propose(struct paxos_core *core, struct paxos_value *value,
					 bool vital)
{
	struct paxos_peer *peer = &core->peers[value->origin.member];
	enum paxos_drop drop;

	if (!paxos_window_admits(core, vital, peer->awaits <= core->commit))
		return PAXOS_DROP_WINDOW;
	drop = paxos_leader_propose(core, value);
	if (!drop && value->len > PAXOS_SMALL) {
		peer->large = core->next_slot - 1;
		paxos_bulk_add(core, value->len);
	}
	return drop;
}

#define LARGE_EVERY	16	/* slots, while small values of the same member wait */

/* Give a slot to a value in the backlog of @id. False: there is none, or it must wait. */
bool paxos_forwarded_next(struct paxos_core *core, u8 id)
{
	struct paxos_value *value = paxos_backlog_first(core, id, false);
	struct paxos_value *large = paxos_backlog_first(core, id, true);

	if (large && (!value || core->next_slot > core->peers[id].large + LARGE_EVERY) &&
	    forwarded_admits(core, id, large->next))
		value = large;
	if (!value || forwarded_propose(core, value, false))
		return false;
	paxos_backlog_take(core, value);
	if (value->len > PAXOS_SMALL && core->reliable)
		paxos_leader_send(core);
	return true;
}

/* This leader has a forwarded value already. The sender may have missed its commit. */
static void forward_again(struct paxos_core *core, u8 from)
{
	struct paxos_message message = { .count = 0 };

	/* With a backlog, more Accepts will follow. */
	if (!(core->queued & paxos_member_bit(from)))
		paxos_message_send(core, from, PAXOS_COMMIT, core->ballot, &message);
}

/* Give a follower's @value a slot, or let it wait for one. */
static enum paxos_drop forwarded_take(struct paxos_core *core, struct paxos_value *value,
				      bool vital)
{
	enum paxos_drop drop = PAXOS_DROP_WINDOW;
	const bool large = value->len > PAXOS_SMALL;
	const u8 from = value->origin.member;

	if (vital || (!paxos_backlog_first(core, from, large) &&
		      (!large || forwarded_admits(core, from, false))))
		drop = forwarded_propose(core, value, vital);
	if (drop != PAXOS_DROP_WINDOW || core->barrier || core->yield_to ||
	    !paxos_backlog_add(core, value, vital))
		return drop;
	paxos_seen_add(&core->proposed[from], &value->origin);
	return PAXOS_DROP_NONE;
}

static enum paxos_drop forwarded_item(struct paxos_core *core, const struct paxos_item *item,
				      bool vital)
{
	const u8 from = item->origin.member;
	struct paxos_value *value;
	enum paxos_drop drop;

	if (paxos_seen_has(&core->proposed[from], &item->origin) ||
	    paxos_seen_has(&core->delivered[from], &item->origin))
		return PAXOS_DROP_STALE;
	/* A Forward does not say which of its small values are reserved ones. */
	value = paxos_value_new(core, item, vital ? PAXOS_SPARE_VITAL : core->settings.bytes / 16 *
					    (item->len > PAXOS_SMALL ? 4 : 3));
	if (!value)
		return PAXOS_DROP_NOMEM;
	drop = forwarded_take(core, value, vital);
	if (drop)
		paxos_value_put(core, value);
	return drop;
}

/* Each item is like a Forward of its own. The message counts as dropped if all of them are. */
enum paxos_drop paxos_forward_receive(struct paxos_core *core,
				      const struct paxos_message *message)
{
	const bool vital = message->stamp == PAXOS_STAMP_VITAL;
	enum paxos_drop drop = PAXOS_DROP_NONE;
	const u8 *at = message->body;
	struct paxos_item item;
	bool taken = false;
	u32 i;

	for (i = 0; i < message->count && (!drop || drop == PAXOS_DROP_STALE); i++) {
		at = paxos_wire_item(at, &item);
		if (item.origin.member != message->from)
			drop = PAXOS_DROP_SENDER;
		else if (core->role != PAXOS_LEADER || !core->quorum)
			drop = PAXOS_DROP_NOT_LEADER;
		else
			drop = forwarded_item(core, &item, vital && item.len <= PAXOS_SMALL);
		taken |= !drop;
	}
	if (drop == PAXOS_DROP_STALE)
		forward_again(core, message->from);
	return taken ? PAXOS_DROP_NONE : drop;
}
