/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_CLUSTER_H
#define _PAXOS_ETCD_CLUSTER_H

#define URLS "etcd-urls/"	/* see cluster.c */

struct gateway;
struct paxos_item;

/* For dialect.first_keys: this gateway's URL. */
void cluster_first_keys(struct gateway *gateway, struct paxos_item *puts);

#endif
