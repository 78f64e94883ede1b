// SPDX-License-Identifier: GPL-2.0
#include <linux/workqueue.h>
#include "kv/netlink/netlink.h"

/*
 * A netlink command runs in the system call of its sender, who can send no keep
 * meanwhile. So a get or a watch that needs more than a slice is set aside: a worker
 * does it, and the answer comes later. Beyond ASIDE_MAX the sender does its own work
 * again, which slows it down: a longer queue would hold requests that nobody awaits.
 */
#define ASIDE_MAX	64

static void aside_work(struct work_struct *work)
{
	struct kv_aside *aside = container_of(work, struct kv_aside, work);
	struct kv_replica *replica = aside->replica;

	aside->run(replica, aside);
	atomic_dec(&replica->n_aside);
}

/**
 * kv_set_aside() - have a worker go on with a command
 * @replica: locked
 * @aside: a part of the command
 * @run: ends the command, also if the store has stopped, and may free @aside
 *
 * Return: false: too many are aside, or the store has stopped. The caller goes on
 * by itself, so that no command is refused for being long.
 */
bool kv_set_aside(struct kv_replica *replica, struct kv_aside *aside,
		  void (*run)(struct kv_replica *replica, struct kv_aside *aside))
{
	lockdep_assert_held(&replica->mutex);
	if (replica->error || !atomic_add_unless(&replica->n_aside, 1, ASIDE_MAX))
		return false;
	aside->replica = replica;
	aside->run = run;
	INIT_WORK(&aside->work, aside_work);
	queue_work(replica->asides, &aside->work);
	return true;
}
