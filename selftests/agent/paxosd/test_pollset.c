// SPDX-License-Identifier: GPL-2.0
/* A pollset says what poll() would say. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>
#include <cmocka.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>
#include "runtime/pollset.h"

static struct pollset set;
static struct pollfd events[3];

static int begin(void **unused)
{
	(void)unused;
	events[0] = (struct pollfd){ .fd = eventfd(0, 0), .events = POLLIN };
	events[1] = (struct pollfd){ .fd = -1, .events = POLLIN };
	events[2] = (struct pollfd){ .fd = eventfd(0, 0), .events = POLLIN };
	return 0;
}

static int end(void **unused)
{
	(void)unused;
	pollset_reset(&set);
	close(events[0].fd);
	close(events[2].fd);
	return 0;
}

/* The events that are ready within @ms, by 1 << index. */
static unsigned int ready(int ms)
{
	const int n = pollset_wait(&set, events, 3, ms);
	unsigned int i, found = 0;

	for (i = 0; i < 3; i++)
		found |= !!events[i].revents << i;
	assert_int_equal(n, __builtin_popcount(found));
	return found;
}

static void test_input_is_told_until_it_is_read(void **unused)
{
	eventfd_t count;

	(void)unused;
	assert_int_equal(ready(1), 0);
	eventfd_write(events[2].fd, 1);
	assert_int_equal(ready(-1), 4);
	eventfd_write(events[0].fd, 1);
	assert_int_equal(ready(-1), 5);
	eventfd_read(events[2].fd, &count);
	assert_int_equal(ready(-1), 1);
}

static void test_descriptors_come_and_go(void **unused)
{
	const int fd = eventfd(1, 0);

	(void)unused;
	assert_int_equal(ready(0), 0);
	events[1].fd = fd;
	assert_int_equal(ready(0), 2);
	events[1].fd = -1;
	assert_int_equal(ready(0), 0);
	close(fd);
}

static void test_a_reset_finds_another_file_under_an_old_number(void **unused)
{
	const int fd = eventfd(1, 0);

	(void)unused;
	assert_int_equal(ready(0), 0);
	dup2(fd, events[0].fd);
	close(fd);
	pollset_reset(&set);
	assert_int_equal(ready(0), 1);
}

static void test_it_works_without_a_free_descriptor(void **unused)
{
	struct rlimit was, few;
	unsigned int found;

	(void)unused;
	eventfd_write(events[2].fd, 1);
	getrlimit(RLIMIT_NOFILE, &was);
	few = (struct rlimit){ .rlim_cur = 3, .rlim_max = was.rlim_max };
	setrlimit(RLIMIT_NOFILE, &few);
	found = ready(-1);
	setrlimit(RLIMIT_NOFILE, &was);
	assert_int_equal(found, 4);
	assert_false(set.open);
	assert_int_equal(ready(-1), 4);
	assert_true(set.open);
}

static void arrive(int number)
{
	(void)number;
	eventfd_write(events[0].fd, 1);
}

/* Or an agent that was stopped would suspect the others before it has heard them. */
static void test_an_interrupted_wait_tells_what_has_come(void **unused)
{
	const struct itimerval soon = { .it_value.tv_usec = 20000 };

	(void)unused;
	signal(SIGALRM, arrive);
	setitimer(ITIMER_REAL, &soon, NULL);
	assert_int_equal(ready(-1), 1);
	signal(SIGALRM, SIG_DFL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(input_is_told_until_it_is_read),
		TEST(descriptors_come_and_go),
		TEST(a_reset_finds_another_file_under_an_old_number),
		TEST(it_works_without_a_free_descriptor),
		TEST(an_interrupted_wait_tells_what_has_come),
	};

	return cmocka_run_group_tests_name("pollset", tests, NULL, NULL);
}
