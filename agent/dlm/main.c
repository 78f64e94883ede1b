// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "base/memory.h"
#include "base/say.h"
#include "dlm.h"
#include "fence/trial.h"
#include "hypervisor.h"
#include "lockspaces.h"
#include "start.h"

#define STATUS_MS 5000

static const char usage[] =
	"usage: paxos-dlm [FILE]        run, in the foreground; FILE: " SETTINGS_FILE "\n"
	"       paxos-dlm --check [FILE]\n"
	"                               only read the configuration\n"
	"       paxos-dlm --test-watchdog [FILE]\n"
	"                               let the watchdog RESET THIS HOST, to show that it can\n"
	"       paxos-dlm --version\n";

/* Events that a file descriptor only counts. */
static void take_news(int fd)
{
	uint64_t news;

	if (read(fd, &news, sizeof(news)) < 0)
		errno = 0;
}

/* Returns 0 after a signal, or START_AGAIN. */
static int run(struct dlm *dlm, int signals)
{
	struct pollfd waits[] = {
		{ .fd = signals, .events = POLLIN },
		{ .fd = dlm->events, .events = POLLIN },
		{ .fd = store_fd(&dlm->store), .events = POLLIN },
		{ .fd = fence_fd(dlm->fence), .events = POLLIN },
	};

	while (!waits[0].revents) {
		if (start_is_outdated(dlm))
			return START_AGAIN;
		lockspaces_hear(dlm);
		if (poll(waits, sizeof(waits) / sizeof(waits[0]),
			 lockspaces_look(dlm)) <= 0 || !waits[3].revents)
			continue;
		take_news(waits[3].fd);
		start_say_cluster(dlm);
	}
	return 0;
}

/* Without the DLM, the fence's thread does all the work. */
static int run_fence(struct dlm *dlm, int signals)
{
	struct pollfd waits[] = {
		{ .fd = signals, .events = POLLIN },
		{ .fd = fence_fd(dlm->fence), .events = POLLIN },
	};
	struct control_dlm head = {
		.version = CONTROL_DLM_VERSION,
		.lease = dlm->settings.lease,
		.self = dlm->members.self,
	};
	char trouble[sizeof(head.why) - 32];

	while (!waits[0].revents) {
		if (start_is_outdated(dlm))
			return START_AGAIN;
		head.armed = fence_armed(dlm->fence);
		fence_trouble(dlm->fence, trouble, sizeof(trouble));
		snprintf(head.why, sizeof(head.why), "%s%s",
			 *trouble ? "for this host's fencing: " : "", trouble);
		status_say(&dlm->status, &head, calloc(1, sizeof(struct control_lockspace)));
		if (poll(waits, 2, STATUS_MS) > 0 && waits[1].revents)
			take_news(waits[1].fd);
	}
	return 0;
}

int main(int argc, char **argv)
{
	static struct dlm dlm = { .monitor = -1, .events = -1 };
	const bool trial = argc > 1 && !strcmp(argv[1], "--test-watchdog");
	char error[DAEMON_ERROR];
	int result, signals;
	const char *path;
	bool check;

	/* If it is inherited as ignored, children leave no status to wait for. */
	signal(SIGCHLD, SIG_DFL);
	daemon_help(argc, argv, "paxos-dlm", usage);
	path = daemon_arguments(argc - trial, argv + trial, "paxos-dlm", SETTINGS_FILE, &check);
	if (settings_read(&dlm.settings, path, error, sizeof(error))) {
		say_error("%s", error);
		return check ? EXIT_FAILURE : EXIT_REFUSES;
	}
	if (check) {
		if (dlm.settings.cluster[0])
			printf("%s: fine: cluster %s\n", path, dlm.settings.cluster);
		else
			printf("%s: fine: no Cluster, so for volumes only\n", path);
		if (!*dlm.settings.command && !dlm.settings.n_disks && !dlm.settings.never_paused &&
		    hypervisor_is_present())
			say_warning("this host is a virtual machine, so paxos-dlm starts here only with Disk, FenceCommand or NeverPaused = yes");
		settings_free(&dlm.settings);
		return EXIT_SUCCESS;
	}
	if (trial) {
		trial_run(*dlm.settings.watchdog ? dlm.settings.watchdog : WATCHDOG_DEVICE,
			  SETTINGS_LEASE);
		settings_free(&dlm.settings);
		return EXIT_FAILURE;
	}
	say_with_times();
	signals = daemon_signals(0);
	/* Files that wait for a lock may be what memory is written back to. */
	memory_stay();
	daemon_say_apart("lockspaces");
	do {
		result = start(&dlm, signals, error, sizeof(error));
		if (!result)
			result = dlm.serves ? run(&dlm, signals) : run_fence(&dlm, signals);
		if (result == START_AGAIN)
			say_notice("group %" PRIu32 " was deleted: starting again", dlm.members.group);
		else if (result > 0)
			say_error("%s", error);
		else
			stop(&dlm);
		end(&dlm);
	} while (result == START_AGAIN);
	settings_free(&dlm.settings);
	say_end();
	return result > 0 ? result : EXIT_SUCCESS;
}
