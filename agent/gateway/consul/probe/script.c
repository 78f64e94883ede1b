// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include "base/clock.h"
#include "descriptors.h"
#include "script.h"

#define SCRIPT_PATH "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
#define CANNOT_START "Cannot start the command: "
#define DYING_MS 1000
#define READS_PER_TURN 256	/* empties a pipe of the largest size */

/**
 * struct script - one run, until its process has been reaped
 * @pid: also that of its process group, which cannot be reused before then
 * @pipe: its output; -1 after the end of that
 * @killed: its result has been sent, or is no longer wanted
 * @timeout, @deadline: in ms
 * @most: how long the result's output may be
 * @tail: the last @length bytes of its output, of @total
 */
struct script {
	struct probe_ticket ticket;
	pid_t pid;
	int pipe;
	bool killed;
	int64_t timeout, deadline;
	size_t most, length;
	unsigned long long total;
	char tail[PROBE_OUTPUT_MOST];
};

static struct script *scripts[SCRIPTS_MOST];
static unsigned int n_scripts;
static json_t *commands;
static int child_signals = -1;

static int64_t now_ms(void)
{
	return clock_ms(CLOCK_MONOTONIC);
}

bool scripts_load(void)
{
	FILE *file = fdopen(PROBE_COMMANDS_FD, "r");

	if (file) {
		commands = json_loadf(file, 0, NULL);
		fclose(file);
	}
	return commands;
}

bool scripts_start(void)
{
	sigset_t set;

	if (!commands)
		return true;
	/* The broker ignores it, which would discard the exit statuses. */
	signal(SIGCHLD, SIG_DFL);
	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigprocmask(SIG_BLOCK, &set, NULL);
	child_signals = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
	return child_signals >= 0;
}

/* If the gateway has gone, the next recv() says so. */
static void answer(const struct probe_ticket *ticket, enum probe_verdict verdict, const char *head,
		   const char *rest)
{
	struct probe_result result = { .ticket = *ticket, .verdict = verdict };

	snprintf(result.output, sizeof(result.output), "%s%s", head, rest);
	send(STDIN_FILENO, &result, sizeof(result), 0);
}

/* Not signal(): it refuses the C library's own signals, which posix_spawn() leaves ignored. */
static void reset_signals(void)
{
	static const unsigned long default_action[8];
	sigset_t none;
	int number;

	for (number = 1; number < NSIG; number++)
		syscall(SYS_rt_sigaction, number, default_action, NULL, (size_t)NSIG / 8);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

/* In the child. The output goes to the catalog, so an error does not name the command. */
__attribute__((noreturn))
static void execute(const json_t *args, int output, pid_t probe)
{
	static char *environment[] = { (char *)SCRIPT_PATH, NULL };
	char **argv = calloc(json_array_size(args) + 1, sizeof(*argv));
	struct rlimit files;
	size_t i;

	for (i = 0; argv && i < json_array_size(args); i++)
		argv[i] = (char *)json_string_value(json_array_get(args, i));
	reset_signals();
	environ = environment;
	if (argv && setsid() >= 0 && !prctl(PR_SET_PDEATHSIG, (long)SIGKILL, 0L, 0L, 0L) &&
	    getppid() == probe && dup2(output, STDOUT_FILENO) >= 0 &&
	    dup2(output, STDERR_FILENO) >= 0 && !close(STDIN_FILENO) &&
	    open("/dev/null", O_RDONLY) == STDIN_FILENO && descriptors_close() &&
	    !getrlimit(RLIMIT_NOFILE, &files)) {
		/* Programs that use select() rely on the usual limit. */
		files.rlim_cur = MIN(files.rlim_max, FD_SETSIZE);
		setrlimit(RLIMIT_NOFILE, &files);
		execvp(argv[0], argv);
	}
	dprintf(STDERR_FILENO, CANNOT_START "%m");
	_exit(127);
}

/* Returns 0 or an errno. */
static int spawn(const struct probe_ticket *ticket, const json_t *definition, const json_t *args)
{
	const json_int_t most = json_integer_value(json_object_get(definition, "OutputMaxSize"));
	struct script *script = calloc(1, sizeof(*script));
	const pid_t probe = getpid();
	int ends[2], error;

	if (!script || pipe2(ends, O_CLOEXEC)) {
		error = errno;
		free(script);
		return error;
	}
	script->pid = fcntl(ends[0], F_SETFL, O_NONBLOCK) ?: fork();
	if (!script->pid)
		execute(args, ends[1], probe);
	error = errno;
	close(ends[1]);
	if (script->pid < 0) {
		close(ends[0]);
		free(script);
		return error;
	}
	script->ticket = *ticket;
	script->pipe = ends[0];
	script->most = most > 0 ? MIN(most, PROBE_OUTPUT_MOST) : PROBE_OUTPUT_MOST;
	script->timeout = json_integer_value(json_object_get(definition, "Timeout")) / 1000;
	script->deadline = now_ms() + script->timeout + 1;
	scripts[n_scripts++] = script;
	return 0;
}

static void close_output(struct script *script)
{
	if (script->pipe >= 0)
		close(script->pipe);
	script->pipe = -1;
}

static void kill_group(struct script *script)
{
	/* The process first: it may not have made its group yet. */
	kill(script->pid, SIGKILL);
	kill(-script->pid, SIGKILL);
	close_output(script);
	script->killed = true;
}

static struct script *find(const char *id)
{
	unsigned int i;

	for (i = 0; i < n_scripts; i++)
		if (!strcmp(scripts[i]->ticket.id, id))
			return scripts[i];
	return NULL;
}

/* A check has one run at most. So one that cannot be killed, as on a dead disk, keeps one place. */
static void begin(struct probe_ticket ticket, const json_t *definition)
{
	const json_t *args;
	struct script *earlier;
	int error;

	ticket.id[sizeof(ticket.id) - 1] = '\0';
	args = json_object_get(commands, ticket.id);
	earlier = find(ticket.id);
	if (earlier)
		kill_group(earlier);
	if (!args) {
		answer(&ticket, PROBE_CRITICAL, "No local file defines this script", "");
	} else if (!geteuid()) {
		answer(&ticket, PROBE_CRITICAL, "Scripts do not run as root; see the log", "");
	} else if (earlier && now_ms() >= earlier->deadline + DYING_MS) {
		answer(&ticket, PROBE_CRITICAL, "Timed out, and cannot be killed", "");
	} else if (earlier || n_scripts == SCRIPTS_MOST) {
		answer(&ticket, PROBE_BUSY, "", "");
	} else {
		error = spawn(&ticket, definition, args);
		if (error)
			answer(&ticket, PROBE_CRITICAL, CANNOT_START, strerror(error));
	}
}

bool script_begin(const struct probe_order *order, size_t length)
{
	json_t *definition = json_loadb(order->definition, length, 0, NULL);
	const bool is_script = json_object_get(definition, "Script");

	if (is_script)
		begin(order->ticket, definition);
	json_decref(definition);
	return is_script;
}

static void read_output(struct script *script)
{
	char block[sizeof(script->tail)];
	size_t kept;
	ssize_t n;
	int i, j;

	for (i = 0; i < READS_PER_TURN && script->pipe >= 0; i++) {
		n = read(script->pipe, block, sizeof(block));
		if (!n)
			close_output(script);
		if (n <= 0)
			return;
		kept = MIN(script->length, sizeof(block) - n);
		memmove(script->tail, script->tail + script->length - kept, kept);
		for (j = 0; j < n; j++)
			script->tail[kept + j] = block[j] ?: '?';
		script->length = kept + n;
		script->total += n;
	}
}

/* As in Consul, keep the end of a long output. But here the notes count toward its limit. */
static void report(const struct script *script, enum probe_verdict verdict, const char *note)
{
	char head[192], rest[PROBE_OUTPUT_MOST + 1] = "";
	size_t n = snprintf(head, sizeof(head), "%s%s", note, *note && script->total ? "\n\n" : "");
	const size_t room = script->most - MIN(n, script->most);
	const size_t caption = snprintf(NULL, 0, "Captured %zu of %llu bytes\n...\n", room,
					script->total);
	size_t kept = MIN(script->length, room);

	if (script->total > room && room > caption) {
		kept = room - caption;
		snprintf(head + n, sizeof(head) - n, "Captured %zu of %llu bytes\n...\n", kept,
			 script->total);
	}
	memcpy(rest, script->tail + script->length - kept, kept);
	answer(&script->ticket, verdict, head, rest);
}

/* Returns whether its process has been reaped. */
static bool advance(struct script *script)
{
	siginfo_t end = { 0 };
	char note[64] = "";

	waitid(P_PID, script->pid, &end, WEXITED | WNOHANG | WNOWAIT);
	read_output(script);
	if (!script->killed && (end.si_pid || now_ms() >= script->deadline)) {
		kill_group(script);
		if (!end.si_pid)
			snprintf(note, sizeof(note), "Timed out (%gs) running check",
				 script->timeout / 1000.0);
		else if (end.si_code != CLD_EXITED)
			snprintf(note, sizeof(note), "Killed by signal %d", end.si_status);
		report(script, *note || end.si_status > 1 ? PROBE_CRITICAL :
			       end.si_status ? PROBE_WARNING : PROBE_PASSING, note);
	}
	return end.si_pid && waitpid(script->pid, NULL, 0) > 0;
}

void scripts_turn(void)
{
	struct signalfd_siginfo signal;
	unsigned int i = n_scripts;

	while (child_signals >= 0 && read(child_signals, &signal, sizeof(signal)) > 0)
		continue;
	while (i--)
		if (advance(scripts[i])) {
			free(scripts[i]);
			scripts[i] = scripts[--n_scripts];
		}
}

unsigned int scripts_wait(struct curl_waitfd waits[SCRIPT_WAITS], int *ms)
{
	const int64_t now = now_ms();
	unsigned int i, n = 0;

	if (n_scripts)
		waits[n++] = (struct curl_waitfd){ child_signals, CURL_WAIT_POLLIN, 0 };
	for (i = 0; i < n_scripts; i++) {
		if (scripts[i]->pipe >= 0)
			waits[n++] = (struct curl_waitfd){ scripts[i]->pipe, CURL_WAIT_POLLIN, 0 };
		if (!scripts[i]->killed)
			*ms = MAX(MIN(scripts[i]->deadline - now, *ms), 0);
	}
	return n;
}

void scripts_stop(void)
{
	unsigned int i;

	for (i = 0; i < n_scripts; i++)
		kill_group(scripts[i]);
}
