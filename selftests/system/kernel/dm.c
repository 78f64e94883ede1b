// SPDX-License-Identifier: GPL-2.0
/* Device-mapper, with one device at most: its ioctls, its files in /dev and /sys, and its writes. */

#include <linux/dm-ioctl.h>
#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include "machine/device.h"
#include "machine/lun.h"
#include "dm.h"
#include "drivers.h"

#define DM_MAJOR	254
#define SYSFS		"/sys/block/dm-0"

/**
 * struct mapped_device - a device
 * @node: its path
 * @live: the table that maps its writes
 * @next: the one that a resume makes live
 * @opens: how many files it has
 * @busy: writes under way, and ioctls that sleep
 * @suspended: new writes wait
 * @deferred: it is removed when its last file is closed
 * @changed: woken when @busy or @suspended change
 */
static struct mapped_device {
	char name[DM_NAME_LEN], node[DM_NAME_LEN + 16];
	struct dm_table *live, *next;
	unsigned int opens, busy;
	bool suspended, deferred;
	wait_queue_head_t changed;
} *mapped;

struct dm_file {
	struct block_file block;
	struct mapped_device *device;
};

static const struct target_type *registered;

int dm_get_device(struct dm_target *ti, const char *path, int mode, struct dm_dev **dev)
{
	const int error = strcmp(path, "8:0") ? -ENODEV : sd_claim();

	if (error)
		return error;
	*dev = malloc(sizeof(**dev));
	**dev = (struct dm_dev){ &(*dev)->disk, { ++lun.mappings }, "8:0" };
	return 0;
}

void dm_put_device(struct dm_target *ti, struct dm_dev *dev)
{
	sd_release();
	free(dev);
}

static int block_await(u64 end)
{
	while (kernel_wait(NULL, end, false))
		;
	return end ? 0 : -EBADE;
}

int blkdev_issue_flush(struct block_device *bdev)
{
	return block_await(lun_answer());
}

static void table_destroy(struct dm_table *table)
{
	if (table && table->type)
		table->type->dtr(&table->target);
	free(table);
}

static void device_leave(struct mapped_device *device)
{
	device->busy--;
	wake_up_all(&device->changed);
}

/* As in Linux, the device is gone before its targets are. */
static int device_remove(struct mapped_device *device, bool deferred)
{
	device->deferred |= deferred;
	if (device->opens)
		return deferred ? 0 : -EBUSY;
	mapped = NULL;
	device_forget(device->node);
	device_forget(SYSFS);
	wait_event(device->changed, !device->busy && !device->suspended);
	table_destroy(device->next);
	table_destroy(device->live);
	free(device);
	return 0;
}

/* A direct write, which returns when the disk has finished it. */
static ssize_t device_write(struct open_file *file, const void *bytes, size_t size)
{
	struct mapped_device *device = ((struct dm_file *)file)->device;
	struct bio bio = { NULL };
	struct dm_table *table;
	int error = -EIO;

	wait_event(device->changed, !device->suspended);
	device->busy++;
	table = device->live;
	if (table->type && table->type->map(&table->target, &bio) == DM_MAPIO_REMAPPED)
		error = block_await(lun_write(bio.bi_bdev->mapping));
	device_leave(device);
	return error ?: (ssize_t)size;
}

static void device_close(struct open_file *file)
{
	struct mapped_device *device = ((struct dm_file *)file)->device;

	if (!--device->opens && device->deferred)
		device_remove(device, false);
}

static int device_node_open(void *context, int flags, struct open_file **open)
{
	static const struct file_ops ops = { .write = device_write, .close = device_close };
	struct dm_file *file;

	if (!mapped || !mapped->live)
		return -ENXIO;
	file = file_new(&ops, sizeof(*file));
	file->device = mapped;
	mapped->opens++;
	*open = &file->block.file;
	return 0;
}

static int device_create(const struct dm_ioctl *request)
{
	if (mapped)
		return -EBUSY;
	mapped = calloc(1, sizeof(*mapped));
	strcpy(mapped->name, request->name);
	snprintf(mapped->node, sizeof(mapped->node), "/dev/mapper/%s", request->name);
	device_describe(SYSFS "/dev", "%u:0\n", DM_MAJOR);
	device_describe(SYSFS "/dm/name", "%s\n", request->name);
	device_describe(SYSFS "/dm/uuid", "%s\n", request->uuid);
	return 0;
}

/* A table without a type has the target "error". */
static int device_load(struct mapped_device *device, struct dm_target_spec *spec)
{
	struct dm_table *table = malloc(sizeof(*table));
	char *argv[8], *rest = (char *)(spec + 1);
	unsigned int argc = 0;
	int error = 0;

	*table = (struct dm_table){ device, NULL, { table, spec->sector_start, spec->length } };
	while (rest && argc < COUNT(argv))
		argv[argc++] = strsep(&rest, " ");
	device->busy++;
	if (!strcmp(spec->target_type, registered->name)) {
		table->type = registered;
		error = registered->ctr(&table->target, argc, argv);
	}
	if (error) {
		printk("device-mapper: table: %s", table->target.error);
		free(table);
	} else {
		table_destroy(xchg(&device->next, table));
	}
	device_leave(device);
	return error ?: mapped == device ? 0 : -ENXIO;
}

/* With udev's part: the node. */
static int device_resume(struct mapped_device *device)
{
	if (xchg(&device->suspended, true))
		return -EBUSY;
	wait_event(device->changed, !device->busy);
	if (device->next)
		table_destroy(xchg(&device->live, xchg(&device->next, NULL)));
	device->suspended = false;
	wake_up_all(&device->changed);
	if (mapped != device)
		return -ENXIO;
	device_add(this_host, device->node, S_IFBLK, makedev(DM_MAJOR, 0), device_node_open, NULL);
	return 0;
}

static int device_status(const struct mapped_device *device, struct dm_ioctl *request)
{
	struct dm_target_spec *spec = (void *)(request + 1);
	struct dm_table *table = device->live;
	char *text = (char *)(spec + 1);

	request->target_count = !!table;
	if (!table)
		return 0;
	*spec = (struct dm_target_spec){ table->target.begin, table->target.len };
	strcpy(spec->target_type, table->type ? table->type->name : "error");
	*text = '\0';
	if (table->type)
		table->type->status(&table->target,
				    request->flags & DM_STATUS_TABLE_FLAG ? STATUSTYPE_TABLE : STATUSTYPE_INFO,
				    0, text, request->data_size - (text - (char *)request));
	return 0;
}

static long control_ioctl(struct file *file, unsigned int command, unsigned long argument)
{
	struct dm_ioctl *request = (void *)argument;

	if (command == DM_DEV_CREATE)
		return device_create(request);
	if (!mapped || (*request->name ? strcmp(request->name, mapped->name) :
					 request->dev != makedev(DM_MAJOR, 0)))
		return -ENXIO;
	switch (command) {
	case DM_TABLE_LOAD:
		return device_load(mapped, (void *)(request + 1));
	case DM_DEV_SUSPEND:
		return device_resume(mapped);
	case DM_TABLE_STATUS:
		return device_status(mapped, request);
	case DM_DEV_REMOVE:
		return device_remove(mapped, request->flags & DM_DEFERRED_REMOVE);
	}
	fail("the device-mapper's ioctl %#x is not simulated", command);
}

int dm_register_target(struct target_type *type)
{
	static const struct file_operations operations = { .unlocked_ioctl = control_ioctl };
	static struct miscdevice control = { 236, "mapper/control", &operations };

	registered = type;
	return misc_register(&control);
}
