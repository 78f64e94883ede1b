/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_LEADER_H
#define _PAXOS_ETCD_LEADER_H

struct gateway;

/*
 * Clients may want long calls to end when this host has lost the group, so that they
 * can go on with another host. See to that. 0, or a negative errno.
 */
int leader_start(struct gateway *gateway);
void leader_stop(struct gateway *gateway);

#endif
