// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <systemd/sd-daemon.h>
#include "daemon.h"
#include "say.h"

void daemon_help(int argc, char **argv, const char *name, const char *usage)
{
	if (argc == 2 && !strcmp(argv[1], "--help"))
		fputs(usage, stdout);
	else if (argc == 2 && !strcmp(argv[1], "--version"))
		printf("%s " PAXOS_VERSION "\n", name);
	else
		return;
	exit(EXIT_SUCCESS);
}

const char *daemon_arguments(int argc, char **argv, const char *name,
			     const char *file, bool *check)
{
	char usage[512];

	snprintf(usage, sizeof(usage),
		 "usage: %s [FILE]%*s run, in the foreground; FILE: %s\n"
		 "       %s --check [FILE]\n"
		 "                               only read the configuration\n"
		 "       %s --version\n",
		 name, 16 - (int)strlen(name), "", file, name, name);
	daemon_help(argc, argv, name, usage);
	*check = argc > 1 && !strcmp(argv[1], "--check");
	if (argc > 1 + *check)
		file = argv[1 + *check];
	if (argc > 2 + *check || file[0] == '-') {
		fputs(usage, stderr);
		exit(EXIT_FAILURE);
	}
	say_as(name);
	return file;
}

int daemon_signals(int more)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	if (more)
		sigaddset(&set, more);
	sigprocmask(SIG_BLOCK, &set, NULL);
	return signalfd(-1, &set, SFD_CLOEXEC);
}

void daemon_say_apart(const char *who)
{
	if (say_apart())
		say_warning("cannot start the logging thread: %s may stall if the log is read slowly",
			    who);
}

void daemon_waits(const char *why)
{
	static char said[DAEMON_ERROR];

	if (strcmp(why, said))
		say_notice("waits to start: %s", why);
	snprintf(said, sizeof(said), "%s", why);
	sd_notifyf(0, "STATUS=waits to start: %s", why);
}
