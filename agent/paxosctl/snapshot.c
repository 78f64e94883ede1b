// SPDX-License-Identifier: GPL-2.0
/* Saves a snapshot of kernel subsystems, which the agent takes. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "common/control_snapshot.h"
#include "common/scratch.h"
#include "destination.h"
#include "print.h"
#include "snapshot.h"
#include "snapshot_barrier.h"
#include "view.h"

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

/* Would a snapshot from the kernel hold every subsystem? */
static bool is_complete(uint32_t group)
{
	struct kernel *kernel = kernel_open();
	struct group_view view;
	const bool complete = kernel && !view_get(kernel, group, &view) &&
			      !view.missing[0];

	kernel_close(kernel);
	return complete;
}

static bool leads_alone(uint32_t group)
{
	struct kernel *kernel = kernel_open();
	struct group_view view;
	const bool alone = kernel && !view_get(kernel, group, &view) &&
			   view_voters(&view) == 1 && view.leader == view.self;

	kernel_close(kernel);
	return alone;
}

/*
 * Like open_rescued(), but through the agent, if it has its state directory. If the only
 * voter has lost that, no better copy exists, and @rescue is set.
 */
static int open_taken(const struct arguments *arguments, uint32_t group,
		      uint32_t wait, uint64_t *slot, bool *rescue)
{
	const struct control_wait limit = {
		.ms = wait, .idle = !argument(arguments, "wait"),
	};
	static struct control_snapshot answer;
	char error[sizeof(answer.directory) + 256];
	int fd;

	if (control_take_snapshot(group, &limit, &answer, error, sizeof(error))) {
		wrong(arguments, "%s", error);
		return -1;
	}
	if (answer.lost && !is_complete(group)) {
		wrong(arguments, "the state directory is gone, and a subsystem is not loaded: --rescue saves the others");
		return -1;
	}
	if (answer.lost) {
		complain("the state directory is gone: saving what this host's kernel holds");
		*rescue = leads_alone(group);
		return open_rescued(arguments, group, slot);
	}
	*slot = answer.slot;
	fd = control_open_snapshot(&answer, error, sizeof(error));
	if (fd < 0)
		wrong(arguments, "%s; --rescue works without that file", error);
	return fd;
}

static int save(const struct arguments *arguments, uint32_t group,
		uint32_t wait, const struct outcome *barrier)
{
	const char *path = arguments->operands[0];
	uint64_t slot, size;
	int from, result;
	bool stale, rescue = argument(arguments, "rescue");

	from = rescue ? open_rescued(arguments, group, &slot) :
			open_taken(arguments, group, wait, &slot, &rescue);
	if (from < 0)
		return EXIT_ERROR;
	size = lseek(from, 0, SEEK_END);
	result = destination_write(arguments, from, path);
	close(from);
	if (result)
		return result;
	stale = barrier->outcome != PAXOS_NL_OUTCOME_CHOSEN || slot < barrier->slot.value;
	if (stale)
		complain("the snapshot was saved, but may be stale: %s",
			 barrier->reason[0] ? barrier->reason : "it is older than this host's log");
	if (destination_is_output(path))
		print_to = stderr;
	if (print_json) {
		json_object(NULL);
		json_number("group", group);
		json_number("slot", slot);
		json_number("size", size);
		json_string("file", path);
		json_bool("stale", stale);
		json_end();
	} else {
		print("slot %" PRIu64 ", %" PRIu64 " bytes, in %s\n", slot,
		      size, strcmp(path, "-") ? path : "standard output");
	}
	/* A rescue is meant for hosts without a quorum. */
	return stale && !rescue ? EXIT_NO_QUORUM : EXIT_FINE;
}

int run_snapshot_save(const struct arguments *arguments)
{
	const char *text = argument(arguments, "wait");
	uint32_t group, timeout, wait = CONTROL_SNAPSHOT_MS;
	struct outcome barrier;
	struct kernel *kernel;
	int result;

	if (text && !parse_time(text, &wait))
		return wrong(arguments, "--wait must be a time such as 60s, not '%s'",
			     text);
	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	if (!argument(arguments, "timeout") && wait < timeout)
		timeout = wait;
	kernel = view_connect(arguments);
	if (!kernel)
		return EXIT_ERROR;
	result = view_choose(arguments, kernel, &group);
	if (!result)
		snapshot_barrier(kernel, group, timeout, argument(arguments, "rescue") ? 0 : wait,
				 &barrier);
	kernel_close(kernel);
	return result ? EXIT_ERROR : save(arguments, group, wait, &barrier);
}
