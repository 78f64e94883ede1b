// SPDX-License-Identifier: GPL-2.0
/* Law 3: when a host keeps a generation. */
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>
#include <cmocka.h>
#include "agent.h"
#include "disk.h"
#include "kernel/group.h"
#include "membership/admission/generation.h"

#define GENERATION 9
#define INSTANCE 1000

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
		TEST(a_kernel_gives_its_generation_only_to_its_own_log),
		TEST(a_generation_does_not_outlive_its_log),
	};

	process.config.group = 7;
	process.config.self = 1;
	return cmocka_run_group_tests_name("generation", tests, NULL, NULL);
}
