// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "leader.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"
#include "paxosctl/failover/hosts.h"

#define LOOK_EVERY 100	/* ms, if no event comes */

const struct option_spec transfer_options[] = {
	{ "to", 0, "HOST", "the new leader: its id, its name, or self" },
	OPTION_GROUP,
	{ "timeout", 't', "TIME", "how long it may take (default: 5s)" },
	OPTION_END
};

static int report(const struct arguments *arguments,
		  const struct group_state *state, uint8_t to)
{
	char ballot[BALLOT_SIZE];

	print_ballot(ballot, state->ballot);
	if (print_json) {
		json_put_group(state->id);
		json_number("leader", state->leader);
		json_bool("transferred", state->leader == to);
		json_put_string("ballot", ballot);
		json_end();
	} else if (state->leader == to) {
		print("member %u leads, ballot %s\n", to, ballot);
	} else if (state->leader) {
		wrong(arguments, "member %u has not taken over in time: member %u leads, ballot %s",
		      to, state->leader, ballot);
	} else {
		wrong(arguments, "member %u has not taken over in time, and no leader is known",
		      to);
	}
	return state->leader == to ? EXIT_FINE : EXIT_ERROR;
}

static int transfer(const struct asking *asking, struct kernel *listener, const char *host)
{
	const struct arguments *arguments = asking->arguments;
	struct relay_request request = { .command = RELAY_TRANSFER };
	struct kernel *kernel = asking->kernel;
	const uint32_t group = asking->group;
	struct change change = { 0 };
	struct group_state state;
	uint64_t end;
	uint8_t to;

	if (host_find(arguments, group, host, 0, &to))
		return EXIT_ERROR;
	if (view_get(kernel, group, &state))
		return view_complain(arguments, kernel, group);
	if (state.leader == to)
		return report(arguments, &state, to);
	request.member = to;
	if (leader_ask(asking, request, &change) &&
	    kernel_failure(kernel)->error != EALREADY)
		return change_refused(asking);
	end = now_ms() + asking->timeout;
	do {
		/* An event only wakes this up: the state counts. */
		kernel_listen(listener, LOOK_EVERY, NULL, NULL);
		if (view_get(kernel, group, &state))
			return view_complain(arguments, kernel, group);
	} while (state.leader != to && now_ms() < end);
	return report(arguments, &state, to);
}

int run_transfer(const struct arguments *arguments)
{
	const char *to = argument(arguments, "to");
	struct asking asking = { 0 };
	struct kernel *listener;
	int result;

	if (!to)
		return wrong(arguments,
			     "name the new leader: --to HOST");
	if (change_begin(&asking, arguments))
		return EXIT_ERROR;
	listener = view_listen(arguments, PAXOS_MCGRP_EVENTS);
	result = listener ? transfer(&asking, listener, to) : EXIT_ERROR;
	kernel_close(listener);
	kernel_close(asking.kernel);
	return result;
}
