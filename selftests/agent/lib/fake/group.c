// SPDX-License-Identifier: GPL-2.0
/* What clients need of the families nlctrl and paxos. */
#include <arpa/inet.h>
#include <linux/minmax.h>
#include <string.h>
#include "fake.h"

static bool is_named(const struct nlattr *attr, const char *name)
{
	return attr && !mnl_attr_validate(attr, MNL_TYPE_NUL_STRING) &&
	       !strcmp(mnl_attr_get_str(attr), name);
}

static void put_commands(struct nlmsghdr *answer, u32 last)
{
	struct nlattr *all = mnl_attr_nest_start(answer, CTRL_ATTR_OPS), *one;
	u32 cmd;

	for (cmd = 1; cmd <= last; cmd++) {
		one = mnl_attr_nest_start(answer, cmd);
		mnl_attr_put_u32(answer, CTRL_ATTR_OP_ID, cmd);
		mnl_attr_put_u32(answer, CTRL_ATTR_OP_FLAGS, GENL_CMD_CAP_DO);
		mnl_attr_nest_end(answer, one);
	}
	mnl_attr_nest_end(answer, all);
}

static struct nlmsghdr *family(const struct request *request, const char *name, u16 id)
{
	struct nlmsghdr *answer = answer_begin(request->header);
	struct genlmsghdr *generic = mnl_nlmsg_get_payload(answer);

	generic->cmd = CTRL_CMD_NEWFAMILY;
	mnl_attr_put_strz(answer, CTRL_ATTR_FAMILY_NAME, name);
	mnl_attr_put_u16(answer, CTRL_ATTR_FAMILY_ID, id);
	mnl_attr_put_u32(answer, CTRL_ATTR_VERSION, 1);
	mnl_attr_put_u32(answer, CTRL_ATTR_MAXATTR, id == fake.kv_family ? PAXOS_KV_A_MAX : 0);
	put_commands(answer, id == fake.log_family ? PAXOS_CMD_MAX : PAXOS_KV_CMD_MAX);
	return answer;
}

static int family_page(struct request *dump)
{
	if (fake.log_family)
		dump_add(family(dump, PAXOS_GENL_NAME, fake.log_family));
	if (fake.kv_family)
		dump_add(family(dump, PAXOS_KV_GENL_NAME, fake.kv_family));
	return 0;
}

int group_family(struct request *request)
{
	const struct nlattr *name = request->attrs[CTRL_ATTR_FAMILY_NAME];
	const u16 id = is_named(name, PAXOS_GENL_NAME) ? fake.log_family :
		       is_named(name, PAXOS_KV_GENL_NAME) ? fake.kv_family : 0;

	if (request->cmd != CTRL_CMD_GETFAMILY)
		return -EOPNOTSUPP;
	if (is_dump(request))
		return dump_start(request, family_page);
	if (!id)
		return -ENOENT;
	return port_send(request->port, family(request, mnl_attr_get_str(name), id));
}

/* The last slot that @member knows to be chosen. */
static u64 group_commit(const struct replica *replica, u8 member)
{
	const struct copy *copy = replica->copies[member];

	return copy && fake.states[member] != MEMBER_STALLED ? copy->store.applied :
							       replica->store.applied;
}

static struct nlmsghdr *describe(const struct request *request, u32 group)
{
	u8 cluster[PAXOS_CLUSTER_SIZE] = "a fake cluster";
	const struct replica *replica = &fake.replicas[group - 1];
	struct nlmsghdr *answer = answer_begin(request->header);
	const u8 self = request->port->member, leader = member_leader(self);
	struct nlattr *nest;
	unsigned int id;

	/* The last byte, to catch programs that compare only part of the id. */
	cluster[PAXOS_CLUSTER_SIZE - 1] += fake.restores;
	mnl_attr_put_u32(answer, PAXOS_A_GROUP, group);
	mnl_attr_put(answer, PAXOS_A_CLUSTER, sizeof(cluster), cluster);
	mnl_attr_put_u8(answer, PAXOS_A_SELF, self);
	mnl_attr_put_u32(answer, PAXOS_A_EPOCH, 1);
	mnl_attr_put_u8(answer, PAXOS_A_Q1, fake.members / 2 + 1);
	mnl_attr_put_u8(answer, PAXOS_A_Q2, fake.members / 2 + 1);
	mnl_attr_put_u32(answer, PAXOS_A_WINDOW, 1024);
	mnl_attr_put_u32(answer, PAXOS_A_BYTES, 64 << 20);
	mnl_attr_put_u8(answer, PAXOS_A_UP, member_up(self));
	mnl_attr_put_u8(answer, PAXOS_A_STATE, PAXOS_NL_STATE_RUNNING);
	mnl_attr_put_u8(answer, PAXOS_A_PHASE,
			self == leader ? PAXOS_NL_PHASE_LEADER : PAXOS_NL_PHASE_FOLLOWER);
	mnl_attr_put_u8(answer, PAXOS_A_LEADER, leader);
	if (!leader)
		mnl_attr_put_u8(answer, PAXOS_A_WAIT, PAXOS_NL_WAIT_LEADER);
	mnl_attr_put_u64(answer, PAXOS_A_BALLOT, fake.ballot);
	mnl_attr_put_u64(answer, PAXOS_A_FIRST, replica_first(replica));
	mnl_attr_put_u64(answer, PAXOS_A_SLOT, group_commit(replica, self));
	mnl_attr_put_u64(answer, PAXOS_A_COMMIT, group_commit(replica, self));
	mnl_attr_put_u8(answer, PAXOS_A_LEVEL, KV_VERSION - fake.upgrading);
	for (id = 1; id <= fake.members; id++) {
		nest = mnl_attr_nest_start(answer, PAXOS_A_MEMBER);
		mnl_attr_put_u8(answer, PAXOS_A_MEMBER_ID, id);
		mnl_attr_put_u8(answer, PAXOS_A_MEMBER_ROLE, PAXOS_NL_ROLE_VOTER);
		mnl_attr_put_u32(answer, PAXOS_A_MEMBER_ADDRESS, htonl(INADDR_LOOPBACK + id - 1));
		mnl_attr_put_u16(answer, PAXOS_A_MEMBER_PORT, htons(7400));
		mnl_attr_put_u8(answer, PAXOS_A_MEMBER_UP, member_hears(self, id));
		mnl_attr_put_u64(answer, PAXOS_A_MEMBER_COMMIT, group_commit(replica, id));
		mnl_attr_nest_end(answer, nest);
	}
	return answer;
}

static int groups_page(struct request *dump)
{
	for (; dump->shown < fake.groups; dump->shown++)
		if (!dump_add(describe(dump, dump->shown + 1)))
			return LATER;
	return 0;
}

int group_status(struct request *request)
{
	if (is_dump(request))
		return dump_start(request, groups_page);
	return port_send(request->port, describe(request, number(request->attrs[PAXOS_A_GROUP])));
}

static int group_chosen(struct request *request)
{
	struct nlmsghdr *answer = answer_begin(request->header);

	member_catch_up(request);
	mnl_attr_put_u8(answer, PAXOS_A_OUTCOME, PAXOS_NL_OUTCOME_CHOSEN);
	mnl_attr_put_u64(answer, PAXOS_A_SLOT, request->replica->store.applied);
	return port_send(request->port, answer);
}

/* A stalled store does not hold up the log. */
int group_barrier(struct request *request)
{
	return member_leader(request->port->member) ? group_chosen(request) :
						      waiter_read(request, group_chosen);
}

int group_propose(struct request *request)
{
	const struct nlattr *value = request->attrs[PAXOS_A_VALUE];
	struct kv_result result = { .found = NULL };

	if (!value)
		return refuse(request, -EINVAL, "a value must be given");
	if (mnl_attr_get_payload_len(value) > PAXOS_NL_VALUE_MAX)
		return refuse(request, -EMSGSIZE, "a value has 32768 bytes at most");
	if (!member_leader(request->port->member))
		return refuse(request, -ENOLINK, "no leader is known; up: %u of %u, %u needed",
			      member_up(request->port->member), fake.members,
			      fake.members / 2 + 1);
	replica_apply(request->replica, mnl_attr_get_payload(value),
		      mnl_attr_get_payload_len(value), &result);
	return group_chosen(request);
}

static int log_page(struct request *dump)
{
	const struct nlattr *last = dump->attrs[PAXOS_A_LAST];
	const struct replica *replica = dump->replica;
	const u64 end = min(last ? number(last) : UINT64_MAX,
			    group_commit(replica, dump->port->member));
	u64 *slot = &dump->position.revision;
	u16 flags = *slot < replica_first(replica) ? NLM_F_DUMP_INTR : 0;
	const struct datagram *value;
	struct nlmsghdr *answer;

	for (*slot = max(*slot, replica_first(replica)); *slot <= end; ++*slot) {
		value = replica->log[*slot % FAKE_LOG];
		answer = answer_begin(dump->header);
		answer->nlmsg_flags = flags;
		flags = 0;
		mnl_attr_put_u32(answer, PAXOS_A_GROUP, number(dump->attrs[PAXOS_A_GROUP]));
		mnl_attr_put_u64(answer, PAXOS_A_SLOT, *slot);
		mnl_attr_put_u64(answer, PAXOS_A_BALLOT, fake.ballot);
		mnl_attr_put_u8(answer, PAXOS_A_KIND, PAXOS_NL_KIND_DATA);
		mnl_attr_put(answer, PAXOS_A_VALUE, value->length, value->bytes);
		if (!dump_add(answer))
			return LATER;
	}
	return 0;
}

int group_log(struct request *request)
{
	const struct nlattr *from = request->attrs[PAXOS_A_FIRST];
	const u64 first = replica_first(request->replica);

	request->position.revision = from ? number(from) : first;
	if (request->position.revision < first)
		return refuse(request, -ERANGE, "slots below %llu were trimmed", first);
	return is_dump(request) ? dump_start(request, log_page) : -EOPNOTSUPP;
}
