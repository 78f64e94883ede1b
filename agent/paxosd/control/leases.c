// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that asks the leader how long leases have left: member/lease_times.h. It
 * is separate from the relay thread, so that polling clients delay no command. Its
 * connection stays open between questions, until the leader closes it as idle.
 */

#include <string.h>
#include <unistd.h>
#include "control/control.h"
#include "control/service.h"
#include "member/lease_times.h"
#include "runtime/process.h"
#include "runtime/wait.h"

#define NS_PER_MS	1000000ULL
#define REST_MS		2000	/* after a failure */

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

static bool ask(struct log_client *link, const struct control_leases *request,
		unsigned int n, __le64 answers[])
{
	static uint64_t rests;	/* until when learn.from is not asked */
	const uint64_t now = agent_now();

	if (link->learn.from != request->leader)
		connection_close(link);
	else if (now < rests)
		return false;
	link->learn.from = request->leader;
	link->deadline = now + LEASE_TIMES_MS * NS_PER_MS;
	rests = 0;
	if ((link->fd >= 0 && exchange(link, request, n, answers)) ||
	    exchange(link, request, n, answers))
		return true;
	rests = agent_now() + REST_MS * NS_PER_MS;
	return false;
}

static void serve(struct log_client *link, int client)
{
	const size_t head = offsetof(struct control_leases, questions);
	struct pollfd event = { .fd = client, .events = POLLIN };
	__le64 answers[LEASE_TIMES_MAX];
	struct control_leases request;
	unsigned int n;
	ssize_t size;

	if (!control_trusts(client) || agent_wait(&event, 1, LEASE_TIMES_MS) ||
	    event.revents != POLLIN)
		return;
	size = recv(client, &request, sizeof(request), 0);
	if (size < (ssize_t)(head + sizeof(request.questions[0])) ||
	    request.version != CONTROL_VERSION || !request.leader ||
	    request.leader > PAXOS_NL_MEMBERS_MAX)
		return;
	n = (size - head) / sizeof(request.questions[0]);
	if (ask(link, &request, n, answers))
		send(client, answers, n * sizeof(answers[0]), MSG_NOSIGNAL);
}

void *leases_run(void *unused __attribute__((unused)))
{
	service_run(&(struct service){
		.name = "leases",
		.socket = CONTROL_LEASES,
		.failure = "cannot ask the leader about leases for a gateway",
		.patience = LEASE_TIMES_MS,
		.serve = serve,
	});
	return NULL;
}
