// SPDX-License-Identifier: GPL-2.0
#include "consistency.h"

static bool needs_quorum(enum read_purpose purpose)
{
	return purpose == READ_LATEST;
}

void store_read(struct store *store, struct store_call *call, enum read_purpose purpose,
		struct paxos_request *get, store_done done)
{
	get->op = PAXOS_OP_GET;
	get->flags |= needs_quorum(purpose) ? 0 : PAXOS_F_LOCAL;
	store_ask(store, call, get, done);
}

void store_revision(struct store *store, struct store_call *call, enum read_purpose purpose,
		    store_done done)
{
	store_ask_op(store, call, needs_quorum(purpose) ? PAXOS_OP_BARRIER : PAXOS_OP_INFO, done);
}

void store_check_quorum(struct store *store, struct store_call *call, uint32_t ms,
			store_done done)
{
	store_ask(store, call, &(struct paxos_request){ .op = PAXOS_OP_BARRIER, .timeout = ms },
		  done);
}
