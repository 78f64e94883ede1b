// SPDX-License-Identifier: GPL-2.0
/* System calls that take a path, and reading directories. */

#include <dirent.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include "process.h"
#include "storage.h"
#include "tree.h"

/* @inode is NULL if @directory has no such @name. */
struct place {
	struct inode *directory, *inode;
	char name[TREE_NAME_SIZE];
};

static int place_find(struct place *place, int from, const char *path)
{
	const struct disk_file *open = file_of(from, &disk_file_ops);

	if (!open && from != AT_FDCWD && path[0] != '/')
		return -EBADF;
	place->directory = tree_walk(open ? open->inode : this_host->disk->root, path, place->name);
	if (!place->directory)
		return -errno;
	place->inode = tree_child(place->directory, place->name);
	return path[0] && place->directory->users ? 0 : -ENOENT;
}

static int place_existing(struct place *place, int from, const char *path)
{
	return place_find(place, from, path) ?: place->inode ? 0 : -ENOENT;
}

static int place_create(struct place *place, mode_t mode)
{
	const struct disk *disk = this_host->disk;

	if (place->inode)
		return -EEXIST;
	if (S_ISDIR(mode) && place->directory->limited && disk->used >= disk->capacity)
		return -ENOSPC;
	place->inode = inode_new(this_host->disk, place->directory, mode);
	directory_move(place->inode, NULL, NULL, place->directory, place->name);
	return 0;
}

/* Only open() follows a link, and only to a name in the same directory. */
static void place_follow(struct place *place)
{
	if (!place->inode || !S_ISLNK(place->inode->mode))
		return;
	memset(place->name, 0, sizeof(place->name));
	inode_read(place->inode, place->name, sizeof(place->name) - 1, 0);
	place->inode = tree_child(place->directory, place->name);
}

/* No fault of the disk strikes /run. */
static int path_change(const char *path)
{
	if (strncmp(path, "/run/", strlen("/run/")))
		return storage_change(true);
	process_call();
	return 0;
}

static int path_open(int from, const char *path, int flags, mode_t mode)
{
	struct place place;
	int error = flags & (O_CREAT | O_TRUNC) ? path_change(path) : 0;

	if (!strcmp(path, "/dev/null"))
		return null_install(flags);
	error = error ?: place_find(&place, from, path);
	if (!error && !(flags & O_EXCL))
		place_follow(&place);
	if (!error && flags & O_CREAT && (!place.inode || flags & O_EXCL))
		error = place_create(&place, S_IFREG | (mode & 0700));
	if (error || !place.inode)
		return libc_result(error ?: -ENOENT);
	if ((flags & O_TMPFILE) == O_TMPFILE)
		return storage_open(inode_new(this_host->disk, place.inode, S_IFREG | mode), flags);
	if (flags & O_DIRECTORY && !S_ISDIR(place.inode->mode))
		return libc_result(-ENOTDIR);
	if (flags & O_ACCMODE && S_ISDIR(place.inode->mode))
		return libc_result(-EISDIR);
	if (place.inode->device.open)
		return device_open(&place.inode->device, place.inode->mode, flags);
	if (flags & O_TRUNC)
		inode_truncate(place.inode, 0);
	/* That may reach the disk long before what is written next. */
	if (flags & O_TRUNC && one_in(2))
		inode_sync(place.inode);
	return storage_open(place.inode, flags);
}

#define OPEN_MODE(flags) ({				\
	va_list args;					\
	mode_t mode;					\
							\
	va_start(args, flags);				\
	mode = __OPEN_NEEDS_MODE(flags) ? va_arg(args, mode_t) : 0; \
	va_end(args);					\
	mode;						\
})

LIBC(int, openat, int from, const char *path, int flags, ...)
{
	return path_open(from, path, flags, OPEN_MODE(flags));
}

LIBC(int, open, const char *path, int flags, ...)
{
	return path_open(AT_FDCWD, path, flags, OPEN_MODE(flags));
}

LIBC(int, mkostemp, char *template, int flags)
{
	snprintf(template + strlen(template) - 6, 7, "%06u", (unsigned int)draw(1000000));
	return path_open(AT_FDCWD, template, flags | O_RDWR | O_CREAT | O_EXCL, 0600);
}

LIBC(int, memfd_create, const char *name, unsigned int flags)
{
	struct inode *inode = inode_new(this_host->disk, NULL, S_IFREG | 0600);

	inode->in_memory = true;
	return storage_open(inode, O_RDWR | (flags & MFD_CLOEXEC ? O_CLOEXEC : 0));
}

LIBC(int, mkdirat, int from, const char *path, mode_t mode)
{
	struct place place;

	return libc_result(path_change(path) ?: place_find(&place, from, path) ?:
			   place_create(&place, S_IFDIR | (mode & 0700)));
}

LIBC(int, mkdir, const char *path, mode_t mode)
{
	return __wrap_mkdirat(AT_FDCWD, path, mode);
}

LIBC(int, symlinkat, const char *target, int from, const char *path)
{
	struct place place;
	const int error = storage_change(true) ?: place_find(&place, from, path) ?:
			  place_create(&place, S_IFLNK | 0777);

	if (error)
		return libc_result(error);
	/* A short target is part of the inode. */
	inode_write(place.inode, target, strlen(target), 0);
	inode_sync(place.inode);
	return 0;
}

/* May @inode be removed, by a call that expects a @directory or a file? */
static int path_removable(const struct inode *inode, bool directory)
{
	if (S_ISDIR(inode->mode) != directory)
		return directory ? -ENOTDIR : -EISDIR;
	return inode->cached.entries ? -ENOTEMPTY : 0;
}

LIBC(int, unlinkat, int from, const char *path, int flags)
{
	struct place place;
	const int error = path_change(path) ?: place_existing(&place, from, path) ?:
			  path_removable(place.inode, flags & AT_REMOVEDIR);

	if (!error)
		directory_move(place.inode, place.directory, place.name, NULL, NULL);
	return libc_result(error);
}

LIBC(int, unlink, const char *path)
{
	return __wrap_unlinkat(AT_FDCWD, path, 0);
}

LIBC(int, renameat2, int from, const char *old_path, int to, const char *new_path,
     unsigned int flags)
{
	struct place old, new;
	int error = path_change(new_path) ?: place_existing(&old, from, old_path) ?:
		    place_find(&new, to, new_path);

	if (flags & ~RENAME_NOREPLACE)
		fail("renameat2 with flags %#x is not simulated", flags);
	if (!error && new.inode)
		error = flags ? -EEXIST : path_removable(new.inode, S_ISDIR(old.inode->mode));
	if (!error && new.inode != old.inode)
		directory_move(old.inode, old.directory, old.name, new.directory, new.name);
	return libc_result(error);
}

LIBC(int, linkat, int from, const char *old_path, int to, const char *new_path, int flags)
{
	struct place old, new;
	const int error = storage_change(true) ?: place_existing(&old, from, old_path) ?:
			  place_find(&new, to, new_path) ?: new.inode ? -EEXIST : 0;

	if (!error)
		directory_move(old.inode, NULL, NULL, new.directory, new.name);
	return libc_result(error);
}

LIBC(int, renameat, int from, const char *old_path, int to, const char *new_path)
{
	return __wrap_renameat2(from, old_path, to, new_path, 0);
}

LIBC(int, rename, const char *old_path, const char *new_path)
{
	return __wrap_renameat2(AT_FDCWD, old_path, AT_FDCWD, new_path, 0);
}

LIBC(int, fstatat, int from, const char *path, struct stat *status, int flags)
{
	struct place place;
	const int error = place_existing(&place, from, path);

	if (!error)
		storage_stat(place.inode, status);
	return libc_result(error);
}

LIBC(int, stat, const char *path, struct stat *status)
{
	return __wrap_fstatat(AT_FDCWD, path, status, 0);
}

LIBC(int, lstat, const char *path, struct stat *status)
{
	return __wrap_stat(path, status);
}

LIBC(int, faccessat, int from, const char *path, int mode, int flags)
{
	struct place place;

	return libc_result(place_existing(&place, from, path));
}

LIBC(int, access, const char *path, int mode)
{
	return __wrap_faccessat(AT_FDCWD, path, mode, 0);
}

LIBC(int, statfs, const char *path, struct statfs *status)
{
	struct place place;
	const int error = place_existing(&place, AT_FDCWD, path);

	if (!error)
		storage_statfs(place.inode, status);
	return libc_result(error);
}

LIBC(ssize_t, readlink, const char *path, char *target, size_t size)
{
	return __wrap_access(path, F_OK) ?: libc_result(-EINVAL);
}

/* The administrator gives only plain, absolute paths. */
LIBC(char *, realpath, const char *path, char *resolved)
{
	if (__wrap_access(path, F_OK))
		return NULL;
	return resolved ? strcpy(resolved, path) : strdup(path);
}

/* The entries as they were when the directory was opened. */
struct __dirstream {
	int fd;
	size_t n, next;
	struct dirent entries[];
};

static void listing_add(DIR *listing, const char *name, const struct inode *inode)
{
	struct dirent *entry = &listing->entries[listing->n++];

	entry->d_ino = inode->number;
	entry->d_type = IFTODT(inode->mode);
	snprintf(entry->d_name, sizeof(entry->d_name), "%s", name);
}

/* Like the real one, it continues where a descriptor for the same open file has stopped. */
LIBC(DIR *, fdopendir, int fd)
{
	struct disk_file *open = file_of(fd, &disk_file_ops);
	const struct entry *entry;
	DIR *listing;
	size_t n = 2;

	if (!open || !S_ISDIR(open->inode->mode)) {
		errno = open ? ENOTDIR : EBADF;
		return NULL;
	}
	for (entry = open->inode->cached.entries; entry; entry = entry->next)
		n++;
	listing = calloc(1, sizeof(*listing) + n * sizeof(listing->entries[0]));
	listing->fd = fd;
	listing->next = open->position ? n : 0;
	open->position = 1;
	listing_add(listing, ".", open->inode);
	listing_add(listing, "..", open->inode->parent);
	for (entry = open->inode->cached.entries; entry; entry = entry->next)
		listing_add(listing, entry->name, entry->inode);
	return listing;
}

LIBC(DIR *, opendir, const char *path)
{
	const int fd = __wrap_open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	return fd < 0 ? NULL : __wrap_fdopendir(fd);
}

LIBC(struct dirent *, readdir, DIR *listing)
{
	return listing->next < listing->n ? &listing->entries[listing->next++] : NULL;
}

LIBC(int, closedir, DIR *listing)
{
	const int fd = listing->fd;

	free(listing);
	return __wrap_close(fd);
}

LIBC(int, scandirat, int from, const char *path, struct dirent ***list, void *filter, void *order)
{
	const int fd = __wrap_openat(from, path, O_RDONLY | O_DIRECTORY);
	DIR *listing = fd < 0 ? NULL : __wrap_fdopendir(fd);
	size_t n;

	if (filter)
		fail("scandirat with a filter is not simulated");
	if (!listing)
		return -1;
	*list = calloc(listing->n, sizeof(**list));
	for (n = 0; n < listing->n; n++) {
		(*list)[n] = malloc(sizeof(struct dirent));
		*(*list)[n] = listing->entries[n];
	}
	qsort(*list, n, sizeof(**list), order);
	__wrap_closedir(listing);
	return n;
}
