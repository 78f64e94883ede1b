/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_LIST_H
#define _PAXOS_ETCD_LIST_H

#include "answer.h"
#include "gateway/store/consistency.h"

/*
 * Answer a Range call of any size, up to gRPC's limit, with bounded memory. False: nothing
 * was done, because it is for one key, a count or another order, or @call is not gRPC.
 */
bool list_start(struct call *call, const struct api_range_request *request,
		enum read_purpose purpose);

#endif
