// SPDX-License-Identifier: GPL-2.0
#include "group.h"
#include "trace.h"

/* Passes events of the core on to tracepoints, counters and listeners. */

/* ops->event */
void paxos_event(struct paxos_core *core, enum paxos_event event, u64 slot,
		 u64 ballot)
{
	struct paxos_group *group = paxos_core_group(core);

	switch (event) {
	case PAXOS_EVENT_PROMISED:
		trace_paxos_promise(group, 0, ballot);
		break;
	case PAXOS_EVENT_ACCEPTED:
		trace_paxos_accept(group, slot, ballot);
		if (static_branch_unlikely(&paxos_stages_timed.key))
			paxos_stages_see(group, event, slot);
		break;
	case PAXOS_EVENT_CHOSEN:
		trace_paxos_chosen(group, slot, ballot);
		paxos_count(group->stats, PAXOS_COUNT_CHOSEN);
		if (static_branch_unlikely(&paxos_stages_timed.key))
			paxos_stages_see(group, event, slot);
		break;
	case PAXOS_EVENT_DURABLE:
		trace_paxos_persist(group, slot, 0, true);
		if (static_branch_unlikely(&paxos_stages_timed.key))
			paxos_stages_see(group, event, slot);
		break;
	case PAXOS_EVENT_LEADER:
		paxos_notify_leader(group, ballot);
		paxos_demux_watch(group);
		break;
	case PAXOS_EVENT_QUORUM_LOST:
		paxos_notify_quorum(group, PAXOS_NL_EVENT_QUORUM_LOST);
		break;
	case PAXOS_EVENT_QUORUM_REGAINED:
		paxos_notify_quorum(group, PAXOS_NL_EVENT_QUORUM_REGAINED);
		break;
	case PAXOS_EVENT_BEHIND:
		paxos_notify_behind(group, slot);
		break;
	case PAXOS_EVENT_EPOCH:
		paxos_membership_changed(group, slot);
		break;
	case PAXOS_EVENT_FORGOT:
		paxos_notify_member(group, PAXOS_NL_EVENT_FORGOT, slot);
		break;
	case PAXOS_EVENT_DOUBLE:
		paxos_notify_member(group, PAXOS_NL_EVENT_DOUBLE, slot);
		break;
	}
}

/*
 * ops->deliver. The bit of a slot is set if consumers are told about it: that
 * is so for values, and for configurations that are in force after it.
 */
void paxos_deliver(struct paxos_core *core, u64 slot,
		   const struct paxos_value *value)
{
	struct paxos_group *group = paxos_core_group(core);
	unsigned long bit = slot & (core->settings.log_size - 1);

	if (value || core->config_slot == slot)
		__set_bit(bit, group->consumer.deliverable);
	else
		__clear_bit(bit, group->consumer.deliverable);
	if (value) {
		group->consumer.valued = slot;
		paxos_count(group->stats, PAXOS_COUNT_DELIVERED);
	}
	if (unlikely(group->divergence.halted))
		return;
	paxos_handles_deliver(group, slot);
	/* What a replay delivers was already told before the restart. */
	if (core->state == PAXOS_RUNNING)
		paxos_notify_chosen(group, slot);
}
