// SPDX-License-Identifier: GPL-2.0
#include <glob.h>
#include <poll.h>
#include <unistd.h>
#include "../../genl.h"
#include "consul_call.h"
#include "consul_query.h"
#include "loopback.h"

/* A query has missed a change once so many reads have shown it, for CONSUL_TIMEOUT_MS. */
#define READS_MOST	15

static struct {
	const char *home;
	glob_t hosts;
	FILE *trace;
	char key[32], path[48];		/* @path asks for the key, or for its folder */
	int fd;				/* of the query that blocks, or -1 */
	json_int_t index, modified;	/* of its last answer, and of the key in that */
	unsigned int process, reads;	/* @reads have shown something else ... */
	int64_t since;			/* ... from then on */
	struct consul_answer answer;
} query;

static void start_afresh(void)
{
	snprintf(query.path, sizeof(query.path), "q%u/%s", query.process,
		 random() % 2 ? "key?consistent" : "?recurse");
	query.fd = -1;
	query.index = 0;
}

void consul_query_begin(unsigned int process)
{
	const char *trace = getenv("TRACE");

	query.home = getenv("HOME_HOST");
	query.trace = trace ? fopen(trace, "w") : NULL;
	if (!query.home || !query.trace || glob("/run/netns/paxos-[0-9]*", 0, NULL, &query.hosts))
		genl_fail("needs hosts, $HOME_HOST, and a file in $TRACE");
	query.process = process;
	snprintf(query.key, sizeof(query.key), "q%u/key", process);
	start_afresh();
}

/* How the last answer differs from what the queries have shown; NULL: not at all. */
static const char *difference(void)
{
	const json_int_t modified = consul_entry(&query.answer, 0).modified;

	if (modified == query.modified)
		return NULL;
	if (!modified)
		return "deletion";
	return query.modified ? "update" : "creation";
}

static void ask(void)
{
	query.fd = consul_send("GET", "", "kv/%s&index=%lld&wait=10m", query.path, query.index);
	query.reads = 0;
}

static void take_answer(void)
{
	const enum end end = consul_receive(query.fd, &query.answer);

	query.fd = -1;
	if (end != CHOSEN) {
		fputs("fails\n", query.trace);
		return;
	}
	if (query.index && difference())
		fprintf(query.trace, "sees %s %s %lld %lld\n", difference(), query.path,
			query.index, query.answer.index);
	query.index = query.answer.index;
	query.modified = consul_entry(&query.answer, 0).modified;
	if (!(random() % 8))
		start_afresh();
}

static void change(const char *value)
{
	if (random() % 2)
		loopback_enter(query.hosts.gl_pathv[random() % query.hosts.gl_pathc]);
	if (query.modified && random() % 2)
		consul_call(&query.answer, "DELETE", "", "kv/%s%s", query.key,
			    random() % 2 ? "?recurse" : "");
	else
		consul_call(&query.answer, "PUT", value, "kv/%s", query.key);
	loopback_enter(query.home);
}

static bool is_answered(void)
{
	return poll(&(struct pollfd){ .fd = query.fd, .events = POLLIN }, 1, 0) > 0;
}

static void note_delay(void)
{
	if (!query.reads++)
		query.since = now_ns();
	if (query.reads < READS_MOST || now_ns() < query.since + CONSUL_TIMEOUT_MS * MS)
		return;
	fprintf(query.trace, "misses %s %s %lld\n", difference(), query.path, query.index);
	close(query.fd);
	start_afresh();
}

void consul_query_step(const char *value)
{
	if (is_answered())
		take_answer();
	/* Some changes come between two queries. */
	if (query.fd < 0 && random() % 4)
		ask();
	if (!query.index || consul_call(&query.answer, "GET", "", "kv/%s", query.key) != CHOSEN)
		return;
	if (!difference())
		change(value);
	else if (query.fd >= 0 && !is_answered())
		note_delay();
}
