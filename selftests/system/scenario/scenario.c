// SPDX-License-Identifier: GPL-2.0
#include <fnmatch.h>
#include <stdlib.h>
#include "scenario.h"

#define SLOTS_MAX	(1 << 16)
#define NAME		"  value-"

struct step calm;
static struct output journals[HOSTS_MAX + 1];
/* By slot: the number in the name of the value that was acknowledged there. */
static unsigned int acknowledged[SLOTS_MAX];
static uint64_t highest;

bool ends_with(const struct process *process, int code, const char *words)
{
	return process->ended && process->status == code &&
	       (strstr(process->err.text, words) || strstr(process->out.text, words));
}

void found(unsigned int count, const char *lines)
{
	unsigned int host;

	for (host = 1; host <= HOSTS_MAX; host++)
		NODE(host)->journal = open_memstream(&journals[host].text, &journals[host].length);
	settings.founders = count;
	settings.sizes = lines;
	cluster_found(&calm);
	check_fine();
	lead(1);
}

void join(unsigned int host)
{
	struct node *node = NODE(host);

	node_switch_on(node);
	node->role = VOTER;
	node_set_up_new(&calm, node);
}

void lead(unsigned int host)
{
	insist(NULL, NODE(host), "paxosctl transfer --to %u", NODE(host)->id);
}

void power_off(unsigned int host)
{
	node_switch_off(NODE(host));
}

void power_on(unsigned int host)
{
	node_switch_on(NODE(host));
	UNTIL(NODE(host)->agent && NODE(host)->agent->ready);
}

void cut(unsigned int a, unsigned int b, enum traffic traffic)
{
	narrate("the link between host%u and host%u %s", a, b, traffic ? "fails" : "is repaired");
	network.blocked[a][b] = traffic;
	network.blocked[b][a] = traffic;
}

/* "" if the host has no group. */
static const char *field(unsigned int host, const char *name)
{
	const char *json = look(NODE(host), "paxosctl -j status 1")->out.text, *at;
	char key[64];

	snprintf(key, sizeof(key), "\"%s\":", name);
	at = strstr(json, key);
	if (!at && strstr(json, "\"commit\":"))
		fail("the status has no field %s", name);
	return at ? at + strlen(key) + (at[strlen(key)] == '"') : "";
}

uint64_t state(unsigned int host, const char *name)
{
	char *end;
	const uint64_t number = strtoull(field(host, name), &end, 10);

	/* A ballot is "round.member". */
	return *end == '.' ? number << 8 | atoi(end + 1) : number;
}

bool is(unsigned int host, const char *name, const char *value)
{
	const char *text = field(host, name);

	return !strncmp(text, value, strlen(value)) && text[strlen(value)] == '"';
}

static unsigned int lines_matching(const char *text, const char *pattern)
{
	char *copy = strdup(text), *rest = copy, whole[200];
	unsigned int n = 0;

	snprintf(whole, sizeof(whole), "*%s*", pattern);
	while (rest)
		n += !fnmatch(whole, strsep(&rest, "\n"), 0);
	free(copy);
	return n;
}

bool shows(unsigned int host, const char *pattern)
{
	return lines_matching(look(NODE(host), "paxosctl status")->out.text, pattern);
}

unsigned int logged(unsigned int host, const char *pattern)
{
	fflush(NODE(host)->journal);
	return lines_matching(journals[host].text, pattern);
}

struct process *fill_start(unsigned int host, unsigned int count, unsigned int size)
{
	char command[64];

	snprintf(command, sizeof(command), "client propose %u %u", count, size);
	narrate("host%u# %s &", host, command);
	return command_start(NODE(host), command);
}

/* Consume a line of *@text. Returns its slot, or 0 at the end. */
static uint64_t line_take(char **text, unsigned int *number)
{
	const uint64_t slot = strtoull(*text, text, 10);

	CHECK(slot < SLOTS_MAX);
	*number = strncmp(*text, NAME, strlen(NAME)) ? 0 : atoi(*text + strlen(NAME));
	*text = strchrnul(*text, '\n');
	return slot;
}

void fill_end(struct process *process)
{
	unsigned int number;
	uint64_t slot;
	char *text;

	CHECK(process_wait(process, PATIENCE) && !process->status);
	for (text = process->out.text; (slot = line_take(&text, &number));) {
		CHECK(number && !acknowledged[slot]);
		acknowledged[slot] = number;
		highest = slot > highest ? slot : highest;
	}
}

void fill(unsigned int host, unsigned int count, unsigned int size)
{
	fill_end(fill_start(host, count, size));
}

uint64_t check_log(unsigned int host)
{
	uint64_t slot, first, last = 0;
	unsigned int number;
	char *text;

	UNTIL(state(host, "commit") >= highest && is(host, "wait", "none"));
	text = look(NODE(host), "paxosctl log")->out.text;
	first = strtoull(text, NULL, 10);
	for (; (slot = line_take(&text, &number)); last = slot)
		CHECK((!last || slot == last + 1) && number == acknowledged[slot]);
	CHECK(last && last >= highest);
	return first;
}

void check_logs(void)
{
	const struct node *node;

	for_each_member(node)
		check_log(NUMBER(node));
}
