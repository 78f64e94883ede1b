// SPDX-License-Identifier: GPL-2.0
/*
 * Writes zeros ahead of the log. The first write to an allocated block costs a
 * commit of the file system's journal, so a batch is on the disk in a fraction of
 * the time if its blocks were written before.
 *
 * A thread of its own fills the spare, so that no vote waits for that. It has
 * ended before anything else is written there. The segment in use is only ever
 * written by the log's owner.
 *
 * The zeros compete with votes for the disk. So under load each batch allows one
 * small write, PACE times its own size. Members begin at different places of their
 * segments, so that they take turns and a quorum is seldom slowed. A disk that large
 * batches saturate gets none.
 */

#include <errno.h>
#include <string.h>
#include <unistd.h>
#include "base/wrong.h"
#include "storage/wal/file.h"
#include "storage/wal/wal.h"

#define PACE	4
#define TURNS	3	/* quarters of a segment; the last is for a thread that lags */
#define FREELY	UINT64_MAX

static uint64_t zero_step_end(uint64_t from, uint64_t step, uint64_t size)
{
	return from + step < size ? from + step : size;
}

static int zero_wrong(struct wal *wal, const char *what, int error)
{
	return wal_wrong(wal, "%s: cannot fill %s with zeros: %s", wal->path, what,
			 strerror(error));
}

/* Up to @to. Let no dirty pages pile up: another sync might wait for them. */
static int zero_step(const struct wal_filler *filler, uint64_t to, bool direct)
{
	const bool piled = !direct && to / WAL_ZERO_SIZE > filler->done / WAL_ZERO_SIZE;

	if (wal_file_zero(filler->fd, filler->done, to))
		return -1;
	return piled || to == filler->size ? fdatasync(filler->fd) : 0;
}

/* Allowances do not add up: a thread that ran late must not delay votes more. */
static uint64_t zero_take_allowance(struct wal_filler *filler)
{
	uint64_t allowed = atomic_load(&filler->allowed);

	while (allowed != FREELY &&
	       !atomic_compare_exchange_weak(&filler->allowed, &allowed, 0))
		;
	return allowed == FREELY ? WAL_ZERO_SIZE : allowed;
}

static void *zero_run(void *context)
{
	struct wal_filler *filler = context;
	const bool direct = wal_file_direct(filler->fd);
	uint64_t to;

	pthread_setname_np(pthread_self(), "zero");
	while (filler->done < filler->size && !atomic_load(&filler->stop)) {
		to = zero_step_end(filler->done, zero_take_allowance(filler), filler->size);
		if (to == filler->done) {
			sem_wait(&filler->wake);
		} else if (zero_step(filler, to, direct)) {
			filler->error = errno;
			break;
		} else {
			filler->done = to;
		}
	}
	atomic_store(&filler->ended, true);
	return NULL;
}

void wal_fill_end(struct wal *wal)
{
	struct wal_filler *filler = &wal->filler;

	if (!filler->runs)
		return;
	atomic_store(&filler->stop, true);
	sem_post(&filler->wake);
	pthread_join(filler->thread, NULL);
	sem_destroy(&filler->wake);
	filler->runs = false;
	wal->zeroed = filler->done;
	/* A file on which a write or sync has failed is not used any more. */
	if (filler->error) {
		wal->plain = true;
		wal_file_close(&wal->spare);
	}
}

/* For the last batch. */
static uint64_t zero_allowance(const struct wal *wal)
{
	const unsigned int turn = wal->identity.member % TURNS;

	if (wal->strained || wal->end.offset <= wal->size / (TURNS + 1) * turn)
		return 0;
	return (wal->end.offset - wal->last.offset) * PACE;
}

static void zero_start(struct wal *wal)
{
	struct wal_filler *filler = &wal->filler;

	filler->fd = wal->spare;
	filler->done = wal->zeroed;
	filler->size = wal->size;
	atomic_store(&filler->stop, false);
	atomic_store(&filler->ended, false);
	sem_init(&filler->wake, 0, 0);
	filler->runs = !pthread_create(&filler->thread, NULL, zero_run, filler);
	if (filler->runs)
		return;
	sem_destroy(&filler->wake);
	filler->tried = wal->end.sequence;
}

static bool zero_spare_is_blank(const struct wal *wal)
{
	return wal->spare >= 0 && wal->zeroed < wal->size;
}

/* If the thread cannot be started, this spare is left to wal_zero(). */
static bool zero_spare_has_thread(const struct wal *wal)
{
	return wal->filler.used && wal->filler.tried != wal->end.sequence;
}

int wal_fill(struct wal *wal, bool idle)
{
	struct wal_filler *filler = &wal->filler;
	const bool grown = filler->seen != wal->end.offset;
	uint64_t allowed;
	int error;

	filler->used = true;
	filler->seen = wal->end.offset;
	if (filler->runs && atomic_load(&filler->ended))
		wal_fill_end(wal);
	if (!filler->runs && filler->error) {
		error = filler->error;
		filler->error = 0;
		return zero_wrong(wal, "spare", error);
	}
	if (!zero_spare_is_blank(wal) || !zero_spare_has_thread(wal) || wal->plain ||
	    wal->failed || !(grown || idle))
		return 0;
	allowed = idle ? FREELY : zero_allowance(wal);
	atomic_store(&filler->allowed, allowed);
	if (allowed && filler->runs)
		sem_post(&filler->wake);
	else if (allowed)
		zero_start(wal);
	return 0;
}

static bool zero_segment_is_due(const struct wal *wal)
{
	return wal->fd >= 0 && wal->ahead < wal->size;
}

bool wal_zero_is_due(const struct wal *wal)
{
	return !wal->plain && !wal->failed && !wal->strained &&
	       (zero_segment_is_due(wal) ||
		(zero_spare_is_blank(wal) && !zero_spare_has_thread(wal)));
}

int wal_zero(struct wal *wal)
{
	const bool in_use = zero_segment_is_due(wal);
	int *fd = in_use ? &wal->fd : &wal->spare;
	uint64_t *done = in_use ? &wal->ahead : &wal->zeroed;
	uint64_t to;

	if (!wal_zero_is_due(wal))
		return 0;
	if (in_use && *done < wal->end.offset)
		*done = wal->end.offset;
	to = zero_step_end(*done, WAL_ZERO_SIZE, wal->size);
	if (wal_file_zero(*fd, *done, to) || fdatasync(*fd)) {
		/* What was acknowledged is on the disk. */
		zero_wrong(wal, in_use ? "the segment in use" : "spare", errno);
		wal->plain = true;
		wal_file_close(fd);
		return -1;
	}
	*done = to;
	return in_use || to < wal->size;
}
