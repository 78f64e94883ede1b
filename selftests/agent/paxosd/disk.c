// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>
#include "disk.h"

#define SECTOR 512
#define BLOCK 4096
#define FILES 1024
#define SPOILT 64
#define SYNCED 16

ssize_t __real_pwrite(int fd, const void *bytes, size_t size, off_t offset);
int __real_fdatasync(int fd);
int __real_fsync(int fd);
int __real_fallocate(int fd, int mode, off_t offset, off_t size);
int __real_renameat2(int from, const char *name, int to, const char *new_name,
		     unsigned int flags);
ssize_t __wrap_pwrite(int fd, const void *bytes, size_t size, off_t offset);
int __wrap_fdatasync(int fd);
int __wrap_fsync(int fd);
int __wrap_fallocate(int fd, int mode, off_t offset, off_t size);
int __wrap_renameat2(int from, const char *name, int to, const char *new_name,
		     unsigned int flags);
ssize_t __real_pread(int fd, void *bytes, size_t size, off_t offset);
ssize_t __wrap_pread(int fd, void *bytes, size_t size, off_t offset);
int __real_unlinkat(int directory, const char *name, int flags);
int __wrap_unlinkat(int directory, const char *name, int flags);
ssize_t __wrap_pwritev2(int fd, const struct iovec *parts, int n, off_t offset,
			int flags);
int __real_fstatfs(int fd, struct statfs *system);
int __wrap_fstatfs(int fd, struct statfs *system);
int __real_fcntl(int fd, int command, ...);
int __wrap_fcntl(int fd, int command, ...);

/* What a sector held before a write that was not synced. */
struct before {
	struct before *next;	/* later first */
	ino_t inode;
	int fd;
	off_t offset;
	uint8_t bytes[SECTOR];
};

/* Names that changed since the directory was synced, the last one first. */
struct renamed {
	struct renamed *next;
	int directory;
	char from[64], to[64];
	bool gone;		/* it was removed; @to is where it hides */
};

static struct before *befores;
static struct renamed *renames;
static unsigned int hidden;
static unsigned int countdown[DISK_CALLS], cut_countdown;
static int errors[DISK_CALLS];
static bool is_cut;
static uint32_t state = 1;
static ino_t directs[FILES];	/* by descriptor, if it has O_DIRECT */
static struct {
	ino_t inode;
	off_t offset;
} spoilt[SPOILT];
static unsigned int n_spoilt;
static ino_t watched;
static struct stat synced[SYNCED];	/* the last directories */
static unsigned int n_synced;

unsigned int disk_touches;
bool disk_forgets_nothing;

uint32_t disk_random(uint32_t below)
{
	state ^= state << 13;
	state ^= state >> 17;
	state ^= state << 5;
	return state % below;
}

static ino_t inode_of(int fd)
{
	struct stat status;

	return fstat(fd, &status) ? 0 : status.st_ino;
}

void disk_watch(int directory, const char *name)
{
	struct stat status;

	if (fstatat(directory, name, &status, 0))
		abort();
	watched = status.st_ino;
	disk_touches = 0;
}

static void touch(ino_t inode)
{
	if (watched && inode == watched)
		disk_touches++;
}

static void forget(ino_t inode, bool undo)
{
	struct before **at = &befores, *before;

	touch(inode);
	while ((before = *at)) {
		if (inode && before->inode != inode) {
			at = &before->next;
			continue;
		}
		if (undo && disk_random(2) &&
		    __real_pwrite(before->fd, before->bytes, SECTOR,
				  before->offset) != SECTOR)
			abort();
		*at = before->next;
		close(before->fd);
		free(before);
	}
}

static void note(int directory, const char *from, const char *to, bool gone)
{
	struct renamed *renamed = calloc(1, sizeof(*renamed));

	if (!renamed)
		abort();
	renamed->next = renames;
	renamed->directory = directory;
	renamed->gone = gone;
	snprintf(renamed->from, sizeof(renamed->from), "%s", from);
	snprintf(renamed->to, sizeof(renamed->to), "%s", to);
	renames = renamed;
}

/* The directory was synced; or the power went, and some names are as before. */
static void settle(bool undo)
{
	struct renamed *renamed;

	while ((renamed = renames)) {
		renames = renamed->next;
		if (undo && disk_random(2))
			/* What took the place meanwhile was not synced either. */
			__real_renameat2(renamed->directory, renamed->to,
					 renamed->directory, renamed->from, 0);
		else if (renamed->gone)
			__real_unlinkat(renamed->directory, renamed->to, 0);
		free(renamed);
	}
}

void disk_reset(uint32_t seed)
{
	forget(0, false);
	settle(false);
	n_spoilt = 0;
	watched = 0;
	n_synced = 0;
	memset(countdown, 0, sizeof(countdown));
	cut_countdown = 0;
	is_cut = false;
	state = seed * 2654435761U ?: 1;
}

void disk_fail(enum disk_call call, unsigned int nth, int error)
{
	countdown[call] = nth;
	errors[call] = error;
}

void disk_cut(unsigned int nth)
{
	cut_countdown = nth;
}

void disk_kill(void)
{
	memset(countdown, 0, sizeof(countdown));
	cut_countdown = 0;
	is_cut = false;
}

void disk_restart(void)
{
	settle(true);
	forget(0, true);
	disk_kill();
}

/* 0: go on, 1: do it, and all after it fail, 2: do half of it, -1: fail. */
static int gate(enum disk_call call)
{
	if (is_cut) {
		errno = EIO;
		return -1;
	}
	if (countdown[call] && !--countdown[call]) {
		errno = errors[call];
		return errno ? -1 : 2;
	}
	if (cut_countdown && !--cut_countdown) {
		is_cut = true;
		return 1;
	}
	return 0;
}

static void remember(int fd, off_t offset, size_t size)
{
	const off_t first = offset / SECTOR * SECTOR;
	const ino_t inode = inode_of(fd);
	struct before *before;
	off_t at;
	int copy;

	touch(inode);
	for (at = first; at < (off_t)(offset + size) && !disk_forgets_nothing; at += SECTOR) {
		for (before = befores; before; before = before->next)
			if (before->inode == inode && before->offset == at)
				break;
		/* Of several states, the older or the younger may be left. */
		if (before && disk_random(2))
			continue;
		if (before) {
			if (__real_pread(fd, before->bytes, SECTOR, at) < 0)
				abort();
			continue;
		}
		before = calloc(1, sizeof(*before));
		copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
		if (!before || copy < 0)
			abort();
		before->inode = inode;
		before->fd = copy;
		before->offset = at;
		if (__real_pread(fd, before->bytes, SECTOR, at) < 0)
			memset(before->bytes, 0, SECTOR);
		before->next = befores;
		befores = before;
	}
}

enum disk_kind disk_kind;

int __wrap_fstatfs(int fd, struct statfs *system)
{
	const int result = __real_fstatfs(fd, system);

	if (disk_kind)
		system->f_type = disk_kind == DISK_FUSE ? FUSE_SUPER_MAGIC :
				 disk_kind == DISK_LARGE_SECTORS ? XFS_SUPER_MAGIC :
								   EXT4_SUPER_MAGIC;
	return result;
}

static bool is_direct(int fd)
{
	return disk_kind && fd >= 0 && fd < FILES && directs[fd] &&
	       directs[fd] == inode_of(fd);
}

int __wrap_fcntl(int fd, int command, ...)
{
	va_list arguments;
	long argument;

	if (command == F_GETFL)
		return __real_fcntl(fd, command) | (is_direct(fd) ? O_DIRECT : 0);
	va_start(arguments, command);
	argument = va_arg(arguments, long);
	va_end(arguments);
	if (!disk_kind || command != F_SETFL || fd < 0 || fd >= FILES)
		return __real_fcntl(fd, command, argument);
	if (argument & O_DIRECT && disk_kind == DISK_NO_DIRECT) {
		errno = EINVAL;
		return -1;
	}
	directs[fd] = argument & O_DIRECT ? inode_of(fd) : 0;
	return 0;
}

static bool refuses(int fd, const void *bytes, size_t size, off_t offset)
{
	if (!is_direct(fd) || (disk_kind != DISK_LARGE_SECTORS &&
			       !(((uintptr_t)bytes | size | offset) % BLOCK)))
		return false;
	errno = EINVAL;
	return true;
}

/* These sectors are on the disk, and no others. */
static void keep(int fd, off_t offset, size_t size)
{
	const ino_t inode = inode_of(fd);
	struct before **at = &befores, *before;

	while ((before = *at)) {
		if (before->inode != inode || before->offset < offset ||
		    before->offset + SECTOR > (off_t)(offset + size)) {
			at = &before->next;
			continue;
		}
		*at = before->next;
		close(before->fd);
		free(before);
	}
}

ssize_t __wrap_pwritev2(int fd, const struct iovec *parts, int n, off_t offset,
			int flags)
{
	size_t size = parts->iov_len;
	ssize_t written;
	int verdict;

	if (n != 1)
		abort();
	if (flags && disk_kind == DISK_NO_DSYNC) {
		errno = EOPNOTSUPP;
		return -1;
	}
	if (refuses(fd, parts->iov_base, size, offset))
		return -1;
	verdict = gate(DISK_PWRITE);
	if (verdict < 0)
		return -1;
	if (verdict == 2)
		size /= 2;
	remember(fd, offset, size);
	written = __real_pwrite(fd, parts->iov_base, size, offset);
	/* The power went while the disk was at it. */
	if (verdict == 1) {
		errno = EIO;
		return -1;
	}
	if (written > 0 && flags & RWF_DSYNC && disk_kind != DISK_FUSE)
		keep(fd, offset, written);
	return written;
}

ssize_t __wrap_pwrite(int fd, const void *bytes, size_t size, off_t offset)
{
	if (refuses(fd, bytes, size, offset))
		return -1;
	switch (gate(DISK_PWRITE)) {
	case -1:
		return -1;
	case 2:
		size = (size + 1) / 2;
	}
	remember(fd, offset, size);
	return __real_pwrite(fd, bytes, size, offset);
}

void disk_spoil(int fd, uint64_t offset)
{
	if (n_spoilt == SPOILT)
		abort();
	spoilt[n_spoilt].inode = inode_of(fd);
	spoilt[n_spoilt++].offset = offset / BLOCK * BLOCK;
}

static bool is_spoilt(int fd, size_t size, off_t offset)
{
	const ino_t inode = n_spoilt ? inode_of(fd) : 0;
	unsigned int i;

	for (i = 0; i < n_spoilt; i++)
		if (spoilt[i].inode == inode && spoilt[i].offset < (off_t)(offset + size) &&
		    spoilt[i].offset + BLOCK > offset)
			return true;
	return false;
}

/* A read that failed does so until the disk is another: it is tried twice. */
ssize_t __wrap_pread(int fd, void *bytes, size_t size, off_t offset)
{
	if (is_spoilt(fd, size, offset)) {
		errno = EIO;
		return -1;
	}
	if (countdown[DISK_PREAD] == 1) {
		errno = errors[DISK_PREAD];
		return errno ? -1 : __real_pread(fd, bytes, size / 2 | 1, offset);
	}
	countdown[DISK_PREAD] -= !!countdown[DISK_PREAD];
	return __real_pread(fd, bytes, size, offset);
}

int __wrap_fdatasync(int fd)
{
	switch (gate(DISK_FDATASYNC)) {
	case 1:
		errno = EIO;
		return -1;
	case -1:
		if (!is_cut)
			forget(inode_of(fd), true);
		return -1;
	}
	forget(inode_of(fd), false);
	return 0;
}

int __wrap_fsync(int fd)
{
	struct stat status;

	switch (gate(DISK_FSYNC)) {
	case 1:
		errno = EIO;
		return -1;
	case -1:
		return -1;
	}
	if (!fstat(fd, &status) && S_ISDIR(status.st_mode)) {
		synced[n_synced++ % SYNCED] = status;
		settle(false);
	} else {
		forget(inode_of(fd), false);
	}
	return 0;
}

bool disk_has_synced(const char *path)
{
	struct stat status;
	unsigned int i;

	if (stat(path, &status))
		return false;
	for (i = 0; i < n_synced && i < SYNCED; i++)
		if (synced[i].st_dev == status.st_dev && synced[i].st_ino == status.st_ino)
			return true;
	return false;
}

bool disk_renames_plainly;

int __wrap_fallocate(int fd, int mode, off_t offset, off_t size)
{
	return gate(DISK_FALLOCATE) < 0 ?
		       -1 :
		       __real_fallocate(fd, mode, offset, size);
}

int __wrap_renameat2(int from, const char *name, int to, const char *new_name,
		     unsigned int flags)
{
	if (disk_renames_plainly && flags) {
		errno = EINVAL;
		return -1;
	}
	if (gate(DISK_RENAME) < 0)
		return -1;
	if (__real_renameat2(from, name, to, new_name, flags))
		return -1;
	note(from, name, new_name, false);
	return 0;
}

int __wrap_unlinkat(int directory, const char *name, int flags)
{
	char place[64];

	if (faccessat(directory, name, F_OK, 0))
		return __real_unlinkat(directory, name, flags);
	if (gate(DISK_UNLINK) < 0)
		return -1;
	snprintf(place, sizeof(place), ".gone-%u", ++hidden);
	if (__real_renameat2(directory, name, directory, place, 0))
		abort();
	note(directory, name, place, true);
	return 0;
}

char *disk_directory(const char *parent)
{
	char *path;

	if (asprintf(&path, "%s/paxosd-test.XXXXXX", parent) < 0 ||
	    !mkdtemp(path)) {
		perror(parent);
		exit(1);
	}
	return path;
}

void disk_remove(char *path)
{
	struct dirent *entry;
	char name[512];
	DIR *list;

	disk_reset(0);
	list = opendir(path);
	while (list && (entry = readdir(list))) {
		snprintf(name, sizeof(name), "%s/%s", path, entry->d_name);
		if (entry->d_name[0] != '.')
			unlink(name);
	}
	if (list)
		closedir(list);
	rmdir(path);
	free(path);
}
