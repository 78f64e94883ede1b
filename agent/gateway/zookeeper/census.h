/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_CENSUS_H
#define _PAXOS_ZOOKEEPER_CENSUS_H

/* How many nodes there are: counted once, and then kept up to date by the feed. */

#include <stdint.h>

struct gateway;

/* The feed is at @revision. Begin to count there, unless that has been done. */
void census_start(struct gateway *gateway, uint64_t revision);
void census_add(int nodes);
void census_forget(void);
/* 0: not known yet; the feed's clients are pumped when it is. Any thread may call this. */
uint64_t census_nodes(void);

#endif
