// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <stdlib.h>
#include <string.h>
#include "base/mutex.h"
#include "storage/wal/index.h"

void wal_index_init(struct wal_index *index)
{
	memset(index, 0, sizeof(*index));
	index->first = 1;
	mutex_init_inheriting(&index->lock);
}

void wal_index_free(struct wal_index *index)
{
	size_t i;

	for (i = 0; i < index->n_parts; i++)
		free(index->parts[i].bytes);
	free(index->stretches);
	free(index->parts);
	free(index->base);
	free(index->head.bytes);
	free(index->trim);
	pthread_mutex_destroy(&index->lock);
	memset(index, 0, sizeof(*index));
}

static void lift(uint64_t *highest, uint64_t to)
{
	if (*highest < to)
		*highest = to;
}

static uint8_t *copy_of(const void *bytes, uint32_t length)
{
	uint8_t *copy = malloc(length + 1);

	if (!copy)
		abort();
	memcpy(copy, bytes, length);
	return copy;
}

static void add_checkpoint(struct wal_index *index, const struct record *record)
{
	const struct wal_checkpoint *checkpoint = record->value;
	struct wal_part *head = &index->head;

	/* A checkpoint with a floor repeats one of an earlier slot. */
	if (checkpoint->floor)
		return;
	free(head->bytes);
	head->slot = record->slot;
	head->length = record->length - sizeof(*checkpoint);
	head->bytes = copy_of(checkpoint + 1, head->length);
}

static void void_checkpoint(struct wal_part *part)
{
	free(part->bytes);
	part->bytes = NULL;
	part->length = 0;
	part->slot = 0;
}

void wal_index_recovery(struct wal_index *index, const struct wal_recovery *recovery)
{
	size_t i;

	pthread_mutex_lock(&index->lock);
	for (i = 0; i < index->n_parts; i++)
		if (index->parts[i].highest < le64toh(recovery->decided) &&
		    index->parts[i].slot > le64toh(recovery->commit))
			void_checkpoint(&index->parts[i]);
	void_checkpoint(&index->head);
	pthread_mutex_unlock(&index->lock);
}

static bool is_store_entry(const void *value, uint32_t length)
{
	static const char magic[] = { 'P', 'X', 'K', 'V' };	/* KV_MAGIC */
	const uint32_t header = 24;	/* the store ignores shorter values */

	return length >= header && !memcmp(value, magic, sizeof(magic));
}

void wal_index_value(struct wal_index *index, const void *value,
		     uint32_t length)
{
	if (!atomic_load(&index->store_used) && is_store_entry(value, length))
		atomic_store(&index->store_used, true);
}

void wal_index_add(struct wal_index *index, const struct record *record)
{
	if (!index)
		return;
	if (record->type == PAXOS_NL_RECORD_ACCEPT) {
		lift(&index->highest, record->slot);
		wal_index_value(index, record->value, record->length);
		if (is_store_entry(record->value, record->length))
			atomic_store(&index->store_slot, index->highest);
	}
	if (record->type == PAXOS_NL_RECORD_COMMIT ||
	    record->type == PAXOS_NL_RECORD_TRIM)
		lift(&index->added, record->slot);
	if (record->type == WAL_CHECKPOINT)
		add_checkpoint(index, record);
	if (record->type == WAL_RECOVERY)
		wal_index_recovery(index, record->value);
	if (record->type != PAXOS_NL_RECORD_TRIM)
		return;
	/* The kernel began after this slot, and holds no earlier ones. */
	lift(&index->begun, record->slot);
	free(index->trim);
	index->trim_length = record->length;
	index->trim = copy_of(record->value, record->length);
}

/* Make room for one more: the array's size is a power of two. */
static void *grow(void *array, size_t n, size_t size)
{
	if (n & (n - 1))
		return array;
	array = reallocarray(array, n ? 2 * n : 1, size);
	if (!array)
		abort();
	return array;
}

/* Shrink to what grow() expects: a power of two. */
static void *shrunk(void *array, size_t n, size_t size)
{
	size_t room = 1;

	while (room < n)
		room *= 2;
	array = reallocarray(array, room, size);
	if (!array)
		abort();
	return array;
}

static struct wal_part *last_part(struct wal_index *index)
{
	return &index->parts[index->n_parts - 1];
}

/* Return the part of segment @sequence, the last one; add it if it is new. */
static struct wal_part *add_part(struct wal_index *index, uint64_t sequence)
{
	if (!index->n_parts)
		index->begin = sequence;
	if (index->n_parts < sequence - index->begin + 1) {
		index->parts = grow(index->parts, index->n_parts,
				    sizeof(*index->parts));
		index->n_parts++;
		*last_part(index) = (struct wal_part){ .end = WAL_BLOCK };
	}
	return last_part(index);
}

static void add_batch(struct wal_index *index, uint64_t sequence,
		      uint64_t offset)
{
	struct wal_stretch *last = NULL;

	if (index->n)
		last = &index->stretches[index->n - 1];
	if (!last || last->sequence != sequence ||
	    offset - last->offset >= WAL_STRETCH) {
		index->stretches = grow(index->stretches, index->n,
					sizeof(*index->stretches));
		last = &index->stretches[index->n++];
		last->sequence = sequence;
		last->offset = offset;
		last->before = index->bytes;
	}
	last->highest = index->highest;
	last->commit = index->added;
}

static bool is_new(const struct wal_index *index, uint64_t sequence,
		   uint64_t end)
{
	const uint64_t next = index->begin + index->n_parts;

	return !index->n_parts || sequence >= next ||
	       (sequence + 1 == next &&
		end > index->parts[index->n_parts - 1].end);
}

static void set_base(struct wal_index *index, uint64_t slot, uint8_t *bytes,
		     uint32_t length)
{
	free(index->base);
	index->base = bytes;
	index->base_length = length;
	index->first = slot + 1;
}

void wal_index_batch(struct wal_index *index, uint64_t sequence,
		     uint64_t offset, uint64_t end)
{
	struct wal_part *part;

	if (!index)
		return;
	pthread_mutex_lock(&index->lock);
	if (is_new(index, sequence, end)) {
		part = add_part(index, sequence);
		add_batch(index, sequence, offset);
		index->bytes += end - offset;
		part->end = end;
		part->highest = index->highest;
		index->commit = index->added;
		part->commit = index->commit;
		if (index->head.bytes && !part->bytes) {
			part->slot = index->head.slot;
			part->length = index->head.length;
			part->bytes = index->head.bytes;
			index->head.bytes = NULL;
		}
		if (index->trim && index->begun >= index->first) {
			set_base(index, index->begun, index->trim,
				 index->trim_length);
			index->trim = NULL;
		}
	}
	pthread_mutex_unlock(&index->lock);
}

void wal_index_skip(struct wal_index *index, uint64_t sequence,
		    const struct wal_part *part)
{
	lift(&index->highest, part->highest);
	lift(&index->added, part->commit);
	index->head = *part;
	index->head.bytes = part->slot ? copy_of(part->bytes, part->length) : NULL;
	wal_index_batch(index, sequence, WAL_BLOCK, part->end);
}

static struct wal_part *part_of(struct wal_index *index, uint64_t sequence)
{
	return sequence >= index->begin &&
	       sequence - index->begin < index->n_parts ?
	       &index->parts[sequence - index->begin] : NULL;
}

void wal_index_cut(struct wal_index *index, uint64_t sequence, uint64_t end)
{
	struct wal_part *part;

	if (!index)
		return;
	pthread_mutex_lock(&index->lock);
	part = part_of(index, sequence);
	if (part)
		part->end = end;
	pthread_mutex_unlock(&index->lock);
}

static void follow(struct wal_index *index, const struct wal_base *base)
{
	if (base->slot >= index->first)
		set_base(index, base->slot,
			 copy_of(base->bytes, base->length), base->length);
	/* The record of this commit may have been in a segment that is gone. */
	lift(&index->added, base->slot);
	lift(&index->commit, base->slot);
}

void wal_index_follows(struct wal_index *index, const struct wal_base *base)
{
	pthread_mutex_lock(&index->lock);
	follow(index, base);
	pthread_mutex_unlock(&index->lock);
}

void wal_index_base(struct wal_index *index, const struct wal_base *base)
{
	if (!index)
		return;
	pthread_mutex_lock(&index->lock);
	follow(index, base);
	index->trimmed = *base;
	pthread_mutex_unlock(&index->lock);
}

static void drop_parts(struct wal_index *index, uint64_t floor)
{
	size_t n = 0, i;

	while (n < index->n_parts && index->begin + n < floor)
		free(index->parts[n++].bytes);
	/* Move in place, then shrink the room to a power of two. */
	for (i = n; i < index->n_parts; i++)
		index->parts[i - n] = index->parts[i];
	index->n_parts -= n;
	index->begin += n;
	index->parts = shrunk(index->parts, index->n_parts,
			      sizeof(*index->parts));
	for (n = 0; n < index->n && index->stretches[n].sequence < floor;)
		n++;
	for (i = n; i < index->n; i++)
		index->stretches[i - n] = index->stretches[i];
	index->n -= n;
	index->stretches = shrunk(index->stretches, index->n,
				  sizeof(*index->stretches));
}

void wal_index_drop(struct wal_index *index, uint64_t floor,
		    const struct wal_base *base)
{
	if (!index)
		return;
	pthread_mutex_lock(&index->lock);
	follow(index, base);
	index->trimmed = *base;
	drop_parts(index, floor);
	pthread_mutex_unlock(&index->lock);
}

/*
 * Can a checkpoint of @slot stand for this part? Only if the part and those
 * before it have no vote above @slot, and no commit above it that a later part
 * does not repeat. Such a commit is no vote, but others delete what this member
 * says it knows.
 */
static bool stands_for(const struct wal_index *index, uint64_t slot,
		       const struct wal_part *part)
{
	return part->highest <= slot &&
	       (part->commit <= slot || part->commit < index->commit);
}

/* With a checkpoint of @slot, segments below this may go; never the last. */
static uint64_t floor_of(const struct wal_index *index, uint64_t slot)
{
	size_t n = 0;

	while (n + 1 < index->n_parts &&
	       stands_for(index, slot, &index->parts[n]))
		n++;
	return index->begin + n;
}

bool wal_index_heads(struct wal_index *index)
{
	bool heads;

	pthread_mutex_lock(&index->lock);
	heads = index->n_parts && last_part(index)->bytes;
	pthread_mutex_unlock(&index->lock);
	return heads;
}

bool wal_index_plan(struct wal_index *index, uint64_t limit, uint64_t floor,
		    struct wal_cut *cut)
{
	const struct wal_part *part;
	size_t i;

	if (!index)
		return false;
	cut->floor = 0;
	pthread_mutex_lock(&index->lock);
	if (limit > index->commit)
		limit = index->commit;
	/* A checkpoint before the first slot may lack what was deleted. */
	cut->slot = index->first;
	for (i = 0; i < index->n_parts && cut->floor < floor; i++) {
		part = &index->parts[i];
		if (!part->bytes || part->slot < cut->slot || part->slot > limit)
			continue;
		cut->floor = floor_of(index, part->slot);
		cut->slot = part->slot;
		cut->bytes = part->bytes;
		cut->length = part->length;
	}
	/* Delete no more than was asked for. */
	if (cut->floor > floor)
		cut->floor = floor;
	pthread_mutex_unlock(&index->lock);
	return cut->floor;
}

bool wal_index_recent(struct wal_index *index, uint64_t limit,
		      struct wal_cut *cut)
{
	const struct wal_part *part = NULL;
	size_t n;

	pthread_mutex_lock(&index->lock);
	if (limit > index->commit)
		limit = index->commit;
	for (n = index->n_parts; n && !part;)
		if (index->parts[--n].bytes && index->parts[n].slot <= limit)
			part = &index->parts[n];
	if (!part || part->slot < index->first)
		n = 0;
	while (n && !stands_for(index, part->slot, &index->parts[n - 1]))
		n--;
	if (n)
		*cut = (struct wal_cut){ index->begin + n, part->slot,
					 part->bytes, part->length };
	pthread_mutex_unlock(&index->lock);
	return n;
}

bool wal_index_find(struct wal_index *index, uint64_t slot, uint64_t *sequence,
		    uint64_t *offset)
{
	size_t low = 0, high, middle;
	bool found;

	pthread_mutex_lock(&index->lock);
	/* Find the first stretch that reaches @slot: @highest only rises. */
	for (high = index->n; low < high;) {
		middle = low + (high - low) / 2;
		if (index->stretches[middle].highest < slot)
			low = middle + 1;
		else
			high = middle;
	}
	found = low < index->n;
	if (found) {
		*sequence = index->stretches[low].sequence;
		*offset = index->stretches[low].offset;
	}
	pthread_mutex_unlock(&index->lock);
	return found;
}

bool wal_index_limit(struct wal_index *index, uint64_t sequence, uint64_t *end,
		     bool *last)
{
	struct wal_part *part;

	pthread_mutex_lock(&index->lock);
	part = part_of(index, sequence);
	if (part) {
		*end = part->end;
		*last = part == last_part(index);
	}
	pthread_mutex_unlock(&index->lock);
	return part;
}

void wal_index_span(struct wal_index *index, uint64_t *floor, uint64_t *last, uint64_t *end)
{
	pthread_mutex_lock(&index->lock);
	/* The first segment of a log has no batch, and so no part. */
	*floor = index->trimmed.slot ? index->begin : 1;
	*last = index->n_parts ? index->begin + index->n_parts - 1 : 1;
	*end = index->n_parts ? last_part(index)->end : WAL_BLOCK;
	pthread_mutex_unlock(&index->lock);
}

uint64_t wal_index_chosen(struct wal_index *index)
{
	uint64_t commit;

	pthread_mutex_lock(&index->lock);
	commit = index->commit;
	pthread_mutex_unlock(&index->lock);
	return commit;
}

uint64_t wal_index_first(struct wal_index *index)
{
	uint64_t first;

	pthread_mutex_lock(&index->lock);
	first = index->first;
	pthread_mutex_unlock(&index->lock);
	return first;
}

uint64_t wal_index_bytes(struct wal_index *index)
{
	uint64_t bytes;

	pthread_mutex_lock(&index->lock);
	bytes = index->bytes;
	pthread_mutex_unlock(&index->lock);
	return bytes;
}

uint64_t wal_index_since(struct wal_index *index, uint64_t slot)
{
	size_t low = 0, high, middle;
	uint64_t bytes = 0;

	pthread_mutex_lock(&index->lock);
	for (high = index->n; low < high;) {
		middle = low + (high - low) / 2;
		if (index->stretches[middle].commit < slot)
			low = middle + 1;
		else
			high = middle;
	}
	if (low < index->n)
		bytes = index->bytes - index->stretches[low].before;
	pthread_mutex_unlock(&index->lock);
	return bytes;
}

uint64_t wal_index_begins(struct wal_index *index, uint8_t *bytes,
			  uint32_t *length)
{
	uint64_t slot = 0;

	pthread_mutex_lock(&index->lock);
	if (index->base) {
		slot = index->first - 1;
		*length = index->base_length;
		memcpy(bytes, index->base, index->base_length);
	}
	pthread_mutex_unlock(&index->lock);
	return slot;
}
