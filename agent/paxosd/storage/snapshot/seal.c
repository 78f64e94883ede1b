// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>
#include "base/say.h"
#include "runtime/progress.h"
#include "snapshot/etcd_seal.h"
#include "storage/snapshot/seal.h"

#define BBOLT_MAGIC	0xed0cdaed
#define BBOLT_MAGIC_AT	16	/* after the header of the first page */

/* Returns 0, or -1 and errno. */
static int hash_file(int fd, uint64_t size, uint8_t hash[SEAL_HASH])
{
	static uint8_t bytes[256 << 10];	/* too large for a stack */
	crypto_hash_sha256_state state;
	uint64_t at;
	ssize_t n;

	crypto_hash_sha256_init(&state);
	for (at = 0; at < size; at += n) {
		errno = ENODATA;
		n = pread(fd, bytes,
			  size - at < sizeof(bytes) ? size - at : sizeof(bytes), at);
		if (n <= 0)
			return -1;
		crypto_hash_sha256_update(&state, bytes, n);
		progress_step(WORK_VERIFY_SNAPSHOT, at + n, size);
	}
	progress_end(WORK_VERIFY_SNAPSHOT);
	return crypto_hash_sha256_final(&state, hash);
}

int seal_check(int fd, uint64_t size, const char *name)
{
	const uint64_t offset = seal_hash_offset(size);
	uint8_t stored[SEAL_HASH], computed[SEAL_HASH];
	const ssize_t n = pread(fd, stored, sizeof(stored), offset);

	if (!n)
		return 0;
	if (n < 0 || hash_file(fd, offset, computed))
		say_error("%s: cannot read: %s", name, strerror(errno));
	else if (n != sizeof(stored) || memcmp(stored, computed, sizeof(stored)))
		say_error("%s: the file does not match the SHA-256 at its end", name);
	else
		return 0;
	return -1;
}

bool seal_is_bbolt(int fd)
{
	uint32_t magic;

	return pread(fd, &magic, sizeof(magic), BBOLT_MAGIC_AT) == sizeof(magic) &&
	       (le32toh(magic) == BBOLT_MAGIC || be32toh(magic) == BBOLT_MAGIC);
}
