/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_RESOURCE_INERT_H
#define _PAXOS_RESOURCE_INERT_H

/*
 * May this cluster fence, open, announce and start anything? linux/paxos_keys.h has the keys
 * that begin a history. These follow later:
 *
 *	dlm/history/serving/CLUSTER	old hosts that still take part, in words
 *	dlm/history/mark		put by the confirmation of a successor: a random number
 *					from 1 to 65535, which its reservation keys contain
 *	dlm/history/taken:WWID		the old hosts' keys have been removed from this disk
 *	dlm/history/ousted/ID		a disk on which that host has found another mark. It
 *					belongs to the host's lease
 */

#include <linux/paxos_keys.h>
#include "lib/paxosclient.h"

#define INERT_KEYS	PAXOS_KEYS_DLM "history/"
#define INERT_SERVING	INERT_KEYS "serving/"
#define INERT_MARK	INERT_KEYS "mark"
#define INERT_TAKEN	INERT_KEYS "taken:"
#define INERT_OUSTED	INERT_KEYS "ousted/"
#define INERT_TEXT	224

enum inert_cause {
	INERT_NOT,
	INERT_DISK,		/* only a key in dlm/history/ousted/ */
	INERT_UNCONFIRMED,
	INERT_COPY,
	INERT_SUCCEEDED,
};

/**
 * struct inert - the keys in dlm/history/; all text is printable ASCII
 * @mod: revision of dlm/history/inert; 0: there is no such key
 * @start: keys with a lower mod revision are inherited
 * @mark: or 0
 * @why: nothing may be done, and what ends that; "" with INERT_NOT
 * @serving: the value of one such key, or ""
 */
struct inert {
	enum inert_cause cause;
	uint64_t mod, start;
	uint16_t mark;
	char why[INERT_TEXT];
	char serving[INERT_TEXT];
};

/*
 * With PAXOS_F_LOCAL in @flags, a member that has just started may not know the keys yet. It does
 * after any quorum read or change. After an error, which is in the result, @inert is unchanged.
 */
const struct paxos_result *inert_read(struct paxos_client *client, uint32_t flags,
				      struct inert *inert);

#endif
