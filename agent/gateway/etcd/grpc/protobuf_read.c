// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "base/utf8.h"
#include "protobuf.h"

enum wire {
	WIRE_NUMBER = 0,
	WIRE_64 = 1,
	WIRE_BYTES = 2,
	WIRE_32 = 5,
};

/**
 * struct reader - of one message and those in it
 * @left: what may still be taken from @arena
 * @why: what is wrong
 */
struct reader {
	struct arena *arena;
	size_t left;
	const char *why;
};

/* A field as it stands there: @number or @bytes, by @wire. */
struct part {
	unsigned int field;
	unsigned int wire;
	uint64_t number;
	struct bytes bytes;
};

static bool fails(struct reader *reader, const char *why)
{
	reader->why = why;
	return false;
}

static void *take(struct reader *reader, size_t size)
{
	void *at = NULL;

	if (size <= reader->left) {
		reader->left -= size;
		at = arena_take(reader->arena, size);
	}
	if (!at)
		reader->why = "it takes too much memory";
	return at;
}

static bool get_number(struct bytes *from, uint64_t *number)
{
	unsigned int shift;
	uint8_t byte;

	*number = 0;
	for (shift = 0; shift < 64 && from->length; shift += 7) {
		byte = *from->at++;
		from->length--;
		*number |= (uint64_t)(byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

static bool get_bytes(struct bytes *from, size_t length, struct bytes *bytes)
{
	if (length > from->length)
		return false;
	bytes->at = from->at;
	bytes->length = length;
	from->at += length;
	from->length -= length;
	return true;
}

static bool get_part(struct bytes *from, struct part *part)
{
	uint64_t tag;

	if (!get_number(from, &tag) || tag >> 3 == 0 || tag >> 32)
		return false;
	part->field = tag >> 3;
	part->wire = tag & 7;
	switch (part->wire) {
	case WIRE_NUMBER:
		return get_number(from, &part->number);
	case WIRE_64:
		return get_bytes(from, 8, &part->bytes);
	case WIRE_BYTES:
		return get_number(from, &part->number) &&
		       get_bytes(from, part->number, &part->bytes);
	case WIRE_32:
		return get_bytes(from, 4, &part->bytes);
	}
	return false;
}

static void set_number(enum field_kind kind, void *at, uint64_t number)
{
	switch (kind) {
	case KIND_BOOL:
		*(bool *)at = number;
		break;
	case KIND_ENUM:
	case KIND_UINT32:
		*(uint32_t *)at = number;
		break;
	default:
		*(uint64_t *)at = number;
	}
}

static bool read_message(struct reader *reader, const struct message *message,
			 void *to, struct bytes bytes, unsigned int depth);

/* @at: of the value, or of the message itself. */
static bool read_value(struct reader *reader, const struct field *field,
		       void *at, const struct part *part, unsigned int depth)
{
	if (part->wire != (field->kind < KIND_BYTES ? WIRE_NUMBER : WIRE_BYTES))
		return fails(reader, "a field has the wrong type");
	if (field->kind < KIND_BYTES) {
		set_number(field->kind, at, part->number);
		return true;
	}
	if (field->kind == KIND_MESSAGE)
		return read_message(reader, field->message, at, part->bytes,
				    depth + 1);
	if (field->kind == KIND_STRING &&
	    !utf8_valid(part->bytes.at, part->bytes.length))
		return fails(reader, "a string field contains invalid UTF-8");
	*(struct bytes *)at = part->bytes;
	return true;
}

/* How many numbers there are: each ends with a byte below 0x80. */
static size_t count_packed(struct bytes bytes)
{
	size_t i, n = 0;

	for (i = 0; i < bytes.length; i++)
		n += bytes.at[i] < 0x80;
	return n;
}

static bool is_packed(const struct field *field, const struct part *part)
{
	return field->kind < KIND_BYTES && part->wire == WIRE_BYTES;
}

/* Room for the items in @part, and for those of the same field in @rest. */
static bool make_list(struct reader *reader, const struct field *field,
		      struct list *list, const struct part *part,
		      struct bytes rest)
{
	const size_t size = item_size(field);
	struct part next = *part;
	size_t n = list->n;
	void *items;

	do {
		if (next.field == field->number)
			n += is_packed(field, &next) ?
				     count_packed(next.bytes) :
				     1;
	} while (rest.length && get_part(&rest, &next));
	items = take(reader, n * size);
	if (!items)
		return false;
	if (list->n)
		memcpy(items, list->items, list->n * size);
	list->items = items;
	return true;
}

static bool read_items(struct reader *reader, const struct field *field,
		       struct list *list, struct part *part, unsigned int depth)
{
	const size_t size = item_size(field);
	struct bytes packed = part->bytes;
	uint8_t *items = list->items;

	if (!is_packed(field, part))
		return read_value(reader, field, items + list->n++ * size, part,
				  depth);
	while (packed.length) {
		if (!get_number(&packed, &part->number))
			return fails(reader, "it ends in the middle of a number");
		set_number(field->kind, items + list->n++ * size, part->number);
	}
	return true;
}

/* If a message comes twice, the second adds to the first. */
static bool read_one(struct reader *reader, const struct field *field, void *at,
		     const struct part *part, unsigned int depth)
{
	void **message = at;

	if (field->kind != KIND_MESSAGE)
		return read_value(reader, field, at, part, depth);
	if (!*message)
		*message = take(reader, field->message->size);
	return *message && read_value(reader, field, *message, part, depth);
}

/* They mostly come in the order of the table. */
static const struct field *find(const struct message *message,
				unsigned int number, unsigned int *next)
{
	unsigned int i;

	for (i = 0; i < message->n_fields; i++, ++*next) {
		if (*next >= message->n_fields)
			*next = 0;
		if (message->fields[*next].number == number)
			return &message->fields[*next];
	}
	return NULL;
}

static bool read_message(struct reader *reader, const struct message *message,
			 void *to, struct bytes bytes, unsigned int depth)
{
	const struct field *field;
	uint64_t lists = 0;	/* that have room for all their items */
	unsigned int next = 0;
	struct part part = { 0 };
	uint8_t *at;

	if (depth > REQUEST_DEPTH)
		return fails(reader, "it is nested too deep");
	while (bytes.length) {
		if (!get_part(&bytes, &part))
			return fails(reader,
				     "it ends in the middle of a field, or is not protobuf");
		field = find(message, part.field, &next);
		if (!field)
			continue;
		at = (uint8_t *)to + field->offset;
		if (field->repeated && !(lists & 1ULL << next) &&
		    !make_list(reader, field, (struct list *)at, &part, bytes))
			return false;
		lists |= 1ULL << next;
		message_choose(message, to, field);
		if (!(field->repeated ?
			      read_items(reader, field, (struct list *)at,
					 &part, depth) :
			      read_one(reader, field, at, &part, depth)))
			return false;
	}
	return true;
}

const char *protobuf_read(const struct message *message, void *to,
			  struct bytes bytes, struct arena *arena)
{
	struct reader reader = { .arena = arena, .left = REQUEST_MEMORY };

	read_message(&reader, message, to, bytes, 0);
	return reader.why;
}
