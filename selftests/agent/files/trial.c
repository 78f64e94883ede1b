// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <sanitizer/common_interface_defs.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>
#include "trial.h"

#define CPU_SECONDS	10	/* an input takes milliseconds */
#define DESCRIPTORS	16	/* that are checked for leaks */

char trial_path[] = "/dev/shm/paxos-fuzz.XXXXXX";
int trial_directory = -1;
char trial_error[8192];
uint32_t trial_salt;

static FILE *output, *discard;
static unsigned int open_before;

void trial_fail(const char *file, int line, const char *condition)
{
	fprintf(stderr, "%s:%d: not true: %s\nlast error: %s\n", file, line, condition, trial_error);
	abort();
}

void trial_trace(const char *format, ...)
{
	va_list args;

	if (!getenv("FUZZ_TRACE"))
		return;
	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
}

static void trial_overdue(int number)
{
	(void)number;
	__sanitizer_print_stack_trace();
	trial_fail(__FILE__, __LINE__, "the input takes little processor time");
}

static int trial_remove(const char *path, const struct stat *status, int type, struct FTW *place)
{
	(void)status;
	(void)type;
	return place->level ? remove(path) : 0;
}

static void trial_empty(void)
{
	REQUIRE(!nftw(trial_path, trial_remove, 8, FTW_DEPTH | FTW_PHYS));
}

static void trial_exit(void)
{
	trial_empty();
	rmdir(trial_path);
}

static void trial_setup(void)
{
	REQUIRE(mkdtemp(trial_path));
	trial_directory = open(trial_path, O_RDONLY | O_DIRECTORY);
	output = stdout;
	discard = fopen("/dev/null", "w");
	REQUIRE(trial_directory >= 0 && discard);
	setenv("TMPDIR", trial_path, 1);
	setenv("CMOCKA_TEST_ABORT", "1", 1);
	signal(SIGPROF, trial_overdue);
	atexit(trial_exit);
}

static unsigned int trial_descriptors(void)
{
	unsigned int set = 0, i;

	for (i = 0; i < DESCRIPTORS; i++)
		set |= (fcntl(trial_directory + i, F_GETFD) >= 0) << i;
	return set;
}

static void trial_limit(unsigned int seconds)
{
	REQUIRE(!setitimer(ITIMER_PROF, &(struct itimerval){ .it_value.tv_sec = seconds }, NULL));
}

void trial_begin(void)
{
	if (!output)
		trial_setup();
	trial_error[0] = '\0';
	trial_salt = 0;
	open_before = trial_descriptors();
	/* What commands print must not be taken for a verdict. */
	stdout = discard;
	trial_limit(CPU_SECONDS);
}

void trial_end(void)
{
	trial_limit(0);
	stdout = output;
	REQUIRE(trial_descriptors() == open_before);
	trial_empty();
}

void trial_put(const char *name, const void *bytes, size_t size)
{
	const int fd = openat(trial_directory, name, O_WRONLY | O_CREAT | O_TRUNC, 0700);

	REQUIRE(fd >= 0 && write(fd, bytes, size) == (ssize_t)size && !close(fd));
}

const char *trial_file(const char *name)
{
	static char path[sizeof(trial_path) + NAME_MAX + 1];

	snprintf(path, sizeof(path), "%s/%s", trial_path, name);
	return path;
}
