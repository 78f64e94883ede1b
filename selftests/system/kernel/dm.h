/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_DM_H
#define _KERNEL_DM_H

/* Device-mapper and bios, for dm-paxos.ko. A table has one target, on the shared disk. */

#include "loadable.h"

typedef u64 sector_t;
typedef enum { STATUSTYPE_INFO, STATUSTYPE_TABLE, STATUSTYPE_IMA } status_type_t;

enum { DM_MAPIO_SUBMITTED, DM_MAPIO_REMAPPED, DM_MAPIO_KILL = 4 };

#define DM_TARGET_PASSES_INTEGRITY	1
#define DM_TARGET_PASSES_CRYPTO		2
#define DM_TARGET_NOWAIT		4
#define REQ_NOWAIT			1

/* @mapping: see struct tenure */
struct block_device {
	unsigned int mapping;
};

struct bio {
	struct block_device *bi_bdev;
	unsigned int bi_opf;
	struct {
		sector_t bi_sector;
	} bi_iter;
};

struct dm_dev {
	struct block_device *bdev, disk;
	const char *name;
};

struct dm_target {
	struct dm_table *table;
	sector_t begin, len;
	void *private;
	const char *error;
	unsigned int num_flush_bios, num_discard_bios, num_secure_erase_bios, num_write_zeroes_bios;
};

struct dm_table {
	struct mapped_device *device;
	const struct target_type *type;
	struct dm_target target;
};

typedef int (*iterate_devices_callout_fn)(struct dm_target *ti, struct dm_dev *dev, sector_t start,
					  sector_t len, void *context);

struct target_type {
	const char *name;
	unsigned int version[3], features;
	void *module;
	int (*ctr)(struct dm_target *ti, unsigned int argc, char **argv);
	void (*dtr)(struct dm_target *ti);
	int (*map)(struct dm_target *ti, struct bio *bio);
	void (*status)(struct dm_target *ti, status_type_t type, unsigned int flags, char *result,
		       unsigned int maxlen);
	int (*iterate_devices)(struct dm_target *ti, iterate_devices_callout_fn fn, void *context);
};

int dm_register_target(struct target_type *type);
int dm_get_device(struct dm_target *ti, const char *path, int mode, struct dm_dev **dev);
void dm_put_device(struct dm_target *ti, struct dm_dev *dev);
int blkdev_issue_flush(struct block_device *bdev);

#define dm_unregister_target(type)	((void)(type))
#define dm_table_get_mode(table)	O_RDWR
#define dm_table_get_md(table)		((table)->device)
#define dm_target_offset(ti, sector)	((sector) - (ti)->begin)
#define bio_set_dev(bio, bdev)		((bio)->bi_bdev = (bdev))
#define bio_wouldblock_error(bio)	fail("no bio has REQ_NOWAIT")
#define DMERR(...)			printk("device-mapper: " __VA_ARGS__)
#define DMWARN				DMERR
#define DMINFO				DMERR
#define DMEMIT(...)			(sz += scnprintf(result + sz, maxlen - sz, __VA_ARGS__))
#define kstrtou32(text, base, number)	(sscanf(text, "%u", number) == 1 ? 0 : -EINVAL)
#define kstrtou64(text, base, number)	(sscanf(text, "%llu", number) == 1 ? 0 : -EINVAL)

#endif
