// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include "group_state.h"

/* A host with the same id and address asks every 2 s at least. */
#define TWIN_MS	10000

static int take_interface(const struct nlattr *attr)
{
	return attr ? (int)netlink_u32(attr) ?: -1 : 0;
}

/* Overwrites the first address in @attr. */
static void take_links(struct group_member *member, const struct nlattr *attr[])
{
	member->interfaces[LINK_FIRST] =
		take_interface(attr[PAXOS_A_MEMBER_INTERFACE]);
	member->interfaces[LINK_SECOND] =
		take_interface(attr[PAXOS_A_MEMBER_SECOND_INTERFACE]);
	member->link = netlink_u8(attr[PAXOS_A_MEMBER_LINK]) == 2 ? LINK_SECOND :
								    LINK_FIRST;
	member->links_up = netlink_u8(attr[PAXOS_A_MEMBER_LINKS_UP]);
	member->links_barred = netlink_u8(attr[PAXOS_A_MEMBER_LINKS_BARRED]);
	attr[PAXOS_A_MEMBER_ADDRESS] = attr[PAXOS_A_MEMBER_SECOND_ADDRESS];
	attr[PAXOS_A_MEMBER_PORT] = attr[PAXOS_A_MEMBER_SECOND_PORT];
	attr[PAXOS_A_MEMBER_SCOPE] = NULL;
	netlink_address(&member->second, attr);
}

static void take_member(struct group_state *state, const struct nlattr *nest)
{
	const struct nlattr *attr[PAXOS_A_MEMBER_MAX + 1];
	struct group_member *member;
	uint8_t id;

	netlink_parse_nested(nest, attr, PAXOS_A_MEMBER_MAX);
	id = netlink_u8(attr[PAXOS_A_MEMBER_ID]);
	if (id < 1 || id > PAXOS_NL_MEMBERS_MAX ||
	    state->n_members == PAXOS_NL_MEMBERS_MAX)
		return;
	member = &state->members[state->n_members++];
	*member = (struct group_member){ .id = id };
	member->role = netlink_u8(attr[PAXOS_A_MEMBER_ROLE]);
	member->commit = netlink_u64(attr[PAXOS_A_MEMBER_COMMIT]);
	member->agent_heard = attr[PAXOS_A_MEMBER_AGENT_HEARD] ?
			      netlink_u32(attr[PAXOS_A_MEMBER_AGENT_HEARD]) : UINT32_MAX;
	member->rtt = netlink_u32(attr[PAXOS_A_MEMBER_RTT]);
	member->generation = netlink_u32(attr[PAXOS_A_MEMBER_GENERATION]);
	member->durable = netlink_u64(attr[PAXOS_A_MEMBER_DURABLE]);
	netlink_address(&member->address, attr);
	member->up = netlink_u8(attr[PAXOS_A_MEMBER_UP]);
	member->instance = netlink_u64(attr[PAXOS_A_MEMBER_INSTANCE]);
	take_links(member, attr);
	if (member->role == PAXOS_NL_ROLE_VOTER)
		state->voters |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_DIFFERS]))
		state->differ |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_LACKS]) == PAXOS_NL_DOUBLE)
		state->doubles |= 1ULL << (id - 1);
	else if (attr[PAXOS_A_MEMBER_LACKS])
		state->lacks |= 1ULL << (id - 1);
	if (netlink_u64(attr[PAXOS_A_MEMBER_SAME]) > state->agreed)
		state->agreed = netlink_u64(attr[PAXOS_A_MEMBER_SAME]);
	if (attr[PAXOS_A_MEMBER_HEARD])
		state->heard[id] = netlink_u32(attr[PAXOS_A_MEMBER_HEARD]);
	if (id == state->self && attr[PAXOS_A_MEMBER_BUILD]) {
		state->levels = netlink_u8(attr[PAXOS_A_MEMBER_LEVEL]) + 1;
		strncpy(state->build, mnl_attr_get_str(attr[PAXOS_A_MEMBER_BUILD]),
			sizeof(state->build) - 1);
	}
}

/* The consumer that is furthest behind counts. */
static void take_consumer(struct group_state *state, const struct nlattr *nest)
{
	const struct nlattr *attr[PAXOS_A_CONSUMER_MAX + 1];
	uint64_t applied;

	netlink_parse_nested(nest, attr, PAXOS_A_CONSUMER_MAX);
	applied = netlink_u64(attr[PAXOS_A_CONSUMER_APPLIED]);
	state->n_consumers++;
	if (applied < state->applied)
		state->applied = applied;
}

static void take_settings(struct group_state *state, const struct nlattr *const attrs[])
{
	const struct nlattr *cluster = attrs[PAXOS_A_CLUSTER];

	if (cluster && mnl_attr_get_payload_len(cluster) == sizeof(state->cluster))
		memcpy(state->cluster, mnl_attr_get_payload(cluster), sizeof(state->cluster));
	state->self = netlink_u8(attrs[PAXOS_A_SELF]);
	state->durability = netlink_u8(attrs[PAXOS_A_DURABILITY]);
	state->window = netlink_u32(attrs[PAXOS_A_WINDOW]);
	state->log_size = netlink_u32(attrs[PAXOS_A_LOG_SIZE]);
	state->knows_encryption = attrs[PAXOS_A_ENCRYPTION];
	state->encryption = netlink_u8(attrs[PAXOS_A_ENCRYPTION]);
}

static int take_state(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct group_state *state = context;
	const struct nlattr *attr;

	take_settings(state, attrs);
	memset(state->heard, 0xff, sizeof(state->heard));
	state->commit = netlink_u64(attrs[PAXOS_A_COMMIT]);
	state->highest = netlink_u64(attrs[PAXOS_A_SLOT]);
	state->applied = state->commit;
	netlink_for_each(attr, message) {
		if (netlink_type(attr) == PAXOS_A_MEMBER)
			take_member(state, attr);
		if (netlink_type(attr) == PAXOS_A_CONSUMER)
			take_consumer(state, attr);
	}
	state->instance = netlink_u64(attrs[PAXOS_A_INSTANCE]);
	state->incarnation = netlink_u64(attrs[PAXOS_A_INCARNATION]);
	state->lsn = netlink_u64(attrs[PAXOS_A_LSN]);
	state->durable = netlink_u64(attrs[PAXOS_A_DURABLE]);
	state->epoch = netlink_u32(attrs[PAXOS_A_EPOCH]);
	state->probing = netlink_u64(attrs[PAXOS_A_PROBING]);
	state->epoch_heard = netlink_u32(attrs[PAXOS_A_EPOCH_HEARD]);
	state->level = netlink_u8(attrs[PAXOS_A_LEVEL]);
	state->state = netlink_u8(attrs[PAXOS_A_STATE]);
	state->phase = netlink_u8(attrs[PAXOS_A_PHASE]);
	state->wait = netlink_u8(attrs[PAXOS_A_WAIT]);
	state->behind = attrs[PAXOS_A_BEHIND] || state->wait == PAXOS_NL_WAIT_BEHIND;
	state->untold = netlink_u64(attrs[PAXOS_A_UNTOLD]);
	state->leader = netlink_u8(attrs[PAXOS_A_LEADER]);
	state->q1 = netlink_u8(attrs[PAXOS_A_Q1]);
	state->q2 = netlink_u8(attrs[PAXOS_A_Q2]);
	state->stalled = netlink_u32(attrs[PAXOS_A_STALLED]);
	state->ballot = netlink_u64(attrs[PAXOS_A_BALLOT]);
	state->promised = netlink_u64(attrs[PAXOS_A_PROMISED]);
	state->first = netlink_u64(attrs[PAXOS_A_FIRST]);
	state->checksum = netlink_u64(attrs[PAXOS_A_CHECKSUM]);
	state->mark = netlink_u64(attrs[PAXOS_A_MARK]);
	state->diverged = netlink_u64(attrs[PAXOS_A_DIVERGED]);
	state->unready = netlink_u64(attrs[PAXOS_A_UNREADY]);
	state->agent = netlink_u32(attrs[PAXOS_A_AGENT]);
	state->up = netlink_u8(attrs[PAXOS_A_UP]);
	state->removed = netlink_u8(attrs[PAXOS_A_REMOVED]);
	if (attrs[PAXOS_A_MISSING])
		strncpy(state->missing, mnl_attr_get_str(attrs[PAXOS_A_MISSING]),
			sizeof(state->missing) - 1);
	state->halted = netlink_u8(attrs[PAXOS_A_HALTED]);
	state->forgot = netlink_u64(attrs[PAXOS_A_FORGOT]);
	state->generation = netlink_u32(attrs[PAXOS_A_GENERATION]);
	state->superseded = state->state == PAXOS_NL_STATE_STOPPED &&
			    state->wait == PAXOS_NL_WAIT_MEMBER;
	state->twin = attrs[PAXOS_A_TWIN] &&
		      netlink_u32(attrs[PAXOS_A_TWIN]) < TWIN_MS;
	return 0;
}

void group_decode(struct group_state *state, const struct nlmsghdr *message)
{
	const struct nlattr *attrs[PAXOS_A_MAX + 1] = { NULL }, *attr;

	netlink_for_each(attr, message)
		if (netlink_type(attr) <= PAXOS_A_MAX)
			attrs[netlink_type(attr)] = attr;
	memset(state, 0, offsetof(struct group_state, members));
	take_state(state, message, attrs);
}

int group_ask(struct netlink *netlink, struct group_state *state)
{
	memset(state, 0, offsetof(struct group_state, members));
	return netlink_ask(netlink, take_state, state);
}

int group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	int result;

	memset(state, 0, offsetof(struct group_state, members));
	netlink_begin(netlink, PAXOS_CMD_GROUP_GET, group);
	/* One message answers this, so it needs no acknowledgement. */
	result = netlink_send(netlink);
	if (result)
		return result;
	do
		result = netlink_receive(netlink, take_state, state);
	while (result == -EAGAIN);
	return result;
}
