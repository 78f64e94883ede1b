// SPDX-License-Identifier: GPL-2.0
#include <dirent.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "archive.h"
#include "base/crc.h"
#include "base/gunzip.h"
#include "base/whole_file.h"
#include "paxosctl/cli/print.h"

#define LOCK		".lock"
#define NEW		".new"	/* all that a killed run leaves; the next one removes it */
#define LATEST		"latest"
#define STAMP		"%Y%m%dT%H%M%SZ-"
#define RESERVE_MAX	(1ULL << 30)
#define CHUNK		(1 << 20)
#define LOOK_MS		100

struct buffers {
	struct isal_zstream stream;
	struct gunzip gunzip;
	uint8_t plain[CHUNK], packed[CHUNK], level[ISAL_DEF_LVL1_DEFAULT];
};

/* The static functions return 0 or a negative errno. */

static char *archive_name(char name[ARCHIVE_NAME_SIZE], const struct archived *file)
{
	struct tm tm;
	const size_t n = strftime(name, ARCHIVE_NAME_SIZE, STAMP, gmtime_r(&file->time, &tm));

	snprintf(name + n, ARCHIVE_NAME_SIZE - n, "%08x.snapshot.gz", file->cluster);
	return name;
}

static bool archive_parse(int directory, const char *name, struct archived *file)
{
	char same[ARCHIVE_NAME_SIZE];
	struct stat status;
	struct tm tm = { 0 };
	const char *rest = strptime(name, STAMP, &tm);

	if (!rest || fstatat(directory, name, &status, AT_SYMLINK_NOFOLLOW))
		return false;
	*file = (struct archived){ timegm(&tm), strtoul(rest, NULL, 16), status.st_size, true };
	return S_ISREG(status.st_mode) && !strcmp(name, archive_name(same, file));
}

/* Returns the backups in the order of time, with room for one more; or NULL and errno. */
static struct archived *archive_list(int directory, size_t *n)
{
	struct dirent **entries;
	const int found = scandirat(directory, ".", &entries, NULL, alphasort);
	struct archived *files;

	if (found < 0)
		return NULL;
	files = calloc(found + 1, sizeof(*files));
	*n = 0;
	for (int i = 0; i < found; i++) {
		*n += files && archive_parse(directory, entries[i]->d_name, &files[*n]);
		free(entries[i]);
	}
	free(entries);
	return files;
}

/* The log may be on this disk, so leave room for it and for the agent's next snapshot. */
static int64_t archive_room(int fd, const struct taken *taken)
{
	struct statvfs disk;

	if (fstatvfs(fd, &disk) || !disk.f_blocks)
		return INT64_MAX / 2;
	return (uint64_t)disk.f_bavail * disk.f_frsize - taken->size -
	       MIN((uint64_t)disk.f_blocks * disk.f_frsize / 10, RESERVE_MAX);
}

static int archive_compress(struct buffers *buffers, const struct taken *taken, FILE *to)
{
	struct isal_zstream *stream = &buffers->stream;
	uint64_t at = 0;
	ssize_t n;

	isal_deflate_init(stream);
	stream->gzip_flag = IGZIP_GZIP;
	stream->level = 1;
	stream->level_buf = buffers->level;
	stream->level_buf_size = sizeof(buffers->level);
	while (stream->internal_state.state != ZSTATE_END) {
		if (!stream->avail_in) {
			n = taken_read(taken, buffers->plain, CHUNK, at);
			if (n < 0)
				return -errno;
			at += n;
			stream->next_in = buffers->plain;
			stream->avail_in = n;
			stream->end_of_stream = !n;
		}
		stream->next_out = buffers->packed;
		stream->avail_out = CHUNK;
		if (isal_deflate(stream))
			return -EINVAL;
		n = CHUNK - stream->avail_out;
		if (archive_room(fileno(to), taken) < n)
			return -ENOSPC;
		if (fwrite(buffers->packed, 1, n, to) != (size_t)n)
			return -errno;
		taken_show("compressing", at, taken->size);
	}
	return fflush(to) || fsync(fileno(to)) ? -errno : 0;
}

/* The snapshot's own checksum also finds damage in the agent's file. */
static int archive_verify(struct buffers *buffers, const struct taken *taken, FILE *file)
{
	const uint64_t body = taken->size - sizeof(taken->end);
	struct gunzip *gunzip = &buffers->gunzip;
	uint32_t crc = ~0U;
	size_t n;

	/* Read the disk, not the cache. */
	posix_fadvise(fileno(file), 0, 0, POSIX_FADV_DONTNEED);
	if (fseek(file, 0, SEEK_SET))
		return -errno;
	gunzip_begin(gunzip, file);
	for (uint64_t at = 0; at < body; at += n) {
		n = gunzip_read(gunzip, buffers->plain, MIN(CHUNK, body - at));
		if (!n)
			return -EBADMSG;
		crc = crc32c(crc, buffers->plain, n);
		taken_show("verifying", at, body);
	}
	n = gunzip_read(gunzip, buffers->plain, CHUNK);
	return n != sizeof(taken->end) || gunzip->error || memcmp(buffers->plain, &taken->end, n) ||
	       crc != le32toh(taken->end.total) ? -EBADMSG : 0;
}

static int archive_write(struct archive *archive, const struct taken *taken)
{
	const int dir = archive->directory;
	const int fd = openat(dir, NEW, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "w+");
	struct buffers *buffers;
	int error = -ENOMEM;

	if (!file)
		return -errno;
	buffers = calloc(1, sizeof(*buffers));
	if (buffers)
		error = archive_compress(buffers, taken, file) ?: archive_verify(buffers, taken, file);
	free(buffers);
	taken_show(NULL, 0, 0);
	archive->size = ftello(file);
	if (fclose(file) && !error)
		return -errno;
	if (!error && (renameat(dir, NEW, dir, archive->name) || fsync(dir) ||
		       symlinkat(archive->name, dir, NEW) || renameat(dir, NEW, dir, LATEST) ||
		       fsync(dir)))
		return -errno;
	return error;
}

static int archive_prune(struct archive *archive, const struct taken *taken,
			 struct archived *files, size_t n, size_t latest)
{
	/* The next backup is written before any is deleted, and may not compress. */
	int64_t room = archive_room(archive->directory, taken) - taken->size;
	char name[ARCHIVE_NAME_SIZE];

	for (size_t i = 0; i < n; i++)
		room += files[i].size;
	if (!retention_choose(&archive->retention, files, n, latest, MAX(room, 0)))
		complain("%s: keeping fewer backups, to stay within %u %% of the free space",
			 archive->path, archive->retention.share);
	for (size_t i = 0; i < n; i++)
		if (!files[i].keep && unlinkat(archive->directory, archive_name(name, &files[i]), 0))
			return -errno;
	return 0;
}

int archive_add(struct archive *archive, const struct taken *taken, time_t now)
{
	struct archived added = { .time = now, .cluster = taken->cluster };
	size_t n, at;
	struct archived *files = archive_list(archive->directory, &n);
	int error;

	if (!files)
		return wrong(archive->arguments, "%s: %s", archive->path, strerror(errno));
	/* Runs within a second still get names of their own, in their order. */
	for (at = 0; at < n && files[at].time <= added.time + 60; at++)
		added.time = MAX(added.time, files[at].time + 1);
	archive_name(archive->name, &added);
	error = archive_write(archive, taken);
	unlinkat(archive->directory, NEW, 0);
	added.size = archive->size;
	memmove(&files[at + 1], &files[at], (n - at) * sizeof(*files));
	files[at] = added;
	error = error ?: archive_prune(archive, taken, files, n + 1, at);
	free(files);
	if (!error)
		return EXIT_FINE;
	return wrong(archive->arguments, "%s: %s", archive->path,
		     error == -EBADMSG ? "the new backup does not match its checksum: check this disk and the log's" :
		     error == -ENOSPC ? "too little free space for another backup: make room, or use --directory" :
		     strerror(-error));
}

int archive_open(struct archive *archive, uint32_t timeout)
{
	const uint64_t since = now_ms();
	const char *path = archive->path;
	struct stat status;

	archive->directory = -1;
	archive->lock = -1;
	if (!whole_file_directory(path, 0700))
		archive->directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (archive->directory >= 0 && !fstat(archive->directory, &status) &&
	    (!(status.st_mode & 077) || !fchmod(archive->directory, 0700)))
		archive->lock = openat(archive->directory, LOCK,
				       O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	while (archive->lock >= 0) {
		if (!flock(archive->lock, LOCK_EX | LOCK_NB)) {
			unlinkat(archive->directory, NEW, 0);
			return EXIT_FINE;
		}
		if (errno != EWOULDBLOCK)
			break;
		if (now_ms() - since >= timeout)
			return wrong(archive->arguments, "%s: another backup is still running", path);
		poll(NULL, 0, LOOK_MS);
	}
	return wrong(archive->arguments, "%s: cannot use it as a private directory: %s", path,
		     strerror(errno));
}

void archive_close(struct archive *archive)
{
	if (archive->lock >= 0)
		close(archive->lock);
	if (archive->directory >= 0)
		close(archive->directory);
}
