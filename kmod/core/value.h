/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_VALUE_H
#define _PAXOS_CORE_VALUE_H

#include <linux/types.h>

#define PAXOS_VALUE_MAX		32768	/* bytes of one value */

enum paxos_kind {
	PAXOS_NOOP = 0,		/* fills a slot, is empty, never delivered */
	PAXOS_DATA = 1,		/* bytes from a proposer */
	PAXOS_CONFIG = 2,	/* a configuration, as wire.h lays it out */
	PAXOS_KINDS,
};

/**
 * struct paxos_origin - which proposal a value comes from
 * @incarnation: number of the proposer's life; a later life has a higher one
 * @seq: number of the proposal within that life, from 1
 * @member: the proposer, 1..64; 0 for a no-op that only fills a gap
 *
 * The learner delivers each origin only once, so a proposal may be repeated.
 */
struct paxos_origin {
	u64 incarnation;
	u64 seq;
	u8 member;
};

/**
 * struct paxos_value - bytes that may be chosen, and where they came from
 * @refs: number of references. Only the core changes it, so the lock of the
 *        core's caller is held then
 * @len: length of @bytes, at most PAXOS_VALUE_MAX
 * @kind: enum paxos_kind
 * @spare: free for use by ops->value_alloc()
 * @origin: the proposal
 * @next: while it is in the leader's backlog
 * @bytes: never changed once the value was filled in
 */
struct paxos_value {
	u32 refs;
	u32 len;
	u8 kind;
	u8 spare;
	struct paxos_origin origin;
	struct paxos_value *next;
	u8 bytes[];
};

#endif
