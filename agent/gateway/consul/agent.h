/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_H
#define _PAXOS_CONSUL_AGENT_H

/* This node's own services and checks, from the API and from files. */

#include <stddef.h>

struct metrics_page;

/* Read the service files, before the store is open. Returns NULL, or what is wrong. */
const char *agent_configure(void);
/* 0, or an exit status with a sentence in @error. */
int agent_start(char *error, size_t size);
/* SIGHUP: read the files again. */
void agent_reload(void);
void agent_stop(void);
/* May be called in another thread. */
void agent_metrics(struct metrics_page *page);

#endif
