// SPDX-License-Identifier: GPL-2.0
/* Work queues. Each item that runs has a task, and never runs twice at once. */

struct workqueue_struct {
	struct list_head pending, workers;
	int active, most;
	struct waiters progress;
};

/* @work may be freed while it runs, so it is only compared. */
struct worker {
	struct list_head node;
	const struct work_struct *work;
};

struct workqueue_struct *system_dfl_wq;

struct workqueue_struct *workqueue_new(int most)
{
	struct workqueue_struct *queue = calloc(1, sizeof(*queue));

	INIT_LIST_HEAD(&queue->pending);
	INIT_LIST_HEAD(&queue->workers);
	queue->most = most ?: 256;
	return queue;
}

void destroy_workqueue(struct workqueue_struct *queue)
{
	wait_event(queue->progress, !queue->active);
	free(queue);
}

void INIT_WORK(struct work_struct *work, void (*function)(struct work_struct *work))
{
	*work = (struct work_struct){ .func = function };
	INIT_LIST_HEAD(&work->entry);
}

static bool work_runs(const struct workqueue_struct *queue, const struct work_struct *work)
{
	const struct list_head *node;

	list_for_each(node, &queue->workers)
		if (container_of(node, struct worker, node)->work == work)
			return true;
	return false;
}

static struct work_struct *work_next(struct workqueue_struct *queue)
{
	struct list_head *node;

	list_for_each(node, &queue->pending)
		if (!work_runs(queue, container_of(node, struct work_struct, entry)))
			return container_of(node, struct work_struct, entry);
	return NULL;
}

static void worker_run(void *context)
{
	struct workqueue_struct *queue = context;
	struct work_struct *work;
	struct worker worker;

	while ((work = work_next(queue))) {
		list_del_init(&work->entry);
		worker.work = work;
		list_add(&worker.node, &queue->workers);
		work->func(work);
		list_del(&worker.node);
		waiters_wake(&queue->progress);
		if (work_next(queue))
			cond_resched();
	}
	queue->active--;
	waiters_wake(&queue->progress);
}

bool queue_work(struct workqueue_struct *queue, struct work_struct *work)
{
	if (!list_empty(&work->entry) || work->canceling)
		return false;
	work->queue = queue;
	list_add_tail(&work->entry, &queue->pending);
	if (queue->active < queue->most && !work_runs(queue, work)) {
		queue->active++;
		task_start(this_host, worker_run, queue);
	}
	return true;
}

static bool work_unqueue(struct work_struct *work)
{
	const bool pending = !list_empty(&work->entry);

	list_del_init(&work->entry);
	if (pending)
		waiters_wake(&work->queue->progress);
	return pending;
}

void flush_work(struct work_struct *work)
{
	struct workqueue_struct *queue = work->queue;

	if (queue)
		wait_event(queue->progress, list_empty(&work->entry) && !work_runs(queue, work));
}

bool cancel_work_sync(struct work_struct *work)
{
	const bool pending = work_unqueue(work);

	work->canceling = true;
	flush_work(work);
	work->canceling = false;
	return pending;
}

static void delayed_ring(struct alarm *alarm)
{
	struct work_struct *work = &container_of(alarm, struct delayed_work, alarm)->work;

	queue_work(work->queue, work);
}

void INIT_DELAYED_WORK(struct delayed_work *delayed, void (*function)(struct work_struct *work))
{
	INIT_WORK(&delayed->work, function);
	delayed->alarm = (struct alarm){ .ring = delayed_ring, .host = this_host };
}

bool queue_delayed_work(struct workqueue_struct *queue, struct delayed_work *delayed,
			unsigned long delay)
{
	if (delayed->alarm.position || !list_empty(&delayed->work.entry) || delayed->work.canceling)
		return false;
	if (!delay)
		return queue_work(queue, &delayed->work);
	delayed->work.queue = queue;
	alarm_set(&delayed->alarm, timeout_deadline(delay));
	return true;
}

bool mod_delayed_work(struct workqueue_struct *queue, struct delayed_work *delayed,
		      unsigned long delay)
{
	const bool pending = alarm_cancel(&delayed->alarm) || work_unqueue(&delayed->work);

	queue_delayed_work(queue, delayed, delay);
	return pending;
}

bool cancel_delayed_work_sync(struct delayed_work *delayed)
{
	const bool pending = alarm_cancel(&delayed->alarm);

	return cancel_work_sync(&delayed->work) || pending;
}
