/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_PROTOBUF_H
#define _BENCH_PROTOBUF_H

#include "../bench.h"

#define MESSAGE_ROOM	16000	/* less than a frame of HTTP/2, and a record of TLS */

struct message {
	size_t length;
	uint8_t bytes[MESSAGE_ROOM];
};

struct bytes {
	const uint8_t *at;
	size_t length;
};

/* A field that was read: a @number, or @bytes. */
struct field {
	uint64_t number;
	struct bytes bytes;
};

void message_add(struct message *message, const void *bytes, size_t length);
void protobuf_add_number(struct message *message, uint8_t tag, uint64_t number);
void protobuf_add_bytes(struct message *message, uint8_t tag, const void *bytes,
			size_t length);
/* Skip to the next field with this @tag, and take it from @rest. False: there is none. */
bool protobuf_next(struct bytes *rest, uint8_t tag, struct field *field);
/* The first such field; all 0 if there is none. */
struct field protobuf_get(struct bytes message, uint8_t tag);

#endif
