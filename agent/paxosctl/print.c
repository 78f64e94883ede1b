// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "common/utf8.h"
#include "print.h"

#define JSON_DEPTH 8

bool print_json;
FILE *print_to;
FILE *complain_to;

/* Depth of the JSON that is open, what closes each level, and whether it has
 * a first element yet.
 */
static unsigned int depth;
static char closers[JSON_DEPTH];
static bool filled[JSON_DEPTH];

static FILE *out(void)
{
	return print_to ? print_to : stdout;
}

void print(const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vfprintf(out(), format, args);
	va_end(args);
}

void complain(const char *format, ...)
{
	FILE *to = complain_to ? complain_to : stderr;
	va_list args;

	/* Print both streams in the order in which people expect them. */
	fflush(out());
	va_start(args, format);
	fputs("paxosctl: ", to);
	vfprintf(to, format, args);
	fputc('\n', to);
	va_end(args);
}

int print_flush(void)
{
	if (!fflush(out()) && !ferror(out()))
		return 0;
	complain("cannot write the output: %s", strerror(errno));
	return -1;
}

/* How many bytes from @at on can be printed as they are. */
static size_t plain_length(const uint8_t *at, size_t length)
{
	size_t n;

	for (n = 0; n < length; n++)
		if (at[n] < 0x20 || at[n] > 0x7e || at[n] == '\\')
			break;
	return n;
}

void print_escaped(const void *bytes, size_t length)
{
	static const char letters[] = "\nn\tt\rr\\\\";
	const uint8_t *at = bytes;
	const char *letter;
	size_t n;

	for (; length; at += n, length -= n) {
		n = plain_length(at, length);
		if (n) {
			print_raw(at, n);
			continue;
		}
		n = utf8_length(at, length);
		letter = *at ? strchr(letters, *at) : NULL;
		if (n == 1 && letter && (letter - letters) % 2 == 0) {
			print("\\%c", letter[1]);
		} else if (!n || utf8_control(at, n)) {
			n = 1;
			print("\\x%02x", *at);
		} else {
			print_raw(at, n);
		}
	}
}

void print_raw(const void *bytes, size_t length)
{
	fwrite(bytes, 1, length, out());
}

char *text_of(void (*printer)(const void *bytes, size_t length),
	      const void *bytes, size_t length)
{
	FILE *before = print_to;
	char *text = NULL;
	size_t size;

	print_to = open_memstream(&text, &size);
	if (!print_to)
		abort();
	printer(bytes, length);
	if (fclose(print_to))
		abort();
	print_to = before;
	return text;
}

char *text_escaped(const void *bytes, size_t length)
{
	return text_of(print_escaped, bytes, length);
}

const char *print_duration(char text[DURATION_SIZE], uint64_t ns)
{
	if (ns < 1000000)
		snprintf(text, DURATION_SIZE, "%" PRIu64 " us", ns / 1000);
	else if (ns < 99950000)
		snprintf(text, DURATION_SIZE, "%.3g ms", ns / 1e6);
	else if (ns < 999500000)
		snprintf(text, DURATION_SIZE, "%.0f ms", ns / 1e6);
	else
		snprintf(text, DURATION_SIZE, "%.1f s", ns / 1e9);
	return text;
}

const char *print_ballot(char text[BALLOT_SIZE], uint64_t ballot)
{
	if (ballot)
		snprintf(text, BALLOT_SIZE, "%" PRIu64 ".%u", ballot >> 8,
			 (unsigned int)(ballot & 0xff));
	else
		snprintf(text, BALLOT_SIZE, "none");
	return text;
}

static void json_escaped(const uint8_t *at, size_t length)
{
	size_t n;

	fputc('"', out());
	for (; length; at += n, length -= n) {
		n = utf8_length(at, length);
		if (*at == '"' || *at == '\\')
			print("\\%c", *at);
		else if (utf8_control(at, n))
			print("\\u%04x", at[n - 1]);
		else
			print_raw(at, n);
	}
	fputc('"', out());
}

static void json_name(const char *name)
{
	if (depth) {
		if (filled[depth - 1])
			fputc(',', out());
		filled[depth - 1] = true;
	}
	if (name)
		print("\"%s\":", name);
}

static void json_open(const char *name, char opener, char closer)
{
	if (depth == JSON_DEPTH)
		abort();
	json_name(name);
	fputc(opener, out());
	closers[depth] = closer;
	filled[depth] = false;
	depth++;
}

void json_object(const char *name)
{
	json_open(name, '{', '}');
}

void json_array(const char *name)
{
	json_open(name, '[', ']');
}

void json_end(void)
{
	if (!depth)
		abort();
	fputc(closers[--depth], out());
	if (!depth)
		fputc('\n', out());
}

void json_number(const char *name, uint64_t number)
{
	json_name(name);
	print("%" PRIu64, number);
}

void json_decimal(const char *name, double number)
{
	json_name(name);
	print("%.3f", number);
}

void json_maybe(const char *name, struct maybe number)
{
	if (number.known)
		json_number(name, number.value);
	else
		json_null(name);
}

void json_bool(const char *name, bool truth)
{
	json_name(name);
	print("%s", truth ? "true" : "false");
}

void json_string(const char *name, const char *text)
{
	json_bytes(name, text, strlen(text));
}

void json_null(const char *name)
{
	json_name(name);
	print("null");
}

void json_bytes(const char *name, const void *bytes, size_t length)
{
	size_t size = sodium_base64_ENCODED_LEN(length,
						sodium_base64_VARIANT_ORIGINAL);
	char base64[64], *text;

	if (utf8_valid(bytes, length)) {
		json_name(name);
		json_escaped(bytes, length);
		return;
	}
	text = malloc(size);
	if (!text)
		abort();
	sodium_bin2base64(text, size, bytes, length,
			  sodium_base64_VARIANT_ORIGINAL);
	snprintf(base64, sizeof(base64), "%s_base64", name);
	json_name(base64);
	print("\"%s\"", text);
	free(text);
}

void table_cell(struct table *table, const char *format, ...)
{
	va_list args;

	if (table->n_cells % 64 == 0) {
		table->cells = reallocarray(table->cells, table->n_cells + 64,
					    sizeof(*table->cells));
		if (!table->cells)
			abort();
	}
	va_start(args, format);
	if (vasprintf(&table->cells[table->n_cells++], format, args) < 0)
		abort();
	va_end(args);
}

void table_escaped(struct table *table, const char *text)
{
	char *escaped = text_escaped(text, strlen(text));

	table_cell(table, "%s", escaped);
	free(escaped);
}

void table_maybe(struct table *table, struct maybe number)
{
	if (number.known)
		table_cell(table, "%" PRIu64, number.value);
	else
		table_cell(table, "-");
}

/* In characters, which printf() does not count. */
static int width_of(const char *text)
{
	int width = 0;

	for (; *text; text++)
		width += (*text & 0xc0) != 0x80;
	return width;
}

void table_print(struct table *table, const char *indent)
{
	unsigned int last = table->columns - 1, column, i;
	int width[TABLE_COLUMNS] = { 0 }, pad;

	if (table->columns > TABLE_COLUMNS)
		abort();
	for (i = 0; i < table->n_cells; i++) {
		column = i % table->columns;
		if (width[column] < width_of(table->cells[i]))
			width[column] = width_of(table->cells[i]);
	}
	for (i = 0; i < table->n_cells; i++) {
		column = i % table->columns;
		pad = width[column] - width_of(table->cells[i]);
		print("%s", column ? "  " : indent);
		if (table->right & 1U << column)
			print("%*s%s", pad, "", table->cells[i]);
		else
			print("%s%*s", table->cells[i], column < last ? pad : 0, "");
		if (column == last)
			print("\n");
		free(table->cells[i]);
	}
	free(table->cells);
	table->cells = NULL;
	table->n_cells = 0;
}
