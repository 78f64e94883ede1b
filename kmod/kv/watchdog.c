// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/watchdog.h>
#include <linux/workqueue.h>
#include "fence.h"

/*
 * The host's watchdog, for when the kernel cannot restart the host any more. A
 * program opens it and gives it to the kernel, which feeds it from then on,
 * whatever becomes of that program.
 *
 * While the host is armed, the watchdog is fed only if the last keep that was
 * chosen is young. So it resets the host at the latest
 *
 *	age of that keep + time-out of the watchdog
 *
 * after that keep was sent, and a twentieth of the lease's time is left before
 * anybody may end the lease. While the host is not armed, the watchdog is fed
 * in any case.
 */

static s64 young_ms(s64 ttl, u32 watchdog_ms)
{
	return ttl - ttl / 20 - watchdog_ms;
}

/*
 * Can a watchdog with this time-out protect a lease with this time? Not if no
 * keep is young enough, or if it would reset the host between two keeps.
 */
bool kv_watchdog_fits(u32 watchdog_ms, u32 ttl)
{
	return watchdog_ms >= ttl / 2 &&
	       young_ms(ttl, watchdog_ms) >= ttl / 20;
}

/* vfs_ioctl() does the same, but newer kernels keep it to themselves. */
static int watchdog_feed(struct file *watchdog)
{
	long err = -ENOTTY;

	if (watchdog->f_op->unlocked_ioctl)
		err = watchdog->f_op->unlocked_ioctl(watchdog,
						     WDIOC_KEEPALIVE, 0);
	return err == -ENOIOCTLCMD ? -ENOTTY : err;
}

static void feed_now(struct kv_fence *fence)
{
	u64 age = kv_now_ms() - kv_keeper_sent(&fence->keeper);
	bool young = (s64)age <= young_ms(fence->keeper.ttl,
					  fence->watchdog_ms);

	lockdep_assert_held(&fence->feeding);
	if (!young && kv_fence_armed(fence))
		return;
	/* first: if this is the last thing that happens here, it is true */
	fence->fed_young = young;
	watchdog_feed(fence->watchdog);
}

static void feed_work(struct work_struct *work)
{
	struct kv_fence *fence = container_of(to_delayed_work(work),
					      struct kv_fence, feed);

	mutex_lock(&fence->feeding);
	if (fence->watchdog) {
		feed_now(fence);
		/* while the lease is kept, that feeds it before this does */
		queue_delayed_work(fence->queue, &fence->feed,
				   msecs_to_jiffies(fence->watchdog_ms / 2));
	}
	mutex_unlock(&fence->feeding);
}

/* A keep was chosen. */
void kv_watchdog_feed(struct kv_fence *fence)
{
	if (READ_ONCE(fence->watchdog))
		mod_delayed_work(fence->queue, &fence->feed, 0);
}

int kv_watchdog_init(struct kv_fence *fence)
{
	mutex_init(&fence->feeding);
	INIT_DELAYED_WORK(&fence->feed, feed_work);
	/* with a thread of its own for when there is no memory for another */
	fence->queue = alloc_workqueue("paxos_kv_watchdog",
				       WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_PERCPU, 1);
	return fence->queue ? 0 : -ENOMEM;
}

/* No keep is under way any more. A watchdog that is still there goes on. */
void kv_watchdog_exit(struct kv_fence *fence)
{
	struct file *watchdog = kv_watchdog_take(fence);

	if (watchdog)
		fput(watchdog);
	cancel_delayed_work_sync(&fence->feed);
	destroy_workqueue(fence->queue);
}

/**
 * kv_watchdog_give() - feed a watchdog from now on
 * @fence: has a lease, and no watchdog
 * @fd: /dev/watchdogN, opened by the current process
 * @timeout_ms: the time-out that its driver has taken
 *
 * Return: 0; -ERANGE: @timeout_ms does not fit the lease; -EBADF, -ENOTTY or an
 * error of the driver: @fd is no watchdog that can be fed.
 */
int kv_watchdog_give(struct kv_fence *fence, int fd, u32 timeout_ms)
{
	struct file *file;
	int err;

	if (!kv_watchdog_fits(timeout_ms, fence->keeper.ttl))
		return -ERANGE;
	file = fget(fd);
	if (!file)
		return -EBADF;
	err = S_ISCHR(file_inode(file)->i_mode) ?
		watchdog_feed(file) : -ENOTTY;
	if (err) {
		fput(file);
		return err;
	}
	mutex_lock(&fence->feeding);
	fence->watchdog_ms = timeout_ms;
	fence->fed_young = false;
	WRITE_ONCE(fence->watchdog, file);
	mutex_unlock(&fence->feeding);
	queue_delayed_work(fence->queue, &fence->feed, 0);
	return 0;
}

/* The caller feeds or stops it from now on, and must fput() it. NULL: none. */
struct file *kv_watchdog_take(struct kv_fence *fence)
{
	struct file *file;

	mutex_lock(&fence->feeding);
	file = fence->watchdog;
	WRITE_ONCE(fence->watchdog, NULL);
	mutex_unlock(&fence->feeding);
	return file;
}
