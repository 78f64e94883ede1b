// SPDX-License-Identifier: GPL-2.0
/*
 * A backup is read twice: all of it is verified before anything is created. So
 * one that is compressed, or not in a regular file, is first copied into one.
 */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/gunzip.h"
#include "base/json.h"
#include "base/say.h"
#include "base/scratch.h"
#include "runtime/progress.h"
#include "snapshot/etcd_seal.h"
#include "storage/snapshot/content.h"
#include "storage/snapshot/source.h"

const char *source_name(const char *path)
{
	return strcmp(path, "-") ? path : "standard input";
}

void source_show_mark(uint8_t mark, bool json)
{
	if (json) {
		json_bool("stale", mark & SNAPSHOT_STALE);
		json_bool("rescued", mark & SNAPSHOT_RESCUED);
		return;
	}
	if (mark & SNAPSHOT_STALE)
		puts("  stale: it may lack writes that were acknowledged before it was taken");
	if (mark & SNAPSHOT_RESCUED)
		puts("  rescued: it was read from the kernel, without the agent's checks");
}

/* Copy up to @length bytes by way of @bytes. Returns whether all were there. */
static bool pass(struct gunzip *from, FILE *to, void *bytes, size_t length)
{
	const size_t got = gunzip_read(from, bytes, length);

	return fwrite(bytes, 1, got, to) == length;
}

/*
 * Copy up to the end of the snapshot, or to where it stops making sense; the
 * verification will name the damage. Only on a @device may other data follow.
 */
static void pass_blocks(struct gunzip *from, FILE *to, bool device)
{
	static uint8_t bytes[SNAPSHOT_BYTES_MAX];	/* too large for a stack */
	struct snapshot_header header;
	struct snapshot_block block;
	uint64_t done = 0;

	if (!pass(from, to, &header, sizeof(header)) ||
	    memcmp(header.magic, SNAPSHOT_MAGIC, sizeof(header.magic)))
		return;
	do {
		if (!pass(from, to, &block, sizeof(block)) ||
		    le32toh(block.length) > sizeof(bytes) ||
		    !pass(from, to, bytes, le32toh(block.length)))
			return;
		done += le32toh(block.length);
		progress_step(WORK_COPY_SNAPSHOT, done, 0);
	} while (block.type && block.type < SNAPSHOT_END);
	if (!device)
		pass(from, to, bytes, SEAL_ALIGN + SEAL_HASH);
}

/* Returns a file descriptor, or -1 and errno. */
static int make_seekable(struct gunzip *stream)
{
	FILE *from = stream->from;
	struct stat status;
	int fd, error;
	FILE *to;

	if (fstat(fileno(from), &status))
		return -1;
	if (S_ISREG(status.st_mode) && !stream->compressed && !ftello(from))
		return dup(fileno(from));
	fd = scratch_open();
	to = fd < 0 ? NULL : fdopen(fd, "w");
	if (!to)
		return -1;
	pass_blocks(stream, to,
		    S_ISBLK(status.st_mode) || S_ISCHR(status.st_mode));
	progress_end(WORK_COPY_SNAPSHOT);
	fd = ferror(from) || ferror(to) || fflush(to) ? -1 : dup(fd);
	error = errno;
	fclose(to);
	errno = error;
	return fd;
}

/* Returns @fd, or closes it and returns -1 after saying why it cannot be a backup. */
static int check_copy(int fd, const struct gunzip *stream, const char *name)
{
	if (stream->error)
		say_error("%s: %s. Use another copy, or an earlier backup", name, stream->error);
	else if (!lseek(fd, 0, SEEK_END))
		say_error("%s %s: the command that should have written the backup failed. Use an earlier one",
			  name, stream->compressed ? "is an empty gzip file" : "is empty");
	else
		return fd;
	close(fd);
	return -1;
}

int source_open(const char *path)
{
	FILE *from = strcmp(path, "-") ? fopen(path, "re") : stdin;
	static struct gunzip stream;
	int fd = -1;

	if (!from)
		return say_failed("%s: cannot open: %s", path, strerror(errno));
	if (isatty(fileno(from))) {
		say_error("%s is a terminal: redirect it, or name a file",
			  source_name(path));
	} else {
		gunzip_begin(&stream, from);
		fd = make_seekable(&stream);
		if (fd >= 0)
			fd = check_copy(fd, &stream, source_name(path));
		else if (errno == ENOSPC)
			say_error("%s: no room for a copy: set TMPDIR to a directory with more space",
				  source_name(path));
		else
			say_error("%s: cannot read: %s", source_name(path),
				  strerror(errno));
	}
	if (from != stdin)
		fclose(from);
	return fd;
}
