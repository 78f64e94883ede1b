// SPDX-License-Identifier: GPL-2.0
/* Generic netlink: find the command, its attributes and its group. */
#include <string.h>
#include "fake.h"

/* @timed: it needs a time-out; @scoped: a narrowed socket may send it */
struct command {
	int (*run)(struct request *request);
	bool timed, scoped;
};

static const struct command kv_commands[PAXOS_KV_CMD_MAX + 1] = {
	[PAXOS_KV_CMD_TXN] = { change_txn, true, true },
	[PAXOS_KV_CMD_TXNS] = { change_txns, true, true },
	[PAXOS_KV_CMD_GRANT] = { change_numbers, true, true },
	[PAXOS_KV_CMD_KEEP] = { change_numbers, true, true },
	[PAXOS_KV_CMD_REVOKE] = { change_numbers, true, true },
	[PAXOS_KV_CMD_COMPACT] = { change_numbers, true, true },
	[PAXOS_KV_CMD_LIMIT] = { change_numbers, true, false },
	[PAXOS_KV_CMD_HISTORY] = { change_history, true, false },
	[PAXOS_KV_CMD_BARRIER] = { read_barrier, true, true },
	[PAXOS_KV_CMD_GET] = { read_get, false, true },
	[PAXOS_KV_CMD_VALUE] = { read_value, false, true },
	[PAXOS_KV_CMD_WATCH] = { watch_start, true, true },
	[PAXOS_KV_CMD_INFO] = { read_info, false, true },
	[PAXOS_KV_CMD_LEASES] = { read_leases, false, true },
	[PAXOS_KV_CMD_NARROW] = { scope_narrow, false, true },
};

static const struct command log_commands[PAXOS_CMD_MAX + 1] = {
	[PAXOS_CMD_GROUP_GET] = { group_status, false, true },
	[PAXOS_CMD_PROPOSE] = { group_propose, true, false },
	[PAXOS_CMD_READ] = { group_barrier, true, false },
	[PAXOS_CMD_LOG_GET] = { group_log, false, false },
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

static void parse(struct request *request)
{
	const struct nlattr *attr;

	mnl_attr_for_each(attr, request->header, GENL_HDRLEN)
		if (mnl_attr_get_type(attr) <= PAXOS_A_MAX)
			request->attrs[mnl_attr_get_type(attr)] = attr;
}

int request_group(struct request *request)
{
	const bool kv = request->header->nlmsg_type == fake.kv_family;
	const u64 group = number(request->attrs[kv ? PAXOS_KV_A_GROUP : PAXOS_A_GROUP]);

	if (!group)
		return refuse(request, -EINVAL, "a group must be named");
	if (group > fake.groups)
		return refuse(request, -ENOENT, "no group %llu in this network namespace",
			      group);
	request->replica = &fake.replicas[group - 1];
	return 0;
}

static int run(struct request *request)
{
	const u16 family = request->header->nlmsg_type;
	const bool kv = family == fake.kv_family;
	const struct command *command;
	int error;

	parse(request);
	if (family == GENL_ID_CTRL)
		return group_family(request);
	if (!kv && family != fake.log_family)
		return -ENOENT;
	if (request->cmd > (kv ? PAXOS_KV_CMD_MAX : PAXOS_CMD_MAX))
		return -EOPNOTSUPP;
	command = &(kv ? kv_commands : log_commands)[request->cmd];
	if (!command->run)
		return -EOPNOTSUPP;
	error = (kv ? policy_check(request) : 0) ?: scope_admit(request, command->scoped);
	if (error)
		return error;
	if (command->run == scope_narrow)
		return scope_narrow(request);
	/* A dump of the store reports a missing group in its first page. */
	if (is_dump(request) && (kv || command->run == group_status))
		return command->run(request);
	error = request_group(request);
	if (error)
		return error;
	if (command->timed && !request->attrs[kv ? PAXOS_KV_A_TIMEOUT : PAXOS_A_TIMEOUT])
		return refuse(request, -EINVAL, "a timeout must be given");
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
