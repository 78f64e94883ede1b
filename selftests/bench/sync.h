/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_SYNC_H
#define _BENCH_SYNC_H

#include "bench.h"

/*
 * Under --icount, with a group whose agents run. All print
 * "KEY SIZE INSTRUCTIONS MEAN P50 P99 MAX": what one round costs the whole guest
 * (the median over blocks of rounds, and the mean), and how many ns it takes.
 */
/* One proposal at a time, over netlink. */
void sync_commit(const char *key, const struct run *run);
/* A write of run->size bytes to run->path as a single request to the disk: O_DIRECT and O_DSYNC. */
void sync_request(const char *key, const struct run *run);

/*
 * run->outstanding proposals at any time, from the kernel. Prints
 * "KEY OUTSTANDING INSTRUCTIONS NANOSECONDS", both for one commit.
 */
void sync_pipeline(const char *key, const struct run *run);
/* Nothing, for run->seconds. Prints "KEY INSTRUCTIONS", for one second. */
void sync_idle(const char *key, const struct run *run);

#endif
