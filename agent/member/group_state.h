/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_GROUP_STATE_H
#define _PAXOS_MEMBER_GROUP_STATE_H

/*
 * The answer to PAXOS_CMD_GROUP_GET. What programs act on has a field. For display, each
 * struct also has all its integer attributes by type: @has says which of them the kernel
 * has reported, and @numbers is 0 for the others.
 */

#include "member/netlink.h"

/* The links to a member. People and the kernel count them from 1. */
enum link {
	LINK_FIRST,
	LINK_SECOND,
	LINKS,
};

/**
 * struct group_member - a member of the configuration in force
 * @address: family 0: not known
 * @durable: the highest lsn that it has named
 * @commit: as last reported
 * @agent_heard: ms ago, UINT32_MAX: never
 * @rtt, @generation: as PAXOS_A_MEMBER_RTT and _GENERATION
 * @up, @instance: as PAXOS_A_MEMBER_UP and _INSTANCE
 * @interfaces: that traffic to it must use, by link; 0: any, -1: there is none
 * @second: its address on the second link; family 0: there is no such link
 * @link: the one in use
 * @links_up, @links_barred: as PAXOS_A_MEMBER_LINKS_UP and _BARRED
 * @build: "" if it is not known
 */
struct group_member {
	uint8_t id;
	uint8_t role;
	uint64_t commit;
	uint32_t agent_heard;
	uint32_t rtt;
	uint32_t generation;
	union address address;
	uint64_t durable;
	bool up;
	int interfaces[LINKS];
	uint64_t instance;
	union address second;
	enum link link;
	uint8_t links_up;
	uint8_t links_barred;
	char build[PAXOS_NL_BUILD_MAX + 1];
	bool has[PAXOS_A_MEMBER_MAX + 1];
	uint64_t numbers[PAXOS_A_MEMBER_MAX + 1];
};

/* A kernel subsystem that applies what the group chooses. */
struct group_consumer {
	char name[PAXOS_NL_NAME_MAX + 1];
	bool has[PAXOS_A_CONSUMER_MAX + 1];
	uint64_t numbers[PAXOS_A_CONSUMER_MAX + 1];
};

/**
 * struct group_state - what the kernel says about the group
 * @instance: random, of this group in this kernel
 * @agent: netlink port of the attached socket, or 0
 * @up: voters that are heard
 * @missing: a subsystem that is needed and not loaded, or ""
 * @highest: slot with a value
 * @applied: slot up to which all kernel subsystems have applied the log;
 *	@commit if there are none
 * @epoch_heard, @probing: as PAXOS_A_EPOCH_HEARD and PAXOS_A_PROBING
 * @state, @phase, @wait: enum paxos_nl_state, _phase, _wait
 * @stalled: ms that the oldest record has waited for the disk
 * @voters: set, by 1 << (id - 1)
 * @checksum, @mark: of its log, as PAXOS_A_CHECKSUM and PAXOS_A_MARK
 * @diverged: the lowest slot at which another member's log differs, 0: none
 * @differ: set of the members whose logs differ
 * @halted: this member applies nothing more because of that
 * @behind: it lacks slots that the other kernels no longer hold
 * @removed: as PAXOS_A_REMOVED
 * @knows_encryption: the module can encrypt them
 * @encryption: enum paxos_nl_encryption, of the kernel's datagrams
 * @forgot: as PAXOS_A_FORGOT
 * @generation: of this host
 * @superseded: a later generation has its id
 * @twin: another host with the same address takes part as this member
 * @untold: set of the members that must not be told @durable yet
 * @unready: as PAXOS_A_UNREADY
 * @lacks: set of the members whose disks are older copies
 * @doubles: set of the members that two hosts are
 * @level: the feature level on which the group has agreed
 * @levels: 1 + the highest that this kernel knows; 0: this host is not listed
 * @build: the name of that build
 * @agreed: the highest slot at which another member had the same checksum
 * @heard: ms since each member's kernel was heard, UINT32_MAX: never
 * @n_consumers: kernel subsystems that have the group open
 * @members, @consumers: only the first @n_members and @n_consumers are set; they must be last
 *
 * ATTACH fills in only @instance, @state, @durable and @lsn.
 */
struct group_state {
	uint32_t id;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	uint8_t self;
	uint8_t durability;
	uint8_t up;
	uint32_t agent;
	uint32_t window;
	uint32_t log_size;
	char missing[PAXOS_NL_NAME_MAX + 1];
	uint64_t instance;
	uint64_t incarnation;
	uint64_t commit;
	uint64_t highest;
	uint64_t applied;
	uint64_t lsn;
	uint64_t durable;
	uint32_t epoch;
	uint32_t epoch_heard;
	uint64_t probing;
	uint8_t state;
	uint8_t phase;
	uint8_t wait;
	uint8_t leader;
	uint8_t q1;
	uint8_t q2;
	uint32_t stalled;
	uint64_t ballot;
	uint64_t promised;
	uint64_t first;
	uint64_t voters;
	uint64_t checksum;
	uint64_t mark;
	uint64_t diverged;
	uint64_t differ;
	bool halted;
	bool behind;
	bool removed;
	bool knows_encryption;
	uint8_t encryption;
	uint64_t forgot;
	uint32_t generation;
	bool superseded;
	bool twin;
	uint64_t untold;
	uint64_t unready;
	uint64_t lacks;
	uint64_t doubles;
	uint8_t level;
	uint8_t levels;
	char build[PAXOS_NL_BUILD_MAX + 1];
	uint64_t agreed;
	uint32_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	bool has[PAXOS_A_MAX + 1];
	uint64_t numbers[PAXOS_A_MAX + 1];
	unsigned int n_consumers;
	unsigned int n_members;
	struct group_member members[PAXOS_NL_MEMBERS_MAX];
	struct group_consumer consumers[PAXOS_NL_CONSUMERS_MAX];
};

/* Member @id, or NULL. */
static inline const struct group_member *members_find(const struct group_state *state, uint8_t id)
{
	for (unsigned int i = 0; i < state->n_members; i++)
		if (state->members[i].id == id)
			return &state->members[i];
	return NULL;
}

void group_decode(struct group_state *state, const struct nlmsghdr *message);
/* Send the request that was begun, and decode its answer. Returns as netlink_ask(). */
int group_ask(struct netlink *netlink, struct group_state *state);
int group_get(struct netlink *netlink, uint32_t group, struct group_state *state);
/* The same on a socket of its own. */
int group_look(uint32_t group, struct group_state *state);

#endif
