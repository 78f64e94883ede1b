/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_SCHED_H
#define _KERNEL_SCHED_H

/* Time, locks, sleeping, timers and work. Timers and datagrams run between two tasks. */

#include "base.h"

typedef s64 ktime_t;

#define HZ			250
#define JIFFY			(SECOND / HZ)
#define NSEC_PER_USEC		1000L
#define NSEC_PER_MSEC		1000000L
#define USEC_PER_MSEC		1000L
#define USEC_PER_SEC		1000000L
#define MAX_SCHEDULE_TIMEOUT	LONG_MAX
#define jiffies			((unsigned long)(host_monotonic() / JIFFY))
#define time_after(a, b)	((long)((b) - (a)) < 0)
#define usecs_to_jiffies(us)	((unsigned long)(((u64)(us) * MICROSECOND + JIFFY - 1) / JIFFY))
#define msecs_to_jiffies(ms)	usecs_to_jiffies((u64)(unsigned int)(ms) * 1000)
#define jiffies_to_msecs(n)	((unsigned int)((n) * (1000 / HZ)))
#define ktime_get()		((ktime_t)host_monotonic())
#define ktime_get_ns()		((u64)host_monotonic())
#define ktime_get_boottime	ktime_get
#define ktime_get_real_seconds() ((s64)(host_wall_clock() / SECOND))
#define ktime_to_us(time)	((time) / NSEC_PER_USEC)
#define ktime_to_ms(time)	((time) / NSEC_PER_MSEC)
#define ms_to_ktime(ms)		((ktime_t)(ms) * NSEC_PER_MSEC)
#define ktime_add_us(time, us)	((time) + (ktime_t)(us) * NSEC_PER_USEC)
#define ktime_us_delta(a, b)	ktime_to_us((a) - (b))

/* Above 0, the running code must not sleep. */
extern unsigned int preempt_count;

#define local_bh_disable()	((void)preempt_count++)
#define local_bh_enable()	((void)WARN_ON_ONCE(!preempt_count--))
#define rcu_read_lock		local_bh_disable
#define rcu_read_unlock		local_bh_enable

/* Other tasks may run here. */
void might_sleep(void);
void cond_resched(void);
void msleep(unsigned int ms);
bool fatal_signal_pending(const void *task);
/* kthread.c: is this task a thread that has got SIGKILL? */
bool kthread_is_killed(void);

#define current NULL
#define TASK_COMM_LEN 16
#define get_task_comm(to, task) strscpy(to, "client", TASK_COMM_LEN)

typedef struct { bool held; } spinlock_t;
typedef spinlock_t seqlock_t;

struct mutex {
	bool held;
	struct task *owner;
	struct waiters waiters;
};

#define __SPIN_LOCK_UNLOCKED(name)	{ false }
#define DEFINE_SPINLOCK(name)		spinlock_t name
#define DEFINE_MUTEX(name)		struct mutex name
#define spin_lock_init(lock)		((void)((lock)->held = false))
#define spin_lock(lock)			((void)WARN_ON_ONCE(xchg(&(lock)->held, true)), local_bh_disable())
#define spin_unlock(lock)		((void)WARN_ON_ONCE(!xchg(&(lock)->held, false)), local_bh_enable())
#define spin_lock_nested(lock, depth)	spin_lock(lock)
#define spin_lock_bh(lock)		(local_bh_disable(), spin_lock(lock))
#define spin_unlock_bh(lock)		(spin_unlock(lock), local_bh_enable())
#define seqlock_init			spin_lock_init
#define write_seqlock			spin_lock
#define write_sequnlock			spin_unlock
#define read_seqbegin(lock)		0
#define read_seqretry(lock, start)	((void)(start), false)
#define lockdep_is_held(lock)		((lock)->held)
#define lockdep_assert_held(lock)	((void)WARN_ON_ONCE(!lockdep_is_held(lock)))
#define mutex_init(lock)		(*(lock) = (struct mutex){})
#define down_read(semaphore)		((void)0)
#define up_read(semaphore)		((void)0)

void mutex_lock(struct mutex *mutex);
bool mutex_trylock(struct mutex *mutex);
void mutex_unlock(struct mutex *mutex);

/* No reader can be running when another task or an interrupt does. */
struct rcu_head {
	struct alarm alarm;
	void (*function)(struct rcu_head *head);
};

void call_rcu(struct rcu_head *head, void (*function)(struct rcu_head *head));

#define synchronize_rcu()			msleep(1 + draw(20))
#define rcu_barrier				synchronize_rcu
#define rcu_access_pointer(p)			(p)
#define rcu_dereference_raw(p)			(p)
#define rcu_dereference_protected(p, held)	((void)WARN_ON_ONCE(!(held)), p)
#define rcu_dereference_check(p, held)		rcu_dereference_protected(p, preempt_count || (held))
#define rcu_dereference(p)			rcu_dereference_check(p, false)
#define rcu_assign_pointer			WRITE_ONCE
#define RCU_INIT_POINTER			WRITE_ONCE
#define rcu_replace_pointer(p, value, held)	((void)WARN_ON_ONCE(!(held)), xchg(&(p), value))

typedef struct waiters wait_queue_head_t;

extern wait_queue_head_t variable_waiters;

/* Sleep on @waiters. Returns false, instead, once @deadline has passed or if it is @killed. */
bool kernel_wait(struct waiters *waiters, u64 deadline, bool killable);
u64 timeout_deadline(long timeout);
/* What a wait that has @succeeded, or not, returns. */
long timeout_result(bool succeeded, u64 deadline, bool killable);
long schedule_timeout(long timeout, bool killable);

#define wait_until(waiters, condition, timeout, killable) ({			\
	const u64 wait_end = timeout_deadline(timeout);				\
	bool wait_met;								\
										\
	might_sleep();								\
	while (!(wait_met = (condition)) && kernel_wait(waiters, wait_end, killable)) \
		;								\
	timeout_result(wait_met, wait_end, killable);				\
})
#define wait_event(queue, condition)	wait_until(&(queue), condition, MAX_SCHEDULE_TIMEOUT, false)
#define wait_event_idle			wait_event
#define wait_event_killable_timeout(queue, condition, timeout) \
	wait_until(&(queue), condition, timeout, true)
#define wait_var_event(at, condition)	wait_event(variable_waiters, condition)
#define wake_up_var(at)			waiters_wake(&variable_waiters)
#define wake_up_all			waiters_wake
#define wq_has_sleeper(queue)		(!!(queue)->first)
#define init_waitqueue_head(queue)	(*(queue) = (wait_queue_head_t){})
#define DECLARE_WAIT_QUEUE_HEAD(name)	wait_queue_head_t name
#define schedule_timeout_killable(timeout)		schedule_timeout(timeout, true)
#define schedule_timeout_uninterruptible(timeout)	schedule_timeout(timeout, false)

struct completion {
	unsigned int done;
	struct waiters waiters;
};

void complete(struct completion *completion);
void complete_all(struct completion *completion);
long completion_wait(struct completion *completion, long timeout, bool killable);

#define init_completion(completion_)		(*(completion_) = (struct completion){})
#define reinit_completion(completion)		((completion)->done = 0)
#define completion_done(completion)		(!!(completion)->done)
#define wait_for_completion(completion)		completion_wait(completion, MAX_SCHEDULE_TIMEOUT, false)
#define wait_for_completion_killable(completion) \
	(completion_wait(completion, MAX_SCHEDULE_TIMEOUT, true) < 0 ? -ERESTARTSYS : 0)
#define wait_for_completion_killable_timeout(completion, timeout) \
	completion_wait(completion, timeout, true)

struct timer_list {
	struct alarm alarm;
	void (*function)(struct timer_list *timer);
};

void timer_setup(struct timer_list *timer, void (*function)(struct timer_list *timer), int flags);

#define mod_timer(timer, expires) \
	alarm_set(&(timer)->alarm, host_deadline(max_t(u64, expires, jiffies + 1) * JIFFY))
#define timer_delete_sync(timer)		alarm_cancel(&(timer)->alarm)
#define timer_container_of(var, timer, field)	container_of(timer, typeof(*var), field)

enum hrtimer_restart { HRTIMER_NORESTART, HRTIMER_RESTART };
enum hrtimer_mode {
	HRTIMER_MODE_ABS, HRTIMER_MODE_REL,
	HRTIMER_MODE_ABS_SOFT = 0, HRTIMER_MODE_REL_SOFT,
	HRTIMER_MODE_ABS_HARD = 0,
};

struct hrtimer {
	struct alarm alarm;
	ktime_t expires;
	enum hrtimer_restart (*function)(struct hrtimer *timer);
};

void hrtimer_setup(struct hrtimer *timer, enum hrtimer_restart (*function)(struct hrtimer *timer),
		   clockid_t clock, enum hrtimer_mode mode);
void hrtimer_start_range_ns(struct hrtimer *timer, ktime_t time, u64 slack, enum hrtimer_mode mode);

#define hrtimer_start(timer, time, mode)	hrtimer_start_range_ns(timer, time, 0, mode)
#define hrtimer_set_expires(timer, time)	((timer)->expires = (time))
#define hrtimer_cancel(timer)			alarm_cancel(&(timer)->alarm)

/* work.c */
#define WQ_UNBOUND	0
#define WQ_MEM_RECLAIM	0
#define WQ_HIGHPRI	0

/* @queue: the last one. @canceling: it cannot be queued meanwhile. */
struct work_struct {
	struct list_head entry;
	void (*func)(struct work_struct *work);
	struct workqueue_struct *queue;
	bool canceling;
};

struct delayed_work {
	struct work_struct work;
	struct alarm alarm;
};

extern struct workqueue_struct *system_dfl_wq;

struct workqueue_struct *workqueue_new(int most);
void destroy_workqueue(struct workqueue_struct *queue);
void INIT_WORK(struct work_struct *work, void (*function)(struct work_struct *work));
void INIT_DELAYED_WORK(struct delayed_work *delayed, void (*function)(struct work_struct *work));
bool queue_work(struct workqueue_struct *queue, struct work_struct *work);
bool queue_delayed_work(struct workqueue_struct *queue, struct delayed_work *delayed,
			unsigned long delay);
bool mod_delayed_work(struct workqueue_struct *queue, struct delayed_work *delayed,
		      unsigned long delay);
void flush_work(struct work_struct *work);
bool cancel_work_sync(struct work_struct *work);
bool cancel_delayed_work_sync(struct delayed_work *delayed);

#define alloc_workqueue(name, flags, most, ...)	workqueue_new(most)
#define to_delayed_work(work_)			container_of(work_, struct delayed_work, work)
#define INIT_WORK_ONSTACK			INIT_WORK
#define destroy_work_on_stack(work)		((void)0)

#define NOTIFY_DONE		0
#define PM_HIBERNATION_PREPARE	1
#define PM_POST_HIBERNATION	2

struct notifier_block {
	int (*notifier_call)(struct notifier_block *block, unsigned long action, void *notice);
	struct notifier_block *next;
};

#define register_pm_notifier(block)	((void)(block), 0)
#define unregister_pm_notifier(block)	((void)(block))
#define unregister_random_vmfork_notifier(block) ((void)(block))

int register_random_vmfork_notifier(struct notifier_block *block);

#endif
