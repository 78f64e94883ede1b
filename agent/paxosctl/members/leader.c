// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include "leader.h"

#define DECLINED_MAX	3	/* an agent that is just ending hangs up, too */

static void put_member(struct nl_msg *message,
		       const struct relay_request *request)
{
	struct nlattr *nest = nla_nest_start(message, PAXOS_A_MEMBER);

	if (request->exclusive)
		nla_put_u8(message, PAXOS_A_MEMBER_EXCLUSIVE, 1);
	nla_put_u8(message, PAXOS_A_MEMBER_ID, request->member);
	nla_put_u8(message, PAXOS_A_MEMBER_ROLE, request->role);
	if (request->address_size) {
		nla_put(message, PAXOS_A_MEMBER_ADDRESS, request->address_size,
			request->address);
		nla_put_u16(message, PAXOS_A_MEMBER_PORT, request->port);
	}
	if (request->scope)
		nla_put_u32(message, PAXOS_A_MEMBER_SCOPE,
			    le32toh(request->scope));
	nla_nest_end(message, nest);
}

static struct nl_msg *begin(const struct asking *asking, uint8_t cmd)
{
	struct nl_msg *message = kernel_request(asking->kernel, cmd, asking->group);

	nla_put_u32(message, PAXOS_A_TIMEOUT, asking->timeout);
	return message;
}

static int take_outcome(struct nlmsghdr *message, void *arg)
{
	struct nlattr *attrs[PAXOS_A_MAX + 1];
	struct change *change = arg;

	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_OUTCOME])
		return -1;
	change->outcome = kernel_number(attrs[PAXOS_A_OUTCOME]).value;
	change->slot = kernel_number(attrs[PAXOS_A_SLOT]);
	change->elapsed = kernel_number(attrs[PAXOS_A_ELAPSED]);
	change->epoch = kernel_number(attrs[PAXOS_A_EPOCH]);
	return 0;
}

static int ask_here(const struct asking *asking,
		    const struct relay_request *request, struct change *change)
{
	struct nl_msg *message;

	if (request->command == RELAY_TRANSFER) {
		message = begin(asking, PAXOS_CMD_TRANSFER);
		nla_put_u8(message, PAXOS_A_LEADER, request->member);
		return kernel_call(asking->kernel, message, REPLY_ACK, NULL,
				   NULL);
	}
	message = begin(asking, PAXOS_CMD_RECONFIGURE);
	put_member(message, request);
	return kernel_call(asking->kernel, message, REPLY_ONE, take_outcome, change);
}

/* The next command on this host is to see the change. */
static void await_epoch(const struct asking *asking, uint64_t epoch)
{
	const uint64_t end = now_ms() + asking->timeout;
	struct group_state state;

	while (!view_get(asking->kernel, asking->group, &state) &&
	       state.epoch < epoch && now_ms() < end)
		change_nap();
}

/* Returns 0 with @change filled in, or -1 with @failure. */
static int take_answer(const struct relay_answer *answer, uint8_t leader,
		       struct change *change, struct failure *failure)
{
	if (answer->status == RELAY_UNREACHED ||
	    answer->status == RELAY_DECLINED) {
		*failure = (struct failure){ .error = EREMOTE };
		snprintf(failure->sentence, sizeof(failure->sentence),
			 "member %u leads: ask it on its own host. The command cannot be passed on from here: %s",
			 leader, answer->text);
		return -1;
	}
	if (answer->status != RELAY_ANSWERED) {
		*change = (struct change){ .outcome = PAXOS_NL_OUTCOME_UNKNOWN };
		return 0;
	}
	if (answer->error) {
		*failure = (struct failure){ .error = le16toh(answer->error) };
		snprintf(failure->sentence, sizeof(failure->sentence), "%s",
			 answer->text);
		return -1;
	}
	change->outcome = answer->outcome;
	change->slot = unless_zero(le64toh(answer->slot));
	change->elapsed = unless_zero(le64toh(answer->elapsed));
	change->epoch = unless_zero(le32toh(answer->epoch));
	return 0;
}

/* Does this member know a leader, or can it expect to know one soon? */
static bool takes_part(const struct group_state *state)
{
	return state->state == PAXOS_NL_STATE_RUNNING && state->epoch &&
	       state->wait != PAXOS_NL_WAIT_MEMBER && !standing_no_quorum(state);
}

/* Refusals that end when the lead has moved, or another change is through. */
static bool is_transient(const struct relay_request *request, int error)
{
	/* The remaining voters may be about to hold the state. A promotion has its own --wait. */
	if (error == EAGAIN)
		return request->command == RELAY_MEMBER && request->role != PAXOS_NL_ROLE_VOTER;
	return error == ENOLINK || error == EINPROGRESS || error == EREMOTE;
}

int leader_ask(const struct asking *asking, struct relay_request request,
	       struct change *change)
{
	const uint64_t end = now_ms() + asking->timeout;
	struct relay_answer answer;
	unsigned int declined = 0;
	struct group_state state;
	struct failure failure;

	request.timeout = htole32(asking->timeout);
	for (;; change_nap()) {
		if (!ask_here(asking, &request, change))
			return 0;
		failure = *kernel_failure(asking->kernel);
		if (!is_transient(&request, failure.error) ||
		    view_get(asking->kernel, asking->group, &state) ||
		    !takes_part(&state))
			break;
		if (state.leader && state.leader != state.self) {
			request.leader = state.leader;
			control_relay(asking->group, &request, &answer);
			if (!take_answer(&answer, state.leader, change, &failure)) {
				await_epoch(asking, change->epoch.value);
				return 0;
			}
			declined += answer.status == RELAY_DECLINED;
		}
		if (!is_transient(&request, failure.error) || declined == DECLINED_MAX ||
		    now_ms() >= end)
			break;
	}
	kernel_set_failure(asking->kernel, &failure);
	return -1;
}

int quorum_view(const struct asking *asking, struct group_state *state)
{
	struct kernel *kernel = asking->kernel;
	struct change read = { 0 };

	if (kernel_call(kernel, begin(asking, PAXOS_CMD_READ), REPLY_ONE,
			take_outcome, &read) ||
	    view_get(kernel, asking->group, state))
		return change_refused(asking);
	if (read.outcome == PAXOS_NL_OUTCOME_CHOSEN)
		return EXIT_FINE;
	wrong(asking->arguments,
	      "nothing was changed: this member could not catch up with a quorum in time. Check paxosctl status");
	return standing_no_quorum(state) ? EXIT_NO_QUORUM : EXIT_ERROR;
}

int leader_view(const struct asking *asking, struct group_state *state)
{
	struct kernel *kernel = asking->kernel;

	if (view_get(kernel, asking->group, state))
		return change_refused(asking);
	if (state->leader == state->self)
		return EXIT_FINE;
	if (!takes_part(state)) {
		kernel_set_failure(kernel, &(struct failure){
			.error = state->state == PAXOS_NL_STATE_RUNNING ? ENOLINK : EUNATCH,
			.sentence = "this member may not know the present members yet: try again",
		});
		return change_refused(asking);
	}
	/* A follower may lag: adding a voter that it lacks would demote it. */
	return quorum_view(asking, state);
}
