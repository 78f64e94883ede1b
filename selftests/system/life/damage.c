// SPDX-License-Identifier: GPL-2.0
/* A disk that returns something other than what was written. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "admin.h"
#include "machine/tree.h"

#define EARLIER		"/var/backups/earlier"
/* What an agent leaves free when it copies its log while it runs, and a little more. */
#define RESERVE		(68 << 20)

/* A block of a file in the state directory. */
struct spot {
	const char *name;
	struct inode *inode;
	uint64_t offset;
};

static size_t spot_read(const struct spot *spot, char bytes[DISK_BLOCK])
{
	const ssize_t n = inode_read(spot->inode, bytes, DISK_BLOCK, spot->offset);

	return n < 0 ? 0 : n;
}

static void spot_write(const struct spot *spot, const char *bytes, size_t size)
{
	inode_write(spot->inode, bytes, size, spot->offset);
	inode_sync_range(spot->inode, spot->offset, size);
}

/* Is there something in it that was already there in the copy? */
static bool spot_is_old(const struct spot *spot, const struct inode *earlier)
{
	static const char zeros[DISK_BLOCK];
	char now[DISK_BLOCK], then[DISK_BLOCK];
	const size_t size = spot_read(spot, now);

	return memcmp(now, zeros, size) &&
	       inode_read(earlier, then, size, spot->offset) == (ssize_t)size && !memcmp(now, then, size);
}

/* Each file is as likely as any other. Returns false if that has no old block. */
static bool spot_pick(struct step *step, const struct node *node, struct spot *spot)
{
	const struct inode *directory = tree_find(node->host, STATE), *earlier;
	const struct entry *entry, *chosen = NULL;
	uint64_t n = 0, offset = 0;

	for (entry = directory->cached.entries; entry; entry = entry->next)
		if (entry->inode->cached.size && !pick(step, ++n))
			chosen = entry;
	earlier = chosen ? directory_find(tree_find(node->host, EARLIER), chosen->name) : NULL;
	/* Only that file would tell of the loss. */
	if (!earlier || (node->lost_end && !strcmp(chosen->name, "durable")))
		return false;
	*spot = (struct spot){ chosen->name, chosen->inode };
	for (n = 0; spot->offset < spot->inode->cached.size; spot->offset += DISK_BLOCK)
		if (spot_is_old(spot, earlier) && !pick(step, ++n))
			offset = spot->offset;
	spot->offset = offset;
	return n;
}

static bool spot_damage(struct step *step, struct node *node)
{
	static const char *const kinds[] = {
		"a wrong bit", "zeros, as after a lost write", "an unreadable sector", "a misdirected write",
	};
	enum { FLIP, ZEROS, UNREADABLE, MISDIRECTED } kind = pick(step, COUNT(kinds));
	char bytes[DISK_BLOCK] = { 0 };
	struct spot spot, source;
	size_t size;

	if (!spot_pick(step, node, &spot))
		return false;
	if (kind == MISDIRECTED && !spot_pick(step, node, &source))
		return false;
	node->lost_heard |= !strcmp(spot.name, "heard");
	size = spot_read(&spot, bytes);
	narrate("host%u: %s at offset %u of %s", NUMBER(node), kinds[kind], (unsigned int)spot.offset,
		spot.name);
	if (kind == FLIP)
		bytes[pick(step, pick(step, 2) || size < 128 ? size : 128)] ^= 1 << pick(step, 8);
	else
		memset(bytes, 0, sizeof(bytes));
	if (kind == MISDIRECTED) {
		narrate("    it comes from offset %u of %s", (unsigned int)source.offset, source.name);
		spot_read(&source, bytes);
	}
	if (kind == UNREADABLE)
		inode_spoil(spot.inode, spot.offset);
	else
		spot_write(&spot, bytes, size);
	return true;
}

static uint64_t segment_number(const char *name)
{
	char *end;
	const uint64_t number = strtoull(name, &end, 10);

	return strcmp(end, ".wal") ? 0 : number;
}

static uint64_t segment_last(const struct inode *directory)
{
	const struct entry *entry;
	uint64_t last = 0;

	for (entry = directory->cached.entries; entry; entry = entry->next)
		last = MAX(last, segment_number(entry->name));
	return last;
}

/*
 * As after a check of the file system: a segment is gone, or ends within an old block.
 * @boot: that of the host when it made the copy
 */
static bool segment_damage(struct step *step, struct node *node, bool last, unsigned int boot)
{
	const struct inode *directory = tree_find(node->host, STATE);
	struct inode *durable = directory_find(directory, "durable");
	unsigned int tries = last ? 64 : 8;
	struct spot spot;
	char path[64];

	while (!spot_pick(step, node, &spot) ||
	       segment_number(spot.name) < (last ? segment_last(directory) : 1))
		if (!--tries)
			return false;
	if (segment_number(spot.name) == segment_last(directory)) {
		/* The manual allows it to lag after a power cut, which makes the disk an older copy. */
		if (!durable || !node->host->kernel || node->host->boots != boot)
			return false;
		inode_sync(durable);
		node->lost_end = true;
	}
	snprintf(path, sizeof(path), STATE "/%s", spot.name);
	if (pick(step, 2)) {
		narrate("host%u: %s is lost", NUMBER(node), path);
		tree_remove(node->host, path);
		return true;
	}
	spot.offset += pick(step, 2) * pick(step, 64);
	narrate("host%u: %s is truncated at offset %u", NUMBER(node), path, (unsigned int)spot.offset);
	inode_truncate(spot.inode, spot.offset);
	inode_sync(spot.inode);
	return true;
}

static void segments_lose(struct node *node)
{
	const struct inode *directory;
	char path[64];

	narrate("host%u loses its power, and every segment", NUMBER(node));
	host_cut_power(node->host);
	directory = tree_find(node->host, STATE);
	while (segment_last(directory)) {
		snprintf(path, sizeof(path), STATE "/%010u.wal", (unsigned int)segment_last(directory));
		tree_remove(node->host, path);
	}
}

void node_enlarge_disk(const struct node *node)
{
	struct disk *disk = node->host->disk;

	disk->capacity = MAX(disk->capacity, 3 * disk->used + RESERVE);
	narrate("the disk of host%u is enlarged to %u MiB", NUMBER(node),
		(unsigned int)(disk->capacity >> 20));
}

/* Not while another fault decides how full the disk is. */
static void node_make_room(struct node *node)
{
	if (cluster_heals_itself() || !strstr(node->repair_error, "free some space") ||
	    node->troubled >= world_now)
		return;
	node->repair_error[0] = '\0';
	node_enlarge_disk(node);
	reached("the administrator makes room for a repair");
}

static void node_watch(struct node *node, uint64_t seconds)
{
	const uint64_t end = world_now + seconds * SECOND;

	while (world_now < end && !node->refused) {
		task_sleep(SECOND);
		node_make_room(node);
	}
}

/* A scrub begins 30 seconds after the start. */
static void node_await_scrub(struct node *node)
{
	node_watch(node, 45);
}

/* It reads 1 MiB a second. */
static void node_await_whole_scrub(struct node *node)
{
	node_watch(node, 45 + (node->host->disk->used >> 20));
}

/* Other files leave room for the log, but not for a copy of it. */
static void node_await_crowded_scrub(struct node *node)
{
	struct disk *disk = node->host->disk;
	const uint64_t capacity = disk->capacity;

	if (node->troubled > world_now)
		return;
	node->troubled = world_now + 50 * SECOND;
	narrate("other files crowd the disk of host%u", NUMBER(node));
	while (world_now + SECOND < node->troubled) {
		if (!tree_has(node->host, STATE, "repair.new"))
			disk->capacity = MIN(capacity, disk->used + (2 << 20));
		task_sleep(SECOND);
	}
	disk->capacity = capacity;
}

static bool node_is_intact(struct node *node)
{
	bool intact;

	service_stop(node);
	intact = !run(NULL, node, "paxosd verify " CONFIG)->status;
	service_start(node);
	return intact;
}

static void repair_interrupt(struct step *step, const struct node *node)
{
	struct disk *disk = node->host->disk;
	const uint64_t end = world_now + 2 * SECOND;

	if (disk->cut_in)
		return;
	disk->cut_at_names = true;
	disk->cut_in = 1 + pick(step, 64);
	narrate("host%u will lose its power at the %u. change of a directory from now", NUMBER(node),
		disk->cut_in);
	while (disk->cut_in && world_now < end)
		task_sleep(100 * MILLISECOND);
	disk->cut_in = 0;
	if (!node->host->kernel && tree_find(node->host, STATE "/repair"))
		reached("the power fails between the old log and the repaired one");
}

static unsigned int ends_lost(void)
{
	const struct node *node;
	unsigned int n = 0;

	for_each_member(node)
		n += node->lost_end;
	return n;
}

/* For these, the manual advises a replacement. */
static bool node_is_hopeless(const struct node *node)
{
	/* While the kernel has the group, the disk may only be unmounted. */
	if (node->refused && !segment_last(tree_find(node->host, STATE)) &&
	    (!cluster_heals_itself() || node->host->boots == node->damaged_in))
		return true;
	return !cluster_heals_itself() &&
	       (strstr(node->repair_error, "no segment has an intact header") ||
		/* Without any trace of other members, it cannot be told from a second history. */
		(node->lost_heard && strstr(node->repair_error, "no other member")) ||
		(ends_lost() > 1 && strstr(node->repair_error, "replace this member")));
}

/* Returns false if the agent has given up. */
static bool node_await_repair(struct step *step, struct node *node)
{
	struct patience patience = { 0 };

	while (!node->refused && !node_is_intact(node)) {
		const bool first = !patience.pause;

		if (first && pick(step, 2))
			repair_interrupt(step, node);
		if (!patience_left(&patience))
			fail("host%u never repairs its files; its last words: %s", NUMBER(node),
			     node->last_words);
		node_await_scrub(node);
		/* Each look restarts the agent, and with it a repair that needs longer. */
		if (!first)
			node_await_whole_scrub(node);
		if (node_is_hopeless(node))
			return false;
	}
	for (patience.pause = 0; !node->refused && look(node, "paxosctl health -t 1s")->status;)
		if (!patience_left(&patience))
			fail("host%u does not return after damage; its last words: %s", NUMBER(node),
			     node->last_words);
	return !node->refused;
}

/*
 * Only blocks are damaged that later writes have followed: "If the last acknowledged write is
 * corrupt as well, it is truncated", which makes the disk an older copy.
 */
bool fault_damage(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);
	const bool crowded = !pick(step, 6), scrubbing = !crowded && !pick(step, 4);
	unsigned int boot, tries, n = 0;

	if (!node || !cluster_can_spare())
		return false;
	node->busy = true;
	node->wounded = true;
	/* A scrub follows each start. */
	if (crowded || scrubbing) {
		service_stop(node);
		service_start(node);
	}
	/* The damage then strikes about when that begins, so the repair races with the writer. */
	if (scrubbing)
		task_sleep((28 + node->id % 8) * SECOND + pick(step, SECOND));
	boot = node->host->boots;
	tree_copy(node->host, STATE, node->host, EARLIER);
	insist(NULL, node, "paxosctl kv put later x");
	task_sleep(2 * SECOND);
	node->repair_error[0] = '\0';
	node->damaged_in = node->host->boots;
	if (scrubbing || !pick(step, 3))
		n += segment_damage(step, node, scrubbing, boot);
	for (tries = !n + pick(step, 6); tries--;)
		n += spot_damage(step, node);
	tree_remove(node->host, EARLIER);
	if (crowded) {
		node_await_crowded_scrub(node);
	} else if (scrubbing) {
		task_sleep(5 * SECOND);
	} else if (!pick(step, 12)) {
		segments_lose(node);
	} else if (pick(step, 2)) {
		narrate("host%u loses its power", NUMBER(node));
		host_cut_power(node->host);
	}
	if (!pick(step, 3))
		node_await_scrub(node);
	if (!node_await_repair(step, node)) {
		narrate("host%u says: %s", NUMBER(node), node->last_words);
		if (!node_is_hopeless(node) &&
		    (cluster_heals_itself() || !strstr(node->last_words, "eplace")))
			fail("host%u gives up: %s", NUMBER(node), node->last_words);
		reached("the administrator follows the advice to rejoin");
		node_rejoin(step, node);
	}
	node_await_vote(node);
	node->busy = false;
	node->wounded = false;
	node->lost_end = false;
	node->lost_heard = false;
	return n;
}

bool salvage_prepare(struct node *node)
{
	tree_copy(node->host, STATE, node->host, EARLIER);
	insist(NULL, node, "paxosctl kv put later x");
	if (!run(NULL, node, "paxosctl snapshot save -w 60s /var/tmp/later.snapshot")->status)
		return true;
	tree_remove(node->host, EARLIER);
	return false;
}

/* A start always reads the last segment, so `paxosctl recover` meets the damage. */
void salvage_provoke(struct step *step, struct node *node)
{
	static const char zeros[DISK_BLOCK];
	const uint64_t last = segment_last(tree_find(node->host, STATE));
	unsigned int tries;
	struct spot spot;

	for (tries = 32; tries--;)
		if (spot_pick(step, node, &spot) && segment_number(spot.name) == last && spot.offset) {
			narrate("host%u: zeros at offset %u of %s", NUMBER(node), (unsigned int)spot.offset,
				spot.name);
			spot_write(&spot, zeros, sizeof(zeros));
			node_enlarge_disk(node);
			break;
		}
	tree_remove(node->host, EARLIER);
}
