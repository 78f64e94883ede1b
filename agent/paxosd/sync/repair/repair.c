// SPDX-License-Identifier: GPL-2.0
/* One repair of the log, whether the member runs meanwhile or not. */

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/wrong.h"
#include "runtime/systemd.h"
#include "runtime/wait.h"
#include "runtime/warnings.h"
#include "storage/repair/swap.h"
#include "storage/snapshot/store.h"
#include "sync/repair/peers.h"
#include "sync/replica.h"

#define LISTEN_MS	3000	/* for heartbeats of members that the log has lost */
#define ROUND_MS	1000
#define PATIENT_ROUNDS	5		/* before a checkpoint replaces slots */
#define FIND_ROUNDS	3		/* to find members that have moved */
#define ATTEMPT_NS	20000000000ULL	/* and ten times as long as the survey took */
#define PLACES_TOLD	10
#define REPAIRED	"PAXOSD_REPAIRED"	/* carries the count over to the next life */

/**
 * struct attempt - an attempt to repair the log
 * @state: of the kernel, in this round
 * @closed: it is known what the end of the log held
 * @by_kernel: the new log is to begin where the kernel is
 * @outrun: the next attempt must do that
 * @rounds: in a row without a value
 * @waits: what for, as it was last logged
 */
struct attempt {
	struct mend *mend;
	struct peers peers;
	struct group_state state;
	bool closed;
	bool by_kernel;
	bool outrun;
	unsigned int rounds;
	char waits[CONTROL_WARNING_SIZE];
};

int repair_open(void)
{
	const char *repaired = getenv(REPAIRED);

	storage.disk.repaired = repaired ? strtoull(repaired, NULL, 10) : 0;
	storage.disk.damaged = storage.disk.repaired;
	replica.repair.suspect = eventfd(0, EFD_CLOEXEC);
	replica.repair.ready = eventfd(0, EFD_CLOEXEC);
	return replica.repair.suspect < 0 || replica.repair.ready < 0 ? -1 : 0;
}

void repair_suspect(void)
{
	/* Only the agent that runs a member has one. */
	if (replica.repair.suspect > 0 && eventfd_write(replica.repair.suspect, 1))
		abort();
}

void repair_limits(struct mend_limits *limits)
{
	*limits = (struct mend_limits){
		.slots = process.config.log_size ?: CONFIG_LOG_SIZE_DEFAULT,
		.bytes = process.config.bytes ?: CONFIG_MEMORY_DEFAULT,
		.segment = storage.wal.size,
	};
}

static void warn(const char *what)
{
	if (process.standby)
		warning_raise(WARNING_DAMAGE,
			      "the log in %s is damaged, and member %u does not vote until it is repaired: %s",
			      storage.wal.path, process.config.self, what);
	else
		warning_caution(WARNING_DAMAGE,
				"the log in %s is damaged; member %u votes, but could not restart: %s",
				storage.wal.path, process.config.self, what);
}

static void found(void *context, const char *text)
{
	struct attempt *attempt = context;

	/* An earlier attempt has counted it. */
	if (attempt->mend->survey.scan.faults <= replica.repair.places)
		return;
	atomic_fetch_add(&storage.disk.damaged, 1);
	if (++replica.repair.places <= PLACES_TOLD)
		say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED), "%s", text);
	if (replica.repair.places == 1)
		warn("the repair is under way");
}

static bool is_stopped(void *context, size_t bytes)
{
	(void)context, (void)bytes;
	return agent_sleep(0);
}

static enum repair_end fails(struct attempt *attempt, const char *why, enum repair_end end)
{
	const struct mend *mend = attempt->mend;

	if (agent_sleep(0))
		return REPAIR_STOPPED;
	if (mend && (mend->survey.scan.trimmed || mend->copy.scan.trimmed))
		return REPAIR_AGAIN;
	say_error("cannot repair the log: %s. See DAMAGED FILES in paxosd(8)", why);
	if (replica.repair.places)
		warn(why);
	return end;
}

/* Call this while the incomplete copy still takes its space. */
static enum repair_end fails_to_write(struct attempt *attempt)
{
	char why[WAL_ERROR_SIZE + 64];

	if (mend_has_room(attempt->mend))
		return fails(attempt, attempt->mend->error, REPAIR_FAILED);
	replica.repair.cramped = true;
	/* For shorten(). */
	atomic_store(&replica.snapshots.sought, attempt->state.commit);
	snprintf(why, sizeof(why), "%s. If this lasts, free some space on that disk",
		 attempt->mend->error);
	return fails(attempt, why, REPAIR_NO_ROOM);
}

/* Name the slots. @why: the end of the log is not closed, or NULL. */
static void tell_waits(struct attempt *attempt, const char *why)
{
	char slots[256], text[sizeof(attempt->waits)];

	mend_names(attempt->mend, slots, sizeof(slots));
	if (why)
		snprintf(text, sizeof(text),
			 "it may have lost votes in %s%sthe slots after %" PRIu64
			 ", and %s. If that lasts, replace this member: see DAMAGED FILES in paxosd(8)",
			 slots, *slots ? ", and in " : "", attempt->mend->survey.reach.highest, why);
	else
		snprintf(text, sizeof(text),
			 "it has lost %s, and waits for a member that knows the value chosen in slot %"
			 PRIu64, slots, mend_wanted(attempt->mend));
	if (!strcmp(text, attempt->waits))
		return;
	strcpy(attempt->waits, text);
	say_warning("member %u cannot repair its log yet: %s", process.config.self, text);
	warn(text);
	if (process.standby)
		systemd_waits("has a damaged log, and waits for other members to repair it");
}

/*
 * A kernel that runs goes on from its own open slots and lsn, so the new log must
 * match them. Values from others would not.
 */
static bool fits_kernel(const struct attempt *attempt)
{
	const struct mend *mend = attempt->mend;
	uint64_t last;

	return !attempt->by_kernel && !mend_lost(mend, mend->survey.next, &last) &&
	       (mend->source.index || mend->survey.reach.lsn >= attempt->state.durable);
}

/* Set @closed, or say @why not. 0 or -1. */
static int close_end(struct attempt *attempt, const char **why)
{
	struct mend *mend = attempt->mend;
	struct wal_reach reach;

	attempt->closed = !mend->survey.unclosed && (!mend->limits.runs || fits_kernel(attempt));
	if (attempt->closed)
		return 0;
	reach = mend->survey.reach;
	*why = mend->limits.runs ? bound_by_kernel(&attempt->state, &reach) :
				   peers_bound(&attempt->peers, &reach);
	attempt->closed = !*why;
	return *why ? 0 : mend_bound(mend, &reach);
}

static bool leap(struct attempt *attempt, uint64_t slot, const void *bytes, uint32_t length)
{
	struct mend *mend = attempt->mend;

	if (slot < mend_wanted(mend) || (mend->limits.runs && slot > mend->survey.reach.commit))
		return false;
	say_warning("no reachable log holds slot %" PRIu64
		    ": the repaired log begins after slot %" PRIu64, mend_wanted(mend), slot);
	mend_leap(mend, slot, bytes, length);
	/* This may be the only copy of the earlier values, unless they are due to be trimmed. */
	mend->keeps |= !attempt->peers.trimmed.slot || !process.config.log_space;
	return true;
}

/* NULL: it is not intact, or not this cluster's. */
static const struct snapshot_content *read_snapshot(uint64_t slot)
{
	static struct snapshot_content content;	/* too large for a stack */
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE];

	if (snapshot_verify(storage.state.directory, snapshot_file_name(name, slot), &content, error,
			    sizeof(error)) ||
	    content.about.slot != slot || content.about.group != process.config.group ||
	    memcmp(content.about.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE))
		return NULL;
	return &content;
}

/* Leave out what could be trimmed. Only a member that runs knows what that is. */
static void shorten(struct attempt *attempt)
{
	const uint64_t slot = atomic_load(&replica.snapshots.slot);
	const struct snapshot_content *content;
	struct mend *mend = attempt->mend;

	if (process.standby || !process.config.log_space || slot <= mend->base.slot ||
	    slot > snapshot_limit() || slot > mend->survey.reach.commit)
		return;
	content = read_snapshot(slot);
	if (!content)
		return;
	say_notice("to fit its disk, the repaired log is trimmed up to slot %" PRIu64, slot);
	mend_leap(mend, slot, content->checkpoint, content->checkpoint_length);
}

static bool leap_to_snapshot(struct attempt *attempt)
{
	const uint64_t wanted = mend_wanted(attempt->mend);
	const struct snapshot_content *content;
	uint64_t slots[SNAPSHOTS_LISTED];
	unsigned int n = snapshot_list(storage.state.directory, slots);

	while (n--) {
		content = slots[n] >= wanted ? read_snapshot(slots[n]) : NULL;
		if (content)
			return leap(attempt, slots[n], content->checkpoint, content->checkpoint_length);
	}
	/* If the member runs, it can take one. */
	atomic_store(&replica.snapshots.sought, wanted);
	return false;
}

/* A member that writes nothing takes no snapshot, and its log never reaches the others' bases. */
static bool leap_to_kernel(struct attempt *attempt)
{
	uint8_t bytes[WAL_CHECKPOINT_MAX];
	uint32_t length;
	uint64_t slot;

	if (!attempt->mend->limits.runs || !(process.standby || atomic_load(&storage.state.lost)) ||
	    group_checkpoint(&attempt->peers.netlink, process.config.group, &slot, bytes, &length))
		return false;
	attempt->outrun = slot > attempt->mend->survey.reach.commit;
	return leap(attempt, slot, bytes, length);
}

/* No member has sent the slot. Give it up only if one has trimmed it, or none has it. */
static bool do_without(struct attempt *attempt)
{
	const struct peers *peers = &attempt->peers;
	const struct wal_base *trimmed = &peers->trimmed;
	const uint64_t self = 1ULL << (process.config.self - 1);
	const uint64_t others = peers->members ?: peers->named & ~self;

	if (others && ++attempt->rounds % PATIENT_ROUNDS)
		return false;
	if (!trimmed->slot)
		return !(others & ~peers->answered) && leap_to_snapshot(attempt);
	return leap(attempt, trimmed->slot, trimmed->bytes, trimmed->length) ||
	       leap_to_snapshot(attempt) || leap_to_kernel(attempt);
}

/* One round. 1: nothing is missing any more; 0: it waits; -1: see mend->error. */
static int collect(struct attempt *attempt)
{
	struct mend *mend = attempt->mend;
	struct peers *peers = &attempt->peers;
	const char *why = NULL;
	int result = 1;

	/* In this order: the kernel's state must bound everything that the survey has passed. */
	if (!attempt->closed && mend->source.index && mend_survey(mend))
		return -1;
	if (group_get(&peers->netlink, process.config.group, &attempt->state))
		return mend_wrong(mend, "%s", peers->netlink.error);
	peers_find(peers, &attempt->state, mend);
	if (!attempt->closed && close_end(attempt, &why))
		return -1;
	/* At once: the kernel moves on, and may have skipped slots that the others would send. */
	if (attempt->closed && attempt->by_kernel && !leap_to_kernel(attempt) && attempt->outrun)
		return 0;
	while (attempt->closed && result > 0 && mend_wanted(mend)) {
		result = peers_fetch(peers, mend);
		if (result)
			attempt->rounds = 0;
		else
			result = do_without(attempt);
	}
	if (attempt->closed && result)
		return result;
	tell_waits(attempt, peers->members || peers->named || !why ? why : "no other member is known");
	return 0;
}

/* A kernel that runs from another log must be left alone: see start.c. */
static bool is_foreign(const struct attempt *attempt)
{
	const struct sieve *survey = &attempt->mend->survey;

	return attempt->mend->limits.runs && attempt->state.instance != survey->reach.instance &&
	       !(survey->unclosed && attempt->state.incarnation > survey->reach.incarnation);
}

static enum repair_end attempt_run(struct attempt *attempt)
{
	struct mend *mend = attempt->mend;
	const enum repair_end unaided = storage.wal.unreadable ? REPAIR_FAILED : REPAIR_HOPELESS;
	const uint64_t began = agent_now();
	unsigned int silent = 0, rounds = 0;
	uint64_t end;
	int result;

	if (mend_survey(mend))
		return fails(attempt, mend->error,
			     mend->survey.scan.wal.failed ? REPAIR_FAILED : unaided);
	if (!mend->survey.scan.faults)
		return REPAIR_INTACT;
	if (is_foreign(attempt))
		return fails(attempt, "the group in this kernel was not started from it", REPAIR_FOREIGN);
	if (mend->map)
		atomic_store(&replica.repair.serves, true);
	if (replica.repair.cramped)
		shorten(attempt);
	end = agent_now() + 10 * (agent_now() - began) + ATTEMPT_NS;
	if (mend_stage(mend))
		return fails_to_write(attempt);
	while (!(result = collect(attempt))) {
		if (process.standby && !attempt->peers.members && !attempt->peers.placed &&
		    !peers_discover(&attempt->peers) &&
		    silent++ * ROUND_MS > LISTEN_MS + process.config.interval)
			return fails(attempt, "there is no other member to ask", unaided);
		if (agent_sleep(ROUND_MS))
			return REPAIR_STOPPED;
		if (attempt->outrun)
			return REPAIR_AGAIN;
		/* Dead addresses make rounds slow, and the next attempt would count them anew. */
		if (++rounds >= FIND_ROUNDS && agent_now() >= end &&
		    (!attempt->rounds || attempt->rounds >= PATIENT_ROUNDS))
			return REPAIR_AGAIN;
	}
	/* Catch up once more, so that little is left to do while the member is silent. */
	if (result < 0 || mend_copy(mend) ||
	    (process.standby ? mend_finish(mend) || mend_check(mend) :
				  mend_check(mend) || mend_copy(mend)))
		return fails_to_write(attempt);
	return REPAIR_READY;
}

enum repair_end repair_log(void)
{
	static struct attempt attempt;	/* too large for a stack */
	const struct scan_source source = {
		.log = &storage.wal,
		.index = process.standby ? NULL : &storage.index,
		.pause = is_stopped,
		.found = found,
		.context = &attempt,
	};
	struct mend_limits limits;
	enum repair_end end;

	attempt.mend = NULL;
	attempt.closed = false;
	attempt.by_kernel = attempt.outrun;
	attempt.outrun = false;
	attempt.rounds = 0;
	repair_limits(&limits);
	if (peers_open(&attempt.peers)) {
		end = fails(&attempt, attempt.peers.error, REPAIR_FAILED);
	} else if (group_get(&attempt.peers.netlink, process.config.group, &attempt.state)) {
		end = fails(&attempt, attempt.peers.netlink.error, REPAIR_FAILED);
	} else {
		limits.runs = attempt.state.state == PAXOS_NL_STATE_RUNNING || !process.standby;
		attempt.mend = mend_new(&source, &limits);
		if (attempt.mend && process.standby && !replica.repair.mapped)
			attempt.mend->map = &storage.index;
		replica.repair.mapped |= !!attempt.mend;
		end = attempt.mend ? attempt_run(&attempt) :
				     fails(&attempt, "out of memory", REPAIR_FAILED);
	}
	peers_close(&attempt.peers);
	if (end == REPAIR_READY)
		replica.repair.mend = attempt.mend;
	else
		mend_free(attempt.mend);
	if (end == REPAIR_INTACT && replica.repair.places) {
		atomic_fetch_add(&storage.disk.repaired, replica.repair.places);
		replica.repair.places = 0;
		replica.repair.cramped = false;
		attempt.waits[0] = '\0';
		warning_clear(WARNING_DAMAGE);
	}
	return end;
}

static int install(struct mend *mend)
{
	char slots[256];

	/* The agent is stopping, and that must not end this. */
	mend->copy.scan.source.pause = NULL;
	if (!process.standby && (mend_copy(mend) || mend_finish(mend))) {
		say_error("cannot repair the log: %s", mend->error);
		return 0;
	}
	wal_close(&storage.wal);
	if (swap_commit(storage.state.directory, mend->keeps))
		return say_failed("%s: cannot put the repaired log in place: %s", storage.wal.path,
				  strerror(errno));
	mend->given = 0;
	say_about(LOG_NOTICE, SAY(.event = SAY_REPAIRED),
		  "the log in %s is repaired: damaged places: %" PRIu64 "; %s%s. Check the disk",
		  storage.wal.path, replica.repair.places,
		  *mend_names(mend, slots, sizeof(slots)) ? "copied from other members: " :
							    "no value was copied", slots);
	if (mend->keeps)
		say_warning("the repaired log lacks the slots up to %" PRIu64
			    ". The old files are kept in %s/" SWAP_KEPT "TIME",
			    mend->base.slot, storage.wal.path);
	atomic_fetch_add(&storage.disk.repaired, replica.repair.places);
	return 0;
}

int repair_conclude(void)
{
	const int result = install(replica.repair.mend);

	mend_free(replica.repair.mend);
	replica.repair.mend = NULL;
	return result;
}

int repair_pass_on(void)
{
	char count[24];

	snprintf(count, sizeof(count), "%" PRIu64, atomic_load(&storage.disk.repaired));
	return setenv(REPAIRED, count, 1);
}
