// SPDX-License-Identifier: GPL-2.0
#include <asm/byteorder.h>
#include <linux/build_bug.h>
#include <linux/string.h>
#include "part.h"

/* Room for whatever comes before a value, at the beginning of a buffer. */
#define FRONT_MAX	(sizeof(struct paxos_wire_header) +		\
			 sizeof(struct paxos_wire_promise) +		\
			 sizeof(struct paxos_wire_item))

static_assert(!(PAXOS_VALUE_MAX % (64 * PAXOS_PART_UNIT)), "whole words");

static bool part_type(u8 type)
{
	return type == PAXOS_PROMISE || type == PAXOS_ACCEPT ||
	       type == PAXOS_CHOSEN || type == PAXOS_FORWARD;
}

/* Can @message travel in parts? Any other message must fit its path. */
bool paxos_part_possible(const struct paxos_message *message)
{
	return part_type(message->type) && message->count == 1 &&
	       message->items->len;
}

/* How much of the value fits, if a datagram may have @size bytes. */
u32 paxos_part_room(const struct paxos_message *message, u32 size)
{
	u32 front = paxos_part_size(message, 0);

	return size < front + PAXOS_PART_UNIT ? PAXOS_PART_UNIT :
	       (size - front) / PAXOS_PART_UNIT * PAXOS_PART_UNIT;
}

/* The length of a datagram with @len bytes of the value. */
size_t paxos_part_size(const struct paxos_message *message, u32 len)
{
	return paxos_wire_front(message->type) +
	       sizeof(struct paxos_wire_item) + len;
}

/* Encode @message with @len bytes of its value, from @offset on. */
void paxos_part_encode(const struct paxos_message *message, u32 group,
		       u32 offset, u32 len, void *buffer)
{
	u8 *at = paxos_wire_encode_front(message, group,
					 1 + offset / PAXOS_PART_UNIT, buffer);

	at = paxos_wire_encode_head(message->items, at);
	memcpy(at, message->items->bytes + offset, len);
}

/*
 * paxos_part_decode - check all that concerns the part itself
 *
 * The message is checked when it is whole. The @len bytes at @datagram may be
 * anything, but header.part is not 0.
 */
enum paxos_drop paxos_part_decode(const void *datagram, size_t len,
				  struct paxos_part *part)
{
	const u8 *at = datagram;
	struct paxos_wire_header header;
	struct paxos_item *item = &part->item;
	u32 unit;

	if (len < sizeof(header))
		return PAXOS_DROP_SHORT;
	paxos_wire_header(at, &header, &part->marks);
	if (!part_type(header.type))
		return PAXOS_DROP_TYPE;
	part->front = paxos_wire_front(header.type) +
		      sizeof(struct paxos_wire_item);
	if (len <= part->front)
		return PAXOS_DROP_SHORT;
	paxos_wire_item(at + paxos_wire_front(header.type), item);
	part->bytes = at + part->front;
	part->len = len - part->front;
	unit = le32_to_cpu(header.part) - 1;
	if (le32_to_cpu(header.count) != 1 || item->len > PAXOS_VALUE_MAX ||
	    unit >= PAXOS_PART_UNITS)
		return PAXOS_DROP_MALFORMED;
	part->offset = unit * PAXOS_PART_UNIT;
	if (part->offset >= item->len || part->len > item->len - part->offset ||
	    (part->len % PAXOS_PART_UNIT &&
	     part->offset + part->len != item->len))
		return PAXOS_DROP_MALFORMED;
	return PAXOS_DROP_NONE;
}

/* How many bytes a buffer needs for a value of @len bytes. */
size_t paxos_join_size(u32 len)
{
	return FRONT_MAX + ((len + 7) & ~7U);
}

bool paxos_join_is(const struct paxos_join *join, const struct paxos_part *part)
{
	const struct paxos_origin *origin = &part->item.origin;

	return join->missing && join->len == part->item.len &&
	       join->kind == part->item.kind &&
	       join->origin.member == origin->member &&
	       join->origin.incarnation == origin->incarnation &&
	       join->origin.seq == origin->seq;
}

static u64 join_since(const struct paxos_join *join)
{
	return join->missing ? join->heard : 0;
}

/*
 * paxos_join_place - which of @count places is for the value of @part
 *
 * The one where it has begun; or a free one; or that of the value of which nothing
 * has come for the longest time, and which the caller must give up.
 */
struct paxos_join *paxos_join_place(struct paxos_join *places, u32 count,
				    const struct paxos_part *part)
{
	struct paxos_join *join, *place = places;

	for (join = places; join < places + count; join++) {
		if (paxos_join_is(join, part))
			return join;
		if (join_since(join) < join_since(place))
			place = join;
	}
	return place;
}

static void join_empty(struct paxos_join *join)
{
	memset(join->have, 0, sizeof(join->have));
	join->missing = (join->len + PAXOS_PART_UNIT - 1) / PAXOS_PART_UNIT;
}

void paxos_join_begin(struct paxos_join *join, const struct paxos_part *part,
		      void *buffer)
{
	const u32 len = part->item.len;

	memset(join, 0, sizeof(*join));
	join->origin = part->item.origin;
	join->len = len;
	join->kind = part->item.kind;
	join_empty(join);
	join->buffer = buffer;
	/* the padding after the value */
	memset(join->buffer + FRONT_MAX + len, 0, -len & 7);
}

/* Take over what @part has and @join lacks. Returns whether it is whole. */
bool paxos_join_add(struct paxos_join *join, const struct paxos_part *part)
{
	u32 done, n, first = part->offset / PAXOS_PART_UNIT;

	/* A proposer that was reverted to a snapshot uses the origin again, for other bytes. */
	if (join->have[first / 64] >> first % 64 & 1 &&
	    memcmp(join->buffer + FRONT_MAX + part->offset, part->bytes,
		   part->len < PAXOS_PART_UNIT ? part->len : PAXOS_PART_UNIT))
		join_empty(join);
	for (done = 0; done < part->len; done += n) {
		const u32 at = part->offset + done;
		const u32 unit = at / PAXOS_PART_UNIT;
		u64 *word = &join->have[unit / 64];
		const u64 bit = 1ULL << unit % 64;

		n = part->len - done < PAXOS_PART_UNIT ? part->len - done :
							 PAXOS_PART_UNIT;
		if (*word & bit)
			continue;
		*word |= bit;
		join->missing--;
		memcpy(join->buffer + FRONT_MAX + at, part->bytes + done, n);
	}
	return !join->missing;
}

/*
 * paxos_join_whole - the message of @datagram, with the whole value
 *
 * @part: what paxos_part_decode() has made of @datagram. Returns a datagram of
 * *@len bytes in the buffer of @join, which may go to paxos_wire_decode().
 */
const void *paxos_join_whole(struct paxos_join *join, const void *datagram,
			     const struct paxos_part *part, size_t *len)
{
	u8 *start = join->buffer + FRONT_MAX - part->front;
	struct paxos_wire_header *header = (void *)start;

	memcpy(start, datagram, part->front);
	header->version = 1;
	header->count = cpu_to_le32(1);
	header->part = 0;
	*len = part->front + ((join->len + 7) & ~7U);
	return start;
}
