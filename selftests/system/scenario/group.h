/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_SCENARIO_GROUP_H
#define _SYSTEM_SCENARIO_GROUP_H

/* For scenarios that choose the leader, kill agents, or propose values that may not be chosen. */

#include <stdarg.h>
#include "answers.h"

/* It stays dead until agent_revive(). */
static inline void agent_kill(unsigned int host)
{
	narrate("the agent of host%u is killed", host);
	NODE(host)->active = false;
	process_signal(NODE(host)->agent, SIGKILL);
	UNTIL(!NODE(host)->agent);
}

static inline void agent_revive(unsigned int host)
{
	service_start(NODE(host));
	UNTIL(NODE(host)->agent && NODE(host)->agent->ready);
}

static inline void campaign(unsigned int host)
{
	insist(NULL, NODE(host), "paxosctl campaign --wait -t 2s");
}

/* Like found(), but from then on only campaign() changes the leader. */
static inline void found_without_elections(unsigned int count, const char *lines)
{
	found(count, lines);
	for (unsigned int host = 1; host <= count; host++) {
		config_set(NODE(host), "Election", "no");
		agent_kill(host);
		agent_revive(host);
	}
	campaign(1);
	for (unsigned int host = 1; host <= count; host++)
		insist(NULL, NODE(host), "paxosctl status --check");
}

/* The one of these hosts that leads, has a quorum, and is followed by all of them; or 0. */
static inline unsigned int leader_among(unsigned int first, unsigned int last)
{
	const unsigned int leader = state(first, "leader");

	if (leader < first || leader > last || !is(leader, "phase", "leader") || !is(leader, "wait", "none"))
		return 0;
	while (first <= last)
		if (state(first++, "leader") != leader)
			return 0;
	return leader;
}

static inline unsigned int await_leader(unsigned int first, unsigned int last)
{
	unsigned int leader;

	UNTIL((leader = leader_among(first, last)));
	return leader;
}

static inline unsigned int campaigns(unsigned int count)
{
	return count ? logged(count, " campaigns") + campaigns(count - 1) : 0;
}

/* Have these hosts the same commit, and nothing open after it? */
static inline bool are_even(unsigned int first, unsigned int last)
{
	const uint64_t commit = state(first, "commit");

	for (; first <= last; first++) {
		const char *status = STATUS(first);

		if (number_of(status, "commit") != commit || number_of(status, "slot") != commit)
			return false;
	}
	return true;
}

/* Hosts 1 to @last hold the same log, from slot 1 on and without a gap. Returns it. */
static inline const char *same_logs(unsigned int last)
{
	const char *log, *line;
	uint64_t slot = 0;

	UNTIL(are_even(1, last));
	log = OUTPUT(1, "paxosctl log");
	for (line = log; *line; line = strchr(line, '\n') + 1)
		CHECK(strtoull(line, NULL, 10) == ++slot);
	CHECK(slot);
	while (last > 1)
		CHECK(!strcmp(OUTPUT(last--, "paxosctl log"), log));
	return log;
}

/* @words are those of "client offer". */
PRINTF(2) static inline struct process *offer(unsigned int host, const char *words, ...)
{
	char command[100] = "client offer ";
	va_list args;

	va_start(args, words);
	vsnprintf(command + strlen(command), sizeof(command) - strlen(command), words, args);
	va_end(args);
	narrate("host%u# %s &", host, command);
	return command_start(NODE(host), command);
}

static inline void offer_stop(struct process *offer)
{
	process_signal(offer, SIGKILL);
	CHECK(process_wait(offer, PATIENCE));
}

static inline void all_chosen(struct process *offer, unsigned int count)
{
	CHECK(process_wait(offer, PATIENCE) && !offer->status);
	CHECK(count_lines(offer->out.text, "chosen *") == count);
}

static inline void await_commit(unsigned int host)
{
	const uint64_t commit = state(host, "commit");

	UNTIL(state(host, "commit") > commit);
}

/* What was called chosen is in @log, in that slot. What was refused is not, and nothing is twice. */
static inline void check_outcomes(const struct process *offer, const char *log)
{
	char outcome[16], name[64], tail[70];
	const char *line, *at;
	unsigned int slot;

	CHECK(offer->out.length);
	for (line = offer->out.text; *line; line = strchr(line, '\n') + 1) {
		CHECK(sscanf(line, "%15s %u %63s", outcome, &slot, name) == 3);
		snprintf(tail, sizeof(tail), "  %s\n", name);
		at = strstr(log, tail);
		CHECK(!at || (strcmp(outcome, "refused") && !strstr(at + 1, tail)));
		if (strcmp(outcome, "chosen"))
			continue;
		CHECK(at);
		while (at > log && at[-1] != '\n')
			at--;
		CHECK(strtoul(at, NULL, 10) == slot);
	}
}

/* Every member reboots in turn. All commit after each reboot, and keep all keys and values. */
static inline void check_reboots(void)
{
	static const char list[] = "paxosctl kv get --prefix ";
	const char *keys, *values, *after;
	struct node *node, *other;

	insist(NULL, nodes, "paxosctl kv put before-the-reboots x");
	keys = insist(NULL, nodes, list)->out.text;
	values = OUTPUT(1, "paxosctl log --values");
	CHECK(strstr(keys, "before-the-reboots"));
	for_each_member(node) {
		node_reboot(node);
		for_each_member(other)
			insist(NULL, other, "paxosctl health -t 2s");
	}
	for_each_member(node) {
		CHECK(!strcmp(insist(NULL, node, list)->out.text, keys));
		after = OUTPUT(NUMBER(node), "paxosctl log --values");
		/* One of the two may have lost more of its oldest slots. */
		CHECK(strstr(values, after) || strstr(after, values));
		CHECK(strlen(after) >= strlen(values) ||
		      state(NUMBER(node), "first") > strtoull(values, NULL, 10));
		UNTIL(is(NUMBER(node), "wait", "none"));
	}
}

#endif
