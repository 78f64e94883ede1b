// SPDX-License-Identifier: GPL-2.0
/*
 * When a snapshot is taken: when the log has grown enough since the last one
 * (pace.h), when it cannot be trimmed before there is one, or when a person or
 * another member asks. None is taken while a needed subsystem is missing
 * (subsystem.h); this member then copies the snapshots of others instead.
 */

#include <endian.h>
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include "base/mutex.h"
#include "base/say.h"
#include "kernel/group.h"
#include "storage/snapshot/store.h"
#include "storage/snapshot/verified.h"
#include "storage/wal/summary.h"
#include "sync/log_space.h"
#include "sync/replica.h"
#include "sync/snapshot/pace.h"
#include "sync/snapshot/pull.h"
#include "sync/snapshot/snapshot.h"
#include "sync/snapshot/subsystem.h"
#include "sync/snapshot/unused_store.h"

#define LOOK_MS		100
#define QUIET_LOOK_MS	1000
#define CATCH_UP_NS	10000000000ULL
#define RETRY_NS	5000000000ULL
#define RETRY_BYTE_NS	30	/* more for each wasted byte: 4 minutes for 8 GiB */
#define TELL_NS		60000000000ULL

void snapshots_init(struct snapshots *snapshots)
{
	memset(snapshots, 0, sizeof(*snapshots));
	mutex_init_inheriting(&snapshots->lock);
	mutex_init_inheriting(&snapshots->digests.lock);
	/* Nothing is deleted before it is known who needs it. */
	snapshots->stands = true;
}

uint64_t snapshot_limit(void)
{
	const struct snapshots *snapshots = &replica.snapshots;

	return atomic_load(&snapshots->stands) ? atomic_load(&snapshots->slot) :
						 UINT64_MAX;
}

static uint32_t port(void)
{
	return netlink_port(&netlinks.attached);
}

bool snapshot_is_ours(const struct snapshot_about *about)
{
	const struct wal_recovery *recovery = &storage.wal.recovery;
	const struct config *config = &process.config;

	return about->group == config->group &&
	       (!memcmp(about->cluster, config->cluster,
			sizeof(config->cluster)) ||
		(recovery->time &&
		 !memcmp(about->cluster, recovery->former,
			 sizeof(recovery->former)) &&
		 about->slot <= le64toh(recovery->commit)));
}

/* Damage is logged once. The scrub sets the file aside. */
static bool verify(struct snapshot *snapshot, uint64_t slot,
		   struct snapshot_content *content)
{
	const struct config *config = &process.config;
	char name[SNAPSHOT_FILE_SIZE], error[WAL_ERROR_SIZE] = "";

	snapshot_file_name(name, slot);
	if (!verified_get(storage.state.directory, slot, content, error, sizeof(error)) &&
	    content->about.slot == slot && snapshot_is_ours(&content->about))
		return true;
	if (slot > snapshot->damaged)
		say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED, .slot = slot),
			  "%s/%s cannot be used: %s", config->state_directory,
			  name, error[0] ? error :
			  "it belongs to another slot, group or cluster");
	if (slot > snapshot->damaged) {
		snapshot->damaged = slot;
		repair_suspect();
	}
	return false;
}

bool snapshot_newest(struct snapshot *snapshot, uint64_t most,
		     struct snapshot_content *content)
{
	const int directory = storage.state.directory;
	uint64_t slots[SNAPSHOTS_LISTED];
	const unsigned int n = snapshot_list(directory, slots);
	unsigned int i;

	for (i = 0; i < n; i++)
		if (slots[i] <= most && verify(snapshot, slots[i], content))
			return true;
	memset(content, 0, sizeof(*content));
	return false;
}

__attribute__((format(printf, 2, 3)))
static int fails(struct snapshot *snapshot, const char *format, ...)
{
	const uint64_t now = agent_now();
	va_list args;

	atomic_store(&replica.snapshots.fails, true);
	va_start(args, format);
	vsnprintf(snapshot->error, sizeof(snapshot->error), format, args);
	va_end(args);
	if (snapshot->told && now - snapshot->told < TELL_NS)
		return -1;
	snapshot->told = now;
	say_warning("no snapshot: %s", snapshot->error);
	return -1;
}

/* No failure: the next look tries again. */
static int not_yet(struct snapshot *snapshot, const char *why)
{
	snprintf(snapshot->error, sizeof(snapshot->error), "%s", why);
	return -EAGAIN;
}

/* The kernel ends a snapshot that waits for such a consumer. */
static bool any_needs_feeding(void)
{
	struct consumers consumers;
	unsigned int i;

	if (consumer_list(&netlinks.consumer, process.config.group, &consumers))
		return false;
	for (i = 0; i < consumers.n; i++)
		if (consumers.list[i].saves && consumers.list[i].wants)
			return true;
	return false;
}

static int save(struct snapshot *snapshot, struct snapshot_writer *writer,
		const struct consumer_snapshot *begun, bool unused)
{
	const struct config *config = &process.config;
	const struct snapshot_about about = {
		.group = config->group,
		.epoch = begun->epoch,
		.member = config->self,
		.slot = begun->slot,
		.time = time(NULL),
	};
	const struct snapshot_pull pull = {
		.netlink = &netlinks.consumer,
		.group = config->group,
		.agent = port(),
		.size = &replica.snapshots.size,
	};
	struct snapshot_about whole = about;

	memcpy(whole.cluster, config->cluster, sizeof(whole.cluster));
	if (snapshot_create(writer, storage.state.directory, &whole,
			    begun->checkpoint, begun->length) ||
	    snapshot_pull(&pull, &begun->consumers, writer) ||
	    (unused && unused_store_save(writer)) || snapshot_finish(writer))
		return any_needs_feeding() ?
		       not_yet(snapshot, "a subsystem has fallen behind") :
		       fails(snapshot, "%s", writer->error);
	return 0;
}

static void publish(struct snapshot *snapshot)
{
	struct snapshots *shared = &replica.snapshots;
	const struct consumers *consumers = &snapshot->consumers;
	const bool unused = unused_store_so_far(snapshot);
	/* A snapshot that lacks a consumer's true state cannot replace any slots. */
	const bool lacks = atomic_load(&shared->digests.withheld) ||
			   names_unsaved(&snapshot->needed, &snapshot->content) ||
			   (unused && !snapshot_has(&snapshot->content, STORE_NAME));
	/* The store's first entry may have come since the last look. */
	bool stands = snapshot->needed.n || unused ||
		      (atomic_load(&storage.index.store_used) &&
		       !config_retires(&process.config, STORE_NAME));
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		stands |= consumers->list[i].saves;
	atomic_store(&shared->slot,
		     lacks ? 0 : snapshot->content.about.slot);
	atomic_store(&shared->size, snapshot->content.size);
	atomic_store(&shared->stands, stands);
	atomic_store(&shared->known, true);
}

/* Would a snapshot of @consumers have something that the newest one lacks? */
static bool is_fresh(const struct snapshot *snapshot,
		     const struct consumers *consumers)
{
	const struct snapshot_content *content = &snapshot->content;
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].saves &&
		    !snapshot_has(content, consumers->list[i].name))
			return true;
	if (!content->n)
		return false;
	/* It was deleted, and a trimmed log is useless without it. */
	if (snapshot_absent(storage.state.directory, content->about.slot))
		return true;
	/* One of a former cluster does not help hosts that join this one. */
	return memcmp(content->about.cluster, process.config.cluster, PAXOS_CLUSTER_SIZE) ||
	       (!snapshot_has(content, STORE_NAME) &&
		unused_store_so_far(snapshot));
}

/* Returns 1: it was written; 0: the newest one is as good; or an error. */
static int take_begun(struct snapshot *snapshot,
		      const struct consumer_snapshot *begun)
{
	struct snapshot_writer writer = { .fd = -1 };
	const bool unused = !subsystem_is_open(&begun->consumers, STORE_NAME) &&
			    unused_store_so_far(snapshot);
	const char *gone = subsystem_missing(snapshot, &begun->consumers);
	int result;

	if (gone && !subsystem_is_on_disk(snapshot, gone))
		return fails(snapshot, "this member lacks the state of '%s', and no other member has sent it yet: see SNAPSHOTS in paxosd(8). paxosctl snapshot save --rescue saves the rest",
			     gone);
	if (gone)
		return fails(snapshot, "'%s' does not have the group open, but its state belongs in the snapshot. Load its module (modprobe paxos_%s, after rmmod if it is loaded), list it under RetiredSubsystems in the configuration if that state is not needed, or save the rest with paxosctl snapshot save --rescue",
			     gone, gone);
	if (unused && !unused_store_up_to(snapshot, begun->slot))
		return not_yet(snapshot, "the store is not open yet");
	/* A person must not mistake an empty store for a backup of plain values. */
	if (!begun->consumers.n && (!unused || snapshot->requested))
		return fails(snapshot, "no kernel subsystem that has snapshots has the group open");
	if (begun->slot == snapshot->content.about.slot &&
	    !is_fresh(snapshot, &begun->consumers))
		return 0;
	atomic_store(&replica.snapshots.saving, true);
	result = save(snapshot, &writer, begun, unused);
	atomic_store(&replica.snapshots.saving, false);
	snapshot_abandon(&writer);
	snapshot->wasted = result ? writer.at : 0;
	return result ?: 1;
}

static int adopt_taken(struct snapshot *snapshot, const struct consumer_snapshot *begun)
{
	verified_forget();
	if (!verify(snapshot, begun->slot, &snapshot->content))
		return fails(snapshot,
			     "the file that was written cannot be read");
	publish(snapshot);
	snapshot_prune(storage.state.directory, atomic_load(&replica.snapshots.kept));
	say_about(LOG_INFO, SAY(.slot = begun->slot),
		  "snapshot at slot %" PRIu64 ": %" PRIu64
		  " bytes of %u subsystems, in %" PRIu64 " ms",
		  begun->slot, snapshot->content.size, begun->consumers.n,
		  (agent_now() - snapshot->began) / 1000000);
	return 0;
}

static int take(struct snapshot *snapshot)
{
	static struct consumer_snapshot begun;	/* too large for a stack */
	int result;

	snapshot->began = agent_now();
	if (atomic_load(&storage.state.lost))
		return fails(snapshot, "the state directory is gone");
	if (atomic_load(&replica.snapshots.digests.withheld))
		return fails(snapshot, "this member's state differs from another's: see paxosctl status");
	result = consumer_begin_snapshot(&netlinks.consumer, process.config.group,
					 port(), &begun);
	if ((result == -EAGAIN || result == -EBUSY) &&
	    (snapshot->requested || atomic_load(&replica.gap_after)))
		return not_yet(snapshot, netlinks.consumer.error);
	if (result)
		return fails(snapshot, "%s", netlinks.consumer.error);
	result = take_begun(snapshot, &begun);
	if (consumer_end_snapshot(&netlinks.consumer, process.config.group,
				  port()) && result >= 0)
		return fails(snapshot, "%s", netlinks.consumer.error);
	/* The consumers need not hold their views while the file is verified. */
	if (result > 0) {
		atomic_store(&replica.snapshots.unpruned, true);
		result = adopt_taken(snapshot, &begun);
		atomic_store(&replica.snapshots.unpruned, false);
	}
	if (result)
		return result;
	snapshot->told = 0;
	atomic_store(&replica.snapshots.fails, false);
	atomic_store(&replica.snapshots.wanted, false);
	return 0;
}

/* A new consumer gets its first snapshot soon, to keep its state safe. */
static bool is_due(struct snapshot *snapshot)
{
	const struct snapshots *shared = &replica.snapshots;
	const uint64_t sought = atomic_load(&shared->sought);
	const uint64_t slot = snapshot->content.about.slot, size = snapshot->content.size;
	bool saves = false, fresh = is_fresh(snapshot, &snapshot->consumers);
	unsigned int i;

	for (i = 0; i < snapshot->consumers.n; i++)
		saves |= snapshot->consumers.list[i].saves;
	fresh |= sought > slot && sought <= snapshot->consumers.commit &&
		 atomic_load(&shared->stands);
	if (atomic_load(&shared->wanted) ||
	    (saves && snapshot->consumers.commit > slot && pace_is_due(slot, size)))
		snapshot->due = snapshot->due ?: agent_now();
	else
		snapshot->due = 0;
	return snapshot->consumers.commit &&
	       (!atomic_load(&shared->fails) ||
		agent_now() - snapshot->began >= RETRY_NS + snapshot->wasted * RETRY_BYTE_NS) &&
	       (fresh || (snapshot->due && pace_has_turn(slot, size, snapshot->due)));
}

static uint32_t requests(struct snapshots *shared)
{
	uint32_t asked;

	pthread_mutex_lock(&shared->lock);
	asked = shared->asked;
	pthread_mutex_unlock(&shared->lock);
	return asked;
}

/*
 * If a person has asked for a snapshot, take it and answer. A subsystem gets some
 * time to catch up, or to release the previous snapshot.
 */
static void answer(struct snapshot *snapshot, uint32_t asked)
{
	struct snapshots *shared = &replica.snapshots;
	const uint64_t now = agent_now();

	if (asked == shared->done)
		return;
	snapshot->told = now;	/* the answer says it, not the log */
	snapshot->error[0] = '\0';
	snapshot->requested = snapshot->requested ?: now;
	if (take(snapshot) == -EAGAIN && now - snapshot->requested < CATCH_UP_NS)
		return;
	snapshot->requested = 0;
	pthread_mutex_lock(&shared->lock);
	shared->done = asked;
	memcpy(shared->error, snapshot->error, sizeof(shared->error));
	pthread_mutex_unlock(&shared->lock);
}

static int pause_ms(void)
{
	struct snapshots *shared = &replica.snapshots;

	return atomic_load(&replica.quiet) && requests(shared) == shared->done ?
	       QUIET_LOOK_MS : LOOK_MS;
}

static void adopt_fetched(struct snapshot *snapshot)
{
	struct snapshots *shared = &replica.snapshots;

	if (!atomic_load(&shared->fetched))
		return;
	snapshot_newest(snapshot, UINT64_MAX, &snapshot->content);
	snapshot_prune(storage.state.directory, atomic_load(&shared->kept));
	atomic_store(&shared->lacks, 0);
	atomic_store(&shared->fetched, false);
}

/*
 * Ask for another member's snapshot if the newest one here does not reach the
 * log or lacks a subsystem, or if a newer one is wanted and cannot be taken.
 */
static void look_for_more(struct snapshot *snapshot)
{
	struct snapshots *shared = &replica.snapshots;
	const struct consumers *consumers = &snapshot->consumers;
	const uint64_t base = wal_index_first(&storage.index) - 1;
	const uint64_t slot = snapshot->content.about.slot;
	const bool missing = subsystem_missing(snapshot, consumers);
	uint64_t least = 0;
	unsigned int i;

	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].wants && atomic_load(&shared->urgent))
			return;		/* feed.c has said what it takes */
	if (slot < base)
		least = base;
	else if (missing && base && snapshot->awaited.n)
		least = slot;
	else if (missing && atomic_load(&shared->wanted))
		least = slot + 1;
	atomic_store(&shared->urgent, false);
	atomic_store(&shared->lacks, least);
}

void snapshot_reject(struct snapshot *snapshot, uint64_t slot)
{
	const char *path = process.config.state_directory;
	char name[SNAPSHOT_FILE_SIZE];

	snapshot_file_name(name, slot);
	if (snapshot_set_aside(storage.state.directory, slot))
		say_error("%s/%s was made from a log that differs from the others', and cannot be renamed: %s. Remove it",
			  path, name, strerror(errno));
	else
		say_warning("%s/%s was made from a log that differs from the others': it is now %s.diverged",
			    path, name, name);
	snapshot_newest(snapshot, UINT64_MAX, &snapshot->content);
	publish(snapshot);
}

/*
 * The log here differs from the others'. Snapshots from after the last slot at
 * which another member had the same checksum must not be used when this member
 * starts again.
 */
static void look_for_divergence(struct snapshot *snapshot)
{
	const bool was = snapshot->halted;
	uint64_t slots[SNAPSHOTS_LISTED];
	struct group_state state;
	unsigned int i, n;

	/* A member that has halted is not quiet, from the next heartbeat on. */
	if (!was && atomic_load(&replica.quiet) &&
	    atomic_load(&process.interval) <= QUIET_LOOK_MS)
		return;
	if (group_get(&netlinks.consumer, process.config.group, &state))
		return;
	snapshot->halted = state.halted;
	if (was || !state.halted)
		return;
	n = snapshot_list(storage.state.directory, slots);
	for (i = 0; i < n && slots[i] > state.agreed; i++)
		snapshot_reject(snapshot, slots[i]);
}

static void report(struct snapshot *snapshot)
{
	const uint64_t slot = snapshot->content.about.slot;
	const bool unsaved = atomic_load(&replica.snapshots.fails) &&
			     atomic_load(&replica.snapshots.wanted);
	const char *missing = subsystem_missing(snapshot, &snapshot->consumers);

	missing = missing ?: "";
	if ((slot == snapshot->shown && unsaved == snapshot->unsaved &&
	     !strcmp(missing, snapshot->missing)) ||
	    consumer_report(&netlinks.consumer, process.config.group,
			    port(), slot, unsaved, missing))
		return;
	snapshot->shown = slot;
	snapshot->unsaved = unsaved;
	snprintf(snapshot->missing, sizeof(snapshot->missing), "%s", missing);
}

/* A start still verifies what the kernel and its subsystems will be given. */
static void summarize(struct snapshot *snapshot)
{
	const uint64_t saved = atomic_load(&replica.snapshots.slot);
	uint64_t limit = storage_old_slots();

	if (snapshot->needed.n && saved < limit)
		limit = saved;
	if (!atomic_load(&storage.state.lost) && wal_summary_keep(&storage.wal, limit))
		say_warning("%s/%s: cannot write: %s. The next start will read more of the log",
			    process.config.state_directory, WAL_SUMMARY,
			    strerror(errno));
}

static void look(struct snapshot *snapshot)
{
	const struct consumers *consumers = &snapshot->consumers;
	const uint32_t asked = requests(&replica.snapshots);
	unsigned int i;

	adopt_fetched(snapshot);
	/* If something is wrong with the group, the heart thread says so. */
	if (subsystem_look(snapshot, asked != replica.snapshots.done))
		return;
	digests_look(snapshot);
	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY)
		return;
	gap_look(snapshot);
	publish(snapshot);
	look_for_divergence(snapshot);
	look_for_more(snapshot);
	for (i = 0; i < consumers->n; i++)
		if (consumers->list[i].wants &&
		    (!snapshot->unread ||
		     agent_now() - snapshot->unread >= RETRY_NS))
			snapshot_feed(snapshot, &consumers->list[i]);
	answer(snapshot, asked);
	if (is_due(snapshot))
		take(snapshot);
	report(snapshot);
	summarize(snapshot);
}

void *snapshot_run(void *unused __attribute__((unused)))
{
	static struct snapshot snapshot;	/* too large for a stack */

	agent_lower_priority("snapshot");
	snapshot_tidy(storage.state.directory);
	/* The log must know its room before a large file has been verified. */
	atomic_store(&replica.snapshots.size,
		     snapshot_newest_size(storage.state.directory));
	snapshot_newest(&snapshot, UINT64_MAX, &snapshot.content);
	awaited_read(storage.state.directory, &snapshot.awaited);
	while (!quiet_wait(QUIET_SNAPSHOT, pause_ms())) {
		look(&snapshot);
		/* That may last for ever, so it does not end the quiet. */
		if (atomic_load(&replica.snapshots.lacks))
			quiet_wake(QUIET_TRANSFER);
	}
	return NULL;
}
