// SPDX-License-Identifier: GPL-2.0
#include "kernel/group.h"
#include "runtime/wait.h"
#include "runtime/warnings.h"
#include "sync/log_lost.h"
#include "sync/replica.h"

#define LOST_CHECKS	10	/* then a missing segment is repaired */

bool log_await(struct wal_presence *presence)
{
	unsigned int checks = 0;

	while (!wal_present(&storage.wal, presence)) {
		if (++checks == LOST_CHECKS)
			repair_suspect();
		atomic_store(&storage.state.lost, true);
		warning_raise(WARNING_STATE_DIRECTORY,
			      "the state directory %s %s, so member %u does not vote. Before this host restarts, run paxosctl snapshot save FILE, and then move the files back, or replace the member (see A LOST STATE DIRECTORY in paxosd(8))",
			      storage.wal.path, presence->fault,
			      process.config.self);
		if (agent_sleep(LOG_CHECK_MS))
			return false;
	}
	if (atomic_exchange(&storage.state.lost, false))
		warning_clear(WARNING_STATE_DIRECTORY);
	return true;
}

/* A busy log may run into its deleted directory before the next check does. */
void disk_write_failed(void)
{
	struct wal_presence presence = { 0 };

	if (!log_await(&presence))
		return;
	atomic_store(&storage.fatal_error, storage.wal.cause);
	agent_fail_as(agent_wal_fault(), "%s", storage.wal.error);
	group_disk_error(&netlinks.space, process.config.group, netlink_port(&netlinks.attached),
			 storage.wal.cause);
}
