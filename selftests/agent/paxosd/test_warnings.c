// SPDX-License-Identifier: GPL-2.0
/* When a warning begins and ends, and how often that is logged. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/param.h>
#include <cmocka.h>
#include "base/say.h"
#include "member/store_ram.h"
#include "membership/ram.h"
#include "runtime/warnings.h"

static unsigned int said[SAY_EVENTS];

typeof(say_about) __wrap_say_about;
void __wrap_say_about(int level, struct say_about about, const char *format,
		      ...)
{
	(void)level;
	(void)format;
	said[about.event]++;
}

static void a_figure_that_hovers_at_a_threshold_is_logged_once(void **state)
{
	static const struct {
		unsigned int used, level, begun, over;
	} steps[] = {
		{ 799, WARNING_NONE, 0, 0 },
		{ 800, WARNING_EARLY, 1, 0 },
		{ 780, WARNING_EARLY, 1, 0 },
		{ 999, WARNING_EARLY, 1, 0 },
		{ 1000, WARNING_CRITICAL, 2, 0 },
		{ 2000, WARNING_CRITICAL, 2, 0 },	/* a lowered limit */
		{ 929, WARNING_EARLY, 2, 0 },
		{ 779, WARNING_NONE, 2, 1 },
		{ 799, WARNING_NONE, 2, 1 },
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		warning_measure(WARNING_STORE_SPACE, steps[i].used, 1000,
				steps[i].used >= 1000);
		assert_int_equal(warning_state(WARNING_STORE_SPACE).level,
				 steps[i].level);
		assert_int_equal(said[SAY_WARNING], steps[i].begun);
		assert_int_equal(said[SAY_WARNING_OVER], steps[i].over);
	}
}

static void a_file_system_may_have_no_size_or_a_huge_one(void **state)
{
	(void)state;
	warning_measure(WARNING_DISK_SPACE, 7ULL << 60, 8ULL << 60, false);
	assert_int_equal(warning_state(WARNING_DISK_SPACE).level, WARNING_EARLY);
	warning_measure(WARNING_DISK_SPACE, 0, 0, false);
	assert_int_equal(warning_state(WARNING_DISK_SPACE).level, WARNING_NONE);
}

static void the_most_serious_is_listed_first(void **state)
{
	static struct control_warnings list;

	(void)state;
	warning_measure(WARNING_MEMBER_IDS, 64, 64, false);
	warning_measure(WARNING_STORE_SPACE, 1, 2, true);
	warning_raise(WARNING_STATE_DIRECTORY, "%4096s", "a long path");
	warnings_list(&list);
	assert_int_equal(list.n, 3);
	assert_string_equal(list.warnings[0].kind, "state_directory");
	assert_true(list.warnings[0].critical);
	assert_non_null(strstr(list.warnings[1].text, "refuses writes"));
	assert_true(list.warnings[1].critical);
	assert_false(list.warnings[2].critical);
	warning_clear(WARNING_STATE_DIRECTORY);
	warnings_list(&list);
	assert_int_equal(list.n, 2);
}

static void all_at_once_share_the_last_place(void **state)
{
	static struct control_warnings list;
	const struct control_warning *warning;
	enum warning_kind kind;
	char text[16];

	(void)state;
	for (kind = 0; kind < WARNING_KINDS; kind++)
		warning_caution(kind, "<%u>", kind);
	warning_raise(WARNING_KINDS - 1, "<%u>", WARNING_KINDS - 1);
	warnings_list(&list);
	assert_int_equal(list.n, CONTROL_WARNINGS_MAX);
	for (kind = 0; kind < WARNING_KINDS; kind++) {
		warning = &list.warnings[MIN(kind, list.n - 1)];
		snprintf(text, sizeof(text), "<%u>", kind);
		assert_non_null(strstr(warning->text, text));
		assert_int_equal(warning->critical, kind >= list.n - 1);
		warning_clear(kind);
	}
}

static void a_limit_that_the_ram_cannot_hold_is_a_warning(void **state)
{
	(void)state;
	/* The highest that earlier releases accepted. */
	ram_judge((uint64_t)ram_mib() << 19);
	assert_int_equal(warning_state(WARNING_STORE_RAM).level, WARNING_EARLY);
	ram_judge(store_ram_highest(ram_mib()));
	assert_int_equal(warning_state(WARNING_STORE_RAM).level, WARNING_NONE);
}

static void the_automatic_limit_suits_the_smallest_member_and_the_disk(void **state)
{
	struct control_ram ram = { .n = 2, .members = { { .mib = 1 << 20 }, { .mib = 0 } } };
	uint32_t *mib = &ram.members[1].mib;

	(void)state;
	assert_int_equal(ram_limit(&ram, UINT64_MAX), STORE_LIMIT_DEFAULT);
	for (*mib = 1; *mib < 100000; *mib += 97)
		assert_true(store_ram_holds(*mib, ram_limit(&ram, UINT64_MAX)));
	assert_int_equal(ram_limit(&ram, UINT64_MAX), 2ULL << 30);
	assert_int_equal(ram_limit(&ram, 10ULL << 30), 1ULL << 30);
	assert_int_equal(ram_limit(&ram, 0), STORE_LIMIT_DEFAULT);
	*mib = 7900;
	assert_int_equal(ram_limit(&ram, UINT64_MAX), 448 << 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_figure_that_hovers_at_a_threshold_is_logged_once),
		cmocka_unit_test(a_file_system_may_have_no_size_or_a_huge_one),
		cmocka_unit_test(the_most_serious_is_listed_first),
		cmocka_unit_test(all_at_once_share_the_last_place),
		cmocka_unit_test(a_limit_that_the_ram_cannot_hold_is_a_warning),
		cmocka_unit_test(the_automatic_limit_suits_the_smallest_member_and_the_disk),
	};

	return cmocka_run_group_tests_name("warnings", tests, NULL, NULL);
}
