// SPDX-License-Identifier: GPL-2.0
#include <linux/bio.h>
#include <linux/module.h>
#include <linux/slab.h>
#include "volume.h"
#include "compat.h"

/*
 * A linear mapping that exists only on the host that holds the volume's lock:
 *
 *	GROUP NAME DEVICE OFFSET
 *
 * It has neither prepare_ioctl() nor DAX, which would bypass paxos_map().
 */

struct paxos_target {
	struct paxos_fenced_lock *lock;
	struct dm_dev *dev;
	sector_t start;
	struct volume *volume;
};

static int paxos_ctr(struct dm_target *ti, unsigned int argc, char **argv)
{
	struct paxos_target *target;
	u64 start;
	u32 group;
	int err;

	if (argc != 4 || kstrtou32(argv[0], 10, &group) ||
	    kstrtou64(argv[3], 10, &start)) {
		ti->error = "Invalid arguments: expected GROUP NAME DEVICE OFFSET";
		return -EINVAL;
	}
	target = kzalloc(sizeof(*target), GFP_KERNEL);
	if (!target) {
		ti->error = "Cannot allocate the target";
		return -ENOMEM;
	}
	err = dm_get_device(ti, argv[2], dm_table_get_mode(ti->table), &target->dev);
	if (err) {
		ti->error = "Device lookup failed";
		goto err_free;
	}
	target->volume = volume_get(ti, group, argv[1]);
	if (IS_ERR(target->volume)) {
		err = PTR_ERR(target->volume);
		goto err_device;
	}
	target->lock = target->volume->lock;
	target->start = start;
	ti->private = target;
	ti->num_flush_bios = 1;
	ti->num_discard_bios = 1;
	ti->num_secure_erase_bios = 1;
	ti->num_write_zeroes_bios = 1;
	return 0;

err_device:
	dm_put_device(ti, target->dev);
err_free:
	kfree(target);
	return err;
}

static void paxos_dtr(struct dm_target *ti)
{
	struct paxos_target *target = ti->private;
	int err;

	/* A cache on this host's path must not write after the next holder has. */
	err = blkdev_issue_flush(target->dev->bdev);
	if (err)
		DMERR("volume %s: cannot flush %s (error %d)", target->volume->name,
		      target->dev->name, err);
	volume_put(target->volume);
	dm_put_device(ti, target->dev);
	kfree(target);
}

/* The submitter sleeps, as it does for a full queue, so nothing is allocated. */
static noinline int hold_back(const struct paxos_target *target, struct bio *bio,
			      int err)
{
	if (err == -EAGAIN && bio->bi_opf & REQ_NOWAIT) {
		bio_wouldblock_error(bio);
		return DM_MAPIO_SUBMITTED;
	}
	if (err == -EAGAIN)
		err = paxos_fenced_wait(target->lock);
	return err ? DM_MAPIO_KILL : DM_MAPIO_REMAPPED;
}

/* Reads are checked, too: what another host is writing must not be cached here. */
static int paxos_map(struct dm_target *ti, struct bio *bio)
{
	const struct paxos_target *target = ti->private;
	int err;

	bio_set_dev(bio, target->dev->bdev);
	bio->bi_iter.bi_sector = target->start +
				 dm_target_offset(ti, bio->bi_iter.bi_sector);
	err = paxos_fenced_check(target->lock);
	return likely(!err) ? DM_MAPIO_REMAPPED : hold_back(target, bio, err);
}

static void paxos_status(struct dm_target *ti, status_type_t type,
			 unsigned int status_flags, char *result,
			 unsigned int maxlen)
{
	const struct paxos_target *target = ti->private;
	const struct volume *volume = target->volume;
	unsigned int sz = 0;
	int err;

	switch (type) {
	case STATUSTYPE_INFO:
		err = paxos_fenced_check(target->lock);
		DMEMIT("holder %s token %llu %s", volume->holder.host,
		       volume->holder.token,
		       !err ? "active" : err == -EAGAIN ? "waiting" : "lost");
		break;
	case STATUSTYPE_TABLE:
		DMEMIT("%u %s %s %llu", volume->group, volume->name,
		       target->dev->name, (u64)target->start);
		break;
	default:
		*result = '\0';
		break;
	}
}

static int paxos_iterate_devices(struct dm_target *ti,
				 iterate_devices_callout_fn fn, void *data)
{
	const struct paxos_target *target = ti->private;

	return fn(ti, target->dev, target->start, ti->len, data);
}

static struct target_type paxos_target = {
	.name = "paxos",
	.version = { 1, 0, 0 },
	.features = DM_TARGET_PASSES_INTEGRITY | DM_TARGET_PASSES_CRYPTO |
		    DM_TARGET_NOWAIT,
	.module = THIS_MODULE,
	.ctr = paxos_ctr,
	.dtr = paxos_dtr,
	.map = paxos_map,
	.status = paxos_status,
	.iterate_devices = paxos_iterate_devices,
};

static int __init dm_paxos_init(void)
{
	return volume_init() ?: dm_register_target(&paxos_target);
}

static void __exit dm_paxos_exit(void)
{
	dm_unregister_target(&paxos_target);
}

module_init(dm_paxos_init);
module_exit(dm_paxos_exit);

MODULE_DESCRIPTION(DM_NAME " target for a shared disk that one host uses at a time");
MODULE_LICENSE("GPL");
MODULE_VERSION(PAXOS_BUILD);
