/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_GROUP_H
#define _PAXOS_ETCD_GROUP_H

/* The group of which the store is, as this host's kernel knows it. */

#include <stdint.h>
#include "common/netlink.h"

/**
 * struct group - what etcd's answers say of the cluster
 * @number: on this host
 * @cluster: the first 8 bytes of the cluster's id
 * @self: this member
 * @leader: 0: none is known
 * @round: of the leader's ballot, which etcd calls the term
 * @commit: last slot that is known to be chosen, with all before
 * @addresses: by the id of the member; AF_UNSPEC: there is none
 * @learners: those that do not vote
 * @too_old: the modules predate feature levels, and cannot read ranges of keys
 */
struct group {
	uint32_t number;
	uint64_t cluster;
	uint8_t self;
	uint8_t leader;
	uint64_t round;
	uint64_t commit;
	union address addresses[PAXOS_NL_MEMBERS_MAX + 1];
	bool learners[PAXOS_NL_MEMBERS_MAX + 1];
	bool too_old;
};

/* Ask about group->number; 0: the only group here. 0, or -1 with a sentence. */
int group_read(struct group *group, struct netlink *netlink, char *error,
	       size_t size);

#endif
