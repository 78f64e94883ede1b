// SPDX-License-Identifier: GPL-2.0
/* Shows a group repeatedly: members, rates, and how long proposals take. */
#include <curses.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/clock.h"
#include "paxosctl/cli/subcommands.h"
#include "stats.h"
#include "status.h"

#define INTERVAL_MS	1000
#define INTERVAL_MIN_MS	100
#define BAR		40

const struct option_spec top_options[] = {
	OPTION_GROUP,
	{ "interval", 'i', "TIME", "time between samples: 100ms or more (1s)" },
	{ "count", 'n', "N", "print N samples as text, then exit" },
	OPTION_END
};

/* A group at a moment. @at: monotonic time in ns */
struct top_sample {
	uint64_t at;
	struct group_view view;
	struct stats_view stats;
};

static int look(struct kernel *kernel, uint32_t group,
		struct top_sample *sample)
{
	sample->at = clock_ns(CLOCK_MONOTONIC);
	if (view_get(kernel, group, &sample->view.state) ||
	    stats_get(kernel, group, &sample->stats))
		return -1;
	warnings_get(group, WARNINGS_GLANCE, &sample->view.warnings);
	progress_get(group, &sample->view.warnings, &sample->view.progress);
	return 0;
}

/* How much the counter grew per second since @before; 0 if it was reset. */
static double rate(const struct top_sample *before,
		   const struct top_sample *now, enum stats_count which)
{
	const uint64_t then = before->stats.counts[which];
	const uint64_t count = now->stats.counts[which];

	if (count <= then || now->at <= before->at)
		return 0;
	return (count - then) * 1e9 / (now->at - before->at);
}

static const struct {
	enum stats_count which;
	const char *words;	/* after the number per second */
	const char *key;
} rates[] = {
	{ STATS_CHOSEN, "slots chosen", "slots_chosen" },
	{ STATS_DELIVERED, "values delivered", "values_delivered" },
	{ STATS_PROPOSALS, "proposals here", "proposals" },
	{ STATS_RECORDS, "records", "records" },
	{ STATS_MESSAGES_IN, "messages in", "messages_in" },
	{ STATS_MESSAGES_OUT, "out", "messages_out" },
	{ STATS_BYTES_IN, "bytes in", "bytes_in" },
	{ STATS_BYTES_OUT, "out", "bytes_out" },
	{ STATS_DROPS, "dropped", "dropped" },
	{ STATS_RETRANSMITS, "resent", "retransmits" },
};
#define RATES (sizeof(rates) / sizeof(rates[0]))

static void print_rates(const struct top_sample *before,
			const struct top_sample *now)
{
	unsigned int i;

	for (i = 0; i < RATES; i++)
		print("%s%.0f %s", !i ? "  per second: " : i == 4 ?
		      ",\n              " : ", ",
		      rate(before, now, rates[i].which), rates[i].words);
	print("\n");
}

static void print_vitals(const struct control_health *health)
{
	struct table table = { .columns = 4, .right = 1 << 0 | 1 << 2 | 1 << 3 };
	char text[DURATION_SIZE];

	if (!health->n_members)
		return;
	table_titles(&table, "MEMBER|WORKS|SYNC|LOSS");
	for (unsigned int i = 0; i < health->n_members; i++) {
		const struct control_vitals *member = &health->members[i];

		table_cell(&table, "%u", member->id);
		table_cell(&table, "%s", member->able ? "yes" : "no");
		table_cell(&table, "%s",
			   member->disk ? print_duration(text, 1000ULL * member->disk) : "-");
		table_cell(&table, "%u %%", member->loss);
	}
	table_print(&table, "  ");
}

/* How many proposals since @first were in bucket @i. */
static uint64_t bucket(const struct top_sample *first,
		       const struct top_sample *now, unsigned int i)
{
	const uint64_t then = first->stats.latencies[i];
	const uint64_t count = now->stats.latencies[i];

	return count > then ? count - then : 0;
}

static void print_latencies(const struct top_sample *first,
			    const struct top_sample *now)
{
	char bound[DURATION_SIZE];
	unsigned int i, low = PAXOS_NL_LATENCIES, high = 0;
	uint64_t most = 0, count;

	for (i = 0; i < PAXOS_NL_LATENCIES; i++) {
		count = bucket(first, now, i);
		if (!count)
			continue;
		if (low > i)
			low = i;
		high = i;
		if (most < count)
			most = count;
	}
	if (!most) {
		print("  no proposal of this host was chosen meanwhile\n");
		return;
	}
	print("  proposals of this host, by how long they took:\n");
	for (i = low; i <= high; i++) {
		const bool last = i == PAXOS_NL_LATENCIES - 1;

		count = bucket(first, now, i);
		print_duration(bound, 1000ULL << (last ? i - 1 : i));
		print("  %s %9s %9" PRIu64 " %.*s\n", last ? "over " : "under",
		      bound, count, (int)((count * BAR + most - 1) / most),
		      "########################################");
	}
}

static void print_look_json(const struct top_sample *first,
			    const struct top_sample *before,
			    const struct top_sample *now)
{
	unsigned int i;

	json_put_group(now->view.state.id);
	json_number("interval_ms", (now->at - before->at) / 1000000);
	json_put_object("per_second");
	for (i = 0; i < RATES; i++)
		json_decimal(rates[i].key, rate(before, now, rates[i].which));
	json_end();
	/* Entry i: less than 2^i us. */
	json_put_array("latencies");
	for (i = 0; i < PAXOS_NL_LATENCIES; i++)
		json_number(NULL, bucket(first, now, i));
	json_end();
	json_put_array("groups");
	status_print_json(&now->view);
	json_end();
	json_end();
}

/* What a screen shows: the status, the rates since @before, and the latencies since @first. */
static void top_print(const struct top_sample *first, const struct top_sample *before,
		      const struct top_sample *now)
{
	if (print_json) {
		print_look_json(first, before, now);
		return;
	}
	status_print(&now->view);
	print_vitals(&now->view.warnings.health);
	print_rates(before, now);
	print_latencies(first, now);
}

/* Draw the same text, as much as fits. Returns -1: out of memory. */
static int draw(const struct top_sample *first, const struct top_sample *before,
		const struct top_sample *now)
{
	FILE *to = print_to;
	char *text = NULL, *line, *next;
	size_t size;
	int row = 0;

	print_to = open_memstream(&text, &size);
	if (print_to) {
		top_print(first, before, now);
		fclose(print_to);
	}
	print_to = to;
	if (!text)
		return -1;
	erase();
	for (line = text; *line && row < LINES - 1; line = next) {
		next = line + strcspn(line, "\n");
		if (*next)
			*next++ = '\0';
		if (!row)
			attron(A_BOLD);
		else if (!strncmp(line, "  waits: ", 9) ||
			 !strncmp(line, "  critical: ", 12))
			attron(A_REVERSE);
		mvaddnstr(row++, 0, line, COLS);
		attrset(A_NORMAL);
	}
	mvaddnstr(LINES - 1, 0, "q quits", COLS);
	refresh();
	free(text);
	return 0;
}

struct top {
	const struct arguments *arguments;
	struct kernel *kernel;
	uint32_t group;
	uint32_t interval;
	uint64_t count;
	struct top_sample first, before, now;
};

/* Print @count samples as text, the first after one interval. */
static int print_looks(struct top *top)
{
	const struct timespec interval = {
		.tv_sec = top->interval / 1000,
		.tv_nsec = top->interval % 1000 * 1000000L,
	};

	while (top->count--) {
		nanosleep(&interval, NULL);
		top->before = top->now;
		if (look(top->kernel, top->group, &top->now))
			return -1;
		top_print(&top->first, &top->before, &top->now);
		if (print_flush())
			return 0;
		if (top->count && !print_json)
			print("\n");
	}
	return 0;
}

/* Use the whole terminal, until q is typed. */
static int show_looks(struct top *top)
{
	uint64_t due = clock_ns(CLOCK_MONOTONIC), now;
	int result = 0, key;

	for (;;) {
		now = clock_ns(CLOCK_MONOTONIC);
		if (now >= due) {
			top->before = top->now;
			result = look(top->kernel, top->group, &top->now);
			due = now + top->interval * 1000000ULL;
		}
		if (result || draw(&top->first, &top->before, &top->now))
			break;
		now = clock_ns(CLOCK_MONOTONIC);
		timeout(due > now ? (int)((due - now) / 1000000) + 1 : 0);
		key = getch();
		if (key == 'q' || key == 'Q' || key == 3)
			break;
	}
	return result;
}

static int on_terminal(struct top *top)
{
	SCREEN *screen = newterm(NULL, stdout, stdin);
	int result;

	if (!screen)
		return wrong(top->arguments,
			     "unknown terminal (TERM=%s): set TERM, or print text with -n",
			     getenv("TERM") ? getenv("TERM") : "");
	raw();
	noecho();
	curs_set(0);
	result = show_looks(top);
	endwin();
	delscreen(screen);
	return result;
}

int run_top(const struct arguments *arguments)
{
	static struct top top;
	bool terminal;
	int result;

	top.arguments = arguments;
	top.interval = INTERVAL_MS;
	if (argument_time(arguments, "interval", INTERVAL_MIN_MS, &top.interval) ||
	    argument_number(arguments, "count", 1, UINT32_MAX, &top.count))
		return EXIT_ERROR;
	terminal = !top.count && !print_json && isatty(STDIN_FILENO) &&
		   isatty(STDOUT_FILENO);
	if (!top.count)
		top.count = 1;
	top.kernel = view_open(arguments, &top.group);
	if (!top.kernel)
		return EXIT_ERROR;
	result = look(top.kernel, top.group, &top.first);
	top.now = top.first;
	if (!result)
		result = terminal ? on_terminal(&top) : print_looks(&top);
	if (result < 0)
		result = view_complain(arguments, top.kernel, top.group);
	else if (!result && standing_no_quorum(&top.now.view.state))
		result = EXIT_NO_QUORUM;
	kernel_close(top.kernel);
	return result;
}
