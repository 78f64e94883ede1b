/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_MEMBERS_H
#define _SYSTEM_MEMBERS_H

/* For scenarios in which members lose their state, move, come and go. */

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include "scenario.h"

/* Run a command until it succeeds. */
#define INSIST(host, ...) insist(NULL, NODE(host), __VA_ARGS__)
/* After the statement, the journal of @host has, or gets, a new line that matches @pattern. */
#define LOGS(host, pattern, statement) do {			\
	const unsigned int before_ = logged(host, pattern);	\
								\
	statement;						\
	UNTIL(logged(host, pattern) > before_);			\
} while (0)

struct load {
	unsigned int host;
	bool ending;
};

/* Like ends_with(), for the glob *@pattern*. */
static inline bool says(const struct process *process, int code, const char *pattern)
{
	char whole[200];

	snprintf(whole, sizeof(whole), "*%s*", pattern);
	return process->status == code &&
	       (!fnmatch(whole, process->err.text, 0) || !fnmatch(whole, process->out.text, 0));
}

/* What follows the first "@name": in @json. */
static inline const char *json_after(const char *json, const char *name)
{
	char key[64];

	snprintf(key, sizeof(key), "\"%s\":", name);
	json = strstr(json, key);
	CHECK(json);
	return json + strlen(key);
}

static inline uint64_t json_number_of(const struct process *process, const char *name)
{
	CHECK(!process->status);
	return strtoull(json_after(process->out.text, name), NULL, 10);
}

/* A number that the status of @host has for member @id. */
static inline uint64_t member_state(unsigned int host, unsigned int id, const char *name)
{
	const char *json = look(NODE(host), "paxosctl -j status 1")->out.text;
	char key[32];

	snprintf(key, sizeof(key), "{\"member\":%u,", id);
	json = strstr(json, key);
	CHECK(json);
	return strtoull(json_after(json, name), NULL, 10);
}

/* The last record of member @id that the file "heard" of @host knows. */
static inline uint64_t noted_of(unsigned int host, unsigned int id)
{
	const struct inode *heard = tree_find(&hosts[host], STATE "/heard");
	uint64_t lsn = 0;

	if (heard)
		inode_read(heard, &lsn, sizeof(lsn), 16 + 8 * id);
	return lsn;
}

/* How many datagrams @host has dropped for @reason, in a group or outside. */
static inline uint64_t dropped(unsigned int host, const char *reason)
{
	const char *json = look(NODE(host), "paxosctl -j stats")->out.text, *at;
	uint64_t sum = 0;
	char key[32];

	snprintf(key, sizeof(key), "\"%s\":", reason);
	for (; (json = strstr(json, "\"drops\":{")); json++)
		if ((at = strstr(json, key)) && at < strchr(json, '}'))
			sum += strtoull(at + strlen(key), NULL, 10);
	return sum;
}

static inline bool has_key(unsigned int host, const char *key, const char *value)
{
	char line[128];

	snprintf(line, sizeof(line), "%s  %s\n", key, value);
	return !strcmp(look(NODE(host), "paxosctl kv get %s", key)->out.text, line);
}

static inline bool says_fine(unsigned int host)
{
	return !look(NODE(host), "paxosctl status --check")->status;
}

static inline bool votes_among(unsigned int host, unsigned int voters)
{
	return state(host, "voters") == voters && is(host, "wait", "none");
}

/* Does @host know a member at 10.77.0.@last? */
static inline bool knows_address(unsigned int host, unsigned int last)
{
	char pattern[32];

	snprintf(pattern, sizeof(pattern), " 10.77.0.%u:7400 ", last);
	return shows(host, pattern);
}

/* Both its kernel and its agent. */
static inline bool hears_member(unsigned int host, unsigned int id)
{
	char pattern[64];

	snprintf(pattern, sizeof(pattern), "  %u  10.77.* up * up ", id);
	return shows(host, pattern);
}

static inline void set_address(unsigned int host, unsigned int last)
{
	narrate("host%u gets the address 10.77.0.%u", host, last);
	host_set_address(&hosts[host], htonl(10 << 24 | 77 << 16 | last));
}

/* In the file of @host, 10.77.0.@from becomes 10.77.0.@to. */
static inline void edit_address(unsigned int host, unsigned int from, unsigned int to)
{
	char *text = tree_read(&hosts[host], CONFIG), *at, old[32], edited[4096];

	snprintf(old, sizeof(old), "10.77.0.%u:", from);
	at = strstr(text, old);
	CHECK(at);
	snprintf(edited, sizeof(edited), "%.*s10.77.0.%u:%s", (int)(at - text), text, to, at + strlen(old));
	config_write(NODE(host), edited);
	free(text);
}

static inline void campaign(unsigned int host)
{
	INSIST(host, "paxosctl campaign --wait -t 2s");
}

/* A power cut, after which its agent does not start. */
static inline void boot_without_agent(unsigned int host)
{
	NODE(host)->enabled = false;
	power_off(host);
	node_switch_on(NODE(host));
}

static inline void start_agent(unsigned int host)
{
	node_switch_on(NODE(host));
	service_start(NODE(host));
	UNTIL(is(host, "state", "running") && state(host, "agent"));
}

/* Host 1 leads, and nobody else unless the scenario says so. */
static inline void found_without_elections(unsigned int count)
{
	struct node *node;

	found(count, "");
	for_each_member(node) {
		service_stop(node);
		config_set(node, "Election", "no");
	}
	for_each_member(node)
		start_agent(NUMBER(node));
	campaign(1);
	for_each_member(node)
		UNTIL(votes_among(NUMBER(node), count) && state(NUMBER(node), "leader") == 1);
}

static inline void journal_only(struct process *agent, const char *line)
{
	const struct node *node = agent->owner;

	(void)ON_HOST(NULL, fprintf(node->journal, "%s\n", line));
}

/* Its present agent may report a divergence, or anything else. */
static inline void allow_divergence(unsigned int host)
{
	NODE(host)->wounded = true;
	NODE(host)->agent->heard = journal_only;
}

static inline void kill_agent(unsigned int host)
{
	struct process *agent = NODE(host)->agent;

	NODE(host)->active = false;
	process_signal(agent, SIGKILL);
	CHECK(process_wait(agent, PATIENCE));
	UNTIL(!NODE(host)->agent);
}

/* Its agent starts, and exits with 3 after a line that matches @pattern. */
static inline void agent_refuses(unsigned int host, const char *pattern)
{
	NODE(host)->wounded = true;
	LOGS(host, pattern, node_switch_on(NODE(host)); service_start(NODE(host)));
	UNTIL(NODE(host)->refused);
}

static inline void lose_state(unsigned int host)
{
	NODE(host)->wounded = true;
	boot_without_agent(host);
	node_wipe(NODE(host));
}

/* With the file of host 1, and all present members. It does not ask for a vote. */
static inline void set_up_learner(unsigned int host, unsigned int id)
{
	node_switch_on(NODE(host));
	NODE(host)->role = VOTER;
	NODE(host)->id = id;
	config_derive(NODE(host), NODE(1));
	config_set_own(NODE(host), "Role", "learner");
	node_set_up(&calm, NODE(host));
}

static inline void load_run(void *context)
{
	struct load *load = context;

	for (; !load->ending; task_sleep(30 * MILLISECOND))
		fill(load->host, 4, 100);
	load->host = 0;
}

/* @load->host keeps proposing values, all of which must be chosen. */
static inline void load_begin(struct load *load)
{
	task_start(NULL, load_run, load);
}

/* It goes on until something more is chosen. */
static inline void load_end(struct load *load)
{
	const uint64_t commit = state(load->host, "commit");

	UNTIL(state(load->host, "commit") > commit);
	load->ending = true;
	UNTIL(!load->host);
}

/* All members that are on have the same log, with each acknowledged value in its slot. */
static inline void check_same_logs(void)
{
	struct node *node, *first = NULL;

	for_each_member(node) {
		if (node->off)
			continue;
		first = first ?: node;
		CHECK(check_log(NUMBER(node)) == 1);
		UNTIL(!strcmp(look(node, "paxosctl log")->out.text, look(first, "paxosctl log")->out.text));
	}
}

/* With their values and revisions. */
static inline const char *all_keys(struct node *node)
{
	return insist(NULL, node, "paxosctl -j kv get --prefix ")->out.text;
}

/*
 * A procedure can leave damage that only the next start shows. So the members reboot in turn.
 * All commit after each reboot. In the end each has every key, and every value since its first slot,
 * and none has given up its state.
 */
static inline void check_reboots(void)
{
	struct node *node, *other;
	const char *keys, *values, *line;

	for (node = nodes; node->role == SPARE;)
		node++;
	insist(NULL, node, "paxosctl kv put before-the-reboots x");
	keys = all_keys(node);
	CHECK(strstr(keys, "before-the-reboots"));
	values = insist(NULL, node, "paxosctl log --values")->out.text;
	for_each_member(node) {
		node_reboot(node);
		if (config_get(node, "Election"))
			campaign(NUMBER(node));
		for_each_member(other)
			insist(NULL, other, "paxosctl health -t 2s");
	}
	for_each_member(node) {
		const uint64_t first = state(NUMBER(node), "first");

		CHECK(!node->started_over && !strcmp(all_keys(node), keys));
		for (line = values; *line && strtoull(line, NULL, 10) < first;)
			line = strchr(line, '\n') + 1;
		CHECK(strstr(insist(NULL, node, "paxosctl log --values")->out.text, line));
		UNTIL(is(NUMBER(node), "wait", "none"));
	}
}

#endif
