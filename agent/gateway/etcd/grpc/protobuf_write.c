// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "protobuf.h"

#define LEAST 4096
#define KEPT  (1 << 20)

__attribute__((cold, noinline))
static uint8_t *grow(struct tail *tail, size_t length)
{
	size_t size = tail->size ?: LEAST;
	uint8_t *bytes;

	while (size - tail->length < length)
		size *= 2;
	bytes = tail->failed ? NULL : malloc(size);
	if (!bytes) {
		tail->failed = true;
		return NULL;
	}
	if (tail->length)
		memcpy(bytes + size - tail->length, tail_at(tail),
		       tail->length);
	free(tail->bytes);
	tail->bytes = bytes;
	tail->size = size;
	return bytes;
}

/* Where @length bytes before the others go, or NULL. */
static uint8_t *before(struct tail *tail, size_t length)
{
	if (tail->size - tail->length < length && !grow(tail, length))
		return NULL;
	tail->length += length;
	return tail->bytes + tail->size - tail->length;
}

static void put_long_number(struct tail *tail, uint64_t number)
{
	const unsigned int bits = 64 - __builtin_clzll(number | 1);
	uint8_t *at = before(tail, (bits + 6) / 7);

	if (!at)
		return;
	for (; number > 0x7f; number >>= 7)
		*at++ = number | 0x80;
	*at = number;
}

/* Tags, and most lengths, have one byte. */
static inline void put_number(struct tail *tail, uint64_t number)
{
	if (number > 0x7f || tail->length == tail->size)
		put_long_number(tail, number);
	else
		tail->bytes[tail->size - ++tail->length] = number;
}

static inline void put_bytes(struct tail *tail, const struct bytes *bytes)
{
	uint8_t *at = bytes->length ? before(tail, bytes->length) : NULL;

	if (at)
		memcpy(at, bytes->at, bytes->length);
	put_number(tail, bytes->length);
}

static uint64_t number_at(enum field_kind kind, const void *at)
{
	switch (kind) {
	case KIND_BOOL:
		return *(const bool *)at;
	case KIND_UINT32:
		return *(const uint32_t *)at;
	case KIND_ENUM:
		return (int64_t)*(const int32_t *)at;
	default:
		return *(const uint64_t *)at;
	}
}

/* The value, or the message itself, without its tag. */
__attribute__((always_inline))
static inline void put_value(struct tail *tail, const struct field *field,
			     const void *at)
{
	const size_t length = tail->length;

	switch (field->kind) {
	case KIND_MESSAGE:
		protobuf_write(field->message, at, tail);
		put_number(tail, tail->length - length);
		break;
	case KIND_BYTES:
	case KIND_STRING:
		put_bytes(tail, at);
		break;
	default:
		put_number(tail, number_at(field->kind, at));
	}
}

/* Numbers are packed, as proto3 has it: one length for all. */
static void put_list(struct tail *tail, const struct field *field,
		     const struct list *list, bool has_length)
{
	const size_t size = item_size(field), length = tail->length;
	const uint8_t *items = list->items;
	size_t i;

	for (i = list->n; i--;) {
		put_value(tail, field, items + i * size);
		if (has_length)
			put_number(tail, field->number << 3 | 2);
	}
	if (!has_length) {
		put_number(tail, tail->length - length);
		put_number(tail, field->number << 3 | 2);
	}
}

void protobuf_write(const struct message *message, const void *from,
		    struct tail *tail)
{
	unsigned int i = message->n_fields;
	const struct field *field;
	const uint8_t *at;
	bool has_length;

	while (i--) {
		field = &message->fields[i];
		at = (const uint8_t *)from + field->offset;
		has_length = field->kind >= KIND_BYTES;
		if (field_empty(field, at))
			continue;
		if (field->repeated) {
			put_list(tail, field, (const void *)at, has_length);
		} else {
			if (field->kind == KIND_MESSAGE)
				at = *(const uint8_t *const *)at;
			put_value(tail, field, at);
			put_number(tail,
				   field->number << 3 | (has_length ? 2 : 0));
		}
	}
}

void tail_empty(struct tail *tail)
{
	if (tail->size > KEPT) {
		free(tail->bytes);
		tail->bytes = NULL;
		tail->size = 0;
	}
	tail->length = 0;
	tail->failed = false;
}
