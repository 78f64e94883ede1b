// SPDX-License-Identifier: GPL-2.0
/* paxos-failover: runs one service on one host of the group at a time. */
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <systemd/sd-daemon.h>
#include "base/config_lines.h"
#include "base/daemon.h"
#include "base/say.h"
#include "member/service_group.h"
#include "service.h"
#include "session.h"

static const char usage[] =
	"usage: paxos-failover FILE          run, in the foreground; FILE: NAME.failover\n"
	"       paxos-failover --check FILE  only read the file\n"
	"       paxos-failover --units FILE  print its units, in order\n"
	"       paxos-failover --stop FILE   stop what a killed process has left running\n"
	"       paxos-failover --version\n";

static char error[DAEMON_ERROR];

static int refuse(void)
{
	return say_failed_with(EXIT_REFUSES, "%s", error);
}

static const char *name_of(const char *path)
{
	static char name[NAME_MAX + 1];
	char *suffix;

	snprintf(name, sizeof(name), "%s", basename(path));
	suffix = strrchr(name, '.');
	snprintf(error, sizeof(error), "%s: the file must be called NAME.failover, where NAME has up to 64 letters, digits, _ . and -",
		 path);
	if (!suffix || strcmp(suffix, ".failover"))
		return NULL;
	*suffix = '\0';
	return placement_name_fits(name) ? name : NULL;
}

/* The lock lasts until this process ends. Returns 0, or -1 with the error set. */
static int lock_runtime(const char *name)
{
	const char *directory = getenv("RUNTIME_DIRECTORY") ?: "/run/paxos-failover";
	static char path[PATH_MAX];
	static int lock;

	mkdir(directory, 0700);
	snprintf(path, sizeof(path), "%s/%s.lock", directory, name);
	lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (lock < 0 || flock(lock, LOCK_EX | LOCK_NB)) {
		snprintf(error, sizeof(error), "%.900s: %s", path, errno == EWOULDBLOCK ?
			 "another paxos-failover runs this service" : strerror(errno));
		return -1;
	}
	snprintf(path, sizeof(path), "%s/%s.active", directory, name);
	session.runtime = directory;
	service.marker = path;
	return 0;
}

/* Returns an exit status. Success without a store: it was terminated first. */
static int join_group(void)
{
	uint32_t group = service.settings.group;
	static struct netlink kernel;
	int result;

	if (!strncmp(service.path, "/etc/paxos/", strlen("/etc/paxos/")))
		setenv("STATE_DIRECTORY", "/var/lib/paxos-failover", 0);
	for (; !session.terminated; session_wait(session_now() + 1000)) {
		if (netlink_open(&kernel)) {
			daemon_waits(kernel.error);
			netlink_close(&kernel);
			continue;
		}
		result = group ? 0 : service_group(&kernel, service.path, &group, error, sizeof(error));
		if (result == EXIT_REFUSES)
			return refuse();
		if (!result && !session_join(&kernel, group))
			break;
		daemon_waits(result ? error : strerror(errno));
		netlink_close(&kernel);
	}
	return EXIT_SUCCESS;
}

static int run(const char *name, bool only_stop)
{
	bool clean;

	if (lock_runtime(name))
		return refuse();
	say_with_times();
	session.on_turn = service_turn;
	if (session_open(name))
		return say_failed_with(EXIT_FAILURE, "cannot wait for signals: %m");
	/* A standby may wait for ever, and the boot must not. */
	sd_notify(0, "READY=1");
	/* If this fails, service_run() tells the group and tries again. */
	clean = service_clean_up(false);
	if (only_stop)
		return clean ? EXIT_SUCCESS : EXIT_FAILURE;
	return join_group() ?: service_run() ? EXIT_SUCCESS : EXIT_FAILURE;
}

int main(int argc, char **argv)
{
	const struct settings *settings = &service.settings;
	const char *option = argc == 3 ? argv[1] : "", *name;
	const bool units = !strcmp(option, "--units"), stop = !strcmp(option, "--stop");

	daemon_help(argc, argv, "paxos-failover", usage);
	if (argc != 2 + (units || stop || !strcmp(option, "--check")) || *argv[argc - 1] == '-') {
		fputs(usage, stderr);
		return EXIT_FAILURE;
	}
	say_as("paxos-failover");
	service.path = argv[argc - 1];
	name = name_of(service.path);
	if (!name ||
	    (!stop && settings_read(&service.settings, service.path, units, error, sizeof(error))))
		return refuse();
	config_refuse_pipes();
	if (stop || !*option)
		return run(name, stop);
	for (unsigned int i = 0; units && i < settings->n_parts; i++)
		if (settings->parts[i].kind == PART_UNIT)
			puts(settings->parts[i].name);
	return EXIT_SUCCESS;
}
