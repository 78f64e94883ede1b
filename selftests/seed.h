/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_SEED_H
#define _SELFTESTS_SEED_H

#include <err.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

/*
 * The seed of a test that draws at random: @fixed, so that a commit always gets the
 * same verdict, or PAXOS_SEED. It is printed first, since a sanitizer may end the test.
 */
static inline unsigned long long test_seed(unsigned long long fixed)
{
	const char *given = getenv("PAXOS_SEED");
	unsigned long long seed = fixed;
	char *end;

	if (given && *given) {
		errno = 0;
		seed = strtoull(given, &end, 10);
		if (*given < '0' || *given > '9' || *end || errno)
			errx(2, "PAXOS_SEED=%s is not a number", given);
	}
	printf("# PAXOS_SEED=%llu\n", seed);
	fflush(stdout);
	return seed;
}

#endif
