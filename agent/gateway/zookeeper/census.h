/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_CENSUS_H
#define _PAXOS_ZOOKEEPER_CENSUS_H

/* Counts stats.nodes once, and pumps the feed's clients. The feed then keeps it up to date. */

#include <stdint.h>

struct gateway;

/* The feed is at @revision. Begin to count there, unless that has been done. */
void census_start(struct gateway *gateway, uint64_t revision);
void census_add(int nodes);
void census_forget(void);

#endif
