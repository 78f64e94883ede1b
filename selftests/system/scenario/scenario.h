/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCENARIO_H
#define _SYSTEM_SCENARIO_H

/*
 * A scenario is a life that is written down, for a rule that drawn lives do not check, or reach
 * too seldom. Each begins with empty hosts on a fast network. Hosts are named by their numbers.
 */

#include <signal.h>
#include <string.h>
#include "life/checks.h"
#include "machine/network.h"
#include "machine/tree.h"

struct scenario {
	const char *file, *name;
	void (*run)(void);
	struct scenario *next;
};

void scenario_add(struct scenario *scenario);

#define SCENARIO(name)								\
	static void name(void);							\
	__attribute__((constructor)) static void add_##name(void)		\
	{									\
		static struct scenario scenario = { __FILE__, #name, name };	\
										\
		scenario_add(&scenario);					\
	}									\
	static void name(void)

#define CHECK(condition) \
	((condition) ? (void)0 : fail("%s:%d: not %s", __FILE__, __LINE__, #condition))

/* Poll it, for PATIENCE at most. */
#define UNTIL(condition)							\
	for (const uint64_t end_ = world_now + PATIENCE; !(condition); task_sleep(50 * MILLISECOND)) \
		if (world_now > end_)						\
			fail("%s:%d: never %s", __FILE__, __LINE__, #condition)

#define NODE(host) (&nodes[(host) - 1])

/* Run a command. It must succeed; or exit with @code and say @words. */
#define ON(host, ...) CHECK(!run(NULL, NODE(host), __VA_ARGS__)->status)
#define REFUSED(code, words, host, ...) CHECK(ends_with(run(NULL, NODE(host), __VA_ARGS__), code, words))

bool ends_with(const struct process *process, int code, const char *words);

/* For the runbooks of life/: it is never interrupted. */
extern struct step calm;

/* Hosts 1 to @count found a cluster, with @lines added to the file of paxosd config. Host 1 leads. */
void found(unsigned int count, const char *lines);
/* Set up @host with an unused id, and start it. */
void join(unsigned int host);
void lead(unsigned int host);
void power_off(unsigned int host);
/* Returns when its agent is ready. */
void power_on(unsigned int host);
/* Lose @traffic in both directions; 0 repairs the link. */
void cut(unsigned int a, unsigned int b, enum traffic traffic);

/* The first field @name in the JSON status: as a number, or 0; and compared with a string. */
uint64_t state(unsigned int host, const char *name);
bool is(unsigned int host, const char *name, const char *value);
/* Does the status for people match the glob *@pattern*? */
bool shows(unsigned int host, const char *pattern);
/* How many lines of its journal do? */
unsigned int logged(unsigned int host, const char *pattern);

/* Propose plain values: in the background; to the end; both. All must be chosen. */
struct process *fill_start(unsigned int host, unsigned int count, unsigned int size);
void fill_end(struct process *process);
void fill(unsigned int host, unsigned int count, unsigned int size);
/*
 * Its kernel's log has no hole, ends after all of those, and has each in its slot only.
 * Returns its first slot.
 */
uint64_t check_log(unsigned int host);
void check_logs(void);

#endif
