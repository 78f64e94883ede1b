/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCENARIO_COUNTED_H
#define _SYSTEM_SCENARIO_COUNTED_H

/*
 * For scenarios with a kernel subsystem other than the store: paxos_counted.ko, which counts and
 * sums up what it applies. selftests/kmod/modules/counted.c lists its commands. The program
 * "counted" is in snapshot.c.
 */

#include "group.h"

#define COUNTED(host, words)	ON(host, "counted " words)
#define SNAPSHOTS		"[0-9]*.snapshot"

/* A line of its file in /proc. */
static inline uint64_t tells(unsigned int host, const char *name)
{
	const char *at;
	char key[32];

	snprintf(key, sizeof(key), "\n%s ", name);
	at = strstr(OUTPUT(host, "counted"), key);
	CHECK(at);
	return strtoull(at + strlen(key), NULL, strcmp(name, "sum") ? 10 : 16);
}

/* The path of its newest snapshot. Valid until the next call. */
static inline const char *newest_file(unsigned int host)
{
	static char path[PATH_MAX];

	count_files(host, SNAPSHOTS, path);
	return path;
}

/* Its slot, or 0. */
static inline uint64_t newest(unsigned int host)
{
	return strtoull(newest_file(host) + strlen(STATE "/"), NULL, 10);
}

/* On hosts 1 to @last. */
static inline void same_state(unsigned int last)
{
	UNTIL(are_even(1, last));
	for (unsigned int host = 1; host <= last; host++) {
		UNTIL(tells(host, "sum") == tells(1, "sum") && tells(host, "count") == tells(1, "count"));
		CHECK(tells(host, "count") && !tells(host, "faulty"));
	}
}

/* Three hosts have it open, and its snapshots take several parts. */
static inline void found_counting(const char *lines)
{
	found(3, lines);
	for (unsigned int host = 1; host <= 3; host++) {
		COUNTED(host, "open 1");
		COUNTED(host, "pad 300000");
	}
}

static inline void restart_counting(unsigned int host)
{
	power_off(host);
	power_on(host);
	COUNTED(host, "open 1");
}

#endif
