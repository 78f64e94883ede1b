// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include "admin.h"
#include "machine/disk.h"

#define WORDS_MAX 16
#define FORMAT(text, format) do {			\
	va_list args;					\
							\
	va_start(args, format);				\
	vsnprintf(text, sizeof(text), format, args);	\
	va_end(args);					\
} while (0)

bool patience_left(struct patience *patience)
{
	if (!patience->pause)
		*patience = (struct patience){ world_now, 50 * MILLISECOND };
	task_sleep(patience->pause);
	patience->pause += patience->pause < 2 * SECOND ? patience->pause / 2 : 0;
	return world_now - patience->since < PATIENCE ||
	       (life_calm() < PATIENCE && world_now - patience->since < 10 * PATIENCE);
}

bool process_wait(struct process *process, uint64_t patience)
{
	const uint64_t deadline = patience == FOREVER ? FOREVER : world_now + patience;

	while (!process->ended && world_now < deadline) {
		task_watch(&process->changed);
		task_block(deadline);
	}
	return process->ended;
}

const char *last_line(const struct process *process)
{
	static char line[500];
	const struct output *output = process->err.length ? &process->err : &process->out;
	size_t end = output->length, start;

	while (end && output->text[end - 1] == '\n')
		end--;
	for (start = end; start && output->text[start - 1] != '\n';)
		start--;
	snprintf(line, sizeof(line), "%.*s", (int)(end - start), output->text + start);
	return line;
}

static void command_says(struct process *process, const char *line)
{
	paths_hear(line);
	holders_hear(process, line);
}

struct process *command_launch(struct host *host, const char *command)
{
	char *text = strdupa(command);
	const char *words[WORDS_MAX] = { 0 };
	struct process *process;
	unsigned int n = 0;

	while (text && n < WORDS_MAX - 1)
		words[n++] = strsep(&text, " ");
	process = process_start(host, words);
	process->heard = command_says;
	return process;
}

struct process *command_start(struct node *node, const char *command)
{
	node_await_power(node);
	return command_launch(node->host, command);
}

static void command_await(struct node *node, struct process *process, const char *command)
{
	while (!process_wait(process, PATIENCE))
		if (life_calm() >= PATIENCE)
			fail("host%u: %s hangs", NUMBER(node), command);
}

static void command_interrupt(struct step *step, struct node *node, struct process *process)
{
	struct disk *disk = node->host->disk;

	if (pick(step, 2) && !disk->cut_in) {
		disk->cut_in = 1 + pick(step, 12);
		disk->cut_at_names = pick(step, 2);
		process_wait(process, 10 * SECOND);
		disk->cut_in = 0;
	} else if (!process_wait(process, pick_time(step, 4 * SECOND) / 8)) {
		process_signal(process, SIGKILL);
	}
}

static const struct process *command_run(struct step *step, struct node *node, const char *command)
{
	struct process *process = command_start(node, command);

	narrate("host%u# %s", NUMBER(node), command);
	if (step && step->interrupted && !pick(step, 3))
		command_interrupt(step, node, process);
	command_await(node, process, command);
	if (process->status > 128) {
		narrate("    it is cut short by %s", process->status == 128 + SIGPWR ? "a power cut" : "kill");
		reached("a command is interrupted");
	} else if (process->status || verbosity == EVERYTHING) {
		narrate("    status %d on host%u: %s", process->status, NUMBER(node), last_line(process));
	}
	return process;
}

const struct process *run(struct step *step, struct node *node, const char *format, ...)
{
	char command[400];

	FORMAT(command, format);
	return command_run(step, node, command);
}

const struct process *look(struct node *node, const char *format, ...)
{
	struct process *process;
	char command[400];

	FORMAT(command, format);
	process = command_start(node, command);
	command_await(node, process, command);
	return process;
}

const struct process *insist(struct step *step, struct node *node, const char *format, ...)
{
	struct patience patience = { 0 };
	const struct process *process;
	char command[400];

	FORMAT(command, format);
	while ((process = command_run(step, node, command))->status)
		if (!patience_left(&patience))
			fail("host%u: %s keeps failing: %s", NUMBER(node), command, last_line(process));
	return process;
}
