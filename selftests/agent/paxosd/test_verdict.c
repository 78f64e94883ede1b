// SPDX-License-Identifier: GPL-2.0
/* Who is outvoted, who waits for a person, and who goes on serving. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <cmocka.h>
#include "peer/heartbeat.h"

static struct digest_word words[8];
static struct ballot_box box;
static struct verdict verdict;
static uint64_t now;

/* This member is 1. The members after the @voters, up to 7, are learners. */
static void begin(unsigned int voters)
{
	memset(words, 0, sizeof(words));
	memset(&verdict, 0, sizeof(verdict));
	box = (struct ballot_box){ .self = 1, .members = 0x7f, .voters = (1 << voters) - 1 };
}

/*
 * A letter for each member, from 1 on: its digest at @slot. '.': it has none there;
 * '-': it is silent. Returns the stand once the grace has passed.
 */
static enum stand say(uint64_t slot, const char *digests)
{
	for (unsigned int id = 1; digests[id - 1]; id++) {
		struct digest_point *points = words[id].points;

		box.words[id] = digests[id - 1] == '-' ? NULL : &words[id];
		if (digests[id - 1] < 'a')
			continue;
		memmove(points + 1, points, sizeof(words[id].points) - sizeof(*points));
		points[0] = (struct digest_point){ slot, digests[id - 1] };
	}
	verdict_judge(&verdict, &box, ++now);
	verdict_judge(&verdict, &box, now += VERDICT_GRACE_NS);
	return verdict.stand;
}

static void test_one_slot(void **state)
{
	static const struct {
		unsigned int voters;
		const char *digests;
		enum stand stand;
		uint64_t others;
	} cases[] = {
		{ 1, "a", STAND_SERVES, 0 },
		{ 1, "abb", STAND_SERVES, 0 },	/* learners do not count */
		{ 2, "ab", STAND_DISPUTED, 0x2 },
		{ 2, "abb", STAND_DISPUTED, 0x2 },
		{ 3, "a--", STAND_SERVES, 0 },	/* older builds */
		{ 3, "aab", STAND_SERVES, 0 },
		{ 3, "abb", STAND_OUTVOTED, 0x6 },
		{ 3, "abc", STAND_DISPUTED, 0x6 },
		{ 3, "ab-", STAND_DISPUTED, 0x2 },
		{ 3, "ab.", STAND_SERVES, 0x2 },	/* member 3 will decide */
		{ 4, "aabb", STAND_DISPUTED, 0xc },
		{ 5, "aabbb", STAND_OUTVOTED, 0x1c },
		{ 5, "abb--", STAND_DISPUTED, 0x6 },
		{ 5, "aaabb", STAND_SERVES, 0 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		begin(cases[i].voters);
		assert_int_equal(say(64, cases[i].digests), cases[i].stand);
		assert_int_equal(verdict.others, cases[i].others);
	}
}

static void test_a_learner_is_judged(void **state)
{
	(void)state;
	begin(0);
	box.voters = 0x2;
	assert_int_equal(say(64, "ab"), STAND_OUTVOTED);
}

static void test_grace(void **state)
{
	(void)state;
	begin(2);
	words[1].points[0] = (struct digest_point){ 64, 1 };
	words[2].points[0] = (struct digest_point){ 64, 2 };
	box.words[1] = &words[1];
	box.words[2] = &words[2];
	verdict_judge(&verdict, &box, 1);
	verdict_judge(&verdict, &box, VERDICT_GRACE_NS);
	assert_int_equal(verdict.stand, STAND_SERVES);
}

static void test_a_late_voter_decides(void **state)
{
	(void)state;
	begin(3);
	assert_int_equal(say(64, "aaa"), STAND_SERVES);
	assert_int_equal(say(128, "bc-"), STAND_DISPUTED);
	assert_int_equal(say(130, "d-."), STAND_DISPUTED);
	assert_int_equal(say(192, "e-e"), STAND_SERVES);
	assert_int_equal(verdict.agreed, 192);
	/* member 2 was outvoted, so it cannot dispute again */
	assert_int_equal(say(256, "fg-"), STAND_SERVES);
}

static void test_a_difference_may_pass(void **state)
{
	(void)state;
	begin(2);
	assert_int_equal(say(64, "ab"), STAND_DISPUTED);
	assert_int_equal(say(128, "cc"), STAND_SERVES);
	assert_int_equal(say(192, "de"), STAND_DISPUTED);
}

/* A new agent finds that the kernel holds the consumer, which is at @slot. */
static void restart(uint64_t slot)
{
	verdict = (struct verdict){ .stand = STAND_DISPUTED, .floor = slot };
}

static void test_a_restart_ends_no_dispute(void **state)
{
	(void)state;
	begin(2);
	say(64, "aa");
	restart(100);
	assert_int_equal(say(100, "b."), STAND_DISPUTED);
	assert_int_equal(say(128, "cc"), STAND_SERVES);

	/* neither an ally nor a learner speaks for the rivals */
	begin(4);
	restart(100);
	words[6].stand = STAND_OUTVOTED;
	assert_int_equal(say(100, "aa--ab"), STAND_DISPUTED);

	/* the rival is removed; member 3 runs an older build */
	begin(3);
	restart(100);
	assert_int_equal(say(100, "ab-"), STAND_DISPUTED);
	box.members = 0x5;
	box.voters = 0x5;
	assert_int_equal(say(101, "c--"), STAND_SERVES);
}

static void test_a_frozen_voter_is_no_ally(void **state)
{
	(void)state;
	begin(3);
	assert_int_equal(say(64, "ab."), STAND_SERVES);
	verdict_judge(&verdict, &box, now += VERDICT_PATIENCE_NS);
	assert_int_equal(verdict.stand, STAND_DISPUTED);
	assert_int_equal(say(128, "ccc"), STAND_SERVES);
	/* the next difference gets the full time again */
	assert_int_equal(say(192, "de."), STAND_SERVES);
}

static void test_silence_ends_no_dispute(void **state)
{
	(void)state;
	begin(2);
	restart(64);
	assert_int_equal(say(64, "a-"), STAND_DISPUTED);
	words[2].stand = STAND_OUTVOTED;
	assert_int_equal(say(128, "bc"), STAND_SERVES);
}

static void test_trust(void **state)
{
	(void)state;
	begin(3);
	words[3].stand = STAND_TRUSTED;
	assert_int_equal(say(64, "aab"), STAND_SERVES);

	begin(3);
	assert_int_equal(say(64, "abc"), STAND_DISPUTED);
	verdict.stand = STAND_TRUSTED;
	assert_int_equal(say(128, "def"), STAND_TRUSTED);
}

/* Both members are trusted at once. The word of member 2 is judged twice. */
static void clash(void)
{
	begin(2);
	say(64, "ab");
	verdict.stand = STAND_TRUSTED;
	words[2].stand = STAND_TRUSTED;
	assert_int_equal(say(64, ".."), STAND_DISPUTED);
}

static void test_trusted_twice(void **state)
{
	(void)state;
	clash();
	words[2].stand = STAND_DISPUTED;
	assert_int_equal(say(64, ".."), STAND_DISPUTED);
	words[2].stand = STAND_TRUSTED;
	assert_int_equal(say(64, ".."), STAND_OUTVOTED);
	assert_int_equal(verdict.others, 0x2);

	/* member 2 has missed the clash, and goes on serving */
	clash();
	now += VERDICT_PATIENCE_NS;
	assert_int_equal(say(64, ".."), STAND_OUTVOTED);
}

static void test_wire(void **state)
{
	const struct heartbeat_filter filter = { .self = 2, .members = 0x3 };
	struct heartbeat got, sent = {
		.from = 1,
		.to = 2,
		.digests = { "kv", 3, STAND_TRUSTED, { { 1, 2 }, [PAXOS_NL_DIGESTS - 1] = { 3, 4 } } },
	};
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	size_t size;

	(void)state;
	size = heartbeat_encode(bytes, &sent, filter.key);
	assert_int_equal(heartbeat_open(&filter, &got, bytes, size), HEARTBEAT_FINE);
	assert_memory_equal(&got.digests.points, &sent.digests.points, sizeof(got.digests.points));
	assert_string_equal(got.digests.name, "kv");
	assert_int_equal(got.digests.version, 3);
	assert_int_equal(got.digests.stand, STAND_TRUSTED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_one_slot),
		cmocka_unit_test(test_a_learner_is_judged),
		cmocka_unit_test(test_grace),
		cmocka_unit_test(test_a_late_voter_decides),
		cmocka_unit_test(test_a_difference_may_pass),
		cmocka_unit_test(test_silence_ends_no_dispute),
		cmocka_unit_test(test_a_restart_ends_no_dispute),
		cmocka_unit_test(test_a_frozen_voter_is_no_ally),
		cmocka_unit_test(test_trust),
		cmocka_unit_test(test_trusted_twice),
		cmocka_unit_test(test_wire),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
