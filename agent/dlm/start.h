/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_START_H
#define _PAXOS_DLM_START_H

/* From settings to a program that serves the kernel, or why not; and the end. */

#include "base/daemon.h"
#include "dlm.h"

#define START_STOPPED -1
#define START_AGAIN -2

/*
 * Wait for what may come by itself, such as a quorum. Returns 0; START_STOPPED: a
 * signal came first; START_AGAIN: start_is_outdated(); or the exit status, with a
 * sentence in @error.
 */
int start(struct dlm *dlm, int signals, char *error, size_t size);
/* Was the group deleted? The next one may be another cluster, or give this host another id. */
bool start_is_outdated(struct dlm *dlm);
/* Tell the other hosts this one's Cluster, for as long as it has its lease. */
int start_say_cluster(struct dlm *dlm);
void stop(const struct dlm *dlm);
/* After start(), however far that came. It leaves what the next start() needs. */
void end(struct dlm *dlm);

#endif
