// SPDX-License-Identifier: GPL-2.0
#include "internal.h"
#include "wire.h"

/*
 * Membership. A configuration is a value. If it is chosen in slot s, it holds
 * for every slot after s; a member switches to it when it delivers s. README.md
 * says why this is safe.
 */

static bool reconfigure_decode(const struct paxos_value *value,
			       struct paxos_config *config)
{
	return value->kind == PAXOS_CONFIG &&
	       !paxos_wire_config_decode(value->bytes, value->len, config);
}

/*
 * paxos_config_next - whether @value takes effect if it is delivered next
 *
 * If two configurations were proposed for the same epoch, the first one that is
 * delivered takes effect; the other one only fills its slot, like a no-op. A
 * host that knows no epoch yet starts with the first configuration that it
 * sees.
 */
bool paxos_config_next(const struct paxos_core *core,
		       const struct paxos_value *value)
{
	struct paxos_config next;

	return reconfigure_decode(value, &next) &&
	       paxos_epoch_follows(core->config.epoch, next.epoch);
}

/* Switch to the configuration in @item, which was checked. */
void paxos_config_take(struct paxos_core *core, const struct paxos_item *item)
{
	u64 before = paxos_config_members(&core->config);
	u64 rest;
	u8 id;

	paxos_wire_config_decode(item->bytes, item->len, &core->config);
	paxos_generation_take(core, item);
	memcpy(core->config_bytes, item->bytes, item->len);
	core->config_len = item->len;
	core->config_origin = item->origin;
	core->config_slot = item->slot;
	core->prepare_ballot = 0;	/* it was for the former voters */
	core->tally_ballot = 0;		/* and so was this */
	paxos_for_each_member(id, rest,
			      paxos_config_members(&core->config) ^ before) {
		memset(&core->peers[id], 0, sizeof(core->peers[id]));
		core->peers[id].deadline = PAXOS_NEVER;
	}
	paxos_record_add(core, &core->config_record, true);
	paxos_observe(core, PAXOS_EVENT_EPOCH, item->slot, 0);
}

/*
 * Send the last Commit of this leader in this epoch, to old and new members.
 * This way they learn of the change even if it does not lead any more.
 */
static void reconfigure_tell(struct paxos_core *core,
			     const struct paxos_value *value)
{
	struct paxos_config next;
	u64 rest;
	u8 id;

	reconfigure_decode(value, &next);
	paxos_for_each_member(id, rest, (paxos_config_members(&core->config) |
					 paxos_config_members(&next)) &
					~paxos_member_bit(core->settings.self)) {
		struct paxos_message message = { .count = 0 };

		paxos_message_send(core, id, PAXOS_COMMIT, core->ballot,
				   &message);
	}
}

/* @value was chosen in @slot, and all slots below have been delivered. */
void paxos_config_delivered(struct paxos_core *core, u64 slot,
			    const struct paxos_value *value)
{
	struct paxos_item item;
	u8 self = core->settings.self;
	bool led = core->role == PAXOS_LEADER;

	if (!paxos_config_next(core, value))
		return;
	if (led)
		reconfigure_tell(core, value);
	paxos_value_item(value, slot, 0, &item);
	paxos_config_take(core, &item);

	/* Promises and votes were for the former quorums: forget them all. */
	paxos_step_down(core);
	core->renew = (led || core->renew) &&
		      paxos_config_votes(&core->config, self);
	if (core->leader && !paxos_config_votes(&core->config, core->leader)) {
		core->leader = 0;
		paxos_observe(core, PAXOS_EVENT_LEADER, 0, 0);
	}
	paxos_read_renew(core);
	paxos_witness_renew(core);
}

/* Restore a configuration whose own slot may be gone from the log. */
int paxos_config_restore(struct paxos_core *core,
			 const struct paxos_record_view *record)
{
	struct paxos_config config;

	if (record->item.kind != PAXOS_CONFIG || !record->slot ||
	    paxos_wire_config_decode(record->item.bytes, record->item.len,
				     &config))
		return -EINVAL;
	if (record->slot > core->commit || config.epoch <= core->config.epoch)
		return 0;
	paxos_config_take(core, &record->item);
	return 0;
}

/*
 * The others for which this member has an address. All members of its epoch may
 * be gone, so those that it was started with count, too.
 */
u64 paxos_config_known(const struct paxos_core *core)
{
	return (paxos_config_members(&core->config) |
		paxos_config_members(&core->first)) &
	       ~paxos_member_bit(core->settings.self);
}

/* Each of those in turn, or 0. */
u8 paxos_config_turn(struct paxos_core *core)
{
	const u64 known = paxos_config_known(core);
	const u64 above = core->fetch_turn < PAXOS_MEMBERS_MAX ?
			  known & ~0ULL << core->fetch_turn : 0;

	core->fetch_turn = known ? __builtin_ctzll(above ? above : known) + 1 : 0;
	return core->fetch_turn;
}

/*
 * Ask @from, which knows more. If this member does not know where that is, ask
 * those that it knows, one after the other: the last one asked may be gone.
 */
static void reconfigure_ask(struct paxos_core *core, u8 from)
{
	if (!(paxos_config_known(core) & paxos_member_bit(from))) {
		from = paxos_config_turn(core);
		if (!from)
			return;
		core->fetch_retry = core->now;
	}
	core->fetch_from = from;
	paxos_learner_ask(core);
}

/*
 * paxos_epoch_differs - handle a message of another epoch
 *
 * It does not count as a promise, a vote or an answer. If its sender is ahead,
 * this member asks for what it lacks. If the sender is behind, it is sent what
 * it lacks.
 */
enum paxos_drop paxos_epoch_differs(struct paxos_core *core,
				    const struct paxos_message *message)
{
	if (message->epoch < core->config.epoch) {
		paxos_learner_show(core, message->from, message->commit + 1,
				   core->commit, message->stamp);
	} else if (message->commit > core->commit) {
		core->commit_known = max(core->commit_known, message->commit);
		paxos_witness_lags(core);
		reconfigure_ask(core, message->from);
	}
	return PAXOS_DROP_EPOCH;
}

int paxos_core_reconfigure(struct paxos_core *core, const void *bytes, u32 len,
			   u64 deadline, void *cookie, u64 now)
{
	struct paxos_item item = {
		.len = len,
		.kind = PAXOS_CONFIG,
		.bytes = bytes,
	};
	struct paxos_pending *pending;
	struct paxos_config next;
	int err;

	if (core->state != PAXOS_RUNNING)
		return -EUNATCH;
	if (core->role != PAXOS_LEADER || !core->quorum)
		return -ENOLINK;
	/* One change at a time, and none while the lead is handed over. */
	if (core->barrier || core->yield_to)
		return -EINPROGRESS;
	err = paxos_wire_config_decode(bytes, len, &next);
	if (!err)
		err = paxos_generation_follows(core, &next, bytes, len);
	if (err)
		return err;
	if (core->next_slot - core->commit > core->settings.window ||
	    paxos_log_room(core, core->next_slot))
		return -EAGAIN;
	err = paxos_forward_new(core, &item, core->settings.bytes / 4, deadline, cookie, now);
	if (err)
		return err;
	pending = paxos_pending_at(core, item.origin.seq);
	paxos_value_get(pending->value);
	paxos_leader_propose(core, pending->value);
	paxos_call_end(core);
	return 0;
}
