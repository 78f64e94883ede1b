// SPDX-License-Identifier: GPL-2.0
/* When the agent warns that the second link would not help. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "agent.h"
#include "runtime/warnings.h"

static bool warns(void)
{
	return warning_state(WARNING_SECOND_LINK).level == WARNING_EARLY;
}

/* Member 2 sends @n heartbeats, one every @ms. @up, @arrive: sets of links. */
static void beats(unsigned int n, uint64_t ms, uint8_t up, uint8_t arrive)
{
	static struct group_state kernel = { .n_members = 1, .members[0].id = 2 };
	static uint64_t now;
	enum link link;

	kernel.members[0].links_up = up;
	while (n--) {
		now += ms * 1000000;
		for (link = 0; link < LINKS; link++)
			if (arrive & 1 << link)
				links_hear(&transport.links, 2, link, now);
		links_follow(&kernel, arrive ? 0 : 1 << 1);
	}
}

static void a_link_that_is_up_must_carry_heartbeats(void **state)
{
	(void)state;
	beats(60, 100, 3, 1);
	assert_true(warns());
	beats(1, 100, 3, 3);
	assert_false(warns());
	beats(60, 100, 3, 2);
	assert_true(warns());
	beats(1, 100, 3, 0);	/* its agent has stopped */
	assert_false(warns());
}

static void failures_and_single_links_raise_no_warning(void **state)
{
	(void)state;
	beats(600, 100, 1, 1);	/* link 2 is down, or the member has none */
	assert_false(warns());
	beats(20, 100, 3, 1);	/* the kernel notices a change first, or last */
	assert_false(warns());
	beats(1, 100, 3, 3);
	beats(3, 10000, 3, 1);	/* a few of rare heartbeats are lost */
	assert_false(warns());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_link_that_is_up_must_carry_heartbeats),
		cmocka_unit_test(failures_and_single_links_raise_no_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
