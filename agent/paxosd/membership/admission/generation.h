/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RECOVERY_GENERATION_H
#define _PAXOSD_RECOVERY_GENERATION_H

/*
 * This host's generation (kmod/core/README.md), in the file "generation" of its state
 * directory. No file means 0. The file "promote" says that it has not voted yet, and
 * "needs-generation" that it may not be the first host of its id.
 *
 * Functions that return int give 0, or -1 after saying why.
 */

#include <stdbool.h>
#include <stdint.h>

#define GENERATION_PROMOTE "promote"

struct agent;
struct claim;
struct group_state;

/* Set agent->generation, ->generation_lost and ->wants, once the log is open. */
void generation_load(struct agent *agent);
/* If it is lost: a kernel that runs from this log knows it. @intact: the log is. */
int generation_find(struct agent *agent, bool intact);
/* Write the file again. */
int generation_rewrite(struct agent *agent);
/* While the member runs: repair the file if it is damaged. */
void generation_scrub(struct agent *agent);
/* The leader has granted @claim to this process. On the disk on return. */
int generation_store(struct agent *agent, const struct claim *claim);
/* Before a log is created: a generation must not outlive its votes. */
int generation_drop(struct agent *agent, bool joins);
/* Has this host joined, and neither got a generation nor heard that it needs none? */
bool generation_needed(const struct agent *agent);
/* It has heard that. */
int generation_waive(struct agent *agent);
/* Has this generation ever been started in a kernel? */
bool generation_ran(const struct agent *agent);
/* The incarnation to start with. */
uint64_t generation_incarnation(const struct agent *agent);
/* From a thread that may wait for the disk, in each new epoch. */
void generation_follow(struct agent *agent, const struct group_state *state);

#endif
