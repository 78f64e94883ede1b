// SPDX-License-Identifier: GPL-2.0
/* Has the agent take a snapshot, for paxosctl and the gateways. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include "base/wrong.h"
#include "control_snapshot.h"

#define LOOK_EVERY_MS 50

int control_take_snapshot(uint32_t group, const struct control_wait *wait,
			  struct control_snapshot *answer, char *error,
			  size_t size)
{
	uint32_t ticket = 0, left = wait->ms;
	uint64_t mark = 0;
	bool take = true;

	for (;;) {
		if (control_ask(group, take ? CONTROL_SNAPSHOT_TAKE : CONTROL_SNAPSHOT,
				CONTROL_PATIENCE_MS, answer, sizeof(*answer), error, size))
			return -1;
		if (answer->refused)
			return wrong(error, size,
				     "only root and the user that paxosd runs as may do this");
		if (take)
			ticket = answer->asked;
		if (answer->lost || (int32_t)(answer->done - ticket) >= 0)
			break;
		if (wait->idle && control_has_moved(group, &mark))
			left = wait->ms;
		if (left < LOOK_EVERY_MS || (wait->cancelled && *wait->cancelled))
			return wrong(error, size, "the agent did not finish in time");
		left -= LOOK_EVERY_MS;
		poll(NULL, 0, LOOK_EVERY_MS);
		/* An agent that has restarted counts from 0, and does not know the request. */
		take = (int32_t)(answer->asked - ticket) < 0;
	}
	if (!answer->lost && answer->error[0])
		return wrong(error, size, "no snapshot was taken: %.*s",
			     (int)sizeof(answer->error), answer->error);
	return 0;
}

int control_open_snapshot(const struct control_snapshot *answer, char *error,
			  size_t size)
{
	char path[sizeof(answer->directory) + 64];
	int fd;

	snprintf(path, sizeof(path), "%.*s/%020" PRIu64 ".snapshot",
		 (int)sizeof(answer->directory), answer->directory, answer->slot);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		wrong(error, size, "%s: %s", path, strerror(errno));
	return fd;
}
