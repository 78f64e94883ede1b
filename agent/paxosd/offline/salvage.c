// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include <sys/param.h>
#include "agent.h"
#include "base/wrong.h"
#include "kernel/group.h"
#include "offline/offline.h"
#include "storage/repair/mend.h"
#include "storage/repair/swap.h"
#include "storage/snapshot/store.h"

#define NOOPS_MAX	(1 << 24)

/* The snapshot that replaces the beginning of the log, or 0. */
static uint64_t leapt;

static void found(void *context, const char *text)
{
	(void)context;
	say_warning("%s", text);
}

const struct snapshot_content *salvage_snapshot(uint64_t least)
{
	static struct snapshot_content content;	/* too large for a stack */
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];
	uint64_t slots[SNAPSHOTS_LISTED];
	const unsigned int n = snapshot_list(storage.state.directory, slots);
	unsigned int i;

	for (i = 0; i < n && slots[i] >= least; i++) {
		if (snapshot_verify(storage.state.directory, snapshot_file_name(name, slots[i]),
				    &content, error, sizeof(error))) {
			say_warning("%s/%s", storage.wal.path, error);
		} else if (content.about.slot == slots[i] && snapshot_is_ours(&content.about)) {
			return &content;
		}
	}
	return NULL;
}

/* A snapshot from after a lost slot has its effect, and would contradict a no-op. */
static void use_snapshot(struct mend *mend)
{
	const uint64_t lost = mend_wanted(mend) ?: UINT64_MAX;
	const struct snapshot_content *content =
		salvage_snapshot(MIN(lost, mend->survey.reach.commit + 1));

	if (!content)
		return;
	leapt = content->about.slot;
	mend_leap(mend, leapt, content->checkpoint, content->checkpoint_length);
}

static int rewrite(struct mend *mend)
{
	uint64_t first, last = 0, count = 0;

	if (mend_survey(mend))
		return -1;
	if (!mend->survey.scan.faults)
		return mend_wrong(mend, "%s", storage.wal.error);
	/* It tells whose snapshots are ours, and wal_open() may have stopped before its record. */
	storage.wal.recovery = mend->recovery;
	use_snapshot(mend);
	while ((first = mend_lost(mend, last + 1, &last)))
		count += last - first + 1;
	if (count > NOOPS_MAX)
		return mend_wrong(mend, "%" PRIu64 " slots are lost, and no snapshot covers them",
				  count);
	return mend_copy(mend) || mend_finish(mend) ? -1 : 0;
}

int salvage_begin(void)
{
	static struct wal damaged;	/* the mend refers to it until the end */
	const struct scan_source source = { .log = &damaged, .alone = true, .found = found };
	const uint32_t group = process.config.group;
	struct wal *wal = &storage.wal;
	struct mend_limits limits;
	struct group_state state;

	if (!group_get(&netlinks.attached, group, &state) && state.state == PAXOS_NL_STATE_RUNNING)
		return say_failed("%s. The kernel still holds what the log has lost: use paxosctl snapshot save --rescue FILE and paxosctl snapshot restore or, to salvage the log instead, run paxosctl group del %u and this command again",
				  wal->error, group);
	wal_init(&damaged, &wal->identity, wal->path, wal->directory);
	repair_limits(&limits);
	limits.salvages = true;
	replica.repair.mend = mend_new(&source, &limits);
	if (!replica.repair.mend || rewrite(replica.repair.mend))
		return say_failed("cannot salvage the log: %s. Nothing was changed",
				  replica.repair.mend ? replica.repair.mend->error :
							"out of memory");
	wal_index_free(&storage.index);
	wal_index_init(&storage.index);
	wal_init(wal, &damaged.identity, damaged.path, replica.repair.mend->staging);
	wal->index = &storage.index;
	wal->size = limits.segment;
	if (!wal_open(wal))
		return 0;
	say_error("the salvaged log cannot be read back: %s. Nothing was changed", wal->error);
	return -1;
}

__attribute__((format(printf, 2, 3)))
static void tell(bool json, const char *format, ...)
{
	char text[512];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	if (json)
		say_warning("%s", text);
	else
		printf("  %s\n", text);
}

void salvage_report(bool json)
{
	const struct mend *mend = replica.repair.mend;
	uint64_t first, last = 0;

	if (!mend)
		return;
	if (!json)
		printf("Its log is damaged, and what is said above holds for the salvaged copy:\n");
	if (leapt)
		tell(json, "the snapshot at slot %" PRIu64
		     " replaces the slots up to it: subsystems keep their state, plain values are lost",
		     leapt);
	while ((first = mend_lost(mend, last + 1, &last)))
		if (first == last)
			tell(json, "the value of slot %" PRIu64 " is lost", first);
		else
			tell(json, "the values of slots %" PRIu64 " to %" PRIu64 " are lost", first,
			     last);
	if (mend->survey.unclosed)
		tell(json, "its end is lost, with any values after slot %" PRIu64,
		     mend->survey.reach.highest);
	else if (!leapt && !mend_wanted(mend))
		tell(json, "the damage has cost no value");
	tell(json, "the old files are kept in %s/" SWAP_KEPT "TIME", storage.wal.path);
	if (!json)
		printf("\n");
	fflush(stdout);
}

int salvage_commit(void)
{
	if (!replica.repair.mend)
		return 0;
	wal_close(&storage.wal);
	if (!swap_commit(storage.state.directory, true))
		return 0;
	return say_failed("%s: cannot put the salvaged log in place: %s. Run this command again",
			  storage.wal.path, strerror(errno));
}

void salvage_end(void)
{
	wal_close(&storage.wal);
	mend_free(replica.repair.mend);
	replica.repair.mend = NULL;
}
