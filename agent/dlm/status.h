/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_DLM_STATUS_H
#define _PAXOS_DLM_STATUS_H

/*
 * What the main thread says of itself. It may wait for the group or for the
 * kernel; who asks for the status does not, as a thread of its own answers.
 */

#include <pthread.h>
#include "base/metrics.h"
#include "member/control_dlm.h"
#include "member/netlink.h"

/**
 * struct status - the last word of the main thread, and who hands it on
 * @lock: protects the next 3 fields
 * @said: when, in ms
 * @asking: protects @netlink, which this thread shares with that of @metrics
 * @stop: readable when the thread has to end
 */
struct status {
	pthread_mutex_t lock;
	struct control_dlm dlm;
	struct control_lockspace *lockspaces;
	uint64_t said;

	struct metrics_file metrics;
	uint32_t group;
	pthread_mutex_t asking;
	struct netlink netlink;
	int listener;
	int stop;
	pthread_t thread;
	bool runs;
};

/* 0, or -1 with the reason in @error: another paxos-dlm may have the socket. */
int status_start(struct status *status, uint32_t group, const char *metrics,
		 char *error, size_t size);
/* Takes over @lockspaces, which has dlm->n entries and is freed later. */
void status_say(struct status *status, const struct control_dlm *dlm,
		struct control_lockspace *lockspaces);
void status_end(struct status *status);

/* Print the page for Prometheus. */
void status_page(FILE *out, const struct control_dlm *dlm,
		 const struct control_lockspace *lockspaces, uint32_t group);

#endif
