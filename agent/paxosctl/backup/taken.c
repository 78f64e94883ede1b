// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>
#include "base/crc.h"
#include "paxosctl/cli/command.h"
#include "taken.h"

#define SHOW_MS 500

static __le32 end_crc(struct snapshot_end *end, __le32 seed)
{
	return htole32(crc32c(le32toh(seed), (uint8_t *)end + sizeof(end->crc),
			      sizeof(*end) - sizeof(end->crc)));
}

int taken_init(struct taken *taken, int fd, uint8_t mark)
{
	struct snapshot_end *end = &taken->end;
	__be32 cluster;
	__le32 seed;

	*taken = (struct taken){ .fd = fd, .size = lseek(fd, 0, SEEK_END) };
	errno = EBADMSG;
	if (pread(fd, &seed, sizeof(seed), SNAPSHOT_SEED_AT) != sizeof(seed) ||
	    pread(fd, &cluster, sizeof(cluster), SNAPSHOT_CLUSTER_AT) != sizeof(cluster) ||
	    pread(fd, end, sizeof(*end), taken->size - sizeof(*end)) != sizeof(*end) ||
	    end->crc != end_crc(end, seed))
		return -errno;
	taken->cluster = be32toh(cluster);
	end->mark |= mark;
	end->crc = end_crc(end, seed);
	return 0;
}

ssize_t taken_read(const struct taken *taken, void *bytes, size_t size, uint64_t at)
{
	const uint64_t body = taken->size - (taken->end.type ? sizeof(taken->end) : 0);

	if (at < body)
		return pread(taken->fd, bytes, MIN(size, body - at), at);
	memcpy(bytes, (const char *)&taken->end + (at - body), taken->size - at);
	return taken->size - at;
}

void taken_show(const char *doing, uint64_t done, uint64_t total)
{
	static uint64_t shown;

	if (doing && total && now_ms() - shown < SHOW_MS)
		return;
	shown = now_ms();
	if (!isatty(STDERR_FILENO))
		return;
	/* The cursor returns, so that any message replaces this. */
	fprintf(stderr, "\033[K%s", doing ?: "");
	if (total)
		fprintf(stderr, ": %u %%", (unsigned int)(100 * done / total));
	fputs("\r", stderr);
}
