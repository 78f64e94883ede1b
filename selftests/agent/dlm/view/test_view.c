// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stddef.h>
#include <setjmp.h>
#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "../../../seed.h"
#include "dlm/view.h"
#include "hosts.h"

#define RUNS   200
#define EVENTS 3000

static struct hosts *three(uint64_t seed)
{
	struct hosts *hosts = hosts_new(seed, NULL);
	unsigned int id;

	for (id = 1; id <= 3; id++) {
		hosts_boot(hosts, id);
		hosts_join(hosts, id);
	}
	hosts_settle(hosts);
	return hosts;
}

/* Each story is told with many orders of events. */
static void tell(void (*story)(struct hosts *hosts), unsigned int least,
		 unsigned int most)
{
	uint64_t seed;

	for (seed = 1; seed <= RUNS; seed++) {
		struct hosts *hosts = three(seed);

		story(hosts);
		hosts_settle(hosts);
		assert_in_range(hosts_recovered(hosts), least, most);
		hosts_free(hosts);
	}
}

static void one_dies(struct hosts *hosts)
{
	hosts_die(hosts, 2);
}

static void a_dead_host_is_recovered_by_all_others(void **state)
{
	(void)state;
	tell(one_dies, 2, 2);
}

static void one_leaves(struct hosts *hosts)
{
	hosts_leave(hosts, 2);
}

static void a_host_that_leaves_is_not_recovered(void **state)
{
	(void)state;
	tell(one_leaves, 0, 0);
}

static void leaves_and_dies(struct hosts *hosts)
{
	hosts_leave(hosts, 2);
	hosts_settle(hosts);
	hosts_die(hosts, 2);
}

static void a_host_that_has_left_may_die(void **state)
{
	(void)state;
	tell(leaves_and_dies, 0, 0);
}

static void leaves_joins_and_dies(struct hosts *hosts)
{
	hosts_leave(hosts, 2);
	hosts_settle(hosts);
	hosts_join(hosts, 2);
	hosts_settle(hosts);
	hosts_die(hosts, 2);
}

static void having_left_once_excuses_no_later_death(void **state)
{
	(void)state;
	tell(leaves_joins_and_dies, 2, 2);
}

static void returns_at_once(struct hosts *hosts)
{
	hosts_die(hosts, 2);
	hosts_boot(hosts, 2);
	hosts_join(hosts, 2);
}

static void a_host_that_returns_at_once_is_recovered(void **state)
{
	(void)state;
	tell(returns_at_once, 2, 2);
}

static void two_die(struct hosts *hosts)
{
	hosts_die(hosts, 1);
	hosts_go_on(hosts, 60);
	hosts_die(hosts, 3);
}

static void the_last_one_recovers_two(void **state)
{
	(void)state;
	tell(two_die, 2, 3);
}

/* Nobody's kernel remembers anything: the filesystem's first one does it. */
static void all_die(struct hosts *hosts)
{
	unsigned int id;

	for (id = 1; id <= 3; id++)
		hosts_die(hosts, id);
	for (id = 1; id <= 2; id++) {
		hosts_boot(hosts, id);
		hosts_join(hosts, id);
	}
}

static void two_of_three_return_after_all_lost_power(void **state)
{
	(void)state;
	tell(all_die, 0, 0);
}

static void program_dies(struct hosts *hosts)
{
	hosts_kill(hosts, 2);
}

static void a_new_program_takes_over(void **state)
{
	(void)state;
	tell(program_dies, 0, 0);
}

static void withdraws(struct hosts *hosts)
{
	hosts_withdraw(hosts, 2);
}

static void a_host_that_withdraws_is_recovered_while_it_is_up(void **state)
{
	(void)state;
	tell(withdraws, 2, 2);
}

static void withdraws_and_mounts(struct hosts *hosts)
{
	unsigned int i;

	hosts_withdraw(hosts, 2);
	for (i = 0; i < 20; i++) {
		hosts_go_on(hosts, 6);
		hosts_join(hosts, 2);
	}
}

static void mounting_again_does_not_hide_a_withdrawal(void **state)
{
	(void)state;
	tell(withdraws_and_mounts, 2, 2);
}

static void withdraws_beside_an_old_kernel(struct hosts *hosts)
{
	hosts_use_old_kernel(hosts, 3);
	hosts_withdraw(hosts, 2);
	hosts_go_on(hosts, 1000);
	assert_false(hosts_settled(hosts));
	hosts_die(hosts, 2);
}

static void an_old_kernel_recovers_it_after_its_restart(void **state)
{
	(void)state;
	tell(withdraws_beside_an_old_kernel, 2, 2);
}

/* SEED=N repeats one run. */
static void no_order_of_events_breaks_a_law(void **state)
{
	static const struct faults kinds[] = {
		{ 0 },
		{ .death = 5 },
		{ .kill = 10, .late = 50 },
		{ .death = 3, .cut = 5, .kill = 5, .late = 100 },
		{ .death = 3, .kill = 5, .late = 50, .withdrawal = 10 },
	};
	const char *one = getenv("SEED");
	uint64_t seed = one ? strtoull(one, NULL, 10) : test_seed(1);
	const uint64_t last = one ? seed : seed + RUNS - 1;
	unsigned int i;

	(void)state;
	for (; seed <= last; seed++) {
		struct hosts *hosts = hosts_new(seed, &kinds[seed % 5]);

		if (seed % 2)
			hosts_use_old_kernel(hosts, 1);
		for (i = 0; i < EVENTS; i++)
			hosts_event(hosts);
		hosts_heal(hosts);
		hosts_free(hosts);
	}
}

static void what_makes_no_sense_is_refused(void **state)
{
	static const struct {
		const char *name, *value;
	} wrong[] = {
		{ "members", "1:a:1" },	      { "members", "+0:a:1" },
		{ "members", "+65:a:1" },     { "members", "+1:a:1 " },
		{ "members", "+1:a:1  +2:b:1" }, { "members", "+1:0:1" },
		{ "members", "+1:a" },	      { "in/1", "a" },
		{ "in/1", "a:1 " },	      { "in/1", "" },
		{ "in/65", "a:1" },	      { "in/", "a:1" },
		{ "in", "a:1" },	      { "stopped/1", "-1" },
		{ "stopped/1", "" },	      { "other/1", "a:1" },
	};
	static char large[VIEW_TEXT_MAX + 2];
	static struct view_keys keys;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		if (view_take(&keys, wrong[i].name, wrong[i].value,
			      strlen(wrong[i].value), 1, 1))
			fail_msg("%s = '%s' was taken", wrong[i].name,
				 wrong[i].value);
	memset(large, '1', sizeof(large));
	assert_false(view_take(&keys, "stopped/1", large, sizeof(large), 1, 1));
}

static void the_largest_view_survives_the_store(void **state)
{
	static struct view_keys keys, back;
	static struct view_kernel kernel = { .id = 1 };
	static struct view_plan plan = { .step = VIEW_PROPOSE };
	struct view_change change;
	uint8_t id;

	(void)state;
	for (id = 1; id < VIEW_HOSTS; id++) {
		plan.view.in[id] = (struct view_host){ UINT64_MAX, UINT64_MAX };
		plan.view.lost[id] = (struct view_host){ UINT64_MAX - id, id };
	}
	view_change(&keys, &kernel, &plan, &change);
	assert_int_equal(change.n_puts, 1);
	assert_true(view_take(&back, change.puts[0].name, change.text,
			      strlen(change.text), 7, 9));
	assert_memory_equal(&back.view, &plan.view, sizeof(plan.view));
	assert_int_equal(back.number, 7);
	assert_int_equal(back.generation, 9);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_dead_host_is_recovered_by_all_others),
		cmocka_unit_test(a_host_that_leaves_is_not_recovered),
		cmocka_unit_test(a_host_that_has_left_may_die),
		cmocka_unit_test(having_left_once_excuses_no_later_death),
		cmocka_unit_test(a_host_that_returns_at_once_is_recovered),
		cmocka_unit_test(the_last_one_recovers_two),
		cmocka_unit_test(two_of_three_return_after_all_lost_power),
		cmocka_unit_test(a_new_program_takes_over),
		cmocka_unit_test(a_host_that_withdraws_is_recovered_while_it_is_up),
		cmocka_unit_test(mounting_again_does_not_hide_a_withdrawal),
		cmocka_unit_test(an_old_kernel_recovers_it_after_its_restart),
		cmocka_unit_test(no_order_of_events_breaks_a_law),
		cmocka_unit_test(what_makes_no_sense_is_refused),
		cmocka_unit_test(the_largest_view_survives_the_store),
	};

	return cmocka_run_group_tests_name("view", tests, NULL, NULL);
}
