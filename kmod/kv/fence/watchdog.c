// SPDX-License-Identifier: GPL-2.0
#include <linux/err.h>
#include <linux/file.h>
#include <linux/fs.h>
#include <linux/watchdog.h>
#include <linux/workqueue.h>
#include "kv/fence/fence.h"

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
 * after that keep was sent, which is 9/11 of the lease's time. NTP may slew a clock
 * by a tenth. So 9/11 on a slow clock here have passed before all of the time has
 * on a fast one, whose host may then end the lease.
 *
 * The last feed comes just before the keep is too old, so that the kernel's own
 * restart, which logs its reason, is first. While the host is not armed, or waits
 * for a quorum, the watchdog is fed in any case.
 */

#define WATCHDOG_MIN_MS	500

static s64 young_ms(u32 ttl, u32 watchdog_ms)
{
	return (s64)(ttl / 11 * 9) - watchdog_ms;
}

/* Can a watchdog protect a lease? Not if no keep would be young enough. */
bool kv_watchdog_fits(u32 watchdog_ms, u32 ttl)
{
	return watchdog_ms >= WATCHDOG_MIN_MS &&
	       young_ms(ttl, watchdog_ms) >= ttl / 20;
}

/* How much longer the last keep is young; negative if it is not. */
static s64 young_left_ms(const struct kv_fence *fence, u32 watchdog_ms, u32 ttl)
{
	s64 age = kv_now_ms() - READ_ONCE(fence->sent);

	return young_ms(ttl, watchdog_ms) - age;
}

/* Would a watchdog that is fed now reset the host in time for such a lease? */
bool kv_watchdog_young(const struct kv_fence *fence, u32 watchdog_ms, u32 ttl)
{
	return young_left_ms(fence, watchdog_ms, ttl) >= 0;
}

/*
 * The watchdog core lets no other module feed a device, and kernel_write() refuses its file,
 * which has no write_iter(). vfs_ioctl() does this, but newer kernels keep it to themselves.
 */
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
	bool young = kv_watchdog_young(fence, fence->watchdog_ms,
				       READ_ONCE(fence->ttl));
	int err;

	lockdep_assert_held(&fence->feeding);
	if (!young && kv_fence_timed(fence))
		return;
	/* first: if this is the last thing that happens here, it is true */
	fence->fed_young = young;
	err = watchdog_feed(fence->watchdog);
	if (err && !fence->unfed)
		pr_err_ratelimited("paxos_kv: group %u: cannot feed the watchdog (error %d): it may reset this host, or not work any more\n",
				   fence->group, err);
	WRITE_ONCE(fence->unfed, !!err);
}

/* Work may run late, so the end of the keep's youth is approached in halves. */
static u32 feed_period_ms(const struct kv_fence *fence)
{
	u32 period = min(fence->shortest_ms / 4, kv_fence_least(fence) / 10);
	s64 half = young_left_ms(fence, fence->watchdog_ms, READ_ONCE(fence->ttl)) >> 1;

	return half > 0 && half < period ? half : period;
}

static void feed_work(struct work_struct *work)
{
	struct kv_fence *fence = container_of(to_delayed_work(work),
					      struct kv_fence, feed);

	mutex_lock(&fence->feeding);
	if (fence->watchdog) {
		feed_now(fence);
		queue_delayed_work(fence->queue, &fence->feed,
				   msecs_to_jiffies(feed_period_ms(fence)));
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

/* No keep is under way any more, and there is no watchdog. */
void kv_watchdog_exit(struct kv_fence *fence)
{
	cancel_delayed_work_sync(&fence->feed);
	destroy_workqueue(fence->queue);
}

/**
 * kv_watchdog_give() - feed a watchdog from now on
 * @fence: has a lease
 * @fd: /dev/watchdogN, opened by the current process; or the one that was lent
 * @timeout_ms: the longest time from a feed to the reset
 *
 * Return: 0; -ERANGE: @timeout_ms does not fit the lease; -EEXIST: there is another
 * watchdog; -EBUSY: the host is armed; -EBADF, -ENOTTY or an error of the driver:
 * @fd is no watchdog that can be fed.
 */
int kv_watchdog_give(struct kv_fence *fence, int fd, u32 timeout_ms)
{
	struct file *file;
	int err = 0;

	if (!kv_watchdog_fits(timeout_ms, kv_fence_least(fence)))
		return -ERANGE;
	file = fget(fd);
	if (!file)
		return -EBADF;
	mutex_lock(&fence->feeding);
	if (fence->watchdog)
		err = file == fence->watchdog ? 0 : -EEXIST;
	else if (kv_fence_armed(fence))
		err = -EBUSY;	/* it is not known when it was last fed */
	else
		err = S_ISCHR(file_inode(file)->i_mode) ?
			watchdog_feed(file) : -ENOTTY;
	if (!err) {
		WRITE_ONCE(fence->watchdog_ms, timeout_ms);
		fence->shortest_ms = timeout_ms;
		fence->fed_young = false;
		if (!fence->watchdog) {
			WRITE_ONCE(fence->unfed, false);
			WRITE_ONCE(fence->watchdog, get_file(file));
		}
		kv_watchdog_feed(fence);
	}
	mutex_unlock(&fence->feeding);
	fput(file);
	return err;
}

/*
 * A program is about to set another time-out, which only user space can do, and
 * which also feeds the watchdog. Allow for both until kv_watchdog_give() tells what
 * the driver took: the program may die first. -EAGAIN: it must not be fed now.
 */
int kv_watchdog_lend(struct kv_fence *fence, u32 timeout_ms)
{
	int err = 0;

	if (!kv_watchdog_fits(timeout_ms, kv_fence_least(fence)))
		return -ERANGE;
	mutex_lock(&fence->feeding);
	fence->shortest_ms = min(timeout_ms, fence->shortest_ms);
	kv_watchdog_feed(fence);
	timeout_ms = max(timeout_ms, fence->watchdog_ms);
	if (kv_watchdog_young(fence, timeout_ms, kv_fence_least(fence)))
		WRITE_ONCE(fence->watchdog_ms, timeout_ms);
	else
		err = -EAGAIN;
	mutex_unlock(&fence->feeding);
	return err;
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
