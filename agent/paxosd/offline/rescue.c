// SPDX-License-Identifier: GPL-2.0
/*
 * A snapshot that needs no state directory, no quorum and no agent. It runs as a
 * child of paxosctl, so the agent's sandbox does not matter either.
 *
 * The kernel gives snapshots to whoever names the attached socket. If there is
 * none, this process attaches. It pulls no records, so the member stays mute.
 */

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include "base/say.h"
#include "kernel/group.h"
#include "member/control.h"
#include "offline/rescue.h"
#include "runtime/wait.h"
#include "sync/snapshot/pull.h"

#define BUSY_MS		100	/* the agent may be taking one of its own */
#define BUSY_TRIES	600	/* while that makes no progress */

struct rescue {
	struct snapshot_pull pull;
	struct snapshot_about about;
	struct consumer_snapshot begun;
};

static int rescue_begin(struct rescue *rescue)
{
	struct snapshot_pull *pull = &rescue->pull;
	struct group_state state;
	int error, tries = 0;
	uint64_t mark = 0;

	error = group_get(pull->netlink, pull->group, &state);
	memcpy(rescue->about.cluster, state.cluster, sizeof(state.cluster));
	rescue->about.member = state.self;
	pull->agent = state.agent;
	if (state.missing[0])
		say_warning("'%s' is not loaded, so the snapshot lacks its state", state.missing);
	if (!error && !pull->agent) {
		error = group_attach(pull->netlink, pull->group, &state);
		pull->agent = netlink_port(pull->netlink);
	}
	if (error)
		return error;
	do {
		error = consumer_begin_snapshot(pull->netlink, pull->group,
						pull->agent, &rescue->begun);
		if (error == -EBUSY && control_has_moved(pull->group, &mark))
			tries = 0;
	} while (error == -EBUSY && ++tries < BUSY_TRIES &&
		 !agent_sleep(BUSY_MS));
	return error;
}

static int rescue_write(struct rescue *rescue, int fd)
{
	const struct consumer_snapshot *begun = &rescue->begun;
	struct snapshot_writer writer;

	if (!begun->consumers.n)
		return say_failed("no kernel subsystem that has snapshots has the group open; paxosctl log prints the values that the kernel holds");
	rescue->about.group = rescue->pull.group;
	rescue->about.epoch = begun->epoch;
	rescue->about.slot = begun->slot;
	rescue->about.time = time(NULL);
	if (snapshot_begin(&writer, fd, &rescue->about, begun->checkpoint,
			   begun->length) ||
	    snapshot_pull(&rescue->pull, &begun->consumers, &writer) ||
	    snapshot_end(&writer))
		return say_failed("%s", writer.error);
	printf("%" PRIu64 "\n", begun->slot);
	return 0;
}

int snapshot_rescue(uint32_t group, int fd)
{
	struct netlink netlink;
	struct rescue rescue = {
		.pull = { .netlink = &netlink, .group = group },
	};
	int result = -1;

	if (netlink_open(&netlink) || rescue_begin(&rescue)) {
		say_error("group %u: %s", group, netlink.error);
	} else {
		result = rescue_write(&rescue, fd);
		/* If this fails, the kernel ends it after a timeout. */
		consumer_end_snapshot(&netlink, group, rescue.pull.agent);
	}
	netlink_close(&netlink);
	return result;
}
