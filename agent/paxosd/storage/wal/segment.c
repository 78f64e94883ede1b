// SPDX-License-Identifier: GPL-2.0
/*
 * The files of the log: finds them, loads one into memory, and checks that it
 * belongs to this member.
 *
 * Reads bypass the page cache: after a failed fdatasync it may hold clean pages
 * that never reached the disk (Rebello et al., "Can Applications Recover from
 * fsync Failures?", ATC 2020).
 */

#include <dirent.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/crc.h"
#include "base/wrong.h"
#include "storage/wal/segment.h"
#include "storage/wal/wal.h"

int segment_damaged(struct wal *wal, uint64_t sequence, uint64_t offset,
		    const char *what)
{
	char name[WAL_NAME_SIZE];

	wal->damaged = true;
	wal_wrong(wal,
		  "%s/%s: damaged at offset %" PRIu64
		  ": %s. Member %u may have cast votes that are no longer here, so it must not vote until the log is repaired: see DAMAGED FILES in paxosd(8)",
		  wal->path, wal_segment_name(name, sequence), offset, what,
		  wal->identity.member);
	return -1;
}

static bool parse_segment_name(const char *name, uint64_t *sequence)
{
	char again[WAL_NAME_SIZE];

	*sequence = strtoull(name, NULL, 10);
	return !strcmp(name, wal_segment_name(again, *sequence)) && *sequence;
}

int64_t segment_count(int directory, uint64_t *lowest, uint64_t *highest)
{
	const int fd = openat(directory, ".",
			      O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	DIR *list = fd < 0 ? NULL : fdopendir(fd);
	struct dirent *entry;
	uint64_t sequence;
	int64_t count = 0;
	int error;

	*lowest = 0;
	*highest = 0;
	if (!list) {
		error = errno;
		if (fd >= 0)
			close(fd);
		errno = error;
		return -1;
	}
	errno = 0;
	while ((entry = readdir(list))) {
		if (!parse_segment_name(entry->d_name, &sequence))
			continue;
		count++;
		if (sequence > *highest)
			*highest = sequence;
		if (!*lowest || sequence < *lowest)
			*lowest = sequence;
	}
	error = errno;
	closedir(list);
	errno = error;
	return error ? -1 : count;
}

int segment_ends(int directory, uint64_t *lowest, uint64_t *highest)
{
	return segment_count(directory, lowest, highest) < 0 ? -1 : 0;
}

bool wal_found(int directory)
{
	uint64_t lowest, highest;

	return !segment_ends(directory, &lowest, &highest) && highest;
}

/* The first segment from which on none is missing up to @highest. */
uint64_t segment_first(const struct wal *wal, uint64_t highest)
{
	char name[WAL_NAME_SIZE];
	uint64_t first = highest;

	while (first > 1 &&
	       !faccessat(wal->directory, wal_segment_name(name, first - 1),
			  F_OK, 0))
		first--;
	return first;
}

/* A disk that fails one read may succeed at the next; the CRC decides. */
static ssize_t read_twice(int fd, void *bytes, size_t size, off_t offset)
{
	ssize_t n = pread(fd, bytes, size, offset);

	return n < 0 ? pread(fd, bytes, size, offset) : n;
}

static int load_bytes(struct wal *wal, struct segment *segment, int fd,
		      const char *name)
{
	uint64_t offset = 0;
	ssize_t n;

	segment->bytes = aligned_alloc(WAL_BLOCK, wal_blocks(segment->size) +
						  WAL_BLOCK);
	if (!segment->bytes)
		return wal_wrong(wal, "out of memory");
	while (offset < segment->size) {
		n = read_twice(fd, segment->bytes + offset,
			       wal_blocks(segment->size - offset), offset);
		wal->unreadable = n < 0;
		if (n < 0)
			return wal_wrong(wal,
					 "%s/%s: cannot read at offset %" PRIu64
					 ": %s. Without it member %u cannot know its votes, so it does not vote until the log is repaired: see DAMAGED FILES in paxosd(8)",
					 wal->path, name, offset,
					 strerror(errno), wal->identity.member);
		if (!n)
			return segment_damaged(wal, segment->sequence, offset,
					       "the file ends here");
		offset += n;
		/* The rest would be mistaken for a torn tail, and cut off. */
		if (n % WAL_BLOCK && offset < segment->size)
			return wal_wrong(wal,
					 "%s/%s: a read ended at offset %" PRIu64
					 ", in the middle of a block and of the file: this file system cannot hold a log",
					 wal->path, name, offset);
	}
	return 0;
}

int segment_open(int directory, const char *name)
{
	int fd = openat(directory, name, O_RDONLY | O_CLOEXEC | O_DIRECT);

	if (fd >= 0 || errno != EINVAL)
		return fd;
	/* tmpfs and the like */
	fd = openat(directory, name, O_RDONLY | O_CLOEXEC);
	if (fd >= 0)
		posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED);
	return fd;
}

int segment_load(struct wal *wal, struct segment *segment, uint64_t sequence)
{
	struct stat status;
	char name[WAL_NAME_SIZE];
	int fd, result;

	memset(segment, 0, sizeof(*segment));
	segment->sequence = sequence;
	wal_segment_name(name, sequence);
	fd = segment_open(wal->directory, name);
	if (fd < 0 || fstat(fd, &status)) {
		wal->unreadable = segment_is_bad(errno);
		wal_wrong(wal, "%s/%s: cannot open: %s", wal->path, name,
			  strerror(errno));
		if (fd >= 0)
			close(fd);
		return -1;
	}
	segment->size = status.st_size;
	if (segment->size < WAL_BLOCK)
		result = segment_damaged(wal, sequence, segment->size,
					 "the file is too short for a segment");
	else if (segment->size > WAL_SEGMENT_MAX)
		result = segment_damaged(wal, sequence, WAL_SEGMENT_MAX,
					 "the file is too long for a segment");
	else
		result = load_bytes(wal, segment, fd, name);
	close(fd);
	return result;
}

void segment_unload(struct segment *segment)
{
	free(segment->bytes);
	segment->bytes = NULL;
}

int segment_of_another(struct wal *wal, const struct wal_segment *header,
		       uint64_t sequence)
{
	const struct wal_identity *identity = &wal->identity;
	char cluster[WAL_CLUSTER_NAME_SIZE], name[WAL_NAME_SIZE];

	wal->foreign = true;
	return wal_wrong(wal,
			 "%s/%s belongs to member %u of group %u of cluster %s, not to member %u of group %u as configured: correct StateDirectory, Self, Id or Cluster. To give this state up and join the cluster in the file, run paxosctl rejoin",
			 wal->path, wal_segment_name(name, sequence),
			 header->member, le32toh(header->group),
			 wal_cluster_name(cluster, header->cluster),
			 identity->member, identity->group);
}

static const char *durability_name(uint8_t durability)
{
	return durability == PAXOS_NL_DURABILITY_SYNC ? "sync" : "memory";
}

static int check_identity(struct wal *wal, const struct segment *segment)
{
	const struct wal_identity *identity = &wal->identity;
	const struct wal_segment *header = segment->header;
	char name[WAL_NAME_SIZE];

	wal_segment_name(name, segment->sequence);
	wal->foreign = le32toh(header->version) != WAL_VERSION ||
		       header->durability != identity->durability;
	if (le32toh(header->version) != WAL_VERSION)
		return wal_wrong(wal,
				 "%s/%s has format %u, and this agent knows format %u: run the version that wrote it",
				 wal->path, name, le32toh(header->version),
				 WAL_VERSION);
	if (le32toh(header->group) != identity->group ||
	    header->member != identity->member)
		return segment_of_another(wal, header, segment->sequence);
	if (header->durability != identity->durability)
		return wal_wrong(wal,
				 "%s was made for Durability = %s, and the configuration says %s: a member that has voted must keep its Durability. Set it back, or replace the member under a new id",
				 wal->path, durability_name(header->durability),
				 durability_name(identity->durability));
	return 0;
}

bool segment_has_header(const struct wal_segment *header)
{
	return !memcmp(header->magic, WAL_MAGIC, sizeof(header->magic)) &&
	       le32toh(header->crc) == crc32c(~0U, header, offsetof(struct wal_segment, crc));
}

int segment_check(struct wal *wal, struct segment *segment)
{
	const struct wal_segment *header = (const void *)segment->bytes;

	segment->header = header;
	segment->seed = wal_salt_seed(header->salt);
	if (!segment_has_header(header))
		return segment_damaged(wal, segment->sequence, 0,
				       "no valid segment header");
	if (check_identity(wal, segment))
		return -1;
	if (le64toh(header->sequence) != segment->sequence)
		return segment_damaged(wal, segment->sequence, 0,
				       "the header belongs to another segment");
	return 0;
}
