/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PROMETHEUS_H
#define _PAXOS_ETCD_PROMETHEUS_H

#include <stdio.h>
#include "probe.h"

/* Print /metrics. What @probe could not find out is left out. */
void prometheus_fill(FILE *out, const struct probe *probe, uint64_t leader_changes);

#endif
