// SPDX-License-Identifier: GPL-2.0
/* The thread that passes commands of paxosctl to the leader: member/relay.h. */

#include <endian.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <linux/capability.h>
#include "control/control.h"
#include "control/service.h"
#include "member/relay.h"
#include "runtime/wait.h"

_Static_assert(sizeof(((struct relay_answer *)NULL)->text) == CLIENT_ERROR_SIZE,
	       "gets the errors of a connection");

#define UID_MAP_SIZE 4096

static size_t read_uid_map(const char *path, char map[UID_MAP_SIZE])
{
	FILE *file = fopen(path, "re");
	size_t length;

	if (!file)
		return 0;
	length = fread(map, 1, UID_MAP_SIZE, file);
	fclose(file);
	return length;
}

/*
 * The agent may not look at ns/user of a more privileged process. But uid_map is
 * public, and a new namespace cannot have the whole map without CAP_SETUID here.
 */
static bool shares_users(pid_t pid)
{
	char path[32], own[UID_MAP_SIZE], other[UID_MAP_SIZE];
	const size_t length = read_uid_map("/proc/self/uid_map", own);

	snprintf(path, sizeof(path), "/proc/%d/uid_map", pid);
	return read_uid_map(path, other) == length && !memcmp(own, other, length);
}

/* Law 5. capget() answers for the caller's user namespace, which must be ours. */
static bool is_privileged(int client)
{
	struct __user_cap_header_struct header = {
		.version = _LINUX_CAPABILITY_VERSION_3,
	};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];
	struct ucred peer;
	socklen_t size = sizeof(peer);

	if (!control_trusts(client) ||
	    getsockopt(client, SOL_SOCKET, SO_PEERCRED, &peer, &size) ||
	    !peer.pid || !shares_users(peer.pid))
		return false;
	header.pid = peer.pid;
	return !syscall(SYS_capget, &header, sets) &&
	       sets[CAP_TO_INDEX(CAP_NET_ADMIN)].effective &
	       CAP_TO_MASK(CAP_NET_ADMIN);
}

/* Is @fd readable within @ms? Gives up if the agent ends or @client hangs up. */
static bool await(int client, int fd, uint64_t ms)
{
	struct pollfd events[] = { { .fd = fd, .events = POLLIN }, { .fd = client } };

	agent_wait(events, 2, ms < INT_MAX ? (int)ms : INT_MAX);
	return events[0].revents && !events[1].revents;
}

static bool receive(struct log_client *link, struct relay_answer *answer)
{
	struct frame frame;

	return !connection_receive(link, &frame) &&
	       !frame_get_relayed(&frame, answer);
}

/* Connect to the leader's agent. @answer says whether it is ready. */
static void reach(struct log_client *link, int client,
		  struct relay_answer *answer)
{
	answer->status = RELAY_UNREACHED;
	if (connection_open(link) || connection_greet(link) ||
	    connection_send(link, FRAME_RELAY, 0))
		return;
	if (!await(client, link->fd, RELAY_PATIENCE_MS)) {
		connection_fails(link, "it does not respond");
	} else if (!receive(link, answer)) {
		answer->status = RELAY_DECLINED;
		connection_fails(link, "its agent closed the connection");
	}
}

static void forward(struct log_client *link, int client,
		    const struct relay_request *request,
		    struct relay_answer *answer)
{
	const uint64_t timeout = le32toh(request->timeout);

	link->learn.from = request->leader;
	link->error = answer->text;
	reach(link, client, answer);
	if (answer->status == RELAY_READY) {
		memcpy(frame_payload(link->buffer), request, sizeof(*request));
		if (connection_send(link, FRAME_RELAY, sizeof(*request)) ||
		    !await(client, link->fd, timeout + RELAY_PATIENCE_MS) ||
		    !receive(link, answer))
			answer->status = RELAY_UNKNOWN;
	}
	connection_close(link);
}

static bool reply(int client, const struct relay_answer *answer)
{
	return send(client, answer, sizeof(*answer), MSG_NOSIGNAL) ==
	       sizeof(*answer);
}

static void serve(struct log_client *link, int client)
{
	static const struct relay_answer forbidden = {
		.status = RELAY_DECLINED,
		.text = "that needs root or the agent's user, with CAP_NET_ADMIN",
	};
	struct relay_answer answer = { .status = RELAY_READY };
	struct relay_request request;

	if (!is_privileged(client)) {
		reply(client, &forbidden);
		return;
	}
	if (!reply(client, &answer) ||
	    !await(client, client, RELAY_PATIENCE_MS) ||
	    recv(client, &request, sizeof(request), MSG_TRUNC) != sizeof(request) ||
	    !request.leader || request.leader > PAXOS_NL_MEMBERS_MAX)
		return;
	forward(link, client, &request, &answer);
	reply(client, &answer);
}

void *relay_run(void *unused __attribute__((unused)))
{
	service_run(&(struct service){
		.name = "relay",
		.socket = CONTROL_RELAY,
		.failure = "cannot pass commands of paxosctl on to the leader",
		.patience = RELAY_PATIENCE_MS,
		.serve = serve,
	});
	return NULL;
}
