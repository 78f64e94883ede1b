// SPDX-License-Identifier: GPL-2.0
/*
 * /dev/paxos_views: each open file is a consumer whose state is a hash of its
 * callbacks. Commands:
 *
 *	open NAME FIRST		group 1 of the writer's network namespace
 *	pause, resume		apply() waits meanwhile
 *	close
 *
 * "exact" and "exact-log" set logged_views, and hash every call. "plain" and
 * "plain-log" hash each value with the last view, which their snapshots omit.
 * The two "-log" have no snapshots.
 */
#include <linux/crc32.h>
#include <linux/jhash.h>
#include <linux/nsproxy.h>
#include <linux/paxos.h>
#include <linux/sched.h>
#include <linux/slab.h>
#include "device.h"

struct state {
	u32 hash;
	u32 views;
	u64 slot;	/* of the last call that was hashed */
};

struct view {
	u64 epoch;
	u64 slot;
	u64 voters;
};

/* Only callbacks write the fields after @paused; the test reads them at rest. */
struct viewer {
	struct paxos_handle *handle;
	wait_queue_head_t wait;
	char line[128];
	bool paused;
	struct state state;
	struct view view;
	u32 loaded;
	int stopped;
};

static void viewer_apply(void *context, u64 slot, const void *bytes, u32 len)
{
	struct viewer *viewer = context;
	struct state *state = &viewer->state;

	wait_event_idle(viewer->wait, !READ_ONCE(viewer->paused));
	/* Not every member knows the configuration that the group began with. */
	if (viewer->view.slot)
		state->hash = jhash(&viewer->view, sizeof(viewer->view), state->hash);
	state->hash = jhash_2words(slot, crc32_le(0, bytes, len), state->hash);
	state->slot = slot;
}

static void plain_view(void *context, u32 epoch, u64 slot, u64 voters)
{
	struct viewer *viewer = context;

	viewer->view = (struct view){ epoch, slot, voters };
}

static void exact_view(void *context, u32 epoch, u64 slot, u64 voters)
{
	struct state *state = &((struct viewer *)context)->state;
	const struct view view = { epoch, slot, voters };

	state->hash = jhash(&view, sizeof(view), state->hash);
	state->views++;
	state->slot = slot;
}

static void viewer_stop(void *context, int error)
{
	((struct viewer *)context)->stopped = error;
}

static int viewer_begin(void *context, u64 slot, void **copy)
{
	struct viewer *viewer = context;

	*copy = kmemdup(&viewer->state, sizeof(viewer->state), GFP_KERNEL);
	return *copy ? 0 : -ENOMEM;
}

static int viewer_save(void *context, void *copy, struct paxos_snapshot *snapshot)
{
	return paxos_snapshot_write(snapshot, copy, sizeof(struct state));
}

static void viewer_end(void *context, void *copy)
{
	kfree(copy);
}

static int viewer_load(void *context, u64 slot, struct paxos_snapshot *snapshot)
{
	struct viewer *viewer = context;
	ssize_t n = paxos_snapshot_read(snapshot, &viewer->state, sizeof(viewer->state));

	if (n != sizeof(viewer->state))
		return n < 0 ? n : -EBADMSG;
	viewer->loaded++;
	return 0;
}

#define EXACT		.view = exact_view, .logged_views = true
#define PLAIN		.view = plain_view
#define VALUES		.apply = viewer_apply, .stop = viewer_stop
#define SNAPSHOTS	.snapshot_begin = viewer_begin, .snapshot_save = viewer_save, \
			.snapshot_end = viewer_end, .snapshot_load = viewer_load

static const struct paxos_handle_ops kinds[] = {
	{ .name = "exact", EXACT, VALUES, SNAPSHOTS },
	{ .name = "exact-log", EXACT, VALUES },
	{ .name = "plain", PLAIN, VALUES, SNAPSHOTS },
	{ .name = "plain-log", PLAIN, VALUES },
};

static int viewer_open(struct viewer *viewer, const char *name, u64 first)
{
	struct paxos_handle *handle = ERR_PTR(-EINVAL);
	unsigned int i;

	for (i = 0; i < ARRAY_SIZE(kinds) && !viewer->handle; i++)
		if (!strcmp(name, kinds[i].name))
			handle = paxos_open(current->nsproxy->net_ns, 1, first,
					    &kinds[i], viewer, 0);
	if (IS_ERR(handle))
		return PTR_ERR(handle);
	viewer->handle = handle;
	return 0;
}

static void viewer_pause(struct viewer *viewer, bool paused)
{
	WRITE_ONCE(viewer->paused, paused);
	wake_up_all(&viewer->wait);
}

static void viewer_close(struct viewer *viewer)
{
	viewer_pause(viewer, false);
	if (viewer->handle)
		paxos_close(viewer->handle);
	memset(viewer, 0, sizeof(*viewer));
	init_waitqueue_head(&viewer->wait);
}

static ssize_t views_write(struct file *file, const char __user *from, size_t size,
			   loff_t *at)
{
	struct viewer *viewer = file->private_data;
	char text[64], name[16];
	u64 first;
	int err;

	err = device_take(text, sizeof(text), from, size);
	if (err)
		return err;
	if (sscanf(text, "open %15s %llu", name, &first) == 2)
		err = viewer_open(viewer, name, first);
	else if (sysfs_streq(text, "pause") || sysfs_streq(text, "resume"))
		viewer_pause(viewer, sysfs_streq(text, "pause"));
	else if (sysfs_streq(text, "close"))
		viewer_close(viewer);
	else
		err = -EINVAL;
	return err ?: size;
}

/* One line, over and over: the shell reads it byte by byte, and forks nothing. */
static ssize_t views_read(struct file *file, char __user *to, size_t size, loff_t *at)
{
	struct viewer *viewer = file->private_data;

	if (*at >= strlen(viewer->line)) {
		*at = 0;
		scnprintf(viewer->line, sizeof(viewer->line),
			  "hash %08x views %u slot %llu epoch %llu loaded %u stopped %d\n",
			  viewer->state.hash, viewer->state.views, viewer->state.slot,
			  viewer->view.epoch, viewer->loaded, viewer->stopped);
	}
	return simple_read_from_buffer(to, size, at, viewer->line, strlen(viewer->line));
}

static int views_open(struct inode *inode, struct file *file)
{
	struct viewer *viewer = kzalloc(sizeof(*viewer), GFP_KERNEL);

	if (!viewer)
		return -ENOMEM;
	init_waitqueue_head(&viewer->wait);
	file->private_data = viewer;
	return nonseekable_open(inode, file);
}

static int views_release(struct inode *inode, struct file *file)
{
	viewer_close(file->private_data);
	kfree(file->private_data);
	return 0;
}

TEST_DEVICE("paxos_views", views_open, views_release, views_read, views_write);

MODULE_DESCRIPTION("Paxos: consumers that depend on view(), for tests");
MODULE_LICENSE("GPL");
