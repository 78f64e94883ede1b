/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_INDEX_H
#define _PAXOSD_WAL_INDEX_H

/*
 * Where in the log the slots' values are, and how much of the log is on the
 * disk: for threads that read the log while another one writes it. Built when
 * the log is read at the start, updated while it is written. 40 bytes for each
 * stretch.
 */

#include <pthread.h>
#include <stdatomic.h>
#include "storage/wal/wal.h"

#define WAL_STRETCH	(256 << 10)	/* bytes; it ends with a batch */

/**
 * struct wal_stretch - consecutive batches of a segment
 * @sequence: of the segment
 * @offset: of the first one
 * @highest: slot whose value is in it or anywhere before it
 * @commit: the highest commit in it or before it
 * @before: &wal_index.bytes when it began
 */
struct wal_stretch {
	uint64_t sequence;
	uint64_t offset;
	uint64_t highest;
	uint64_t commit;
	uint64_t before;
};

/**
 * struct wal_part - a segment
 * @end: everything before this offset is on the disk
 * @highest: slot whose value is in it or anywhere before it
 * @commit: the highest commit in it or before it
 * @slot: of the checkpoint in it, 0: it has none. It comes from the kernel, which
 *	may be ahead of the disk, so after a power cut a later one may be lower.
 * @length: of that checkpoint, which is at @bytes
 */
struct wal_part {
	uint64_t end;
	uint64_t highest;
	uint64_t commit;
	uint64_t slot;
	uint32_t length;
	uint8_t *bytes;
};

/**
 * struct wal_cut - segments that may be deleted
 * @floor: the segments below this one
 * @slot: the log then begins after this slot
 * @bytes: the checkpoint of @slot, @length bytes that belong to the index
 */
struct wal_cut {
	uint64_t floor;
	uint64_t slot;
	const uint8_t *bytes;
	uint32_t length;
};

/**
 * struct wal_index - the index of the log
 * @store_used: an entry of the store was seen in this life of the agent
 * @store_slot: the highest slot for which such an entry was added
 * @summarized: the summary on the disk covers the segments below this one
 * @lock: protects the fields below; held only briefly
 * @stretches: @n of them, in order
 * @parts: @n_parts segments, the first one is @begin
 * @bytes: that all batches so far take on the disk, deleted ones included
 * @commit: slots up to here are chosen, according to the log
 * @first: from this slot on the log has all chosen values
 * @base: the checkpoint after which the log begins, @base_length bytes
 * @trimmed: stands for the deleted segments; @base may be a later one, if the
 *           kernel has skipped slots since
 * @highest: the highest slot whose value was added; the writer's
 * @added: the highest commit that was added; the writer's
 * @begun: the slot of a trim that was added, with @trim_length bytes at @trim;
 *         the writer's
 * @head: a checkpoint that was added, or no bytes; the writer's
 */
struct wal_index {
	atomic_bool store_used;
	_Atomic uint64_t store_slot;
	uint64_t summarized;
	pthread_mutex_t lock;
	struct wal_stretch *stretches;
	size_t n;
	uint64_t begin;
	struct wal_part *parts;
	size_t n_parts;
	uint64_t bytes;
	uint64_t commit;
	uint64_t first;
	uint8_t *base;
	uint32_t base_length;
	struct wal_base trimmed;

	uint64_t highest;
	uint64_t added;
	uint64_t begun;
	uint8_t *trim;
	uint32_t trim_length;
	struct wal_part head;
};

void wal_index_init(struct wal_index *index);
void wal_index_free(struct wal_index *index);

/*
 * For the writer; @index may be NULL. Add the records first, then the batch
 * from @offset to @end that holds them and is on the disk. To add a batch again
 * changes nothing. A failed allocation ends the process.
 */
void wal_index_add(struct wal_index *index, const struct record *record);
void wal_index_batch(struct wal_index *index, uint64_t sequence,
		     uint64_t offset, uint64_t end);
/* Set @index->store_used if this value is an entry of the store. Any thread. */
void wal_index_value(struct wal_index *index, const void *value,
		     uint32_t length);
/* The segment ends at @end after all. */
void wal_index_cut(struct wal_index *index, uint64_t sequence, uint64_t end);
/* Add a segment without reading it. It becomes one stretch. */
void wal_index_skip(struct wal_index *index, uint64_t sequence,
		    const struct wal_part *part);
/*
 * Forget the checkpoints from before @recovery that are ahead of its commit: the
 * new cluster chooses other values for their slots.
 */
void wal_index_recovery(struct wal_index *index, const struct wal_recovery *recovery);
/* The log begins after @base, or later. */
void wal_index_follows(struct wal_index *index, const struct wal_base *base);
/* The same, because segments were deleted. */
void wal_index_base(struct wal_index *index, const struct wal_base *base);
/* Forget the segments below @floor: the log begins after @base. */
void wal_index_drop(struct wal_index *index, uint64_t floor,
		    const struct wal_base *base);
/* Does the last segment have a checkpoint? */
bool wal_index_heads(struct wal_index *index);
/*
 * Plan to delete the segments below @floor, or as many of them as can go. That
 * takes a checkpoint of a slot up to @limit that is known to be chosen. False:
 * none can go.
 */
bool wal_index_plan(struct wal_index *index, uint64_t limit, uint64_t floor,
		    struct wal_cut *cut);
/*
 * The latest cut up to slot @limit that needs no record: its checkpoint is in a
 * segment from its floor on. Only the writer may use cut->bytes. False: none.
 */
bool wal_index_recent(struct wal_index *index, uint64_t limit,
		      struct wal_cut *cut);

/*
 * For readers. wal_index_find(): where to start reading for the values of @slot
 * and above; false: there are none. wal_index_limit(): up to where a segment
 * may be read; false: it does not exist, any more or yet.
 */
bool wal_index_find(struct wal_index *index, uint64_t slot, uint64_t *sequence,
		    uint64_t *offset);
bool wal_index_limit(struct wal_index *index, uint64_t sequence, uint64_t *end,
		     bool *last);
/* The log's segments are @floor to @last, which ends at @end. */
void wal_index_span(struct wal_index *index, uint64_t *floor, uint64_t *last, uint64_t *end);
uint64_t wal_index_chosen(struct wal_index *index);
uint64_t wal_index_first(struct wal_index *index);
uint64_t wal_index_bytes(struct wal_index *index);
/* Bytes of the batches since @slot was chosen, up to a stretch too many. */
uint64_t wal_index_since(struct wal_index *index, uint64_t slot);
/*
 * Copy the checkpoint after which the log begins to @bytes, which has room for
 * WAL_CHECKPOINT_MAX. Returns its slot, or 0: the log begins with slot 1.
 */
uint64_t wal_index_begins(struct wal_index *index, uint8_t *bytes,
			  uint32_t *length);

#endif
