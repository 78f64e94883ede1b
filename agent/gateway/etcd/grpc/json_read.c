// SPDX-License-Identifier: GPL-2.0
/* Each token goes straight into the struct: no tree is built. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "json.h"
#include "json_lex.h"

#define MEMORY (64 << 20)	/* that one message may take */
#define DEPTH  64
#define SKIP_DEPTH 2048	/* of unknown values */

/**
 * struct reader - of one message and those in it
 * @left: what may still be taken from @arena
 */
static struct reader {
	struct lexer lexer;
	struct arena *arena;
	size_t left;
} reader;

#define fails(...) lex_fails(&reader.lexer, __VA_ARGS__)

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
	int64_t number;

	if (!read_digits(text, field->kind == KIND_INT64, &number))
		return fails("%s must be a number", field->name);
	if (field->kind == KIND_INT64 || field->kind == KIND_UINT64) {
		*(int64_t *)at = number;
		return true;
	}
	if (number != (uint32_t)number)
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

/* The value of each character plus 1, in both alphabets. */
static const uint8_t *base64_values(void)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	static uint8_t values[256] = { ['-'] = 63, ['_'] = 64 };
	unsigned int i;

	for (i = 0; !values['/']; i++)
		values[(uint8_t)letters[i]] = i + 1;
	return values;
}

/*
 * Clients send either alphabet, with or without padding, with line breaks, and with stray bits
 * at the end. Libraries are stricter, and libsodium's would hold up the loop for a large value.
 */
static bool read_base64(struct bytes *bytes, uint8_t *to, const char *text, size_t length)
{
	const uint8_t *const values = base64_values(), *at = (const uint8_t *)text;
	const uint8_t *const end = at + length;
	unsigned int n = 0, pads = 0;
	uint32_t bits = 0;

	/* Whole groups first, which is several times as fast. */
	for (bytes->at = to; end - at >= 4; at += 4) {
		bits = (values[at[0]] - 1U) << 18 | (values[at[1]] - 1U) << 12 |
		       (values[at[2]] - 1U) << 6 | (values[at[3]] - 1U);
		if (bits >> 24)
			break;
		*to++ = bits >> 16;
		*to++ = bits >> 8;
		*to++ = bits;
	}
	for (; at < end; at++) {
		if (values[*at]) {
			bits = bits << 6 | (values[*at] - 1);
			if (n)
				*to++ = bits >> (6 - 2 * n);
			n = (n + 1) % 4;
		} else if (*at != '\r' && *at != '\n') {
			break;
		}
	}
	for (; at < end && (*at == '=' || *at == '\r' || *at == '\n'); at++)
		pads += *at == '=';
	bytes->length = to - bytes->at;
	return at == end && n != 1 && (!pads || pads == -n % 4);
}

static bool read_scalar(const struct field *field, void *at, enum token token)
{
	const size_t length = reader.lexer.value.length;
	char *text = take(length + 1);
	uint8_t *to;

	if (!text)
		return false;
	memcpy(text, reader.lexer.value.at, length);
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

static const struct field *find_field(const struct message *message, struct bytes key)
{
	unsigned int i;

	for (i = 0; i < message->n_fields; i++)
		if (is_called(message->fields[i].name, key))
			return &message->fields[i];
	return NULL;
}

/* Here and below, @token has just been scanned, and begins the value. */
static bool skip(enum token token, unsigned int depth)
{
	bool first;

	if (token != IS_OBJECT && token != IS_ARRAY)
		return token != IS_WRONG;
	if (depth == SKIP_DEPTH)
		return fails("it is nested too deep");
	for (first = true; lex_next(&reader.lexer, token, first); first = false)
		if (!skip(lex_value(&reader.lexer), depth + 1))
			return false;
	return !lex_failed(&reader.lexer);
}

static bool read_message(const struct message *message, uint8_t *to, unsigned int depth);

static bool read_item(const struct field *field, void *at, enum token token, unsigned int depth)
{
	if (!at || token == IS_WRONG)
		return false;
	if (field->kind != KIND_MESSAGE)
		return read_scalar(field, at, token);
	if (token != IS_OBJECT)
		return fails("%s must be an object", field->name);
	if (depth == DEPTH)
		return fails("it is nested too deep");
	return read_message(field->message, at, depth + 1);
}

static bool read_field(const struct field *field, void *at, enum token token, unsigned int depth)
{
	bool first;

	if (!field->repeated) {
		if (field->kind == KIND_MESSAGE) {
			void **member = at;

			*member = take(field->message->size);
			at = *member;
		}
		return read_item(field, at, token, depth);
	}
	if (token != IS_ARRAY)
		return fails("%s must be a list", field->name);
	*(struct list *)at = (struct list){ 0 };
	for (first = true; lex_next(&reader.lexer, IS_ARRAY, first); first = false)
		if (!read_item(field, append(at, item_size(field)), lex_value(&reader.lexer),
			       depth))
			return false;
	return !lex_failed(&reader.lexer);
}

static bool read_member(const struct message *message, uint8_t *to, unsigned int depth)
{
	const struct field *field = find_field(message, reader.lexer.value);
	const enum token token = lex_value(&reader.lexer);

	if (!field)
		return skip(token, 0);
	/* Without a value, a field is absent, whatever it had before. */
	if (token == IS_NULL) {
		memset(to + field->offset, 0,
		       field->repeated ? sizeof(struct list) :
		       field->kind == KIND_MESSAGE ? sizeof(void *) : item_size(field));
		return true;
	}
	message_choose(message, to, field);
	return read_field(field, to + field->offset, token, depth);
}

static bool read_message(const struct message *message, uint8_t *to, unsigned int depth)
{
	bool first;

	for (first = true; lex_next(&reader.lexer, IS_OBJECT, first); first = false)
		if (!read_member(message, to, depth))
			return false;
	return !lex_failed(&reader.lexer);
}

const char *json_read(const struct message *message, void *to,
		      struct bytes text, size_t *used, struct arena *arena)
{
	size_t length = 0;

	while (length < text.length && memchr(" \t\r\n", text.at[length], 4))
		length++;
	*used = 0;
	if (length == text.length)
		return NULL;
	reader = (struct reader){ .lexer.text = text, .arena = arena, .left = MEMORY };
	if (lex_value(&reader.lexer) != IS_OBJECT)
		fails("it must be an object");
	else if (read_message(message, to, 0))
		*used = reader.lexer.used;
	lex_end(&reader.lexer);
	return lex_failed(&reader.lexer) ? reader.lexer.why : NULL;
}
