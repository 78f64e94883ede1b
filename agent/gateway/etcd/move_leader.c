// SPDX-License-Identifier: GPL-2.0
/* As in etcd, only the leader takes this call, so it goes to this host's kernel. */
#include <errno.h>
#include "answer.h"
#include "gateway/etcd/grpc/fields.h"
#include "gateway/store/group.h"
#include "move_leader.h"

#define SAYS_NOT_LEADER	    "etcdserver: not leader"
#define SAYS_BAD_TRANSFEREE "etcdserver: bad leader transferee"
#define SAYS_TOO_LONG	    "etcdserver: request timed out, leader transfer took too long"

/* The group proposes nothing for so long if the target does not answer. */
#define TRANSFER_MS	3000
#define LOOK_MS		25
#define LOOKS		(2 * TRANSFER_MS / LOOK_MS)	/* its campaign takes time, too */

static const struct field request_fields[] = {
	ONE(api_move_leader_request, target_id, "targetID", 1, UINT64),
};
MESSAGE(api_move_leader_request, request_fields);

struct move {
	sd_event_source *timer;
	uint8_t target;
	unsigned int looks;
};

void move_leader_gone(struct call *call)
{
	struct move *move = *call_context(call);

	sd_event_source_disable_unref(move->timer);
}

static void reply(struct call *call)
{
	struct gateway *gateway = call_gateway(call);
	const struct api_compaction_response response = {
		.header = answer_header(gateway, store_seen(gateway->store)),
	};

	call_reply(call, &response);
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

static void await_leader(struct call *call, uint8_t target)
{
	struct move *move = answer_take(call, sizeof(*move));

	if (!move)
		return;
	move->target = target;
	*call_context(call) = move;
	if (sd_event_add_time_relative(call_gateway(call)->event, &move->timer,
				       CLOCK_MONOTONIC, LOOK_MS * 1000, 1000, look,
				       call) < 0)
		answer_fail(call, &(struct paxos_result){ .error = -ENOMEM, .text = "" });
}

void move_leader(struct call *call, const void *message)
{
	const struct api_move_leader_request *request = message;
	const struct group *group = store_group_now(call_gateway(call)->store);
	const uint64_t target = request->target_id;
	int error;

	if (group->leader != group->self)
		error = -ENOLINK;
	else if (!target || target > PAXOS_NL_MEMBERS_MAX)
		error = -EINVAL;
	else
		error = group_transfer(group, target, TRANSFER_MS);
	if (!error)
		await_leader(call, target);
	else if (error == -EALREADY)
		reply(call);
	else if (error == -ENOLINK)
		call_fail(call, GRPC_FAILED_PRECONDITION, SAYS_NOT_LEADER);
	else if (error == -EINVAL)
		call_fail(call, GRPC_FAILED_PRECONDITION, SAYS_BAD_TRANSFEREE);
	else
		answer_fail(call, &(struct paxos_result){ .error = error, .text = "" });
}
