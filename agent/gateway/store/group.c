// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/genetlink.h>
#include "common/service_group.h"
#include "group.h"

static void take_cluster(struct group *group, const struct nlattr *id)
{
	struct cluster_id cluster = { 0 };

	if (id && mnl_attr_get_payload_len(id) == sizeof(cluster))
		memcpy(&cluster, mnl_attr_get_payload(id), sizeof(cluster));
	/* The ballots of a new cluster may be lower. */
	if (!group_in_cluster(group, &cluster))
		group->term = 0;
	group->cluster = cluster;
}

/*
 * The term is the whole ballot, because two leaders can share its round. A member
 * never follows a ballot below its promise, and the promise survives a restart.
 */
static void take_term(struct group *group, const struct nlattr *const attrs[])
{
	const uint64_t promised = netlink_u64(attrs[PAXOS_A_PROMISED]);
	uint64_t term = netlink_u64(attrs[PAXOS_A_BALLOT]);

	if (!group->leader && promised > term)
		term = promised;
	if (term > group->term)
		group->term = term;
}

static int take(void *context, const struct nlmsghdr *message,
		const struct nlattr *const attrs[])
{
	const struct nlattr *member[PAXOS_A_MEMBER_MAX + 1], *attr;
	struct group *group = context;
	const uint8_t wait = netlink_u8(attrs[PAXOS_A_WAIT]);
	uint8_t id;

	group->self = netlink_u8(attrs[PAXOS_A_SELF]);
	group->leader = wait == PAXOS_NL_WAIT_QUORUM ? 0 :
						       netlink_u8(attrs[PAXOS_A_LEADER]);
	take_cluster(group, attrs[PAXOS_A_CLUSTER]);
	take_term(group, attrs);
	group->restoring = netlink_u8(attrs[PAXOS_A_STATE]) == PAXOS_NL_STATE_RESTORING;
	group->healthy = wait == PAXOS_NL_WAIT_NONE;
	group->commit = netlink_u64(attrs[PAXOS_A_COMMIT]);
	group->epoch = netlink_u32(attrs[PAXOS_A_EPOCH]);
	group->level = netlink_u8(attrs[PAXOS_A_LEVEL]);
	group->too_old = !attrs[PAXOS_A_LEVEL];
	memset(group->addresses, 0, sizeof(group->addresses));
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(attr) != PAXOS_A_MEMBER)
			continue;
		netlink_parse_nested(attr, member, PAXOS_A_MEMBER_MAX);
		id = netlink_u8(member[PAXOS_A_MEMBER_ID]);
		if (!id || id > PAXOS_NL_MEMBERS_MAX)
			continue;
		netlink_address(&group->addresses[id], member);
		group->learners[id] = netlink_u8(member[PAXOS_A_MEMBER_ROLE]) ==
				      PAXOS_NL_ROLE_LEARNER;
		group->up[id] = netlink_u8(member[PAXOS_A_MEMBER_UP]);
		group->commits[id] = netlink_u64(member[PAXOS_A_MEMBER_COMMIT]);
	}
	return 0;
}

int group_read(struct group *group, struct netlink *netlink, char *error,
	       size_t size)
{
	const int result = group->number ? 0 :
			   service_group(netlink, group->config, &group->number, error, size);

	if (result)
		return result;
	netlink_begin(netlink, PAXOS_CMD_GROUP_GET, group->number);
	if (!netlink_ask(netlink, take, group))
		return 0;
	group->leader = 0;
	group->healthy = false;
	snprintf(error, size, "group %" PRIu32 ": %s: is paxosd started?",
		 group->number, netlink->error);
	return EXIT_FAILURE;
}

int group_transfer(uint32_t group, uint8_t to, uint32_t ms)
{
	struct nlmsghdr *message;
	struct netlink netlink;
	int error = netlink_open(&netlink);

	if (!error) {
		message = netlink_begin(&netlink, PAXOS_CMD_TRANSFER, group);
		mnl_attr_put_u8(message, PAXOS_A_LEADER, to);
		mnl_attr_put_u32(message, PAXOS_A_TIMEOUT, ms);
		error = netlink_ask(&netlink, NULL, NULL);
	}
	netlink_close(&netlink);
	return error;
}
