// SPDX-License-Identifier: GPL-2.0
#include <linux/build_bug.h>
#include "internal.h"

#define ROOM_SLOTS	1024	/* how many slots one call trims, or adds */

static_assert(!(PAXOS_LOG_DEFAULT & (PAXOS_LOG_DEFAULT - 1)),
	      "a ring's size is a power of two");

static_assert(PAXOS_CHUNK * sizeof(struct paxos_entry) == PAXOS_CHUNK_BYTES,
	      "a chunk of entries");

/* @chunks has PAXOS_CHUNKS(@size) pointers, and @own PAXOS_CHUNK entries. */
void paxos_log_init(struct paxos_log *log, void **chunks,
		    struct paxos_entry *own, u32 size)
{
	paxos_chunks_init(&log->chunks, chunks, PAXOS_CHUNKS(size), own,
			  sizeof(*own));
	log->size = size;
	log->first = 1;
	log->last = 0;
}

/* Forget the lowest slot, which must have an entry. */
void paxos_log_forget(struct paxos_core *core)
{
	struct paxos_log *log = &core->log;
	struct paxos_entry *entry = paxos_log_entry(log, log->first);

	list_del_init(&entry->record.node);
	if (entry->found)
		paxos_value_put(core, entry->found);
	if (entry->value)
		paxos_value_put(core, entry->value);
	log->first++;
	paxos_chunks_pass(core, &log->chunks, log->first);
}

/*
 * paxos_log_trim - forget the lowest slot, if it may go
 *
 * The slot must have been delivered here, and the disk must know that it is
 * chosen, because a replay of the records must find the same room. Returns
 * false if the slot has to stay.
 */
bool paxos_log_trim(struct paxos_core *core)
{
	struct paxos_log *log = &core->log;

	if (log->first > core->commit)
		return false;
	if (log->first > core->commit_durable) {
		core->urgent = true;
		return false;
	}
	/* This follower has counted the votes itself. Its leader may still ask for one. */
	if (log->first <= core->tally_last && log->first > core->commit_known &&
	    core->role == PAXOS_FOLLOWER && core->leader)
		return false;
	paxos_log_forget(core);
	return true;
}

/*
 * Get memory for more entries. If there is none, the oldest slots make room,
 * until a chunk is free.
 */
static bool log_grow(struct paxos_core *core)
{
	struct paxos_chunks *chunks = &core->log.chunks;
	struct paxos_entry *entry = paxos_chunks_grow(core, chunks);
	u32 i;

	while (!entry && paxos_log_trim(core))
		if (chunks->kept)
			entry = paxos_chunks_grow(core, chunks);
	if (!entry)
		return false;
	for (i = 0; i < PAXOS_CHUNK; i++, entry++) {
		paxos_record_init(&entry->record);
		entry->low = chunks->end - PAXOS_CHUNK + i;
	}
	return true;
}

/*
 * paxos_log_room - make the log hold @slot
 *
 * Returns PAXOS_DROP_NOMEM if there is no memory for its entry, and
 * PAXOS_DROP_WINDOW if @slot was trimmed already, if slots that must stay are in
 * the way, or if one call would trim or allocate too much. Whoever sent @slot
 * sends it again.
 */
enum paxos_drop paxos_log_room(struct paxos_core *core, u64 slot)
{
	struct paxos_log *log = &core->log;
	u32 left = ROOM_SLOTS;

	if (slot < log->first || slot - log->first >= 2ULL * log->size)
		return PAXOS_DROP_WINDOW;
	while (slot - log->first >= log->size)
		if (!paxos_log_trim(core) ||
		    (!--left && core->state != PAXOS_RESTORING))
			return PAXOS_DROP_WINDOW;
	for (left = ROOM_SLOTS; slot >= log->chunks.end; left -= PAXOS_CHUNK) {
		if (!left && core->state != PAXOS_RESTORING)
			return PAXOS_DROP_WINDOW;
		if (!log_grow(core))
			return PAXOS_DROP_NOMEM;
	}
	return PAXOS_DROP_NONE;
}

/*
 * paxos_entry_set - set the value of @slot, accepted in @ballot
 *
 * Takes over the caller's reference. The log must hold @slot. The caller has to
 * record the change.
 */
void paxos_entry_set(struct paxos_core *core, u64 slot,
		     struct paxos_value *value, u64 ballot)
{
	struct paxos_entry *entry = paxos_log_entry(&core->log, slot);

	if (entry->value)
		paxos_value_put(core, entry->value);
	entry->value = value;
	entry->ballot = ballot;
	entry->votes = 0;
	core->log.last = max(core->log.last, slot);
}

/* The same for what a candidate found for a slot; NULL as @value forgets it. */
void paxos_entry_found(struct paxos_core *core, struct paxos_entry *entry,
		       struct paxos_value *value, u64 ballot)
{
	if (entry->found)
		paxos_value_put(core, entry->found);
	entry->found = value;
	entry->found_ballot = ballot;
}
