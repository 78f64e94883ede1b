// SPDX-License-Identifier: GPL-2.0
/*
 * Law 3: which heartbeats let a host that has joined unanswered vote as generation 0, and when
 * a host keeps a generation.
 */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "agent.h"
#include "disk.h"
#include "kernel/group.h"
#include "peer/keys.h"
#include "membership/admission/generation.h"
#include "membership/admission/legacy.h"
#include "peer/route.h"

#define ROUNDS 3
#define GENERATION 9
#define INSTANCE 1000

/* Member 2: its socket, its keys, and what it says. */
static int peer;
static struct heartbeat_filter filter = { .group = 7, .self = 2, .members = 3 };
static struct heartbeat beat;

typeof(agent_now) __wrap_agent_now;
uint64_t __wrap_agent_now(void)
{
	static uint64_t now;

	return now += 1000000000;
}

typeof(route_send) __wrap_route_send;
int __wrap_route_send(uint8_t id, enum link link,
		      const union address *to, const void *bytes, size_t size)
{
	struct heartbeat answer;

	(void)id, (void)link, (void)to;
	assert_int_equal(heartbeat_open(&filter, &answer, bytes, size), HEARTBEAT_FINE);
	beat.echo = answer.challenge;
	return 0;
}

typeof(group_get) __wrap_group_get;
int __wrap_group_get(struct netlink *netlink, uint32_t group, struct group_state *state)
{
	(void)netlink, (void)group;
	*state = (struct group_state){
		.state = PAXOS_NL_STATE_RUNNING,
		.instance = INSTANCE,
		.generation = GENERATION,
	};
	return 0;
}

static bool votes_after(uint32_t generation, uint8_t level, uint8_t flags)
{
	uint8_t bytes[HEARTBEAT_SIZE_MAX];
	bool waived = false;
	int ends[2];
	size_t size;

	assert_int_equal(socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, ends), 0);
	transport.heart_socket = ends[0];
	peer = ends[1];
	keys_filter(&process.config, &filter);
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
	while (!waived && beat.count++ < ROUNDS) {
		size = heartbeat_pack(bytes, &beat, &filter, flags & HEARTBEAT_READS);
		assert_int_equal(send(peer, bytes, size, 0), size);
		waived = legacy_is_heard();
	}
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

static int setup(void **state)
{
	disk_reset(1);
	*state = disk_directory(DISK_MEMORY);
	storage.state.directory = open(*state, O_RDONLY | O_DIRECTORY);
	process.config.members[0].id = process.config.self;
	process.config.n_members = 1;
	return storage.state.directory < 0;
}

static int teardown(void **state)
{
	disk_remove(*state);
	close(storage.state.directory);
	return 0;
}

/* What the next process finds. */
static uint32_t stored(void)
{
	generation_load();
	return membership.generation;
}

static uint32_t found_with_log_of(uint64_t instance)
{
	membership.generation_lost = true;
	storage.wal.instance = instance;
	assert_int_equal(generation_find(true), 0);
	return stored();
}

static void a_kernel_gives_its_generation_only_to_its_own_log(void **state)
{
	(void)state;
	assert_int_equal(found_with_log_of(INSTANCE + 1), 0);
	assert_int_equal(found_with_log_of(INSTANCE), GENERATION);
}

static void a_generation_does_not_outlive_its_log(void **state)
{
	unsigned int round;

	(void)state;
	for (round = 0; round < 8; round++) {
		membership.generation = GENERATION;
		assert_int_equal(generation_rewrite(), 0);
		assert_int_equal(generation_drop(round % 2), 0);
		disk_restart();
		assert_int_equal(stored(), 0);
		assert_int_equal(generation_needed(), round % 2);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(below_level_5_a_host_needs_no_generation),
		cmocka_unit_test(a_member_that_replays_a_lower_level_is_not_believed),
		cmocka_unit_test(a_build_that_tells_no_level_has_no_generations),
		TEST(a_kernel_gives_its_generation_only_to_its_own_log),
		TEST(a_generation_does_not_outlive_its_log),
	};

	process.config.group = 7;
	process.config.self = 1;
	return cmocka_run_group_tests_name("generation", tests, NULL, NULL);
}
