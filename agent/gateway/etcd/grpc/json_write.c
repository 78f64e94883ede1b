// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include "json.h"

static __thread struct buffer *target;

void json_into(struct buffer *out)
{
	target = out;
}

void json_output(const void *bytes, size_t length)
{
	buffer_add(target, bytes, length);
}

static void write_enum(const char *name, const struct field *field, int32_t value)
{
	int32_t i;

	for (i = 0; i < value && field->names[i]; i++)
		;
	if (value >= 0 && field->names[i])
		json_put_string(name, field->names[i]);
	else
		json_signed(name, value);
}

/* @at: of the value, or of the message itself. */
static void write_value(const char *name, const struct field *field, const void *at)
{
	const struct bytes *bytes = at;
	char text[24];

	switch (field->kind) {
	case KIND_BOOL:
		json_bool(name, *(const bool *)at);
		break;
	case KIND_UINT32:
		json_number(name, *(const uint32_t *)at);
		break;
	case KIND_INT64:
		json_text(name, text, sprintf(text, "%" PRId64, *(const int64_t *)at));
		break;
	case KIND_UINT64:
		json_text(name, text, sprintf(text, "%" PRIu64, *(const uint64_t *)at));
		break;
	case KIND_ENUM:
		write_enum(name, field, *(const int32_t *)at);
		break;
	case KIND_BYTES:
		if (!json_base64(name, bytes->at, bytes->length))
			target->failed = true;
		break;
	case KIND_STRING:
		json_text(name, bytes->at, bytes->length);
		break;
	case KIND_MESSAGE:
		json_message(name, field->message, at);
		break;
	}
}

static void write_list(const struct field *field, const struct list *list)
{
	const size_t size = item_size(field);
	size_t i;

	json_put_array(field->name);
	for (i = 0; i < list->n; i++)
		write_value(NULL, field, (const uint8_t *)list->items + i * size);
	json_end();
}

void json_message(const char *name, const struct message *message, const void *from)
{
	const struct field *field;
	const void *at;
	unsigned int i;

	json_put_object(name);
	for (i = 0; i < message->n_fields; i++) {
		field = &message->fields[i];
		at = (const uint8_t *)from + field->offset;
		if (field_empty(field, at))
			continue;
		if (field->repeated)
			write_list(field, at);
		else
			write_value(field->name, field, field->kind == KIND_MESSAGE ?
						  *(const void *const *)at : at);
	}
	json_end();
}

void json_chomp(void)
{
	if (!target->failed)
		target->length--;
}

void json_write(const struct message *message, const void *from, struct buffer *out)
{
	json_into(out);
	json_message(NULL, message, from);
	json_chomp();
}
