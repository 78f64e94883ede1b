// SPDX-License-Identifier: GPL-2.0
/* Does a volume's disk answer, and which UUIDs does it have? */
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>
#include <linux/fs.h>
#include <blkid/blkid.h>
#include "volume_disk.h"

#define PATIENCE_MS	3000
#define DESCRIPTORS	256	/* more than this program opens */
#define HEAD		(256 << 10)	/* has the signatures of filesystems, LVM, LUKS and MD */

/* The members of a mirror share a UUID, and differ in UUID_SUB. */
static int find_uuid(int image, int sector_size, bool table, char uuid[VOLUME_UUID])
{
	blkid_probe probe = blkid_new_probe();
	const char *value;
	int result = -1;

	if (!probe)
		return ENOMEM;
	if (!blkid_probe_set_device(probe, image, 0, 0)) {
		blkid_probe_set_sectorsize(probe, sector_size);
		blkid_probe_enable_partitions(probe, table);
		blkid_probe_enable_superblocks(probe, !table);
		result = blkid_do_safeprobe(probe);
	}
	if (!result && (!blkid_probe_lookup_value(probe, "UUID_SUB", &value, NULL) ||
			!blkid_probe_lookup_value(probe, table ? "PTUUID" : "UUID", &value, NULL))) {
		snprintf(uuid, VOLUME_UUID, "%s", value);
		block_clean_identity(uuid);
	}
	blkid_free_probe(probe);
	return result == -1 ? EIO : 0;
}

/*
 * libblkid would read through the page cache, which misses what other hosts write.
 * So it gets a sparse copy, made with one direct read. Returns 0 or an errno.
 */
static int read_uuid(const char *path, off_t offset, bool table, char uuid[VOLUME_UUID])
{
	static char head[HEAD] __attribute__((aligned(4096)));
	const int image = memfd_create("disk", MFD_CLOEXEC);
	const int fd = image < 0 ? -1 : open(path, O_RDONLY | O_DIRECT | O_CLOEXEC);
	const ssize_t length = fd < 0 ? -1 : pread(fd, head, HEAD, offset);
	int error, sector_size;

	if (length < 0 || write(image, head, length) < 0 || ioctl(fd, BLKSSZGET, &sector_size) ||
	    ftruncate(image, lseek(fd, 0, SEEK_END) - offset))
		error = errno;
	else
		error = find_uuid(image, sector_size, table, uuid);
	if (fd >= 0)
		close(fd);
	if (image >= 0)
		close(image);
	return error;
}

static int read_content(const struct volume_disk *disk, struct content *content)
{
	int error = read_uuid(disk->path, disk->offset * 512, false, content->uuid);
	char base[BLOCK_PATH];

	if (error)
		return error;
	error = read_uuid(block_node(disk->extent.base, base), 0, true, content->table);
	return *disk->extent.disk ? 0 : error;
}

static bool reap(pid_t child, uint64_t deadline, int *status)
{
	while (!waitpid(child, status, WNOHANG)) {
		if (now_ms() >= deadline)
			return false;
		poll(NULL, 0, 10);
	}
	return true;
}

/* A read may hang beyond SIGKILL, so there is one reader at most. A late result is dropped. */
static int read_in_child(const struct volume_disk *disk, struct content *content)
{
	static pid_t reader;
	int status = 0, pipes[2], error;

	if (reader > 0 && !reap(reader, 0, &status))
		return ETIMEDOUT;
	reader = 0;
	if (pipe2(pipes, O_CLOEXEC | O_NONBLOCK))
		return errno;
	reader = fork();
	if (!reader) {
		/* It must not keep the disk claimed. */
		for (int fd = 0; fd < DESCRIPTORS; fd++)
			if (fd != pipes[1])
				close(fd);
		error = read_content(disk, content);
		_exit(write(pipes[1], content, sizeof(*content)) < 0 ? errno : error);
	}
	if (reader < 0) {
		error = errno;
	} else if (!reap(reader, now_ms() + PATIENCE_MS, &status)) {
		error = ETIMEDOUT;
	} else {
		reader = 0;
		error = WIFEXITED(status) && read(pipes[0], content, sizeof(*content)) > 0 ?
			WEXITSTATUS(status) : EINTR;
	}
	close(pipes[0]);
	close(pipes[1]);
	return error;
}

int volume_read(struct volume_disk *disk, dev_t device, bool may_block)
{
	const int paths = block_paths(device);
	struct content content = { 0 };
	int error;

	disk->content = content;
	disk->read = false;
	if (!paths)
		return ENOLINK;
	/* multipathd tests the paths. A read would be queued for ever if the last one failed. */
	if (paths > 0 && *disk->extent.disk)
		return 0;
	error = may_block && paths < 0 ? read_content(disk, &content) :
					 read_in_child(disk, &content);
	/* A reservation conflict is an answer: the host registers when it is armed. */
	if (error)
		return error == EBADE && *disk->extent.disk ? 0 : error;
	if (!*disk->extent.disk)
		block_local(disk->extent.base, content.local, VOLUME_UUID);
	disk->content = content;
	disk->read = true;
	return 0;
}

int volume_unreadable(const struct arguments *arguments, const char *path, int error)
{
	if (error == ENOLINK)
		return wrong(arguments, "'%s' has no working path: see multipath -ll", path);
	if (error == ETIMEDOUT)
		return wrong(arguments, "'%s' does not answer", path);
	return error ? wrong(arguments, "cannot read '%s': %s", path, strerror(error)) : EXIT_FINE;
}
