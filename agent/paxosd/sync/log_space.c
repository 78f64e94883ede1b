// SPDX-License-Identifier: GPL-2.0
/*
 * The log's space. Without LogSpace nothing is deleted. With it, what all
 * members have on their disks is deleted from three quarters of LogSpace on,
 * the oldest first. Once the next segment has no room, what is chosen and known
 * here is deleted, even if a member that is away lacks it. A warning comes
 * before that.
 *
 * Two things are never deleted: what is not chosen, and what consumers need
 * after their newest snapshot. A newer snapshot is then asked for, and waited
 * for briefly. LogSpace limits what is kept, but never stops the member: if
 * nothing can be deleted, the log grows beyond it, and a warning says so.
 *
 * A large store needs a larger log (sync/snapshot/pace.h), and a member that is
 * catching up may need twice as much again (sync/catchup/hold.h). They get that, with
 * a warning, as far as the disk still has room for the next snapshot then.
 * On a small disk, a lower limit takes the place of LogSpace (log_room.h).
 */

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>
#include "runtime/warnings.h"
#include "base/say.h"
#include "kernel/group.h"
#include "snapshot/flush.h"
#include "storage/wal/trim.h"
#include "sync/catchup/hold.h"
#include "sync/log_room.h"
#include "sync/log_lost.h"
#include "sync/log_space.h"
#include "sync/replica.h"
#include "sync/snapshot/pace.h"

#define LOOK_NS		1000000000ULL
#define LOOK_MS		1000
#define FULL_NS		50000000ULL	/* the same while nothing is written */
#define EARLY_NS	(3 * LOOK_NS)	/* at the start, to hear the others */
#define PATIENT_NS	(10 * LOOK_NS)	/* for a snapshot to make room */
#define SETTLED_NS	(10 * LOOK_NS)	/* others may fill or free the disk */
#define SEGMENT_MIN	(1 << 20)
#define STEP_SEGMENTS	16		/* deleted between two batches */

uint64_t log_space_segment(uint64_t bound)
{
	uint64_t size = bound / LOG_SPACE_SEGMENTS / WAL_BLOCK * WAL_BLOCK;

	if (!bound || size > WAL_SEGMENT_SIZE)
		return WAL_SEGMENT_SIZE;
	return size < SEGMENT_MIN ? SEGMENT_MIN : size;
}

/*
 * Each segment gets a checkpoint, also without LogSpace: a restart begins at one.
 * The first segment of a life is begun before the kernel has one.
 */
static bool needs_checkpoint(void)
{
	return wal_turns(&storage.wal) || !wal_index_heads(&storage.index);
}

int log_space_begin(void)
{
	uint8_t bytes[WAL_CHECKPOINT_MAX];
	uint32_t length;
	uint64_t slot;

	if (!needs_checkpoint())
		return 0;
	/* A segment without one is kept until a later one has a checkpoint. */
	if (group_checkpoint(&netlinks.space, process.config.group, &slot, bytes,
			     &length) || !slot)
		return 0;
	return wal_checkpoint(&storage.wal, slot, bytes, length);
}

/* The slot up to which @id has the log on its disk; false: not heard yet. */
static bool stored(uint8_t id, uint64_t *slot)
{
	const uint64_t said = atomic_load(&transport.stored[id]);

	*slot = said ? said - 1 : 0;
	return said;
}

/*
 * The slot up to which all members have the log, and the member that has
 * @least. Members that already lack what was deleted here do not count.
 */
static uint64_t all_have(uint8_t *least)
{
	const uint64_t members = atomic_load(&transport.members);
	const uint64_t first = wal_index_first(&storage.index);
	uint64_t limit = UINT64_MAX, slot;
	bool heard;
	uint8_t id;

	*least = 0;
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (id == process.config.self || !(members >> (id - 1) & 1))
			continue;
		heard = stored(id, &slot);
		if ((heard && slot + 1 < first) || slot >= limit)
			continue;
		limit = slot;
		*least = id;
	}
	return limit;
}

static int trim(const struct wal_cut *cut)
{
	int result;

	atomic_store(&storage.writing_since, agent_now());
	result = wal_trim(&storage.wal, cut);
	atomic_store(&storage.writing_since, 0);
	if (result)
		disk_write_failed();
	return result;
}

/* Log which members lack what was deleted: they cannot catch up from here. */
static void tell_lost(struct log_space *space)
{
	const uint64_t members = atomic_load(&transport.members);
	const uint64_t first = wal_index_first(&storage.index);
	uint64_t slot;
	bool heard;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		const uint64_t bit = 1ULL << (id - 1);

		if (id == process.config.self || !(members & bit))
			continue;
		heard = stored(id, &slot);
		if (slot + 1 >= first)
			space->lost &= ~bit;
		/* A member that has nothing yet begins where this log does. */
		if (slot + 1 >= first || space->lost & bit ||
		    (heard ? !slot : !space->forced))
			continue;
		space->lost |= bit;
		say_warning("the log has reached LogSpace, and slots up to %" PRIu64
			    " were deleted, but member %u is known to have only those up to %" PRIu64
			    ". It continues after a snapshot when it is back; if its status says that it cannot, replace it: paxosctl member replace %u NEW ADDRESS",
			    first - 1, id, slot, id);
	}
}

/* Warn of what will be deleted next, though a member still lacks it. */
static void look_ahead(struct log_space *space, uint8_t least, uint64_t limit)
{
	struct wal *wal = &storage.wal;
	const uint64_t used = wal_used(wal);
	struct wal_cut cut;
	char at[64];

	space->held = 0;
	space->goes = 0;
	if (!least || used <= LOG_SPACE_SOFT(space->bound) ||
	    !wal_may_cut(wal, UINT64_MAX, used - 1, &cut) || cut.slot <= limit)
		return;
	space->held = least;
	space->goes = cut.slot;
	if (space->told == space->goes)
		return;
	space->told = space->goes;
	snprintf(at, sizeof(at), "at slot %" PRIu64, limit);
	say_warning("the log takes %" PRIu64 " %% of LogSpace: at 100 %% slots %" PRIu64
		    " to %" PRIu64
		    " will be deleted, and member %u, %s, will need a snapshot to catch up",
		    used * 100 / space->bound,
		    wal_index_first(&storage.index), space->goes, least,
		    stored(least, &limit) ? at :
		    "not heard since this agent started");
}

static void report(const struct log_space *space)
{
	const struct group_space state = {
		.agent = netlink_port(&netlinks.attached),
		.used = wal_used(&storage.wal),
		.bound = space->bound,
		.first = wal_index_first(&storage.index),
		.goes = space->goes,
		.held = space->held,
	};

	/* It does not matter if this fails: the next report comes soon. */
	group_space(&netlinks.space, process.config.group, &state);
}

/*
 * If more could be deleted with a newer snapshot, ask for one, but only once
 * the consumers are known.
 */
static void ask_for_snapshot(uint64_t needed, uint64_t target)
{
	struct snapshots *snapshots = &replica.snapshots;
	struct wal_cut cut;

	atomic_store(&snapshots->wanted,
		     atomic_load(&snapshots->known) && needed != UINT64_MAX &&
			     wal_used(&storage.wal) > target &&
			     wal_may_cut(&storage.wal, UINT64_MAX, target, &cut) &&
			     cut.slot > needed);
}

/* Bytes that the next segment will add. A deleted one may have become its space. */
static uint64_t next_takes(const struct wal *wal)
{
	return wal->spare < 0 ? wal->size : 0;
}

/*
 * Delete slots up to @limit, to stay within @bound. Votes wait meanwhile, so if
 * much can go, only a part goes now. Returns 1 if something was deleted, 0, or -1.
 */
static int shrink(struct log_space *space, uint64_t limit, uint64_t bound)
{
	struct wal *wal = &storage.wal;
	const uint64_t step = wal->lowest + STEP_SEGMENTS;
	struct wal_cut cut;

	if (space->more || wal_used(wal) + next_takes(wal) <= bound ||
	    !wal_index_plan(wal->index, limit, step, &cut) ||
	    !wal_may_cut(wal, cut.slot, bound - next_takes(wal), &cut))
		return 0;
	space->more = cut.floor >= step;
	return trim(&cut) ?: 1;
}

/* The same, whoever lacks these slots. Returns 0 or -1. */
static int force_room(struct log_space *space, uint64_t limit, uint64_t bound)
{
	const int result = shrink(space, limit, bound);

	space->forced |= result > 0;
	return MIN(result, 0);
}

static void tell_raised(struct log_space *space)
{
	space->raised &= space->bound > process.config.log_space;
	if (space->raised || space->bound <= process.config.log_space ||
	    wal_used(&storage.wal) <= process.config.log_space)
		return;
	space->raised = true;
	say_warning("the log takes more than LogSpace, and may take %" PRIu64
		    " MiB for now: see THE LOG'S SPACE in paxosd(8)",
		    space->bound >> 20);
}

static void tell_lowered(struct log_space *space)
{
	if (space->lowered || space->bound >= process.config.log_space)
		return;
	space->lowered = true;
	say_notice("LogSpace is lowered from %" PRIu64 " to %" PRIu64
		   " MiB for now, to fit the log's disk: see THE LOG'S SPACE in paxosd(8)",
		   process.config.log_space >> 20, space->bound >> 20);
}

static int make_room(struct log_space *space)
{
	const uint64_t needed = snapshot_limit();
	const uint64_t usual = log_room_limit(), room = log_room_most();
	const uint64_t most = MAX(usual, room), hold = holds_limit();
	uint64_t bound = pace_log_space(atomic_load(&replica.snapshots.size)), limit;
	struct wal *wal = &storage.wal;
	uint8_t least;

	bound = MIN(MAX(bound, usual), most);
	limit = all_have(&least);
	limit = MIN(limit, MIN(needed, hold));
	space->more = false;
	if (shrink(space, limit, LOG_SPACE_SOFT(bound)) < 0)
		return -1;
	ask_for_snapshot(needed, LOG_SPACE_SOFT(bound) - next_takes(wal));
	if (hold != UINT64_MAX) {
		if (force_room(space, MIN(needed, hold), bound))
			return -1;
		bound = MIN(2 * bound, most);
	}
	if (force_room(space, needed, bound))
		return -1;
	space->bound = bound;
	tell_raised(space);
	tell_lowered(space);
	log_room_grow();
	space->starved = flush_room(wal->directory) < WAL_SEGMENT_SIZE;
	wal->full = !space->more && wal->spare < 0 &&
		    wal_used(wal) + wal->size > bound;
	if (!wal->full)
		space->full = 0;
	else if (!space->full)
		space->full = agent_now();
	if (space->early || space->more)
		return 0;
	tell_lost(space);
	limit = all_have(&least);
	look_ahead(space, least, limit);
	return 0;
}

/*
 * How long until the next look. If the log is full and does not wait, look at
 * once: the next batch may need the room.
 */
static uint64_t look_after(const struct log_space *space)
{
	if (log_space_waits(space))
		return FULL_NS;
	if (storage.wal.full)
		return 0;
	if (space->held || space->early || atomic_load(&replica.snapshots.wanted) ||
	    space->bound > process.config.log_space)
		return LOOK_NS;
	return process.config.log_space ? SETTLED_NS : UINT64_MAX;
}

int log_space_keep(struct log_space *space)
{
	const uint64_t sequence = storage.wal.end.sequence;
	const uint64_t now = agent_now();

	if (!space->since)
		space->since = now;
	if (sequence == space->sequence && !space->more &&
	    now - space->looked < look_after(space))
		return 0;
	space->early = now - space->since < EARLY_NS;
	if (process.config.log_space && make_room(space))
		return -1;
	space->sequence = storage.wal.end.sequence;
	space->looked = now;
	report(space);
	return 0;
}

bool log_space_exceeds(const struct log_space *space)
{
	if (space->starved && !atomic_load(&replica.snapshots.known))
		return false;
	return storage.wal.full &&
	       ((!space->starved && atomic_load(&replica.snapshots.wanted) &&
		 atomic_load(&replica.snapshots.fails)) ||
		agent_now() - space->full >= PATIENT_NS);
}

bool log_space_waits(const struct log_space *space)
{
	return storage.wal.full && !log_space_exceeds(space) &&
	       (space->starved || atomic_load(&replica.snapshots.size) < SNAPSHOT_LARGE) &&
	       (atomic_load(&replica.snapshots.wanted) ||
		!atomic_load(&replica.snapshots.known));
}

int log_space_wait(const struct log_space *space)
{
	return process.config.log_space &&
	       (space->held || space->early || space->more || storage.wal.full ||
		atomic_load(&replica.snapshots.wanted)) ? LOOK_MS : -1;
}
