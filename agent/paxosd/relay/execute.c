// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include "relay/execute.h"

/* Hosts number their interfaces differently: take the one that members use. */
static uint32_t scope_here(int from)
{
	union address own = { 0 };
	socklen_t size = sizeof(own);

	if (getsockname(from, &own.any, &size) || own.any.sa_family != AF_INET6)
		return 0;
	return own.in6.sin6_scope_id;
}

static void put_member(struct nlmsghdr *message, int from,
		       const struct relay_request *request)
{
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);

	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, request->member);
	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ROLE, request->role);
	if (request->address_size) {
		mnl_attr_put(message, PAXOS_A_MEMBER_ADDRESS,
			     request->address_size, request->address);
		mnl_attr_put_u16(message, PAXOS_A_MEMBER_PORT, request->port);
	}
	if (request->scope)
		mnl_attr_put_u32(message, PAXOS_A_MEMBER_SCOPE, scope_here(from));
	mnl_attr_nest_end(message, nest);
}

static void put_request(struct netlink *netlink, uint32_t group, int from,
			const struct relay_request *request)
{
	struct nlmsghdr *message;

	if (request->command == RELAY_TRANSFER) {
		message = netlink_begin(netlink, PAXOS_CMD_TRANSFER, group);
		message->nlmsg_flags |= NLM_F_ACK;
		mnl_attr_put_u8(message, PAXOS_A_LEADER, request->member);
	} else {
		message = netlink_begin(netlink, PAXOS_CMD_RECONFIGURE, group);
		if (request->command == RELAY_LEVEL)
			mnl_attr_put_u8(message, PAXOS_A_LEVEL, request->level);
		else
			put_member(message, from, request);
	}
	mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, le32toh(request->timeout));
}

static void explain(struct relay_answer *answer, const struct netlink *netlink)
{
	snprintf(answer->text, sizeof(answer->text), "%.*s",
		 (int)sizeof(answer->text) - 1, netlink->error);
}

bool relay_execute(struct netlink *netlink, uint32_t group, int from,
		   const struct relay_request *request,
		   struct relay_answer *answer)
{
	if (!netlink_open(netlink)) {
		put_request(netlink, group, from, request);
		if (!netlink_send(netlink))
			return true;
	}
	*answer = (struct relay_answer){ .status = RELAY_UNREACHED };
	explain(answer, netlink);
	return false;
}

static int take_outcome(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	struct relay_answer *answer = context;

	(void)message;
	answer->outcome = netlink_u8(attrs[PAXOS_A_OUTCOME]);
	answer->epoch = htole32(netlink_u32(attrs[PAXOS_A_EPOCH]));
	answer->slot = htole64(netlink_u64(attrs[PAXOS_A_SLOT]));
	answer->elapsed = htole64(netlink_u64(attrs[PAXOS_A_ELAPSED]));
	return 0;
}

void relay_finish(struct netlink *netlink, struct relay_answer *answer)
{
	int error;

	*answer = (struct relay_answer){ .status = RELAY_ANSWERED };
	error = netlink_receive(netlink, take_outcome, answer);
	if (error == -ENOBUFS) {	/* the kernel's answer was lost */
		answer->status = RELAY_UNKNOWN;
	} else if (error) {
		answer->error = htole16(-error);
		explain(answer, netlink);
	}
}
