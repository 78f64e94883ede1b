// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base64.h"
#include "json.h"

#define MEMORY (64 << 20)	/* of what jansson makes of one message */
#define DEPTH  64

/**
 * struct reader - of one message and those in it
 * @left: what may still be taken from @arena
 * @why: what is wrong
 */
static struct reader {
	struct arena *arena;
	size_t left;
	char why[256];
} reader;

static void *take(size_t size)
{
	if (size > reader.left)
		return NULL;
	reader.left -= size;
	return arena_take(reader.arena, size);
}

/* It goes with the arena. */
static void forget(void *memory)
{
	(void)memory;
}

__attribute__((format(printf, 1, 2)))
static bool fails(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(reader.why, sizeof(reader.why), format, args);
	va_end(args);
	return false;
}

/* @text is a number from @min to @max; those of 64 bits without a sign are cast. */
static bool read_digits(const char *text, bool sign, int64_t *number)
{
	char *end;

	errno = 0;
	if (sign)
		*number = strtoll(text, &end, 10);
	else
		*number = strtoull(text, &end, 10);
	return !errno && !*end && end > text &&
	       text[strspn(text, "-0123456789")] == '\0' &&
	       (sign || text[0] != '-');
}

static bool read_number(const struct field *field, void *at, json_t *value)
{
	const bool sign = field->kind == KIND_INT64 ||
			  field->kind == KIND_INT32;
	int64_t number = json_integer_value(value);

	if (json_is_string(value) ?
	    !read_digits(json_string_value(value), sign, &number) :
	    !json_is_integer(value) || (!sign && number < 0))
		return fails("%s must be a number", field->name);
	if (field->kind == KIND_INT64 || field->kind == KIND_UINT64) {
		*(int64_t *)at = number;
		return true;
	}
	if (sign ? number != (int32_t)number : number != (uint32_t)number)
		return fails("%s is out of range", field->name);
	*(uint32_t *)at = number;
	return true;
}

static bool read_enum(const struct field *field, void *at, json_t *value)
{
	const char *text = json_string_value(value);
	int32_t i;

	if (json_is_integer(value) &&
	    json_integer_value(value) == (int32_t)json_integer_value(value)) {
		*(int32_t *)at = json_integer_value(value);
		return true;
	}
	for (i = 0; text && field->names[i]; i++)
		if (!strcmp(field->names[i], text)) {
			*(int32_t *)at = i;
			return true;
		}
	return fails("%s has no value \"%.64s\"", field->name, text ?: "");
}

static bool read_bytes(const struct field *field, struct bytes *bytes,
		       json_t *value)
{
	const size_t length = json_string_length(value);
	uint8_t *at;

	if (!json_is_string(value))
		return fails("%s must be a string", field->name);
	if (field->kind == KIND_STRING) {
		bytes->at = (const uint8_t *)json_string_value(value);
		bytes->length = length;
		return true;
	}
	at = take(length);
	if (!at)
		return fails("it takes too much memory");
	bytes->at = at;
	return base64_read(at, &bytes->length, json_string_value(value),
			   length) ||
	       fails("%s must be base64", field->name);
}

static bool read_message(const struct message *message, void *to,
			 json_t *object, unsigned int depth);

/* @at: of the value, or of the message itself. */
static bool read_value(const struct field *field, void *at, json_t *value,
		       unsigned int depth)
{
	switch (field->kind) {
	case KIND_BOOL:
		*(bool *)at = json_is_true(value);
		return json_is_boolean(value) ||
		       fails("%s must be true or false", field->name);
	case KIND_ENUM:
		return read_enum(field, at, value);
	case KIND_BYTES:
	case KIND_STRING:
		return read_bytes(field, at, value);
	case KIND_MESSAGE:
		return json_is_object(value) ?
			       read_message(field->message, at, value,
					    depth + 1) :
			       fails("%s must be an object", field->name);
	default:
		return read_number(field, at, value);
	}
}

static bool read_list(const struct field *field, struct list *list,
		      json_t *value, unsigned int depth)
{
	const size_t n = json_array_size(value), size = item_size(field);
	uint8_t *items;
	size_t i;

	if (!json_is_array(value))
		return fails("%s must be a list", field->name);
	items = take(n * size);
	if (!items)
		return fails("it takes too much memory");
	list->items = items;
	list->n = n;
	for (i = 0; i < n; i++)
		if (!read_value(field, items + i * size,
				json_array_get(value, i), depth))
			return false;
	return true;
}

static bool read_field(const struct field *field, void *at, json_t *value,
		       unsigned int depth)
{
	void **message = at;

	if (field->repeated)
		return read_list(field, at, value, depth);
	if (field->kind != KIND_MESSAGE)
		return read_value(field, at, value, depth);
	*message = take(field->message->size);
	return *message ? read_value(field, *message, value, depth) :
			  fails("it takes too much memory");
}

/* "range_end" may also be "rangeEnd". */
static bool is_called(const char *name, const char *text)
{
	const char *camel = text, *at = name;

	if (!strcmp(name, text))
		return true;
	for (; *at; at++, camel++) {
		if (*at == '_' && at[1] >= 'a' && at[1] <= 'z') {
			if (*camel != *++at - 'a' + 'A')
				return false;
		} else if (*at != *camel) {
			return false;
		}
	}
	return !*camel;
}

static bool read_message(const struct message *message, void *to,
			 json_t *object, unsigned int depth)
{
	const struct field *field;
	const char *name;
	json_t *value;
	unsigned int i;

	if (depth > DEPTH)
		return fails("it is nested too deep");
	json_object_foreach(object, name, value) {
		for (i = 0; i < message->n_fields; i++)
			if (is_called(message->fields[i].name, name))
				break;
		/* Without a value, a field is absent. */
		if (i == message->n_fields || json_is_null(value))
			continue;
		field = &message->fields[i];
		message_choose(message, to, field);
		if (!read_field(field, (uint8_t *)to + field->offset, value,
				depth))
			return false;
	}
	return true;
}

const char *json_read(const struct message *message, void *to,
		      struct bytes text, size_t *used, struct arena *arena)
{
	json_error_t error;
	json_t *object;
	size_t blank;

	for (blank = 0; blank < text.length &&
			strchr(" \t\r\n", text.at[blank]) && text.at[blank];
	     blank++)
		;
	*used = 0;
	if (blank == text.length)
		return NULL;
	reader.arena = arena;
	reader.left = MEMORY;
	reader.why[0] = '\0';
	json_set_alloc_funcs(take, forget);
	object = json_loadb((const char *)text.at, text.length,
			    JSON_DISABLE_EOF_CHECK | JSON_ALLOW_NUL, &error);
	if (!object)
		fails("line %d, column %d: %s", error.line, error.column,
		      error.text);
	else if (!json_is_object(object))
		fails("it must be an object");
	else if (read_message(message, to, object, 0))
		*used = error.position;
	json_set_alloc_funcs(malloc, free);
	return reader.why[0] ? reader.why : NULL;
}
