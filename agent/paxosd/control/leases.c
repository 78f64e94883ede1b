// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that asks the leader how long leases have left: common/lease_times.h. It
 * is separate from the relay thread, so that polling clients delay no command. Its
 * connection stays open between questions, until the leader closes it as idle.
 */

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>
#include "common/lease_times.h"
#include "common/say.h"
#include "control/control.h"
#include "peer/log_client.h"
#include "sync/replica.h"

#define NS_PER_MS	1000000ULL
#define REST_MS		2000	/* after a failure; an older agent always fails */

/* @rests: until when link.learn.from is not asked. */
struct asker {
	struct log_client link;
	uint64_t rests;
};

/* On failure, the connection is closed. */
static bool exchange(struct log_client *link, const struct control_leases *request,
		     unsigned int n, __le64 answers[])
{
	const uint32_t length = n * sizeof(request->questions[0]);
	struct frame frame;

	if (link->fd >= 0 || (!connection_open(link) && !connection_greet(link))) {
		memcpy(frame_payload(link->buffer), request->questions, length);
		if (!connection_send(link, FRAME_LEASES, length) &&
		    !connection_receive(link, &frame) &&
		    !frame_get_times(&frame, answers, n))
			return true;
	}
	connection_close(link);
	return false;
}

static bool ask(struct asker *asker, const struct control_leases *request,
		unsigned int n, __le64 answers[])
{
	struct log_client *link = &asker->link;
	const uint64_t now = agent_now();

	if (link->learn.from != request->leader)
		connection_close(link);
	else if (now < asker->rests)
		return false;
	link->learn.from = request->leader;
	link->deadline = now + LEASE_TIMES_MS * NS_PER_MS;
	asker->rests = 0;
	if ((link->fd >= 0 && exchange(link, request, n, answers)) ||
	    exchange(link, request, n, answers))
		return true;
	asker->rests = agent_now() + REST_MS * NS_PER_MS;
	return false;
}

static void serve(struct asker *asker, int client)
{
	const size_t head = offsetof(struct control_leases, questions);
	struct pollfd event = { .fd = client, .events = POLLIN };
	__le64 answers[LEASE_TIMES_MAX];
	struct control_leases request;
	unsigned int n;
	ssize_t size;

	if (!control_trusts(client) || poll(&event, 1, LEASE_TIMES_MS) <= 0 ||
	    event.revents & POLLHUP)
		return;
	size = recv(client, &request, sizeof(request), 0);
	if (size < (ssize_t)(head + sizeof(request.questions[0])) ||
	    request.version != CONTROL_VERSION || !request.leader ||
	    request.leader > PAXOS_NL_MEMBERS_MAX)
		return;
	n = (size - head) / sizeof(request.questions[0]);
	if (ask(asker, &request, n, answers))
		send(client, answers, n * sizeof(answers[0]), MSG_NOSIGNAL);
}

static void loop(struct asker *asker)
{
	struct log_client *link = &asker->link;
	struct pollfd events[] = {
		{ .fd = process.stop, .events = POLLIN },
		{ .fd = control_listen(link->party.group, CONTROL_LEASES),
		  .events = POLLIN },
		{ .events = POLLIN },
	};
	int client;

	if (events[1].fd < 0) {
		say_warning("cannot ask the leader about leases for a gateway: %s",
			    strerror(errno));
		return;
	}
	while (!events[0].revents) {
		events[2].fd = link->fd;
		if (poll(events, 3, -1) <= 0)
			continue;
		if (events[2].revents)
			connection_close(link);
		client = accept4(events[1].fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (client < 0)
			continue;
		serve(asker, client);
		close(client);
	}
	connection_close(link);
	close(events[1].fd);
}

void *leases_run(void *unused __attribute__((unused)))
{
	const struct config *config = &process.config;
	char unlogged[CLIENT_ERROR_SIZE];
	struct netlink netlink = { 0 };
	struct asker asker = { .link = {
		.party = { .group = config->group, .self = config->self },
		.learn = { .netlink = &netlink, .group = config->group },
		.fd = -1,
		.patience = LEASE_TIMES_MS,
		.error = unlogged,
		.buffer = malloc(FRAME_ROOM + FRAME_SIZE_MAX),
	} };

	agent_lower_priority("leases");
	if (!asker.link.buffer)
		agent_fail("out of memory");
	else if (netlink_open(&netlink))
		agent_fail("%s", netlink.error);
	else
		loop(&asker);
	netlink_close(&netlink);
	free(asker.link.buffer);
	return NULL;
}
