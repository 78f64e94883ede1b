/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOS_LIB_USAGE_H
#define _PAXOS_LIB_USAGE_H

/* PAXOS_KV_CMD_USAGE, for our own programs. The shared library does not export this. */

#include "paxosclient.h"

#define PAXOS_USAGE_KINDS (PAXOS_KV_USAGE_BYTES + 1)

/* @id: a gid if @group, a uid if @user. @name, @prefix: with ? for all but printable ASCII */
struct paxos_usage {
	uint32_t id;
	bool user, group, refused;
	uint64_t used, limit;
	char name[16], prefix[PAXOS_KV_USAGE_KEY_MAX + 1];
};

/*
 * Fill @usage, by enum paxos_kv_usage_kind; what is not reported is all zeros. @client must
 * have used the store, and have no call under way.
 */
int paxos_usage_get(struct paxos_client *client, struct paxos_usage usage[PAXOS_USAGE_KINDS]);

#endif
