/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_WATCH_EVENTS_H
#define _PAXOS_ETCD_WATCH_EVENTS_H

#include "answer.h"
#include "gateway/store/pull.h"

/**
 * struct watch_wish - what a client wants to be told by a watch
 * @fragment: answers that are large may come in parts
 */
struct watch_wish {
	int64_t id;
	bool no_puts, no_deletes;
	bool before;
	bool fragment;
};

void watch_wish_set(struct watch_wish *wish,
		    const struct api_watch_create_request *request);
/*
 * Send what is wanted of these changes. @revision: all up to this one is known then.
 * Returns how many of them are, or -1: there is no memory.
 */
int watch_send(struct call *call, const struct watch_wish *wish,
		const struct change *changes, size_t n, uint64_t revision);

#endif
