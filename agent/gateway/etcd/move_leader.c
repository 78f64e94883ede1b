// SPDX-License-Identifier: GPL-2.0
/* As in etcd, only the leader takes this call, so the broker tells this host's kernel. */
#include <errno.h>
#include <unistd.h>
#include "answer.h"
#include "gateway/etcd/grpc/fields.h"
#include "gateway/privsep/broker.h"
#include "gateway/store/group.h"
#include "move_leader.h"
#include "privileged.h"

#define SAYS_NOT_LEADER	    "etcdserver: not leader"
#define SAYS_BAD_TRANSFEREE "etcdserver: bad leader transferee"
#define SAYS_TOO_LONG	    "etcdserver: request timed out, leader transfer took too long"

#define LOOK_MS		25
#define LOOKS		(2 * TRANSFER_MS / LOOK_MS)	/* its campaign takes time, too */

static const struct field request_fields[] = {
	ONE(api_move_leader_request, target_id, "targetID", 1, UINT64),
};
MESSAGE(api_move_leader_request, request_fields);

/* @source: the broker's answer, and then the timer. */
struct move {
	sd_event_source *source;
	uint8_t target;
	unsigned int looks;
};

void move_leader_gone(struct call *call)
{
	struct move *move = *call_context(call);

	move->source = sd_event_source_disable_unref(move->source);
}

static void reply(struct call *call)
{
	answer_empty(call, store_seen(call_gateway(call)->store));
}

static int look(sd_event_source *source, uint64_t usec, void *context)
{
	struct call *call = context;
	struct move *move = *call_context(call);
	const bool moved = store_group(call_gateway(call)->store)->leader == move->target;

	(void)usec;
	if (!moved && ++move->looks < LOOKS) {
		sd_event_source_set_time_relative(source, LOOK_MS * 1000);
		return sd_event_source_set_enabled(source, SD_EVENT_ONESHOT);
	}
	move_leader_gone(call);
	if (moved)
		reply(call);
	else
		call_fail(call, GRPC_UNKNOWN, SAYS_TOO_LONG);
	return 0;
}

static void end_early(struct call *call, int error)
{
	if (error == -EALREADY)
		reply(call);
	else if (error == -ENOLINK)
		call_fail(call, GRPC_FAILED_PRECONDITION, SAYS_NOT_LEADER);
	else if (error == -EINVAL)
		call_fail(call, GRPC_FAILED_PRECONDITION, SAYS_BAD_TRANSFEREE);
	else
		answer_fail(call, &(struct paxos_result){ .error = error, .text = "" });
}

static int await_leader(sd_event_source *source, int socket, uint32_t events, void *context)
{
	struct call *call = context;
	struct move *move = *call_context(call);
	struct broker_answer answer;
	int error = -broker_receive(socket, &answer);

	(void)source, (void)events;
	move_leader_gone(call);
	if (!error)
		error = sd_event_add_time_relative(call_gateway(call)->event, &move->source,
						   CLOCK_MONOTONIC, LOOK_MS * 1000, 1000, look,
						   call);
	if (error < 0)
		end_early(call, error);
	return 0;
}

static void ask_broker(struct call *call, uint8_t target)
{
	const struct broker_request request = { .op = BROKER_MOVE_LEADER, .number = target };
	struct move *move = answer_take(call, sizeof(*move));
	int socket;

	if (!move)
		return;
	move->target = target;
	*call_context(call) = move;
	socket = broker_send(&request);
	if (socket < 0) {
		end_early(call, socket);
	} else if (sd_event_add_io(call_gateway(call)->event, &move->source, socket, EPOLLIN,
				   await_leader, call) < 0) {
		close(socket);
		end_early(call, -ENOMEM);
	} else {
		sd_event_source_set_io_fd_own(move->source, true);
	}
}

void move_leader(struct call *call, const void *message)
{
	const struct api_move_leader_request *request = message;
	const struct group *group = store_group_now(call_gateway(call)->store);

	if (group->leader != group->self)
		end_early(call, -ENOLINK);
	else if (!request->target_id || request->target_id > PAXOS_NL_MEMBERS_MAX)
		end_early(call, -EINVAL);
	else
		ask_broker(call, request->target_id);
}
