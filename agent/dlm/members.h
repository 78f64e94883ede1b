/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_MEMBERS_H
#define _PAXOS_DLM_MEMBERS_H

/*
 * The members of the group: their ids are the hosts' numbers, and paxos knows where
 * they are.
 */

#include "base/address.h"
#include "member/netlink.h"
#include "view.h"

/**
 * struct members - the group as this host's kernel knows it
 * @instance: changes when the group is deleted and added again
 * @addresses: by id; AF_UNSPEC: there is no such member
 * @silent: ms since the host's kernel was heard; 0: it takes part
 */
struct members {
	uint32_t group;
	uint64_t instance;
	uint8_t self;
	union address addresses[VIEW_HOSTS];
	uint32_t silent[VIEW_HOSTS];
};

/* 0, or a negative errno with netlink->error set. */
int members_get(struct netlink *netlink, uint32_t group,
		struct members *members);

#endif
