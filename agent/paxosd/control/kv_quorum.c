// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that asks all members' agents, one after the other, what their
 * stores hold under a key: for `paxosctl kv get --quorum`.
 */

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "control/control.h"
#include "control/service.h"
#include "kernel/group.h"
#include "runtime/process.h"
#include "runtime/wait.h"

#define PATIENCE_MS	1000	/* without a byte from a member */
#define DEADLINE_NS	3000000000ULL	/* for each member */
#define CLIENT_MS	1000	/* to ask, or to take an answer */
#define BEGINS_NS	1500000000ULL	/* until a store has its first slot */
#define BEGINS_MS	50	/* until it is asked again */

static bool client_is_ready(int client, short events)
{
	struct pollfd event = { .fd = client, .events = events };

	return !agent_wait(&event, 1, CLIENT_MS) && event.revents;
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
		 !agent_sleep(BEGINS_MS));
	return end != END_STOP && client_is_ready(client, POLLOUT) &&
	       send(client, packet, sizeof(*packet), MSG_NOSIGNAL) ==
		       sizeof(*packet);
}

static void serve_client(struct log_client *link, int client)
{
	static struct control_held packet;	/* too large for a stack */
	struct control_question question;
	struct group_state state;
	unsigned int i;

	if (!client_is_ready(client, POLLIN) ||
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

void *kv_quorum_run(void *unused __attribute__((unused)))
{
	service_run(&(struct service){
		.name = "question",
		.socket = CONTROL_KEYS,
		.failure = "paxosctl kv get --quorum cannot reach this agent",
		.patience = PATIENCE_MS,
		.serve = serve_client,
	});
	return NULL;
}
