/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_READ_H
#define _PAXOS_ZOOKEEPER_READ_H

/*
 * The requests that read nodes or set watches. Each reads the store as it was at the feed's
 * revision. So it shows exactly the changes whose events come before its answer.
 */

struct request;

void read_start(struct request *request);
/* The same for the next slice of setWatches. */
void read_restore(struct request *request);
/* Sets the watches. */
void read_finish(struct request *request);

#endif
