// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sodium.h>
#include <string.h>
#include <sys/vfs.h>
#include <unistd.h>
#include "base/crc.h"
#include "storage/machine.h"
#include "storage/storage.h"

/**
 * struct machine - the whole file
 * @cluster: a recovery makes another one, which has no original
 * @source: 1 + index in sources[]
 * @mark: a keyed hash, since these ids are not meant to be passed on
 * @crc: CRC32C of all before it
 * @trailer: STATE_TRAILER; missing before version 1.6
 */
struct machine {
	__u8 cluster[PAXOS_CLUSTER_SIZE];
	__le32 source;
	__u8 mark[crypto_shorthash_BYTES];
	__le32 crc;
	__le32 trailer;
};
_Static_assert(sizeof(struct machine) == 36, "on disk");

/* The firmware's id comes first: a cloned disk has the original's machine-id. */
static const struct {
	const char *path;
	bool on_disk;
} sources[] = {
	{ "/sys/class/dmi/id/product_uuid", false },
	{ "/etc/machine-id", true },
};

/* An id that is not on a disk is made anew at each boot, or for each container. */
static bool lasts(int fd)
{
	struct statfs system;

	return !fstatfs(fd, &system) && system.f_type != TMPFS_MAGIC &&
	       system.f_type != RAMFS_MAGIC && system.f_type != OVERLAYFS_SUPER_MAGIC;
}

static uint32_t crc_of(const struct machine *machine)
{
	return htole32(crc32c(0, (const uint8_t *)machine, offsetof(struct machine, crc)));
}

static bool identify(struct machine *machine)
{
	uint8_t id[64];
	unsigned int i;
	ssize_t n;
	int fd;

	for (i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
		fd = open(sources[i].path, O_RDONLY | O_CLOEXEC);
		if (fd < 0)
			continue;
		n = !sources[i].on_disk || lasts(fd) ? read(fd, id, sizeof(id)) : 0;
		close(fd);
		if (n < 32)
			continue;
		memcpy(machine->cluster, process.config.cluster, sizeof(machine->cluster));
		machine->source = htole32(i + 1);
		crypto_shorthash(machine->mark, id, n, machine->cluster);
		machine->crc = crc_of(machine);
		machine->trailer = STATE_TRAILER;
		return true;
	}
	return false;
}

static bool recorded(struct machine *machine)
{
	machine->trailer = 0;
	return state_read(&storage.state, "machine", machine, sizeof(*machine)) >=
	       (ssize_t)offsetof(struct machine, trailer) && machine->crc == crc_of(machine);
}

int machine_record(void)
{
	struct machine is, was;

	/* Without a disk, a copy has no votes anyway. */
	if (process.config.durability == PAXOS_NL_DURABILITY_MEMORY || !identify(&is) ||
	    (recorded(&was) && !memcmp(&is, &was, sizeof(is))))
		return 0;
	return state_write(&storage.state, "machine", &is, sizeof(is));
}

bool machine_is_recorded(void)
{
	struct machine was;

	return recorded(&was) && !memcmp(was.cluster, process.config.cluster, sizeof(was.cluster));
}

bool machine_differs(void)
{
	struct machine is, was;

	return recorded(&was) && identify(&is) &&
	       !memcmp(&is, &was, offsetof(struct machine, mark)) &&
	       memcmp(is.mark, was.mark, sizeof(is.mark));
}
