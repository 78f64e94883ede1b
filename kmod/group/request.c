// SPDX-License-Identifier: GPL-2.0
#include <linux/hash.h>
#include <linux/timex.h>
#include "core/quorum.h"
#include "group.h"

/*
 * Proposals and reads of this member, from netlink or from a kernel subsystem.
 * The cookie that the core gets for each is a struct paxos_request.
 */

/* @needed: how many voters are needed for a better end */
static void request_end(struct paxos_group *group,
			struct paxos_request *request,
			enum paxos_outcome outcome, u64 slot, u8 needed)
{
	lockdep_assert_held(&group->lock);
	request->result = outcome;
	request->slot = slot;
	if (outcome != PAXOS_OUTCOME_CHOSEN) {
		const struct paxos_config *config = &group->core.config;
		u64 up = paxos_members_up(group, group->core.now);

		request->up = paxos_quorum_weight(config, up);
		request->needed = needed;
	}
	if (static_branch_unlikely(&paxos_stages_timed.key))
		paxos_stages_end(group, request);
	if (request->handle)
		list_del(&request->mine);
	list_add_tail(&request->node, &group->ended);
}

/* ops->proposed */
void paxos_ended(struct paxos_core *core, void *cookie,
		 enum paxos_outcome outcome, u64 slot)
{
	struct paxos_group *group = paxos_core_group(core);
	struct paxos_request *request = cookie;

	BUILD_BUG_ON((int)PAXOS_RESULT_CHOSEN != PAXOS_OUTCOME_CHOSEN);
	BUILD_BUG_ON((int)PAXOS_RESULT_NOT_CHOSEN !=
		     PAXOS_OUTCOME_NOT_CHOSEN);
	BUILD_BUG_ON((int)PAXOS_RESULT_UNKNOWN != PAXOS_OUTCOME_UNKNOWN);
	BUILD_BUG_ON((int)PAXOS_NL_OUTCOME_UNKNOWN != PAXOS_OUTCOME_UNKNOWN);
	if (core->config_slot == slot && slot)
		request->epoch = core->config.epoch;
	if (outcome == PAXOS_OUTCOME_CHOSEN)
		paxos_count_chosen(group->stats, core->now - request->began);
	request_end(group, request, outcome, slot, core->config.q2);
}

/* ops->read_done */
void paxos_read_ended(struct paxos_core *core, void *cookie,
		      enum paxos_outcome outcome, u64 slot)
{
	request_end(paxos_core_group(core), cookie, outcome, slot,
		    core->config.q1);
}

/* ops->answered */
void paxos_query_ended(struct paxos_core *core, void *cookie, enum paxos_outcome outcome,
		       u64 slot, u64 answer)
{
	container_of((struct paxos_request *)cookie, struct paxos_query, request)->answer = answer;
	request_end(paxos_core_group(core), cookie, outcome, slot, core->config.q2);
}

/* -EUNATCH: without an agent this member takes no part; or -ESHUTDOWN. */
int paxos_group_able(const struct paxos_group *group)
{
	lockdep_assert_held(&group->lock);
	if (group->dead)
		return -ESHUTDOWN;
	if (group->core.settings.durability == PAXOS_SYNC &&
	    !group->netlink.agent.portid)
		return -EUNATCH;
	return 0;
}

/* Like paxos_group_able(); -EAGAIN: the places that are left are reserved. */
static int request_admit(const struct paxos_group *group,
			 const struct paxos_request *request)
{
	const struct paxos_core *core = &group->core;
	int err = paxos_group_able(group);

	/* Proposing needs no disk: the others' votes choose the value. */
	if (err == -EUNATCH && request->vital)
		err = 0;
	if (!err && group->consumer.reserving &&
	    core->next_seq - core->oldest_seq >=
	    PAXOS_PENDING_MAX - PAXOS_RESERVE + request->places)
		return -EAGAIN;
	return err;
}

/* Like paxos_propose(); for @made, see struct paxos_item. */
int paxos_request_propose(struct paxos_group *group,
			  struct paxos_request *request, const void *bytes,
			  u32 len, struct paxos_value **made, u32 timeout_ms)
{
	u64 now = paxos_now();
	u64 deadline = now + (u64)timeout_ms * USEC_PER_MSEC;
	int err;

	lockdep_assert_held(&group->lock);
	request->began = now;
	err = request_admit(group, request);
	if (!err && unlikely(request->vital))
		err = paxos_core_propose_vital(&group->core, bytes, len, made,
					       deadline, request, now);
	else if (!err && unlikely(request->places))
		err = paxos_core_propose_reserved(&group->core, bytes, len, made,
						  deadline, request, now);
	else if (!err)
		err = paxos_core_propose(&group->core, bytes, len, made,
					 deadline, request, now);
	if (!err)
		paxos_count(group->stats, PAXOS_COUNT_PROPOSALS);
	return err;
}

/* Propose a no-op, and time it in @stages. */
int paxos_request_noop(struct paxos_group *group, struct paxos_request *request,
		       struct paxos_stages *stages, u32 timeout_ms)
{
	u64 now = paxos_now();
	u64 deadline = now + (u64)timeout_ms * USEC_PER_MSEC;
	int err;

	request->began = now;
	err = request_admit(group, request);
	if (err)
		return err;
	paxos_stages_begin(group, stages);
	err = paxos_core_propose_noop(&group->core, deadline, request, now);
	if (err)
		paxos_stages_end(group, request);
	else
		paxos_count(group->stats, PAXOS_COUNT_PROPOSALS);
	return err;
}

/* A linearizable read. It ends at @deadline (paxos_now()) at the latest. */
int paxos_request_read(struct paxos_group *group,
		       struct paxos_request *request, u64 deadline)
{
	int err;

	lockdep_assert_held(&group->lock);
	err = paxos_group_able(group);
	/* what this member holds may not be what was chosen */
	if (!err && group->divergence.halted)
		err = -EBADMSG;
	group->core.noise = __hash_32(group->core.noise + random_get_entropy());
	if (!err)
		err = paxos_core_read(&group->core, deadline, request,
				      paxos_now());
	if (!err)
		paxos_count(group->stats, PAXOS_COUNT_READS);
	return err;
}

/* Like paxos_query(). */
int paxos_request_query(struct paxos_group *group, struct paxos_query *query, u64 topic,
			const void *bytes, u32 len, u32 timeout_ms)
{
	const u64 now = paxos_now();
	int err = paxos_group_able(group);

	if (err && !(err == -EUNATCH && query->request.vital))
		return err;
	group->core.noise = __hash_32(group->core.noise + random_get_entropy());
	return paxos_core_query(&group->core, topic, bytes, len,
				now + (u64)timeout_ms * USEC_PER_MSEC, &query->request, now);
}

/* End @request now. Returns false if it has ended already. */
bool paxos_request_cancel(struct paxos_group *group,
			  struct paxos_request *request)
{
	bool sent;

	lockdep_assert_held(&group->lock);
	if (group->dead || !paxos_core_cancel(&group->core, request, &sent))
		return false;
	request_end(group, request,
		    sent ? PAXOS_OUTCOME_UNKNOWN : PAXOS_OUTCOME_NOT_CHOSEN, 0,
		    group->core.config.q2);
	return true;
}
