// SPDX-License-Identifier: GPL-2.0
/* Kernel threads. The only signal is SIGKILL. */

#include "address.h"

struct kthread {
	struct task_struct task_struct;
	struct list_head node;
	struct task *task;
	int (*run)(void *context);
	void *context;
	bool stopped, killed;
	struct completion ended;
};

static LIST_HEAD(kthreads);

#define kthread_of(task) container_of(task, struct kthread, task_struct)

struct task_struct *kthread_create(int (*run)(void *context), void *context, const char *name)
{
	struct kthread *kthread = kzalloc(sizeof(*kthread), GFP_KERNEL);

	if (!kthread)
		return ERR_PTR(-ENOMEM);
	kthread->run = run;
	kthread->context = context;
	return &kthread->task_struct;
}

static void kthread_main(void *context)
{
	struct kthread *kthread = context;

	/* As in Linux, one that is stopped before it has begun never runs. */
	if (!kthread->stopped)
		kthread->run(kthread->context);
	list_del(&kthread->node);
	kthread->task = NULL;
	complete_all(&kthread->ended);
}

void wake_up_process(struct task_struct *task)
{
	struct kthread *kthread = kthread_of(task);

	list_add(&kthread->node, &kthreads);
	kthread->task = task_start(this_host, kthread_main, kthread);
}

void send_sig(int signal, struct task_struct *task, int privileged)
{
	struct kthread *kthread = kthread_of(task);

	kthread->killed = true;
	if (kthread->task)
		task_wake(kthread->task);
}

void kthread_stop(struct task_struct *task)
{
	kthread_of(task)->stopped = true;
	wait_for_completion(&kthread_of(task)->ended);
}

bool kthread_is_killed(void)
{
	const struct kthread *kthread;

	list_for_each_entry(kthread, &kthreads, node)
		if (kthread->task == this_task)
			return kthread->killed;
	return false;
}
