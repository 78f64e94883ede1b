// SPDX-License-Identifier: GPL-2.0
/* Generic netlink: find the command, and check its attributes as the policies do. */
#include <string.h>
#include "fake.h"

#define A(name)	(1ULL << PAXOS_KV_A_##name)
#define TIMED	(A(GROUP) | A(TIMEOUT))
#define KEYS	(A(KEY) | A(EXACT) | A(END) | A(REVISION))

/* @takes: its attributes, of paxos_kv only; @timed: it needs a time-out */
struct command {
	int (*run)(struct request *request);
	bool timed;
	u64 takes;
};

static const struct command kv_commands[PAXOS_KV_CMD_MAX + 1] = {
	[PAXOS_KV_CMD_TXN] = { change_txn, true,
			       TIMED | A(ITEM) | A(RESERVE) | A(DATA) | A(LARGE) },
	[PAXOS_KV_CMD_GRANT] = { change_numbers, true,
				 TIMED | A(TTL) | A(LEASE) | A(RESERVE) },
	[PAXOS_KV_CMD_KEEP] = { change_numbers, true, TIMED | A(LEASE) | A(RESERVE) },
	[PAXOS_KV_CMD_REVOKE] = { change_numbers, true, TIMED | A(LEASE) | A(RESERVE) },
	[PAXOS_KV_CMD_COMPACT] = { change_numbers, true, TIMED | A(REVISION) },
	[PAXOS_KV_CMD_LIMIT] = { change_numbers, true, TIMED | A(LIMIT) },
	[PAXOS_KV_CMD_HISTORY] = { change_history, true, TIMED | A(HISTORY) | A(PERIOD) },
	[PAXOS_KV_CMD_BARRIER] = { read_barrier, true, TIMED | A(RESERVE) },
	[PAXOS_KV_CMD_GET] = { read_get, false,
			       TIMED | KEYS | A(COUNT) | A(AFTER) | A(SHOW) | A(TOTAL) |
			       A(LARGE) | A(OLDEST) | A(UNLESS) },
	[PAXOS_KV_CMD_VALUE] = { read_value, false,
				 A(GROUP) | A(REVISION) | A(SUB) | A(OFFSET) },
	[PAXOS_KV_CMD_WATCH] = { watch_start, true,
				 TIMED | KEYS | A(SUB) | A(BEFORE) | A(RESERVE) | A(LARGE) },
	[PAXOS_KV_CMD_INFO] = { read_info, false, A(GROUP) },
	[PAXOS_KV_CMD_LEASES] = { read_leases, false, A(GROUP) | A(LEASE) | A(SHOW) },
};

static const struct command log_commands[PAXOS_CMD_MAX + 1] = {
	[PAXOS_CMD_GROUP_GET] = { group_get, false, 0 },
	[PAXOS_CMD_PROPOSE] = { group_propose, true, 0 },
	[PAXOS_CMD_READ] = { group_barrier, true, 0 },
	[PAXOS_CMD_LOG_GET] = { group_log, false, 0 },
};

/* Lengths, and the bounds of a number. An attribute that is not here is a u64. */
static const struct policy {
	u16 shortest, longest;
	u32 least, most;
} policies[PAXOS_KV_A_MAX + 1] = {
	[PAXOS_KV_A_GROUP] = { 4, 4, 1, UINT32_MAX },
	[PAXOS_KV_A_TIMEOUT] = { 4, 4, 1, UINT32_MAX },
	[PAXOS_KV_A_SUB] = { 4, 4, 0, UINT32_MAX },
	[PAXOS_KV_A_OFFSET] = { 4, 4, 0, UINT32_MAX },
	[PAXOS_KV_A_LARGE] = { 1, 1, 0, 1 },
	[PAXOS_KV_A_OLDEST] = { 1, 1, 0, 1 },
	[PAXOS_KV_A_EXACT] = { 1, 1, 0, 1 },
	[PAXOS_KV_A_TOTAL] = { 1, 1, 0, 1 },
	[PAXOS_KV_A_BEFORE] = { 1, 1, 0, 1 },
	[PAXOS_KV_A_SHOW] = { 1, 1, 0, PAXOS_KV_SHOW_NONE },
	[PAXOS_KV_A_RESERVE] = { 1, 1, 0, PAXOS_KV_RESERVE_ALL },
	[PAXOS_KV_A_KEY] = { 0, PAXOS_KV_KEY_MAX, 0, 0 },
	[PAXOS_KV_A_AFTER] = { 0, PAXOS_KV_KEY_MAX, 0, 0 },
	[PAXOS_KV_A_UNLESS] = { 0, PAXOS_KV_KEY_MAX, 0, 0 },
	[PAXOS_KV_A_END] = { 0, PAXOS_KV_KEY_MAX + 1, 0, 0 },
	[PAXOS_KV_A_ITEM] = { 0, UINT16_MAX, 0, 0 },
	[PAXOS_KV_A_DATA] = { 0, UINT16_MAX, 0, 0 },
};

/* Of any size; 0 if there is no @attr. */
u64 number(const struct nlattr *attr)
{
	switch (attr ? mnl_attr_get_payload_len(attr) : 0) {
	case sizeof(u8):
		return mnl_attr_get_u8(attr);
	case sizeof(u32):
		return mnl_attr_get_u32(attr);
	case sizeof(u64):
		return mnl_attr_get_u64(attr);
	default:
		return 0;
	}
}

struct request *request_keep(const struct request *request)
{
	const u8 *from = (const u8 *)request->header;
	struct request *kept = must_alloc(sizeof(*kept) + request->header->nlmsg_len);
	const u8 *to = memcpy(kept + 1, from, request->header->nlmsg_len);
	size_t i;

	*kept = *request;
	kept->header = (const void *)to;
	for (i = 0; i < MNL_ARRAY_SIZE(kept->attrs); i++)
		if (kept->attrs[i])
			kept->attrs[i] = (const void *)(to + ((const u8 *)kept->attrs[i] - from));
	return kept;
}

static int validate(struct request *request, const struct nlattr *attr, u64 takes)
{
	const unsigned int type = mnl_attr_get_type(attr);
	const unsigned int length = mnl_attr_get_payload_len(attr);
	struct policy policy = { 8, 8, 0, 0 };

	if (type > fake.attr_max)
		return refuse(request, -EINVAL, "Unknown attribute type");
	if (!(takes & 1ULL << type))
		return refuse(request, -EINVAL, "Unsupported attribute");
	if (policies[type].longest)
		policy = policies[type];
	if (length < policy.shortest || length > policy.longest)
		return refuse(request, -ERANGE, "Attribute failed policy validation");
	if (policy.most && (number(attr) < policy.least || number(attr) > policy.most))
		return refuse(request, -ERANGE, "integer out of range");
	if (type == PAXOS_KV_A_ITEM && !(attr->nla_type & NLA_F_NESTED))
		return refuse(request, -EINVAL, "NLA_F_NESTED is missing");
	return 0;
}

static int parse(struct request *request, u64 takes)
{
	const struct nlattr *attr;
	int error;

	mnl_attr_for_each(attr, request->header, GENL_HDRLEN) {
		error = takes ? validate(request, attr, takes) : 0;
		if (error)
			return error;
		if (mnl_attr_get_type(attr) <= PAXOS_A_MAX)
			request->attrs[mnl_attr_get_type(attr)] = attr;
	}
	return 0;
}

static int run(struct request *request)
{
	const u16 family = request->header->nlmsg_type;
	const bool kv = family == fake.kv_family;
	const struct command *command;
	u64 group;
	int error;

	if (family == GENL_ID_CTRL)
		return parse(request, 0) ?: group_family(request);
	if (!kv && family != fake.log_family)
		return -ENOENT;
	if (request->cmd > (kv ? PAXOS_KV_CMD_MAX : PAXOS_CMD_MAX) ||
	    (kv && request->cmd == PAXOS_KV_CMD_VALUE && !fake_large()))
		return -EOPNOTSUPP;
	command = &(kv ? kv_commands : log_commands)[request->cmd];
	error = command->run ? parse(request, command->takes) : -EOPNOTSUPP;
	if (error)
		return error;
	if (command->run == group_get && is_dump(request))
		return group_get(request);
	group = number(request->attrs[kv ? PAXOS_KV_A_GROUP : PAXOS_A_GROUP]);
	if (!group)
		return refuse(request, -EINVAL, "a group must be named");
	if (group > fake.groups)
		return refuse(request, -ENOENT, "no group %llu in this network namespace",
			      group);
	if (command->timed && !request->attrs[kv ? PAXOS_KV_A_TIMEOUT : PAXOS_A_TIMEOUT])
		return refuse(request, -EINVAL, "a timeout must be given");
	request->replica = &fake.replicas[group - 1];
	return command->run(request);
}

void fake_request(struct port *port, const struct nlmsghdr *header)
{
	const struct genlmsghdr *generic = mnl_nlmsg_get_payload(header);
	struct request request = { .port = port, .header = header };
	int result = -EINVAL;

	if (header->nlmsg_type < NLMSG_MIN_TYPE || !(header->nlmsg_flags & NLM_F_REQUEST))
		return;
	if (mnl_nlmsg_get_payload_len(header) >= GENL_HDRLEN) {
		request.cmd = generic->cmd;
		result = run(&request);
	}
	if (result != LATER)
		port_ack(port, header, result, request.text);
}
