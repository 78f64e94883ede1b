/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_METRICS_H
#define _PAXOS_ETCD_METRICS_H

/* A file for the textfile collector of Prometheus' node_exporter. */

#include <stddef.h>

struct gateway;
struct wire_counters;

/*
 * Renew the file that the settings name from a thread of its own, because the disk may be
 * slow. Returns 0, or an exit status with a sentence in @error.
 */
int metrics_start(struct gateway *gateway, char *error, size_t size);
void metrics_stop(void);

/* The page, which the caller frees; NULL without memory. */
char *metrics_page(const struct wire_counters *counters, size_t *size);

#endif
