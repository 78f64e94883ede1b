// SPDX-License-Identifier: GPL-2.0
/* A replicated counter with snapshots. api.md explains it; main.c is its module. */
#include <linux/err.h>
#include <linux/printk.h>
#include <linux/slab.h>
#include "counter.h"

#define COUNTER_MAGIC	0x4d535850	/* "PXSM": a group may have other consumers */
#define OPEN_MS		10000
#define PROPOSE_MS	5000
#define RETRY_MS	100

/* Values and snapshots reach other architectures and later builds: fix their layout. */
struct counter_value {
	__le32 magic;
	__le32 zero;
	__le64 add;
};

static struct counter_value counter_value(u64 add)
{
	return (struct counter_value){
		.magic = cpu_to_le32(COUNTER_MAGIC),
		.add = cpu_to_le64(add),
	};
}

/* Every host sees the same values in the same order, so the same sum. */
static void counter_apply(void *context, u64 slot, const void *bytes, u32 len)
{
	const struct counter_value *value = bytes;
	struct counter *counter = context;

	if (len != sizeof(*value) || value->magic != cpu_to_le32(COUNTER_MAGIC))
		return;
	mutex_lock(&counter->mutex);
	counter->sum += le64_to_cpu(value->add);
	mutex_unlock(&counter->mutex);
}

/* From here on counter_read() fails, so nobody sees a stale sum. */
static void counter_stop(void *context, int error)
{
	pr_warn("paxos_counter: stopped with %pe: reload the module\n", ERR_PTR(error));
}

/* apply() waits for this, so a large state would be pinned rather than copied. */
static int counter_snapshot_begin(void *context, u64 slot, void **view)
{
	__le64 *sum = kmalloc(sizeof(*sum), GFP_KERNEL);
	struct counter *counter = context;

	if (!sum)
		return -ENOMEM;
	mutex_lock(&counter->mutex);
	*sum = cpu_to_le64(counter->sum);
	mutex_unlock(&counter->mutex);
	*view = sum;
	return 0;
}

/* Runs at the same time as apply(), so it looks only at @view. */
static int counter_snapshot_save(void *context, void *view, struct paxos_snapshot *snapshot)
{
	return paxos_snapshot_write(snapshot, view, sizeof(__le64));
}

static void counter_snapshot_end(void *context, void *view)
{
	kfree(view);
}

static int counter_snapshot_load(void *context, u64 slot, struct paxos_snapshot *snapshot)
{
	struct counter *counter = context;
	__le64 sum;
	ssize_t len;

	len = paxos_snapshot_read(snapshot, &sum, sizeof(sum));
	if (len < 0)
		return len;
	if (len != sizeof(sum))
		return -EBADMSG;
	mutex_lock(&counter->mutex);
	counter->sum = le64_to_cpu(sum);
	mutex_unlock(&counter->mutex);
	return 0;
}

/* Members compare this. So small a state needs no hash, but 0 would mean "not known". */
static u64 counter_digest(void *context)
{
	struct counter *counter = context;
	u64 sum;

	mutex_lock(&counter->mutex);
	sum = counter->sum;
	mutex_unlock(&counter->mutex);
	return ~sum;
}

static const struct paxos_handle_ops counter_ops = {
	.name = "counter",
	.apply = counter_apply,
	.stop = counter_stop,
	.snapshot_begin = counter_snapshot_begin,
	.snapshot_save = counter_snapshot_save,
	.snapshot_end = counter_snapshot_end,
	.snapshot_load = counter_snapshot_load,
	.digest = counter_digest,
};

/* 0: added; -ETIME: unknown, it may have been added or be added later; else not added. */
int counter_add(struct counter *counter, u64 add, u32 timeout_ms)
{
	const struct counter_value value = counter_value(add);
	int ret;

	ret = paxos_propose_wait(counter->handle, &value, sizeof(value), timeout_ms, NULL);
	switch (ret) {
	case PAXOS_RESULT_CHOSEN:
		return 0;
	case PAXOS_RESULT_NOT_CHOSEN:
		return -ECANCELED;
	case PAXOS_RESULT_UNKNOWN:
		return -ETIME;
	default:
		return ret;
	}
}

/* The sum of all that was added, on any host, before this call. */
int counter_read(struct counter *counter, u64 *sum, u32 timeout_ms)
{
	int err = paxos_read_barrier(counter->handle, timeout_ms);

	if (err)
		return err;
	mutex_lock(&counter->mutex);
	*sum = counter->sum;
	mutex_unlock(&counter->mutex);
	return 0;
}

static void counter_schedule(struct counter *counter, unsigned int delay_ms)
{
	lockdep_assert_held(&counter->lock);
	if (!counter->deferred || counter->busy || counter->closing)
		return;
	counter->busy = true;
	counter->sent = counter->deferred;
	counter->deferred = 0;
	schedule_delayed_work(&counter->work, msecs_to_jiffies(delay_ms));
}

/* Add in the background, at most once. This waits out a lost quorum or agent. */
void counter_defer(struct counter *counter, u64 add)
{
	spin_lock_bh(&counter->lock);
	counter->deferred += add;
	counter_schedule(counter, 0);
	spin_unlock_bh(&counter->lock);
}

static void counter_settle(struct counter *counter, bool retry)
{
	spin_lock_bh(&counter->lock);
	if (retry)
		counter->deferred += counter->sent;
	counter->busy = false;
	counter_schedule(counter, retry ? RETRY_MS : 0);
	spin_unlock_bh(&counter->lock);
}

/* Softirq context. After an unknown outcome, a retry could add twice. */
static void counter_done(struct paxos_request *request)
{
	struct counter *counter = container_of(request, struct counter, request);

	counter_settle(counter, request->result == PAXOS_RESULT_NOT_CHOSEN);
}

/* Holds no lock, because paxos_propose() may call counter_done(). */
static void counter_propose(struct work_struct *work)
{
	struct counter *counter = container_of(work, struct counter, work.work);
	const struct counter_value value = counter_value(counter->sent);
	int err;

	counter->request.done = counter_done;
	err = paxos_propose(counter->handle, &counter->request, &value, sizeof(value),
			    PROPOSE_MS);
	/* All other errors are temporary. */
	if (err)
		counter_settle(counter, err != -ESHUTDOWN && err != -EMSGSIZE);
}

void counter_init(struct counter *counter)
{
	memset(counter, 0, sizeof(*counter));
	mutex_init(&counter->mutex);
	spin_lock_init(&counter->lock);
	INIT_DELAYED_WORK(&counter->work, counter_propose);
}

/* Callbacks may run before this returns, so counter_init() comes first. */
int counter_open(struct counter *counter, struct net *net, u32 group, u64 first)
{
	counter->handle = paxos_open(net, group, first, &counter_ops, counter, OPEN_MS);
	return PTR_ERR_OR_ZERO(counter->handle);
}

/* What is still deferred is dropped. */
void counter_close(struct counter *counter)
{
	spin_lock_bh(&counter->lock);
	counter->closing = true;
	spin_unlock_bh(&counter->lock);
	cancel_delayed_work_sync(&counter->work);
	paxos_close(counter->handle);
}
