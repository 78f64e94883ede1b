/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_SNAPSHOT_H
#define _PAXOS_ETCD_SNAPSHOT_H

/* Maintenance.Snapshot. Its request is empty, like that of Status. */

#include "api.h"
#include "gateway/net/call.h"

struct api_snapshot_response {
	struct api_response_header *header;
	uint64_t remaining_bytes;
	struct bytes blob;
};

extern const struct message api_snapshot_response;

void snapshot_take(struct call *call, const void *request);
void snapshot_gone(struct call *call);
void snapshot_room(struct call *call);

#endif
