/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_GROUP_H
#define _PAXOSD_KERNEL_GROUP_H

/* The group in the kernel. One function for each netlink command. */

#include "common/config.h"
#include "common/netlink.h"
#include "storage/wal/wal.h"

#define GROUP_SILENT_MS	1000	/* a kernel that answers is heard more often */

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
 * @generation: as PAXOS_A_MEMBER_GENERATION
 * @up, @instance: as PAXOS_A_MEMBER_UP and _INSTANCE
 * @interfaces: that traffic to it must use, by link; 0: any, -1: there is none
 * @second: its address on the second link; family 0: there is no such link
 * @link: the one in use
 * @links_up, @links_barred: as PAXOS_A_MEMBER_LINKS_UP and _BARRED
 */
struct group_member {
	uint8_t id;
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
};

/**
 * struct group_state - what the kernel says about the group
 * @instance: random, of this group in this kernel
 * @highest: slot with a value
 * @applied: slot up to which all kernel subsystems have applied the log;
 *	@commit if there are none
 * @epoch_heard: as PAXOS_A_EPOCH_HEARD
 * @state, @phase, @wait: enum paxos_nl_state, _phase, _wait
 * @stalled: ms that the oldest record has waited for the disk
 * @voters: set, by 1 << (id - 1)
 * @checksum, @mark: of its log, as PAXOS_A_CHECKSUM and PAXOS_A_MARK
 * @diverged: the lowest slot at which another member's log differs, 0: none
 * @differ: set of the members whose logs differ
 * @halted: this member applies nothing more because of that
 * @behind: it lacks slots that the other kernels no longer hold
 * @knows_roaming: the module takes group_roaming() and group_hint()
 * @knows_dscp: the module marks its datagrams
 * @knows_encryption: the module can encrypt them
 * @encryption: enum paxos_nl_encryption, of the kernel's datagrams
 * @forgot: as PAXOS_A_FORGOT
 * @generation: of this host
 * @superseded: a later generation has its id
 * @twin: another host with the same address takes part as this member
 * @untold: set of the members that must not be told @durable yet
 * @unready: as PAXOS_A_UNREADY, if the module @knows_unready
 * @lacks: set of the members whose disks are older copies
 * @doubles: set of the members that two hosts are
 * @level: the feature level on which the group has agreed
 * @levels: 1 + the highest that this kernel knows; 0: its build is older than 1.2
 * @build: the name of that build
 * @agreed: the highest slot at which another member had the same checksum
 * @heard: ms since each member's kernel was heard, UINT32_MAX: never
 * @n_consumers: kernel subsystems that have the group open
 * @members: only the first @n_members are set; it must be the last field
 *
 * ATTACH fills in only @instance, @state, @durable and @lsn.
 */
struct group_state {
	uint64_t instance;
	uint64_t incarnation;
	uint64_t commit;
	uint64_t highest;
	uint64_t applied;
	uint64_t lsn;
	uint64_t durable;
	uint32_t epoch;
	uint32_t epoch_heard;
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
	bool knows_roaming;
	bool knows_dscp;
	bool knows_encryption;
	uint8_t encryption;
	uint64_t forgot;
	uint32_t generation;
	bool superseded;
	bool twin;
	uint64_t untold;
	uint64_t unready;
	bool knows_unready;
	uint64_t lacks;
	uint64_t doubles;
	uint8_t level;
	uint8_t levels;
	char build[PAXOS_NL_BUILD_MAX + 1];
	uint64_t agreed;
	uint32_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	unsigned int n_consumers;
	unsigned int n_members;
	struct group_member members[PAXOS_NL_MEMBERS_MAX];
};

/* What the agents' heartbeats say about another member. */
struct group_peer {
	uint8_t id;
	bool suspected;
	bool known;		/* the fields below are set */
	uint32_t heard;		/* ms ago */
	uint32_t generation;	/* that @durable is about */
	uint64_t commit;
	uint64_t durable;
	uint64_t incarnation;
	uint64_t checksum;
	uint64_t mark;
	const char *build;	/* "": 1.1 or older; NULL: unknown, or the kernel is */
	uint8_t level;		/* the highest feature level that it knows */
};

/* Results are 0 or a negative errno, with netlink->error set. */
/* Can the module encrypt? 1, 0 or a negative errno. No group has to exist. */
int group_can_encrypt(struct netlink *netlink);
/* @joins: no configuration names this host yet. */
int group_add(struct netlink *netlink, const struct config *config, bool joins,
	      uint32_t generation);
int group_get(struct netlink *netlink, uint32_t group,
	      struct group_state *state);
/* Update what can change in a group that exists: its keys, Encryption and Memory. */
int group_set(struct netlink *netlink, const struct config *config);
int group_roaming(struct netlink *netlink, const struct config *config);
/* -EOPNOTSUPP, without netlink->error: the module is too old. */
int group_dscp(struct netlink *netlink, const struct config *config);
/* Set all second addresses. -EOPNOTSUPP: the module is too old. */
int group_links(struct netlink *netlink, const struct config *config);
/* If member @id is silent, have the kernel look for it at @address. */
int group_hint(struct netlink *netlink, uint32_t group, uint8_t id,
	       const union address *address);
int group_del(struct netlink *netlink, uint32_t group);
/*
 * Does the group that exists differ from the configuration? 1: yes, and
 * @difference says what. Only a @founder's file must match the first members.
 */
int group_compare(struct netlink *netlink, const struct config *config, bool founder,
		  char *difference, size_t size);
int group_attach(struct netlink *netlink, uint32_t group,
		 struct group_state *state);
/* Records are sent in batches. Do not use @netlink otherwise until the end. */
void group_restore_begin(struct netlink *netlink, uint32_t group);
int group_restore(struct netlink *netlink, uint32_t group,
		  const struct record *record);
int group_restore_end(struct netlink *netlink);
/* @doubtful: as in struct wal */
int group_start(struct netlink *netlink, uint32_t group, uint64_t incarnation,
		uint64_t lsn, uint64_t doubtful);
/* Without @confirm, a refusal goes unnoticed: the next request skips it as stale. */
int group_peers(struct netlink *netlink, uint32_t group,
		const struct group_peer *peers, unsigned int n, bool confirm);
/* Set PAXOS_A_UNREADY, unless @epoch has ended. */
int group_unready(struct netlink *netlink, uint32_t group, uint32_t epoch, uint64_t unready);

/*
 * Get a checkpoint: what the slots up to @slot have left behind. @bytes has
 * room for WAL_CHECKPOINT_MAX.
 */
int group_checkpoint(struct netlink *netlink, uint32_t group, uint64_t *slot,
		     uint8_t *bytes, uint32_t *length);

/* What status shows about the log. @agent: port of the attached socket. */
struct group_space {
	uint32_t agent;
	uint64_t used;
	uint64_t bound;
	uint64_t first;
	uint64_t goes;
	uint8_t held;
};

int group_space(struct netlink *netlink, uint32_t group,
		const struct group_space *space);

/* The disk of member @id was at @durable, as it once said. */
int group_heard(struct netlink *netlink, uint32_t group, uint8_t id,
		uint32_t generation, uint64_t durable);
int group_campaign(struct netlink *netlink, uint32_t group);
int group_resign(struct netlink *netlink, uint32_t group);
int group_transfer(struct netlink *netlink, uint32_t group, uint8_t to,
		   uint32_t timeout);

/*
 * Give member @id the role @role; a new member needs an @address. The answer
 * comes through group_changed(): @made says whether such a configuration is in
 * force.
 */
int group_change(struct netlink *netlink, uint32_t group, uint8_t id,
		 uint8_t role, const union address *address, uint32_t timeout);
/* The same for a feature level. */
int group_raise(struct netlink *netlink, uint32_t group, uint8_t level,
		uint32_t timeout);
int group_changed(struct netlink *netlink, bool *made);

/*
 * All records up to @lsn are on the disk: ask for the next ones. The answer
 * comes through group_records().
 */
int group_pull(struct netlink *netlink, uint32_t group, uint64_t lsn);
int group_records(struct netlink *netlink, wal_visit visit, void *context);

#endif
