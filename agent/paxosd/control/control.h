/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CONTROL_H
#define _PAXOSD_CONTROL_H

/* The agent's side of member/control.h. */

#include <stdbool.h>
#include <stdint.h>
#include "member/control.h"

/* The client is root, or the user that this process runs as. */
bool control_trusts(int client);

/* 0, or -1 and errno. control_close() may follow in either case. */
int control_open(uint32_t group);
void control_close(void);
/* What to poll for POLLIN; -1 for nothing. */
int control_wait(uint64_t now);
/* Call this when that is readable. */
void control_serve(uint64_t now);
/* A listening socket at control_address(), or -1 with errno. */
int control_listen(uint32_t group, const char *what);

/* Set the member's @state for paxosctl status. @text: what it waits for; NULL: no change. */
void control_show(const char *state, const char *text);

extern const struct peer_handler query_handler, relay_handler;

void *capacity_run(const char *config);
void *kv_quorum_run(void *unused);
void *relay_run(void *unused);
void *leases_run(void *unused);

#endif
