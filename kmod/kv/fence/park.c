// SPDX-License-Identifier: GPL-2.0
#include <linux/module.h>
#include "kv/fence/fence.h"

/*
 * A watchdog that has outlived its group. Closing it would reset the host, and only
 * a program can stop it, if at all. So its fence is parked here, without a store or
 * a lease, and goes on feeding it until a program takes it or the group is back.
 */

static LIST_HEAD(parked);
static DEFINE_MUTEX(parked_mutex);

/* Dispose of a fence that has no store. It is freed unless it has a watchdog. */
void kv_fence_park(struct kv_fence *fence)
{
	if (!fence->watchdog) {
		kv_watchdog_exit(fence);
		kv_fence_put(fence);
		module_put(THIS_MODULE);
		return;
	}
	mutex_lock(&parked_mutex);
	list_add(&fence->parked, &parked);
	mutex_unlock(&parked_mutex);
}

/* The fence that @group has left, or one whose namespace has ended; or NULL. */
struct kv_fence *kv_fence_unpark(const struct net *net, u32 group)
{
	struct kv_fence *fence, *found = NULL;

	mutex_lock(&parked_mutex);
	list_for_each_entry(fence, &parked, parked) {
		if (!fence->net || (fence->net == net && fence->group == group)) {
			list_del(&fence->parked);
			found = fence;
			break;
		}
	}
	mutex_unlock(&parked_mutex);
	return found;
}

void kv_parked_net_exit(const struct net *net)
{
	struct kv_fence *fence;

	mutex_lock(&parked_mutex);
	list_for_each_entry(fence, &parked, parked)
		if (fence->net == net)
			fence->net = NULL;
	mutex_unlock(&parked_mutex);
}
