// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include "disk.h"

/* Copied when it is written, if it is shared. @orphan: its write has failed, so no sync takes it. */
struct block {
	unsigned int references;
	bool unreadable, orphan;
	char bytes[DISK_BLOCK];
};

/* A place in a directory. @directory is NULL before a creation and after a removal. */
struct name {
	struct inode *directory;
	char *text;
};

struct change {
	struct change *next;
	struct inode *inode;
	struct name from, to;
	uint64_t number;
	bool chosen;
};

/* A revert forgets references to it, and repeats their release. */
static struct block zeros = { .references = 1U << 31 };

static size_t blocks_for(uint64_t size)
{
	return (size + DISK_BLOCK - 1) / DISK_BLOCK;
}

static struct block *block_at(const struct contents *contents, size_t i)
{
	return i < contents->n_blocks ? contents->blocks[i] : NULL;
}

static void block_set(struct contents *contents, size_t i, struct block *block)
{
	struct block *old = block_at(contents, i);
	const size_t n = 2 * i + 1;

	if (old == block)
		return;
	if (i >= contents->n_blocks) {
		contents->blocks = reallocarray(contents->blocks, n, sizeof(block));
		memset(contents->blocks + contents->n_blocks, 0,
		       (n - contents->n_blocks) * sizeof(block));
		contents->n_blocks = n;
	}
	if (block)
		block->references++;
	if (old && !--old->references)
		free(old);
	contents->blocks[i] = block;
}

static struct block *block_copy(const struct block *from)
{
	struct block *block = malloc(sizeof(*block));

	*block = from ? *from : zeros;
	block->references = 0;
	block->orphan = false;
	return block;
}

static bool block_is_orphan(const struct block *block)
{
	return block && block->orphan;
}

static uint64_t inode_space(const struct inode *inode)
{
	uint64_t space = 0;
	size_t i;

	for (i = 0; inode->limited && i < inode->cached.n_blocks; i++)
		space += inode->cached.blocks[i] ? DISK_BLOCK : 0;
	return space;
}

static void inode_set_block(struct inode *inode, size_t i, struct block *block)
{
	if (inode->limited && inode->users)
		inode->disk->used += (!!block - !!block_at(&inode->cached, i)) * DISK_BLOCK;
	block_set(&inode->cached, i, block);
	inode->dirty_from = inode->dirty_to ? MIN(inode->dirty_from, i) : i;
	inode->dirty_to = MAX(inode->dirty_to, i + 1);
}

/* The block @i of the cache, for writing. */
static struct block *inode_own_block(struct inode *inode, size_t i)
{
	struct block *block = block_at(&inode->cached, i);

	if (!block || block->references > 1)
		block = block_copy(block);
	block->orphan = false;
	inode_set_block(inode, i, block);
	return block;
}

struct inode *inode_new(struct disk *disk, const struct inode *directory, mode_t mode)
{
	struct inode *inode = calloc(1, sizeof(*inode));

	inode->disk = disk;
	inode->number = ++disk->last_number;
	inode->mode = mode;
	inode->limited = directory && directory->limited;
	inode->in_memory = directory && directory->in_memory;
	inode->next = disk->inodes;
	inode->link = &disk->inodes;
	if (inode->next)
		inode->next->link = &inode->next;
	disk->inodes = inode;
	return inode;
}

/* The inode itself stays, for whatever still points at a directory. */
static void inode_release(struct inode *inode)
{
	size_t i;

	if (--inode->references || S_ISDIR(inode->mode))
		return;
	for (i = 0; i < MAX(inode->cached.n_blocks, inode->durable.n_blocks); i++) {
		block_set(&inode->cached, i, NULL);
		block_set(&inode->durable, i, NULL);
	}
	free(inode->cached.blocks);
	free(inode->durable.blocks);
	*inode->link = inode->next;
	if (inode->next)
		inode->next->link = inode->link;
	free(inode);
}

void inode_use(struct inode *inode)
{
	inode->references++;
	if (!inode->users++)
		inode->disk->used += inode_space(inode);
}

void inode_unuse(struct inode *inode)
{
	if (!--inode->users)
		inode->disk->used -= inode_space(inode);
	inode_release(inode);
}

ssize_t inode_read(const struct inode *inode, void *bytes, size_t size, uint64_t offset)
{
	const struct block *block;
	size_t done, n;

	size = offset < inode->cached.size ? MIN(size, inode->cached.size - offset) : 0;
	for (done = 0; done < size; done += n, offset += n) {
		block = block_at(&inode->cached, offset / DISK_BLOCK) ?: &zeros;
		if (block->unreadable)
			return done ? (ssize_t)done : -EIO;
		n = MIN(size - done, DISK_BLOCK - offset % DISK_BLOCK);
		memcpy((char *)bytes + done, block->bytes + offset % DISK_BLOCK, n);
	}
	return done;
}

ssize_t inode_write(struct inode *inode, const void *bytes, size_t size, uint64_t offset)
{
	const struct disk *disk = inode->disk;
	struct block *block;
	size_t done, i, n;

	for (done = 0; done < size; done += n, offset += n) {
		i = offset / DISK_BLOCK;
		n = MIN(size - done, DISK_BLOCK - offset % DISK_BLOCK);
		block = block_at(&inode->cached, i);
		if (!block && inode->limited && disk->used + DISK_BLOCK > disk->capacity)
			return done ? (ssize_t)done : -ENOSPC;
		if (bytes && block && block->unreadable && n < DISK_BLOCK)
			return done ? (ssize_t)done : -EIO;
		if (!bytes) {
			inode_set_block(inode, i, block ?: &zeros);
		} else if (n == DISK_BLOCK && !memcmp((char *)bytes + done, zeros.bytes, n)) {
			inode_set_block(inode, i, &zeros);
		} else {
			block = inode_own_block(inode, i);
			block->unreadable = false;
			memcpy(block->bytes + offset % DISK_BLOCK, (char *)bytes + done, n);
		}
		inode->cached.size = MAX(inode->cached.size, offset + n);
		inode->modified = world_now;
	}
	return done;
}

void inode_truncate(struct inode *inode, uint64_t size)
{
	const size_t tail = size % DISK_BLOCK;
	size_t i;

	for (i = blocks_for(size); i < blocks_for(inode->cached.size); i++)
		inode_set_block(inode, i, NULL);
	if (size < inode->cached.size && tail && block_at(&inode->cached, size / DISK_BLOCK))
		memset(inode_own_block(inode, size / DISK_BLOCK)->bytes + tail, 0, DISK_BLOCK - tail);
	inode->cached.size = size;
	inode->modified = world_now;
}

void inode_clone(struct inode *to, const struct inode *from)
{
	struct block *block;
	size_t i;

	for (i = 0; i < blocks_for(from->cached.size); i++) {
		block = block_at(&from->cached, i);
		if (block && block != &zeros && (block->orphan || to->disk != from->disk))
			block = block_copy(block);
		inode_set_block(to, i, block);
	}
	to->cached.size = from->cached.size;
}

void inode_spoil(struct inode *inode, uint64_t offset)
{
	inode_own_block(inode, offset / DISK_BLOCK)->unreadable = true;
	inode_sync_range(inode, offset, 1);
}

void inode_sync_range(struct inode *inode, uint64_t offset, uint64_t size)
{
	size_t i;

	for (i = offset / DISK_BLOCK; i < blocks_for(offset + size); i++)
		if (!block_is_orphan(block_at(&inode->cached, i)))
			block_set(&inode->durable, i, block_at(&inode->cached, i));
	inode->durable.size = MAX(inode->durable.size, MIN(offset + size, inode->cached.size));
}

/* What is left of a block that was being written. */
static struct block *block_torn(struct block *old, const struct block *new)
{
	struct block *block = block_copy(old);
	size_t at;

	for (at = 0; at < DISK_BLOCK; at += DISK_SECTOR)
		if (one_in(2))
			memcpy(block->bytes + at, (new ?: &zeros)->bytes + at, DISK_SECTOR);
	return block;
}

static void file_sync(struct inode *inode)
{
	inode_sync_range(inode, inode->dirty_from * DISK_BLOCK,
			 (inode->dirty_to - inode->dirty_from) * DISK_BLOCK);
	inode->durable.size = inode->cached.size;
	inode->dirty_from = 0;
	inode->dirty_to = 0;
}

void inode_fail_sync(struct inode *inode)
{
	const size_t end = inode->dirty_to;
	size_t i;

	for (i = inode->dirty_from; i < end; i++)
		if (block_at(&inode->cached, i) && block_at(&inode->cached, i) != block_at(&inode->durable, i) &&
		    !one_in(4))
			inode_own_block(inode, i)->orphan = true;
	inode->has_orphans = true;
	file_sync(inode);
}

void inode_evict(struct inode *inode)
{
	size_t i;

	for (i = 0; inode->has_orphans && i < inode->cached.n_blocks; i++)
		if (block_is_orphan(inode->cached.blocks[i])) {
			inode_set_block(inode, i, block_at(&inode->durable, i) ?: &zeros);
			reached("a failed sync loses written data");
		}
	inode->has_orphans = false;
}

static void inode_lose_dirty(struct inode *inode)
{
	enum { ALL_OLD, ALL_NEW, BLOCKS, SECTORS } how = draw(SECTORS + 1);
	const size_t end = inode->dirty_to;
	struct block *old, *new;
	uint64_t size;
	size_t i;

	/* A file system reuses blocks only once it is durable that they were freed. */
	if (inode->limited && inode->durable.size > inode->cached.size &&
	    inode->disk->used + inode->durable.size - inode->cached.size > inode->disk->capacity) {
		for (i = blocks_for(inode->cached.size); i < blocks_for(inode->durable.size); i++)
			block_set(&inode->durable, i, NULL);
		inode->durable.size = inode->cached.size;
	}
	for (i = inode->dirty_from; i < end; i++) {
		old = block_at(&inode->durable, i);
		new = block_at(&inode->cached, i);
		if (old == new || how == ALL_NEW)
			continue;
		if (how == SECTORS)
			inode_set_block(inode, i, block_torn(old, new));
		else if (how == ALL_OLD || one_in(2))
			inode_set_block(inode, i, old);
		reached("a power cut loses written data");
	}
	size = how == ALL_NEW || one_in(2) ? inode->cached.size : inode->durable.size;
	if (size > inode->durable.size && one_in(2))
		size = MAX(inode->durable.size, draw(size) / DISK_BLOCK * DISK_BLOCK);
	inode->cached.size = MAX(inode->cached.size, inode->durable.size);
	inode_truncate(inode, size);
	file_sync(inode);
}

static struct entry **entry_find(struct entry *const *link, const char *name)
{
	while (*link && strcmp((*link)->name, name))
		link = &(*link)->next;
	return (struct entry **)link;
}

/* Give @name to @inode, or to nothing. Returns what had it. */
static struct inode *entry_set(struct contents *contents, const char *name, struct inode *inode)
{
	struct entry **link = entry_find(&contents->entries, name), *entry = *link;
	struct inode *old = entry ? entry->inode : NULL;

	if (entry) {
		*link = entry->next;
		free(entry);
	}
	if (!inode)
		return old;
	/* readdir() has no order. */
	for (link = &contents->entries; *link && !one_in(4);)
		link = &(*link)->next;
	entry = malloc(sizeof(*entry) + strlen(name) + 1);
	*entry = (struct entry){ *link, inode };
	strcpy(entry->name, name);
	*link = entry;
	return old;
}

struct inode *directory_find(const struct inode *directory, const char *name)
{
	const struct entry *entry = *entry_find(&directory->cached.entries, name);

	return entry ? entry->inode : NULL;
}

static void name_cache(const struct name *name, struct inode *inode)
{
	struct inode *old;

	if (!name->directory)
		return;
	if (inode) {
		inode_use(inode);
		inode->parent = name->directory;
	}
	old = entry_set(&name->directory->cached, name->text, inode);
	if (old)
		inode_unuse(old);
}

static void name_persist(const struct name *name, struct inode *inode)
{
	struct inode *old;

	if (!name->directory)
		return;
	if (inode)
		inode->references++;
	old = entry_set(&name->directory->durable, name->text, inode);
	if (old)
		inode_release(old);
}

void directory_move(struct inode *inode, struct inode *from, const char *old_name,
		    struct inode *to, const char *new_name)
{
	struct change *change = calloc(1, sizeof(*change)), **link = &inode->disk->changes;

	inode->references++;
	change->inode = inode;
	change->number = ++inode->disk->last_change;
	change->from = (struct name){ from, from ? strdup(old_name) : NULL };
	change->to = (struct name){ to, to ? strdup(new_name) : NULL };
	name_cache(&change->to, inode);
	name_cache(&change->from, NULL);
	while (*link)
		link = &(*link)->next;
	*link = change;
}

static bool change_has_name(const struct change *change, const struct name *name)
{
	return name->directory &&
	       ((change->from.directory == name->directory && !strcmp(change->from.text, name->text)) ||
		(change->to.directory == name->directory && !strcmp(change->to.text, name->text)));
}

static bool change_is_in(const struct change *change, const struct inode *directory)
{
	return change->from.directory == directory || change->to.directory == directory;
}

/*
 * The only order that a file system keeps: the changes to one name, and that a directory is
 * emptied before it is removed.
 */
static bool change_needs(const struct change *later, const struct change *earlier)
{
	return change_has_name(earlier, &later->from) || change_has_name(earlier, &later->to) ||
	       (!later->to.directory && change_is_in(earlier, later->inode));
}

/* Also choose those from @change on that a chosen one needs. */
static void changes_close(struct change *change)
{
	const struct change *later;

	if (!change)
		return;
	changes_close(change->next);
	for (later = change->next; later && !change->chosen; later = later->next)
		change->chosen = later->chosen && change_needs(later, change);
}

/* Make the chosen changes durable. With @forget, the others are lost. */
static void changes_settle(struct disk *disk, bool forget)
{
	struct change **link = &disk->changes, *change;

	changes_close(disk->changes);
	while ((change = *link)) {
		if (change->chosen) {
			name_persist(&change->to, change->inode);
			name_persist(&change->from, NULL);
		} else if (forget) {
			reached("a power cut loses a change to a directory");
		} else {
			link = &change->next;
			continue;
		}
		*link = change->next;
		inode_release(change->inode);
		free(change->from.text);
		free(change->to.text);
		free(change);
	}
}

void inode_sync_until(struct inode *inode, uint64_t last_change)
{
	struct change *change;

	if (!S_ISDIR(inode->mode)) {
		file_sync(inode);
		return;
	}
	for (change = inode->disk->changes; change; change = change->next)
		change->chosen = change->number <= last_change && change_is_in(change, inode);
	changes_settle(inode->disk, false);
}

void disk_sync_all(struct disk *disk)
{
	struct change *change;
	struct inode *inode;

	for (change = disk->changes; change; change = change->next)
		change->chosen = true;
	changes_settle(disk, false);
	for (inode = disk->inodes; inode; inode = inode->next)
		file_sync(inode);
}

static void directory_forget_cache(struct inode *directory)
{
	const struct entry *entry;

	while (directory->cached.entries)
		inode_unuse(entry_set(&directory->cached, directory->cached.entries->name, NULL));
	for (entry = directory->durable.entries; entry; entry = entry->next)
		name_cache(&(struct name){ directory, (char *)entry->name }, entry->inode);
}

void disk_lose_power(struct disk *disk)
{
	const unsigned int quarters = draw(4);
	struct change *change;
	struct inode *inode;

	for (change = disk->changes; change; change = change->next)
		change->chosen = draw(4) < quarters;
	changes_settle(disk, true);
	for (inode = disk->inodes; inode; inode = inode->next) {
		inode->lock = NULL;
		inode_evict(inode);
		if (S_ISDIR(inode->mode))
			directory_forget_cache(inode);
		else if (inode->dirty_to || inode->cached.size != inode->durable.size)
			inode_lose_dirty(inode);
	}
	/* What is in a directory that has lost its name takes no space any more. */
	for (inode = disk->inodes; inode; inode = inode->next)
		while (!inode->users && inode->cached.entries)
			inode_unuse(entry_set(&inode->cached, inode->cached.entries->name, NULL));
	disk->cut_in = 0;
	disk->frozen_until = 0;
}

static void contents_visit(const struct contents *contents, void (*visit)(void *block))
{
	struct entry *entry;
	size_t i;

	visit(contents->blocks);
	for (i = 0; i < contents->n_blocks; i++)
		if (contents->blocks[i] != &zeros)
			visit(contents->blocks[i]);
	for (entry = contents->entries; entry; entry = entry->next)
		visit(entry);
}

void disk_visit(const struct disk *disk, void (*visit)(void *block))
{
	struct change *change;
	struct inode *inode;

	for (inode = disk->inodes; inode; inode = inode->next) {
		visit(inode);
		contents_visit(&inode->cached, visit);
		contents_visit(&inode->durable, visit);
	}
	for (change = disk->changes; change; change = change->next) {
		visit(change);
		visit(change->from.text);
		visit(change->to.text);
	}
}

struct disk *disk_new(void)
{
	struct disk *disk = calloc(1, sizeof(*disk));

	disk->root = inode_new(disk, NULL, S_IFDIR | 0755);
	disk->root->parent = disk->root;
	inode_use(disk->root);
	return disk;
}
