// SPDX-License-Identifier: GPL-2.0
/* Saves a snapshot of kernel subsystems, which the agent takes. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/scratch.h"
#include "destination.h"
#include "member/control_snapshot.h"
#include "paxosctl/cli/offline.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"
#include "snapshot.h"
#include "snapshot_barrier.h"

const struct option_spec snapshot_save_options[] = {
	OPTION_GROUP,
	{ "timeout", 't', "TIME", "how long to wait for a quorum (default: 5s)" },
	{ "wait", 'w', "TIME", "the time limit (default: 60s without progress)" },
	{ "rescue", 0, NULL, "read the kernel: needs neither agent nor disk" },
	OPTION_END
};

/*
 * Take a snapshot without the agent. It goes to a scratch file, because the kernel
 * does not wait long for a slow reader. Returns the file, or -1 after a complaint.
 */
static int open_rescued(const struct arguments *arguments, uint32_t group,
			uint64_t *slot)
{
	const int fd = scratch_open();
	char command[64];
	FILE *child;
	bool told;

	snprintf(command, sizeof(command), "exec paxosd snapshot rescue %u %d",
		 group, fd);
	offline_find_paxosd();
	child = fd < 0 ? NULL : popen(command, "r");
	if (!child) {
		wrong(arguments, "cannot run paxosd: %s", strerror(errno));
	} else {
		told = fscanf(child, "%" SCNu64, slot) == 1;
		if (!pclose(child) && told)
			return fd;
		wrong(arguments, "no snapshot was taken");
	}
	if (fd >= 0)
		close(fd);
	return -1;
}

/*
 * Like open_rescued(), but through the agent, if it has its state directory. If the only
 * voter has lost that, no better copy exists, and @rescue is set.
 */
static int open_taken(const struct arguments *arguments, uint32_t group,
		      const struct control_wait *wait, uint64_t *slot, bool *rescue,
		      uint8_t *mark)
{
	static struct control_snapshot answer;
	char error[sizeof(answer.directory) + 256];
	struct group_state state;
	int fd;

	if (control_take_snapshot(group, wait, &answer, error, sizeof(error))) {
		wrong(arguments, "%s", error);
		return -1;
	}
	if (answer.lost && (!view_peek(group, &state) || state.missing[0])) {
		wrong(arguments, "the state directory is gone, and a subsystem is not loaded: --rescue saves the others");
		return -1;
	}
	if (answer.lost) {
		complain("the state directory is gone: saving what this host's kernel holds");
		*rescue = view_voters(&state) == 1 && state.leader == state.self;
		*mark = SNAPSHOT_RESCUED;
		return open_rescued(arguments, group, slot);
	}
	*slot = answer.slot;
	fd = control_open_snapshot(&answer, error, sizeof(error));
	if (fd < 0)
		wrong(arguments, "%s; --rescue works without that file", error);
	return fd;
}

/* Returns 0, or -1 after a complaint. @barrier: what snapshot_barrier() has found. */
static int take(const struct arguments *arguments, uint32_t group, const struct control_wait *wait,
		const struct outcome *barrier, struct taken *taken, uint64_t *slot, bool *rescue)
{
	uint8_t mark = *rescue ? SNAPSHOT_RESCUED : 0;
	int from, error;

	taken_show("taking a snapshot", 0, 0);
	from = *rescue ? open_rescued(arguments, group, slot) :
			 open_taken(arguments, group, wait, slot, rescue, &mark);
	taken_show(NULL, 0, 0);
	if (from < 0)
		return -1;
	if (barrier->outcome != PAXOS_NL_OUTCOME_CHOSEN || *slot < barrier->slot.value)
		mark |= SNAPSHOT_STALE;
	error = taken_init(taken, from, mark);
	if (!error)
		return 0;
	close(from);
	wrong(arguments, "cannot read the agent's snapshot: %s; check the log's disk",
	      strerror(-error));
	return -1;
}

static const char *why_stale(const struct outcome *barrier)
{
	return barrier->reason[0] ? barrier->reason : "it is older than this host's log";
}

void snapshot_print(uint32_t group, uint64_t slot, uint64_t size, const char *path, bool stale)
{
	if (print_json) {
		json_put_group(group);
		json_number("slot", slot);
		json_number("size", size);
		json_put_string("file", path);
		json_bool("stale", stale);
		json_end();
	} else {
		print("slot %" PRIu64 ", %" PRIu64 " bytes, in %s\n", slot,
		      size, strcmp(path, "-") ? path : "standard output");
	}
}

static int save(const struct arguments *arguments, uint32_t group,
		uint32_t wait, const struct outcome *barrier)
{
	const struct control_wait limit = { .ms = wait, .idle = !argument(arguments, "wait") };
	const char *path = arguments->operands[0];
	bool stale, rescue = argument(arguments, "rescue");
	char beside[PATH_MAX + 8];
	struct taken taken;
	uint64_t slot;
	int result;

	if (take(arguments, group, &limit, barrier, &taken, &slot, &rescue))
		return EXIT_ERROR;
	stale = taken.end.mark & SNAPSHOT_STALE;
	if (stale && destination_is_precious(path) == S_IFREG) {
		snprintf(beside, sizeof(beside), "%s.stale", path);
		complain("%s may be a better backup, so it stays: writing %s instead", path, beside);
		path = beside;
		/* A script must not go on to use the file that it named. */
		rescue = false;
	}
	if (stale && destination_is_precious(path))
		result = wrong(arguments, "%s may hold a better backup, so name another place. This one may be stale: %s",
			       path, why_stale(barrier));
	else
		result = destination_write(arguments, &taken, path);
	close(taken.fd);
	if (result)
		return result;
	if (stale)
		complain("the snapshot was saved, but may be stale: %s", why_stale(barrier));
	if (destination_is_output(path))
		print_to = stderr;
	snapshot_print(group, slot, taken.size, path, stale);
	/* A rescue is meant for hosts without a quorum. */
	return stale && !rescue ? EXIT_NO_QUORUM : EXIT_FINE;
}

int snapshot_take_complete(const struct arguments *arguments, uint32_t group,
			   struct taken *taken, uint64_t *slot)
{
	const struct control_wait limit = { .ms = CONTROL_SNAPSHOT_MS, .idle = true };
	struct outcome barrier;
	struct kernel *kernel;
	bool rescue = false;
	uint32_t timeout;

	kernel = argument_timeout(arguments, &timeout) ? NULL : view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	snapshot_barrier(kernel, group, timeout, CONTROL_SNAPSHOT_MS, &barrier);
	kernel_close(kernel);
	if (barrier.outcome == PAXOS_NL_OUTCOME_CHOSEN) {
		if (take(arguments, group, &limit, &barrier, taken, slot, &rescue))
			return EXIT_ERROR;
		if (!(taken->end.mark & SNAPSHOT_STALE))
			return EXIT_FINE;
		close(taken->fd);
	}
	wrong(arguments, "no backup was taken, because it could be stale: %s", why_stale(&barrier));
	return barrier.no_quorum ? EXIT_NO_QUORUM : EXIT_ERROR;
}

int run_snapshot_save(const struct arguments *arguments)
{
	uint32_t group = 0, timeout, wait = CONTROL_SNAPSHOT_MS;
	struct outcome barrier;
	struct kernel *kernel;

	if (argument_time(arguments, "wait", 1, &wait) || argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	if (!argument(arguments, "timeout") && wait < timeout)
		timeout = wait;
	kernel = view_open(arguments, &group);
	if (!kernel)
		return EXIT_ERROR;
	snapshot_barrier(kernel, group, timeout, argument(arguments, "rescue") ? 0 : wait, &barrier);
	kernel_close(kernel);
	return save(arguments, group, wait, &barrier);
}
