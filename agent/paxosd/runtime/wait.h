/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RUNTIME_WAIT_H
#define _PAXOSD_RUNTIME_WAIT_H

/* How threads wait. Each wait ends when the agent stops, and returns true from then on. */

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>

#define WAIT_MAX 16

/* As poll(), for up to WAIT_MAX @events. A failure looks like an early time-out. */
bool agent_wait(struct pollfd *events, unsigned int n, int ms);

static inline bool agent_sleep(int ms)
{
	return agent_wait(NULL, 0, ms);
}

#endif
