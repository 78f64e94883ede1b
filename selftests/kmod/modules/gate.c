// SPDX-License-Identifier: GPL-2.0
/*
 * Memory pressure, and a disk to write back to. The device-mapper target
 * "paxos_gate" keeps its data in memory that it allocates up front. With a group
 * as its argument, each write waits until that group has chosen a value for it.
 *
 * Its status is "KIB_WRITTEN REFUSED STALLED". Once no write has passed for STALL_S,
 * STALLED is 1, and writes bypass the group so that the machine survives.
 */
#include <linux/delay.h>
#include <linux/device-mapper.h>
#include <linux/mm.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/sched.h>
#include <linux/vmalloc.h>
#include <linux/vmstat.h>

#define STALL_S		20
#define DEPTH		32	/* with more, a slow machine serves proposals that have timed out */
#define BALLOON_ORDER	4

static uint hold_ms;
module_param(hold_ms, uint, 0600);
MODULE_PARM_DESC(hold_ms, "the next write holds up its disk for so long");

/* @queue is ordered, and only its work items write the fields after it. */
struct gate {
	struct paxos_handle *handle;
	void *sectors;
	struct workqueue_struct *queue;
	struct list_head waiting;	/* writes beyond DEPTH */
	unsigned int admitted;
	unsigned long passed;	/* when the last write did */
	u64 sectors_written;
	u64 refused;
	bool stalled;
};

struct write {
	struct paxos_request request;
	struct delayed_work work;
	struct gate *gate;
	struct bio *bio;
	struct list_head node;
	unsigned long began;
	bool admitted;
};

static void gate_copy(struct gate *gate, struct bio *bio)
{
	struct bvec_iter iter;
	struct bio_vec part;

	bio_for_each_segment(part, bio, iter) {
		void *disk = gate->sectors + (iter.bi_sector << SECTOR_SHIFT);
		void *memory = page_address(part.bv_page) + part.bv_offset;

		if (bio_data_dir(bio) == WRITE)
			memcpy(disk, memory, part.bv_len);
		else
			memcpy(memory, disk, part.bv_len);
	}
	bio_endio(bio);
}

static void write_done(struct paxos_request *request)
{
	struct write *write = container_of(request, struct write, request);

	queue_delayed_work(write->gate->queue, &write->work, 0);
}

static void gate_admit(struct gate *gate)
{
	struct write *write = list_first_entry_or_null(&gate->waiting, struct write, node);

	if (!write || gate->admitted == DEPTH)
		return;
	list_del(&write->node);
	write->admitted = true;
	gate->admitted++;
	queue_delayed_work(gate->queue, &write->work, 0);
}

static void write_work(struct work_struct *work)
{
	struct write *write = container_of(work, struct write, work.work);
	static const u8 value[64] = "GATE";
	struct gate *gate = write->gate;

	if (!write->admitted) {
		list_add_tail(&write->node, &gate->waiting);
		gate_admit(gate);
		return;
	}
	if (hold_ms)
		msleep(xchg(&hold_ms, 0));
	if (time_after(jiffies, write->began + STALL_S * HZ) &&
	    time_after(jiffies, gate->passed + STALL_S * HZ))
		gate->stalled = true;
	if (!gate->handle || gate->stalled || write->request.result == PAXOS_RESULT_CHOSEN) {
		gate->sectors_written += bio_sectors(write->bio);
		gate->passed = jiffies;
		gate->admitted--;
		gate_admit(gate);
		gate_copy(gate, write->bio);
	} else if (paxos_propose(gate->handle, &write->request, value, sizeof(value), 5000)) {
		gate->refused++;
		queue_delayed_work(gate->queue, &write->work, HZ / 10);
	}
}

static int gate_map(struct dm_target *target, struct bio *bio)
{
	struct write *write = dm_per_bio_data(bio, sizeof(*write));
	struct gate *gate = target->private;

	if (bio_data_dir(bio) == READ) {
		gate_copy(gate, bio);
		return DM_MAPIO_SUBMITTED;
	}
	*write = (struct write){
		.request.done = write_done, .gate = gate, .bio = bio, .began = jiffies,
	};
	INIT_DELAYED_WORK(&write->work, write_work);
	queue_delayed_work(gate->queue, &write->work, 0);
	return DM_MAPIO_SUBMITTED;
}

static void gate_status(struct dm_target *target, status_type_t type, unsigned int flags,
			char *text, unsigned int room)
{
	const struct gate *gate = target->private;

	scnprintf(text, room, "%llu %llu %d", gate->sectors_written / 2, gate->refused,
		  gate->stalled);
}

static void gate_free(struct dm_target *target)
{
	struct gate *gate = target->private;

	if (!IS_ERR_OR_NULL(gate->handle))
		paxos_close(gate->handle);
	if (gate->queue)
		destroy_workqueue(gate->queue);
	vfree(gate->sectors);
	kfree(gate);
}

static int gate_new(struct dm_target *target, unsigned int argc, char **argv)
{
	struct gate *gate;
	u32 group = 0;
	int err;

	if (target->begin || (argc && kstrtou32(argv[0], 10, &group)))
		return -EINVAL;
	gate = kzalloc(sizeof(*gate), GFP_KERNEL);
	if (!gate)
		return -ENOMEM;
	target->private = gate;
	target->per_io_data_size = sizeof(struct write);
	gate->passed = jiffies;
	INIT_LIST_HEAD(&gate->waiting);
	gate->sectors = vmalloc(target->len << SECTOR_SHIFT);
	gate->queue = alloc_ordered_workqueue("paxos_gate", WQ_MEM_RECLAIM);
	if (group)
		gate->handle = paxos_open(current->nsproxy->net_ns, group, 0, NULL, NULL, 0);
	err = gate->sectors && gate->queue ? PTR_ERR_OR_ZERO(gate->handle) : -ENOMEM;
	if (err)
		gate_free(target);
	return err;
}

static struct target_type gate_target = {
	.name = "paxos_gate",
	.version = { 1 },
	.module = THIS_MODULE,
	.ctr = gate_new,
	.dtr = gate_free,
	.map = gate_map,
	.status = gate_status,
};

static LIST_HEAD(balloon);

static void balloon_release(void)
{
	struct page *page, *next;

	list_for_each_entry_safe(page, next, &balloon, lru) {
		__free_pages(page, BALLOON_ORDER);
		cond_resched();
	}
	INIT_LIST_HEAD(&balloon);
}

static int balloon_set(const char *text, const struct kernel_param *param)
{
	struct page *page;
	unsigned long mib;

	if (kstrtoul(text, 10, &mib))
		return -EINVAL;
	balloon_release();
	while (mib && global_zone_page_state(NR_FREE_PAGES) > mib << (20 - PAGE_SHIFT)) {
		page = alloc_pages(GFP_NOWAIT | __GFP_NOWARN, BALLOON_ORDER);
		if (!page)
			break;
		list_add(&page->lru, &balloon);
		cond_resched();
	}
	return 0;
}

module_param_call(leave, balloon_set, NULL, NULL, 0200);
MODULE_PARM_DESC(leave, "take all free memory but so many MiB; 0: give it back");

static int __init gate_init(void)
{
	return dm_register_target(&gate_target);
}

static void __exit gate_exit(void)
{
	dm_unregister_target(&gate_target);
	balloon_release();
}

module_init(gate_init);
module_exit(gate_exit);

MODULE_DESCRIPTION("Paxos: write-back under memory pressure, for tests");
MODULE_LICENSE("GPL");
