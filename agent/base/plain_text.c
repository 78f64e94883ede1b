// SPDX-License-Identifier: GPL-2.0
#include <iconv.h>
#include <sodium.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "base/plain_text.h"

size_t plain_character(const char *text)
{
	const uint8_t *at = (const uint8_t *)text;
	size_t length, i;

	if (at[0] < 0x80)
		return 1;
	length = at[0] >= 0xf0 ? 4 : at[0] >= 0xe0 ? 3 : 2;
	if (at[0] < 0xc2 || at[0] > 0xf4)
		return 0;
	for (i = 1; i < length; i++)
		if ((at[i] & 0xc0) != 0x80)
			return 0;
	return length;
}

/* The length of the blank at @at, or 0: it is none. *seen: it has a width. */
static size_t blank(const char *at, bool *seen)
{
	static const struct {
		const char *character;
		bool seen;
	} blanks[] = {
		{ "\u00a0", true }, { "\u1680", true }, { "\u2000", true },
		{ "\u2001", true }, { "\u2002", true }, { "\u2003", true },
		{ "\u2004", true }, { "\u2005", true }, { "\u2006", true },
		{ "\u2007", true }, { "\u2008", true }, { "\u2009", true },
		{ "\u200a", true }, { "\u202f", true }, { "\u205f", true },
		{ "\u3000", true }, { "\u200b", false }, { "\u2060", false },
		{ "\ufeff", false },
	};
	size_t i, length;

	for (i = 0; i < sizeof(blanks) / sizeof(blanks[0]); i++) {
		length = strlen(blanks[i].character);
		*seen = blanks[i].seen;
		if (!strncmp(at, blanks[i].character, length))
			return length;
	}
	return 0;
}

/* The length of the line break at @at, other than a plain one, or 0. */
static size_t line_break(const char *at)
{
	static const char *const breaks[] = {
		"\r\n", "\r", "\xc2\x85", "\u2028", "\u2029",
	};
	size_t i;

	for (i = 0; i < sizeof(breaks) / sizeof(breaks[0]); i++)
		if (!strncmp(at, breaks[i], strlen(breaks[i])))
			return strlen(breaks[i]);
	return 0;
}

/* The text can only get shorter, so this works in place. */
static void simplify(char *text)
{
	const char *from = text;
	size_t length;
	bool seen;

	while (*from) {
		length = line_break(from);
		if (length) {
			*text++ = '\n';
			from += length;
			continue;
		}
		length = (uint8_t)*from < 0x80 ? 0 : blank(from, &seen);
		if (!length) {
			*text++ = *from++;
			continue;
		}
		from += length;
		if (seen)
			*text++ = ' ';
	}
	*text = '\0';
}

static char *decode_utf16(const char *bytes, size_t length)
{
	/* two bytes of UTF-16 become at most three of UTF-8 */
	const size_t room = length / 2 * 3;
	char *in = (char *)bytes, *text = calloc(1, room + 1), *out = text;
	size_t left = room;
	const iconv_t utf16 = iconv_open("UTF-8", "UTF-16");

	if (!text || utf16 == (iconv_t)-1 ||
	    iconv(utf16, &in, &length, &out, &left) == (size_t)-1 ||
	    memchr(text, '\0', out - text)) {
		if (text)
			sodium_memzero(text, room);
		free(text);
		text = NULL;
	}
	if (utf16 != (iconv_t)-1)
		iconv_close(utf16);
	return text;
}

char *plain_text(const char *bytes, size_t length, const char **fault)
{
	char *text;

	if (length >= 2 && (!memcmp(bytes, "\xff\xfe", 2) ||
			    !memcmp(bytes, "\xfe\xff", 2))) {
		*fault =
			"this UTF-16 cannot be decoded: save the file as UTF-8";
		text = decode_utf16(bytes, length);
	} else if (memchr(bytes, '\0', length)) {
		*fault = "contains zero bytes: not a text file, or UTF-16 without a byte-order mark: save it as UTF-8";
		return NULL;
	} else {
		*fault = "out of memory";
		text = calloc(1, length + 1);
		if (text)
			memcpy(text, bytes, length);
	}
	if (text)
		simplify(text);
	return text;
}

/* Nobody sees these, or a terminal would obey them. */
static bool is_hidden(const char *character)
{
	static const struct {
		const char *first, *last;
	} hidden[] = {
		{ "\xc2\x80", "\xc2\x9f" }, { "\u00ad", "\u00ad" },
		{ "\u200b", "\u200f" }, { "\u2028", "\u202e" },
		{ "\u2060", "\u206f" }, { "\ufeff", "\ufeff" },
	};
	size_t i, length;

	for (i = 0; i < sizeof(hidden) / sizeof(hidden[0]); i++) {
		length = strlen(hidden[i].first);
		if (strncmp(character, hidden[i].first, length) >= 0 &&
		    strncmp(character, hidden[i].last, length) <= 0)
			return true;
	}
	return (uint8_t)*character < ' ' || *character == 0x7f;
}

void plain_quote(char *quote, size_t size, const char *text)
{
	size_t n = 0, length;

	while (*text && n + 5 < size) {
		length = plain_character(text);
		if (length && !is_hidden(text)) {
			memcpy(quote + n, text, length);
			text += length;
			n += length;
		} else if (*text == '\t') {
			quote[n++] = ' ';
			text++;
		} else {
			n += sprintf(quote + n, "\\x%02x", (uint8_t)*text++);
		}
	}
	quote[n] = '\0';
}
