/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_ETCD_KERNEL_H
#define _SELFTESTS_ETCD_KERNEL_H

/*
 * Stands in for agent/gateway/store/store.h. It keeps each question until the test lets the fake
 * kernel (../../lib/fake) answer it.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct version {
	uint64_t revision, create, version, lease;
	char value[64];
};

/**
 * struct kernel - what tests may set and see
 * @revision: of the store; only to be read
 * @compacted: the first revision that the gateway can read
 * @now: in ms, for the time that leases have left. None expires
 * @pairs: how many fit into one answer; 0: as in the module
 * @brief: leave the pairs before out, as if they were too large
 * @flat: refuse the transactions that the gateway can guard instead
 * @shuffle: answer questions in any order, and put work off at random: see pace.c
 * @slow: all work goes to the worker, which has run so many @jobs
 * @fail: the next question is refused with this error, once; but for a watch:
 * @fail_watch: the same for one
 * @too_large: watches from this revision fail for lack of memory; 0: none does
 * @asked: how many questions were answered, by command
 */
struct kernel {
	uint64_t revision, compacted, now;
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
/* Replace the store with an empty one at @revision. Questions stay. */
void kernel_recreate(uint64_t revision);
/* Answer one question; false: there is none that could be answered. */
bool kernel_step(void);
void kernel_run(void);
/* Answer none of these for now. */
void kernel_hold(uint8_t cmd, bool hold);

/* Somebody else puts or, with @value NULL, deletes a key. */
void kernel_put(const char *key, const char *value);
/* The same for any number of keys in one revision, which kernel_commit() makes. */
void kernel_stage(const char *key, const char *value);
void kernel_commit(void);

/* A key as it was at @revision, valid until the next call. NULL: there was none. */
const struct version *kernel_get(const char *key, uint64_t revision);
/* Run the first task that was put off. False: there is none. */
bool kernel_run_task(void);

#endif
