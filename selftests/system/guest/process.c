// SPDX-License-Identifier: GPL-2.0
/* Real processes. Each has a task here, which reads what it says and waits for its end. */

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
#include "guest.h"
#include "life/life.h"

/* The first three are the child's descriptors with these numbers. */
enum { RECORDS, OUT, ERR, NOTIFICATIONS, EXIT, CHANNELS };

struct child {
	struct process process;
	char *words[3];
	int channels[CHANNELS];
	struct waiters readable;
};

void process_enter(struct process *process)
{
}

static void output_read(struct output *output, int fd)
{
	char bytes[4096];
	ssize_t n;

	while ((n = read(fd, bytes, sizeof(bytes))) > 0) {
		output->text = realloc(output->text, output->length + n + 1);
		memcpy(output->text + output->length, bytes, n);
		output->length += n;
		output->text[output->length] = '\0';
	}
}

static void child_listen(struct child *child)
{
	struct process *process = &child->process;
	struct output *err = &process->err;
	char message[1024], *end;
	ssize_t n;

	record_serve(child->channels[RECORDS]);
	output_read(&process->out, child->channels[OUT]);
	output_read(err, child->channels[ERR]);
	while (process->heard && (end = strchr(err->text + err->shown, '\n'))) {
		*end = '\0';
		process->heard(process, err->text + err->shown);
		*end = '\n';
		err->shown = end + 1 - err->text;
	}
	while ((n = read(child->channels[NOTIFICATIONS], message, sizeof(message))) > 0)
		if (memmem(message, n, "READY=1", strlen("READY=1"))) {
			process->ready = true;
			waiters_wake(&process->changed);
		}
}

static void child_bury(struct child *child, int status)
{
	struct process *process = &child->process, **link = &process->host->processes;
	unsigned int i;

	/* A client has called fail(). */
	if (report->rule && !strcmp(process->argv[0], "client"))
		_exit(1);
	for (i = 0; i < CHANNELS; i++)
		guest_unwatch(child->channels[i]);
	while (*link != process)
		link = &(*link)->next;
	*link = process->next;
	process->status = status;
	process->ended = true;
	waiters_wake(&process->changed);
}

static void child_attend(void *context)
{
	struct child *child = context;
	bool ended;
	int status;

	for (;;) {
		ended = MUST(waitpid(child->process.pid, &status, WNOHANG));
		child_listen(child);
		if (ended)
			break;
		task_watch(&child->readable);
		task_block(FOREVER);
	}
	child_bury(child, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
}

__attribute__((noreturn))
static void child_run(struct host *host, char **argv, const int *ends, const char *notify)
{
	int fd;

	this_host = host;
	network_enter(host);
	MUST(chroot(disk_path(host, "")) ?: chdir("/"));
	for (fd = RECORDS; fd <= ERR; fd++)
		MUST(dup2(ends[fd], fd));
	closefrom(fd);
	if (!strcmp(argv[0], "client")) {
		draw_seed(machine_now());
		record_connect(RECORDS);
		_exit(client_main(2, argv));
	}
	MUST(dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO));
	setenv("NOTIFY_SOCKET", notify, 1);
	setenv("PATH", "/paxos/build:/usr/sbin", 1);
	execvp(argv[0], argv);
	fail("cannot run %s: %s", argv[0], strerror(errno));
}

struct process *process_start(struct host *host, const char *const *argv)
{
	static unsigned int started;
	struct child *child = calloc(1, sizeof(*child));
	struct process *process = &child->process;
	struct sockaddr_un notify = { AF_UNIX };
	int pair[2], ends[ERR + 1], i;

	for (i = RECORDS; i <= ERR; i++) {
		MUST(i == RECORDS ? socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) :
				    pipe2(pair, O_CLOEXEC));
		child->channels[i] = pair[0];
		ends[i] = pair[1];
	}
	snprintf(notify.sun_path, sizeof(notify.sun_path), "/dev/notify%u", ++started);
	child->channels[NOTIFICATIONS] = MUST(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
	MUST(bind(child->channels[NOTIFICATIONS], (void *)&notify, sizeof(notify)));
	disk_follow(host);
	process->pid = MUST(fork());
	if (!process->pid)
		child_run(host, (char **)argv, ends, notify.sun_path);
	child->channels[EXIT] = MUST(syscall(SYS_pidfd_open, process->pid, 0));
	for (i = RECORDS; i <= ERR; i++)
		close(ends[i]);
	for (i = 0; i < CHANNELS; i++) {
		MUST(fcntl(child->channels[i], F_SETFL, O_NONBLOCK));
		guest_watch(child->channels[i], &child->readable);
	}
	child->words[0] = strdup(argv[0]);
	child->words[1] = strdup(argv[1]);
	process->argv = child->words;
	process->out.text = strdup("");
	process->err.text = strdup("");
	process->host = host;
	process->next = host->processes;
	host->processes = process;
	task_start(host, child_attend, child)->process = process;
	return process;
}

void process_signal(struct process *process, int signal)
{
	if (process->ended)
		return;
	MUST(kill(process->pid, signal));
	if (signal == SIGSTOP || signal == SIGCONT)
		process->stopped = signal == SIGSTOP;
}

void processes_signal(const struct host *host, int signal)
{
	const struct process *process;

	for (process = host->processes; process; process = process->next)
		if (signal != SIGCONT || !process->stopped)
			MUST(kill(process->pid, signal));
}

void processes_stop(const struct host *host)
{
	const struct process *process;
	siginfo_t info;

	processes_signal(host, SIGSTOP);
	for (process = host->processes; process; process = process->next)
		MUST(waitid(P_PID, process->pid, &info, WSTOPPED | WEXITED | WNOWAIT));
}

/* What they said just before the end counts most. */
void processes_drop(struct host *host)
{
	struct task *caller = this_task;
	struct child *child;

	processes_signal(host, SIGKILL);
	this_host = host;
	while ((this_task = host->tasks)) {
		child = this_task->context;
		MUST(waitpid(child->process.pid, NULL, 0));
		child_listen(child);
		child_bury(child, 128 + SIGPWR);
		task_drop(this_task);
	}
	this_task = caller;
	this_host = NULL;
}
