// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include "dlm/plock/server.h"
#include "host.h"

#define GROUP	1

void die(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vfprintf(stderr, format, args);
	va_end(args);
	fputc('\n', stderr);
	exit(1);
}

/* --- The server's process --------------------------------------------------- */

enum { MEMBERS, GONE, REVISION };

struct command {
	int what;
	uint32_t space;
	char name[32];
	uint64_t lives[PLOCKS_HOSTS];
};

static int nothing(void *context, const struct store_pair *pair)
{
	(void)context;
	(void)pair;
	return 0;
}

static int64_t revision(void)
{
	struct store store;

	if (store_open(&store, GROUP) ||
	    store_list(&store, "none/", true, nothing, NULL))
		die("cannot ask for the revision: %s", store.error);
	store_close(&store);
	return store.seen;
}

static int64_t obey(struct plocks *plocks, const struct command *command)
{
	switch (command->what) {
	case MEMBERS:
		return plocks_members(plocks, command->name, command->space,
				      command->lives);
	case GONE:
		plocks_gone(plocks, command->space);
		return 0;
	default:
		return revision();
	}
}

static void serve(const struct host *host, int control)
{
	struct plocks_place place = { .device = host->device };
	char path[64], error[256];
	struct command command;
	struct plocks *plocks;
	int64_t result;
	int fd;

	snprintf(path, sizeof(path), "/run/netns/paxos-%u", host->id);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0 || setns(fd, CLONE_NEWNET))
		die("%s: %s", path, strerror(errno));
	snprintf(path, sizeof(path), "/run/paxos-plock/%u", host->id);
	place.journal = path;
	if (plocks_start_at(&plocks, &place, GROUP, host->id, host->life, error,
			    sizeof(error)))
		die("host %u: %s", host->id, error);
	while (read(control, &command, sizeof(command)) == sizeof(command)) {
		result = obey(plocks, &command);
		if (write(control, &result, sizeof(result)) < 0)
			break;
	}
	plocks_end(plocks);
	exit(0);
}

void host_start(struct host *host)
{
	int pair[2];

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair))
		die("socketpair: %s", strerror(errno));
	host->server = fork();
	if (host->server < 0)
		die("fork: %s", strerror(errno));
	if (!host->server) {
		srand(host->sent + host->id);
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		close(pair[0]);
		close(host->kernel);
		serve(host, pair[1]);
	}
	close(pair[1]);
	host->control = pair[0];
}

void host_kill(struct host *host)
{
	kill(host->server, SIGKILL);
	waitpid(host->server, NULL, 0);
	close(host->control);
	host->server = 0;
}

static int64_t tell(struct host *host, const struct command *command)
{
	int64_t result;

	if (write(host->control, command, sizeof(*command)) < 0 ||
	    read(host->control, &result, sizeof(result)) != sizeof(result))
		die("the server of host %u has ended", host->id);
	return result;
}

int host_members(struct host *host, const char *name, uint32_t space,
		 const uint64_t lives[PLOCKS_HOSTS])
{
	struct command command = { .what = MEMBERS, .space = space };

	snprintf(command.name, sizeof(command.name), "%s", name);
	memcpy(command.lives, lives, sizeof(command.lives));
	return tell(host, &command);
}

void host_gone(struct host *host, uint32_t space)
{
	const struct command command = { .what = GONE, .space = space };

	tell(host, &command);
}

uint64_t host_revision(struct host *host)
{
	const struct command command = { .what = REVISION };

	return tell(host, &command);
}

/* --- The kernel ------------------------------------------------------------- */

void host_begin(struct host *host, uint8_t id)
{
	int pair[2];

	memset(host, 0, sizeof(*host));
	host->id = id;
	if (getrandom(&host->life, sizeof(host->life), 0) < 0 ||
	    socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0,
		       pair))
		die("socketpair: %s", strerror(errno));
	host->kernel = pair[0];
	host->device = pair[1];
}

void host_end(struct host *host)
{
	if (host->server)
		host_kill(host);
	close(host->kernel);
	close(host->device);
}

struct op *host_ask(struct host *host, const struct dlm_plock_info *info)
{
	struct dlm_plock_info sent;
	struct op *op = host->ops;

	while (op->used)
		if (++op == host->ops + HOST_OPS)
			die("too many requests at once");
	op->info = *info;
	op->info.version[0] = DLM_PLOCK_VERSION_MAJOR;
	op->info.version[1] = DLM_PLOCK_VERSION_MINOR;
	op->info.version[2] = DLM_PLOCK_VERSION_PATCH;
	op->number = ++host->sent;
	if (!op->info.pid)
		op->info.pid = op->number;
	op->done = false;
	/* nobody waits for the answer to a close */
	op->used = !(info->flags & DLM_PLOCK_FL_CLOSE);
	sent = op->info;
	if (write(host->kernel, &sent, sizeof(sent)) < 0)
		die("host %u: %s", host->id, strerror(errno));
	return op;
}

/* Whom the kernel gives an answer: the oldest request that fits. */
static struct op *oldest(struct host *host, const struct dlm_plock_info *answer)
{
	struct op *op, *first = NULL;
	const struct dlm_plock_info *info;

	for (op = host->ops; op < host->ops + HOST_OPS; op++) {
		info = &op->info;
		if (!op->used || op->done || info->fsid != answer->fsid ||
		    !info->wait != !answer->wait)
			continue;
		if (info->wait &&
		    (info->number != answer->number ||
		     info->owner != answer->owner || info->pid != answer->pid ||
		     info->start != answer->start || info->end != answer->end ||
		     info->ex != answer->ex))
			continue;
		if (!first || op->number < first->number)
			first = op;
	}
	return first;
}

/* Does the request that @answer is for still wait for it? */
static bool is_open(const struct host *host, const struct dlm_plock_info *answer)
{
	const struct op *op;

	for (op = host->ops; op < host->ops + HOST_OPS; op++)
		if (op->used && !op->done && op->info.pid == answer->pid &&
		    op->info.optype == answer->optype)
			return true;
	return false;
}

/*
 * Each request has a pid of its own, which is in the answer, too. So an answer that
 * comes twice is noticed, which only a server that was killed may cause: the kernel
 * would find nobody for it, because nothing else was read in between.
 */
static void take(struct host *host, const struct dlm_plock_info *answer)
{
	struct op *op = oldest(host, answer);

	if (answer->optype != DLM_PLOCK_OP_GET &&
	    (!op || op->info.pid != answer->pid ||
	     op->info.optype != answer->optype)) {
		if (is_open(host, answer))
			die("host %u: the answer to %u goes to another request",
			    host->id, answer->pid);
		host->ignored++;
		return;
	}
	if (!op || op->info.optype != answer->optype)
		die("host %u: an answer that nobody waits for", host->id);
	op->info = *answer;
	op->done = true;
}

void host_hear(struct host *host)
{
	struct dlm_plock_info answer;

	while (read(host->kernel, &answer, sizeof(answer)) == sizeof(answer))
		take(host, &answer);
}

void host_abandon(struct host *host, struct op *op)
{
	struct dlm_plock_info info = {
		.optype = DLM_PLOCK_OP_UNLOCK, .flags = DLM_PLOCK_FL_CLOSE,
		.pid = op->info.pid, .fsid = op->info.fsid,
		.number = op->info.number, .owner = op->info.owner,
		.end = WHOLE,
	};

	op->used = false;
	host_ask(host, &info);
}
