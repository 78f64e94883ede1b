// SPDX-License-Identifier: GPL-2.0
#include <linux/sched/mm.h>
#include "core/quorum.h"
#include "core/wire.h"
#include "group/group.h"

/*
 * Callbacks to consumers, in order: each handle has a work item that looks for
 * the next thing to tell, and makes the call without the lock.
 */

enum call {
	CALL_NONE,
	CALL_APPLY,
	CALL_VIEW,
	CALL_QUORUM,
	CALL_SNAPSHOT,	/* whatever paxos_consumer_work() has to do */
	CALL_STOP,
};

/**
 * struct told - the arguments of the next callback
 * @slot: of apply() or view()
 * @len: of the handle's bytes
 * @epoch: of view()
 * @voters: of view()
 */
struct told {
	u64 slot;
	u32 len;
	u32 epoch;
	u64 voters;
};

/*
 * Whether the group can decide something, as far as this member knows. A leader
 * may not know yet that it has lost its quorum, or may go on leading without
 * one. So its followers judge by the voters that they hear themselves.
 */
static bool quorum_there(const struct paxos_group *group)
{
	const struct paxos_core *core = &group->core;
	u64 up = group->up | paxos_member_bit(core->settings.self);

	if (core->state != PAXOS_RUNNING || paxos_group_able(group))
		return false;
	if (core->role == PAXOS_LEADER)
		return core->quorum;
	return core->role == PAXOS_FOLLOWER && core->leader &&
	       paxos_quorum_weight(&core->config, up) >= core->config.q2;
}

/* Called before the lock of a group that has handles is dropped. */
void paxos_handles_watch(struct paxos_group *group)
{
	bool there;

	lockdep_assert_held(&group->lock);
	there = quorum_there(group);
	if (likely(there == group->consumer.quorum))
		return;
	group->consumer.quorum = there;
	paxos_handles_kick(group);
}

/* The group has delivered another slot. */
void paxos_handles_deliver(struct paxos_group *group, u64 slot)
{
	struct paxos_handle *handle;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(handle, &group->consumer.handles, node) {
		/* The core keeps few checksums, so the work item could be too late. */
		if (unlikely(handle->consumer.former.slot == slot))
			handle->consumer.former.found = group->core.checksum;
		queue_work(handle->queue, &handle->work);
	}
}

/* Does a consumer want the values of other hosts at once? */
bool paxos_handles_eager(const struct paxos_group *group)
{
	const struct paxos_handle *handle;

	lockdep_assert_held(&group->lock);
	list_for_each_entry(handle, &group->consumer.handles, node)
		if (!handle->lazy)
			return true;
	return false;
}

/* Is a configuration from before the next slot in force, and not told yet? */
static bool view_due(const struct paxos_handle *handle)
{
	const struct paxos_core *core = &handle->group->core;

	return core->config.epoch &&
	       paxos_consumer_missed(&handle->consumer, core->config_slot);
}

static enum call take_view(struct paxos_handle *handle, struct told *told,
			   u64 slot, const struct paxos_config *config)
{
	handle->consumer.viewed = slot;
	told->slot = slot;
	told->epoch = config->epoch;
	told->voters = config->voters;
	return CALL_VIEW;
}

static enum call take_stop(struct paxos_handle *handle, int error)
{
	handle->stopped = error;
	return CALL_STOP;
}

/* Copy the value at handle->next, which is told next. */
static enum call take_value(struct paxos_handle *handle, struct told *told)
{
	struct paxos_core *core = &handle->group->core;
	u64 slot = handle->next++;
	const struct paxos_value *value =
		paxos_log_entry(&core->log, slot)->value;
	struct paxos_config config;

	if (value->kind == PAXOS_CONFIG) {
		if (!handle->ops->view ||
		    paxos_wire_config_decode(value->bytes, value->len, &config))
			return CALL_NONE;
		return take_view(handle, told, slot, &config);
	}
	told->slot = slot;
	told->len = value->len;
	memcpy(handle->bytes, value->bytes, value->len);
	return CALL_APPLY;
}

static enum call handle_take_call(struct paxos_handle *handle,
				  struct told *told)
{
	struct paxos_group *group = handle->group;
	struct paxos_core *core = &group->core;
	enum call call;
	int err;

	lockdep_assert_held(&group->lock);
	if (!handle->consumer.feeding.broken && !handle->consumer.former.slot &&
	    !handle->consumer.stop)
		handle->applied = handle->next - 1;
	/* A view is released even if nothing else is told any more. */
	if (unlikely(handle->consumer.saving.state) &&
	    paxos_saving_due(&handle->consumer))
		return CALL_SNAPSHOT;
	if (handle->closing || handle->stopped)
		return CALL_NONE;
	if (paxos_gone(handle))
		return take_stop(handle, -ESHUTDOWN);
	if (handle->ops->quorum && handle->quorum != group->consumer.quorum) {
		handle->quorum = group->consumer.quorum;
		return CALL_QUORUM;
	}
	/* What this member holds may not be what was chosen. */
	if (group->divergence.halted || handle->from_now || group->dead)
		return CALL_NONE;
	if (unlikely(handle->consumer.former.slot) && !paxos_consumer_verify(&handle->consumer))
		return CALL_NONE;
	if (handle->ops->view && view_due(handle)) {
		/* So far these voters are from a file, which may have changed. */
		if (!core->config_slot && core->state == PAXOS_RESTORING)
			return CALL_NONE;
		return take_view(handle, told, core->config_slot,
				 &core->config);
	}
	if (unlikely(handle->consumer.stop))
		return take_stop(handle, handle->consumer.stop);
	for (;;) {
		err = paxos_consumer_turn(&handle->consumer);
		if (err)
			return err == -EXDEV ? CALL_SNAPSHOT :
			       err == -ENODATA ? CALL_NONE :
						 take_stop(handle, err);
		if (handle->next > core->commit)
			break;
		if (!test_bit(handle->next & (core->settings.log_size - 1),
			      group->consumer.deliverable)) {
			handle->next++;
			continue;
		}
		call = take_value(handle, told);
		if (call != CALL_NONE)
			return call;
	}
	handle->applied = handle->next - 1;
	return CALL_NONE;
}

static void handle_tell(struct paxos_handle *handle, enum call call,
			const struct told *told)
{
	const struct paxos_handle_ops *ops = handle->ops;
	void *context = handle->context;

	switch (call) {
	case CALL_NONE:
		break;
	case CALL_APPLY:
		ops->apply(context, told->slot, handle->bytes, told->len);
		break;
	case CALL_VIEW:
		ops->view(context, told->epoch, told->slot, told->voters);
		break;
	case CALL_QUORUM:
		ops->quorum(context, handle->quorum);
		break;
	case CALL_SNAPSHOT:
		paxos_consumer_work(&handle->consumer);
		break;
	case CALL_STOP:
		if (ops->stop)
			ops->stop(context, handle->stopped);
		break;
	}
}

void paxos_apply_work(struct work_struct *work)
{
	struct paxos_handle *handle =
		container_of(work, struct paxos_handle, work);
	struct paxos_group *group = handle->group;
	struct mem_cgroup *before = set_active_memcg(group->payer);
	unsigned int noio = memalloc_noio_save();
	struct told told = { 0 };
	enum call call;

	do {
		paxos_group_lock(group);
		call = handle_take_call(handle, &told);
		handle->busy = call ? paxos_now() : 0;
		paxos_group_unlock(group);
		if (wq_has_sleeper(&handle->wait))
			wake_up_all(&handle->wait);
		handle_tell(handle, call, &told);
		cond_resched();
	} while (call != CALL_NONE);
	memalloc_noio_restore(noio);
	set_active_memcg(before);
	paxos_reattach_work(work);
}
