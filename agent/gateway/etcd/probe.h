/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PROBE_H
#define _PAXOS_ETCD_PROBE_H

/* Finds out, within a deadline, what this host can serve. For health checks and metrics. */

#include "gateway/gateway.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"

/* What to try, besides asking for the state of the store. */
enum {
	PROBE_LOCAL = 1 << 0,	/* a serializable read */
	PROBE_COUNT = 1 << 1,	/* with PROBE_LOCAL: it counts the clients' keys */
	PROBE_QUORUM = 1 << 2,	/* a linearizable read; it also fails if this host is blocked */
};

/* @error: 0, or a negative errno, which @why explains to clients. */
struct probe_step {
	struct store_call ask;
	struct probe *probe;
	int error;
	char why[160];
};

/**
 * struct probe - cleared at first; may be started again after @done
 * @local, @quorum: the reads; one that was not asked for has no error
 * @state: the question about the store, which needs no quorum
 * @group: as it was at the end
 * @deaf: see store_deaf()
 * @keys: with PROBE_COUNT, unless @local failed
 * @revision, its @slot, @compacted, @used, @in_use, @limit, @alarm: unless @state failed
 */
struct probe {
	struct gateway *gateway;
	void (*done)(struct probe *probe);
	sd_event_source *timer;
	struct probe_step local, quorum, state;

	const struct group *group;
	uint64_t keys;
	uint64_t revision, slot, compacted, used, in_use, limit;
	bool alarm, deaf;
};

/* Never calls @done before it returns. @done may free @probe. */
void probe_start(struct probe *probe, struct gateway *gateway, unsigned int what,
		 void (*done)(struct probe *probe));
/* Give up without calling @done. Does nothing if @probe is not running. */
void probe_stop(struct probe *probe);

/* How many leaders this host has seen. The first call starts the counting. */
uint64_t probe_leader_changes(struct gateway *gateway);

#endif
