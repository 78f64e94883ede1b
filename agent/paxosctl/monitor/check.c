// SPDX-License-Identifier: GPL-2.0
/* status --check: one line per group, and an exit status for monitoring. */
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include "status.h"

#define TEXT_SIZE	(VIEW_REASON_SIZE + 64)
#define LINE_SIZE	(TEXT_SIZE + sizeof(struct control_warnings))
#define LOOK_MS		20

/* Its host, its agent, or only its member: it may not be started. */
static bool is_missing(const struct group_state *state,
		       const struct group_member *member)
{
	return !member->has[PAXOS_A_MEMBER_HEARD] ||
	       member->numbers[PAXOS_A_MEMBER_HEARD] >= KERNEL_SILENT || !member->up ||
	       (state->agent && member->numbers[PAXOS_A_MEMBER_SUSPECTED]);
}

static bool has_fresh_suspect(const struct group_state *state)
{
	for (unsigned int i = 0; i < state->n_members; i++) {
		const struct group_member *member = &state->members[i];

		if (member->numbers[PAXOS_A_MEMBER_SUSPECTED] && member->agent_heard < KERNEL_SILENT)
			return true;
	}
	return false;
}

int status_settle(struct kernel *kernel, struct group_state *state)
{
	for (unsigned int ms = 0; ms < KERNEL_SILENT && has_fresh_suspect(state); ms += LOOK_MS) {
		poll(NULL, 0, LOOK_MS);
		if (view_get(kernel, state->id, state))
			return -1;
	}
	return 0;
}

/* Have members not been heard for a while? @text names them. */
static bool silent_members(const struct group_state *state, char *text)
{
	const struct group_member *member;
	unsigned int i, n = 0;
	size_t at = 0;

	for (i = 0; i < state->n_members && at < TEXT_SIZE; i++) {
		member = &state->members[i];
		if (member->id == state->self || !is_missing(state, member))
			continue;
		at += snprintf(text + at, TEXT_SIZE - at, "%s%u",
			       n++ ? ", " : "not up: member ", member->id);
	}
	return n;
}

static bool stopped_consumer(const struct group_state *state, char *text)
{
	const struct group_consumer *consumer;
	unsigned int i;

	for (i = 0; i < state->n_consumers; i++) {
		consumer = &state->consumers[i];
		if (!consumer->has[PAXOS_A_CONSUMER_STOPPED] &&
		    !consumer->has[PAXOS_A_CONSUMER_STALLED])
			continue;
		snprintf(text, TEXT_SIZE, "%s has %s", consumer->name,
			 consumer->has[PAXOS_A_CONSUMER_STOPPED] ? "stopped" : "stalled");
		return true;
	}
	return false;
}

/* Find the worst problem. False: nothing is wrong. */
static bool is_wrong(const struct group_view *view, char text[TEXT_SIZE])
{
	const struct group_state *state = &view->state;
	unsigned int i;

	if (!standing_is_member(standing_of(state)))
		return *view_agent_reason(view, text);
	if (state->has[PAXOS_A_DIVERGED]) {
		snprintf(text, TEXT_SIZE, "divergence at slot %" PRIu64
			 ": see paxosctl(8), DIVERGENCE", state->diverged);
		return true;
	}
	for (i = 0; i < state->n_members; i++)
		if (state->members[i].has[PAXOS_A_MEMBER_LACKS]) {
			snprintf(text, TEXT_SIZE,
				 "member %u has lost votes, or a copy of it runs: see paxosctl status",
				 state->members[i].id);
			return true;
		}
	if ((!view_disk_is_only_slow(view) && *view_agent_reason(view, text)) ||
	    *view_other_key(state, text) || stopped_consumer(state, text) ||
	    silent_members(state, text))
		return true;
	if (state->state != PAXOS_NL_STATE_RUNNING || !state->leader)
		snprintf(text, TEXT_SIZE, "%s", state->leader ?
			 "this member does not take part" :
			 "no leader is known here");
	else if (state->missing[0])
		snprintf(text, TEXT_SIZE, "no snapshots: '%s' does not have the group open",
			 state->missing);
	else if (state->has[PAXOS_A_UNSAVED])
		snprintf(text, TEXT_SIZE,
			 "the log cannot be trimmed: see the agent's log");
	else if (state->has[PAXOS_A_SPACE_HELD])
		snprintf(text, TEXT_SIZE, "member %" PRIu64
			 " lacks slots that will be deleted from the log",
			 state->numbers[PAXOS_A_SPACE_HELD]);
	else if (view->warnings.health.blocked)
		snprintf(text, TEXT_SIZE, "this host cannot commit");
	else if (view->warnings.silent)
		snprintf(text, TEXT_SIZE,
			 "the agent does not answer: is it stopped?");
	else
		return false;
	return true;
}

static void add_problem(char line[LINE_SIZE], const char *text)
{
	const size_t at = strlen(line);

	snprintf(line + at, LINE_SIZE - at, "%s%s", at ? "; " : "", text);
}

static void add_warnings(char line[LINE_SIZE],
			 const struct control_warnings *list, bool critical)
{
	unsigned int i;

	/*
	 * No user may make the check fail by filling its own quota. Plain traffic lasts
	 * until the end of a rolling upgrade, which may wait for this check after each host.
	 */
	for (i = 0; i < list->n; i++)
		if (list->warnings[i].critical == critical && strcmp(list->warnings[i].kind, "quota") &&
		    strcmp(list->warnings[i].kind, "plain_traffic") &&
		    !warning_is_note(&list->warnings[i]))
			add_problem(line, list->warnings[i].text);
}

/* A warning may last for weeks, so it must not hide any other problem. */
static bool find_problems(const struct group_view *view, char line[LINE_SIZE])
{
	char text[TEXT_SIZE];

	line[0] = '\0';
	add_warnings(line, &view->warnings.list, true);
	if (is_wrong(view, text))
		add_problem(line, text);
	for (unsigned int i = 0; i < view->state.n_members; i++)
		if (view_lost_link(&view->state.members[i], text))
			add_problem(line, text);
	add_warnings(line, &view->warnings.list, false);
	if (!line[0] && warnings_degraded(&view->warnings))
		add_problem(line, warnings_second_host(&view->warnings) ?:
				  "a voter does not count at the moment: see paxosctl top");
	return line[0];
}

static int check_group(const struct group_view *view)
{
	const struct group_state *state = &view->state;
	const bool no_quorum = standing_no_quorum(state);
	char text[LINE_SIZE];
	const bool wrong = find_problems(view, text) || no_quorum;

	if (print_json) {
		json_put_group(state->id);
		json_put_string("check", no_quorum ? "no quorum" :
					 wrong ? "wrong" : "fine");
		json_maybe_string("reason", wrong ? text : NULL);
		warnings_json(&view->warnings);
		json_end();
	} else if (wrong) {
		print("group %u: %s\n", state->id, text);
	} else {
		print("group %u: fine: leader %u, %u of %u up\n",
		      state->id, state->leader, state->up,
		      view_voters(state));
	}
	return no_quorum ? EXIT_NO_QUORUM : wrong ? EXIT_ERROR : EXIT_FINE;
}

int status_check(const struct arguments *arguments, const struct views *views)
{
	int result = EXIT_FINE, one;
	unsigned int i;

	if (!views->n)
		return wrong(arguments, "there is no group in this network namespace: start paxosd");
	for (i = 0; i < views->n; i++) {
		one = check_group(&views->views[i]);
		if (one > result)
			result = one;
	}
	return result;
}
