// SPDX-License-Identifier: GPL-2.0
#include "explore.h"

/* Messages, facts and values: their numbers, and how they are printed. */

static struct pool notes;
static struct pool values;

/* The number of a value with its origin. */
u32 value_id(const struct paxos_item *item)
{
	u64 copy[32] = { 0 };
	struct paxos_value *value = (struct paxos_value *)copy;

	if (sizeof(*value) + item->len > sizeof(copy))
		errx(3, "a value has %u bytes", item->len);
	value->len = item->len;
	value->kind = item->kind;
	value->origin.incarnation = item->origin.incarnation;
	value->origin.seq = item->origin.seq;
	value->origin.member = item->origin.member;
	if (item->len)
		memcpy(value->bytes, item->bytes, item->len);
	return pool_id(&values, copy, sizeof(copy));
}

u32 value_of(const struct paxos_value *value)
{
	struct paxos_item item;

	if (!value)
		return 0;
	paxos_value_item(value, 0, 0, &item);
	return value_id(&item);
}

/* The bytes of @item are good until the next value_id(). */
void value_item(u32 id, struct paxos_item *item)
{
	u32 len;

	paxos_value_item(pool_at(&values, id, &len), 0, 0, item);
}

const struct note *note_at(u32 id)
{
	u32 len;

	return pool_at(&notes, id, &len);
}

/* The number of @note, with @len bytes that belong to it. */
u32 note_id(const struct note *note, const void *bytes, u32 len)
{
	u8 copy[4096] = { 0 };

	if (len > sizeof(copy) - sizeof(*note))
		errx(3, "a message has %u bytes", len);
	memcpy(copy, note, sizeof(*note));
	if (len)
		memcpy(copy + sizeof(*note), bytes, len);
	return pool_id(&notes, copy, (sizeof(*note) + len + 7) & ~7U);
}

/* The number of a message, as the network would carry it. */
u32 note_message(const struct paxos_message *message)
{
	struct note note = {
		.kind = message->type,
		.to = message->to,
		.from = message->from,
		.slot = message->commit,
		.epoch = message->epoch,
		.ballot = message->ballot,
	};
	u32 len = paxos_wire_size(message);
	u8 bytes[4096];

	if (message->type == PAXOS_ACCEPTED) {
		note.slot = message->ranges->first;
	} else if (message->count) {
		note.slot = message->items->slot;
		note.value = value_id(message->items);
	}
	if (len <= sizeof(bytes))
		paxos_wire_encode(message, 1, bytes);
	return note_id(&note, bytes, len);
}

void note_decode(u32 id, struct paxos_message *message)
{
	const struct note *note;
	u32 len;

	note = pool_at(&notes, id, &len);
	if (paxos_wire_decode(note + 1, len - sizeof(*note), message))
		errx(3, "a message of type %u cannot be decoded", note->kind);
}

void note_print(const char *before, u32 id)
{
	struct paxos_message message;

	if (!note_at(id)->to)
		return;
	note_decode(id, &message);
	printf("%s", before);
	message_print(stdout, &message);
	printf("\n");
}
