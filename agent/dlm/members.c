// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <linux/genetlink.h>
#include "members.h"

static int take(void *context, const struct nlmsghdr *message,
		const struct nlattr *const attrs[])
{
	const struct nlattr *member[PAXOS_A_MEMBER_MAX + 1], *attr;
	struct members *members = context;
	uint8_t id;

	members->self = netlink_u8(attrs[PAXOS_A_SELF]);
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_A_MEMBER)
			continue;
		netlink_parse_nested(attr, member, PAXOS_A_MEMBER_MAX);
		id = netlink_u8(member[PAXOS_A_MEMBER_ID]);
		if (!id || id >= VIEW_HOSTS)
			continue;
		netlink_address(&members->addresses[id], member);
		if (id != members->self &&
		    !netlink_u8(member[PAXOS_A_MEMBER_UP]))
			members->silent[id] =
				netlink_u32(member[PAXOS_A_MEMBER_HEARD]) ?: 1;
	}
	return 0;
}

int members_get(struct netlink *netlink, uint32_t group,
		struct members *members)
{
	memset(members, 0, sizeof(*members));
	members->group = group;
	netlink_begin(netlink, PAXOS_CMD_GROUP_GET, group);
	return netlink_ask(netlink, take, members);
}
