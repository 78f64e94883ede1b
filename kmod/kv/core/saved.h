/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_KV_SAVED_H
#define _PAXOS_KV_SAVED_H

#include <asm/byteorder.h>
#include <linux/build_bug.h>
#include "internal.h"

/*
 * A snapshot consists of a head, the leases, the fragments, the history, and an
 * end that counts them. Nothing else is needed: when the history is added again,
 * version by version, this restores the chain of every key, and the keys of every
 * lease.
 *
 * Like an entry, it has the lowest version that knows all of it. Version 2 has
 * leases whose ids were chosen, or was compacted by KV_COMPACT_BELOW. Version 3
 * is of a store whose values may be large, version 4 of one that has had a
 * notification. The key to notify is at the end of the record's value, and its
 * length is in the upper half of "sub". Version 5 is of a store that is "extended":
 * it may have long keys, and its limit is 0 while that is unset. Version 6 is of one that
 * has applied a batch: it is like version 5, and SAVED_LEAD follows the head.
 */
#define KV_SAVED_MAGIC		0x534b5850	/* "PXKS" */
#define KV_SAVED_VERSION	6
#define SAVED_BELOW	0x8000000000000000ULL	/* flag of "compacted" */

enum saved {
	SAVED_HEAD = 1,	/* magic, version, revision, compacted, limit, history */
	SAVED_LEASE,		/* id, ttl, renewed */
	SAVED_VERSION,		/* revision, sub, create, version, lease */
	SAVED_END,		/* leases, versions, used, fragments */
	SAVED_FRAGMENT,		/* instance, seq, slot, total, index */
	SAVED_LEAD,		/* of the revision over the slot */
};

#define SAVED_NUMBERS	5

/* A record; the key and the value follow. */
struct wire_saved {
	u8 what;
	u8 zero;
	__le16 key_len;
	__le32 value_len;
	__le64 number[SAVED_NUMBERS];
};

static_assert(sizeof(struct wire_saved) == 48, "record");

#endif
