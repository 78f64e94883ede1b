/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef _PAXOS_LIB_GRANTS_H
#define _PAXOS_LIB_GRANTS_H

/*
 * The grants of a client's group on this host, for our own programs. The shared library
 * does not export this. Both calls return 0 or an error: -EOPNOTSUPP if the module has no
 * grants, and -ENOPROTOOPT if it is not loaded.
 */

#include "paxosclient.h"

/* @id: a gid if @group, else a uid. @quota: bytes, if it may @write */
struct paxos_grant {
	struct paxos_bytes prefix;
	uint32_t id;
	bool group, write;
	uint64_t quota;
};

int paxos_grants_set(struct paxos_client *client, const struct paxos_grant *grants, size_t n);
int paxos_grants_each(struct paxos_client *client,
		      void (*visit)(void *context, const struct paxos_grant *grant),
		      void *context);

#endif
