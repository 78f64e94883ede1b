// SPDX-License-Identifier: GPL-2.0
/* Whom a leader promotes, and the new ids that earlier releases gave out. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "disk.h"
#include "storage/new_identity.h"
#include "membership/admission/replacement.h"

#define SECOND 1000000000ULL

static union address place(unsigned int host)
{
	union address address = { 0 };

	address.in.sin_family = AF_INET;
	address.in.sin_addr.s_addr = htonl(0x0a4d0000 + host);
	address_set_port(&address, 7400);
	return address;
}

/* Members 1 to 3, of which 1 leads, and 3 is a new generation that learns. */
static struct group_state three(void)
{
	return (struct group_state) {
		.phase = PAXOS_NL_PHASE_LEADER,
		.voters = 3,
		.n_members = 3,
		.members = { { .id = 1 }, { .id = 2 }, { .id = 3, .generation = 5 } },
	};
}

static void test_from_wish_to_vote(void **state)
{
	struct group_state group = three();
	struct replacement replacement = { 0 };
	uint64_t now = 100 * SECOND;

	(void)state;
	assert_int_equal(replacement_next(&replacement, &group, now), 0);
	replacement_wants(&replacement, 2, now);
	replacement_wants(&replacement, 3, now);
	assert_int_equal(replacement_next(&replacement, &group, now), 3);
	replacement_tried(&replacement, 3, -EAGAIN, now);
	assert_int_equal(replacement_next(&replacement, &group, now), 0);
	now += SECOND;
	assert_int_equal(replacement_next(&replacement, &group, now), 3);
	/* It is promoted, and demoted again. */
	replacement_tried(&replacement, 3, 0, now);
	assert_int_equal(replacement_next(&replacement, &group, now + SECOND), 0);
}

static void test_only_who_leads_and_can_commit(void **state)
{
	struct group_state group = three();
	struct replacement replacement = { 0 };

	(void)state;
	replacement_wants(&replacement, 3, SECOND);
	group.phase = PAXOS_NL_PHASE_FOLLOWER;
	assert_int_equal(replacement_next(&replacement, &group, SECOND), 0);
	group.phase = PAXOS_NL_PHASE_LEADER;
	group.wait = PAXOS_NL_WAIT_QUORUM;
	assert_int_equal(replacement_next(&replacement, &group, SECOND), 0);
	group.wait = PAXOS_NL_WAIT_NONE;
	assert_int_equal(replacement_next(&replacement, &group, SECOND), 3);
	/* What was said long ago is void. */
	assert_int_equal(replacement_next(&replacement, &group, SECOND + REPLACEMENT_FRESH), 0);
}

static void expect_read(const struct state *directory,
			struct new_identity wanted)
{
	struct new_identity read;
	char error[256];

	assert_int_equal(new_identity_read(directory, &read, error,
					   sizeof(error)), 0);
	assert_memory_equal(&read, &wanted, sizeof(read));
}

static void expect_refused(const struct state *directory, const char *text)
{
	const int fd = openat(directory->directory, "successor",
			      O_WRONLY | O_CREAT | O_TRUNC, 0600);
	struct new_identity read;
	char error[256];

	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	close(fd);
	assert_int_equal(new_identity_read(directory, &read, error,
					   sizeof(error)), -1);
}

static void test_succession(void **state)
{
	static const struct new_identity none, fourth = { .id = 4 },
		all = { .id = 64, .leader = 63, .was = 62 };
	char *path = disk_directory(DISK_MEMORY);
	struct state directory = { .lock = -1 };

	(void)state;
	disk_reset(1);
	directory.directory = open(path, O_RDONLY | O_DIRECTORY);
	expect_read(&directory, none);
	assert_int_equal(state_write(&directory, "successor", "64 63 62\n", 9), 0);
	expect_read(&directory, all);
	assert_int_equal(state_write(&directory, "successor", "4\n", 2), 0);
	expect_read(&directory, fourth);
	expect_refused(&directory, "65\n");
	expect_refused(&directory, "4 5\n");
	expect_refused(&directory, "4 65 5\n");
	expect_refused(&directory, "4 5 6");
	expect_refused(&directory, "");
	close(directory.directory);
	disk_remove(path);
}

static struct config three_in_a_file(void)
{
	return (struct config) {
		.self = 3, .n_members = 3,
		.members = { { .id = 1 }, { .id = 3, .priority = 9 },
			     { .id = 4 } },
		.state_directory = "/some/where",
	};
}

static void test_who_succeeds(void **state)
{
	static const struct new_identity identity = { .id = 4, .leader = 5 };
	struct config config = three_in_a_file();

	(void)state;
	new_identity_apply(&config, &identity);
	assert_int_equal(config.self, 4);
	assert_int_equal(config.n_members, 2);
	assert_int_equal(config_member(&config, 4)->priority, 9);
	assert_null(config_member(&config, 3));
	assert_string_equal(config.state_directory, "/some/where/4");
}

/* Where all of the file were replaced, it would know no member. */
static void test_who_succeeds_knows_who_said_so(void **state)
{
	static const struct new_identity identity = {
		.id = 6, .leader = 5, .was = 1,
	};
	struct config config = three_in_a_file();
	const struct config_member *leader;

	(void)state;
	config.members[0].address = place(1);
	new_identity_apply(&config, &identity);
	assert_int_equal(config.self, 6);
	assert_int_equal(config.n_members, 3);
	assert_null(config_member(&config, 1));
	leader = config_member(&config, 5);
	assert_non_null(leader);
	assert_true(address_same(&leader->address, &config.members[0].address));
	assert_int_equal(config_member(&config, 6)->priority, 9);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_from_wish_to_vote),
		cmocka_unit_test(test_only_who_leads_and_can_commit),
		cmocka_unit_test(test_succession),
		cmocka_unit_test(test_who_succeeds),
		cmocka_unit_test(test_who_succeeds_knows_who_said_so),
	};

	return cmocka_run_group_tests_name("replacement", tests, NULL, NULL);
}
