// SPDX-License-Identifier: GPL-2.0
#include <linux/export.h>
#include "group/group.h"

/* linux/paxos.h: a look at values that a slow apply() has yet to get. */

#define STUCK_US	(10 * USEC_PER_SEC)

/**
 * paxos_chosen() - how far this member knows what was chosen
 * @handle: of the group
 *
 * Context: As paxos_propose(), which includes that done() may be called.
 * Return: the slot up to which it knows every value.
 */
u64 paxos_chosen(struct paxos_handle *handle)
{
	struct paxos_group *group;
	u64 commit;

	group = paxos_handle_lock(handle);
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

/* -ESTALE: the next one cannot be shown; -ENODATA: there is none up to @end. */
static int peek(struct paxos_handle *handle, u64 *slot, u64 end, void *bytes, u32 size)
{
	struct paxos_group *group = handle->group;
	const struct paxos_core *core = &group->core;
	const struct paxos_value *value;
	u64 at = max(*slot, handle->applied + 1);

	if (handle->closing || group->dead || group->divergence.halted ||
	    handle->consumer.former.slot || at < core->log.first)
		return -ESTALE;
	for (; at <= end; at++) {
		if (at <= core->commit &&
		    !test_bit(at & (core->settings.log_size - 1), group->consumer.deliverable))
			continue;
		value = paxos_log_entry(&core->log, at)->value;
		if (value->kind != PAXOS_DATA)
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

	paxos_handle_lock(handle);
	len = peek(handle, slot, peek_end(handle), bytes, size);
	paxos_group_unlock(handle->group);
	return len < 0 ? -ENODATA : len;
}
EXPORT_SYMBOL_GPL(paxos_peek);

/**
 * paxos_peek_proposed() - on the leader, copy a value that is chosen or may be
 * @handle: as for paxos_peek()
 * @slot: as for paxos_peek()
 * @bytes: as for paxos_peek()
 * @size: as for paxos_peek()
 *
 * Other members may know that a value is chosen before the leader does. So an answer to
 * paxos_query() must allow for all of these. They stay as they are while paxos_reign() does.
 *
 * Context: As paxos_peek().
 * Return: the length of the whole value; -ENODATA: there is no further one; -ESTALE: this
 * member does not lead, no longer holds the next one, or has been in one callback for 10 s.
 */
int paxos_peek_proposed(struct paxos_handle *handle, u64 *slot, void *bytes, u32 size)
{
	const struct paxos_core *core;
	int len = -ESTALE;

	core = &paxos_handle_lock(handle)->core;
	if (core->role == PAXOS_LEADER && (!handle->busy || paxos_now() < handle->busy + STUCK_US))
		len = peek(handle, slot, core->next_slot - 1, bytes, size);
	paxos_group_unlock(handle->group);
	return len;
}
EXPORT_SYMBOL_GPL(paxos_peek_proposed);
