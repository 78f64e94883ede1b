// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include "storage/repair/swap.h"
#include "storage/state.h"
#include "storage/wal/segment.h"
#include "storage/wal/summary.h"

static int open_in(int directory, const char *name)
{
	return openat(directory, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

static bool exists(int directory, const char *name)
{
	return !faccessat(directory, name, F_OK, 0) || errno != ENOENT;
}

int swap_discard(int directory)
{
	return state_remove_directory(directory, SWAP_STAGING);
}

int swap_stage(int directory)
{
	if (swap_discard(directory) || mkdirat(directory, SWAP_STAGING, 0700))
		return -1;
	return open_in(directory, SWAP_STAGING);
}

static int move(int from, const char *name, int to, const char *new_name)
{
	return renameat2(from, name, to, new_name, 0) && errno != ENOENT ? -1 : 0;
}

/* Delete a file of the old log or, with @keep, move it to @staged. */
static int clear(int directory, const char *name, int staged, bool keep)
{
	char kept[WAL_NAME_SIZE + sizeof(".damaged")];

	snprintf(kept, sizeof(kept), "%s.damaged", name);
	if (keep)
		return move(directory, name, staged, kept);
	return unlinkat(directory, name, 0) && errno != ENOENT ? -1 : 0;
}

/* Run by run, because a stray file may have any number. */
static int clear_segments(int directory, int staged, bool keep)
{
	char name[WAL_NAME_SIZE];
	uint64_t sequence, last;

	while (!segment_ends(directory, &sequence, &last)) {
		if (!sequence)
			return 0;
		wal_segment_name(name, sequence);
		do {
			if (clear(directory, name, staged, keep))
				return -1;
		} while (sequence < last && exists(directory, wal_segment_name(name, ++sequence)));
	}
	return -1;
}

/* The first step. Once the new "durable" is in place, it is not repeated. */
static int clear_old(int directory, int staged, bool keep)
{
	return clear_segments(directory, staged, keep) ||
	       clear(directory, WAL_SUMMARY, staged, false) || fsync(directory) ||
	       renameat2(staged, "durable", directory, "durable", 0) ||
	       fsync(directory) || fsync(staged) ? -1 : 0;
}

static int move_new(int directory, int staged)
{
	char name[WAL_NAME_SIZE];
	uint64_t sequence, last;

	if (segment_ends(staged, &sequence, &last))
		return -1;
	for (; sequence && sequence <= last; sequence++)
		if (move(staged, wal_segment_name(name, sequence), directory, name))
			return -1;
	return move(staged, WAL_SUMMARY, directory, WAL_SUMMARY) || fsync(directory) ||
	       fsync(staged) ? -1 : 0;
}

static int complete(int directory, bool keep)
{
	const char *name = keep ? SWAP_KEEPING : SWAP_DECIDED;
	const int staged = open_in(directory, name);
	char kept[64];
	bool failed;

	if (staged < 0)
		return errno == ENOENT ? 0 : -1;
	failed = fsync(directory) ||
		 (exists(staged, "durable") && clear_old(directory, staged, keep)) ||
		 move_new(directory, staged);
	close(staged);
	if (failed)
		return -1;
	if (!keep)
		return state_remove_directory(directory, name);
	snprintf(kept, sizeof(kept), SWAP_KEPT "%lld", (long long)time(NULL));
	return renameat2(directory, name, directory, kept, 0) || fsync(directory) ? -1 : 0;
}

int swap_commit(int directory, bool keep)
{
	if (renameat2(directory, SWAP_STAGING, directory, keep ? SWAP_KEEPING : SWAP_DECIDED, 0))
		return -1;
	return complete(directory, keep);
}

int swap_resume(int directory)
{
	return complete(directory, false) || complete(directory, true) ||
	       swap_discard(directory) ? -1 : 0;
}
