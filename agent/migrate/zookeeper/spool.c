// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <stdlib.h>
#include <unistd.h>
#include "base/scratch.h"
#include "migrate/show.h"
#include "spool.h"

/* The four strings follow, the path with its 0 byte. */
struct record {
	struct znode_stat stat;
	size_t path, data, acl, names;
};

static int fd;
static off_t end;
static uint64_t count;

void spool_open(void)
{
	fd = scratch_open();
	if (fd < 0)
		err(EXIT_FAILURE, "cannot create a temporary file");
}

static off_t spool_write(off_t offset, const void *bytes, size_t length)
{
	const uint8_t *at = bytes;
	ssize_t n;

	for (; length; at += n, offset += n, length -= n) {
		n = pwrite(fd, at, length, offset);
		if (n < 0)
			err(EXIT_FAILURE, "cannot write a temporary file in TMPDIR or /var/tmp");
	}
	return offset;
}

static void spool_read(off_t offset, void *at, size_t length)
{
	if (pread(fd, at, length, offset) != (ssize_t)length)
		err(EXIT_FAILURE, "cannot read the temporary file");
}

void spool_append(const struct znode *node)
{
	const struct record record = {
		node->stat, node->path.length, node->data.length, node->acl.length,
		node->names.length,
	};

	end = spool_write(end, &record, sizeof(record));
	end = spool_write(end, node->path.at, record.path + 1);
	end = spool_write(end, node->data.at, record.data);
	end = spool_write(end, node->acl.at, record.acl);
	end = spool_write(end, node->names.at, record.names);
	count++;
}

uint64_t spool_count(void)
{
	return count;
}

bool spool_next(struct spool_cursor *cursor)
{
	struct znode *node = &cursor->node;
	struct record record;
	size_t length;

	free(cursor->memory);
	cursor->memory = NULL;
	*node = (struct znode){ 0 };
	if (cursor->next == end)
		return false;
	cursor->offset = cursor->next;
	spool_read(cursor->offset, &record, sizeof(record));
	length = record.path + 1 + record.data + record.acl + record.names;
	cursor->memory = needed(malloc(length));
	spool_read(cursor->offset + sizeof(record), cursor->memory, length);
	cursor->next += sizeof(record) + length;
	node->stat = record.stat;
	node->path = (struct bytes){ cursor->memory, record.path };
	node->data = (struct bytes){ node->path.at + record.path + 1, record.data };
	node->acl = (struct bytes){ node->data.at + record.data, record.acl };
	node->names = (struct bytes){ node->acl.at + record.acl, record.names };
	return true;
}

void spool_drop_child(off_t offset)
{
	struct record record;

	spool_read(offset, &record, sizeof(record));
	record.stat.children--;
	spool_write(offset, &record, sizeof(record));
}
