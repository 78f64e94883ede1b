/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_CLUSTER_H
#define _PAXOS_ETCD_CLUSTER_H

struct gateway;

/*
 * Tell the other members where clients reach this one, as soon as there is a quorum:
 * clients learn from any member where else they can go.
 */
void cluster_start(struct gateway *gateway);

#endif
