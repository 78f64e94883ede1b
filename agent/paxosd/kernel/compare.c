// SPDX-License-Identifier: GPL-2.0
/* Is the group that the kernel has already the one that the file describes? */

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <linux/genetlink.h>
#include "kernel/group.h"

struct comparison {
	const struct config *config;
	bool founder;
	uint64_t members;	/* in the kernel and the file */
	char *difference;
	size_t size;
};

__attribute__((format(printf, 2, 3)))
static void differs(struct comparison *comparison, const char *format, ...)
{
	va_list args;

	if (comparison->difference[0])
		return;
	va_start(args, format);
	vsnprintf(comparison->difference, comparison->size, format, args);
	va_end(args);
}

static void compare_number(struct comparison *comparison, const char *name,
			   uint64_t kernel, uint64_t file)
{
	if (kernel != file)
		differs(comparison,
			"%s is %llu in the kernel and %llu in the file", name,
			(unsigned long long)kernel, (unsigned long long)file);
}

/* What the file does not set cannot differ. */
static void compare_default(struct comparison *comparison, const char *name,
			    uint64_t kernel, uint64_t file)
{
	if (file)
		compare_number(comparison, name, kernel, file);
}

static void compare_member(struct comparison *comparison,
			   const struct nlattr *nest)
{
	static const char *const roles[] = { "voter", "learner" };
	const struct nlattr *attr[PAXOS_A_MEMBER_MAX + 1];
	char there[ADDRESS_NAME_SIZE], here[ADDRESS_NAME_SIZE];
	const struct config_member *member;
	union address address;
	uint8_t id, role;

	netlink_parse_nested(nest, attr, PAXOS_A_MEMBER_MAX);
	id = netlink_u8(attr[PAXOS_A_MEMBER_ID]);
	role = netlink_u8(attr[PAXOS_A_MEMBER_ROLE]);
	netlink_address(&address, attr);
	member = config_member(comparison->config, id);
	if (!member) {
		differs(comparison, "member %u is not in the file", id);
		return;
	}
	comparison->members |= 1ULL << (id - 1);
	if (role != member->role)
		differs(comparison,
			"member %u is a %s in the kernel and a %s in the file",
			id, roles[role & 1], roles[member->role]);
	/* The others are where the kernel finds them. */
	if (id == comparison->config->self &&
	    !address_same(&address, &member->address) &&
	    address_here(&member->address))
		differs(comparison, "member %u has address %s in the kernel and %s in the file",
			id, address_name(&address, there),
			address_name(&member->address, here));
}

/*
 * Is this member's own address the one in the file? If the host no longer has
 * that one, the kernel has gone on from another.
 */
static void compare_self(struct comparison *comparison,
			 const struct nlmsghdr *message)
{
	const uint8_t self = comparison->config->self;
	char there[ADDRESS_NAME_SIZE], here[ADDRESS_NAME_SIZE];
	const struct config_member *member =
		config_member(comparison->config, self);
	const struct nlattr *attr[PAXOS_A_MEMBER_MAX + 1], *nest;
	union address address;

	mnl_attr_for_each(nest, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(nest) != PAXOS_A_MEMBER)
			continue;
		netlink_parse_nested(nest, attr, PAXOS_A_MEMBER_MAX);
		netlink_address(&address, attr);
		if (netlink_u8(attr[PAXOS_A_MEMBER_ID]) == self &&
		    !address_same(&address, &member->address) &&
		    address_here(&member->address))
			differs(comparison, "it listens on %s, but in the file member %u has %s",
				address_name(&address, there), self,
				address_name(&member->address, here));
	}
}

static void compare_members(struct comparison *comparison,
			    const struct nlmsghdr *message,
			    const struct nlattr *const attrs[])
{
	const struct config *config = comparison->config;
	const struct nlattr *attr;
	unsigned int majority = 0, i;

	for (i = 0; i < config->n_members; i++)
		majority += config->members[i].role == PAXOS_NL_ROLE_VOTER;
	majority = majority / 2 + 1;
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr))
		if (mnl_attr_get_type(attr) == PAXOS_A_MEMBER)
			compare_member(comparison, attr);
	for (i = 0; i < config->n_members; i++)
		if (!(comparison->members &
		      1ULL << (config->members[i].id - 1)))
			differs(comparison, "it has no member %u",
				config->members[i].id);
	compare_number(comparison, "PrepareQuorum",
		       netlink_u8(attrs[PAXOS_A_Q1]), config->q1 ?: majority);
	compare_number(comparison, "AcceptQuorum",
		       netlink_u8(attrs[PAXOS_A_Q2]), config->q2 ?: majority);
}

static int compare(void *context, const struct nlmsghdr *message,
		   const struct nlattr *const attrs[])
{
	struct comparison *comparison = context;
	const struct config *config = comparison->config;
	const struct nlattr *cluster = attrs[PAXOS_A_CLUSTER];

	if (!cluster ||
	    mnl_attr_get_payload_len(cluster) != PAXOS_CLUSTER_SIZE ||
	    memcmp(mnl_attr_get_payload(cluster), config->cluster,
		   PAXOS_CLUSTER_SIZE))
		differs(comparison, "it belongs to another Cluster");
	compare_number(comparison, "Self", netlink_u8(attrs[PAXOS_A_SELF]),
		       config->self);
	if (netlink_u8(attrs[PAXOS_A_DURABILITY]) != config->durability)
		differs(comparison, "its Durability differs from the file's");
	/* The file is only the first configuration; later ones were chosen. */
	if (comparison->founder && netlink_u32(attrs[PAXOS_A_EPOCH]) == 1)
		compare_members(comparison, message, attrs);
	else
		compare_self(comparison, message);
	compare_default(comparison, "Window",
			netlink_u32(attrs[PAXOS_A_WINDOW]), config->window);
	compare_default(comparison, "LogSize",
			netlink_u32(attrs[PAXOS_A_LOG_SIZE]),
			config->log_size);
	/* The kernel hides the key, and Memory can change: see group_set(). */
	return 0;
}

int group_compare(struct netlink *netlink, const struct config *config, bool founder,
		  char *difference, size_t size)
{
	struct comparison comparison = {
		.config = config,
		.founder = founder,
		.difference = difference,
		.size = size,
	};
	int result;

	difference[0] = '\0';
	netlink_begin(netlink, PAXOS_CMD_GROUP_GET, config->group);
	result = netlink_ask(netlink, compare, &comparison);
	return result ?: difference[0] != '\0';
}
