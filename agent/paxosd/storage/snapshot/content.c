// SPDX-License-Identifier: GPL-2.0
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include "runtime/progress.h"
#include "snapshot/flush.h"
#include "storage/snapshot/content.h"

_Static_assert(SNAPSHOT_CHECKPOINT_MAX == WAL_CHECKPOINT_MAX, "it goes from one to the other");
_Static_assert(FLUSH_LOG_RESERVE == 4 * WAL_SEGMENT_SIZE, "snapshots leave four segments free");

static void note(struct snapshot_content *content,
		 const struct snapshot_reader *reader)
{
	if (reader->type == SNAPSHOT_CHECKPOINT) {
		content->checkpoint_length = reader->length;
		memcpy(content->checkpoint, reader->bytes, reader->length);
	}
	if (reader->type != SNAPSHOT_SECTION_END)
		return;
	strcpy(content->sections[content->n].name, reader->name);
	content->sections[content->n].length = reader->section_length;
	content->sections[content->n].crc = ~reader->section_crc;
	content->n++;
}

/* Closes @reader. @result: of opening it. */
static int verify_file(struct snapshot_reader *reader, int result,
		       struct snapshot_content *content, char *error, size_t size)
{
	memset(content, 0, sizeof(*content));
	content->about = reader->about;
	while (!result) {
		result = snapshot_read(reader);
		if (result <= 0)
			break;
		note(content, reader);
		progress_step(WORK_VERIFY_SNAPSHOT, reader->at, reader->size);
		result = 0;
	}
	progress_end(WORK_VERIFY_SNAPSHOT);
	content->size = reader->at;
	content->mark = reader->mark;
	if (result)
		snprintf(error, size, "%s", reader->error);
	if (reader->fd >= 0)
		posix_fadvise(reader->fd, 0, 0, POSIX_FADV_DONTNEED);
	snapshot_close(reader);
	return result;
}

int snapshot_verify(int directory, const char *path,
		    struct snapshot_content *content, char *error, size_t size)
{
	struct snapshot_reader reader;
	const int result = snapshot_open(&reader, directory, path);

	return verify_file(&reader, result, content, error, size);
}

int snapshot_verify_fd(int fd, const char *name,
		       struct snapshot_content *content, char *error, size_t size)
{
	struct snapshot_reader reader;
	const int result = snapshot_open_fd(&reader, fd, name);

	return verify_file(&reader, result, content, error, size);
}
