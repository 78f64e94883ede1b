// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include "agent.h"
#include "membership/admission/generation.h"
#include "offline/offline.h"
#include "storage/repair/mend.h"
#include "storage/snapshot/store.h"

static void print(void *context, const char *text)
{
	(void)context;
	puts(text);
}

static void print_lost(const struct mend *mend)
{
	const struct sieve *survey = &mend->survey;
	char slots[4096];

	if (*mend_names(mend, slots, sizeof(slots)))
		printf("the log has lost %s\n", slots);
	if (survey->unclosed)
		printf("its end is lost, with any votes after slot %" PRIu64 "\n",
		       survey->reach.highest);
	else if (!*slots)
		printf("the log has lost no value\n");
}

/* List all the damage; wal_open() stops at the first. */
static void survey(void)
{
	const struct scan_source source = { .log = &storage.wal, .found = print };
	struct mend_limits limits;
	struct mend *mend;

	repair_limits(&limits);
	mend = mend_new(&source, &limits);
	if (!mend || mend_survey(mend))
		puts(mend ? mend->error : "out of memory");
	else if (mend->survey.scan.faults)
		print_lost(mend);
	else
		puts(storage.wal.error);
	mend_free(mend);
}

static unsigned int verify_snapshots(unsigned int *damaged)
{
	static struct snapshot_content content;	/* too large for a stack */
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];
	uint64_t slots[SNAPSHOTS_LISTED];
	const unsigned int n = snapshot_list(storage.state.directory, slots);
	unsigned int i;

	for (i = 0; i < n; i++) {
		if (!snapshot_verify(storage.state.directory, snapshot_file_name(name, slots[i]),
				     &content, error, sizeof(error)))
			continue;
		printf("%s/%s\n", storage.wal.path, error);
		++*damaged;
	}
	return n;
}

int verify(void)
{
	struct wal *wal = &storage.wal;
	unsigned int damaged = 0, snapshots;

	/* Without an index it skips nothing. */
	wal->index = NULL;
	if (wal_open(wal)) {
		if (!wal->damaged && !wal->unreadable)
			return say_failed_with(EXIT_FAILURE, "%s", wal->error);
		survey();
		damaged++;
	}
	generation_load();
	if (membership.generation_lost) {
		printf("%s/generation: damaged, missing or older than the log\n", wal->path);
		damaged++;
	}
	snapshots = verify_snapshots(&damaged);
	if (damaged) {
		printf("%s: damaged: see DAMAGED FILES in paxosd(8)\n", wal->path);
		return EXIT_DAMAGED;
	}
	printf("%s: intact: segments: %" PRIu64 ", snapshots: %u, chosen up to slot %" PRIu64 "\n",
	       wal->path, wal->end.sequence - wal->lowest + 1, snapshots,
	       wal->reach.commit > wal->base.slot ? wal->reach.commit : wal->base.slot);
	return EXIT_SUCCESS;
}
