// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that reads the snapshots and the log back from the disk, slowly, so that
 * damage is repaired while the other copies are still good.
 */

#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include "membership/admission/generation.h"
#include "runtime/wait.h"
#include "runtime/warnings.h"
#include "storage/repair/scan.h"
#include "storage/snapshot/raw.h"
#include "storage/snapshot/store.h"
#include "sync/replica.h"

#define BYTES_PER_MS	1024	/* about 1 MiB a second */
#define REST		10	/* times as long as a pass took, between two */
#define REST_MIN_MS	30000
#define REST_MAX_MS	(24 * 3600 * 1000)
#define SOON_MS		5000	/* after a pass that damage has prompted */
#define NS_PER_MS	1000000

/**
 * struct scrub - the thread's own
 * @hurries: damage is suspected, so this pass does not pause
 * @stopped: the agent ends
 * @snapshots: how many were set aside, and are still missed
 */
struct scrub {
	bool hurries;
	bool stopped;
	uint64_t snapshots;
	struct scan scan;
};

/* Wait for @ms or, if it @listens, until damage is suspected. True: the agent ends. */
static bool rest(struct scrub *scrub, int ms, bool listens)
{
	struct pollfd suspect = { .fd = replica.repair.suspect, .events = POLLIN };
	eventfd_t count;

	scrub->stopped |= agent_wait(&suspect, listens, ms);
	if (suspect.revents)
		scrub->hurries |= !eventfd_read(suspect.fd, &count);
	return scrub->stopped;
}

static bool pace(void *context, size_t bytes)
{
	struct scrub *scrub = context;

	atomic_fetch_add(&storage.disk.scrubbed, bytes);
	return rest(scrub, scrub->hurries ? 0 : bytes / BYTES_PER_MS, true);
}

static int read_snapshot(struct scrub *scrub, struct snapshot_reader *reader)
{
	uint64_t paced = 0;
	int result;

	snapshot_uncache(reader->fd, 0, 0);
	do {
		result = snapshot_read(reader);
		if (result > 0 && reader->at - paced < SCAN_CHUNK)
			continue;
		snapshot_uncache(reader->fd, paced, reader->at - paced);
		/* An open file keeps its space. */
		if (pace(scrub, reader->at - paced) || snapshot_is_deleted(reader->fd))
			return 0;
		paced = reader->at;
	} while (result > 0);
	return result;
}

/* The snapshot thread replaces one that is gone, or copies another member's. */
static void set_aside(struct scrub *scrub, const struct snapshot_reader *reader)
{
	const int directory = storage.state.directory;
	/* The newest comes first. It may be the only copy, and be readable again later. */
	const char *aside = scrub->snapshots ? SNAPSHOT_DAMAGED_TOO : SNAPSHOT_DAMAGED;
	const int result = snapshot_rename(directory, reader->path, reader->fd, aside);

	if (result < 0)
		say_error("%s/%s, and it cannot be renamed: %s", storage.wal.path, reader->error,
			  strerror(errno));
	if (result)
		return;
	say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED), "%s/%s. It is now %s",
		  storage.wal.path, reader->error, aside);
	atomic_fetch_add(&storage.disk.damaged, 1);
	scrub->snapshots++;
}

static void scrub_snapshots(struct scrub *scrub)
{
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	const unsigned int n = snapshot_list(directory, slots);
	struct snapshot_reader reader;
	char name[SNAPSHOT_FILE_SIZE];
	unsigned int i;

	for (i = 0; i < n && !scrub->stopped; i++) {
		/* Without @bytes it was not read at all. */
		if (snapshot_open(&reader, directory, snapshot_file_name(name, slots[i])) ?
		    !!reader.bytes : read_snapshot(scrub, &reader))
			set_aside(scrub, &reader);
		snapshot_close(&reader);
	}
}

/* A damaged snapshot is missed until another one reaches the log. */
static void judge_snapshots(struct scrub *scrub)
{
	uint64_t slots[SNAPSHOTS_LISTED] = { 0 };

	if (!scrub->snapshots || replica.repair.places)
		return;
	snapshot_list(storage.state.directory, slots);
	if (slots[0] + 1 < wal_index_first(&storage.index)) {
		warning_caution(WARNING_DAMAGE,
				"a snapshot in %s is damaged, and no other one reaches the log yet",
				storage.wal.path);
		return;
	}
	say_about(LOG_NOTICE, SAY(.event = SAY_REPAIRED),
		  "the damaged snapshot in %s is no longer needed. Check the disk", storage.wal.path);
	atomic_fetch_add(&storage.disk.repaired, scrub->snapshots);
	scrub->snapshots = 0;
	warning_clear(WARNING_DAMAGE);
}

static bool log_is_damaged(struct scrub *scrub)
{
	const struct scan_source source = {
		.log = &storage.wal,
		.index = &storage.index,
		.pause = pace,
		.context = scrub,
	};
	struct scan *scan = &scrub->scan;
	enum scan_event event = SCAN_FAILED;

	if (!scan_open(scan, &source, 0))
		do
			event = scan_next(scan);
		while (event != SCAN_END && event != SCAN_FAILED && !scan->faults);
	scan_close(scan);
	if (event == SCAN_END)
		atomic_fetch_add(&storage.disk.scrubs, 1);
	else if (!scan->faults && !scan->trimmed && !scrub->stopped)
		say_warning("cannot scrub the log: %s", scan->wal.error);
	return scan->faults;
}

static enum repair_end pass(struct scrub *scrub)
{
	/* If the whole directory was emptied, only a person knows why. */
	if (!state_has(&storage.state, "lock"))
		return REPAIR_INTACT;
	generation_scrub();
	if (replica.repair.places || log_is_damaged(scrub))
		return repair_log();
	return REPAIR_INTACT;
}

void *scrub_run(void *unused __attribute__((unused)))
{
	static struct scrub scrub;	/* too large for a stack */
	/* Members that start together do not restart together. */
	uint64_t ms = REST_MIN_MS + process.config.self % 8 * 1000, began, took;
	enum repair_end end;

	memset(&scrub, 0, sizeof(scrub));
	agent_lower_priority("scrub");
	while (!rest(&scrub, ms, true)) {
		began = agent_now();
		scrub_snapshots(&scrub);
		judge_snapshots(&scrub);
		end = pass(&scrub);
		if (end == REPAIR_READY) {
			if (eventfd_write(replica.repair.ready, 1))
				abort();
			break;
		}
		took = (agent_now() - began) / NS_PER_MS;
		/* A suspicion that is raised continuously must not keep the disk busy. */
		if (scrub.hurries && end == REPAIR_INTACT &&
		    rest(&scrub, MIN(MAX(SOON_MS, REST * took), REST_MAX_MS), false))
			break;
		scrub.hurries = false;
		judge_snapshots(&scrub);
		ms = MIN(MAX(REST_MIN_MS, REST * took), REST_MAX_MS);
		if (end == REPAIR_AGAIN)
			ms = SOON_MS;
		else if (scrub.snapshots)
			ms = MAX(SOON_MS, took);
	}
	return NULL;
}
