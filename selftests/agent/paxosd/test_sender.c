// SPDX-License-Identifier: GPL-2.0
/* Heartbeats of a member are told from those of its copy, also behind NAT. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "peer/sender.h"

#define HOME	"10.0.0.3:7401"
#define NAT	"10.0.0.3:40000"
#define AWAY	"10.0.0.13:7401"

static struct sender sender;
static struct group_member member;
static struct heartbeat heartbeat;
static uint64_t now;

static const union address *address(const char *text)
{
	static union address parsed;

	assert_null(address_parse(&parsed, text));
	return &parsed;
}

static int begin(void **state)
{
	(void)state;
	sender = (struct sender){ 0 };
	member = (struct group_member){ .id = 3, .up = true, .instance = 7 };
	heartbeat = (struct heartbeat){ .from = 3 };
	now = 1;
	sender_expect(&sender, address(HOME));
	return 0;
}

static enum sender_verdict beat(const char *from, uint64_t life,
				uint64_t instance)
{
	heartbeat.life = life;
	heartbeat.count++;
	heartbeat.host.instance = instance;
	return sender_judge(&sender, &member, &heartbeat, address(from), now);
}

static void test_copy_is_ignored(void **state)
{
	(void)state;
	assert_int_equal(beat(AWAY, 9, 8), SENDER_OTHER);
	assert_false(sender_lasts(&sender, now));
	now += SENDER_FRESH_NS;
	assert_int_equal(beat(NAT, 9, 8), SENDER_OTHER);
	assert_true(sender_lasts(&sender, now));
	assert_int_equal(beat(HOME, 1, 7), SENDER_MEMBER);
}

/* For @seconds, these hosts send heartbeats, and a third member hears one at @seen. */
static bool splits(unsigned int seconds, bool home, bool away, const char *seen)
{
	bool split = false;

	while (seconds--) {
		now += 1000000000;
		if (home)
			beat(HOME, 1, 7);
		if (away)
			beat(AWAY, 9, 8);
		split |= sender_is_split(&sender, address(seen), now);
	}
	return split;
}

static void test_split_needs_two_hosts_that_take_part(void **state)
{
	(void)state;
	assert_false(splits(60, true, true, HOME));	/* an ignored copy */
	assert_false(splits(60, false, true, AWAY));	/* a move */
	assert_false(splits(60, true, false, AWAY));	/* a second address */
	assert_false(splits(5, true, true, AWAY));
	assert_true(splits(10, true, true, AWAY));
}

static enum sender_verdict beat_later(uint64_t life, uint64_t instance)
{
	now += 100000000;
	return beat(HOME, life, instance);
}

static void test_copy_with_the_same_address(void **state)
{
	(void)state;
	/* A restart. */
	assert_int_equal(beat_later(1, 7), SENDER_MEMBER);
	assert_int_equal(beat_later(9, 8), SENDER_NEW);
	assert_int_equal(beat_later(9, 8), SENDER_NEW);
	member.instance = 8;
	assert_int_equal(beat_later(9, 8), SENDER_MEMBER);
	heartbeat.count = 0;
	assert_int_equal(beat_later(1, 7), SENDER_REPLAY);
	/* It was none: the first host still runs. */
	assert_int_equal(beat_later(1, 7), SENDER_NEW);
	heartbeat.count = 100;
	assert_int_equal(beat_later(9, 8), SENDER_MEMBER);
	assert_int_equal(beat_later(1, 7), SENDER_OTHER);
	member.instance = 7;
	assert_int_equal(beat_later(1, 7), SENDER_MEMBER);
}

static void test_copy_of_an_older_build(void **state)
{
	(void)state;
	assert_int_equal(beat(AWAY, 9, 0), SENDER_UNPROVEN);
	assert_int_equal(beat(HOME, 1, 0), SENDER_MEMBER);
	assert_int_equal(beat(AWAY, 9, 0), SENDER_OTHER);
}

static void test_nat_changes_only_the_port(void **state)
{
	(void)state;
	assert_int_equal(beat(NAT, 1, 7), SENDER_MEMBER);
	assert_true(address_same(sender_address(&sender, now), address(NAT)));
	now += SENDER_FRESH_NS;
	assert_true(address_same(sender_address(&sender, now), address(HOME)));
	assert_int_equal(beat(AWAY, 1, 7), SENDER_MEMBER);
	assert_true(address_same(sender_address(&sender, now), address(HOME)));
}

static void test_replays_count_per_host(void **state)
{
	(void)state;
	assert_int_equal(beat(HOME, 5, 7), SENDER_MEMBER);
	now += SENDER_FRESH_NS;
	sender_expect(&sender, address(HOME));
	assert_int_equal(beat(HOME, 4, 7), SENDER_REPLAY);
	assert_int_equal(beat(NAT, 4, 0), SENDER_REPLAY);
	sender_expect(&sender, address(AWAY));
	assert_int_equal(beat(AWAY, 4, 8), SENDER_NEW);
}

static void test_replay_is_challenged_anew(void **state)
{
	(void)state;
	assert_int_equal(beat(HOME, 5, 7), SENDER_MEMBER);
	heartbeat.echo = challenge_own(&sender.challenge);
	assert_int_equal(beat(HOME, 4, 7), SENDER_REPLAY);
	sender_reconsider(&sender, &heartbeat, now);
	assert_int_equal(beat(HOME, 4, 7), SENDER_REPLAY);
	/* After a silence, only who can echo a new challenge gets to be judged. */
	now += SENDER_FRESH_NS;
	assert_true(challenge_is_met(&sender.challenge, &heartbeat));
	sender_reconsider(&sender, &heartbeat, now);
	assert_false(challenge_is_met(&sender.challenge, &heartbeat));
	assert_int_equal(beat(HOME, 4, 7), SENDER_MEMBER);
	/* An earlier generation stays a replay. */
	assert_int_equal(beat(HOME, 2ULL << 32, 7), SENDER_MEMBER);
	now += SENDER_FRESH_NS;
	assert_int_equal(beat(HOME, 4, 7), SENDER_REPLAY);
	sender_reconsider(&sender, &heartbeat, now);
	assert_int_equal(beat(HOME, 4, 7), SENDER_REPLAY);
}

#define TEST(name) cmocka_unit_test_setup(test_##name, begin)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(copy_is_ignored),
		TEST(split_needs_two_hosts_that_take_part),
		TEST(copy_with_the_same_address),
		TEST(copy_of_an_older_build),
		TEST(nat_changes_only_the_port),
		TEST(replays_count_per_host),
		TEST(replay_is_challenged_anew),
	};

	return cmocka_run_group_tests_name("sender", tests, NULL, NULL);
}
