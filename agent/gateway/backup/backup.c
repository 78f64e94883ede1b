// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "backup.h"
#include "base/wrong.h"
#include "gateway/privsep/broker.h"
#include "snapshot/etcd_seal.h"

_Static_assert(BACKUP_PIECE % SEAL_ALIGN == 0, "the zeros are in one piece");

int backup_open(struct backup *backup, uint64_t least, uint64_t lead, const atomic_bool *cancelled)
{
	const struct broker_request request = { .op = BROKER_SNAPSHOT, .cancelled = cancelled };
	const size_t size = sizeof(backup->error);
	struct broker_answer answer;
	char *error = backup->error;
	struct stat status;

	broker_ask(&request, &answer);
	backup->fd = answer.fd;
	if (answer.error)
		return wrong(error, size, "%s",
			     answer.text[0] ? answer.text : strerror(answer.error));
	if (answer.number + lead < least)
		return wrong(error, size,
			     "this host's snapshot is incomplete: see paxosctl status");
	if (fstat(backup->fd, &status))
		return wrong(error, size, "cannot read it: %s", strerror(errno));
	backup->revision = answer.number + lead;
	backup->size = status.st_size;
	backup->left = seal_hash_offset(backup->size);
	backup->ended = false;
	return crypto_hash_sha256_init(&backup->hash);
}

int backup_read(struct backup *backup)
{
	const uint64_t at = seal_hash_offset(backup->size) - backup->left;
	size_t stored, got;
	ssize_t n;

	if (!backup->left) {
		crypto_hash_sha256_state before = backup->hash;

		backup->length = SEAL_HASH;
		backup->ended = true;
		crypto_hash_sha256_final(&before, backup->piece);
		return crypto_hash_sha256_update(&backup->hash, backup->piece, SEAL_HASH);
	}
	stored = backup->size - at < BACKUP_PIECE ? backup->size - at : BACKUP_PIECE;
	for (got = 0; got < stored; got += n) {
		n = pread(backup->fd, backup->piece + got, stored - got, at + got);
		if (n <= 0)
			return wrong(backup->error, sizeof(backup->error),
				     "cannot read it: %s",
				     n ? strerror(errno) : "the file has shrunk");
	}
	/* Do not push the host's working set out of the page cache. */
	posix_fadvise(backup->fd, at, stored, POSIX_FADV_DONTNEED);
	backup->length = seal_hash_offset(stored);
	memset(backup->piece + stored, 0, backup->length - stored);
	backup->left -= backup->length;
	return crypto_hash_sha256_update(&backup->hash, backup->piece,
					 backup->length);
}

void backup_close(struct backup *backup)
{
	if (backup->fd >= 0)
		close(backup->fd);
	backup->fd = -1;
}
