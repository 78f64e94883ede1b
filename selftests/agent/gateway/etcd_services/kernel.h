/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_ETCD_KERNEL_H
#define _SELFTESTS_ETCD_KERNEL_H

/*
 * A store that is made up: it stands behind agent/gateway/store/store.h, understands the
 * library's netlink messages, and keeps all that ever happened in one list, which it
 * reads from the beginning each time.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define KERNEL_KEY 64

/* sub: the place within the revision; version 0: a deletion. */
struct version {
	uint64_t revision;
	uint32_t sub;
	char key[KERNEL_KEY];
	char value[KERNEL_KEY];
	uint64_t create, version, lease;
};

/**
 * struct kernel - what tests may set and see
 * @pairs: how many fit into one answer
 * @brief: leave the pairs before out, as if they were too large
 * @flat: refuse the transactions that need feature level 4
 * @shuffle: answer questions in any order, and put work off at random: see pace.c
 * @slow: all work goes to the worker, which has run so many @jobs
 * @fail: the next question is refused with this error, once; but for a watch:
 * @fail_watch: the same for one
 * @too_large: watches from this revision fail for lack of memory; 0: none does
 * @asked: how many questions were answered, by command
 */
struct kernel {
	uint64_t revision, compacted;
	struct version *history;
	size_t n;
	unsigned int pairs;
	bool brief;
	bool flat;
	bool shuffle;
	bool slow;
	unsigned int jobs;
	int fail, fail_watch;
	uint64_t too_large;
	unsigned int asked[32];
};

extern struct kernel kernel;

void kernel_start(uint64_t revision);
void kernel_stop(void);
/* Answer one question; false: there is none that could be answered. */
bool kernel_step(void);
void kernel_run(void);
/* Answer none of these for now. */
void kernel_hold(uint8_t cmd, bool hold);

/* Somebody else puts or, with @value NULL, deletes a key. */
void kernel_put(const char *key, const char *value);
/* More than one key in one revision: begin, put any number, end. */
void kernel_begin(void);
void kernel_put_also(const char *key, const char *value, uint64_t lease);

/* A key as it was at @revision; NULL: there was none. */
const struct version *kernel_get(const char *key, uint64_t revision);
/* Run the first task that was put off. False: there is none. */
bool kernel_run_task(void);

#endif
