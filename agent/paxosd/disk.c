// SPDX-License-Identifier: GPL-2.0
/*
 * The thread that writes to the disk. The records of one PULL become one batch,
 * and the next PULL says that they are on the disk.
 */

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include "agent.h"
#include "base/warnings.h"
#include "common/say.h"
#include "kernel/group.h"
#include "membership/admission/heard.h"
#include "storage/wal/presence.h"
#include "storage/wal/trim.h"
#include "sync/log_space.h"

#define BUSY_MS		10	/* until the end of the log is noted */
#define IDLE_MS		1000	/* until the end of the log is marked */
#define FULL_MS		50	/* between two tries if something is full */
#define CHECK_MS	1000	/* between two checks that the log is there */
#define LOST_CHECKS	10	/* then a missing segment is repaired */

/*
 * While the log is gone, pull nothing, so that no vote leaves this host (law 2).
 * The agent keeps running in order to report that. Returns false if it is told to
 * end meanwhile.
 */
static bool await_log(struct agent *agent, struct wal_presence *presence)
{
	struct pollfd stop = { .fd = agent->stop, .events = POLLIN };
	unsigned int checks = 0;

	while (!wal_present(&agent->wal, presence)) {
		if (++checks == LOST_CHECKS)
			repair_suspect(agent);
		atomic_store(&agent->state.lost, true);
		warning_raise(WARNING_STATE_DIRECTORY,
			      "the state directory %s %s, so member %u does not vote. Before this host restarts, run paxosctl snapshot save FILE. Then move the files back, or replace the member: see paxosd(8), A LOST STATE DIRECTORY",
			      agent->wal.path, presence->fault,
			      agent->config.self);
		if (poll(&stop, 1, CHECK_MS) > 0)
			return false;
	}
	if (atomic_exchange(&agent->state.lost, false))
		warning_clear(WARNING_STATE_DIRECTORY);
	return true;
}

/* A busy log may run into its deleted directory before the next check does. */
void disk_write_failed(struct agent *agent)
{
	struct wal_presence presence = { 0 };

	if (await_log(agent, &presence))
		agent_fail_as(agent, agent_wal_fault(agent), "%s",
			      agent->wal.error);
}

static int add_record(void *context, const struct record *record)
{
	struct wal *wal = context;

	return wal_add(wal, record) ? -EIO : 0;
}

/* Say why the kernel no longer answers a PULL. */
static void fail_pull(struct agent *agent, int error)
{
	const uint32_t group = agent->config.group;
	struct group_state state;

	switch (error) {
	case -EUNATCH:
		if (group_get(&agent->space, group, &state) ||
		    !agent_forgot(agent, &state))
			agent_fail(agent,
				   "the kernel has stopped group %u for good",
				   group);
		break;
	case -ESHUTDOWN:
	case -ENOENT:
		agent_fail(agent,
			   "group %u was deleted, or the module is being removed: the agent exits",
			   group);
		break;
	case -ERANGE:
		agent_fail(agent,
			   "the kernel refuses record %" PRIu64
			   " as the last on the disk: %s. Nothing more is acknowledged",
			   agent->wal.end.lsn, agent->attached.error);
		break;
	default:
		agent_fail(agent, "cannot pull records of group %u: %s", group,
			   agent->attached.error);
	}
}

static int pull(struct agent *agent)
{
	struct pollfd stop = { .fd = agent->stop, .events = POLLIN };
	int error;

	do
		error = group_pull(&agent->attached, agent->config.group,
				   agent->wal.end.lsn);
	while ((error == -ENOBUFS || error == -ENOMEM) &&
	       !poll(&stop, 1, FULL_MS));
	if (error)
		fail_pull(agent, error);
	return error ? -1 : 0;
}

/* Write the records that come within BUSY_MS. -EAGAIN: none came. */
static int serve(struct agent *agent)
{
	struct wal *wal = &agent->wal;
	uint64_t began;
	size_t bytes;
	int error;

	wal->error[0] = '\0';
	error = group_records(&agent->attached, add_record, wal);
	if (error == -EAGAIN)
		return error;
	if (error == -ENOBUFS)
		return pull(agent);
	if (error && wal->error[0]) {
		agent_fail_as(agent, agent_wal_fault(agent), "%s", wal->error);
		return error;
	}
	if (error) {
		fail_pull(agent, error);
		return error;
	}
	began = agent_now();
	bytes = wal->filled;
	atomic_store(&agent->writing_since, began);
	error = log_space_begin(agent) ?: wal_commit(wal);
	atomic_store(&agent->writing_since, 0);
	if (error) {
		disk_write_failed(agent);
		return error;
	}
	metrics_batch(&agent->disk, agent_now() - began, bytes);
	return pull(agent);
}

/* Say why the log takes more than LogSpace. */
static void tell_exceeds(const struct agent *agent)
{
	if (atomic_load(&agent->snapshots.wanted))
		say_warning("the log takes all of LogSpace and cannot be trimmed without a newer snapshot: it grows beyond LogSpace until there is one. See the messages about snapshots");
	else
		say_warning("the log takes all of LogSpace, with values that are not chosen yet and cannot be deleted: it grows beyond LogSpace until they are chosen");
}

static void fill(struct agent *agent, bool idle)
{
	if (wal_fill(&agent->wal, idle))
		say_warning("%s. The log will continue in another file",
			    agent->wal.error);
}

/* Allocate space for the next segment while this one has some left. */
static void look_ahead(struct agent *agent, const struct log_space *space,
		       bool *warned)
{
	const bool exceeds = log_space_exceeds(agent, space);
	const bool short_of = !exceeds && wal_prepare(&agent->wal);

	if (exceeds && !*warned)
		tell_exceeds(agent);
	else if (short_of && !*warned)
		say_warning("%s. When the current segment is full, member %u stops voting",
			    agent->wal.error, agent->config.self);
	*warned = exceeds || short_of;
	fill(agent, false);
}

/* Idle: write zeros to some of the space that the next batches take. */
static bool write_ahead(struct agent *agent)
{
	int more;

	atomic_store(&agent->writing_since, agent_now());
	more = wal_zero(&agent->wal);
	atomic_store(&agent->writing_since, 0);
	if (more < 0)
		say_warning("%s. The log will continue in another file",
			    agent->wal.error);
	return more > 0;
}

static void note_end(struct agent *agent)
{
	atomic_store(&agent->writing_since, agent_now());
	wal_note_end(&agent->wal);
	atomic_store(&agent->writing_since, 0);
}

/* Idle for a while: sync the end marker. */
static void mark(struct agent *agent)
{
	int result;

	atomic_store(&agent->writing_since, agent_now());
	result = wal_mark(&agent->wal);
	atomic_store(&agent->writing_since, 0);
	if (result)
		say_warning("%s. After a loss of power, damage to the last records cannot be told from an incomplete write",
			    agent->wal.error);
}

/* ms until there is something to do besides serving the kernel. */
static int patience(const struct agent *agent, const struct log_space *space)
{
	const int ms = agent->wal.unmarked ? IDLE_MS :
					     log_space_wait(agent, space);

	return ms < 0 ? CHECK_MS : ms;
}

/* Wait for the kernel, and use the time. 1: it has answered; -1: the thread ends. */
static int await_records(struct agent *agent, const struct log_space *space)
{
	struct pollfd events[] = {
		{ .fd = agent->stop, .events = POLLIN },
		{ .fd = netlink_fd(&agent->attached), .events = POLLIN },
	};
	bool more;
	int n;

	note_end(agent);
	n = poll(events, 2, 0);
	if (!n) {
		more = write_ahead(agent);
		n = poll(events, 2, more ? 0 : patience(agent, space));
		if (!n && !more) {
			mark(agent);
			heard_keep(agent, true);
			fill(agent, true);
		}
	}
	if (n < 0 && errno != EINTR) {
		agent_fail(agent, "cannot poll: %s", strerror(errno));
		return -1;
	}
	if (n <= 0)
		return 0;
	return events[0].revents ? -1 : 1;
}

static int limit_receive(struct agent *agent)
{
	const struct timeval limit = { .tv_usec = BUSY_MS * 1000 };

	if (!setsockopt(netlink_fd(&agent->attached), SOL_SOCKET, SO_RCVTIMEO,
			&limit, sizeof(limit)))
		return 0;
	agent_fail(agent, "cannot set a timeout: %s", strerror(errno));
	return -1;
}

/*
 * While batches follow each other, one costs three system calls: the receive, the
 * write and the PULL. What await_records() does is done once in BUSY_MS then.
 */
void *disk_run(void *context)
{
	struct agent *agent = context;
	struct pollfd stop = { .fd = agent->stop, .events = POLLIN };
	struct log_space space = { 0 };
	struct wal_presence presence = { 0 };
	uint64_t check = 0, busy_until = 0, now;
	bool warned = false;
	int result;

	pthread_setname_np(pthread_self(), "disk");
	realtime_keep_io_class();
	while (atomic_load(&agent->gap_after))
		if (poll(&stop, 1, FULL_MS) > 0)
			return NULL;
	if (limit_receive(agent) || pull(agent))
		return NULL;
	for (;;) {
		now = agent_now();
		if (now >= check) {
			if (!await_log(agent, &presence))
				return NULL;
			check = agent_now() + CHECK_MS * 1000000ULL;
		}
		/* A deleted segment may become the space for the next one. */
		if (log_space_keep(agent, &space))
			return NULL;
		look_ahead(agent, &space, &warned);
		heard_keep(agent, false);
		/* Write nothing for now: a snapshot will make room. */
		if (log_space_waits(agent, &space)) {
			note_end(agent);
			if (poll(&stop, 1, FULL_MS) > 0)
				return NULL;
			continue;
		}
		if (now >= busy_until || wal_zero_is_due(&agent->wal)) {
			result = await_records(agent, &space);
			if (result < 0)
				return NULL;
			if (!result)
				continue;
			busy_until = agent_now() + BUSY_MS * 1000000ULL;
		}
		result = serve(agent);
		if (result == -EAGAIN)
			busy_until = 0;
		else if (result)
			return NULL;
	}
}
