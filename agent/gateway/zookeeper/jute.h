/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_JUTE_H
#define _PAXOS_ZOOKEEPER_JUTE_H

/* Jute, ZooKeeper's serialization: big-endian integers, and bytes after their length. */

#include <endian.h>
#include "gateway/arena.h"
#include "gateway/buffer.h"

#define BYTES(literal) ((struct bytes){ (const uint8_t *)(literal), sizeof(literal) - 1 })

static inline bool bytes_equal(struct bytes a, struct bytes b)
{
	return a.length == b.length && (!a.length || !memcmp(a.at, b.at, a.length));
}

static inline bool bytes_begin(struct bytes bytes, struct bytes start)
{
	return bytes.length >= start.length &&
	       bytes_equal((struct bytes){ bytes.at, start.length }, start);
}

static inline struct bytes bytes_of(const struct buffer *buffer)
{
	return (struct bytes){ buffer_at(buffer), buffer->length };
}

/* Reads @rest. Once something was missing, @failed is set and all results are 0. */
struct jute {
	struct bytes rest;
	bool failed;
};

bool jute_bool(struct jute *in);
int32_t jute_int(struct jute *in);
int64_t jute_long(struct jute *in);
/* A null buffer has no address. */
struct bytes jute_buffer(struct jute *in);
/* A null string is an empty one. */
struct bytes jute_string(struct jute *in);
/* Of a vector whose elements have at least 4 bytes; 0 if it is null. */
uint32_t jute_count(struct jute *in);

static inline void jute_put_bool(struct buffer *out, bool value)
{
	buffer_add(out, &value, 1);
}

static inline void jute_put_int(struct buffer *out, int32_t value)
{
	const uint32_t wire = htobe32(value);

	buffer_add(out, &wire, sizeof(wire));
}

static inline void jute_put_long(struct buffer *out, int64_t value)
{
	const uint64_t wire = htobe64(value);

	buffer_add(out, &wire, sizeof(wire));
}

void jute_put_bytes(struct buffer *out, struct bytes bytes);
/* Fill in a length or count that was put at offset @at. */
void jute_set_int(struct buffer *out, size_t at, int32_t value);
/* Begin a frame with a ReplyHeader; @length more bytes must follow. */
void jute_put_reply(struct buffer *out, int32_t xid, int64_t zxid, int32_t error, size_t length);
/* The header of one result of a multi. After ZK_ERROR, it adds the result, too. */
void jute_put_step(struct buffer *out, int32_t opcode, int32_t error);
void jute_put_last_step(struct buffer *out);

#endif
