// SPDX-License-Identifier: GPL-2.0
/*
 * usage: floater check|probe|remove SPEC
 *        floater hold SPEC LEASE_MS
 *
 * Drives agent/failover/floating.h. hold prints "held", or why not, whenever that changes,
 * and closes the address on SIGTERM.
 */
#include <err.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include "failover/floating_probe.h"

static int probe(const struct floating_spec *spec, char why[FLOATING_TEXT])
{
	struct floating_probe probe = {};

	while (probe.use == FLOATING_UNKNOWN && !*probe.why) {
		poll(NULL, 0, probe.due);
		floating_probe_step(&probe, spec, 0);
	}
	strcpy(why, probe.why);
	return probe.use == FLOATING_FREE ? 0 : -1;
}

static int hold(const struct floating_spec *spec, uint32_t lease_ms, char why[FLOATING_TEXT])
{
	struct pollfd fds[2] = { { .events = POLLIN }, { .events = POLLIN } };
	char last[FLOATING_TEXT] = "";
	struct floating *floating;
	sigset_t term;
	int state;

	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	sigprocmask(SIG_BLOCK, &term, NULL);
	floating = floating_open(spec, 1, lease_ms, why);
	if (!floating)
		return -1;
	fds[0].fd = signalfd(-1, &term, 0);
	fds[1].fd = floating_fd(floating);
	while (!fds[0].revents && (state = floating_update(floating, why)) >= 0) {
		if (state)
			strcpy(why, "held");
		if (strcmp(last, why))
			puts(strcpy(last, why));
		poll(fds, 2, 1000);
	}
	floating_close(floating);
	return fds[0].revents ? 0 : -1;
}

int main(int argc, char **argv)
{
	char why[FLOATING_TEXT] = "usage: floater check|probe|remove|hold SPEC [LEASE_MS]";
	struct floating_spec spec;
	int result = -1;

	setlinebuf(stdout);
	if (argc < 3 || floating_parse(argv[2], &spec, why))
		errx(64, "%s", why);
	if (!strcmp(argv[1], "check"))
		result = floating_check(&spec, why);
	else if (!strcmp(argv[1], "probe"))
		result = probe(&spec, why);
	else if (!strcmp(argv[1], "remove"))
		result = floating_remove(&spec, why);
	else if (!strcmp(argv[1], "hold") && argc == 4)
		result = hold(&spec, atoi(argv[3]), why);
	if (result)
		errx(1, "%s", why);
	return 0;
}
