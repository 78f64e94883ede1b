// SPDX-License-Identifier: GPL-2.0
/* The shared disk's device file, and what sysfs says about it. It reads as zeros. */

#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include "machine/device.h"
#include "machine/lun.h"
#include "drivers.h"

#define BLKSSZGET	_IO(0x12, 104)
#define SYSFS		"/sys/dev/block/8:0/"

struct sd_file {
	struct block_file block;
	bool exclusive;
};

static bool claimed;

int sd_claim(void)
{
	return xchg(&claimed, true) ? -EBUSY : 0;
}

void sd_release(void)
{
	claimed = false;
}

static void sd_await_answer(void)
{
	const u64 end = lun_answer();

	while (kernel_wait(NULL, end, false))
		;
}

static ssize_t sd_read(struct open_file *file, void *bytes, size_t size)
{
	sd_await_answer();
	memset(bytes, 0, size);
	return size;
}

/* Reservations are kept in the array's memory, so slow media do not delay these. */
static long sd_ioctl(struct open_file *file, unsigned long request, void *argument)
{
	if (request == BLKSSZGET) {
		*(int *)argument = 512;
		return 0;
	}
	cond_resched();
	return lun_ioctl(request, argument);
}

static void sd_close(struct open_file *file)
{
	if (((struct sd_file *)file)->exclusive)
		sd_release();
}

static int sd_open(void *context, int flags, struct open_file **open)
{
	static const struct file_ops ops = { .read = sd_read, .ioctl = sd_ioctl, .close = sd_close };
	struct sd_file *file;

	if (flags & O_EXCL && sd_claim())
		return -EBUSY;
	file = file_new(&ops, sizeof(*file));
	file->block.size = LUN_SECTORS * 512;
	file->exclusive = flags & O_EXCL;
	*open = &file->block.file;
	return 0;
}

void sd_probe(void)
{
	if (!lun.exists)
		return;
	lun_log_in();
	device_add(this_host, LUN_DEVICE, S_IFBLK, makedev(8, 0), sd_open, NULL);
	device_describe(SYSFS "uevent", "MAJOR=8\nMINOR=0\nDEVNAME=sda\n");
	device_describe(SYSFS "size", "%u\n", LUN_SECTORS);
	device_describe(SYSFS "device/state", "running\n");
	device_describe(SYSFS "device/wwid", "naa.6001405d27e9c2a1\n");
}
