/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_REAP_H
#define _PAXOS_ZOOKEEPER_REAP_H

struct gateway;

/*
 * Every ReapInterval, delete the containers that have lost their last child and the TTL nodes
 * whose time is over. All gateways do; whichever comes first deletes a node. False: no timer.
 */
bool reap_start(struct gateway *gateway);

#endif
