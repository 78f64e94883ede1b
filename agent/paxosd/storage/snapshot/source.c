// SPDX-License-Identifier: GPL-2.0
/*
 * A backup is read twice: all of it is verified before anything is created. So
 * one that is not in a regular file is first copied into one.
 */

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "common/say.h"
#include "common/scratch.h"
#include "common/snapshot_seal.h"
#include "storage/snapshot/file.h"
#include "storage/snapshot/source.h"

const char *source_name(const char *path)
{
	return strcmp(path, "-") ? path : "standard input";
}

/* Copy up to @length bytes by way of @bytes. Returns whether all were there. */
static bool pass(FILE *from, FILE *to, void *bytes, size_t length)
{
	const size_t got = fread(bytes, 1, length, from);

	return fwrite(bytes, 1, got, to) == length;
}

/*
 * Copy up to the end of the snapshot, or to where it stops making sense; the
 * verification will name the damage. Only on a @device may other data follow.
 */
static void pass_blocks(FILE *from, FILE *to, bool device)
{
	static uint8_t bytes[SNAPSHOT_BYTES_MAX];	/* too large for a stack */
	struct snapshot_header header;
	struct snapshot_block block;

	if (!pass(from, to, &header, sizeof(header)) ||
	    memcmp(header.magic, SNAPSHOT_MAGIC, sizeof(header.magic)))
		return;
	do {
		if (!pass(from, to, &block, sizeof(block)) ||
		    le32toh(block.length) > sizeof(bytes) ||
		    !pass(from, to, bytes, le32toh(block.length)))
			return;
	} while (block.type && block.type < SNAPSHOT_END);
	if (!device)
		pass(from, to, bytes, SEAL_ALIGN + SEAL_HASH);
}

/* Returns a file descriptor, or -1 and errno. */
static int make_seekable(FILE *from)
{
	struct stat status;
	int fd, error;
	FILE *to;

	if (fstat(fileno(from), &status))
		return -1;
	if (S_ISREG(status.st_mode) && !ftello(from))
		return dup(fileno(from));
	fd = scratch_open();
	to = fd < 0 ? NULL : fdopen(fd, "w");
	if (!to)
		return -1;
	pass_blocks(from, to,
		    S_ISBLK(status.st_mode) || S_ISCHR(status.st_mode));
	fd = ferror(from) || ferror(to) || fflush(to) ? -1 : dup(fd);
	error = errno;
	fclose(to);
	errno = error;
	return fd;
}

int source_open(const char *path)
{
	FILE *from = strcmp(path, "-") ? fopen(path, "re") : stdin;
	int fd = -1;

	if (!from) {
		say_error("%s: cannot open: %s", path, strerror(errno));
		return -1;
	}
	if (isatty(fileno(from))) {
		say_error("%s is a terminal: redirect it, or name a file",
			  source_name(path));
	} else {
		fd = make_seekable(from);
		if (fd < 0 && errno == ENOSPC)
			say_error("%s: no room for a copy: set TMPDIR to a directory with more space",
				  source_name(path));
		else if (fd < 0)
			say_error("%s: cannot read: %s", source_name(path),
				  strerror(errno));
	}
	if (from != stdin)
		fclose(from);
	return fd;
}
