// SPDX-License-Identifier: GPL-2.0
/* Requests that paxosctl does not send, because it checks first or has no such command. */

#include <arpa/inet.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>
#include "group.h"

int __wrap_socket(int family, int type, int protocol);
int __wrap_setsockopt(int fd, int level, int name, const void *value, socklen_t size);
ssize_t __wrap_send(int fd, const void *bytes, size_t size, int flags);
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags);

static struct message {
	struct nlmsghdr header;
	union {
		struct genlmsghdr generic;
		struct nlmsgerr ack;
		char bytes[2048];
	};
} request, answer;

#define PUT(type, kind, value) put(type, &(kind){ value }, sizeof(kind))

static void begin(uint8_t command)
{
	request = (struct message){
		.header = { NLMSG_LENGTH(GENL_HDRLEN), GENL_ID_CTRL, NLM_F_REQUEST },
		.generic = { command, PAXOS_GENL_VERSION },
	};
}

static struct nlattr *put(uint16_t type, const void *value, size_t size)
{
	struct nlattr *attribute = (void *)&request + request.header.nlmsg_len;

	*attribute = (struct nlattr){ NLA_HDRLEN + size, type };
	memcpy(attribute + 1, value, size);
	request.header.nlmsg_len += NLA_ALIGN(attribute->nla_len);
	return attribute;
}

static void exchange(int fd)
{
	CHECK(__wrap_send(fd, &request, request.header.nlmsg_len, 0) > 0);
	CHECK(__wrap_recv(fd, &answer, sizeof(answer), 0) > 0);
}

PROGRAM(request_send, "request")
{
	const int fd = __wrap_socket(AF_NETLINK, SOCK_RAW, NETLINK_GENERIC);
	const struct message asked = request;
	const struct nlattr *id = (void *)&answer.bytes[GENL_HDRLEN];

	__wrap_setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, &(int){ 1 }, sizeof(int));
	begin(CTRL_CMD_GETFAMILY);
	put(CTRL_ATTR_FAMILY_NAME, PAXOS_GENL_NAME, sizeof(PAXOS_GENL_NAME));
	exchange(fd);
	while (id->nla_type != CTRL_ATTR_FAMILY_ID)
		id = (const void *)id + NLA_ALIGN(id->nla_len);
	request = asked;
	request.header.nlmsg_type = *(const uint16_t *)(id + 1);
	request.header.nlmsg_flags |= NLM_F_ACK;
	exchange(fd);
	return 0;
}

static bool is_answered(unsigned int host, int error, const char *words)
{
	ON(host, "request");
	return answer.header.nlmsg_type == NLMSG_ERROR && answer.ack.error == -error &&
	       memmem(&answer, answer.header.nlmsg_len, words, strlen(words));
}

SCENARIO(only_a_leader_transfers_or_resigns_and_is_then_replaced)
{
	uint64_t ballot;

	found(5, "");
	UNTIL(state(2, "leader") == 1);
	begin(PAXOS_CMD_TRANSFER);
	PUT(PAXOS_A_GROUP, uint32_t, 1);
	PUT(PAXOS_A_LEADER, uint8_t, 2);
	PUT(PAXOS_A_TIMEOUT, uint32_t, 100);
	CHECK(is_answered(2, ENOLINK, "this member does not lead"));
	begin(PAXOS_CMD_RESIGN);
	PUT(PAXOS_A_GROUP, uint32_t, 1);
	CHECK(is_answered(2, EALREADY, "this member neither leads nor campaigns"));
	ballot = state(1, "ballot");
	CHECK(is_answered(1, 0, ""));
	CHECK(state(await_leader(1, 5), "ballot") != ballot);
}

static void add_group_of_two(uint8_t q1)
{
	static const char zeros[16];
	struct nlattr *nest;

	begin(PAXOS_CMD_GROUP_ADD);
	PUT(PAXOS_A_GROUP, uint32_t, 9);
	put(PAXOS_A_CLUSTER, zeros, sizeof(zeros));
	put(PAXOS_A_KEY, zeros, sizeof(zeros));
	PUT(PAXOS_A_SELF, uint8_t, 1);
	PUT(PAXOS_A_Q1, uint8_t, q1);
	PUT(PAXOS_A_Q2, uint8_t, 1);
	for (unsigned int id = 1; id <= 2; id++) {
		nest = put(PAXOS_A_MEMBER | NLA_F_NESTED, "", 0);
		PUT(PAXOS_A_MEMBER_ID, uint8_t, id);
		PUT(PAXOS_A_MEMBER_ADDRESS, uint32_t, hosts[id].address);
		PUT(PAXOS_A_MEMBER_PORT, uint16_t, htons(7500));
		nest->nla_len = (void *)&request + request.header.nlmsg_len - (void *)nest;
	}
}

SCENARIO(the_kernel_refuses_quorums_that_need_not_overlap)
{
	node_switch_on(NODE(1));
	add_group_of_two(1);
	CHECK(is_answered(1, EINVAL, ""));
	CHECK(!count_lines(OUTPUT(1, "paxosctl group list"), "9 *"));
	add_group_of_two(2);
	CHECK(is_answered(1, 0, ""));
	CHECK(count_lines(OUTPUT(1, "paxosctl group list"), "9 *"));
}
