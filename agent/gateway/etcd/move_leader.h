/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_MOVE_LEADER_H
#define _PAXOS_ETCD_MOVE_LEADER_H

/* Maintenance.MoveLeader. Its response is a header alone, like that of Compact. */

#include "gateway/net/call.h"

struct api_move_leader_request {
	uint64_t target_id;
};

extern const struct message api_move_leader_request;

void move_leader(struct call *call, const void *request);
void move_leader_gone(struct call *call);

#endif
