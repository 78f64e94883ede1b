// SPDX-License-Identifier: GPL-2.0
#include "kernel/group.h"
#include "kernel/kernel_learn.h"
#include "member/group_state.h"

#define HEARD_MS	3000
#define LEARN_MAX	(96 << 10)	/* leaves room for one more value */

int kernel_learn_get(struct netlink *netlink, uint32_t group,
		     struct kernel_learn_state *state)
{
	struct group_state whole;
	const int error = group_get(netlink, group, &whole);

	/* Witnesses may count only in an epoch that this member has yet to reach. */
	state->behind = whole.wait == PAXOS_NL_WAIT_BEHIND ||
			(whole.wait == PAXOS_NL_WAIT_WITNESS && whole.behind);
	state->commit = whole.commit;
	state->agent = whole.agent;
	state->leader = whole.leader;
	for (state->n = 0; state->n < whole.n_members; state->n++)
		state->sources[state->n] = (struct kernel_learn_source){
			.id = whole.members[state->n].id,
			.commit = whole.members[state->n].commit,
			.heard = whole.members[state->n].agent_heard < HEARD_MS,
		};
	return error;
}

void kernel_learn_begin(const struct kernel_learn *learn)
{
	struct nlmsghdr *message = netlink_begin(learn->netlink,
						 PAXOS_CMD_LEARN,
						 learn->group);

	mnl_attr_put_u32(message, PAXOS_A_AGENT, learn->agent);
	mnl_attr_put_u8(message, PAXOS_A_FROM, learn->from);
	mnl_attr_put_u64(message, PAXOS_A_GOAL, learn->goal);
}

int kernel_learn_add(const struct kernel_learn *learn,
		     const struct record *record)
{
	struct nlmsghdr *message = learn->netlink->request;
	struct nlattr *nest;

	_Static_assert(LEARN_MAX + PAXOS_NL_VALUE_MAX <= NETLINK_REQUEST_MAX,
		       "a value has room");
	if (message->nlmsg_len + record->length > LEARN_MAX)
		return 1;
	nest = mnl_attr_nest_start(message, PAXOS_A_RECORD);
	group_put_record(message, record, PAXOS_NL_RECORD_ACCEPT);
	mnl_attr_nest_end(message, nest);
	return 0;
}

int kernel_learn_snapshot(const struct kernel_learn *learn, uint64_t slot,
			  bool loads, const uint8_t *bytes, uint32_t length)
{
	struct nlmsghdr *message = learn->netlink->request;
	struct nlattr *nest;

	kernel_learn_begin(learn);
	if (loads)
		mnl_attr_put_u8(message, PAXOS_A_FEED, PAXOS_NL_FEED_LOAD);
	nest = mnl_attr_nest_start(message, PAXOS_A_RECORD);
	mnl_attr_put_u8(message, PAXOS_A_RECORD_TYPE, PAXOS_NL_RECORD_TRIM);
	mnl_attr_put_u64(message, PAXOS_A_RECORD_SLOT, slot);
	mnl_attr_put_u64(message, PAXOS_A_RECORD_BALLOT, 0);
	mnl_attr_put(message, PAXOS_A_RECORD_VALUE, length, bytes);
	mnl_attr_nest_end(message, nest);
	return kernel_learn_send(learn);
}

int kernel_learn_trimmed(const struct kernel_learn *learn, uint64_t first)
{
	struct nlmsghdr *message = netlink_begin(learn->netlink,
						 PAXOS_CMD_SPACE_SET,
						 learn->group);

	mnl_attr_put_u32(message, PAXOS_A_AGENT, learn->agent);
	mnl_attr_put_u64(message, PAXOS_A_TRIMMED, first);
	return netlink_ask(learn->netlink, NULL, NULL);
}

int kernel_learn_send(const struct kernel_learn *learn)
{
	return netlink_ask(learn->netlink, NULL, NULL);
}
