// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "paxosctl/cli/change.h"
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

#define LOOK_EVERY 100	/* ms, if no event comes */

const struct option_spec campaign_options[] = {
	OPTION_GROUP,
	{ "wait", 'w', NULL, "wait until this member leads, or say why not" },
	{ "timeout", 't', "TIME", "how long --wait waits (default: 5s)" },
	OPTION_END
};

static bool leads(const struct group_state *state)
{
	return state->phase == PAXOS_NL_PHASE_LEADER &&
	       state->leader == state->self;
}

/* Wait until this member leads. Returns 0 with the last state, or -1. */
static int await(struct kernel *kernel, struct kernel *listener,
		 uint32_t group, uint32_t timeout, struct group_state *state)
{
	uint64_t end = now_ms() + timeout;

	do {
		if (view_get(kernel, group, state))
			return -1;
		if (leads(state))
			return 0;
		/* An event only wakes this up: the state counts. */
		kernel_listen(listener, LOOK_EVERY, NULL, NULL);
	} while (now_ms() < end);
	return 0;
}

static int report(const struct arguments *arguments,
		  const struct group_state *state)
{
	char ballot[BALLOT_SIZE], reason[VIEW_REASON_SIZE];

	print_ballot(ballot, state->ballot);
	view_reason(state, reason);
	if (print_json) {
		json_put_group(state->id);
		json_bool("leads", leads(state));
		json_put_string("ballot", ballot);
		json_maybe_string("reason", leads(state) ? NULL : reason);
		json_end();
	} else if (leads(state)) {
		print("member %u leads, ballot %s\n", state->self, ballot);
	} else if (state->leader) {
		wrong(arguments, "member %u leads, ballot %s: it campaigned first or has a higher ballot",
		      state->leader, ballot);
	} else {
		wrong(arguments, "not elected: %s",
		      *reason ? reason : name_phase(state->phase));
	}
	if (leads(state))
		return EXIT_FINE;
	return standing_no_quorum(state) ? EXIT_NO_QUORUM : EXIT_ERROR;
}

static int campaign(const struct asking *asking, struct kernel *listener)
{
	const struct arguments *arguments = asking->arguments;
	struct kernel *kernel = asking->kernel;
	uint32_t group = asking->group, timeout = asking->timeout;
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_CAMPAIGN, group);
	struct group_state state;

	if (kernel_call(kernel, request, REPLY_ACK, NULL, NULL)) {
		/* If this member already leads, that is fine. */
		if (kernel_failure(kernel)->error != EALREADY)
			return view_complain(arguments, kernel, group);
		timeout = 0;
	} else if (!listener) {
		if (print_json) {
			json_put_group(group);
			json_put_string("done", "campaigns");
			json_end();
		}
		return EXIT_FINE;
	}
	if (await(kernel, listener ? listener : kernel, group, timeout, &state))
		return view_complain(arguments, kernel, group);
	return report(arguments, &state);
}

int run_campaign(const struct arguments *arguments)
{
	const bool wait = argument(arguments, "wait");
	struct asking asking = { 0 };
	struct kernel *listener;
	int result;

	if (change_begin(&asking, arguments))
		return EXIT_ERROR;
	listener = wait ? view_listen(arguments, PAXOS_MCGRP_EVENTS) : NULL;
	result = wait && !listener ? EXIT_ERROR : campaign(&asking, listener);
	kernel_close(listener);
	kernel_close(asking.kernel);
	return result;
}
