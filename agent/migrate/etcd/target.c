// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include "base/child.h"
#include "base/config_lines.h"
#include "base/daemon.h"
#include "migrate/show.h"
#include "target.h"

#define GATEWAY_CONFIG "/etc/paxos/etcd.conf"

/* Run a program that prints why it fails, and exit if it does. */
static void run(const char *const *words)
{
	int status;

	/* If our parent has left it ignored, the exit status is lost. */
	signal(SIGCHLD, SIG_DFL);
	status = child_wait(child_spawn(&(struct child_setup){ .fds = { 0, 2, 2 } }, words));
	if (status < 0)
		err(EXIT_FAILURE, "cannot run %s", words[0]);
	if (status)
		exit(EXIT_FAILURE);
}

struct search {
	struct config_lines file;
	const char *prefix;
};

static int take_line(void *context, char *line)
{
	struct search *search = context;

	if (config_named(line, "Prefix"))
		search->prefix = needed(strdup(config_value(&search->file,
							    strchr(line, '=') + 1, false)));
	return 0;
}

const char *target_prefix(const char *path)
{
	char error[DAEMON_ERROR];
	struct search search = {
		.file = { .path = path ?: GATEWAY_CONFIG, .error = error, .size = sizeof(error) },
		.prefix = PAXOS_KEYS_ETCD,
	};

	if (!path && access(GATEWAY_CONFIG, F_OK) && errno == ENOENT)
		return search.prefix;
	run((const char *[]){ "paxos-etcd", "--check", search.file.path, NULL });
	if (config_load(&search.file, take_line, &search))
		errx(EXIT_FAILURE, "%s", error);
	config_unload(&search.file);
	return search.prefix;
}

void target_check(const char *config)
{
	run((const char *[]){ "paxosd", "snapshot", "check", config, NULL });
}

void target_restore(const char *config, int fd)
{
	sigset_t stops;

	/* From here on, finishing is the only way not to leave half a result. */
	sigemptyset(&stops);
	sigaddset(&stops, SIGINT);
	sigaddset(&stops, SIGTERM);
	sigaddset(&stops, SIGHUP);
	sigaddset(&stops, SIGPIPE);
	sigprocmask(SIG_BLOCK, &stops, NULL);
	if (lseek(fd, 0, SEEK_SET) || dup2(fd, STDIN_FILENO) < 0 ||
	    dup2(STDERR_FILENO, STDOUT_FILENO) < 0)
		err(EXIT_FAILURE, "cannot pass the snapshot to paxosd");
	/* The snapshot has etcd's latest revision, so paxosd need not suggest --after. */
	execlp("paxosd", "paxosd", "snapshot", "restore", "--compact", "--after", "1", config, "-",
	       NULL);
	err(EXIT_FAILURE, "cannot run paxosd");
}
