// SPDX-License-Identifier: GPL-2.0
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "admin.h"

enum verbosity verbosity;
struct report *report;

static void print_line(const struct host *host, const char *format, va_list args)
{
	printf("# %8.3f ", (double)world_now / SECOND);
	if (host)
		printf("    host%u: ", host->number);
	vprintf(format, args);
	putchar('\n');
	fflush(stdout);
}

void narrate(const char *format, ...)
{
	va_list args;

	if (verbosity < COMMANDS)
		return;
	va_start(args, format);
	print_line(NULL, format, args);
	va_end(args);
}

void journal(const char *format, ...)
{
	va_list args;

	if (verbosity < EVERYTHING)
		return;
	va_start(args, format);
	print_line(this_host, format, args);
	va_end(args);
}

static void print_statuses(void)
{
	const char *line;
	struct node *node;

	for_each_member(node) {
		if (!node->host->kernel || node->host->paused_until > world_now)
			continue;
		narrate("host%u# paxosctl status", NUMBER(node));
		for (line = look(node, "paxosctl status")->out.text; *line; line = strchr(line, '\n') + 1)
			printf("#          %.*s\n", (int)strcspn(line, "\n"), line);
	}
	fflush(stdout);
}

void fail(const char *format, ...)
{
	va_list args;

	if (report->rule)
		_exit(1);
	va_start(args, format);
	vsnprintf(report->failure, sizeof(report->failure), format, args);
	va_end(args);
	report->rule = format;
	report->duration = world_now;
	narrate("FAILED: %s", report->failure);
	/* Only the administrator can go on after that. */
	if (verbosity && this_task && !this_host)
		print_statuses();
	_exit(1);
}
