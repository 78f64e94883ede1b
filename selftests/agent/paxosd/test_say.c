// SPDX-License-Identifier: GPL-2.0
/* What is said reaches who reads, and waits for nobody. */
#include <poll.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <cmocka.h>
#include "base/say.h"

static int standard_error, reads;
static atomic_bool frozen;

/* The agent's writes; a file whose file system is frozen takes them later. */
ssize_t write(int fd, const void *bytes, size_t size)
{
	while (fd == STDERR_FILENO && atomic_load(&frozen))
		usleep(1000);
	return syscall(SYS_write, fd, bytes, size);
}

static int setup(void **state)
{
	int ends[2];

	(void)state;
	standard_error = dup(STDERR_FILENO);
	assert_int_equal(pipe(ends), 0);
	assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
	close(ends[1]);
	reads = ends[0];
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	dup2(standard_error, STDERR_FILENO);
	close(standard_error);
	close(reads);
	return 0;
}

static void test_a_sentence_is_a_line(void **state)
{
	static const char expected[] = "paxosd: 1 is said\n"
				       "paxosd: warning: of that\n";
	char heard[200] = "";

	(void)state;
	say_error("%d is said", 1);
	say_warning("of that");
	assert_int_equal(read(reads, heard, sizeof(heard) - 1),
			 strlen(expected));
	assert_string_equal(heard, expected);
}

static void test_nothing_buries_a_fatal_error(void **state)
{
	static atomic_bool failed;
	char heard[200] = "";

	(void)state;
	say_hush_if(&failed);
	say_notice("before");
	failed = true;
	say_error("the reason");
	say_warning("after");
	say_hush_if(NULL);
	assert_true(read(reads, heard, sizeof(heard) - 1) > 0);
	assert_string_equal(heard, "paxosd: before\npaxosd: the reason\n");
}

/* journalctl shows such a message as "blob data", and a terminal obeys it. */
static void test_programs_that_are_quoted_control_nothing(void **state)
{
	char heard[200] = "";

	(void)state;
	say_notice("FenceCommand: %s", "\033[32mPowered OFF\r\nbye\t\177gr\u00fcn");
	assert_true(read(reads, heard, sizeof(heard) - 1) > 0);
	assert_string_equal(heard, "paxosd: FenceCommand:  [32mPowered OFF  bye  gr\u00fcn\n");
}

/* The thread that beats would be silent until somebody reads. */
static void test_nobody_reads_and_nobody_waits(void **state)
{
	static char text[2000], heard[1 << 20];
	unsigned int i, lost;
	const char *also;
	ssize_t n;

	(void)state;
	memset(text, 'x', sizeof(text) - 1);
	for (i = 0; i < 200; i++)
		say_notice("%s", text);
	n = read(reads, heard, sizeof(heard) - 1);
	assert_in_range(n, 2000, 199 * 2000);
	assert_int_equal(heard[n - 1], '\n');
	for (i = 0; n; n--)
		i += heard[n - 1] == '\n';
	say_notice("and again");
	n = read(reads, heard, sizeof(heard) - 1);
	assert_true(n > 0);
	heard[n] = '\0';
	also = strstr(heard, "and again (");
	assert_non_null(also);
	assert_int_equal(sscanf(also, "and again (%u messages before it were lost)",
				&lost), 1);
	assert_int_equal(i + lost, 200);
}

static char text[2000], heard[1 << 20];

/* Each line begins with when it was said, after say_with_times(). */
static const char *without_times(char *lines)
{
	char *line, *end;
	int i, at;

	for (line = lines; *line; line = strchr(line, '\n') + 1) {
		at = 0;
		assert_int_equal(sscanf(line, "%d-%d-%d %d:%d:%d %n", &i, &i,
					&i, &i, &i, &i, &at), 6);
		assert_int_equal(at, strlen("2026-12-19 18:42:17 "));
		end = line + at;
		memmove(line, end, strlen(end) + 1);
	}
	return lines;
}

/* Sentences in @heard, with those that it says are missing. */
static unsigned int accounted(void)
{
	unsigned int n = 0, missing;
	const char *line, *end, *also;

	for (line = heard; (end = strchr(line, '\n')); line = end + 1) {
		also = strstr(line, "paxosd: ");
		assert_true(also && also < end);
		if (sscanf(also, "paxosd: %u messages are missing here",
			   &missing) == 1) {
			n += missing;
			continue;
		}
		n++;
		also = strchr(line, '(');
		if (also && also < end &&
		    sscanf(also, "(%u messages before it were lost)",
			   &missing) == 1)
			n += missing;
	}
	return n;
}

static void *speak(void *unused)
{
	unsigned int i;

	for (i = 0; i < 100; i++)
		say_notice("%s", text);
	return unused;
}

/*
 * Nobody reads, and there is room for all that one thread says at a time, not
 * for two. None of them waits, and what is missing is said without another word.
 */
static void test_apart_nothing_is_lost_without_a_word(void **state)
{
	struct pollfd events = { .fd = reads, .events = POLLIN };
	pthread_t threads[2];
	size_t length = 0;
	unsigned int i;
	ssize_t n;

	(void)state;
	memset(text, 'x', sizeof(text) - 1);
	say_with_times();
	assert_int_equal(say_apart(), 0);
	for (i = 0; i < 2; i++)
		assert_int_equal(pthread_create(&threads[i], NULL, speak, NULL),
				 0);
	for (i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	while (accounted() < 200) {
		assert_int_equal(poll(&events, 1, 10000), 1);
		n = read(reads, heard + length, sizeof(heard) - 1 - length);
		assert_true(n > 0);
		length += n;
		heard[length] = '\0';
	}
	assert_int_equal(accounted(), 200);
	assert_true(length < 199 * 2000);
	say_notice("the last one");
	say_end();
	n = read(reads, heard, sizeof(heard) - 1);
	assert_true(n > 0);
	heard[n] = '\0';
	assert_string_equal(without_times(heard), "paxosd: the last one\n");
}

static void *speak_of_silence(void *spoken)
{
	say_notice("it is silent");
	say_notice("it is heard again");
	atomic_store((atomic_bool *)spoken, true);
	return NULL;
}

/* poll() calls a file writable whatever its disk does. */
static void test_a_file_that_takes_nothing_stops_nobody(void **state)
{
	static atomic_bool spoken;
	FILE *file = tmpfile();
	pthread_t thread;
	unsigned int i;
	ssize_t n;

	(void)state;
	assert_non_null(file);
	assert_true(dup2(fileno(file), STDERR_FILENO) >= 0);
	assert_int_equal(say_apart(), 0);
	atomic_store(&frozen, true);
	assert_int_equal(pthread_create(&thread, NULL, speak_of_silence,
					&spoken), 0);
	for (i = 0; i < 10000 && !atomic_load(&spoken); i++)
		usleep(1000);
	n = pread(fileno(file), heard, sizeof(heard) - 1, 0);
	atomic_store(&frozen, false);
	pthread_join(thread, NULL);
	assert_true(i < 10000);
	assert_int_equal(n, 0);
	say_end();
	n = pread(fileno(file), heard, sizeof(heard) - 1, 0);
	assert_true(n > 0);
	heard[n] = '\0';
	assert_string_equal(without_times(heard),
			    "paxosd: it is silent\n"
			    "paxosd: it is heard again\n");
	fclose(file);
}

#define TEST(name) cmocka_unit_test_setup_teardown(test_##name, setup, teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_sentence_is_a_line),
		TEST(nothing_buries_a_fatal_error),
		TEST(programs_that_are_quoted_control_nothing),
		TEST(nobody_reads_and_nobody_waits),
		TEST(apart_nothing_is_lost_without_a_word),
		TEST(a_file_that_takes_nothing_stops_nobody),
	};

	return cmocka_run_group_tests_name("say", tests, NULL, NULL);
}
