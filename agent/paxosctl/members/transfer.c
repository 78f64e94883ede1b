// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include "leader.h"
#include "paxosctl/cli/names.h"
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
		  const struct group_view *view, uint8_t to)
{
	char ballot[BALLOT_SIZE];

	print_ballot(ballot, view->ballot.value);
	if (print_json) {
		json_put_object(NULL);
		json_number("group", view->id);
		json_number("leader", view->leader);
		json_bool("transferred", view->leader == to);
		json_put_string("ballot", ballot);
		json_end();
	} else if (view->leader == to) {
		print("member %u leads, ballot %s\n", to, ballot);
	} else if (view->leader) {
		wrong(arguments, "member %u has not taken over in time: member %u leads, ballot %s",
		      to, view->leader, ballot);
	} else {
		wrong(arguments, "member %u has not taken over in time, and no leader is known",
		      to);
	}
	return view->leader == to ? EXIT_FINE : EXIT_ERROR;
}

static int transfer(const struct arguments *arguments, struct kernel *kernel,
		    struct kernel *listener, const char *host, uint32_t timeout)
{
	struct relay_request request = { .command = RELAY_TRANSFER };
	struct asking asking = {
		.arguments = arguments,
		.kernel = kernel,
		.timeout = timeout,
	};
	struct change change = { 0 };
	struct group_view view;
	uint32_t group;
	uint64_t end;
	uint8_t to;

	if (view_choose(arguments, kernel, &group) || host_find(arguments, group, host, 0, &to))
		return EXIT_ERROR;
	if (view_get(kernel, group, &view))
		return view_complain(arguments, kernel, group);
	if (view.leader == to)
		return report(arguments, &view, to);
	asking.group = group;
	request.member = to;
	if (leader_ask(&asking, request, &change) &&
	    kernel_failure(kernel)->error != EALREADY)
		return change_refused(&asking);
	end = now_ms() + timeout;
	do {
		/* An event only wakes this up: the state counts. */
		kernel_listen(listener, LOOK_EVERY, NULL, NULL);
		if (view_get(kernel, group, &view))
			return view_complain(arguments, kernel, group);
	} while (view.leader != to && now_ms() < end);
	return report(arguments, &view, to);
}

int run_transfer(const struct arguments *arguments)
{
	const char *to = argument(arguments, "to");
	struct kernel *kernel, *listener;
	int result = EXIT_ERROR;
	uint32_t timeout;

	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	if (!to)
		return wrong(arguments,
			     "name the new leader: --to HOST");
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	listener = view_connect(arguments);
	if (!listener)
		goto out;
	if (kernel_join(listener, PAXOS_MCGRP_EVENTS))
		view_complain(arguments, listener, 0);
	else
		result = transfer(arguments, kernel, listener, to, timeout);
	kernel_close(listener);
out:
	kernel_close(kernel);
	return result;
}
