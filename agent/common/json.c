// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <yajl/yajl_gen.h>
#include "json.h"
#include "utf8.h"

static yajl_gen writer;
/* What closes each object or array that is open. */
static yajl_gen_status (*closers[YAJL_MAX_DEPTH])(yajl_gen writer);
static unsigned int depth;

__attribute__((weak)) void json_output(const void *bytes, size_t length)
{
	fwrite(bytes, 1, length, stdout);
}

/* yajl passes on invalid UTF-8, and DEL and the C1 controls, which terminals obey. */
static void filter(void *context, const char *text, size_t length)
{
	const uint8_t *at = (const uint8_t *)text;
	size_t from = 0, i, n;
	char escape[8];

	(void)context;
	for (i = 0; i < length; i += n) {
		n = 1;
		if (at[i] < 0x7f)
			continue;
		n = utf8_length(at + i, length - i);
		if (n && !utf8_control(at + i, n))
			continue;
		json_output(at + from, i - from);
		json_output(escape, sprintf(escape, "\\u%04x",
					    n ? at[i + n - 1] : 0xfffd));
		n = n ?: 1;
		from = i + n;
	}
	json_output(at + from, length - from);
}

/* Only a mistake of the caller makes yajl fail. */
static void must(yajl_gen_status status)
{
	if (status != yajl_gen_status_ok)
		abort();
}

/* Write @name, and return the writer for its value. */
static yajl_gen member(const char *name)
{
	if (!writer) {
		writer = yajl_gen_alloc(NULL);
		if (!writer)
			abort();
		yajl_gen_config(writer, yajl_gen_print_callback, filter, NULL);
	}
	if (name)
		must(yajl_gen_string(writer, (const uint8_t *)name, strlen(name)));
	return writer;
}

void json_object(const char *name)
{
	must(yajl_gen_map_open(member(name)));
	closers[depth++] = yajl_gen_map_close;
}

void json_array(const char *name)
{
	must(yajl_gen_array_open(member(name)));
	closers[depth++] = yajl_gen_array_close;
}

void json_end(void)
{
	if (!depth)
		abort();
	must(closers[--depth](writer));
	if (!depth) {
		yajl_gen_reset(writer, NULL);
		json_output("\n", 1);
	}
}

void json_number(const char *name, uint64_t number)
{
	char text[24];

	must(yajl_gen_number(member(name), text, sprintf(text, "%" PRIu64, number)));
}

void json_signed(const char *name, int64_t number)
{
	must(yajl_gen_integer(member(name), number));
}

void json_decimal(const char *name, double number)
{
	char text[320];	/* DBL_MAX has 309 digits */

	must(yajl_gen_number(member(name), text, sprintf(text, "%.3f", number)));
}

void json_bool(const char *name, bool truth)
{
	must(yajl_gen_bool(member(name), truth));
}

void json_null(const char *name)
{
	must(yajl_gen_null(member(name)));
}

void json_text(const char *name, const void *bytes, size_t length)
{
	must(yajl_gen_string(member(name), length ? bytes : "", length));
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

void json_string(const char *name, const char *text)
{
	json_bytes(name, text, strlen(text));
}
