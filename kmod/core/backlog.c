// SPDX-License-Identifier: GPL-2.0
#include <linux/build_bug.h>
#include "internal.h"

/*
 * Forwarded proposals that wait at the leader for a slot, in two queues for each member.
 * They are like datagrams that the network delays or loses, so no law depends on them.
 */
#define BACKLOG_MAX	(2 * PAXOS_WINDOW_MAX)	/* of all members: one call frees them */
#define BACKLOG_BYTES	(16U << 20)

/* The lists are those of small and of large values. */
struct paxos_backlog {
	struct paxos_value *first[2];
	struct paxos_value *last[2];
	u32 count;
	u32 bytes;
};

#define BACKLOG_SIZE	((PAXOS_MEMBERS_MAX + 1) * sizeof(struct paxos_backlog))
static_assert(BACKLOG_SIZE <= PAXOS_CHUNK_BYTES, "the queues take one chunk");

struct paxos_value *paxos_backlog_first(const struct paxos_core *core, u8 id, bool large)
{
	return core->backlog ? core->backlog[id].first[large] : NULL;
}

/* Remove @value, which is first in its queue. The caller gets its reference. */
void paxos_backlog_take(struct paxos_core *core, const struct paxos_value *value)
{
	struct paxos_backlog *backlog = &core->backlog[value->origin.member];

	backlog->first[value->len > PAXOS_SMALL] = value->next;
	backlog->bytes -= sizeof(*value) + value->len;
	if (!--backlog->count)
		core->queued &= ~paxos_member_bit(value->origin.member);
	if (!core->queued) {
		core->ops->chunk_free(core, core->backlog);
		core->backlog = NULL;
	}
}

/* Free the proposals that had ended when their member made @newest: see origin.c. */
static void backlog_expire(struct paxos_core *core, const struct paxos_origin *newest)
{
	struct paxos_value *value;
	int large;

	for (large = 0; large < 2; large++)
		while ((value = paxos_backlog_first(core, newest->member, large)) &&
		       (value->origin.incarnation != newest->incarnation ||
			value->origin.seq + PAXOS_PENDING_MAX <= newest->seq)) {
			paxos_backlog_take(core, value);
			paxos_value_put(core, value);
		}
}

void paxos_backlog_clear(struct paxos_core *core)
{
	struct paxos_origin last = { .incarnation = PAXOS_NEVER, .seq = PAXOS_NEVER };

	while (core->queued) {
		last.member = __builtin_ctzll(core->queued) + 1;
		backlog_expire(core, &last);
	}
}

/* The bytes that one member may have waiting. */
u32 paxos_backlog_share(const struct paxos_core *core)
{
	return min(core->settings.bytes / 4, BACKLOG_BYTES) /
	       max_t(u32, hweight64(paxos_config_members(&core->config)), 1);
}

/* Each member has an equal part of the limits, and as much again for @vital values. */
static bool backlog_fits(const struct paxos_core *core, u8 id, u32 size, bool vital)
{
	u64 members = hweight64(paxos_config_members(&core->config));
	u32 count = 1;

	if (core->backlog) {
		count += core->backlog[id].count;
		size += core->backlog[id].bytes;
	}
	return count * members >> vital <= BACKLOG_MAX &&
	       size >> vital <= paxos_backlog_share(core);
}

/* Takes over the reference, unless it returns false. A @vital value goes to the front. */
bool paxos_backlog_add(struct paxos_core *core, struct paxos_value *value, bool vital)
{
	const u32 size = sizeof(*value) + value->len;
	const bool large = value->len > PAXOS_SMALL;
	const u8 id = value->origin.member;
	struct paxos_backlog *backlog;

	backlog_expire(core, &value->origin);
	if (!backlog_fits(core, id, size, vital))
		return false;
	if (!core->backlog) {
		core->backlog = core->ops->chunk_alloc(core);
		if (!core->backlog)
			return false;
		memset(core->backlog, 0, BACKLOG_SIZE);
	}
	backlog = &core->backlog[id];
	value->next = vital ? backlog->first[large] : NULL;
	if (vital || !backlog->first[large])
		backlog->first[large] = value;
	else
		backlog->last[large]->next = value;
	if (!value->next)
		backlog->last[large] = value;
	backlog->count++;
	backlog->bytes += size;
	core->queued |= paxos_member_bit(id);
	return true;
}
