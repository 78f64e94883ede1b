/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_CLAIM_H
#define _PAXOSD_RECOVERY_CLAIM_H

/*
 * A host asks the leader for a new generation of its id. Request and answer travel on one
 * authenticated connection, which cannot be replayed, and only the proposal that began
 * an epoch is answered with it. So no two hosts get the same generation.
 */

#include "catchup/log_client.h"

/* If members differ, the later one here counts. */
enum claim_verdict {
	CLAIM_SILENT,		/* no member answers */
	CLAIM_STRANGER,		/* they have another key; or are older, and lack this id */
	CLAIM_TOO_OLD,		/* the group has no generations */
	CLAIM_LATER,		/* it has no leader, or is busy */
	CLAIM_REMOVED,		/* the id must be added again */
	CLAIM_UNUSED,		/* the id has never been a member's */
	CLAIM_TAKEN,		/* the member is still up */
	CLAIM_REFUSED,
	CLAIM_GRANTED,
};

struct claim {
	enum claim_verdict verdict;
	uint32_t generation;		/* if granted */
	bool votes;			/* it inherits a vote */
	char reason[CLIENT_ERROR_SIZE + 32];	/* otherwise */
};

/* How long to go on asking. */
enum claim_patience {
	CLAIM_GLANCES,		/* not for a leader */
	CLAIM_ASKS,		/* half a minute for a leader */
	CLAIM_WAITS,		/* without a limit for a leader */
	CLAIM_INSISTS,		/* and for a member that answers */
};

/*
 * Ask the members in the file, or else contacts. @waits, if set, is for systemd_waits().
 * False: a signal to end came.
 */
bool claim_await(struct agent *agent, struct claim *claim, const char *waits,
		 enum claim_patience patience);
/* What a person can do about a verdict below CLAIM_TAKEN, as a sentence. */
const char *claim_remedy(const struct claim *claim);
/* Say why there is no new generation. Returns -1. */
int claim_explain(const struct agent *agent, const struct claim *claim);

#endif
