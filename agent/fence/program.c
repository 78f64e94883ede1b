// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include "base/child.h"
#include "base/clock.h"
#include "base/say.h"
#include "fence/program.h"

#define AROUND " \t\""	/* what agents strip from a value */

/* Is @option called @name? Agents differ in the case, blanks, - and _ that they accept. */
static bool option_is(const char *option, const char *name)
{
	for (; *option && *option != '='; option++)
		if (!strchr(" \t-_", *option) && tolower((unsigned char)*option) != *name++)
			return false;
	return *option && !*name;
}

static bool option_is_action(const char *option)
{
	return option_is(option, "action") || option_is(option, "option");
}

static bool option_is_nodename(const char *option)
{
	return option_is(option, "nodename");
}

/* To fence_virt a domain is a machine. To other agents it is a DNS domain, the same for all. */
static bool option_is_plug(const char *option)
{
	return option_is(option, "plug") || option_is(option, "port") ||
	       (option_is(option, "domain") && strchr(option, '{'));
}

/* The action that @option sets, if the host is off when that has succeeded; or NULL. */
static const char *action_of(const char *option)
{
	/* Agents for storage switches also call it "disable". */
	static const char * const actions[] = { "off", "disable", "reboot" };
	const char *value = strchr(option, '=') + 1;

	value += strspn(value, AROUND);
	for (size_t i = 0; i < sizeof(actions) / sizeof(*actions); i++) {
		const size_t length = strlen(actions[i]);

		if (!strncasecmp(value, actions[i], length) &&
		    !value[length + strspn(value + length, AROUND)])
			return actions[i];
	}
	return NULL;
}

const char *program_check_option(const char *option)
{
	if (option_is_action(option) && !action_of(option))
		return "off, disable or reboot, if it sets the action: other actions succeed while the host still runs";
	/* Even a value of 0 turns these on. */
	if (option_is(option, "help") || option_is(option, "version") ||
	    option_is(option, "missingasoff") || option_is(option, "recordonly"))
		return "none of help, version, missing_as_off and record_only: with those, an agent succeeds while the host still runs";
	return NULL;
}

/* Write @option with what {id} and the like stand for, and a newline. */
static void write_option(FILE *to, const char *option,
			 const struct fence_host *host)
{
	while (*option) {
		if (!strncmp(option, "{id}", 4)) {
			fprintf(to, "%u", host->id);
			option += 4;
		} else if (!strncmp(option, "{name}", 6)) {
			fputs(host->name, to);
			option += 6;
		} else {
			fputc(*option++, to);
		}
	}
	fputc('\n', to);
}

char *program_input(const struct fence_host *host, const char *const *options,
		    unsigned int n_options)
{
	/* A device would take our id for a number of its own, of another machine. */
	const char *action = "off", *nodename = "nodename={name}", *plug = "plug={name}";
	char *text = NULL;
	size_t size = 0;
	unsigned int i;
	FILE *to = open_memstream(&text, &size);

	if (!to)
		return NULL;
	/* Each of these is written once: fence_virt rejects a second plug. */
	for (i = 0; i < n_options; i++) {
		if (option_is_action(options[i]))
			action = action_of(options[i]) ?: "off";
		else if (option_is_nodename(options[i]))
			nodename = options[i];
		else if (option_is_plug(options[i]))
			plug = options[i];
	}
	/* An agent that did not know the spelling would use its default, which is reboot. */
	fprintf(to, "action=%s\n", action);
	write_option(to, nodename, host);
	write_option(to, plug, host);
	for (i = 0; i < n_options; i++)
		if (!option_is_action(options[i]) && !option_is_nodename(options[i]) &&
		    !option_is_plug(options[i]))
			write_option(to, options[i], host);
	/* With method=cycle, the default of some, an agent does not wait until the host is off. */
	if (!strcmp(action, "reboot"))
		fputs("method=onoff\n", to);
	if (!fclose(to))
		return text;
	free(text);
	return NULL;
}

/* A file in memory, so that a program that reads nothing blocks nobody. */
static int input_file(const char *input)
{
	const size_t length = strlen(input);
	int fd = memfd_create("options", MFD_CLOEXEC);

	if (fd < 0)
		return -errno;
	if (write(fd, input, length) == (ssize_t)length &&
	    !lseek(fd, 0, SEEK_SET))
		return fd;
	close(fd);
	return -EIO;
}

int program_start(struct program *program, const char *path, const char *input)
{
	int options = input_file(input), pipes[2], error;

	memset(program, 0, sizeof(*program));
	if (options < 0)
		return options;
	if (pipe2(pipes, O_CLOEXEC)) {
		error = -errno;
		close(options);
		return error;
	}
	program->pid = child_spawn(&(struct child_setup){
		.flags = CHILD_GROUP | CHILD_UNBLOCKED | CHILD_DEFAULTS,
		.fds = { options, pipes[1], pipes[1] },
	}, (const char *[]){ path, NULL });
	error = -errno;
	close(options);
	close(pipes[1]);
	if (program->pid < 0) {
		program->pid = 0;
		close(pipes[0]);
		return error;
	}
	fcntl(pipes[0], F_SETFL, O_NONBLOCK);
	program->output = pipes[0];
	program->process = syscall(SYS_pidfd_open, program->pid, 0);
	program->until = clock_ms(CLOCK_MONOTONIC) + PROGRAM_SECONDS * 1000;
	return 0;
}

static void say_line(struct program *program)
{
	if (program->length)
		say_notice("FenceCommand: %.*s", (int)program->length,
			   program->line);
	program->length = 0;
}

static void take_output(struct program *program)
{
	char bytes[512];
	ssize_t n, i;

	if (program->output < 0)
		return;
	while ((n = read(program->output, bytes, sizeof(bytes))) > 0) {
		for (i = 0; i < n; i++) {
			if (bytes[i] == '\n' ||
			    program->length == sizeof(program->line))
				say_line(program);
			if (bytes[i] != '\n' && bytes[i])
				program->line[program->length++] = bytes[i];
		}
	}
	if (n < 0 && errno == EAGAIN)
		return;
	close(program->output);
	program->output = -1;
}

static void forget(struct program *program)
{
	take_output(program);
	say_line(program);
	if (program->output >= 0)
		close(program->output);
	if (program->process >= 0)
		close(program->process);
	program->pid = 0;
}

int program_look(struct program *program)
{
	int status;

	take_output(program);
	if (!waitpid(program->pid, &status, WNOHANG)) {
		if (clock_ms(CLOCK_MONOTONIC) < program->until)
			return 1;
		say_warning("FenceCommand did not finish within %d s, and is being killed",
			    PROGRAM_SECONDS);
		program_kill(program);
		return -1;
	}
	forget(program);
	if (WIFEXITED(status) && !WEXITSTATUS(status))
		return 0;
	if (WIFEXITED(status))
		say_warning("FenceCommand ended with status %d",
			    WEXITSTATUS(status));
	else
		say_warning("FenceCommand was ended by signal %d",
			    WTERMSIG(status));
	return -1;
}

void program_kill(struct program *program)
{
	if (!program->pid)
		return;
	kill(-program->pid, SIGKILL);
	waitpid(program->pid, NULL, 0);
	forget(program);
}
