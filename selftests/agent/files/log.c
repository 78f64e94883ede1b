// SPDX-License-Identifier: GPL-2.0
/*
 * A state directory that the real writers have made, and the input has damaged. It is then
 * started from, verified, scrubbed, recovered or repaired, and every refusal has a message.
 *
 * Unless the input has also corrected the checksums:
 * - no record is delivered that was not written, and none out of order;
 * - while "durable" is intact, no record is lost without an error, nor by a repair.
 */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../paxosd/disk.h"
#include "log.h"
#include "membership/admission/generation.h"
#include "membership/admission/heard.h"
#include "storage/machine.h"
#include "storage/new_identity.h"
#include "offline/recover_log.h"
#include "storage/repair/mend.h"
#include "offline/offline.h"
#include "storage/repair/swap.h"
#include "storage/wal/chosen.h"
#include "storage/wal/summary.h"

#define LOST_MOST 1000	/* slots that a repair here is given */

unsigned int fuzz_runs = 60;

static struct log_sample *sample;
static const struct outcome *was;
static struct outcome is;
/* The checksums were left alone; so was "durable"; so was everything. */
static bool honest, durable, intact;

static bool same_value(const struct record *a, const struct record *b)
{
	return a->kind == b->kind && a->origin == b->origin && a->seq == b->seq &&
	       a->length == b->length && (!a->length || !memcmp(a->value, b->value, a->length));
}

/* Returns whether @result is success. */
static bool succeeds(int result, const char *error)
{
	if (!result)
		return true;
	snprintf(trial_error, sizeof(trial_error), "%s", error);
	trial_trace("%s\n", error);
	REQUIRE(*error && !intact);
	return false;
}

static bool reopen(void)
{
	log_agent_close();
	log_agent(&sample->wal.identity);
	return succeeds(wal_open(&storage.wal), storage.wal.error);
}

static bool replay(void)
{
	outcome_clear(&is);
	return succeeds(wal_replay(&storage.wal, outcome_add, &is), storage.wal.error);
}

static void check_small_files(void)
{
	struct new_identity identity;

	generation_load();
	REQUIRE(!intact || !membership.generation_lost);
	heard_load();
	for (unsigned int id = 1; honest && id <= PAXOS_NL_MEMBERS_MAX; id++)
		REQUIRE(membership.heard[id] == sample->heard[id] || (!membership.heard[id] && !intact));
	REQUIRE(!machine_differs() || !honest);
	if (succeeds(new_identity_read(&storage.state, &identity, storage.wal.error,
				       sizeof(storage.wal.error)), storage.wal.error))
		REQUIRE(identity.id <= 64 && identity.leader <= 64 && identity.was <= 64);
}

/* As for a member that catches up. */
static void read_chosen(void)
{
	const struct record *record;
	struct wal_chosen chosen;
	unsigned int calls = 0;
	int result = 0;

	REQUIRE(!wal_chosen_open(&chosen, &storage.index, trial_path, trial_directory));
	wal_chosen_seek(&chosen, wal_index_first(&storage.index));
	while (result >= 0 && !wal_chosen_done(&chosen) && !wal_chosen_trimmed(&chosen)) {
		REQUIRE(++calls < 4 * LOG_RECORDS);
		result = wal_chosen_peek(&chosen, &record);
		if (result <= 0)
			continue;
		if (honest && record->slot > was->base.slot)
			REQUIRE(record->slot <= was->commit &&
				same_value(record, &was->votes[record->slot]));
		wal_chosen_take(&chosen);
	}
	if (succeeds(result < 0, chosen.error) && durable)
		REQUIRE(chosen.next == was->commit + 1);
	wal_chosen_close(&chosen);
}

/* As paxosd recover, up to where it writes. */
static void decide(void)
{
	const struct configuration first = { .epoch = 1, .voters = 7 };
	const union address address = { .in.sin_family = AF_INET };
	struct recover_log_records records;
	struct recover_log survivor;

	REQUIRE(!recover_log_init(&survivor, process.config.self, &first));
	if (succeeds(wal_replay(&storage.wal, recover_log_add, &survivor), storage.wal.error) &&
	    !recover_log_decide(&survivor, &address, 1, &records))
		free(records.records);
	recover_log_free(&survivor);
}

/* The next life finds what this one has written. */
static void go_on(void)
{
	const uint64_t incarnation = storage.wal.incarnation + 1, lsn = storage.wal.end.lsn;

	if (succeeds(wal_confirm(&storage.wal, 0) || wal_session(&storage.wal, 1, incarnation),
		     storage.wal.error) && reopen())
		REQUIRE(!honest || (storage.wal.incarnation == incarnation && storage.wal.end.lsn == lsn));
	else
		REQUIRE(!honest);
}

/* Returns false if the log turns out to be damaged. */
static bool start(struct input *in)
{
	const unsigned int then = input_u8(in) % 4;

	if (!reopen() ||
	    !succeeds(wal_replay_recent(&storage.wal, input_u8(in), NULL, NULL), storage.wal.error))
		return false;
	check_small_files();
	if (then == 1)
		read_chosen();
	if (!replay())
		return false;
	if (honest)
		REQUIRE(is.n <= was->n && !memcmp(is.trail, was->trail, is.n * sizeof(*is.trail)));
	REQUIRE(!durable || is.n == was->n);
	if (then == 2)
		decide();
	if (then == 3)
		go_on();
	return true;
}

/* As the other members would. Returns false if too much is lost. */
static bool give_lost(struct mend *mend)
{
	struct record record;
	uint64_t slot;

	for (unsigned int n = 0; (slot = mend_wanted(mend)); n++) {
		if (n == LOST_MOST)
			return false;
		if (slot <= was->base.slot) {
			mend_leap(mend, was->base.slot, was->base.value, was->base.length);
			continue;
		}
		record = (struct record){ .type = PAXOS_NL_RECORD_ACCEPT, .slot = slot, .value = "" };
		if (slot < LOG_SLOTS && was->votes[slot].ballot)
			record = was->votes[slot];
		record.ballot = 1;
		REQUIRE(!mend_give(mend, &record));
	}
	return true;
}

static bool few_are_lost(const struct mend *mend)
{
	uint64_t first, last = 0, count = 0;

	while (count <= LOST_MOST && (first = mend_lost(mend, last + 1, &last)))
		count += last - first < LOST_MOST ? last - first + 1 : LOST_MOST + 1;
	return count <= LOST_MOST;
}

/* @whole: nothing may be missing. Otherwise lost values have become no-ops. */
static void check_repaired(bool whole)
{
	REQUIRE(reopen() && replay());
	REQUIRE(is.commit <= was->commit && is.base.slot <= was->base.slot);
	REQUIRE(!whole || (is.commit == was->commit && is.promised >= was->promised));
	REQUIRE(!whole || storage.wal.end.lsn >= sample->wal.end.lsn);
	for (uint64_t slot = was->base.slot + 1; slot < LOG_SLOTS; slot++) {
		const struct record *before = &was->votes[slot], *after = &is.votes[slot];

		if (whole && before->ballot)
			REQUIRE(after->ballot >= before->ballot && same_value(after, before));
		else if (slot <= is.commit)
			REQUIRE(after->ballot && (!after->length || same_value(after, before)));
	}
}

static void note_fault(void *context, const char *text)
{
	(void)context;
	trial_trace("%s\n", text);
	REQUIRE(strstr(text, trial_path));
}

/* With @index, as by an agent that was running when the damage came. */
static void repair(struct wal_index *index, bool salvages)
{
	const struct scan_source source = { .log = &storage.wal, .index = index, .found = note_fault };
	struct mend_limits limits;
	struct mend *mend;
	bool done = false;

	repair_limits(&limits);
	mend = mend_new(&source, &limits);
	if (succeeds(mend_survey(mend), mend->error) && mend->survey.scan.faults) {
		REQUIRE(!intact);
		salvages |= mend->survey.unclosed;
		mend->limits.salvages = salvages;
		if (salvages ? few_are_lost(mend) : give_lost(mend))
			done = succeeds(mend_copy(mend) || mend_finish(mend) || mend_check(mend),
					mend->error);
		REQUIRE(done || !honest);
	}
	REQUIRE(!done || !swap_commit(trial_directory, false));
	disk_reset(0);
	mend_free(mend);
	if (done && honest)
		check_repaired(!salvages && (durable || index));
}

static struct image *pick_file(struct files *files, struct input *in)
{
	const unsigned int which = input_u8(in);

	if (which % 4 == 3)
		return &files->images[which / 4 % FILE_SEGMENTS];
	/* The end of a log has rules of its own. */
	return &files->images[files->n - 1 - (which % 4 ? which / 4 % (files->n - FILE_SEGMENTS) : 0)];
}

/* Reads of a block of this segment fail. */
static void spoil(const struct image *image, struct input *in)
{
	const int fd = openat(trial_directory, image->name, O_RDONLY);

	if (fd < 0)
		return;
	disk_spoil(fd, input_u8(in) % (LOG_SEGMENT / WAL_BLOCK) * WAL_BLOCK);
	close(fd);
	intact = false;
	durable &= strcmp(image->name, "durable") != 0;
}

static void put_damaged(struct input *in)
{
	static const uint8_t counts[] = { 0, 1, 1, 1, 2, 2, 3, 4, 8 };
	static struct files files;
	const unsigned int forgeries = input_u8(in) % 2 ? PICK(in, counts) : 0;
	const unsigned int total = forgeries + PICK(in, counts);
	struct image *image;
	unsigned int i;

	files.n = sample->files.n;
	for (i = 0; i < files.n; i++)
		image_copy(&files.images[i], &sample->files.images[i]);
	for (i = 1; i <= total; i++) {
		image = pick_file(&files, in);
		image_damage(image, input_u8(in) % 2 ? pick_file(&files, in) : image, in);
		if (i == forgeries)
			log_seal(&files, &sample->wal);
	}
	honest = !forgeries;
	intact = !total;
	durable = honest && image_same(files.images + FILE_DURABLE, sample->files.images + FILE_DURABLE);
	for (i = 0; i < files.n; i++) {
		image_put(&files.images[i]);
		image_free(&files.images[i]);
	}
	if (input_u8(in) % 8 == 7)
		spoil(pick_file(&files, in), in);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	struct input in = { bytes, bytes + size };
	const unsigned int number = input_u8(&in) % LOG_SAMPLES, how = input_u8(&in) % 8;

	trial_begin();
	sample = log_sample(number);
	was = &sample->outcome;
	log_agent(&sample->wal.identity);
	put_damaged(&in);
	trial_trace("sample %u, run %u, honest %d, durable %d\n", number, how, honest, durable);
	if (how == 7)
		repair(&sample->index, false);
	else if (how == 6 && verify() == EXIT_SUCCESS)
		REQUIRE(start(&in) || !honest);
	else if (how == 6)
		REQUIRE(!intact);
	else if (!start(&in))
		repair(NULL, how == 5);
	outcome_clear(&is);
	log_agent_close();
	disk_reset(0);
	trial_end();
	return 0;
}
