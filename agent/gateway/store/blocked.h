/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_BLOCKED_H
#define _PAXOS_GATEWAY_BLOCKED_H

/*
 * Asks the agent every second whether this host can commit, for the readiness checks. Reads may
 * still work when it cannot. If no agent answers, the host does not count as blocked.
 */

#define BLOCKED_TEXT "this host cannot commit: see paxosctl health"

struct gateway;

/* Keep the gateway's @blocked up to date. Negative: it failed. */
int blocked_start(struct gateway *gateway);
void blocked_stop(void);

#endif
