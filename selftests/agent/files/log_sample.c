// SPDX-License-Identifier: GPL-2.0
/* State directories as paxosd writes them: restarted, trimmed, summarized and recovered. */
#include "../paxosd/forget.h"
#include "../paxosd/history.h"
#include "base/crc.h"
#include "log.h"
#include "membership/admission/generation.h"
#include "membership/admission/heard.h"
#include "storage/machine.h"
#include "storage/new_identity.h"
#include "offline/recover_log.h"
#include "storage/wal/summary.h"

static void record_keep(struct record *kept, const struct record *record)
{
	free((void *)kept->value);
	*kept = *record;
	kept->value = memcpy(malloc(record->length + 1), record->value, record->length);
}

int outcome_add(void *context, const struct record *record)
{
	const uint64_t fields[] = {
		record->lsn, record->slot, record->ballot, record->incarnation, record->seq,
		record->type, record->kind, record->origin,
	};
	struct outcome *outcome = context;

	REQUIRE(record->length <= PAXOS_NL_VALUE_MAX);
	if (outcome->n < LOG_RECORDS)
		outcome->trail[outcome->n++] =
			crc32c(crc32c(~0U, fields, sizeof(fields)), record->value, record->length);
	outcome->promised = MAX(outcome->promised, record->ballot);
	if (record->type == PAXOS_NL_RECORD_ACCEPT && record->slot < LOG_SLOTS)
		record_keep(&outcome->votes[record->slot], record);
	if (record->type == PAXOS_NL_RECORD_TRIM)
		record_keep(&outcome->base, record);
	if (record->type == PAXOS_NL_RECORD_TRIM || record->type == PAXOS_NL_RECORD_COMMIT)
		outcome->commit = MAX(outcome->commit, record->slot);
	return 0;
}

void outcome_clear(struct outcome *outcome)
{
	for (unsigned int slot = 0; slot < LOG_SLOTS; slot++)
		free((void *)outcome->votes[slot].value);
	free((void *)outcome->base.value);
	memset(outcome, 0, sizeof(*outcome));
}

void log_agent(const struct wal_identity *identity)
{
	forget_agent();
	memcpy(process.config.cluster, identity->cluster, sizeof(identity->cluster));
	process.config.group = identity->group;
	process.config.self = identity->member;
	process.config.log_size = WINDOW;
	storage.state.directory = trial_directory;
	wal_index_init(&storage.index);
	wal_init(&storage.wal, identity, trial_path, trial_directory);
	storage.wal.size = LOG_SEGMENT;
	storage.wal.index = &storage.index;
}

void log_agent_close(void)
{
	wal_close(&storage.wal);
	wal_index_free(&storage.index);
}

static void sample_recover(struct wal *wal)
{
	const struct configuration first = { .epoch = 1, .voters = 7, .level = 5 };
	struct wal_recovery recovery = { .cluster = "a later cluster", .time = htole64(1) };
	struct recover_log_records records;
	struct recover_log survivor;
	union address address;

	REQUIRE(!address_parse(&address, "10.0.0.3"));
	REQUIRE(!recover_log_init(&survivor, wal->identity.member, &first));
	REQUIRE(!wal_replay(wal, recover_log_add, &survivor));
	REQUIRE(!recover_log_decide(&survivor, &address, wal->incarnation + 1, &records));
	memcpy(recovery.former, wal->identity.cluster, sizeof(recovery.former));
	REQUIRE(!wal_recover(wal, &recovery, records.records, records.n));
	free(records.records);
	recover_log_free(&survivor);
}

static void sample_write_log(struct history *history, unsigned int number, struct files *files)
{
	const uint64_t slots = 1 + number * (SLOTS - 20) / LOG_SAMPLES;

	history->trims = number % 2;
	history_run(history, slots / 2);
	history_restart(history);
	image_read(&files->images[FILE_DURABLE_OLD], history->wal.directory, "durable");
	strcpy(files->images[FILE_DURABLE_OLD].name, "durable.old");
	history_run(history, slots);
	REQUIRE(!wal_summary_keep(&history->wal, history->meaning.commit));
	if (number % 3 == 2)
		sample_recover(&history->wal);
	wal_close(&history->wal);
}

static void sample_write_rest(unsigned int number)
{
	const char *const successor = number % 2 ? "12 4 1\n" : "12\n";

	for (unsigned int id = 1; id < process.config.self; id++) {
		membership.heard[id] = 1000 + id;
		membership.heard_of[id] = number % 2 * LOG_GENERATION;
	}
	heard_close();
	membership.generation = number % 2;
	REQUIRE(!generation_rewrite() && !machine_record());
	REQUIRE(!state_write(&storage.state, "successor", successor, strlen(successor)));
}

static void sample_read(struct log_sample *sample, int directory)
{
	static const char *const names[] = {
		[FILE_DURABLE] = "durable", [FILE_SUMMARY] = WAL_SUMMARY, [FILE_HEARD] = "heard",
		[FILE_GENERATION] = "generation", [FILE_SUCCESSOR] = "successor",
		[FILE_MACHINE] = "machine",
	};
	struct files *files = &sample->files;
	struct wal *wal = &storage.wal;
	char name[WAL_NAME_SIZE];

	REQUIRE(!wal_open(wal) && !wal_replay(wal, outcome_add, &sample->outcome));
	REQUIRE(sample->outcome.n < LOG_RECORDS);
	for (files->n = 0; files->n < FILE_SEGMENTS; files->n++)
		if (names[files->n])
			image_read(&files->images[files->n], directory, names[files->n]);
	for (uint64_t sequence = wal->lowest; sequence <= wal->end.sequence; sequence++) {
		REQUIRE(files->n < FILES_MOST);
		image_read(&files->images[files->n++], directory, wal_segment_name(name, sequence));
	}
}

/* Finding the structures also shows that log_seal() computes what the product does. */
static void sample_survey(struct log_sample *sample)
{
	static struct files before;
	unsigned int i;

	for (i = 0; i < sample->files.n; i++)
		image_copy(&before.images[i], &sample->files.images[i]);
	log_seal(&sample->files, &storage.wal);
	for (i = 0; i < sample->files.n; i++) {
		REQUIRE(image_same(&before.images[i], &sample->files.images[i]));
		image_free(&before.images[i]);
	}
}

struct log_sample *log_sample(unsigned int number)
{
	static struct log_sample samples[LOG_SAMPLES];
	static struct history history;
	struct log_sample *sample = &samples[number];

	if (sample->files.n)
		return sample;
	disk_forgets_nothing = true;
	disk_reset(1 + number);
	trial_salt = (1 + number) << 16;
	history_begin(&history, 3);
	sample_write_log(&history, number, &sample->files);
	log_agent(&history.wal.identity);
	storage.state.directory = storage.wal.directory = history.wal.directory;
	sample_write_rest(number);
	sample_read(sample, history.wal.directory);
	sample_survey(sample);
	disk_reset(0);
	history_end(&history);
	/* The sample takes over the open log. */
	sample->wal = storage.wal;
	sample->wal.directory = trial_directory;
	sample->wal.index = &sample->index;
	sample->index = storage.index;
	memcpy(sample->heard, membership.heard, sizeof(sample->heard));
	trial_salt = 0;
	return sample;
}
