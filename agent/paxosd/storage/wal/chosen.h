/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_WAL_CHOSEN_H
#define _PAXOSD_WAL_CHOSEN_H

/*
 * Reads the chosen values from the log, slot by slot, while another thread
 * writes it. A slot's value is the last one that was accepted before a commit
 * covers the slot.
 *
 * It reads only what is on the disk according to the index, and verifies the
 * checksums. It reads ahead by itself: the kernel would go on into blocks that are
 * being written, perhaps past the page cache.
 */

#include "storage/wal/index.h"
#include "storage/wal/wal.h"

/* How many slots may be accepted and not chosen yet: what a kernel may hold. */
#define WAL_CHOSEN_AHEAD	PAXOS_NL_LOG_SIZE_MAX

/**
 * struct wal_chosen - a walk over the chosen slots
 * @directory: the caller's
 * @fd: the open segment @sequence, or -1
 * @offset: of the next batch in it
 * @next: the slot to return next
 * @commit: up to this slot the values in @held are final
 * @held: values of slots from @next on, by slot modulo WAL_CHOSEN_AHEAD
 * @window: WAL_BATCH_MAX bytes; has those of the segment from @from to @to
 * @read: bytes of the batches so far
 * @error: why wal_chosen_peek() returned -1
 */
struct wal_chosen {
	struct wal_index *index;
	const char *path;
	int directory;
	int fd;
	uint64_t sequence;
	uint64_t offset;
	uint32_t seed;
	uint64_t next;
	uint64_t commit;
	struct record **held;
	uint8_t *window;
	uint64_t from;
	uint64_t to;
	uint64_t read;
	char error[WAL_ERROR_SIZE];
};

/* Returns 0, or -1: out of memory. wal_chosen_close() must follow. */
int wal_chosen_open(struct wal_chosen *chosen, struct wal_index *index,
		    const char *path, int directory);
void wal_chosen_close(struct wal_chosen *chosen);
/* Continue at @slot. */
void wal_chosen_seek(struct wal_chosen *chosen, uint64_t slot);
/*
 * Get the next slot's value, which is valid until wal_chosen_take() moves on.
 * Reads at most one batch per call. 1: here it is; 0: call again, unless
 * wal_chosen_done() says that there is nothing more for now; -1: an error.
 */
int wal_chosen_peek(struct wal_chosen *chosen, const struct record **record);
void wal_chosen_take(struct wal_chosen *chosen);
bool wal_chosen_done(const struct wal_chosen *chosen);
/* The next slot's value was trimmed from the log. */
bool wal_chosen_trimmed(const struct wal_chosen *chosen);

#endif
