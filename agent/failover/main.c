// SPDX-License-Identifier: GPL-2.0
/* paxos-failover: runs one service on one host of the group at a time. */
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include <systemd/sd-daemon.h>
#include "base/config_lines.h"
#include "base/daemon.h"
#include "base/say.h"
#include "member/service_group.h"
#include "service.h"
#include "session.h"
#include "shared.h"

static const char usage[] =
	"usage: paxos-failover FILE            run, in the foreground; FILE: NAME.failover\n"
	"       paxos-failover --check FILE    only read the file\n"
	"       paxos-failover --units FILE    print its units, in order\n"
	"       paxos-failover --volumes FILE  print its volumes\n"
	"       paxos-failover --stop FILE     stop what a killed process has left running\n"
	"       paxos-failover --shared        start a paxos-failover@ for each shared definition\n"
	"       paxos-failover --check-shared NAME [ID=HOST...]\n"
	"                                      read such a definition from standard input\n"
	"       paxos-failover --check-apart NAME OTHER TEXT\n"
	"                                      compare it with the definition of OTHER\n"
	"       paxos-failover --version\n";

static struct netlink kernel;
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

/* One attempt to open the kernel, and to find *@group if that is 0. Returns as service_group(). */
static int find_group(uint32_t *group)
{
	if (!strncmp(service.path, SHARED_LOCAL, strlen(SHARED_LOCAL)))
		setenv("STATE_DIRECTORY", "/var/lib/paxos-failover", 0);
	netlink_close(&kernel);
	if (netlink_open(&kernel)) {
		snprintf(error, sizeof(error), "%s", kernel.error);
		return EXIT_FAILURE;
	}
	return *group ? 0 : service_group(&kernel, service.path, group, error, sizeof(error));
}

/* Returns an exit status. Success without a store: it was terminated first. */
static int join_group(void)
{
	uint32_t group = service.settings.group;
	int result;

	for (; !session.terminated; session_wait(session_now() + 1000)) {
		result = find_group(&group);
		if (result == EXIT_REFUSES)
			return refuse();
		if (!result && !session_join(&kernel, group))
			break;
		daemon_waits(result ? error : strerror(errno));
	}
	return EXIT_SUCCESS;
}

/* All has stopped that a killed owner had left, so nobody need wait for its lease. */
static void abandon(void)
{
	uint32_t group = service.left->group;

	if (!find_group(&group) && !session_join(&kernel, group))
		session_abandon();
}

static int run(const char *name, bool only_stop)
{
	bool clean;

	if (lock_runtime(name))
		return refuse();
	say_with_times();
	session.on_turn = service_turn;
	if (session_open(name, service.settings.shared))
		return say_failed_with(EXIT_FAILURE, "cannot wait for signals: %m");
	/* A standby may wait for ever, and the boot must not. */
	sd_notify(0, "READY=1");
	/* If this fails, service_run() tells the group and tries again. */
	clean = service_clean_up(false);
	if (only_stop && clean && service.left)
		abandon();
	if (only_stop)
		return clean ? EXIT_SUCCESS : EXIT_FAILURE;
	return join_group() ?: service_run() ? EXIT_SUCCESS : EXIT_FAILURE;
}

static int run_shared(void)
{
	uint32_t group = 0;
	int result;

	say_with_times();
	service.path = SHARED_LOCAL "*.failover";
	for (; (result = find_group(&group)) == EXIT_FAILURE; poll(NULL, 0, 1000))
		daemon_waits(error);
	if (result)
		return say_failed_with(result, "cannot choose a group: write its id into " SHARED_COPIES "group");
	return shared_run(&kernel, group);
}

/* @hosts: those that have the service now, as ID=NAME. A typo must not stop it on all of them. */
static int check_shared(const char *name, char **hosts)
{
	bool kept = !*hosts;
	char *host;

	if (settings_read_shared(&service.settings, name, STDIN_FILENO, error, sizeof(error)))
		return refuse();
	for (; *hosts; hosts++) {
		const uint8_t id = strtoul(*hosts, &host, 10);

		kept |= settings_name_host(&service.settings, host + !!*host, id);
	}
	return kept ? EXIT_SUCCESS :
	       say_failed_with(EXIT_REFUSES, "%s: Hosts names none of its present hosts: add the new ones first, and then drop the others",
			       name);
}

/* Hosts ignore a definition that they cannot parse, so that one has no parts. */
static int check_apart(const char *name, const char *other, const char *text)
{
	struct settings *settings = &service.settings;
	static struct settings rival;
	const char *part;

	if (settings_read_shared(settings, name, STDIN_FILENO, error, sizeof(error)))
		return refuse();
	if (shared_parse(&rival, other, paxos_string(text)))
		return EXIT_SUCCESS;
	part = settings_common_part(settings, &rival, settings_share_a_host(settings, &rival));
	return part ? say_failed_with(EXIT_REFUSES, "%s: %s is also part of %s", name, part, other) :
		      EXIT_SUCCESS;
}

static int print_parts(enum part_kind kind)
{
	const struct settings *settings = &service.settings;

	for (unsigned int i = 0; i < settings->n_parts; i++)
		if (settings->parts[i].kind == kind)
			puts(settings->parts[i].name);
	return EXIT_SUCCESS;
}

int main(int argc, char **argv)
{
	const char *option = argc == 3 ? argv[1] : "", *name;
	const bool units = !strcmp(option, "--units"), volumes = !strcmp(option, "--volumes");
	const bool stop = !strcmp(option, "--stop"), check = !strcmp(option, "--check");

	daemon_help(argc, argv, "paxos-failover", usage);
	say_as("paxos-failover");
	if (argc == 2 && !strcmp(argv[1], "--shared"))
		return run_shared();
	if (argc >= 3 && !strcmp(argv[1], "--check-shared"))
		return check_shared(argv[2], argv + 3);
	if (argc == 5 && !strcmp(argv[1], "--check-apart"))
		return check_apart(argv[2], argv[3], argv[4]);
	if (argc != 2 + (units || volumes || stop || check) || *argv[argc - 1] == '-') {
		fputs(usage, stderr);
		return EXIT_FAILURE;
	}
	service.path = argv[argc - 1];
	name = name_of(service.path);
	if (!name ||
	    (!stop && shared_read(&service.settings, service.path, units || volumes, error, sizeof(error))))
		return refuse();
	config_refuse_pipes();
	if (units || volumes)
		return print_parts(units ? PART_UNIT : PART_VOLUME);
	return check ? EXIT_SUCCESS : run(name, stop);
}
