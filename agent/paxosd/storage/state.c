// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/vfs.h>
#include <unistd.h>
#include "base/whole_file.h"
#include "base/wrong.h"
#include "storage/evidence.h"
#include "storage/repair/swap.h"
#include "storage/state.h"

static int take_lock(struct state *state, const char *path, char *error,
		     size_t size)
{
	char pid[24] = "";
	ssize_t n;

	/* An existing file can be opened on a frozen file system, too. */
	state->lock = openat(state->directory, "lock", O_RDWR | O_CLOEXEC);
	if (state->lock < 0 && errno == ENOENT)
		state->lock = openat(state->directory, "lock",
				     O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (state->lock < 0)
		return wrong(error, size, "%s/lock: cannot open: %s", path,
			     strerror(errno));
	if (flock(state->lock, LOCK_EX | LOCK_NB)) {
		if (errno != EWOULDBLOCK)
			return wrong(error, size, "%s/lock: cannot lock: %s",
				     path, strerror(errno));
		n = pread(state->lock, pid, sizeof(pid) - 1, 0);
		pid[n > 0 ? n : 0] = '\0';
		return wrong(error, size, "%s is in use by paxosd, pid %d: stop that first",
			     path, atoi(pid));
	}
	n = snprintf(pid, sizeof(pid), "%d\n", getpid());
	/* This is only for people, so a failure does not matter. */
	if (ftruncate(state->lock, 0) || pwrite(state->lock, pid, n, 0) < 0)
		errno = 0;
	return 0;
}

int state_open(struct state *state, const char *path, char *error, size_t size)
{
	struct statfs system;

	state->lock = -1;
	state->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (state->directory < 0 && errno == ENOENT)
		return wrong(error, size, "%s: no such directory", path);
	if (state->directory < 0)
		return wrong(error, size, "%s: cannot open: %s", path,
			     strerror(errno));
	state->fleeting = !fstatfs(state->directory, &system) &&
			  (system.f_type == TMPFS_MAGIC ||
			   system.f_type == RAMFS_MAGIC);
	if (take_lock(state, path, error, size))
		return -1;
	/* The last process may have been killed between a rename and its sync. */
	if (fsync(state->directory) && errno != EINVAL)
		return wrong(error, size, "%s: cannot sync: %s", path,
			     strerror(errno));
	return 0;
}

bool state_has(const struct state *state, const char *name)
{
	return !faccessat(state->directory, name, F_OK, 0);
}

bool state_is_at(const struct state *state, const char *path)
{
	struct stat held, named;

	return !fstat(state->directory, &held) && !stat(path, &named) &&
	       held.st_dev == named.st_dev && held.st_ino == named.st_ino;
}

int state_space(const struct state *state, uint64_t *used, uint64_t *available)
{
	struct statvfs disk;

	if (fstatvfs(state->directory, &disk) || !disk.f_blocks)
		return -1;
	*used = (uint64_t)(disk.f_blocks - disk.f_bfree) * disk.f_frsize;
	*available = (uint64_t)disk.f_bavail * disk.f_frsize;
	return 0;
}

/*
 * Did the host of this log join an existing group? Then it began without a
 * configuration, and does so again whenever the log is replayed.
 */
bool state_joined(const struct state *state)
{
	return state_has(state, "joined");
}

/* Record that it joined, before there is a log. 0 once it is on the disk. */
int state_join(const struct state *state, char *error, size_t size)
{
	if (!state_overwrite(state, "joined", "", 0, true))
		return 0;
	return wrong(error, size, "joined: cannot write: %s", strerror(errno));
}

ssize_t state_read(const struct state *state, const char *name, void *bytes, size_t size)
{
	const int fd = openat(state->directory, name, O_RDONLY | O_CLOEXEC);
	ssize_t n;

	if (fd < 0)
		return -1;
	n = read(fd, bytes, size);
	close(fd);
	return n;
}

int state_write(const struct state *state, const char *name, const void *bytes, size_t size)
{
	char new[NAME_MAX + 1];
	bool written;
	int fd;

	snprintf(new, sizeof(new), "%s.new", name);
	fd = openat(state->directory, new, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return -1;
	errno = ENOSPC;		/* of a short write */
	written = write(fd, bytes, size) == (ssize_t)size && !fsync(fd);
	if (close(fd) || !written || renameat(state->directory, new, state->directory, name))
		return -1;
	return fsync(state->directory);
}

int state_overwrite(const struct state *state, const char *name, const void *bytes, size_t size,
		    bool sync)
{
	const int fd = openat(state->directory, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	bool written;

	if (fd < 0)
		return -1;
	errno = ENOSPC;		/* of a short write */
	written = (!size || pwrite(fd, bytes, size, 0) == (ssize_t)size) &&
		  !(sync && (fsync(fd) || fsync(state->directory)));
	return close(fd) || !written ? -1 : 0;
}

int state_remove(const struct state *state, const char *name)
{
	if (faccessat(state->directory, name, F_OK, 0) && errno == ENOENT)
		return 0;
	return unlinkat(state->directory, name, 0) ?: fsync(state->directory);
}

int state_empty_directory(int directory)
{
	const int fd = openat(directory, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);
	struct dirent *entry;

	if (!list) {
		if (fd >= 0)
			close(fd);
		return -1;
	}
	while ((entry = readdir(list)))
		if (entry->d_name[0] != '.' && unlinkat(fd, entry->d_name, 0))
			break;
	closedir(list);
	return entry ? -1 : 0;
}

int state_remove_directory(int directory, const char *name)
{
	const int fd = openat(directory, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT ? 0 : -1;
	state_empty_directory(fd);
	close(fd);
	return unlinkat(directory, name, AT_REMOVEDIR) || fsync(directory) ? -1 : 0;
}

void state_close(struct state *state)
{
	if (state->lock >= 0)
		close(state->lock);
	if (state->directory >= 0)
		close(state->directory);
	state->lock = -1;
	state->directory = -1;
}

/*
 * Create @path and its missing parents. Those that exist are synced, too:
 * whoever created them may not have got that far.
 */
static int make_directories(char *path, char *error, size_t size)
{
	char *slash = strrchr(path, '/');

	if (!slash)
		return 0;
	*slash = '\0';
	if (make_directories(path, error, size))
		return -1;
	*slash = '/';
	if (whole_file_directory(path, 0700))
		return wrong(error, size, "%s: cannot create: %s", path, strerror(errno));
	return 0;
}

bool state_is_blank(const char *name)
{
	return !strcmp(name, ".") || !strcmp(name, "..") ||
	       !strcmp(name, "lost+found") || !strcmp(name, "lock") ||
	       !strncmp(name, STATE_FORMER, strlen(STATE_FORMER));
}

static bool is_ours(const char *name)
{
	static const char *const names[] = {
		"spare", "durable", "gap", "joined", "heard", "successor", "host-names",
		"generation", "machine", "promote", "contacts", "needs-generation", "setup",
		"founders", "snapshot.new", "snapshot.fetched", SWAP_DECIDED, SWAP_KEEPING,
		EVIDENCE, EVIDENCE_REASON, "origin", STATE_STAGING, "resumed", "succeeded",
	};
	const char *dot = strrchr(name, '.');
	unsigned int i;

	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (!strcmp(name, names[i]) || (!strncmp(name, names[i], strlen(names[i])) &&
						!strcmp(name + strlen(names[i]), ".new")))
			return true;
	if (!strncmp(name, SWAP_KEPT, strlen(SWAP_KEPT)))
		return true;
	/* The directory of a successor: see new_identity.h. */
	if (strlen(name) <= 2 && strspn(name, "0123456789") == strlen(name))
		return true;
	return dot && (!strcmp(dot, ".wal") || !strcmp(dot, ".snapshot") ||
		       !strcmp(dot, ".diverged"));
}

static int check_content(const char *path, char *error, size_t size)
{
	struct dirent *entry;
	DIR *list = opendir(path);
	int result = 0;

	if (!list)
		return wrong(error, size, "%s: cannot list: %s", path,
			     strerror(errno));
	while (!result && (entry = readdir(list)))
		if (!state_is_blank(entry->d_name) && !is_ours(entry->d_name))
			result = wrong(error, size,
				       "%s is not empty, and '%s' in it does not belong to paxosd: set StateDirectory to an empty or a new directory",
				       path, entry->d_name);
	closedir(list);
	return result;
}

int state_check_staging(const char *path, char *error, size_t size)
{
	char staging[PATH_MAX + sizeof(STATE_STAGING)];

	snprintf(staging, sizeof(staging), "%s/" STATE_STAGING, path);
	if (access(staging, F_OK))
		return 0;
	return wrong(error, size,
		     "%s holds an unfinished restore or rejoin: unless that is still running, repeat its command",
		     path);
}

static int make_ours(const char *path, char *error, size_t size)
{
	char copy[PATH_MAX];
	size_t length;

	snprintf(copy, sizeof(copy), "%s", path);
	for (length = strlen(copy); length > 1 && copy[length - 1] == '/';)
		copy[--length] = '\0';
	return make_directories(copy, error, size) ?: check_content(path, error, size);
}

int state_prepare(const char *path, char *error, size_t size)
{
	return make_ours(path, error, size) ?: state_check_staging(path, error, size);
}

int state_create_staged(struct state *state, const char *path, char *error, size_t size)
{
	return make_ours(path, error, size) ?: state_open(state, path, error, size);
}
