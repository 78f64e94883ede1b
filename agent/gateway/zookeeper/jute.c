// SPDX-License-Identifier: GPL-2.0
#include "jute.h"
#include "protocol.h"

static const uint8_t *jute_take(struct jute *in, size_t length)
{
	const uint8_t *at = in->rest.at;

	if (in->failed || length > in->rest.length) {
		in->failed = true;
		return NULL;
	}
	in->rest.at += length;
	in->rest.length -= length;
	return at;
}

bool jute_bool(struct jute *in)
{
	const uint8_t *at = jute_take(in, 1);

	return at && *at;
}

int32_t jute_int(struct jute *in)
{
	uint32_t wire = 0;
	const uint8_t *at = jute_take(in, sizeof(wire));

	if (at)
		memcpy(&wire, at, sizeof(wire));
	return be32toh(wire);
}

int64_t jute_long(struct jute *in)
{
	uint64_t wire = 0;
	const uint8_t *at = jute_take(in, sizeof(wire));

	if (at)
		memcpy(&wire, at, sizeof(wire));
	return be64toh(wire);
}

struct bytes jute_buffer(struct jute *in)
{
	const int32_t length = jute_int(in);
	const uint8_t *at = length == -1 ? NULL : jute_take(in, (uint32_t)length);

	return (struct bytes){ at, at ? length : 0 };
}

struct bytes jute_string(struct jute *in)
{
	const struct bytes bytes = jute_buffer(in);

	return bytes.at ? bytes : BYTES("");
}

uint32_t jute_count(struct jute *in)
{
	const int32_t count = jute_int(in);

	if (count == -1)
		return 0;
	if ((uint32_t)count > in->rest.length / 4)
		in->failed = true;
	return in->failed ? 0 : count;
}

void jute_put_bytes(struct buffer *out, struct bytes bytes)
{
	jute_put_int(out, bytes.at ? (int32_t)bytes.length : -1);
	buffer_add(out, bytes.at, bytes.length);
}

void jute_set_int(struct buffer *out, size_t at, int32_t value)
{
	const uint32_t wire = htobe32(value);

	if (!out->failed)
		memcpy(out->bytes + out->from + at, &wire, sizeof(wire));
}

void jute_put_reply(struct buffer *out, int32_t xid, int64_t zxid, int32_t error, size_t length)
{
	const struct {
		uint32_t length, xid;
		uint64_t zxid;
		uint32_t error;
	} __attribute__((packed)) wire = {
		htobe32(sizeof(wire) - sizeof(wire.length) + length),
		htobe32(xid), htobe64(zxid), htobe32(error),
	};

	buffer_add(out, &wire, sizeof(wire));
}

void jute_put_step(struct buffer *out, int32_t opcode, int32_t error)
{
	jute_put_int(out, opcode);
	jute_put_bool(out, false);
	jute_put_int(out, error);
	if (opcode == ZK_ERROR)
		jute_put_int(out, error);
}

void jute_put_last_step(struct buffer *out)
{
	jute_put_int(out, -1);
	jute_put_bool(out, true);
	jute_put_int(out, -1);
}
