// SPDX-License-Identifier: GPL-2.0
/* yajl reports each token, which goes straight into the struct: no tree is built. */
#include <errno.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yajl/yajl_parse.h>
#include "common/utf8.h"
#include "json.h"

#define MEMORY (64 << 20)	/* that one message may take */
#define DEPTH  64
#define SKIP_DEPTH 2048	/* of unknown values: yajl has no limit of its own */
#define UNUSED __attribute__((unused))

enum token { IS_NULL, IS_FALSE, IS_TRUE, IS_NUMBER, IS_STRING, IS_OBJECT, IS_ARRAY };

/**
 * struct level - a message that is being read into @to
 * @field: whose value comes next; NULL: an unknown one
 * @in_list: the items of @field come next
 */
struct level {
	const struct message *message;
	uint8_t *to;
	const struct field *field;
	bool in_list;
};

/**
 * struct reader - of one message and those in it
 * @left: what may still be taken from @arena
 * @depth: how many of @levels are open
 * @skipped: how many objects and arrays are open in the value of an unknown field
 * @why: what is wrong
 */
static struct reader {
	struct arena *arena;
	size_t left;
	struct level levels[DEPTH + 1];
	unsigned int depth;
	size_t skipped;
	char why[256];
} reader;

__attribute__((format(printf, 1, 2)))
static bool fails(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(reader.why, sizeof(reader.why), format, args);
	va_end(args);
	return false;
}

static void *take(size_t size)
{
	void *memory = size > reader.left ? NULL : arena_take(reader.arena, size);

	if (memory)
		reader.left -= size;
	else
		fails("it takes too much memory");
	return memory;
}

/* Numbers of 64 bits without a sign are cast. */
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

static bool read_number(const struct field *field, void *at, const char *text)
{
	const bool sign = field->kind == KIND_INT64 ||
			  field->kind == KIND_INT32;
	int64_t number;

	if (!read_digits(text, sign, &number))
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

static bool read_enum(const struct field *field, int32_t *at, enum token token,
		      const char *text)
{
	int64_t number;

	if (token == IS_NUMBER && read_digits(text, true, &number) &&
	    number == (int32_t)number) {
		*at = number;
		return true;
	}
	for (*at = 0; field->names[*at]; ++*at)
		if (!strcmp(field->names[*at], text))
			return true;
	return fails("%s has no value \"%.64s\"", field->name,
		     token == IS_STRING ? text : "");
}

/*
 * Clients send either alphabet, with or without padding, with line breaks, and with
 * stray bits at the end. libsodium is strict, so it gets whole groups of one alphabet.
 * @text has room for 3 more bytes.
 */
static bool read_base64(struct bytes *bytes, uint8_t *to, char *text, size_t length)
{
	size_t i, n = 0, pads = 0;

	for (i = 0; i < length; i++) {
		if (text[i] == '\r' || text[i] == '\n')
			continue;
		if (text[i] == '=') {
			pads++;
			continue;
		}
		if (pads || text[i] & 0x80)
			return false;
		text[n++] = text[i] == '-' ? '+' : text[i] == '_' ? '/' : text[i];
	}
	memset(text + n, 'A', 3);
	*bytes = (struct bytes){ to, n * 3 / 4 };
	return n % 4 != 1 && (!pads || pads == -n % 4) &&
	       !sodium_base642bin(to, length + 1, text, n + -n % 4, NULL, NULL, NULL,
				  sodium_base64_VARIANT_ORIGINAL);
}

static bool read_scalar(const struct field *field, void *at, enum token token,
			const void *from, size_t length)
{
	char *text = take(length + 3);
	uint8_t *to;

	if (!text)
		return false;
	memcpy(text, from, length);
	switch (field->kind) {
	case KIND_BOOL:
		*(bool *)at = token == IS_TRUE;
		return token == IS_TRUE || token == IS_FALSE ||
		       fails("%s must be true or false", field->name);
	case KIND_ENUM:
		return read_enum(field, at, token, text);
	case KIND_STRING:
		*(struct bytes *)at = (struct bytes){ (uint8_t *)text, length };
		return token == IS_STRING || fails("%s must be a string", field->name);
	case KIND_BYTES:
		if (token != IS_STRING)
			return fails("%s must be a string", field->name);
		to = take(length + 1);
		return to && (read_base64(at, to, text, length) ||
			      fails("%s must be base64", field->name));
	default:
		return read_number(field, at, text);
	}
}

/* Returns the new item. The list is full whenever its length is a power of two. */
static void *append(struct list *list, size_t size)
{
	void *items;

	if (!(list->n & (list->n - 1))) {
		items = take((2 * list->n ?: 1) * size);
		if (!items)
			return NULL;
		if (list->n)
			memcpy(items, list->items, list->n * size);
		list->items = items;
	}
	return (uint8_t *)list->items + list->n++ * size;
}

static bool read_value(enum token token, const void *text, size_t length)
{
	struct level *level;
	const struct field *field;
	void *at;

	if (!reader.depth) {
		reader.depth = 1;
		return token == IS_OBJECT || fails("it must be an object");
	}
	level = &reader.levels[reader.depth - 1];
	field = level->field;
	/* Without a value, a field is absent, whatever it had before. */
	if (field && token == IS_NULL && !level->in_list) {
		memset(level->to + field->offset, 0,
		       field->repeated ? sizeof(struct list) :
		       field->kind == KIND_MESSAGE ? sizeof(void *) : item_size(field));
		return true;
	}
	if (!field) {
		reader.skipped += token >= IS_OBJECT;
		return reader.skipped <= SKIP_DEPTH || fails("it is nested too deep");
	}
	message_choose(level->message, level->to, field);
	at = level->to + field->offset;
	if (level->in_list) {
		at = append(at, item_size(field));
	} else if (field->repeated) {
		*(struct list *)at = (struct list){ 0 };
		level->in_list = true;
		return token == IS_ARRAY || fails("%s must be a list", field->name);
	} else if (field->kind == KIND_MESSAGE) {
		void **member = at;

		*member = take(field->message->size);
		at = *member;
	}
	if (!at)
		return false;
	if (field->kind != KIND_MESSAGE)
		return read_scalar(field, at, token, text, length);
	if (token != IS_OBJECT)
		return fails("%s must be an object", field->name);
	if (reader.depth > DEPTH)
		return fails("it is nested too deep");
	reader.levels[reader.depth++] = (struct level){ .message = field->message, .to = at };
	return true;
}

/* "range_end" may also be "rangeEnd". */
static bool is_called(const char *name, struct bytes key)
{
	size_t i;

	if (bytes_are(key, name))
		return true;
	for (i = 0; *name && i < key.length; name++, i++) {
		if (*name == '_' && name[1] >= 'a' && name[1] <= 'z') {
			if (key.at[i] != *++name - 'a' + 'A')
				return false;
		} else if (key.at[i] != *name) {
			return false;
		}
	}
	return !*name && i == key.length;
}

/* yajl lets overlong forms and lone surrogates pass. */
static bool is_text(const uint8_t *text, size_t length)
{
	return utf8_valid(text, length) || fails("a string is not UTF-8");
}

static int on_key(void *context UNUSED, const uint8_t *key, size_t length)
{
	struct level *level = &reader.levels[reader.depth - 1];
	const struct message *message = level->message;
	unsigned int i;

	level->field = NULL;
	for (i = 0; !reader.skipped && !level->field && i < message->n_fields; i++)
		if (is_called(message->fields[i].name, (struct bytes){ key, length }))
			level->field = &message->fields[i];
	return is_text(key, length);
}

static int on_end(void *context UNUSED)
{
	struct level *level = &reader.levels[reader.depth - 1];

	if (reader.skipped)
		reader.skipped--;
	else if (level->in_list)
		level->in_list = false;
	else
		reader.depth--;
	return true;
}

static int on_null(void *context UNUSED)
{
	return read_value(IS_NULL, "", 0);
}

static int on_bool(void *context UNUSED, int truth)
{
	return read_value(truth ? IS_TRUE : IS_FALSE, "", 0);
}

static int on_number(void *context UNUSED, const char *text, size_t length)
{
	return read_value(IS_NUMBER, text, length);
}

static int on_string(void *context UNUSED, const uint8_t *text, size_t length)
{
	return is_text(text, length) && read_value(IS_STRING, text, length);
}

static int on_object(void *context UNUSED)
{
	return read_value(IS_OBJECT, "", 0);
}

static int on_array(void *context UNUSED)
{
	return read_value(IS_ARRAY, "", 0);
}

/* The syntax is wrong after @length bytes of @text. */
static void explain(yajl_handle parser, const uint8_t *text, size_t length)
{
	char *why = (char *)yajl_get_error(parser, false, NULL, 0);
	unsigned int line = 1, column = 0;

	for (; length; length--, text++) {
		line += *text == '\n';
		column = *text == '\n' ? 0 : column + 1;
	}
	if (why)
		why[strcspn(why, "\n")] = '\0';
	fails("line %u, column %u: %s", line, column, why ?: "");
	yajl_free_error(parser, (uint8_t *)why);
}

const char *json_read(const struct message *message, void *to,
		      struct bytes text, size_t *used, struct arena *arena)
{
	static const yajl_callbacks callbacks = {
		.yajl_null = on_null, .yajl_boolean = on_bool,
		.yajl_number = on_number, .yajl_string = on_string,
		.yajl_start_map = on_object, .yajl_map_key = on_key, .yajl_end_map = on_end,
		.yajl_start_array = on_array, .yajl_end_array = on_end,
	};
	yajl_handle parser;
	yajl_status status;
	size_t length = 0;

	while (length < text.length && memchr(" \t\r\n", text.at[length], 4))
		length++;
	*used = 0;
	if (length == text.length)
		return NULL;
	reader = (struct reader){
		.arena = arena,
		.left = MEMORY,
		.levels = { { .message = message, .to = to } },
	};
	parser = yajl_alloc(&callbacks, NULL, NULL);
	yajl_config(parser, yajl_allow_trailing_garbage, true);
	status = yajl_parse(parser, text.at, text.length);
	length = yajl_get_bytes_consumed(parser);
	if (status == yajl_status_ok)
		status = yajl_complete_parse(parser);
	if (status == yajl_status_ok)
		*used = length;
	else if (!reader.why[0])
		explain(parser, text.at, length);
	yajl_free(parser);
	return reader.why[0] ? reader.why : NULL;
}
