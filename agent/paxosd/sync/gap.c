// SPDX-License-Identifier: GPL-2.0
/*
 * The lost members may have chosen slots that the survivor never saw, and clients
 * hold these as revisions and fencing tokens. Subsystems can skip slots only by
 * loading a snapshot, and only a running group can take one. So `recover` leaves
 * an order in GAP_FILE, and the agent's next start carries it out:
 *
 *  1. The disk thread waits, so nothing is promised or chosen.
 *  2. The subsystems apply the log, and a snapshot is taken at its end.
 *  3. That is copied to a later slot (advance.h).
 *  4. The kernel continues after the copy, like a member that was far behind.
 *  5. The disk thread starts, and writes the kernel's Trim record.
 *
 * The order counts only while the log ends where the recovery left it. After a
 * crash, the next start therefore continues where this one stopped.
 */

#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>
#include "base/say.h"
#include "base/wrong.h"
#include "kernel/kernel_learn.h"
#include "runtime/wait.h"
#include "runtime/warnings.h"
#include "storage/snapshot/raw.h"
#include "storage/snapshot/store.h"
#include "sync/gap.h"
#include "sync/replica.h"
#include "sync/snapshot/advance.h"

#define RETRY_MS	5000

int gap_order(bool wanted)
{
	if (wanted ? !state_write(&storage.state, GAP_FILE, "", 0) :
		     !state_remove(&storage.state, GAP_FILE))
		return 0;
	return say_failed("%s/%s: cannot write: %s", process.config.state_directory,
			  GAP_FILE, strerror(errno));
}

static bool gap_is_ordered(void)
{
	return state_has(&storage.state, GAP_FILE) || errno != ENOENT;
}

void gap_open(void)
{
	const uint64_t decided = le64toh(storage.wal.recovery.decided);

	/* Even without an order: one that was withdrawn may have left its copy. */
	if (decided && wal_index_chosen(&storage.index) == decided)
		atomic_store(&replica.gap_after, decided);
	else if (gap_is_ordered())
		gap_order(false);
}

/* Step 3. The copy becomes the newest snapshot. */
static int gap_copy(struct snapshot *snapshot)
{
	static struct snapshot_content to;	/* too large for a stack */
	const int directory = storage.state.directory;
	char name[SNAPSHOT_FILE_SIZE];
	int from, result;

	to = snapshot->content;
	from = snapshot_open_raw(directory, to.about.slot, &to.size);
	if (from < 0)
		return wrong(snapshot->error, sizeof(snapshot->error), "%s: %s",
			     snapshot_file_name(name, to.about.slot), strerror(errno));
	to.about.slot = advance_slot(&to.about, advance_store_of(from).lead, 0, advance_clock());
	result = advance_copy(from, directory, &to, snapshot->error, sizeof(snapshot->error));
	close(from);
	if (!result)
		snapshot_newest(snapshot, UINT64_MAX, &snapshot->content);
	return result;
}

/* Step 4. */
static int gap_skip(struct snapshot *snapshot, uint64_t after)
{
	const struct snapshot_content *content = &snapshot->content;
	const struct kernel_learn learn = {
		.netlink = &netlinks.consumer,
		.group = process.config.group,
		.agent = netlink_port(&netlinks.attached),
		.from = process.config.self,
		.goal = content->about.slot,
	};
	int error;

	error = kernel_learn_snapshot(&learn, learn.goal, true,
				      content->checkpoint,
				      content->checkpoint_length);
	if (!error) {
		say_notice("the log continues at slot %" PRIu64 " after slot %" PRIu64
			   ", so that no revision or fencing token of the former cluster repeats",
			   learn.goal + 1, after);
		return 0;
	}
	return wrong(snapshot->error, sizeof(snapshot->error), "%s",
		     error == -ENOTEMPTY ?
		     "a kernel subsystem that cannot load snapshots has the group open" :
		     netlinks.consumer.error);
}

/* Undo step 3. Without the gap, the copy would seem to cover future slots. */
static int gap_discard(struct snapshot *snapshot)
{
	char name[SNAPSHOT_FILE_SIZE];

	snapshot_file_name(name, snapshot->content.about.slot);
	if (snapshot_remove(storage.state.directory, name))
		return wrong(snapshot->error, sizeof(snapshot->error),
			     "cannot remove %s: %s", name, strerror(errno));
	snapshot_newest(snapshot, UINT64_MAX, &snapshot->content);
	return 0;
}

/* Returns 1: the member may vote; 0: not yet; -1: see snapshot->error. */
static int gap_step(struct snapshot *snapshot, uint64_t after)
{
	const bool ordered = gap_is_ordered();
	const uint64_t newest = snapshot->content.about.slot;

	if (snapshot->consumers.commit > after)
		return 1;
	if (newest > after)
		return ordered ? gap_skip(snapshot, after) : gap_discard(snapshot);
	/* A group of plain values has nothing but its log, and must keep it. */
	if (!ordered || !snapshot->needed.n)
		return 1;
	if (newest == after && !names_unsaved(&snapshot->needed, &snapshot->content))
		return gap_copy(snapshot);
	atomic_store(&replica.snapshots.wanted, true);
	return atomic_load(&replica.snapshots.fails) ? -1 : 0;
}

void gap_look(struct snapshot *snapshot)
{
	const uint64_t after = atomic_load(&replica.gap_after);
	const int result = after ? gap_step(snapshot, after) : 0;

	if (result > 0) {
		warning_clear(WARNING_RECOVERY);
		atomic_store(&replica.snapshots.wanted, false);
		atomic_store(&replica.gap_after, 0);
	} else if (result < 0) {
		warning_raise(WARNING_RECOVERY,
			      "the recovered member cannot vote until it has left a gap in its slots: %s. To continue without the gap, so that fencing tokens may repeat, remove %s/%s",
			      snapshot->error, process.config.state_directory,
			      GAP_FILE);
		agent_sleep(RETRY_MS);
	}
}
