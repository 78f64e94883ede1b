/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_CONTROL_H
#define _PAXOSD_CONTROL_H

/* The agent's side of common/control.h. */

#include <stdbool.h>
#include <stdint.h>
#include "common/control.h"

struct agent;

/* The client is root, or the user that this process runs as. */
bool control_trusts(int client);

/*
 * The heart thread's. It serves one client at a time, for a second at most, and
 * never waits for one.
 */
struct control {
	int listener;
	int client;
	uint64_t since;
};

/* 0, or -1 and errno. control_close() may follow in either case. */
int control_open(struct control *control, uint32_t group);
void control_close(struct control *control);
/* What to poll for POLLIN; -1 for nothing. */
int control_wait(struct control *control, uint64_t now);
/* Call this when that is readable. */
void control_serve(struct agent *agent, uint64_t now);
/* A listening socket at control_address(), or -1 with errno. */
int control_listen(uint32_t group, const char *what);

#endif
