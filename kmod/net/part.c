// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include "core/part.h"
#include "group/group.h"

/*
 * Values that come in parts (core/part.h), until they are whole. Each member has
 * places for as many values as a long path holds. If they are full, the value of
 * which nothing has come for the longest time goes; its sender repeats it. So a
 * member that lies, or whose parts get lost, takes no room from others.
 */
#define JOINS_MAX	64		/* values of one member */
#define JOIN_US		10000000	/* without a part: give the value up */
#define TRIM_TRIES	64		/* slots to trim for one */

static void join_free(struct paxos_join *join)
{
	paxos_value_release(join->buffer, paxos_join_size(join->len));
	join->buffer = NULL;
	join->missing = 0;
}

/* Give up a value. Its parts came in vain. */
static void join_abandon(struct paxos_group *group, struct paxos_join *join)
{
	paxos_drop(group, group->stats, PAXOS_DROP_PARTS, join->len);
	join_free(join);
}

/* If there is no memory, the oldest values make room, as for one that is whole. */
static void *join_memory(struct paxos_group *group, u32 len)
{
	u32 tries = TRIM_TRIES;
	void *buffer;

	do {
		buffer = paxos_group_memory_now(group, paxos_join_size(len));
	} while (!buffer && tries-- && paxos_core_trim(&group->core));
	return buffer;
}

/* The place for the value of @part; NULL: there is no memory. */
static struct paxos_join *join_find(struct paxos_group *group, u8 from,
				    const struct paxos_part *part, u64 now)
{
	struct paxos_join *joins = group->transport.joins[from], *join;
	void *buffer;

	if (!joins) {
		joins = kcalloc(JOINS_MAX, sizeof(*joins),
				GFP_ATOMIC | __GFP_NOWARN);
		if (!joins)
			return NULL;
		group->transport.joins[from] = joins;
	}
	join = paxos_join_place(joins, JOINS_MAX, part);
	if (!paxos_join_is(join, part)) {
		buffer = join_memory(group, part->item.len);
		if (!buffer)
			return NULL;
		if (join->missing)
			join_abandon(group, join);
		paxos_join_begin(join, part, buffer);
		paxos_group_watch(group, now + JOIN_US);
	}
	join->heard = now;
	return join;
}

/* Free the places of values of which nothing more comes. */
void paxos_parts_watch(struct paxos_group *group, u64 now)
{
	unsigned int id, i;

	lockdep_assert_held(&group->lock);
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		struct paxos_join *joins = group->transport.joins[id];
		bool used = false;

		for (i = 0; joins && i < JOINS_MAX; i++) {
			struct paxos_join *join = &joins[i];

			if (!join->missing)
				continue;
			if (join->heard + JOIN_US <= now) {
				join_abandon(group, join);
				continue;
			}
			used = true;
			paxos_group_watch(group, join->heard + JOIN_US);
		}
		if (joins && !used) {
			kfree(joins);
			group->transport.joins[id] = NULL;
		}
	}
}

void paxos_parts_free(struct paxos_group *group)
{
	unsigned int id, i;

	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		struct paxos_join *joins = group->transport.joins[id];

		for (i = 0; joins && i < JOINS_MAX; i++)
			if (joins[i].missing)
				join_free(&joins[i]);
		kfree(joins);
	}
}

/* The last part of a value has come: take over its buffer. */
static void *join_take(struct paxos_join *join)
{
	void *buffer = join->buffer;

	join->buffer = NULL;
	return buffer;
}

/*
 * paxos_part_receive - an authentic datagram with a part of a value
 *
 * Returns why it was dropped. If it was the last part that was missing, the
 * message is handled as if it had come in one datagram.
 */
unsigned int paxos_part_receive(struct paxos_group *group,
				const void *datagram, size_t len)
{
	const struct paxos_wire_header *header = datagram;
	struct paxos_message message;
	struct paxos_part part;
	struct paxos_join *join;
	struct sk_buff *none = NULL;	/* the value is not in a datagram */
	const void *whole;
	void *buffer = NULL;
	unsigned int reason;
	u64 now;

	reason = paxos_part_decode(datagram, len, &part);
	if (reason)
		return reason;
	if (!header->from || header->from > PAXOS_MEMBERS_MAX)
		return PAXOS_DROP_SENDER;
	paxos_count(group->stats, PAXOS_COUNT_PARTS_IN);

	paxos_group_lock(group);
	reason = PAXOS_DROP_MUTE;
	if (!group->dead) {
		now = paxos_now();
		message.type = header->type;
		message.from = header->from;
		message.to = header->to;
		message.marks = part.marks;
		if (part.marks.flags && paxos_flow_heard(group, &message, now))
			paxos_flow_flush(group, header->from, now);
		join = join_find(group, header->from, &part, now);
		reason = join ? PAXOS_DROP_NONE : PAXOS_DROP_NOMEM;
		if (join && paxos_join_add(join, &part)) {
			whole = paxos_join_whole(join, datagram, &part, &len);
			buffer = join_take(join);
		}
	}
	paxos_group_unlock(group);
	if (!buffer)
		return reason;

	reason = paxos_wire_decode(whole, len, &message);
	if (!reason)
		reason = paxos_message_receive(group, &message, len, &none);
	paxos_value_release(buffer, paxos_join_size(part.item.len));
	return reason;
}
