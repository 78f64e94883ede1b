/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_KERNEL_GROUP_H
#define _PAXOSD_KERNEL_GROUP_H

/* The group in the kernel. One function for each netlink command. */

#include "member/config.h"
#include "member/group_state.h"
#include "storage/wal/wal.h"

#define GROUP_SILENT_MS	1000	/* a kernel that answers is heard more often */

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
/* Is the loaded module older than 1.6? @netlink must not be attached. */
bool group_module_is_outdated(struct netlink *netlink, uint32_t group);
/* @joins: no configuration names this host yet. */
int group_add(struct netlink *netlink, const struct config *config, bool joins,
	      uint32_t generation);
/* Update what can change in a group that exists: its keys, Encryption and Memory. */
int group_set(struct netlink *netlink, const struct config *config);
int group_memory(struct netlink *netlink, const struct config *config);
int group_roaming(struct netlink *netlink, const struct config *config);
int group_dscp(struct netlink *netlink, const struct config *config);
/* Set all second addresses. */
int group_links(struct netlink *netlink, const struct config *config);
/* If member @id is silent, have the kernel look for it at @address. */
int group_hint(struct netlink *netlink, uint32_t group, uint8_t id,
	       const union address *address);
int group_del(struct netlink *netlink, uint32_t group);
/* It will be added again from @config. If the cluster stays the same, its consumers wait. */
int group_del_temporarily(struct netlink *netlink, const struct config *config);
/*
 * Does the group that exists differ from the configuration? 1: yes, and
 * @difference says what. Only a @founder's file must match the first members.
 */
int group_compare(struct netlink *netlink, const struct config *config, bool founder,
		  char *difference, size_t size);
int group_attach(struct netlink *netlink, uint32_t group,
		 struct group_state *state);
/* Add the attributes that a record of @type has, but not its lsn. */
void group_put_record(struct nlmsghdr *message, const struct record *record, uint8_t type);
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
/* Leave the errno of a failed write in the kernel. */
int group_disk_error(struct netlink *netlink, uint32_t group, uint32_t agent, int error);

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
int group_pull(struct netlink *netlink, uint32_t group, uint32_t bytes, uint64_t lsn);
int group_records(struct netlink *netlink, wal_visit visit, void *context);

#endif
