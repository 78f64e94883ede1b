// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/stat.h>
#include "dlm/plock/journal.h"

#define FORMAT	0x31206b636f6c70ULL	/* "plock 1" */

_Static_assert(sizeof(struct journal_record) == 80 &&
	       sizeof(struct journal) == 80 * (JOURNAL_WAITS + 2),
	       "another build reads it");

/* Tickets are never used twice in one life, even if somebody deletes the file. */
static int format(struct journal *journal, uint64_t life)
{
	memset(journal, 0, sizeof(*journal));
	if (getrandom(&journal->ticket, 6, 0) != 6)
		return -EIO;
	journal->life = life;
	__atomic_store_n(&journal->format, FORMAT, __ATOMIC_RELEASE);
	return 0;
}

static int map(struct journal **journal, int fd, uint64_t life)
{
	void *at;
	int error;

	/* all of it now: a full /run would be a SIGBUS later */
	error = posix_fallocate(fd, 0, sizeof(**journal));
	if (error)
		return -error;
	at = mmap(NULL, sizeof(**journal), PROT_READ | PROT_WRITE, MAP_SHARED,
		  fd, 0);
	if (at == MAP_FAILED)
		return -errno;
	*journal = at;
	if ((*journal)->format == FORMAT && (*journal)->life == life)
		return 0;
	return format(*journal, life);
}

int journal_open(struct journal **journal, const char *path, uint64_t life,
		 char *error, size_t size)
{
	char directory[256];
	int fd, result;

	snprintf(directory, sizeof(directory), "%s", path);
	mkdir(dirname(directory), 0755);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	result = fd < 0 ? -errno : map(journal, fd, life);
	if (result)
		snprintf(error, size, "cannot save lock requests in %s: %s",
			 path, strerror(-result));
	if (fd >= 0)
		close(fd);
	return result;
}

void journal_close(struct journal *journal)
{
	munmap(journal, sizeof(*journal));
}
