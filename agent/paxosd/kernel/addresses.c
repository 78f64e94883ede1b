// SPDX-License-Identifier: GPL-2.0
/* The commands of group.h that are about the members' addresses. */

#include "kernel/addresses.h"

void group_put_address(struct nlmsghdr *message, const union address *address)
{
	if (address->any.sa_family == AF_INET)
		mnl_attr_put(message, PAXOS_A_MEMBER_ADDRESS,
			     sizeof(address->in.sin_addr),
			     &address->in.sin_addr);
	else
		mnl_attr_put(message, PAXOS_A_MEMBER_ADDRESS,
			     sizeof(address->in6.sin6_addr),
			     &address->in6.sin6_addr);
	mnl_attr_put_u16(message, PAXOS_A_MEMBER_PORT,
			 htons(address_port(address)));
	if (address->any.sa_family == AF_INET6 && address->in6.sin6_scope_id)
		mnl_attr_put_u32(message, PAXOS_A_MEMBER_SCOPE,
				 address->in6.sin6_scope_id);
}

int group_hint(struct netlink *netlink, uint32_t group, uint8_t id,
	       const union address *address)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_PEER_SET,
						 group);
	struct nlattr *nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);

	mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, id);
	group_put_address(message, address);
	mnl_attr_nest_end(message, nest);
	return netlink_ask(netlink, NULL, NULL);
}

int group_links(struct netlink *netlink, const struct config *config)
{
	struct nlmsghdr *message = netlink_begin(netlink, PAXOS_CMD_LINKS_SET,
						 config->group);
	struct nlattr *nest;
	unsigned int i;

	for (i = 0; i < config->n_members; i++) {
		if (!config->members[i].second.any.sa_family)
			continue;
		nest = mnl_attr_nest_start(message, PAXOS_A_MEMBER);
		mnl_attr_put_u8(message, PAXOS_A_MEMBER_ID, config->members[i].id);
		group_put_address(message, &config->members[i].second);
		mnl_attr_nest_end(message, nest);
	}
	return netlink_ask(netlink, NULL, NULL);
}
