// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include "group/group.h"

/* linux/paxos.h: a look at values that a slow apply() has yet to get. */

/**
 * paxos_chosen() - how far this member knows what was chosen
 * @handle: of the group
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: the slot up to which it knows every value.
 */
u64 paxos_chosen(struct paxos_handle *handle)
{
	struct paxos_group *group = handle->group;
	u64 commit;

	paxos_group_lock(group);
	commit = group->core.commit;
	paxos_group_unlock(group);
	return commit;
}
EXPORT_SYMBOL_GPL(paxos_chosen);

/*
 * Without a disk, a consumer is stopped once the log has moved past it. Whoever
 * is answered early proposes more, and must not bring that about.
 */
static u64 peek_end(const struct paxos_handle *handle)
{
	const struct paxos_core *core = &handle->group->core;

	if (core->settings.durability == PAXOS_SYNC)
		return core->commit;
	return min(core->commit, handle->applied + core->settings.log_size / 2);
}

static int peek(struct paxos_handle *handle, u64 *slot, void *bytes, u32 size)
{
	struct paxos_group *group = handle->group;
	const struct paxos_core *core = &group->core;
	const struct paxos_value *value;
	u64 at = max(*slot, handle->applied + 1), end = peek_end(handle);

	if (handle->closing || group->dead || group->divergence.halted ||
	    at < core->log.first)
		return -ENODATA;
	for (; at <= end; at++) {
		if (!test_bit(at & (core->settings.log_size - 1), group->consumer.deliverable))
			continue;
		value = paxos_log_entry(&core->log, at)->value;
		if (value->kind == PAXOS_CONFIG)
			continue;
		*slot = at;
		memcpy(bytes, value->bytes, min(value->len, size));
		return value->len;
	}
	return -ENODATA;
}

/**
 * paxos_peek() - copy a chosen value before apply() has got it
 * @handle: of the group, with an apply()
 * @slot: where to begin; gets the slot of the value. Slots for which apply() has
 *        returned are passed over, and so are those that it will not get
 * @bytes: gets the beginning of the value
 * @size: of @bytes
 *
 * A consumer that is busy with a long entry can answer urgent ones this way, if
 * their result does not depend on what lies in between. apply() still gets them.
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: the length of the whole value; -ENODATA: the next one is not chosen
 * yet, or cannot be shown.
 */
int paxos_peek(struct paxos_handle *handle, u64 *slot, void *bytes, u32 size)
{
	int len;

	paxos_group_lock(handle->group);
	len = peek(handle, slot, bytes, size);
	paxos_group_unlock(handle->group);
	return len;
}
EXPORT_SYMBOL_GPL(paxos_peek);
