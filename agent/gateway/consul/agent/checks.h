/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_CHECKS_H
#define _PAXOS_CONSUL_AGENT_CHECKS_H

/*
 * Runs the checks of this node that the mirror has. Their latest results are in memory, and go
 * to the store only if the status differs.
 */

#include "define.h"

#define CHECKS_MOST 4096

struct metrics_page;

void checks_start(void);
/* The commands have changed. Run all scripts, and what is interrupted, in a new probe. */
void checks_restart_probe(void);
/* This node was dead: checks without a result since the start fail, unless their TTL may still run. */
void checks_discard_results(void);
void checks_metrics(struct metrics_page *page);
size_t checks_count(void);

/* Report on a TTL check. @status must be static. False: there is no such TTL check. */
bool check_heartbeat(const char *id, const char *status, const char *output);
/* The check is registered again: its TTL and its time in the critical state start over. */
void check_renew(const char *id);
/* Take over @json, and return it with the latest Status and Output. NULL: out of memory. */
json_t *check_overlay(const char *id, json_t *json);
/* Does the store have the latest status? check_plan() puts it there. */
bool check_is_stored(const char *id);
void check_plan(struct update *update, const char *id);

#endif
