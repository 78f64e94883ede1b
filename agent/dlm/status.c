// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>
#include "base/clock.h"
#include "base/wrong.h"
#include "kernel.h"
#include "members.h"
#include "status.h"

#define CLIENT_MS  1000	/* that one may take */
#define LEADER_MS  2000	/* until there is a new one */
#define SILENT_MS  30000

/* Locks that only the dead host could give wait as soon as it is silent. */
static void add_silent(struct control_lockspace *ls, const struct members *members,
		       uint32_t lease)
{
	uint32_t left;
	uint8_t id;

	for (id = 1; id < VIEW_HOSTS; id++) {
		if (!members->silent[id] || !(ls->members & view_bit(id)))
			continue;
		/* A new leader gives the lease its whole time once more. */
		left = lease + LEADER_MS > members->silent[id] ?
			       lease + LEADER_MS - members->silent[id] : 0;
		ls->waits |= view_bit(id);
		ls->since = members->silent[id];
		snprintf(ls->why, sizeof(ls->why),
			 "until host %u is heard again, or fenced: at most %u s more",
			 id, left / 1000 + 1);
	}
}

static void add_recovery(struct control_lockspace *ls, uint8_t self)
{
	bool recovers;
	const uint8_t host = kernel_waits(ls->name, &recovers);

	ls->recovers = recovers;
	if (!recovers || !host || host == self)
		return;
	ls->waits = view_bit(host);
	snprintf(ls->why, sizeof(ls->why),
		 "for the kernel of host %u, which it reaches on TCP port %u",
		 host, KERNEL_PORT);
}

/* What changes without the main thread, which looks only when it has to. */
static void look(struct status *status, const struct control_dlm *dlm,
		 struct control_lockspace *lockspaces)
{
	struct members members;
	uint32_t i;

	pthread_mutex_lock(&status->asking);
	if (members_get(&status->netlink, status->group, &members))
		memset(&members, 0, sizeof(members));
	pthread_mutex_unlock(&status->asking);
	for (i = 0; i < dlm->n; i++) {
		if (lockspaces[i].state != LOCKSPACE_RUNS)
			continue;
		add_recovery(&lockspaces[i], dlm->self);
		add_silent(&lockspaces[i], &members, dlm->lease);
	}
}

/* What was said last, with the times as they are now. The caller frees it. */
static struct control_lockspace *last(struct status *status,
				      struct control_dlm *dlm)
{
	struct control_lockspace *lockspaces = NULL;
	uint64_t age;
	uint32_t i;

	pthread_mutex_lock(&status->lock);
	*dlm = status->dlm;
	if (status->lockspaces)
		lockspaces = calloc(dlm->n + 1UL, sizeof(*lockspaces));
	if (lockspaces)
		memcpy(lockspaces, status->lockspaces,
		       dlm->n * sizeof(*lockspaces));
	age = clock_ms(CLOCK_MONOTONIC) - status->said;
	pthread_mutex_unlock(&status->lock);
	for (i = 0; lockspaces && i < dlm->n; i++)
		lockspaces[i].since += age;
	if (lockspaces)
		look(status, dlm, lockspaces);
	if (lockspaces && age > SILENT_MS && !dlm->why[0])
		snprintf(dlm->why, sizeof(dlm->why),
			 "this host's kernel has not answered for %u s",
			 (unsigned int)(age / 1000));
	return lockspaces;
}

static void answer(struct status *status, int client)
{
	const struct timeval patience = { .tv_sec = CLIENT_MS / 1000 };
	struct control_lockspace *lockspaces;
	struct control_request request;
	struct control_dlm dlm;
	uint32_t i;

	setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience,
		   sizeof(patience));
	setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience,
		   sizeof(patience));
	if (recv(client, &request, sizeof(request), 0) != sizeof(request) ||
	    request.version != CONTROL_DLM_VERSION ||
	    request.what != CONTROL_DLM_STATUS)
		return;
	lockspaces = last(status, &dlm);
	if (!lockspaces)
		return;
	if (send(client, &dlm, sizeof(dlm), MSG_NOSIGNAL) == sizeof(dlm))
		for (i = 0; i < dlm.n; i++)
			if (send(client, &lockspaces[i], sizeof(lockspaces[i]),
				 MSG_NOSIGNAL) < 0)
				break;
	free(lockspaces);
}

static bool fill_metrics(FILE *out, void *context)
{
	struct status *status = context;
	struct control_dlm dlm;
	struct control_lockspace *lockspaces = last(status, &dlm);

	if (!lockspaces)
		return false;
	status_page(out, &dlm, lockspaces, status->group);
	free(lockspaces);
	return true;
}

static void *run(void *context)
{
	struct status *status = context;
	struct pollfd waits[] = {
		{ .fd = status->stop, .events = POLLIN },
		{ .fd = status->listener, .events = POLLIN },
	};
	int client;

	while (!waits[0].revents) {
		if (poll(waits, 2, -1) <= 0 || !waits[1].revents)
			continue;
		client = accept4(status->listener, NULL, NULL, SOCK_CLOEXEC);
		if (client >= 0) {
			answer(status, client);
			close(client);
		}
	}
	return NULL;
}

int status_start(struct status *status, uint32_t group, const char *metrics,
		 char *error, size_t size)
{
	struct sockaddr_un address;
	const socklen_t length = control_address(&address, group, CONTROL_DLM);
	int result;

	status->group = group;
	status->metrics = (struct metrics_file){
		.path = metrics, .fill = fill_metrics, .context = status,
	};
	pthread_mutex_init(&status->asking, NULL);
	pthread_mutex_init(&status->lock, NULL);
	if (netlink_open(&status->netlink))
		return wrong(error, size, "%s", status->netlink.error);
	status->stop = eventfd(0, EFD_CLOEXEC);
	status->listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC |
				  SOCK_NONBLOCK, 0);
	if (status->stop < 0 || status->listener < 0 ||
	    bind(status->listener, (struct sockaddr *)&address, length) ||
	    listen(status->listener, 8)) {
		if (errno == EADDRINUSE)
			snprintf(error, size, "another paxos-dlm runs on this host: stop it first");
		else
			snprintf(error, size, "cannot listen for paxosctl: %s",
				 strerror(errno));
		return -1;
	}
	result = pthread_create(&status->thread, NULL, run, status);
	if (result)
		snprintf(error, size, "cannot start a thread: %s",
			 strerror(result));
	status->runs = !result;
	return result ? -1 : metrics_start(&status->metrics, error, size);
}

void status_say(struct status *status, const struct control_dlm *dlm,
		struct control_lockspace *lockspaces)
{
	struct control_lockspace *former;

	pthread_mutex_lock(&status->lock);
	former = status->lockspaces;
	status->lockspaces = lockspaces;
	status->dlm = *dlm;
	status->said = clock_ms(CLOCK_MONOTONIC);
	pthread_mutex_unlock(&status->lock);
	free(former);
}

void status_end(struct status *status)
{
	const uint64_t one = 1;

	if (status->runs && write(status->stop, &one, sizeof(one)) > 0)
		pthread_join(status->thread, NULL);
	if (status->runs) {
		close(status->listener);
		close(status->stop);
	}
	metrics_stop(&status->metrics);
	netlink_close(&status->netlink);
	free(status->lockspaces);
}
