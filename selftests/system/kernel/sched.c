// SPDX-License-Identifier: GPL-2.0
#include "machine/process.h"

unsigned int preempt_count;
wait_queue_head_t variable_waiters;

static void sleep_check(void)
{
	if (preempt_count)
		fail("the kernel sleeps in atomic context");
}

void might_sleep(void)
{
	sleep_check();
	if (this_task && this_task->wake.host && one_in(32))
		task_block(world_now + host_latency(this_host));
}

void cond_resched(void)
{
	sleep_check();
	task_block(world_now + host_latency(this_host));
}

void msleep(unsigned int ms)
{
	schedule_timeout(msecs_to_jiffies(ms) + 1, false);
}

bool fatal_signal_pending(const void *task)
{
	return this_process ? this_process->dying : kthread_is_killed();
}

bool kernel_wait(struct waiters *waiters, u64 deadline, bool killable)
{
	sleep_check();
	if (deadline_passed(deadline) || (killable && fatal_signal_pending(current)))
		return false;
	if (waiters)
		task_watch(waiters);
	task_block(deadline);
	return true;
}

u64 timeout_deadline(long timeout)
{
	return timeout == MAX_SCHEDULE_TIMEOUT ? FOREVER : host_deadline((jiffies + timeout) * JIFFY);
}

static long timeout_left(u64 deadline)
{
	const u64 left = deadline_left(deadline);

	return left ? (left - 1) / JIFFY + 1 : 0;
}

long timeout_result(bool succeeded, u64 deadline, bool killable)
{
	if (succeeded)
		return timeout_left(deadline) ?: 1;
	return killable && fatal_signal_pending(current) ? -ERESTARTSYS : 0;
}

long schedule_timeout(long timeout, bool killable)
{
	const u64 deadline = timeout_deadline(timeout);

	while (kernel_wait(NULL, deadline, killable))
		;
	return timeout_left(deadline);
}

bool mutex_trylock(struct mutex *mutex)
{
	if (mutex->held)
		return false;
	mutex->held = true;
	mutex->owner = this_task;
	return true;
}

void mutex_lock(struct mutex *mutex)
{
	WARN_ON_ONCE(mutex->held && mutex->owner == this_task);
	wait_event(mutex->waiters, mutex_trylock(mutex));
}

void mutex_unlock(struct mutex *mutex)
{
	WARN_ON_ONCE(!mutex->held || mutex->owner != this_task);
	mutex->held = false;
	waiters_wake(&mutex->waiters);
}

void complete(struct completion *completion)
{
	completion->done += completion->done != UINT_MAX;
	waiters_wake(&completion->waiters);
}

void complete_all(struct completion *completion)
{
	completion->done = UINT_MAX;
	waiters_wake(&completion->waiters);
}

long completion_wait(struct completion *completion, long timeout, bool killable)
{
	const long left = wait_until(&completion->waiters, completion->done, timeout, killable);

	completion->done -= left > 0 && completion->done != UINT_MAX;
	return left;
}

static void rcu_ring(struct alarm *alarm)
{
	struct rcu_head *head = container_of(alarm, struct rcu_head, alarm);

	local_bh_disable();
	head->function(head);
	local_bh_enable();
}

void call_rcu(struct rcu_head *head, void (*function)(struct rcu_head *head))
{
	*head = (struct rcu_head){ { .ring = rcu_ring, .host = this_host }, function };
	alarm_set(&head->alarm, world_now + draw(20 * MILLISECOND));
}

static void timer_ring(struct alarm *alarm)
{
	struct timer_list *timer = container_of(alarm, struct timer_list, alarm);

	local_bh_disable();
	timer->function(timer);
	local_bh_enable();
}

void timer_setup(struct timer_list *timer, void (*function)(struct timer_list *timer), int flags)
{
	*timer = (struct timer_list){ { .ring = timer_ring, .host = this_host }, function };
}

static void hrtimer_ring(struct alarm *alarm)
{
	struct hrtimer *timer = container_of(alarm, struct hrtimer, alarm);

	local_bh_disable();
	if (timer->function(timer) == HRTIMER_RESTART)
		hrtimer_start(timer, timer->expires, HRTIMER_MODE_ABS);
	local_bh_enable();
}

void hrtimer_setup(struct hrtimer *timer, enum hrtimer_restart (*function)(struct hrtimer *timer),
		   clockid_t clock, enum hrtimer_mode mode)
{
	*timer = (struct hrtimer){ { .ring = hrtimer_ring, .host = this_host }, 0, function };
}

void hrtimer_start_range_ns(struct hrtimer *timer, ktime_t time, u64 slack, enum hrtimer_mode mode)
{
	timer->expires = mode == HRTIMER_MODE_REL ? ktime_get() + time : time;
	alarm_set(&timer->alarm, host_deadline(timer->expires + 1 + draw(slack + 1)));
}
