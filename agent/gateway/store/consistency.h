/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_CONSISTENCY_H
#define _PAXOS_GATEWAY_CONSISTENCY_H

/* Dialects say what a read is for. Whether it asks a quorum is decided here. */

#include "store.h"

enum read_purpose {
	READ_LATEST,	/* it must see every write that has completed */
	READ_STALE,	/* the client accepts stale data */
	READ_FOLLOW_UP,	/* it need only see what an earlier answer of this replica has shown */
	READ_GUESS,	/* a transaction checks the result before anything depends on it */
	READ_REPLICA,	/* to see what this host has, even without a quorum */
};

/* For a client, which may have @allowed stale data. */
static inline enum read_purpose read_for_client(bool allowed)
{
	return allowed ? READ_STALE : READ_LATEST;
}

/* Read one page of keys. @get is a PAXOS_OP_GET but for its op, which this sets. */
void store_read(struct store *store, struct store_call *call, enum read_purpose purpose,
		struct paxos_request *get, store_done done);
/* Ask for a revision that is recent enough for @purpose. Reads of it are follow-ups. */
void store_revision(struct store *store, struct store_call *call, enum read_purpose purpose,
		    store_done done);
/* Fail unless this host reaches a quorum and catches up within @ms; 0: the usual time. */
void store_check_quorum(struct store *store, struct store_call *call, uint32_t ms,
			store_done done);

#endif
