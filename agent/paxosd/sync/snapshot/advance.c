// SPDX-License-Identifier: GPL-2.0
/*
 * Nobody knows how far the former cluster got, nor how often its backup has been
 * restored before, so no fixed distance is enough. The new slot is therefore a
 * time, however often that is done: tens of microseconds since 2025. That is ahead
 * of every cluster that has averaged less than 100,000 revisions a second, and stays
 * below 10^14, where Lua's JSON encoder begins to round, until 2056. A cluster that
 * was restored has no head start, and can overtake the clock: advance_is_ahead().
 *
 * Earlier releases took microseconds since 1970. Slots cannot go back, so their
 * successors do the same. That stays below 2^53, where other JSON libraries begin
 * to round, for two centuries.
 */

#include <endian.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include "base/clock.h"
#include "base/say.h"
#include "runtime/progress.h"
#include "sync/snapshot/advance.h"

#define US_PER_S	1000000ULL
#define YEAR_2025	(1735689600 * US_PER_S)
#define CLOCK_MIN	(1767225600 * US_PER_S)	/* the year 2026 */
#define CLOCK_MAX	(7ULL << 50)		/* 2219 */
#define BLIND_US	(1ULL << 40)		/* 12 days */
#define SKEW_US		(60 * US_PER_S)		/* between the clocks of hosts */

/* The start of the store's section: SAVED_HEAD in kmod/kv/core/saved.h, and SAVED_LEAD. */
struct store_head {
	__le64 what;
	__le32 version;
	__le32 magic;
	__le64 applied;
	__le64 compacted;
	__le64 others[3];
	__le64 lead;
};

#define STORE_MAGIC	0x534b5850
#define STORE_LEADS	6	/* the first version with that */

uint64_t advance_clock(void)
{
	return clock_us(CLOCK_REALTIME);
}

/* The slot that succeeds @reached at the time @now; 0: that clock is wrong. */
static uint64_t clock_slot(uint64_t reached, uint64_t now)
{
	if (now < CLOCK_MIN || now >= CLOCK_MAX)
		return 0;
	return reached < ADVANCE_SHORT_SLOTS ? (now - YEAR_2025) / 10 : now;
}

bool advance_is_ahead(uint64_t revision, uint64_t now)
{
	const uint64_t slot = clock_slot(revision, now + SKEW_US);

	return slot && revision > slot;
}

uint64_t advance_slot(const struct snapshot_about *about, uint64_t lead, uint64_t known,
		      uint64_t now)
{
	const uint64_t reached = MAX(about->slot + lead, known);
	const uint64_t us_per_slot = reached < ADVANCE_SHORT_SLOTS ? 10 : 1;
	const uint64_t slot = clock_slot(reached, now), gap = BLIND_US / us_per_slot;

	if (slot > reached && now / US_PER_S >= about->time &&
	    !advance_is_ahead(about->slot + lead, about->time * US_PER_S))
		return slot;
	say_warning("the clock is wrong, here or where the snapshot was taken, or the snapshot's slot is ahead of it: skipping at least %" PRIu64 " slots. Fencing tokens may repeat if another cluster is begun from the same state",
		    gap);
	return gap + (slot > reached ? slot : reached + now % BLIND_US / us_per_slot);
}

static bool has_lead(const struct store_head *head)
{
	return le32toh(head->version) >= STORE_LEADS;
}

/* The head of the store, if that is the block that was just read, or NULL. */
static struct store_head *store_head(const struct snapshot_reader *reader)
{
	struct store_head *head = (void *)reader->bytes;

	return reader->type == SNAPSHOT_DATA && reader->section_blocks == 1 &&
	       !strcmp(reader->name, STORE_NAME) &&
	       reader->length >= offsetof(struct store_head, others) &&
	       le32toh(head->magic) == STORE_MAGIC &&
	       (!has_lead(head) || reader->length >= sizeof(*head)) ? head : NULL;
}

struct advance_store advance_store_of(int from)
{
	const struct store_head *head = NULL;
	struct advance_store store = { 0 };
	struct snapshot_reader reader;
	uint32_t version;

	if (!snapshot_open_fd(&reader, from, "the snapshot"))
		while (!head && snapshot_read(&reader) > 0)
			head = store_head(&reader);
	version = head ? le32toh(head->version) : 1;
	store.level = version >= 5 ? 5 : version >= 3 ? 4 : version == 2 ? 2 : 0;
	if (head && has_lead(head))
		store = (struct advance_store){ .level = 7, .lead = le64toh(head->lead) };
	snapshot_close(&reader);
	return store;
}

static int copy_block(struct snapshot_writer *writer,
		      struct snapshot_reader *reader)
{
	struct store_head *head = store_head(reader);

	/*
	 * Even before the first write, no client sees the revision go back, and no watch resumes
	 * across changes that were lost.
	 */
	if (head && head->applied && writer->about.slot != reader->about.slot) {
		head->applied = htole64(writer->about.slot);
		head->compacted = head->applied;
		if (has_lead(head))
			head->lead = 0;
	}
	switch (reader->type) {
	case SNAPSHOT_SECTION:
		return snapshot_section_begin(writer, reader->name);
	case SNAPSHOT_DATA:
		return snapshot_bytes(writer, reader->bytes, reader->length);
	case SNAPSHOT_SECTION_END:
		return snapshot_section_end(writer);
	}
	return 0;
}

int advance_copy(int from, int directory, const struct snapshot_content *to,
		 char *error, size_t size)
{
	struct snapshot_writer writer = { .fd = -1 };
	struct snapshot_reader reader;
	int result;

	result = snapshot_open_fd(&reader, from, "the snapshot") ?:
		 snapshot_create(&writer, directory, &to->about, to->checkpoint,
				 to->checkpoint_length);
	while (!result && (result = snapshot_read(&reader)) > 0) {
		result = copy_block(&writer, &reader);
		progress_step(WORK_WRITE_SNAPSHOT, reader.at, reader.size);
	}
	progress_end(WORK_WRITE_SNAPSHOT);
	result = result ?: snapshot_finish(&writer);
	if (result)
		snprintf(error, size, "%s",
			 reader.error[0] ? reader.error : writer.error);
	snapshot_abandon(&writer);
	snapshot_close(&reader);
	return result;
}
