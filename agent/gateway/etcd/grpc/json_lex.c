// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include "base/utf8.h"
#include "json_lex.h"

bool lex_fails(struct lexer *lexer, const char *format, ...)
{
	va_list args;

	if (lex_failed(lexer))
		return false;
	va_start(args, format);
	vsnprintf(lexer->why, sizeof(lexer->why), format, args);
	va_end(args);
	return false;
}

static bool expected(struct lexer *lexer, const char *what)
{
	unsigned int line = 1, column = 1;
	size_t i;

	for (i = 0; i < lexer->used; i++) {
		line += lexer->text.at[i] == '\n';
		column = lexer->text.at[i] == '\n' ? 1 : column + 1;
	}
	return lex_fails(lexer, "line %u, column %u: expected %s", line, column, what);
}

/* Returns 0 at the end. That byte is valid nowhere. */
static uint8_t peek(const struct lexer *lexer)
{
	return lexer->used < lexer->text.length ? lexer->text.at[lexer->used] : 0;
}

static bool take(struct lexer *lexer, uint8_t byte)
{
	if (peek(lexer) != byte)
		return false;
	lexer->used++;
	return true;
}

static bool take_word(struct lexer *lexer, const char *word)
{
	const size_t length = strlen(word);

	if (lexer->text.length - lexer->used < length ||
	    memcmp(lexer->text.at + lexer->used, word, length))
		return false;
	lexer->used += length;
	return true;
}

static void skip_space(struct lexer *lexer)
{
	while (peek(lexer) == ' ' || (peek(lexer) >= '\t' && peek(lexer) <= '\r'))
		lexer->used++;
}

static bool take_digits(struct lexer *lexer)
{
	if (!isdigit(peek(lexer)))
		return expected(lexer, "a digit");
	while (isdigit(peek(lexer)))
		lexer->used++;
	return true;
}

static bool take_number(struct lexer *lexer)
{
	const size_t from = lexer->used;

	take(lexer, '-');
	if (!take(lexer, '0') && !take_digits(lexer))
		return false;
	if (take(lexer, '.') && !take_digits(lexer))
		return false;
	if (take(lexer, 'e') || take(lexer, 'E')) {
		if (!take(lexer, '+'))
			take(lexer, '-');
		if (!take_digits(lexer))
			return false;
	}
	lexer->value = (struct bytes){ lexer->text.at + from, lexer->used - from };
	return true;
}

static bool take_hex(struct lexer *lexer, uint32_t *unit)
{
	unsigned int i;

	*unit = 0;
	for (i = 0; i < 4; i++, lexer->used++) {
		const uint8_t digit = peek(lexer);

		if (!isxdigit(digit))
			return expected(lexer, "a hexadecimal digit");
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
static bool take_escape(struct lexer *lexer)
{
	static const char letters[] = "\"\\/bfnrt", meanings[] = "\"\\/\b\f\n\r\t";
	const char *found = memchr(letters, peek(lexer), strlen(letters));
	uint32_t code, low;

	if (found) {
		lexer->used++;
		buffer_add(&lexer->decoded, &meanings[found - letters], 1);
		return true;
	}
	if (!take(lexer, 'u'))
		return expected(lexer, "an escape sequence");
	if (!take_hex(lexer, &code))
		return false;
	/* Stored names and passwords depend on how a broken surrogate pair is read. */
	if (code >= 0xd800 && code < 0xdc00) {
		if (!take_word(lexer, "\\u"))
			code = '?';
		else if (take_hex(lexer, &low))
			code = 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
		else
			return false;
	}
	add_utf8(&lexer->decoded, code);
	return true;
}

/* The part of a string that stands for itself. */
static struct bytes take_plain(struct lexer *lexer)
{
	const uint8_t *from = lexer->text.at + lexer->used, *at = from;
	const uint8_t *end = lexer->text.at + lexer->text.length;

	while (at < end && *at >= ' ' && *at != '"' && *at != '\\')
		at++;
	lexer->used += at - from;
	return (struct bytes){ from, at - from };
}

/* Eight bytes at a time: most long strings are base64. */
static bool is_ascii(struct bytes text)
{
	uint64_t word, all = 0;
	size_t i;

	for (i = 0; i + sizeof(word) <= text.length; i += sizeof(word)) {
		memcpy(&word, text.at + i, sizeof(word));
		all |= word;
	}
	for (; i < text.length; i++)
		all |= text.at[i];
	return !(all & 0x8080808080808080);
}

/* What follows the opening quote. Only a string with escapes is copied. */
static bool take_string(struct lexer *lexer)
{
	struct buffer *decoded = &lexer->decoded;
	struct bytes part = take_plain(lexer);

	if (peek(lexer) == '\\') {
		buffer_empty(decoded);
		for (;; part = take_plain(lexer)) {
			buffer_add(decoded, part.at, part.length);
			if (!take(lexer, '\\'))
				break;
			if (!take_escape(lexer))
				return false;
		}
		if (decoded->failed)
			return lex_fails(lexer, "out of memory");
		part = (struct bytes){ buffer_at(decoded), decoded->length };
	}
	if (!take(lexer, '"'))
		return expected(lexer, "the end of the string");
	lexer->value = part;
	return is_ascii(part) || utf8_valid(part.at, part.length) ||
	       lex_fails(lexer, "a string is not UTF-8");
}

enum token lex_value(struct lexer *lexer)
{
	lexer->value = (struct bytes){ lexer->text.at, 0 };
	skip_space(lexer);
	if (take(lexer, '"'))
		return take_string(lexer) ? IS_STRING : IS_WRONG;
	if (take(lexer, '{'))
		return IS_OBJECT;
	if (take(lexer, '['))
		return IS_ARRAY;
	if (peek(lexer) == '-' || isdigit(peek(lexer)))
		return take_number(lexer) ? IS_NUMBER : IS_WRONG;
	if (take_word(lexer, "true"))
		return IS_TRUE;
	if (take_word(lexer, "false"))
		return IS_FALSE;
	if (take_word(lexer, "null"))
		return IS_NULL;
	expected(lexer, "a value");
	return IS_WRONG;
}

bool lex_next(struct lexer *lexer, enum token container, bool first)
{
	const bool array = container == IS_ARRAY;

	skip_space(lexer);
	if (take(lexer, array ? ']' : '}'))
		return false;
	if (!first && !take(lexer, ','))
		return expected(lexer, array ? "',' or ']'" : "',' or '}'");
	if (array)
		return true;
	skip_space(lexer);
	if (!take(lexer, '"'))
		return expected(lexer, "a name in quotes");
	if (!take_string(lexer))
		return false;
	skip_space(lexer);
	return take(lexer, ':') || expected(lexer, "':'");
}
