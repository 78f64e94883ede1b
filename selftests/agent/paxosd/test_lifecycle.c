// SPDX-License-Identifier: GPL-2.0
/* The safety rules of the lifecycle, for every combination of facts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "lifecycle.h"

static unsigned int digit(unsigned int *number, unsigned int base)
{
	const unsigned int value = *number % base;

	*number /= base;
	return value;
}

/* Only the first cause counts, so one is enough. Returns false after the last combination. */
static bool combine(struct lifecycle_facts *facts, unsigned int n)
{
	const enum lifecycle_cause cause = digit(&n, CAUSE_NONE + 1);

	*facts = (struct lifecycle_facts){ 0 };
	if (cause != CAUSE_NONE)
		facts->causes[cause] = true;
	facts->automatic = digit(&n, 2);
	facts->set_up = digit(&n, 2);
	facts->own = digit(&n, FOUNDING_PAST + 1);
	facts->alone = digit(&n, 2);
	facts->kernel = digit(&n, KERNEL_FOREIGN + 1);
	facts->silenced = digit(&n, 2);
	facts->repair = digit(&n, LOG_HOPELESS + 1);
	facts->failures = digit(&n, 2) * LIFECYCLE_FAILURES;
	facts->asked = digit(&n, 2);
	facts->answer = digit(&n, CLAIM_GRANTED + 1);
	facts->lasts = digit(&n, 2);
	facts->in_place = digit(&n, 2);
	facts->founders = digit(&n, FOUNDING_PAST + 1);
	facts->heard = digit(&n, 2);
	return !n;
}

static bool is_blank(const struct lifecycle_facts *facts)
{
	return facts->causes[CAUSE_NO_LOG] && facts->set_up && facts->kernel == KERNEL_IDLE &&
	       facts->asked && facts->answer < CLAIM_LATER;
}

static bool is_allowed(const struct lifecycle_facts *facts, struct lifecycle_step step)
{
	const bool repairs = step.cause == CAUSE_DAMAGE && facts->repair != LOG_HOPELESS;
	const bool twin = facts->in_place &&
			  (step.cause == CAUSE_INTERRUPTED || step.cause == CAUSE_OLDER_COPY ||
			   step.cause == CAUSE_DISPLACED);

	if (facts->kernel == KERNEL_FOREIGN && step.cause != CAUSE_NONE)
		return step.action == ACTION_REFUSE;
	switch (step.action) {
	case ACTION_RUN:
		return step.cause == CAUSE_NONE;
	case ACTION_ADMIT:
		return facts->asked && facts->answer == CLAIM_GRANTED;
	case ACTION_PREPARE:
		return is_blank(facts) && facts->own == FOUNDING_EMPTY && !facts->alone &&
		       !facts->heard &&
		       (facts->founders == FOUNDING_EMPTY || facts->founders == FOUNDING_READY);
	case ACTION_FOUND:
		return is_blank(facts) && facts->own == FOUNDING_READY &&
		       (facts->founders == FOUNDING_STARTED ||
			(facts->founders == FOUNDING_READY && !facts->heard));
	case ACTION_ASK:
		if (step.cause == CAUSE_DAMAGE || step.cause == CAUSE_OLDER_COPY ||
		    step.cause == CAUSE_DISPLACED)
			return facts->automatic;
		return (step.cause != CAUSE_NO_LOG && step.cause != CAUSE_LOST_MEMORY) ||
		       facts->automatic || facts->set_up;
	case ACTION_WAIT:
		return repairs || twin || !(facts->answer == CLAIM_TAKEN && facts->lasts);
	default:
		return true;
	}
}

static void no_combination_of_facts_breaks_a_rule(void **state)
{
	struct lifecycle_facts facts;
	struct lifecycle_step step;
	unsigned int n, seen = 0;

	(void)state;
	for (n = 0; combine(&facts, n); n++) {
		step = lifecycle_decide(&facts);
		if (!is_allowed(&facts, step))
			fail_msg("combination %u: action %d for cause %d", n, step.action, step.cause);
		seen |= 1U << step.action;
	}
	assert_int_equal(seen, (2U << ACTION_FOUND) - 1);
}

static void a_host_waits_for_a_group_without_generations(void **state)
{
	struct lifecycle_facts facts = {
		.automatic = true, .asked = true, .answer = CLAIM_TOO_OLD, .repair = LOG_HOPELESS,
	};

	(void)state;
	for (enum lifecycle_cause cause = 0; cause <= CAUSE_OTHER_MACHINE; cause++) {
		facts.causes[cause] = true;
		assert_int_equal(lifecycle_decide(&facts).action, ACTION_WAIT);
		facts.causes[cause] = false;
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_combination_of_facts_breaks_a_rule),
		cmocka_unit_test(a_host_waits_for_a_group_without_generations),
	};

	return cmocka_run_group_tests_name("lifecycle", tests, NULL, NULL);
}
