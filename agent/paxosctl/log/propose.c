// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <time.h>
#include "paxosctl/cli/names.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/store/kv.h"
#include "propose.h"
#include "store_entry.h"

/* What an attribute can hold; the kernel's limit is much lower. */
#define VALUE_ROOM	65000
/* How long it waits before it proposes again. */
#define PAUSE_MS	20

const struct option_spec propose_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "file", 'f', "FILE", "read the value from this file" },
	OPTION_END
};

static int take_outcome(struct nlmsghdr *message, void *arg)
{
	struct nlattr *attrs[PAXOS_A_MAX + 1];
	struct outcome *outcome = arg;

	if (kernel_parse(message, attrs) || !attrs[PAXOS_A_OUTCOME])
		return -1;
	outcome->outcome = kernel_number(attrs[PAXOS_A_OUTCOME]).value;
	outcome->slot = kernel_number(attrs[PAXOS_A_SLOT]);
	outcome->elapsed = kernel_number(attrs[PAXOS_A_ELAPSED]);
	outcome->accepted = kernel_number(attrs[PAXOS_A_ACCEPTED]);
	outcome->persisted = kernel_number(attrs[PAXOS_A_PERSISTED]);
	outcome->chosen = kernel_number(attrs[PAXOS_A_CHOSEN]);
	outcome->delivered = kernel_number(attrs[PAXOS_A_DELIVERED]);
	outcome->up = kernel_number(attrs[PAXOS_A_UP]);
	outcome->needed = kernel_number(attrs[PAXOS_A_NEEDED]);
	return 0;
}

void outcome_explain(struct outcome *outcome, const struct group_state *state)
{
	bool too_few;

	if (!outcome->up.known) {
		outcome->up = REPORTED(state, PAXOS_A_UP);
		outcome->needed = (struct maybe){ true, standing_needed(state) };
	}
	view_reason(state, outcome->reason);
	/* A host that is not a member counts nobody. */
	if (!standing_is_member(standing_of(state))) {
		outcome->removed = standing_of(state) == STANDING_REMOVED;
		return;
	}
	too_few = outcome->up.value < outcome->needed.value;
	outcome->no_quorum = too_few || standing_no_quorum(state);
	/* If the group lacks a quorum now, its reason says more. */
	if (too_few && !standing_no_quorum(state))
		snprintf(outcome->reason, sizeof(outcome->reason),
			 "no quorum: %" PRIu64 " of %u, %" PRIu64 " needed",
			 outcome->up.value, view_voters(state),
			 outcome->needed.value);
	else if (!*outcome->reason)
		snprintf(outcome->reason, sizeof(outcome->reason),
			 "no answer in time");
}

int outcome_get(struct kernel *kernel, struct nl_msg *request, uint32_t group,
		struct outcome *outcome)
{
	struct group_state state;

	memset(outcome, 0, sizeof(*outcome));
	if (kernel_call(kernel, request, REPLY_ONE, take_outcome, outcome)) {
		if (kernel_failure(kernel)->error != ENOLINK)
			return -1;
		outcome->outcome = PAXOS_NL_OUTCOME_NOT_CHOSEN;
	}
	if (outcome->outcome == PAXOS_NL_OUTCOME_CHOSEN)
		return 0;
	/* The group's state explains more than that it failed. */
	if (!view_get(kernel, group, &state))
		outcome_explain(outcome, &state);
	else	/* the group was deleted meanwhile */
		snprintf(outcome->reason, sizeof(outcome->reason), "%s",
			 kernel_failure(kernel)->sentence);
	return 0;
}

static int print_outcome(uint32_t group, const struct outcome *outcome)
{
	bool chosen = outcome->outcome == PAXOS_NL_OUTCOME_CHOSEN;
	char text[DURATION_SIZE];

	if (print_json) {
		json_put_group(group);
		json_put_string("outcome", name_outcome(outcome->outcome));
		json_maybe("slot", outcome->slot);
		json_maybe("elapsed_ns", outcome->elapsed);
		json_maybe("up", outcome->up);
		json_maybe("needed", outcome->needed);
		json_maybe_string("reason", chosen ? NULL : outcome->reason);
		json_end();
	} else if (chosen) {
		print("slot %" PRIu64 ", %s\n", outcome->slot.value,
		      print_duration(text, outcome->elapsed.value));
	} else if (outcome->outcome == PAXOS_NL_OUTCOME_NOT_CHOSEN) {
		complain("not chosen: %s", outcome->reason);
		complain("the value was not proposed and never will be; what was chosen before remains");
	} else {
		complain("unknown: %s", outcome->reason);
		complain("the value may still be chosen; nothing that was chosen is lost");
	}
	if (chosen)
		return EXIT_FINE;
	return outcome->no_quorum ? EXIT_NO_QUORUM : EXIT_ERROR;
}

static int find_value(const struct arguments *arguments, struct paxos_bytes *value)
{
	const char *path = argument(arguments, "file");

	if (!path == !arguments->n_operands)
		return wrong(arguments, "give the value, or - for standard input, or -f FILE");
	if (!path && strcmp(arguments->operands[0], "-")) {
		*value = paxos_string(arguments->operands[0]);
		if (value->length < VALUE_ROOM)
			return EXIT_FINE;
		return wrong(arguments, "a value may have %u bytes at most", PAXOS_NL_VALUE_MAX);
	}
	if (value_load(arguments, path ?: "-", value))
		return EXIT_ERROR;
	if (value->length < VALUE_ROOM)
		return EXIT_FINE;
	return wrong(arguments, "'%s' holds more than %u bytes, the most that a value may have",
		     path ?: "-", PAXOS_NL_VALUE_MAX);
}

static struct nl_msg *propose_request(struct kernel *kernel, uint32_t group,
				      uint32_t timeout, const uint8_t *value,
				      size_t length)
{
	struct nl_msg *request = kernel_request(kernel, PAXOS_CMD_PROPOSE, group);

	nla_put_u32(request, PAXOS_A_TIMEOUT, timeout);
	if (value)
		nla_put(request, PAXOS_A_VALUE, length, value);
	else
		nla_put_u8(request, PAXOS_A_KIND, PAXOS_NL_KIND_NOOP);
	return request;
}

/*
 * A member may not know a leader or a quorum yet, because it has just started,
 * because its leader has just died, or because it did not run for a second.
 * What was refused for that reason was not proposed, so it can be proposed
 * again.
 */
int propose_in_time(struct kernel *kernel, uint32_t group, uint32_t timeout,
		    const uint8_t *value, size_t length,
		    struct outcome *outcome)
{
	const struct timespec pause = { .tv_nsec = PAUSE_MS * 1000000L };
	uint64_t end = now_ms() + timeout, now = end - timeout;

	for (;;) {
		if (outcome_get(kernel, propose_request(kernel, group,
							end - now, value,
							length),
				group, outcome))
			return -1;
		now = now_ms();
		if (outcome->outcome != PAXOS_NL_OUTCOME_NOT_CHOSEN ||
		    outcome->removed || now + PAUSE_MS >= end)
			return 0;
		nanosleep(&pause, NULL);
	}
}

int run_propose(const struct arguments *arguments)
{
	struct outcome outcome;
	struct kernel *kernel;
	uint32_t group = 0, timeout;
	struct paxos_bytes value;
	int result;

	if (argument_timeout(arguments, &timeout) ||
	    find_value(arguments, &value))
		return EXIT_ERROR;
	if (store_entry_is(value.at, value.length))
		return wrong(arguments, "a value that begins with PXKV would be an entry of the store: put something in front of it");
	kernel = view_open(arguments, &group);
	if (!kernel)
		return EXIT_ERROR;
	result = propose_in_time(kernel, group, timeout, value.at, value.length,
				 &outcome) ?
		 view_complain(arguments, kernel, group) :
		 print_outcome(group, &outcome);
	kernel_close(kernel);
	values_free();
	return result;
}
