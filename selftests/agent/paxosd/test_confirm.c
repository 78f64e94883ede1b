// SPDX-License-Identifier: GPL-2.0
/* Law 3: which heartbeats let a host that has joined unanswered vote as generation 0. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "agent.h"
#include "keys.h"
#include "recovery/claim.h"
#include "recovery/generation.h"
#include "route.h"

#define ROUNDS 3

static struct agent agent = { .config = { .group = 7, .self = 1 }, .serve_socket = -1 };
/* Member 2: its socket, its keys, and what it says. */
static int peer;
static struct heartbeat_filter filter = { .group = 7, .self = 2, .members = 3 };
static struct heartbeat beat;
static unsigned int rounds;
static bool waived;

typeof(agent_now) __wrap_agent_now;
uint64_t __wrap_agent_now(void)
{
	static uint64_t now;

	return now += 1000000000;
}

typeof(start_group) __wrap_start_group;
int __wrap_start_group(struct agent *started)
{
	(void)started;
	return 0;
}

/* Nobody answers over TCP. A heartbeat comes in each round, and a signal after the last. */
typeof(claim_await) __wrap_claim_await;
bool __wrap_claim_await(struct agent *asker, struct claim *claim, const char *waits,
			enum claim_patience patience)
{
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	size_t size;

	(void)asker, (void)waits, (void)patience;
	*claim = (struct claim){ .verdict = CLAIM_SILENT };
	beat.count++;
	size = heartbeat_pack(bytes, &beat, &filter, beat.word.flags & HEARTBEAT_READS);
	assert_int_equal(send(peer, bytes, size, 0), size);
	return rounds++ < ROUNDS;
}

typeof(route_send) __wrap_route_send;
int __wrap_route_send(struct agent *sender, uint8_t id, enum link link,
		      const union address *to, const void *bytes, size_t size)
{
	struct heartbeat answer;

	(void)sender, (void)id, (void)link, (void)to;
	assert_int_equal(heartbeat_open(&filter, &answer, bytes, size), HEARTBEAT_FINE);
	beat.echo = answer.challenge;
	return 0;
}

/* It fails, or the test would be executed again. */
typeof(generation_waive) __wrap_generation_waive;
int __wrap_generation_waive(struct agent *waiver)
{
	(void)waiver;
	waived = true;
	return -1;
}

static bool votes_after(uint32_t generation, uint8_t level, uint8_t flags)
{
	int ends[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, ends), 0);
	agent.heart_socket = ends[0];
	peer = ends[1];
	keys_filter(&agent.config, &filter);
	beat = (struct heartbeat){
		.from = 2,
		.to = 1,
		.group = 7,
		.life = ((uint64_t)generation << 32) + 1,
		.epoch = 2,
		.challenge = 42,
		.host = { .levels = 6, .level = level },
		.word.flags = flags,
	};
	rounds = 0;
	waived = false;
	confirm_join(&agent, NULL);
	close(ends[0]);
	close(ends[1]);
	return waived;
}

#define TODAY (HEARTBEAT_READS | HEARTBEAT_PROVES)

static void below_level_5_a_host_needs_no_generation(void **state)
{
	(void)state;
	assert_true(votes_after(0, 4, TODAY));
	assert_false(votes_after(0, 5, TODAY));
}

static void a_member_that_replays_a_lower_level_is_not_believed(void **state)
{
	(void)state;
	assert_false(votes_after(9, 4, TODAY));
}

static void a_build_that_tells_no_level_has_no_generations(void **state)
{
	(void)state;
	assert_true(votes_after(0, 0, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(below_level_5_a_host_needs_no_generation),
		cmocka_unit_test(a_member_that_replays_a_lower_level_is_not_believed),
		cmocka_unit_test(a_build_that_tells_no_level_has_no_generations),
	};

	return cmocka_run_group_tests_name("confirm", tests, NULL, NULL);
}
