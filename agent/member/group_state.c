// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include "group_state.h"

/* A host with the same id and address asks every 2 s at least. */
#define TWIN_MS	10000

static void take_numbers(const struct nlattr *const attrs[], unsigned int max, bool has[],
			 uint64_t numbers[])
{
	for (unsigned int type = 0; type <= max; type++) {
		const size_t size = attrs[type] ? attrs[type]->nla_len - NLA_HDRLEN : 0;

		has[type] = size == 8 || size == 4 || size == 1;
		numbers[type] = size == 8 ? mnl_attr_get_u64(attrs[type]) :
				size == 4 ? mnl_attr_get_u32(attrs[type]) :
				size == 1 ? mnl_attr_get_u8(attrs[type]) : 0;
	}
}

/* @text must be all zeroes. */
static void take_text(char *text, size_t size, const struct nlattr *attr)
{
	if (attr)
		strncpy(text, mnl_attr_get_str(attr), MIN(size - 1, mnl_attr_get_payload_len(attr)));
}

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
	member->link = member->numbers[PAXOS_A_MEMBER_LINK] == 2 ? LINK_SECOND :
								    LINK_FIRST;
	member->links_up = member->numbers[PAXOS_A_MEMBER_LINKS_UP];
	member->links_barred = member->numbers[PAXOS_A_MEMBER_LINKS_BARRED];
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
	take_numbers(attr, PAXOS_A_MEMBER_MAX, member->has, member->numbers);
	take_text(member->build, sizeof(member->build), attr[PAXOS_A_MEMBER_BUILD]);
	member->role = member->numbers[PAXOS_A_MEMBER_ROLE];
	member->commit = member->numbers[PAXOS_A_MEMBER_COMMIT];
	member->agent_heard = attr[PAXOS_A_MEMBER_AGENT_HEARD] ?
			      member->numbers[PAXOS_A_MEMBER_AGENT_HEARD] : UINT32_MAX;
	member->rtt = member->numbers[PAXOS_A_MEMBER_RTT];
	member->generation = member->numbers[PAXOS_A_MEMBER_GENERATION];
	member->durable = member->numbers[PAXOS_A_MEMBER_DURABLE];
	netlink_address(&member->address, attr);
	member->up = member->numbers[PAXOS_A_MEMBER_UP];
	member->instance = member->numbers[PAXOS_A_MEMBER_INSTANCE];
	take_links(member, attr);
	if (member->role == PAXOS_NL_ROLE_VOTER)
		state->voters |= 1ULL << (id - 1);
	if (member->numbers[PAXOS_A_MEMBER_DIFFERS])
		state->differ |= 1ULL << (id - 1);
	if (member->numbers[PAXOS_A_MEMBER_LACKS] == PAXOS_NL_DOUBLE)
		state->doubles |= 1ULL << (id - 1);
	else if (attr[PAXOS_A_MEMBER_LACKS])
		state->lacks |= 1ULL << (id - 1);
	if (member->numbers[PAXOS_A_MEMBER_SAME] > state->agreed)
		state->agreed = member->numbers[PAXOS_A_MEMBER_SAME];
	if (attr[PAXOS_A_MEMBER_HEARD])
		state->heard[id] = member->numbers[PAXOS_A_MEMBER_HEARD];
	if (id == state->self && attr[PAXOS_A_MEMBER_BUILD]) {
		state->levels = member->numbers[PAXOS_A_MEMBER_LEVEL] + 1;
		memcpy(state->build, member->build, sizeof(state->build));
	}
}

/* The consumer that is furthest behind counts. */
static void take_consumer(struct group_state *state, const struct nlattr *nest)
{
	const struct nlattr *attr[PAXOS_A_CONSUMER_MAX + 1];
	struct group_consumer *consumer;

	if (state->n_consumers == PAXOS_NL_CONSUMERS_MAX)
		return;
	netlink_parse_nested(nest, attr, PAXOS_A_CONSUMER_MAX);
	consumer = &state->consumers[state->n_consumers++];
	*consumer = (struct group_consumer){ 0 };
	take_numbers(attr, PAXOS_A_CONSUMER_MAX, consumer->has, consumer->numbers);
	take_text(consumer->name, sizeof(consumer->name), attr[PAXOS_A_CONSUMER_NAME]);
	state->applied = MIN(state->applied, consumer->numbers[PAXOS_A_CONSUMER_APPLIED]);
}

static void take_settings(struct group_state *state, const struct nlattr *const attrs[])
{
	const struct nlattr *cluster = attrs[PAXOS_A_CLUSTER];

	if (cluster && mnl_attr_get_payload_len(cluster) == sizeof(state->cluster))
		memcpy(state->cluster, mnl_attr_get_payload(cluster), sizeof(state->cluster));
	state->id = state->numbers[PAXOS_A_GROUP];
	state->self = state->numbers[PAXOS_A_SELF];
	state->durability = state->numbers[PAXOS_A_DURABILITY];
	state->window = state->numbers[PAXOS_A_WINDOW];
	state->log_size = state->numbers[PAXOS_A_LOG_SIZE];
	state->knows_encryption = attrs[PAXOS_A_ENCRYPTION];
	state->encryption = state->numbers[PAXOS_A_ENCRYPTION];
}

static int take_state(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct group_state *state = context;
	const struct nlattr *attr;

	take_numbers(attrs, PAXOS_A_MAX, state->has, state->numbers);
	take_settings(state, attrs);
	memset(state->heard, 0xff, sizeof(state->heard));
	state->commit = state->numbers[PAXOS_A_COMMIT];
	state->highest = state->numbers[PAXOS_A_SLOT];
	state->applied = state->commit;
	netlink_for_each(attr, message) {
		if (netlink_type(attr) == PAXOS_A_MEMBER)
			take_member(state, attr);
		if (netlink_type(attr) == PAXOS_A_CONSUMER)
			take_consumer(state, attr);
	}
	state->instance = state->numbers[PAXOS_A_INSTANCE];
	state->incarnation = state->numbers[PAXOS_A_INCARNATION];
	state->lsn = state->numbers[PAXOS_A_LSN];
	state->durable = state->numbers[PAXOS_A_DURABLE];
	state->epoch = state->numbers[PAXOS_A_EPOCH];
	state->probing = state->numbers[PAXOS_A_PROBING];
	state->epoch_heard = state->numbers[PAXOS_A_EPOCH_HEARD];
	state->level = state->numbers[PAXOS_A_LEVEL];
	state->state = state->numbers[PAXOS_A_STATE];
	state->phase = state->numbers[PAXOS_A_PHASE];
	state->wait = state->numbers[PAXOS_A_WAIT];
	state->behind = attrs[PAXOS_A_BEHIND] || state->wait == PAXOS_NL_WAIT_BEHIND;
	state->untold = state->numbers[PAXOS_A_UNTOLD];
	state->leader = state->numbers[PAXOS_A_LEADER];
	state->q1 = state->numbers[PAXOS_A_Q1];
	state->q2 = state->numbers[PAXOS_A_Q2];
	state->stalled = state->numbers[PAXOS_A_STALLED];
	state->ballot = state->numbers[PAXOS_A_BALLOT];
	state->promised = state->numbers[PAXOS_A_PROMISED];
	state->first = state->numbers[PAXOS_A_FIRST];
	state->checksum = state->numbers[PAXOS_A_CHECKSUM];
	state->mark = state->numbers[PAXOS_A_MARK];
	state->diverged = state->numbers[PAXOS_A_DIVERGED];
	state->unready = state->numbers[PAXOS_A_UNREADY];
	state->agent = state->numbers[PAXOS_A_AGENT];
	state->up = state->numbers[PAXOS_A_UP];
	state->removed = state->numbers[PAXOS_A_REMOVED];
	take_text(state->missing, sizeof(state->missing), attrs[PAXOS_A_MISSING]);
	state->halted = state->numbers[PAXOS_A_HALTED];
	state->forgot = state->numbers[PAXOS_A_FORGOT];
	state->generation = state->numbers[PAXOS_A_GENERATION];
	state->superseded = state->state == PAXOS_NL_STATE_STOPPED &&
			    state->wait == PAXOS_NL_WAIT_MEMBER;
	state->twin = attrs[PAXOS_A_TWIN] &&
		      state->numbers[PAXOS_A_TWIN] < TWIN_MS;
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

int group_look(uint32_t group, struct group_state *state)
{
	struct netlink netlink = { 0 };
	const int error = netlink_open(&netlink) ?: group_get(&netlink, group, state);

	netlink_close(&netlink);
	return error;
}
