// SPDX-License-Identifier: GPL-2.0
/*
 * Whose state belongs in the snapshots is known after any end of the agent, also
 * before there is one: from the newest, and from "awaited.snapshot".
 */
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "forget.h"
#include "disk.h"
#include "sync/snapshot/snapshot.h"
#include "storage/snapshot/store.h"
#include "sync/snapshot/unused_store.h"

static struct snapshot snapshot;	/* too large for a stack */
static char *path;
static int directory;

static int setup(void **state)
{
	(void)state;
	disk_reset(1);
	memset(&snapshot, 0, sizeof(snapshot));
	forget_agent();
	process.config.durability = PAXOS_NL_DURABILITY_SYNC;
	snapshots_init(&replica.snapshots);
	wal_index_init(&storage.index);
	path = disk_directory(DISK_MEMORY);
	directory = open(path, O_RDONLY | O_DIRECTORY);
	return directory < 0;
}

static int teardown(void **state)
{
	(void)state;
	disk_remove(path);
	close(directory);
	return 0;
}

static void add_consumer(const char *name, uint64_t next, bool saves)
{
	struct consumers *consumers = &snapshot.consumers;
	struct consumer *consumer = &consumers->list[consumers->n++];

	snprintf(consumer->name, sizeof(consumer->name), "%s", name);
	consumer->next = next;
	consumer->saves = saves;
}

static void add_section(const char *name)
{
	struct snapshot_content *content = &snapshot.content;

	snprintf(content->sections[content->n].name,
		 sizeof(content->sections[0].name), "%s", name);
	content->n++;
}

static bool update(void)
{
	return subsystem_update(&snapshot);
}

static void test_who_has_state_and_no_section_is_awaited(void **state)
{
	(void)state;
	add_consumer("saves nothing", 9, false);
	add_consumer("has nothing", 1, true);
	assert_false(update());
	add_consumer("kv", 2, true);
	add_consumer("counted", 7, true);
	assert_true(update());
	assert_false(update());
	assert_int_equal(snapshot.awaited.n, 2);
	/* It stays so when they are gone, until there is a snapshot with them. */
	snapshot.consumers.n = 0;
	assert_false(update());
	assert_string_equal(subsystem_missing(&snapshot, &snapshot.consumers),
			    "kv");
	add_section("kv");
	assert_true(update());
	assert_int_equal(snapshot.awaited.n, 1);
	assert_string_equal(subsystem_missing(&snapshot, &snapshot.consumers),
			    "kv");
	add_consumer("kv", 2, true);
	assert_string_equal(subsystem_missing(&snapshot, &snapshot.consumers),
			    "counted");
	add_section("counted");
	add_consumer("counted", 7, true);
	assert_true(update());
	assert_int_equal(snapshot.awaited.n, 0);
	assert_null(subsystem_missing(&snapshot, &snapshot.consumers));
}

static void expect_announced(uint64_t turn, const char *expected)
{
	char name[SNAPSHOT_NAME_MAX + 1] = "";

	subsystem_announce(&replica.snapshots, turn, name);
	assert_string_equal(name, expected);
}

static void test_what_others_hold_is_needed_but_not_announced(void **state)
{
	(void)state;
	subsystem_hear(&replica.snapshots, "");
	assert_false(update());
	subsystem_hear(&replica.snapshots, "theirs");
	assert_true(update());
	assert_string_equal(subsystem_missing(&snapshot, &snapshot.consumers),
			    "theirs");
	expect_announced(0, "");
	add_section("saved");
	add_consumer("open", 2, true);
	update();
	expect_announced(0, "saved");
	expect_announced(1, "open");
	expect_announced(2, "saved");
}

static void test_a_retired_one_is_forgotten(void **state)
{
	(void)state;
	strcpy(process.config.retired[0], "old");
	names_add(&snapshot.awaited, "old");
	subsystem_hear(&replica.snapshots, "old");
	add_section("old");
	assert_true(update());
	assert_int_equal(snapshot.needed.n, 0);
	expect_announced(0, "");
}

static void log_value(const char *value)
{
	const struct record record = {
		.type = PAXOS_NL_RECORD_ACCEPT,
		.value = value,
		.length = strlen(value),
	};

	wal_index_add(&storage.index, &record);
}

static void test_an_entry_in_the_log_makes_the_store_needed(void **state)
{
	(void)state;
	log_value("PXKV, but too short");
	log_value("a plain value that contains PXKV");
	assert_false(update());
	assert_true(unused_store_so_far(&snapshot));
	log_value("PXKV and twenty more....");
	assert_false(unused_store_so_far(&snapshot));
	assert_true(update());
	assert_string_equal(snapshot.awaited.names[0], "kv");
}

/* Otherwise a store that was lost would come back empty. */
static void test_a_store_is_unused_only_if_no_slot_is_unknown(void **state)
{
	const struct snapshot_about about = { .group = 1, .slot = 9 };
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];
	struct snapshot_writer writer = { .fd = -1 };

	(void)state;
	storage.index.first = 10;
	assert_false(unused_store_so_far(&snapshot));
	assert_false(snapshot_create(&writer, directory, &about, "x", 1) ||
		     unused_store_save(&writer) || snapshot_finish(&writer));
	snapshot_abandon(&writer);
	assert_false(snapshot_verify(directory, snapshot_file_name(name, 9),
				     &snapshot.content, error, sizeof(error)));
	update();
	assert_int_equal(snapshot.needed.n, 0);
	assert_true(unused_store_so_far(&snapshot));
	storage.index.first = 11;
	assert_false(unused_store_so_far(&snapshot));
}

static void expect(const struct names *a, const struct names *b)
{
	struct names found;

	awaited_read(directory, &found);
	if (memcmp(&found, a, sizeof(found)) && memcmp(&found, b, sizeof(found)))
		fail_msg("%u names, the first '%s'", found.n, found.names[0]);
}

/* Wherever the power goes it is what it was, or what it was to be. */
static void test_it_is_on_the_disk_or_it_was_not_said(void **state)
{
	static const struct names none, one = { 1, { "kv" } },
		full = { 3, { "kv", "of 15 bytes now", "counted" } };
	const struct names *const steps[] = { &none, &one, &full, &one,
						&none };
	uint64_t slots[SNAPSHOTS_LISTED];
	unsigned int step, call;
	void (*ends)(void);

	(void)state;
	for (step = 0; step + 1 < sizeof(steps) / sizeof(steps[0]); step++) {
		/* This disk cannot undo a file's taking the place of another. */
		ends = steps[step]->n && steps[step + 1]->n ? disk_kill :
							      disk_restart;
		for (call = 1; call < 12; call++) {
			disk_cut(call);
			if (!awaited_write(directory, steps[step + 1])) {
				ends();
				break;
			}
			ends();
			expect(steps[step], steps[step + 1]);
			assert_int_equal(awaited_write(directory, steps[step]),
					 0);
		}
		assert_in_range(call, 1, 11);
		assert_int_equal(awaited_write(directory, steps[step + 1]), 0);
		expect(steps[step + 1], steps[step + 1]);
		/* And no snapshot itself. */
		assert_int_equal(snapshot_list(directory, slots), 0);
	}
}

#define TEST(function) \
	cmocka_unit_test_setup_teardown(function, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_who_has_state_and_no_section_is_awaited),
		TEST(test_what_others_hold_is_needed_but_not_announced),
		TEST(test_a_retired_one_is_forgotten),
		TEST(test_an_entry_in_the_log_makes_the_store_needed),
		TEST(test_a_store_is_unused_only_if_no_slot_is_unknown),
		TEST(test_it_is_on_the_disk_or_it_was_not_said),
	};

	return cmocka_run_group_tests_name("subsystem", tests, NULL, NULL);
}
