/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_OFFLINE_SWITCH_H
#define _PAXOSD_OFFLINE_SWITCH_H

/*
 * The steps that a restore, a recovery and a rejoin share as they take a host from one cluster
 * to another. Those that return int give 0, or -1 after saying why.
 *
 * The directory STATE_STAGING keeps the agent from starting while the state is neither the old
 * nor the new one. The file "origin" says which command has made the state, for a repetition.
 */

#include <stdbool.h>
#include "offline/first_entry.h"
#include "storage/former.h"

struct request;
struct wal_recovery;

/* What this host is to a quorum of other hosts that its kernel hears. */
enum switch_part { PART_NONE, PART_NEEDED, PART_SPARE };
enum switch_part switch_part(void);
/* Refuse if this host is armed, or if it would leave such a quorum as a copy. */
int switch_check(const struct request *request);
/* Add the agents that the former file lists. */
void switch_list_filed(struct predecessor *predecessor);
/* Add those of the @members, whose kernels are at @kernels, unless they are listed. */
void switch_list(struct predecessor *predecessor, uint64_t members, const union address *kernels);
/* Print what --copy means, or else what the old cluster must do first. */
void switch_warn(const struct request *request);

/*
 * Is the state that of the file's cluster, and made by a command that begins with the words
 * @how, or with NULL by any?
 * @recovery is kept with that, unless it is NULL.
 */
bool switch_was_made(const char *how, struct wal_recovery *recovery);
int switch_record(const char *how, const struct wal_recovery *recovery);

/* Stop the agent, and lock the state directory, which is created if necessary. */
int switch_open(void);
int switch_drop_group(void);
/* Create an empty STATE_STAGING. Returns its descriptor, or -1. */
int switch_begin(void);
int switch_set_aside(char former[FORMER_NAME_SIZE]);
int switch_end(void);
/* Let go of the state directory and the kernel, and with @start, start the agent. */
int switch_close(bool start);
/* Print what a person does next. @former: from switch_set_aside(). */
void switch_tell(const struct request *request, const char *former, bool first);

#endif
