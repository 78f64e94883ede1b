// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "common/utf8.h"
#include "json_scan.h"

bool scan_fails(struct scan *scan, const char *format, ...)
{
	va_list args;

	if (scan_failed(scan))
		return false;
	va_start(args, format);
	vsnprintf(scan->why, sizeof(scan->why), format, args);
	va_end(args);
	return false;
}

static bool expected(struct scan *scan, const char *what)
{
	unsigned int line = 1, column = 1;
	size_t i;

	for (i = 0; i < scan->used; i++) {
		line += scan->text.at[i] == '\n';
		column = scan->text.at[i] == '\n' ? 1 : column + 1;
	}
	return scan_fails(scan, "line %u, column %u: expected %s", line, column, what);
}

/* Returns 0 at the end. That byte is valid nowhere. */
static uint8_t peek(const struct scan *scan)
{
	return scan->used < scan->text.length ? scan->text.at[scan->used] : 0;
}

static bool take(struct scan *scan, uint8_t byte)
{
	if (peek(scan) != byte)
		return false;
	scan->used++;
	return true;
}

static bool take_word(struct scan *scan, const char *word)
{
	const size_t length = strlen(word);

	if (scan->text.length - scan->used < length ||
	    memcmp(scan->text.at + scan->used, word, length))
		return false;
	scan->used += length;
	return true;
}

static void skip_space(struct scan *scan)
{
	while (peek(scan) == ' ' || (peek(scan) >= '\t' && peek(scan) <= '\r'))
		scan->used++;
}

static bool take_digits(struct scan *scan)
{
	if (!isdigit(peek(scan)))
		return expected(scan, "a digit");
	while (isdigit(peek(scan)))
		scan->used++;
	return true;
}

static bool take_number(struct scan *scan)
{
	const size_t from = scan->used;

	take(scan, '-');
	if (!take(scan, '0') && !take_digits(scan))
		return false;
	if (take(scan, '.') && !take_digits(scan))
		return false;
	if (take(scan, 'e') || take(scan, 'E')) {
		if (!take(scan, '+'))
			take(scan, '-');
		if (!take_digits(scan))
			return false;
	}
	scan->value = (struct bytes){ scan->text.at + from, scan->used - from };
	return true;
}

static bool take_hex(struct scan *scan, uint32_t *unit)
{
	unsigned int i;

	*unit = 0;
	for (i = 0; i < 4; i++, scan->used++) {
		const uint8_t digit = peek(scan);

		if (!isxdigit(digit))
			return expected(scan, "a hexadecimal digit");
		*unit = *unit << 4 | (isdigit(digit) ? digit - '0' : tolower(digit) - 'a' + 10);
	}
	return true;
}

static void add_utf8(struct buffer *out, uint32_t code)
{
	static const uint8_t lead[] = { 0, 0xc0, 0xe0, 0xf0 };
	const unsigned int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
	uint8_t bytes[4];
	unsigned int i;

	for (i = more; i; i--, code >>= 6)
		bytes[i] = 0x80 | (code & 0x3f);
	bytes[0] = lead[more] | code;
	buffer_add(out, bytes, more + 1);
}

/* What follows a backslash. */
static bool take_escape(struct scan *scan)
{
	static const char letters[] = "\"\\/bfnrt", meanings[] = "\"\\/\b\f\n\r\t";
	const char *found = memchr(letters, peek(scan), strlen(letters));
	uint32_t code, low;

	if (found) {
		scan->used++;
		buffer_add(&scan->decoded, &meanings[found - letters], 1);
		return true;
	}
	if (!take(scan, 'u'))
		return expected(scan, "an escape sequence");
	if (!take_hex(scan, &code))
		return false;
	/* Stored names and passwords depend on how a broken surrogate pair is read. */
	if (code >= 0xd800 && code < 0xdc00) {
		if (!take_word(scan, "\\u"))
			code = '?';
		else if (take_hex(scan, &low))
			code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
		else
			return false;
	}
	add_utf8(&scan->decoded, code);
	return true;
}

/* The part of a string that stands for itself. */
static struct bytes take_plain(struct scan *scan)
{
	const uint8_t *from = scan->text.at + scan->used, *at = from;
	const uint8_t *end = scan->text.at + scan->text.length;

	while (at < end && *at >= ' ' && *at != '"' && *at != '\\')
		at++;
	scan->used += at - from;
	return (struct bytes){ from, at - from };
}

/* What follows the opening quote. Only a string with escapes is copied. */
static bool take_string(struct scan *scan)
{
	struct buffer *decoded = &scan->decoded;
	struct bytes part = take_plain(scan);

	if (peek(scan) == '\\') {
		buffer_empty(decoded);
		for (;; part = take_plain(scan)) {
			buffer_add(decoded, part.at, part.length);
			if (!take(scan, '\\'))
				break;
			if (!take_escape(scan))
				return false;
		}
		if (decoded->failed)
			return scan_fails(scan, "out of memory");
		part = (struct bytes){ buffer_at(decoded), decoded->length };
	}
	if (!take(scan, '"'))
		return expected(scan, "the end of the string");
	scan->value = part;
	return utf8_valid(part.at, part.length) || scan_fails(scan, "a string is not UTF-8");
}

enum token scan_value(struct scan *scan)
{
	scan->value = (struct bytes){ scan->text.at, 0 };
	skip_space(scan);
	if (take(scan, '"'))
		return take_string(scan) ? IS_STRING : IS_WRONG;
	if (take(scan, '{'))
		return IS_OBJECT;
	if (take(scan, '['))
		return IS_ARRAY;
	if (peek(scan) == '-' || isdigit(peek(scan)))
		return take_number(scan) ? IS_NUMBER : IS_WRONG;
	if (take_word(scan, "true"))
		return IS_TRUE;
	if (take_word(scan, "false"))
		return IS_FALSE;
	if (take_word(scan, "null"))
		return IS_NULL;
	expected(scan, "a value");
	return IS_WRONG;
}

bool scan_next(struct scan *scan, enum token container, bool first)
{
	const bool array = container == IS_ARRAY;

	skip_space(scan);
	if (take(scan, array ? ']' : '}'))
		return false;
	if (!first && !take(scan, ','))
		return expected(scan, array ? "',' or ']'" : "',' or '}'");
	if (array)
		return true;
	skip_space(scan);
	if (!take(scan, '"'))
		return expected(scan, "a name in quotes");
	if (!take_string(scan))
		return false;
	skip_space(scan);
	return take(scan, ':') || expected(scan, "':'");
}
