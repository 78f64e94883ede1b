// SPDX-License-Identifier: GPL-2.0
/* Recorded heartbeats are not believed, and no reload of Encryption cuts a member off. */
#include <setjmp.h>
#include <sodium.h>
#include <stdarg.h>
#include <string.h>
#include <cmocka.h>
#include "forget.h"
#include "peer/challenge.h"
#include "runtime/warnings.h"

#define NOW	1000000000000ULL
#define NO	PAXOS_NL_ENCRYPTION_NO
#define SEND	PAXOS_NL_ENCRYPTION_SEND
#define YES	PAXOS_NL_ENCRYPTION_YES

static struct group_state kernel;
static char error[512];

static int setup(void **state)
{
	(void)state;
	forget_agent();
	memset(kernel.heard, 0xff, sizeof(kernel.heard));
	kernel.knows_encryption = true;
	process.config.self = 1;
	process.config.timeout_max = 5000;
	atomic_store(&transport.members, 0x3);
	return 0;
}

static void test_only_this_lifes_echo_is_believed(void **state)
{
	struct heartbeat heartbeat = { .word.flags = HEARTBEAT_PROVES };
	struct challenge life = { 0 }, next = { 0 };

	(void)state;
	assert_false(challenge_is_met(&life, &heartbeat));
	heartbeat.echo = challenge_raise(&life, &heartbeat, CHALLENGE_FIRST_LINK, NOW);
	assert_true(challenge_is_met(&life, &heartbeat));
	assert_false(challenge_is_met(&next, &heartbeat));
	heartbeat = (struct heartbeat){ 0 };
	assert_false(challenge_is_met(&next, &heartbeat));
}

static void test_challenges_are_limited_by_path(void **state)
{
	struct heartbeat heartbeat = { .word.flags = HEARTBEAT_PROVES };
	struct challenge challenge = { 0 };
	enum challenge_path path;

	(void)state;
	for (path = 0; path < CHALLENGE_PATHS; path++) {
		assert_true(challenge_raise(&challenge, &heartbeat, path, NOW));
		assert_false(challenge_raise(&challenge, &heartbeat, path, NOW + 1));
	}
	assert_true(challenge_raise(&challenge, &heartbeat, 0, NOW + CHALLENGE_PAUSE_NS));
	heartbeat.answer = true;
	assert_false(challenge_raise(&challenge, &heartbeat, 0, 2 * NOW));
}

static void test_an_answer_stands_in_for_one_heartbeat(void **state)
{
	const struct heartbeat regular = { .word.flags = HEARTBEAT_PROVES };
	const struct heartbeat answer = { .answer = true, .challenge = 7 };
	struct challenge challenge = { 0 };

	(void)state;
	assert_false(challenge_in_turn(&challenge, &answer));
	challenge_raise(&challenge, &regular, CHALLENGE_FIRST_LINK, NOW);
	assert_true(challenge_in_turn(&challenge, &answer));
	assert_false(challenge_in_turn(&challenge, &answer));
	assert_true(challenge_in_turn(&challenge, &regular));
	/* Or answers would cause answers for ever. */
	assert_true(challenge_learn(&challenge, &answer));
	assert_false(challenge_learn(&challenge, &answer));
}

enum peer { UNHEARD = -2, OLD_MODULE };

/* @peer: one of the above, or its mode. */
static void hear(int peer)
{
	transport.said[2] = (struct heartbeat) {
		.from = peer == UNHEARD ? 0 : 2,
		.host.encryption = peer >= 0 ? 1 + peer : peer == OLD_MODULE,
		.host.kernel_encrypts = peer >= 0,
	};
}

static void test_reloads(void **state)
{
	static const struct {
		uint8_t now, next;
		int peer;
		bool agent_up, kernel_up;
		const char *refusal;
	} cases[] = {
		{ NO, SEND, NO, true, true, NULL },
		{ NO, SEND, UNHEARD, false, false, NULL },
		{ NO, YES, OLD_MODULE, false, false, "the module of member 2 does not support" },
		{ NO, YES, SEND, true, true, NULL },
		{ SEND, YES, NO, true, false, "member 2 still sends plain" },
		{ SEND, YES, NO, false, true, "member 2 still sends plain" },
		{ SEND, YES, NO, false, false, NULL },
		{ SEND, YES, UNHEARD, false, true, "member 2 has not been heard" },
		{ SEND, YES, UNHEARD, true, false, NULL },
		{ YES, SEND, OLD_MODULE, true, true, NULL },
		{ SEND, NO, YES, true, true, "member 2 refuses plain" },
		{ SEND, NO, UNHEARD, false, true, "member 2 has not been heard" },
		{ YES, NO, YES, false, false, NULL },
		{ SEND, NO, OLD_MODULE, true, true, NULL },
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		process.config.encryption = cases[i].now;
		hear(cases[i].peer);
		kernel.heard[2] = cases[i].kernel_up ? 0 : UINT32_MAX;
		error[0] = '\0';
		if (encryption_may_follow(&kernel, cases[i].agent_up ? 0 : 0x2,
					  cases[i].next, error, sizeof(error)) != !cases[i].refusal ||
		    !strstr(error, cases[i].refusal ?: ""))
			fail_msg("case %u: '%s'", i, error);
	}
}

static const char *warning(uint8_t mode, int peer, bool suspected, uint64_t now)
{
	static struct control_warnings list;

	process.config.encryption = mode;
	hear(peer);
	encryption_watch(&kernel, suspected ? 0x2 : 0, now);
	warnings_list(&list);
	return list.warnings[0].text;
}

static void test_warnings(void **state)
{
	(void)state;
	assert_string_equal(warning(SEND, NO, false, NOW), "");
	assert_string_equal(warning(YES, UNHEARD, true, NOW), "");
	assert_non_null(strstr(warning(NO, YES, false, NOW), "member 2 refuses"));
	assert_non_null(strstr(warning(SEND, OLD_MODULE, false, NOW), "module of member 2 cannot"));
	transport.encryption.last[2] = NOW;
	assert_non_null(strstr(warning(YES, UNHEARD, true, NOW), "member 2 is running, but"));
	assert_string_equal(warning(YES, YES, false, NOW), "");
	assert_string_equal(warning(YES, UNHEARD, true, 2 * NOW), "");
}

static void test_the_default_follows_the_members(void **state)
{
	static const struct {
		uint8_t now;
		int third, second;
		bool second_live;
		uint8_t next;
	} cases[] = {
		{ NO, NO, NO, true, SEND },
		{ NO, NO, UNHEARD, false, SEND },
		{ NO, NO, UNHEARD, true, NO },
		{ NO, YES, UNHEARD, true, SEND },
		{ NO, SEND, YES, true, YES },
		{ SEND, SEND, NO, false, SEND },
		{ SEND, YES, UNHEARD, false, SEND },
		{ SEND, SEND, SEND, false, YES },
		{ YES, YES, UNHEARD, true, YES },
		{ YES, YES, NO, true, SEND },
		{ YES, YES, OLD_MODULE, true, SEND },
		{ SEND, SEND, OLD_MODULE, true, NO },
		{ SEND, OLD_MODULE, YES, false, NO },
		{ SEND, OLD_MODULE, UNHEARD, true, SEND },
	};

	(void)state;
	atomic_store(&transport.members, 0x7);
	for (unsigned int i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		process.config.encryption = cases[i].now;
		hear(cases[i].third);
		transport.said[3] = transport.said[2];
		hear(cases[i].second);
		kernel.heard[2] = cases[i].second_live ? 0 : UINT32_MAX;
		if (encryption_choose(&kernel, 0x2) != cases[i].next)
			fail_msg("case %u", i);
	}
	hear(YES);
	kernel.knows_encryption = false;
	assert_int_equal(encryption_choose(&kernel, 0), NO);
}

static void test_the_default_warns_until_it_refuses_plain_traffic(void **state)
{
	(void)state;
	process.config.encryption_auto = true;
	assert_string_equal(warning(SEND, UNHEARD, false, NOW), "");
	assert_non_null(strstr(warning(SEND, UNHEARD, true, NOW), "member 2 is not known to"));
	assert_non_null(strstr(warning(SEND, NO, false, NOW), "member 2 does not encrypt"));
	assert_non_null(strstr(warning(NO, OLD_MODULE, false, NOW), "module of member 2 cannot"));
	assert_string_equal(warning(YES, UNHEARD, true, NOW), "");
}

#define TEST(name) cmocka_unit_test_setup(test_##name, setup)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_this_lifes_echo_is_believed),
		TEST(challenges_are_limited_by_path),
		TEST(an_answer_stands_in_for_one_heartbeat),
		TEST(reloads),
		TEST(warnings),
		TEST(the_default_follows_the_members),
		TEST(the_default_warns_until_it_refuses_plain_traffic),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests_name("encryption", tests, NULL, NULL);
}
