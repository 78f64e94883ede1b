// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that asks all members' agents, one after the other, what their
 * stores hold under a key: for `paxosctl kv get --quorum`.
 */

#include <errno.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>
#include "common/say.h"
#include "control/control.h"
#include "kernel/group.h"
#include "peer/log_client.h"
#include "sync/replica.h"

#define PATIENCE_MS	1000	/* without a byte from a member */
#define DEADLINE_NS	3000000000ULL	/* for each member */
#define CLIENT_S	1	/* to ask, or to take an answer */
#define BEGINS_NS	1500000000ULL	/* until a store has its first slot */
#define BEGINS_MS	50	/* until it is asked again */

/* -1: nobody can ask, but that is no reason for the agent to end. */
static int open_socket(uint32_t group)
{
	const int fd = control_listen(group, CONTROL_KEYS);

	if (fd < 0)
		say_warning("paxosctl kv get --quorum cannot reach this agent: %s",
			    strerror(errno));
	return fd;
}

/* END_DONE: @held is what learn.from answered. */
static enum end ask_member(struct log_client *link,
			   const struct control_question *question,
			   struct kv_held *held)
{
	struct frame frame;
	enum frame_fault fault;
	enum end end;

	end = connection_open(link);
	if (!end)
		end = connection_greet(link);
	if (end)
		return end;
	memcpy(frame_payload(link->buffer), question->key,
	       question->length);
	end = connection_send(link, FRAME_KEY, question->length);
	if (!end)
		end = connection_receive(link, &frame);
	if (end)
		return end;
	fault = frame.type == FRAME_HELD ? frame_get_held(&frame, held) :
					   FRAME_TYPE;
	return fault ? connection_fails(link, "it sent something %s",
					frame_fault_name(fault)) : END_DONE;
}

/* A host holds the store only from the first question on: it must catch up. */
static bool is_beginning(const struct kv_held *held)
{
	return !held->error && !held->applied;
}

/* False: the agent ends, or the client is gone. */
static bool answer(struct log_client *link, int client,
		   const struct control_question *question,
		   struct control_held *packet)
{
	const uint64_t begins = agent_now() + BEGINS_NS;
	enum end end = END_DONE;

	memset(packet->error, 0, sizeof(packet->error));
	link->error = packet->error;
	link->deadline = agent_now() + DEADLINE_NS;
	link->learn.from = packet->member;
	do {
		memset(&packet->held, 0, sizeof(packet->held));
		if (packet->member == link->party.self) {
			kv_lookup(link->party.group, question->key,
				  question->length, &packet->held);
		} else {
			end = ask_member(link, question, &packet->held);
			connection_close(link);
		}
	} while (!end && is_beginning(&packet->held) && agent_now() < begins &&
		 !client_stops(BEGINS_MS));
	return end != END_STOP &&
	       send(client, packet, sizeof(*packet), MSG_NOSIGNAL) ==
		       sizeof(*packet);
}

static void serve_client(struct log_client *link, int client)
{
	static struct control_held packet;	/* too large for a stack */
	const struct timeval patience = { .tv_sec = CLIENT_S };
	struct control_question question;
	struct group_state state;
	unsigned int i;

	if (setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience,
		       sizeof(patience)) ||
	    setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience,
		       sizeof(patience)) ||
	    recv(client, &question, sizeof(question), 0) != sizeof(question) ||
	    question.version != CONTROL_VERSION || !question.length ||
	    question.length > sizeof(question.key) || !control_trusts(client) ||
	    group_get(link->learn.netlink, link->party.group, &state))
		return;
	packet.version = CONTROL_VERSION;
	packet.of = state.n_members;
	for (i = 0; i < state.n_members; i++) {
		packet.member = state.members[i].id;
		packet.voter = state.voters >> (packet.member - 1) & 1;
		if (!answer(link, client, &question, &packet))
			return;
	}
}

static void loop(struct log_client *link)
{
	struct pollfd events[] = {
		{ .fd = process.stop, .events = POLLIN },
		{ .fd = open_socket(process.config.group), .events = POLLIN },
	};
	int client;

	for (;;) {
		if (poll(events, 2, -1) < 0 && errno != EINTR) {
			agent_fail("cannot poll: %s", strerror(errno));
			break;
		}
		if (events[0].revents)
			break;
		client = accept4(events[1].fd, NULL, NULL, SOCK_CLOEXEC);
		if (client < 0)
			continue;
		serve_client(link, client);
		close(client);
	}
	if (events[1].fd >= 0)
		close(events[1].fd);
}

void *kv_quorum_run(void *unused __attribute__((unused)))
{
	const struct config *config = &process.config;
	struct netlink netlink = { 0 };
	struct log_client link = {
		.party = { .group = config->group, .self = config->self },
		.learn = { .netlink = &netlink, .group = config->group },
		.fd = -1,
		.patience = PATIENCE_MS,
		.buffer = malloc(FRAME_ROOM + FRAME_SIZE_MAX),
	};

	agent_lower_priority("question");
	if (!link.buffer)
		agent_fail("out of memory");
	else if (netlink_open(&netlink))
		agent_fail("%s", netlink.error);
	else
		loop(&link);
	netlink_close(&netlink);
	free(link.buffer);
	return NULL;
}
