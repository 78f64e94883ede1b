/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_METRICS_H
#define _PAXOS_GATEWAY_METRICS_H

#include <stdbool.h>
#include <stdio.h>

/* Print the page for Prometheus. @context: a struct wire_counters. */
bool metrics_fill(FILE *out, void *context);

#endif
