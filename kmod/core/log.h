/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CORE_LOG_H
#define _PAXOS_CORE_LOG_H

#include <linux/types.h>
#include <linux/list.h>
#include "chunk.h"
#include "value.h"

/**
 * struct paxos_record - what must reach the disk, and in which order
 * @node: in the core's list of records that are not durable yet, by @lsn
 * @lsn: log sequence number; 0 when nothing is outstanding
 *
 * A record is part of the object that it describes, so recording a change
 * cannot fail. If the object changes again before the record is durable, the
 * record moves to the tail and gets a new lsn. This replaces the older record,
 * and replies that waited for that one are not sent.
 */
struct paxos_record {
	struct list_head node;
	u64 lsn;
};

#define PAXOS_ENTRY_CHOSEN	1	/* known to be chosen */
#define PAXOS_ENTRY_VOTED	2	/* accepted in its ballot, not learnt */
#define PAXOS_ENTRY_UNTOLD	4	/* its proposer gets a Done in this call */

/**
 * struct paxos_entry - what this member knows of one slot
 * @value: the value that was accepted or is known to be chosen; NULL: none
 * @ballot: in which @value was accepted
 * @found: as candidate: the value with the highest ballot in the promises
 * @found_ballot: the ballot of @found, if there is one
 * @votes: as leader: set of members that have durably accepted @value in
 *         @ballot
 * @record: of @value and @ballot
 * @low: the low bits of the slot
 * @flags: PAXOS_ENTRY_*
 */
struct paxos_entry {
	struct paxos_value *value;
	u64 ballot;
	struct paxos_value *found;
	union {
		u64 found_ballot;
		u64 votes;
	};
	struct paxos_record record;
	u32 low;
	u8 flags;
};

/**
 * struct paxos_log - the slots [@first, @first + @size)
 * @chunks: memory for the entries, as far as they are needed
 * @size: a power of two
 * @first: the lowest slot held; all below are chosen, delivered and trimmed
 * @last: the highest slot with a value, or @first - 1
 *
 * A slot outside this range is refused; it never replaces another slot. Every
 * slot from @first to @last has an entry.
 */
struct paxos_log {
	struct paxos_chunks chunks;
	u32 size;
	u64 first;
	u64 last;
};

/* The entry of @slot, or NULL: nothing was ever there, or it was trimmed. */
static inline struct paxos_entry *paxos_log_entry(const struct paxos_log *log,
						  u64 slot)
{
	return slot >= log->first && slot < log->chunks.end ?
	       paxos_chunks_at(&log->chunks, slot, sizeof(struct paxos_entry)) :
	       NULL;
}

void paxos_log_init(struct paxos_log *log, void **chunks,
		    struct paxos_entry *own, u32 size);

#endif
