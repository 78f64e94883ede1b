// SPDX-License-Identifier: GPL-2.0
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <scsi/scsi.h>
#include <scsi/sg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <linux/nvme_ioctl.h>
#include <linux/pr.h>
#include "fence/reservation.h"

/* All who are registered hold the reservation, so it stays when one of them goes. */
#define TYPE		PR_WRITE_EXCLUSIVE_ALL_REGS
#define SCSI_TYPE	7
#define NVME_TYPE	5

#define READ_MS		5000
/* The first commands after another host has changed something may only say so. */
#define TRIES		8

#define STATUS_CHECK	0x02
#define STATUS_CONFLICT	0x18

#define SCSI_READ_KEYS		0
#define SCSI_READ_RESERVATION	1
#define SCSI_NO_SUCH_UNIT	0x25

#define NVME_REPORT		0x0e
#define NVME_STATUS(result)	((result) & 0x7ff)
#define NVME_BAD_OPCODE		0x01
#define NVME_BAD_FIELD		0x02
#define NVME_BAD_HOST_ID	0x18
#define NVME_CONFLICT		0x83

static bool is_nvme(const struct path *path)
{
	return !strncmp(path->name, "nvme", 4);
}

/* Read-only, or udev would probe the disk after every close. */
static int open_path(const struct path *path)
{
	char node[sizeof(path->name) + 8];
	struct stat st;
	int fd;

	if (!path->running)
		return -ENOLINK;
	snprintf(node, sizeof(node), "/dev/%s", path->name);
	fd = open(node, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0)
		return -errno;
	if (!fstat(fd, &st) && st.st_rdev == path->dev)
		return fd;
	close(fd);
	return -ENXIO;
}

/* --- Reading: Linux has ioctls for it only since 6.19 ----------------------- */

static uint64_t load64(const uint8_t *bytes)
{
	uint64_t number;

	memcpy(&number, bytes, sizeof(number));
	return number;
}

/* PERSISTENT RESERVE IN. Returns how many bytes follow the header of 8. */
static int scsi_read(int fd, uint8_t action, uint8_t *answer, uint16_t size)
{
	uint8_t command[10] = {
		PERSISTENT_RESERVE_IN, action, [7] = size >> 8, size & 0xff,
	};
	uint8_t sense[32] = { 0 }, key = UNIT_ATTENTION;
	uint32_t length;
	bool fixed;
	int tries;

	for (tries = 0; tries < TRIES && key == UNIT_ATTENTION; tries++) {
		struct sg_io_hdr io = {
			.interface_id = 'S',
			.dxfer_direction = SG_DXFER_FROM_DEV,
			.cmdp = command,
			.cmd_len = sizeof(command),
			.dxferp = answer,
			.dxfer_len = size,
			.sbp = sense,
			.mx_sb_len = sizeof(sense),
			.timeout = READ_MS,
		};

		memset(answer, 0xff, 8);
		if (ioctl(fd, SG_IO, &io))
			return -errno;
		if (!(io.info & SG_INFO_CHECK)) {
			length = be64toh(load64(answer));
			return length > size - 8U ? -EOVERFLOW : (int)length;
		}
		if (io.sb_len_wr < 3)
			return -EIO;
		fixed = (sense[0] & 0x7f) < 0x72;
		key = sense[fixed ? 2 : 1] & 0xf;
		/* the array has unmapped the disk from this path */
		if (sense[fixed ? 12 : 2] == SCSI_NO_SUCH_UNIT)
			return -ENXIO;
	}
	return key == ILLEGAL_REQUEST ? -EOPNOTSUPP : -EIO;
}

static int scsi_report(int fd, struct reservation *reservation)
{
	uint8_t answer[8 + 8 * RESERVATION_KEYS];
	int i, length = scsi_read(fd, SCSI_READ_KEYS, answer, sizeof(answer));

	if (length < 0)
		return length;
	reservation->n_keys = length / 8;
	for (i = 0; i < length / 8; i++)
		reservation->keys[i] = be64toh(load64(answer + 8 + 8 * i));
	length = scsi_read(fd, SCSI_READ_RESERVATION, answer, 24);
	if (length < 0)
		return length;
	reservation->held = length;
	return length && (answer[21] & 0xf) != SCSI_TYPE ? -EBUSY : 0;
}

static int nvme_read(int fd, bool extended, uint8_t *answer, uint32_t size)
{
	struct nvme_passthru_cmd command = {
		.opcode = NVME_REPORT,
		.nsid = ioctl(fd, NVME_IOCTL_ID),
		.addr = (uintptr_t)answer,
		.data_len = size,
		.cdw10 = size / 4 - 1,
		.cdw11 = extended,
		.timeout_ms = READ_MS,
	};
	const int result = ioctl(fd, NVME_IOCTL_IO_CMD, &command);

	return result < 0 ? -errno : NVME_STATUS(result);
}

/* Reservation Report. The header is as long as an entry, in both formats. */
static int nvme_report(int fd, struct reservation *reservation)
{
	uint8_t answer[16384] = { 0 };
	unsigned int i, entry = 64, key = 8;
	int result = nvme_read(fd, true, answer, sizeof(answer));

	if (result == NVME_BAD_HOST_ID || result == NVME_BAD_FIELD) {
		entry = 24;
		key = 16;
		result = nvme_read(fd, false, answer, sizeof(answer));
	}
	if (result == NVME_BAD_OPCODE)
		return -EOPNOTSUPP;
	if (result)
		return result < 0 ? result : -EIO;
	reservation->n_keys = answer[5] | answer[6] << 8;
	if (reservation->n_keys >= sizeof(answer) / entry)
		return -EOVERFLOW;
	for (i = 0; i < reservation->n_keys; i++)
		reservation->keys[i] =
			le64toh(load64(answer + entry * (i + 1) + key));
	reservation->held = answer[4];
	return answer[4] && answer[4] != NVME_TYPE ? -EBUSY : 0;
}

int reservation_read(const struct path *path, struct reservation *reservation)
{
	const int fd = open_path(path);
	int result;

	if (fd < 0)
		return fd;
	result = is_nvme(path) ? nvme_report(fd, reservation) :
				 scsi_report(fd, reservation);
	close(fd);
	return result;
}

unsigned int reservation_count(const struct reservation *reservation,
			       uint64_t key)
{
	unsigned int i, n = 0;

	for (i = 0; i < reservation->n_keys; i++)
		n += reservation->keys[i] == key;
	return n;
}

/* --- Changing --------------------------------------------------------------- */

/* A positive result is a status. Before Linux 6.2 it is the driver's own. */
static int change(const struct path *path, unsigned long request, void *argument)
{
	const int fd = open_path(path);
	int result = STATUS_CHECK, tries;

	if (fd < 0)
		return fd;
	for (tries = 0; tries < TRIES && result == STATUS_CHECK; tries++)
		result = ioctl(fd, request, argument);
	if (result < 0)
		result = -errno;
	close(fd);
	if (result <= 0)
		return result;
	if ((result & 0xff) == STATUS_CONFLICT ||
	    (is_nvme(path) && NVME_STATUS(result) == NVME_CONFLICT))
		return -EBADE;
	return -EIO;
}

static int set_key(const struct path *path, uint64_t old, uint64_t new,
		   uint32_t flags)
{
	struct pr_registration registration = {
		.old_key = old,
		.new_key = new,
		.flags = flags,
	};

	return change(path, IOC_PR_REGISTER, &registration);
}

int reservation_check(const struct path *path, uint64_t key)
{
	return set_key(path, key, key, 0);
}

/* NVMe replaces the key of an earlier life only if it is given some old key. */
int reservation_register(const struct path *path, uint64_t key)
{
	const int result = set_key(path, 0, key, PR_FL_IGNORE_KEY);

	return result == -EBADE ? set_key(path, key, key, PR_FL_IGNORE_KEY) :
				  result;
}

int reservation_unregister(const struct path *path, uint64_t key)
{
	return set_key(path, key, 0, 0);
}

int reservation_reserve(const struct path *path, uint64_t key)
{
	struct pr_reservation reservation = { .key = key, .type = TYPE };

	return change(path, IOC_PR_RESERVE, &reservation);
}

int reservation_release(const struct path *path, uint64_t key)
{
	struct pr_reservation reservation = { .key = key, .type = TYPE };

	return change(path, IOC_PR_RELEASE, &reservation);
}

/*
 * Without aborting what the disk has already taken from the dead host, which it may
 * still finish: Linux' own target hangs in PREEMPT AND ABORT where it queues commands
 * (tcm_loop, on 6.1), and this thread would hang with it. dead.c gives those writes a
 * fifth of a lease, so only a disk that takes longer for one could do harm.
 */
int reservation_preempt(const struct path *path, uint64_t key, uint64_t dead)
{
	struct pr_preempt preempt = {
		.old_key = key,
		.new_key = dead,
		.type = TYPE,
	};

	return change(path, IOC_PR_PREEMPT, &preempt);
}
