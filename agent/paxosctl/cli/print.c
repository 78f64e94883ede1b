// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "base/plain_text.h"
#include "base/utf8.h"
#include "print.h"

bool print_json;
FILE *print_to;
FILE *complain_to;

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

/* Text that stays on its line and cannot control a terminal. The caller frees it. */
__attribute__((format(printf, 1, 0)))
static char *text_plain(const char *format, va_list args)
{
	char *text, *plain;
	const int length = vasprintf(&text, format, args);
	const size_t size = 4 * (size_t)length + 8;

	plain = length < 0 ? NULL : malloc(size);
	if (!plain)
		abort();
	plain_quote(plain, size, text);
	free(text);
	return plain;
}

void complain(const char *format, ...)
{
	FILE *to = complain_to ? complain_to : stderr;
	va_list args;
	char *text;

	/* Print both streams in the order in which people expect them. */
	fflush(out());
	va_start(args, format);
	text = text_plain(format, args);
	va_end(args);
	fprintf(to, "paxosctl: %s\n", text);
	free(text);
}

int print_flush(void)
{
	if (!fflush(out()) && !ferror(out()))
		return 0;
	complain("cannot write the output: %s", strerror(errno));
	return -1;
}

void print_escaped(const void *bytes, size_t length)
{
	static const char letters[] = "\nn\tt\rr\\\\";
	const uint8_t *at = bytes;
	const char *letter;
	size_t n;

	for (; length; at += n, length -= n) {
		n = ascii_length(at, length, '\\');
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

void text_unescape(char *text)
{
	static const char letters[] = "ntr\\", bytes[] = "\n\t\r\\";
	const char *from = text, *letter;

	for (; *from; from++, text++) {
		letter = *from == '\\' && from[1] ? strchr(letters, from[1]) : NULL;
		if (letter) {
			*text = bytes[letter - letters];
			from++;
		} else if (!strncmp(from, "\\x", 2) && strspn(from + 2, "0123456789abcdef") >= 2) {
			*text = strtoul((char[]){ from[2], from[3], 0 }, NULL, 16);
			from += 3;
		} else {
			*text = *from;
		}
	}
	*text = '\0';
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

void json_output(const void *bytes, size_t length)
{
	print_raw(bytes, length);
}

void json_maybe(const char *name, struct maybe number)
{
	if (number.known)
		json_number(name, number.value);
	else
		json_put_null(name);
}

void json_maybe_bool(const char *name, struct maybe truth)
{
	if (truth.known)
		json_bool(name, truth.value);
	else
		json_put_null(name);
}

void json_maybe_string(const char *name, const char *text)
{
	if (text && *text)
		json_put_string(name, text);
	else
		json_put_null(name);
}

void json_ids(const char *name, uint64_t set)
{
	json_put_array(name);
	for (unsigned int id = 1; set; id++, set >>= 1)
		if (set & 1)
			json_number(NULL, id);
	json_end();
}

void table_titles(struct table *table, const char *titles)
{
	int length;

	do {
		length = strcspn(titles, "|");
		table_cell(table, "%.*s", length, titles);
		titles += length;
	} while (*titles++);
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
	table->cells[table->n_cells++] = text_plain(format, args);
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

void table_time(struct table *table, time_t time)
{
	char text[32] = "-";
	struct tm tm;

	if (time && localtime_r(&time, &tm))
		strftime(text, sizeof(text), "%F %T", &tm);
	table_cell(table, "%s", text);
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
