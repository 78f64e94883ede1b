// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "json.h"
#include "utf8.h"

#define DEPTH 128

/* The objects and arrays that are open, and how many names and values each has so far. */
static __thread struct level {
	char closer;
	size_t items;
} levels[DEPTH];
static __thread unsigned int depth;

/* What json_output() has yet to get. It is empty whenever no object or array is open. */
static __thread char pending[1024];
static __thread size_t n_pending;

__attribute__((weak)) void json_output(const void *bytes, size_t length)
{
	fwrite(bytes, 1, length, stdout);
}

static void flush(void)
{
	json_output(pending, n_pending);
	n_pending = 0;
}

static void add(const void *bytes, size_t length)
{
	if (length > sizeof(pending) - n_pending)
		flush();
	if (length > sizeof(pending)) {
		json_output(bytes, length);
		return;
	}
	memcpy(pending + n_pending, bytes, length);
	n_pending += length;
}

static void add_char(char c)
{
	if (n_pending == sizeof(pending))
		flush();
	pending[n_pending++] = c;
}

static void separate(void)
{
	struct level *level;

	if (!depth)
		return;
	level = &levels[depth - 1];
	if (level->items++)
		add_char(level->closer == '}' && !(level->items % 2) ? ':' : ',');
}

/* @n: the length of the character at @at, or 0 for a byte that is not UTF-8. */
static void escape(const uint8_t *at, size_t n)
{
	static const char special[] = "\"\\\b\f\n\r\t", letters[] = "\"\\bfnrt";
	const char *found = memchr(special, *at, strlen(special));
	char text[8];

	add_char('\\');
	if (found) {
		add_char(letters[found - special]);
		return;
	}
	if (*at < ' ')
		sprintf(text, "u%04X", *at);
	else
		sprintf(text, "u%04x", n ? at[n - 1] : 0xfffd);
	add(text, strlen(text));
}

/* JSON allows DEL and the C1 controls. They are escaped because terminals obey them. */
static void quote(const uint8_t *at, size_t length)
{
	size_t from = 0, i, n;

	separate();
	add_char('"');
	for (i = 0; (i += ascii_length(at + i, length - i, '"')) < length; i += n ?: 1) {
		n = utf8_length(at + i, length - i);
		if (n > 1 && !utf8_control(at + i, n))
			continue;
		add(at + from, i - from);
		escape(at + i, n);
		from = i + (n ?: 1);
	}
	add(at + from, length - from);
	add_char('"');
	if (!depth)
		flush();
}

static void write_name(const char *name)
{
	if (name)
		quote((const uint8_t *)name, strlen(name));
}

static void write_plain(const char *name, const char *text)
{
	write_name(name);
	separate();
	add(text, strlen(text));
	if (!depth)
		flush();
}

static void begin(const char *name, char opener, char closer)
{
	if (depth == DEPTH)
		abort();
	write_name(name);
	separate();
	add_char(opener);
	levels[depth++] = (struct level){ .closer = closer };
}

void json_put_object(const char *name)
{
	begin(name, '{', '}');
}

void json_put_group(uint64_t group)
{
	json_put_object(NULL);
	json_number("group", group);
}

void json_put_array(const char *name)
{
	begin(name, '[', ']');
}

void json_end(void)
{
	if (!depth)
		abort();
	add_char(levels[--depth].closer);
	if (depth)
		return;
	add_char('\n');
	flush();
}

void json_number(const char *name, uint64_t number)
{
	char text[24], *at = text + sizeof(text);

	/* sprintf() is slow, and each key of a listing has four numbers. */
	*--at = '\0';
	do
		*--at = '0' + number % 10;
	while (number /= 10);
	write_plain(name, at);
}

void json_signed(const char *name, int64_t number)
{
	char text[24];

	sprintf(text, "%" PRId64, number);
	write_plain(name, text);
}

void json_decimal(const char *name, double number)
{
	char text[320];	/* DBL_MAX has 309 digits */

	sprintf(text, "%.3f", number);
	write_plain(name, text);
}

void json_bool(const char *name, bool truth)
{
	write_plain(name, truth ? "true" : "false");
}

void json_put_null(const char *name)
{
	write_plain(name, "null");
}

void json_text(const char *name, const void *bytes, size_t length)
{
	write_name(name);
	quote(length ? bytes : "", length);
}

bool json_base64(const char *name, const void *bytes, size_t length)
{
	const size_t size = sodium_base64_ENCODED_LEN(length, sodium_base64_VARIANT_ORIGINAL);
	char *text = malloc(size);

	if (!text)
		return false;
	sodium_bin2base64(text, size, length ? bytes : "", length,
			  sodium_base64_VARIANT_ORIGINAL);
	json_text(name, text, size - 1);
	free(text);
	return true;
}

void json_bytes(const char *name, const void *bytes, size_t length)
{
	char other[64];

	if (utf8_valid(bytes, length)) {
		json_text(name, bytes, length);
		return;
	}
	/* An array has no names that could tell the two apart. */
	snprintf(other, sizeof(other), "%s_base64", name ?: "");
	if (!json_base64(name ? other : NULL, bytes, length))
		abort();
}

void json_put_string(const char *name, const char *text)
{
	json_bytes(name, text, strlen(text));
}
