// SPDX-License-Identifier: GPL-2.0
/* What is done about a host that may still write. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>
#include "fence/decide.h"

static const struct fence_host bare = { .id = 3, .life = 1, .name = "three" };
static const struct fence_host watched = {
	.id = 3, .life = 1, .watchdog_ms = 8000,
};
static const struct fence_host pausable = {
	.id = 3, .life = 1, .watchdog_ms = 8000, .program = true,
};
static const struct fence_host reserved = {
	.id = 3, .life = 1, .watchdog_ms = 8000, .disks = 1,
};

#define ENDED(which, ...) { .host = &(which), .ended = true, __VA_ARGS__ }

static void steps(void **state)
{
	static const struct {
		struct fence_look look;
		enum fence_step step;
	} cases[] = {
		{ { .host = &watched, .has_program = true }, FENCE_LIVES },
		{ ENDED(watched), FENCE_VOID },
		{ ENDED(bare), FENCE_PERSON },
		{ ENDED(bare, .returned = true), FENCE_VOID },
		{ { .host = &bare, .returned = true }, FENCE_VOID },
		/* claim, look again, run */
		{ ENDED(pausable, .has_program = true), FENCE_CLAIM },
		{ ENDED(pausable, .has_program = true, .program = PROGRAM_CLAIMED),
		  FENCE_RUN },
		{ ENDED(pausable, .has_program = true, .program = PROGRAM_CLAIMED,
			.returned = true), FENCE_VOID },
		{ ENDED(pausable, .has_program = true, .program = PROGRAM_CLAIMED,
			.suspended = true), FENCE_HOLD },
		{ ENDED(watched, .program = PROGRAM_RUNS), FENCE_AWAIT_PROGRAM },
		{ ENDED(pausable, .program = PROGRAM_OFF), FENCE_VOID },
		/* a paused machine has no watchdog */
		{ ENDED(pausable, .has_program = true, .failed = true), FENCE_CLAIM },
		{ ENDED(pausable), FENCE_PERSON },
		{ ENDED(reserved), FENCE_AWAIT_DISKS },
		{ ENDED(reserved, .preempted = true), FENCE_VOID },
		{ ENDED(reserved, .preempted = true, .has_program = true),
		  FENCE_CLAIM },
		{ ENDED(reserved, .preempted = true, .has_program = true,
			.failed = true), FENCE_VOID },
		{ ENDED(watched, .suspended = true), FENCE_HOLD },
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(*cases); i++)
		if (fence_decide(&cases[i].look) != cases[i].step)
			fail_msg("case %zu: %d, not %d", i,
				 fence_decide(&cases[i].look), cases[i].step);
}

static void nothing_happens_without_a_reason(void **state)
{
	static const struct fence_host *const hosts[] = {
		&bare, &watched, &pausable, &reserved,
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < 4 * 4 * 32; i++) {
		const struct fence_look look = {
			.host = hosts[i % 4],
			.program = i / 4 % 4,
			.ended = i / 16 & 1,
			.suspended = i / 16 & 2,
			.failed = i / 16 & 4,
			.has_program = i / 16 & 8,
			.preempted = i / 16 & 16,
		};
		const enum fence_step step = fence_decide(&look);

		if (!look.ended)
			assert_int_equal(step, FENCE_LIVES);
		else if (look.suspended)
			assert_int_equal(step, FENCE_HOLD);
		if (step == FENCE_VOID)
			assert_true(look.program == PROGRAM_OFF || look.preempted ||
				    (look.host == &watched && !look.has_program));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(steps),
		cmocka_unit_test(nothing_happens_without_a_reason),
	};

	return cmocka_run_group_tests_name("fence", tests, NULL, NULL);
}
