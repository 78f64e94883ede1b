// SPDX-License-Identifier: GPL-2.0
/*
 * Gives a consumer what it lacks and the kernel no longer holds, from this
 * disk: its section of the newest snapshot, if that is newer than the
 * consumer's state, and the values after it, until the consumer has reached
 * those that the kernel holds. What is not on this disk another member may have
 * (fetch.c).
 */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>
#include "base/say.h"
#include "kernel/kernel_learn.h"
#include "runtime/progress.h"
#include "runtime/wait.h"
#include "storage/snapshot/raw.h"
#include "storage/snapshot/verified.h"
#include "storage/wal/chosen.h"
#include "sync/replica.h"
#include "sync/snapshot/pull.h"
#include "sync/snapshot/snapshot.h"

#define MORE_MS		20	/* until more may be on the disk */
#define LACKS_MS	1000	/* until it is looked at again */
#define STUCK_S		30	/* how long it may have no room */
#define PATIENT_LOOKS	20	/* before a consumer is told to stop */

/**
 * struct feed - what one consumer gets
 * @slot: the values after this slot; @checkpoint is of this slot
 * @loads: before them, its section of the snapshot at @slot
 * @name: of the snapshot's file, or ""
 */
struct feed {
	struct snapshot *snapshot;
	const struct consumer *consumer;
	uint32_t port;
	uint64_t slot;
	bool loads;
	const uint8_t *checkpoint;
	uint32_t length;
	char name[SNAPSHOT_FILE_SIZE];
};

/* Choose where to begin. False: nothing here helps. */
static bool choose(struct feed *feed)
{
	static struct snapshot_content content;	/* too large for a stack */
	static uint8_t base[WAL_CHECKPOINT_MAX];
	struct snapshot *snapshot = feed->snapshot;
	struct wal_index *index = &storage.index;
	const struct consumer *consumer = feed->consumer;
	const uint64_t first = wal_index_first(index);
	const bool reloads = consumer->differs == PAXOS_NL_DIFFERS_RELOADS;
	uint64_t most = snapshot->consumers.commit;

	for (; snapshot_newest(snapshot, most, &content);
	     most = content.about.slot - 1) {
		feed->slot = content.about.slot;
		feed->checkpoint = content.checkpoint;
		feed->length = content.checkpoint_length;
		snapshot_file_name(feed->name, feed->slot);
		if (feed->slot + 1 < first)
			break;
		feed->loads = feed->slot + reloads >= consumer->next;
		if (feed->loads ? consumer->loads &&
				  snapshot_has(&content, consumer->name) :
				  consumer->next && !reloads)
			return true;
	}
	feed->loads = false;
	feed->name[0] = '\0';
	feed->slot = first > 1 ? wal_index_begins(index, base, &feed->length) :
				 0;
	feed->checkpoint = base;
	return !reloads && consumer->next && feed->slot < consumer->next;
}

/*
 * The consumer has no room. Returns 0: try again; 1: the agent ends;
 * -ETIMEDOUT: it has had none for so long that others come first.
 */
static int await_room(struct feed *feed, uint64_t since)
{
	if (agent_now() - since < STUCK_S * 1000000000ULL)
		return snapshot_naps(since);
	say_warning("'%s' has made no progress in catching up for %d s: is its apply() stuck?",
		    feed->consumer->name, STUCK_S);
	return -ETIMEDOUT;
}

static int send_section(struct feed *feed, const void *bytes, uint32_t length)
{
	const uint64_t since = agent_now();
	int error, result = 0;

	do {
		error = consumer_section(&netlinks.consumer, process.config.group,
					 feed->port, feed->consumer->id, bytes,
					 length);
		if (error == -EAGAIN)
			result = await_room(feed, since);
	} while (error == -EAGAIN && !result);
	return result ?: error;
}

static int send_sections(struct feed *feed, struct snapshot_reader *reader)
{
	int result, error;

	while ((result = snapshot_read(reader)) > 0) {
		if (strcmp(reader->name, feed->consumer->name))
			continue;
		if (reader->type == SNAPSHOT_SECTION_END)
			return send_section(feed, NULL, 0);
		if (reader->type != SNAPSHOT_DATA)
			continue;
		error = send_section(feed, reader->bytes, reader->length);
		if (error || agent_sleep(0))
			return error ?: 1;
		progress_step(WORK_LOAD_SNAPSHOT, reader->at, reader->size);
	}
	/* It was intact when it was verified. */
	say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED), "%s",
		  result ? reader->error : "a section is gone");
	return -EIO;
}

static int load(struct feed *feed)
{
	struct snapshot_reader reader;
	int result;

	result = snapshot_open(&reader, storage.state.directory, feed->name);
	if (result) {
		say_warning("%s", reader.error);
		result = -EIO;
	} else {
		result = send_sections(feed, &reader);
	}
	progress_end(WORK_LOAD_SNAPSHOT);
	if (result == -EIO)
		verified_forget();
	if (reader.fd >= 0)
		snapshot_uncache(reader.fd, 0, 0);
	snapshot_close(&reader);
	return result;
}

/* Send the request again until the consumer has room for it. */
static int send_values(struct feed *feed)
{
	const uint64_t since = agent_now();
	int error, result = 0;

	do {
		error = netlink_ask(&netlinks.consumer, NULL, NULL);
		if (error == -EAGAIN)
			result = await_room(feed, since);
	} while (error == -EAGAIN && !result);
	return result ?: error;
}

/* Everything on the disk was sent: does the consumer still need more? */
static bool still_wants(struct feed *feed)
{
	struct consumers consumers;
	unsigned int i;

	if (agent_sleep(MORE_MS) ||
	    consumer_list(&netlinks.consumer, process.config.group, &consumers))
		return false;
	for (i = 0; i < consumers.n; i++)
		if (consumers.list[i].id == feed->consumer->id)
			return consumers.list[i].wants;
	return false;
}

static int walk(struct feed *feed, struct wal_chosen *chosen)
{
	const struct kernel_learn learn = { .netlink = &netlinks.consumer };
	const struct record *record;
	unsigned int n;
	int result = 0;

	while (!result) {
		consumer_begin_values(&netlinks.consumer, process.config.group,
				      feed->port, feed->consumer->id);
		for (n = 0; !wal_chosen_done(chosen) &&
			    !wal_chosen_trimmed(chosen); ) {
			result = wal_chosen_peek(chosen, &record);
			if (result < 0)
				return -EIO;
			if (!result)
				continue;
			if (kernel_learn_add(&learn, record))
				break;
			wal_chosen_take(chosen);
			n++;
		}
		result = n ? send_values(feed) : 0;
		result = result ?: agent_sleep(0);
		progress_step(WORK_APPLY_LOG, chosen->next - 1 - feed->slot,
			      MAX(wal_index_chosen(chosen->index), feed->slot) -
			      feed->slot);
		/* A newer snapshot replaces what was deleted. */
		if (!result && wal_chosen_trimmed(chosen))
			return -ESTALE;
		if (!result && wal_chosen_done(chosen) && !still_wants(feed))
			return 0;
	}
	return result;
}

static int replay(struct feed *feed)
{
	struct wal_chosen chosen;
	int result = -ENOMEM;

	if (!wal_chosen_open(&chosen, &storage.index, storage.wal.path,
			     storage.state.directory)) {
		wal_chosen_seek(&chosen, feed->slot + 1);
		result = walk(feed, &chosen);
		progress_end(WORK_APPLY_LOG);
		if (result == -EIO)
			say_about(LOG_ERR, SAY(.event = SAY_LOG_DAMAGED),
				  "cannot bring %s up to date: %s",
				  feed->consumer->name, chosen.error);
	}
	wal_chosen_close(&chosen);
	return result;
}

/* Nothing here helps. Other members may soon be heard, and have it. */
static void lacks(struct feed *feed)
{
	struct snapshot *snapshot = feed->snapshot;
	struct snapshots *shared = &replica.snapshots;
	const struct consumer *consumer = feed->consumer;
	uint64_t least = wal_index_first(&storage.index) - 1;

	/* There is a snapshot, but this member has not learned that far yet. */
	if (snapshot->content.about.slot > snapshot->consumers.commit)
		return;
	if (least + 1 < consumer->next)
		least = consumer->next - 1;
	/* An older one than the newest here would not be kept. */
	if (least < snapshot->content.about.slot)
		least = snapshot->content.about.slot;
	atomic_store(&shared->lacks, least ?: 1);
	atomic_store(&shared->urgent, consumer->loads);
	if (atomic_load(&shared->fetching) || atomic_load(&shared->fetched))
		return;
	/* Stopping is final, so wait for as long as there is hope. */
	if (snapshot->lacking_id != consumer->id ||
	    consumer->differs == PAXOS_NL_DIFFERS_RELOADS ||
	    (consumer->loads && subsystem_is_elsewhere(consumer->name)))
		snapshot->lacking = 0;
	snapshot->lacking_id = consumer->id;
	if (++snapshot->lacking < PATIENT_LOOKS) {
		agent_sleep(LACKS_MS);
		return;
	}
	snapshot->lacking = 0;
	atomic_store(&shared->urgent, false);
	say_error("'%s' lacks slots from %" PRIu64
		  " on: the log here begins with %" PRIu64
		  ", and no snapshot covers the gap: it stops",
		  consumer->name, consumer->next,
		  wal_index_first(&storage.index));
	consumer_refuse(&netlinks.consumer, process.config.group, feed->port,
			consumer->id);
}

void snapshot_feed(struct snapshot *snapshot, const struct consumer *consumer)
{
	struct feed feed = {
		.snapshot = snapshot,
		.consumer = consumer,
		.port = netlink_port(&netlinks.attached),
	};
	int result;

	/* No other member's snapshot fits a log that differs, so ask for none. */
	if (snapshot->halted && consumer->differs == PAXOS_NL_DIFFERS_RELOADS) {
		atomic_store(&replica.snapshots.urgent, false);
		return;
	}
	if (!choose(&feed)) {
		lacks(&feed);
		return;
	}
	snapshot->lacking = 0;
	atomic_store(&replica.snapshots.urgent, false);
	result = consumer_feed(&netlinks.consumer, process.config.group, feed.port,
			       consumer->id, feed.loads, feed.slot,
			       feed.checkpoint, feed.length);
	/* The kernel has another checksum at that slot: use an older one. */
	if (result == -EBADMSG && feed.name[0])
		snapshot_reject(snapshot, feed.slot);
	/*
	 * The consumer needs no more, or is gone; else the next look tries
	 * again.
	 */
	if (result)
		return;
	say_notice("%s lacks slots from %" PRIu64 " on: %s slot %" PRIu64,
		   consumer->name[0] ? consumer->name : "a consumer",
		   consumer->next,
		   feed.loads ?
			   "loading the snapshot and replaying the log after" :
			   "replaying the log after",
		   feed.slot);
	if (feed.loads)
		result = load(&feed);
	if (!result)
		result = replay(&feed);
	if (result == -EIO)
		repair_suspect();
	if (result == -EIO || result == -ETIMEDOUT)
		snapshot->unread = agent_now();
}
