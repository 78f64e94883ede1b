// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "protobuf.h"

#define TYPE_BYTES	2	/* etcd's other fields are varints */

void message_add(struct message *message, const void *bytes, size_t length)
{
	if (length > MESSAGE_ROOM - message->length)
		fail("a request has over %d bytes", MESSAGE_ROOM);
	memcpy(message->bytes + message->length, bytes, length);
	message->length += length;
}

static void add_head(struct message *message, uint8_t first, uint64_t number)
{
	uint8_t head[11] = { first };
	size_t n = 1;

	for (; number > 0x7f; number >>= 7)
		head[n++] = number | 0x80;
	head[n++] = number;
	message_add(message, head, n);
}

void protobuf_add_number(struct message *message, uint8_t tag, uint64_t number)
{
	add_head(message, tag << 3, number);
}

void protobuf_add_bytes(struct message *message, uint8_t tag, const void *bytes,
			size_t length)
{
	add_head(message, tag << 3 | TYPE_BYTES, length);
	message_add(message, bytes, length);
}

static uint64_t take_varint(struct bytes *rest)
{
	uint64_t number = 0;
	unsigned int shift;

	for (shift = 0; rest->length && shift < 64; shift += 7) {
		number |= (uint64_t)(*rest->at & 0x7f) << shift;
		rest->length--;
		if (*rest->at++ < 0x80)
			return number;
	}
	fail("a response is malformed");
}

bool protobuf_next(struct bytes *rest, uint8_t tag, struct field *field)
{
	uint64_t head;

	while (rest->length) {
		head = take_varint(rest);
		field->number = take_varint(rest);
		field->bytes.at = rest->at;
		field->bytes.length = (head & 7) == TYPE_BYTES ? field->number : 0;
		if (field->bytes.length > rest->length)
			fail("a response is malformed");
		rest->at += field->bytes.length;
		rest->length -= field->bytes.length;
		if (head >> 3 == tag)
			return true;
	}
	return false;
}

struct field protobuf_get(struct bytes message, uint8_t tag)
{
	struct field field;

	return protobuf_next(&message, tag, &field) ? field : (struct field){ 0 };
}
