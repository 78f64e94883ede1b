// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include "base64.h"
#include "common/utf8.h"
#include "json.h"

#define NUMBER_SIZE 24

void json_write_text(struct bytes text, struct buffer *out)
{
	const uint8_t *at = text.at, *const end = at + text.length, *plain = at;
	char escaped[8];
	size_t n;

	buffer_add(out, "\"", 1);
	while (at < end) {
		n = utf8_length(at, end - at);
		if (n && *at >= ' ' && *at != '"' && *at != '\\' &&
		    *at != 0x7f) {
			at += n;
			continue;
		}
		buffer_add(out, plain, at - plain);
		snprintf(escaped, sizeof(escaped), "\\u%04x", n ? *at : 0xfffd);
		buffer_text(out, escaped);
		plain = ++at;
	}
	buffer_add(out, plain, at - plain);
	buffer_add(out, "\"", 1);
}

static void write_bytes(const struct bytes *bytes, struct buffer *out)
{
	const size_t length = BASE64_SIZE(bytes->length);
	char *at = buffer_room(out, length + 2);

	if (!at)
		return;
	at[0] = '"';
	base64_write(at + 1, bytes->at, bytes->length);
	at[length + 1] = '"';
	buffer_added(out, length + 2);
}

static void write_enum(const struct field *field, int32_t value,
		       struct buffer *out)
{
	char number[NUMBER_SIZE];
	int32_t i;

	for (i = 0; i < value && field->names[i]; i++)
		;
	if (value >= 0 && field->names[i]) {
		buffer_add(out, "\"", 1);
		buffer_text(out, field->names[i]);
		buffer_add(out, "\"", 1);
		return;
	}
	snprintf(number, sizeof(number), "%" PRId32, value);
	buffer_text(out, number);
}

/* The value, or the message itself. */
static void write_value(const struct field *field, const void *at,
			struct buffer *out)
{
	char number[NUMBER_SIZE] = "";

	switch (field->kind) {
	case KIND_BOOL:
		buffer_text(out, *(const bool *)at ? "true" : "false");
		return;
	case KIND_INT32:
		snprintf(number, sizeof(number), "%" PRId32,
			 *(const int32_t *)at);
		break;
	case KIND_UINT32:
		snprintf(number, sizeof(number), "%" PRIu32,
			 *(const uint32_t *)at);
		break;
	case KIND_INT64:
		snprintf(number, sizeof(number), "\"%" PRId64 "\"",
			 *(const int64_t *)at);
		break;
	case KIND_UINT64:
		snprintf(number, sizeof(number), "\"%" PRIu64 "\"",
			 *(const uint64_t *)at);
		break;
	case KIND_ENUM:
		write_enum(field, *(const int32_t *)at, out);
		return;
	case KIND_BYTES:
		write_bytes(at, out);
		return;
	case KIND_STRING:
		json_write_text(*(const struct bytes *)at, out);
		return;
	case KIND_MESSAGE:
		json_write(field->message, at, out);
		return;
	}
	buffer_text(out, number);
}

static void write_list(const struct field *field, const struct list *list,
		       struct buffer *out)
{
	const size_t size = item_size(field);
	size_t i;

	for (i = 0; i < list->n; i++) {
		buffer_add(out, i ? "," : "[", 1);
		write_value(field, (const uint8_t *)list->items + i * size,
			    out);
	}
	buffer_add(out, "]", 1);
}

void json_write(const struct message *message, const void *from,
		struct buffer *out)
{
	const struct field *field;
	const char *before = "{\"";
	const void *at;
	unsigned int i;

	for (i = 0; i < message->n_fields; i++) {
		field = &message->fields[i];
		at = (const uint8_t *)from + field->offset;
		if (field_empty(field, at))
			continue;
		buffer_add(out, before, 2);
		before = ",\"";
		buffer_text(out, field->name);
		buffer_add(out, "\":", 2);
		if (field->repeated)
			write_list(field, at, out);
		else
			write_value(field, field->kind == KIND_MESSAGE ?
					   *(const void *const *)at : at, out);
	}
	buffer_text(out, before[0] == '{' ? "{}" : "}");
}
