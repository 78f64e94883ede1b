/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_RELAY_EXECUTE_H
#define _PAXOSD_RELAY_EXECUTE_H

/* The leader's side of member/relay.h. Neither call waits for the group. */

#include "member/netlink.h"
#include "member/relay.h"

/*
 * Open @netlink, and give the kernel @request, which came over the socket @from (-1: none).
 * True: call relay_finish() once @netlink is readable. False: @answer says why
 * not. The caller closes @netlink in any case.
 */
bool relay_execute(struct netlink *netlink, uint32_t group, int from,
		   const struct relay_request *request,
		   struct relay_answer *answer);
void relay_finish(struct netlink *netlink, struct relay_answer *answer);
/* For a command beside the agent: have the leader execute @request, here or through the agent. */
struct config;
void relay_ask(const struct config *config, const struct relay_request *request,
	       struct relay_answer *answer);

#endif
