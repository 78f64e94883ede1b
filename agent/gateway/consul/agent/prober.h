/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_PROBER_H
#define _PAXOS_CONSUL_AGENT_PROBER_H

/* The gateway's end of paxos-consul-probe, which is started when it is needed. */

#include <jansson.h>
#include "gateway/consul/probe/protocol.h"

struct metrics_page;

/* @answered: its strings are terminated. @lost: no order sent so far will be answered. */
void prober_start(void (*answered)(const struct probe_result *result), void (*lost)(void));
/* 0, or a negative errno. -EAGAIN: the probe is busy. */
int prober_send(const struct probe_ticket *ticket, const json_t *definition);
/* Give up on the current process. Calls @lost. */
void prober_abandon(const char *why);
void prober_stop(void);
void prober_metrics(struct metrics_page *page);

#endif
