// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <libgen.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "common/metrics.h"
#include "common/say.h"
#include "gateway/consul/options.h"
#include "gateway/net/timer.h"
#include "gateway/worker.h"
#include "prober.h"

#define RESTART_US (SECOND / 2)

/* @quiet: a failure was logged, and no result has come since. */
static struct {
	void (*answered)(const struct probe_result *result);
	void (*lost)(void);
	struct worker *worker;
	sd_event_source *source;
	uint64_t next_start;
	atomic_ulong starts;
	bool quiet;
} prober;

/* Starting a program waits for the disk, so a worker does it. Orders wait in the socket. */
static struct {
	struct job job;
	char path[PATH_MAX + sizeof(PROBE_PROGRAM)];
	int socket, error;
	bool busy;
} launch = { .path = PROBE_PROGRAM };

static int spawn(void)
{
	char *const arguments[2] = { launch.path }, *const environment[1] = { NULL };
	posix_spawn_file_actions_t actions;
	char self[PATH_MAX] = "";
	int error;

	if (readlink("/proc/self/exe", self, sizeof(self) - 1) < 0)
		return errno;
	snprintf(launch.path, sizeof(launch.path), "%s/" PROBE_PROGRAM, dirname(self));
	error = posix_spawn_file_actions_init(&actions);
	if (error)
		return error;
	error = posix_spawn_file_actions_adddup2(&actions, launch.socket, STDIN_FILENO) ?:
		posix_spawn(NULL, launch.path, &actions, NULL, arguments, environment);
	posix_spawn_file_actions_destroy(&actions);
	return error;
}

static void launch_run(struct job *job)
{
	(void)job;
	launch.error = spawn();
}

static void launch_done(struct job *job)
{
	(void)job;
	close(launch.socket);
	launch.busy = false;
	if (launch.error && !prober.quiet) {
		say_error("TCP, HTTP and gRPC checks fail: cannot start %s: %s", launch.path,
			  strerror(launch.error));
		prober.quiet = true;
	}
}

void prober_abandon(const char *why)
{
	if (!prober.quiet && !consul->stops)
		say_warning(PROBE_PROGRAM " %s: the next check starts another", why);
	prober.quiet = true;
	prober.source = sd_event_source_disable_unref(prober.source);
	prober.lost();
}

static int take_result(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct probe_result result;
	ssize_t length = recv(fd, &result, sizeof(result), MSG_DONTWAIT);

	(void)source;
	(void)revents;
	(void)context;
	if (length == sizeof(result)) {
		result.ticket.id[sizeof(result.ticket.id) - 1] = '\0';
		result.output[sizeof(result.output) - 1] = '\0';
		prober.quiet = false;
		prober.answered(&result);
	} else if (length >= 0 || errno != EAGAIN) {
		prober_abandon("has ended");
	}
	return 0;
}

static int start_process(void)
{
	int ends[2], error;

	if (launch.busy || consul->stops || timer_now() < prober.next_start)
		return -ESRCH;
	prober.next_start = timer_now() + RESTART_US;
	prober.worker = prober.worker ?: worker_new(consul->event, "probe", 1);
	if (!prober.worker)
		return -ENOMEM;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
		return -errno;
	error = sd_event_add_io(consul->event, &prober.source, ends[0], EPOLLIN, take_result, NULL);
	if (error < 0) {
		close(ends[0]);
		close(ends[1]);
		return error;
	}
	sd_event_source_set_io_fd_own(prober.source, true);
	prober.starts++;
	launch.job = (struct job){ .run = launch_run, .done = launch_done };
	launch.socket = ends[1];
	launch.busy = true;
	return worker_add(prober.worker, &launch.job);
}

int prober_send(const struct probe_ticket *ticket, const json_t *definition)
{
	int error = prober.source ? 0 : start_process();
	static struct probe_order order;
	size_t length;

	if (error)
		return error;
	order.ticket = *ticket;
	length = json_dumpb(definition, order.definition, sizeof(order.definition), JSON_COMPACT);
	if (!length || length > sizeof(order.definition))
		return -ENOMEM;
	if (send(sd_event_source_get_io_fd(prober.source), &order,
		 offsetof(struct probe_order, definition) + length,
		 MSG_DONTWAIT | MSG_NOSIGNAL) < 0)
		return -errno;
	return 0;
}

void prober_start(void (*answered)(const struct probe_result *result), void (*lost)(void))
{
	prober.answered = answered;
	prober.lost = lost;
	/* The kernel reaps the probe; its socket tells us when it ends. */
	signal(SIGCHLD, SIG_IGN);
}

void prober_stop(void)
{
	worker_free(prober.worker);
	prober.worker = NULL;
	prober.source = sd_event_source_disable_unref(prober.source);
}

void prober_metrics(struct metrics_page *page)
{
	metrics_single(page, "probe_starts_total", "counter",
		       "Attempts to start the process that runs TCP, HTTP and gRPC checks.",
		       prober.starts);
}
