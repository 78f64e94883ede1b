// SPDX-License-Identifier: GPL-2.0
/*
 * The settings of paxosd and the other daemons, with the files that they name. The input
 * chooses a program, and edits its sample files. A sample is accepted, unless it has one of its
 * marked mistakes. A refusal is one line that names the file; each config_*.c says what holds for
 * settings that are accepted.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>
#include "../paxosd/resolver.h"
#include "base/address.h"
#include "format.h"

#define PIECES		64
#define PIECE_SIZE	(PATH_MAX + 256)
#define TEXT_SIZE	(300 << 10)	/* more than a configuration may have */

unsigned int fuzz_runs = 600;
uint8_t format_choice;

struct piece {
	unsigned int copies;
	size_t length;
	char text[PIECE_SIZE];
};

struct document {
	unsigned int n;
	bool utf16;
	struct piece pieces[PIECES];
};

static const char *const values[] = {
	"", "0", "1", "2", "3", "16", "63", "64", "65", "255", "256", "4096", "4097", "65535", "65536",
	"4294967295", "4294967296", "18446744073709551616", "-1", "yes", "no", "none", "*", "auto",
	"4ms", "5ms", "99ms", "100 ms", "3999ms", "10s", "601s", "11min", "1h", "25h", "15K", "1M",
	"0.99M", "1.024G", "1 GiB", "1.01T", "32M/s", "memory", "learner", "invited", "freeze", "/",
	"/key", "/key#2", "/tokens, /users", "/missing", "/a.prom", "lock/", "dlm/a/", "db1", "db6",
	"local:1", "twice", "gone", "10.0.0.1", "10.0.0.1:7401", "10.0.0.9:65535", "127.0.0.1",
	"0.0.0.0", "224.0.0.1", "fd00::1", "[fd00::1]:7400", "[::ffff:10.0.0.1]", "[fe80::1%lo]:1",
	"[::]", ":1", "https://db1", "https://[::]:1/", "unix:///a", "a:b", "a=b",
};

/* What editors, word processors and other programs' files bring along. */
static const char *const fragments[] = {
	" ", "\t", "\n", "\r", "\r\n", "#", " # ", ";", " ; ", "=", ",", ", ", "\"", "'", "/", ":", ".",
	"[", "]", "%", "@", "*", "_", "-", "0", "9", "{", "}", "\u201c", "\u201d", "\u00a0", "\u200b",
	"\ufeff", "\u2028", "\u202e", "\u00e9", "\xe9", "\xf0\x9f", "\x1b", "[Group]\n", "[Member]\n",
	"dataDir=/a\n", "ETCD_DATA_DIR=/a\n", "\"datacenter\": 1\n", "-Dzookeeper.ssl.keyStore.a=",
};

static unsigned int format_mistakes(const struct format *format)
{
	unsigned int n = 0;

	for (int i = 0; i < FORMAT_FILES && format->samples[i].name; i++)
		for (const char *at = format->samples[i].text; *at; at++)
			n += *at == '~';
	return n;
}

/* Append one alternative of the <...> at @at. Returns its '>'. */
static const char *piece_choose(struct piece *piece, const char *at, int *mistake)
{
	const char *chosen = at + 1;

	for (; *at != '>'; at++) {
		if (*at == '~' && !--*mistake) {
			chosen = at + 1;
			piece->copies = 1;
		}
	}
	if (*chosen == '*')
		piece->copies = atoi(chosen + 1);
	else
		while (!strchr("~>", *chosen))
			piece->text[piece->length++] = *chosen++;
	return at;
}

/* @mistake: counts down to the one that is made. */
static void document_draw(struct document *document, const char *sample, int *mistake,
			  struct input *in)
{
	const char *end;

	document->n = 0;
	document->utf16 = false;
	for (; (end = strchr(sample, '|')); sample = end + 1) {
		struct piece *piece = &document->pieces[document->n++];
		const bool optional = *sample == '?';

		REQUIRE(document->n <= PIECES);
		piece->copies = !optional || input_u8(in) % 3 == 1;
		piece->length = 0;
		for (const char *at = sample + optional; at < end; at++)
			if (*at == '<')
				at = piece_choose(piece, at, mistake);
			else
				piece->text[piece->length++] = *at;
	}
}

/* Replace @gone bytes at @at, if the result fits. */
static void piece_splice(struct piece *piece, size_t at, size_t gone, const void *text,
			 size_t length)
{
	if (piece->length - gone + length > PIECE_SIZE)
		return;
	memmove(piece->text + at + length, piece->text + at + gone, piece->length - at - gone);
	memcpy(piece->text + at, text, length);
	piece->length += length - gone;
}

/* Returns the length of the new @text. */
static size_t text_draw(char text[PIECE_SIZE], bool value, struct input *in)
{
	static const unsigned short limits[] = { 16, 32, 64, 107, 128, 256, 264, 512, PATH_MAX };
	size_t length, i;

	switch (input_u8(in) % 8) {
	case 0:
		length = input_u8(in) % 32;
		for (i = 0; i < length; i++)
			text[i] = input_u8(in);
		return length;
	case 1:
		length = PICK(in, limits);
		length += 4 - input_u8(in) % 20;
		memset(text, "a/0."[input_u8(in) % 4], length);
		return length;
	case 2:
		return sprintf(text, "%u", input_u16(in));
	}
	return stpcpy(text, value ? PICK(in, values) : PICK(in, fragments)) - text;
}

/* Replace what follows the next '=' or ':' in its line. */
static void piece_revalue(struct piece *piece, size_t at, struct input *in)
{
	char text[PIECE_SIZE];
	size_t end;

	while (at && piece->text[at - 1] != '\n')
		at--;
	while (at < piece->length && !strchr("=:", piece->text[at++]))
		;
	for (end = at; end < piece->length && piece->text[end] != '\n';)
		end++;
	piece_splice(piece, at, end - at, text, text_draw(text, true, in));
}

/* Move the number at or before @at a little, because limits and equal values are near. */
static void piece_renumber(struct piece *piece, size_t at, struct input *in)
{
	const unsigned int how = choose(in, 4);
	unsigned long long number = 0;
	char text[24];
	size_t end;

	while (at && !isdigit((uint8_t)piece->text[at - 1]))
		at--;
	while (at && isdigit((uint8_t)piece->text[at - 1]))
		at--;
	for (end = at; end < piece->length && isdigit((uint8_t)piece->text[end]); end++)
		number = number * 10 + piece->text[end] - '0';
	number = how == 0 ? number + 1 : how == 1 ? number - 1 : how == 2 ? number * 2 : number / 2;
	piece_splice(piece, at, end - at, text, sprintf(text, "%llu", number));
}

static void document_edit(struct document *document, struct input *in)
{
	struct piece *piece = &document->pieces[input_u8(in) % document->n], *other, swap;
	const size_t at = input_u16(in) % (piece->length + 1);
	const unsigned int how = input_u8(in) % 20;
	char text[PIECE_SIZE];
	size_t gone;

	piece->copies = piece->copies ?: 1;
	if (how < 6) {
		piece_revalue(piece, at, in);
	} else if (how < 10) {
		piece_splice(piece, how == 6 ? piece->length : at, 0, text, text_draw(text, false, in));
	} else if (how == 10) {
		gone = input_u8(in) % 16;
		piece_splice(piece, at, MIN(gone, piece->length - at), "", 0);
	} else if (how < 14) {
		piece->copies = how == 11 ? input_u8(in) * 5 / 4 : input_u8(in) % 4;
	} else if (how == 14) {
		other = &document->pieces[input_u8(in) % document->n];
		swap = *other;
		memmove(other, piece, sizeof(*piece));
		*piece = swap;
	} else if (how == 15) {
		document->utf16 = true;
	} else {
		piece_renumber(piece, how == 16 ? at : piece->length, in);
	}
}

static size_t piece_print(const struct piece *piece, unsigned int copy, char *text)
{
	size_t length = 0, i;

	for (i = 0; i < piece->length; i++)
		if (piece->text[i] == '$')
			length += sprintf(text + length, "%u", copy);
		else
			text[length++] = piece->text[i];
	text[length] = '\n';
	return length + 1;
}

static void document_put(const struct document *document, const char *name)
{
	static char text[TEXT_SIZE + 3 * PIECE_SIZE + 1];
	static uint16_t wide[sizeof(text) + 1] = { 0xfeff };
	size_t length = 0, i;
	unsigned int copy;

	for (i = 0; i < document->n; i++)
		for (copy = 1; copy <= document->pieces[i].copies && length < TEXT_SIZE; copy++)
			length += piece_print(&document->pieces[i], copy, text + length);
	trial_trace("--- %s\n%.*s", name, (int)length, text);
	if (!document->utf16) {
		trial_put(name, text, length);
		return;
	}
	/* Bytes above ASCII become surrogates, and what lies around those. */
	for (i = 0; i < length; i++)
		wide[i + 1] = (uint8_t)text[i] << (text[i] & 0x80 ? 8 : 0);
	trial_put(name, wide, 2 * (length + 1));
}

/* Settings may name any file, even a device. So only the last part of a path counts. */
static const char *confine(const char *path)
{
	const char *name;

	if (!strcmp(path, trial_path))
		return path;
	name = strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
	return trial_file(*name == '.' || !strcmp(name, "consul.d") ? "" : name);
}

/* Only the programs call these: see rules.mk. */
typeof(open) __wrap_open;
typeof(fopen) __wrap_fopen;
typeof(access) __wrap_access;
typeof(scandir) __wrap_scandir;
typeof(address_here) __wrap_address_here;

int __wrap_open(const char *path, int flags, ...)
{
	return open(confine(path), flags, 0600);
}

FILE *__wrap_fopen(const char *path, const char *mode)
{
	return fopen(confine(path), mode);
}

int __wrap_access(const char *path, int mode)
{
	return access(confine(path), mode);
}

int __wrap_scandir(const char *path, struct dirent ***entries,
		   int (*filter)(const struct dirent *),
		   int (*compare)(const struct dirent **, const struct dirent **))
{
	return scandir(confine(path), entries, filter, compare);
}

bool __wrap_address_here(const union address *address)
{
	(void)address;
	return true;
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
	static const struct format *const formats[] = {
		&format_paxosd, &format_paxosd, &format_paxosd, &format_paxosd,
		&format_paxosd_ipv6, &format_dlm, &format_failover, &format_failover, &format_etcd,
		&format_zookeeper, &format_consul, &format_consul, &format_consul_client,
	};
	static const uint8_t counts[] = { 0, 1, 1, 1, 2, 2, 3, 4, 8, 24 };
	static struct document documents[FORMAT_FILES];
	struct input in = { bytes, bytes + size };
	const struct format *format = PICK(&in, formats);
	const bool mistaken = rarely(&in, 2);
	const unsigned int edits = !mistaken || rarely(&in, 8) ? PICK(&in, counts) : 0;
	int mistake = mistaken ? 1 + input_u16(&in) % format_mistakes(format) : 0;
	unsigned int n, i;
	int result;

	trial_begin();
	format_choice = input_u8(&in);
	for (n = 0; n < FORMAT_FILES && format->samples[n].name; n++)
		document_draw(&documents[n], format->samples[n].text, &mistake, &in);
	for (i = 0; i < edits; i++)
		document_edit(&documents[input_u8(&in) % 2 ? input_u8(&in) % n : 0], &in);
	for (i = 0; i < n; i++)
		document_put(&documents[i], format->samples[i].name);
	resolver_hosts = "db1 10.1.0.1 db2 10.1.0.2 db2 fd00::2 db3 10.1.0.3 db6 fd00::6 "
			 "local 127.0.0.1 twice 10.1.0.7 twice 10.1.0.8";
	result = format->read();
	trial_trace("%s\n", result ? trial_error : "accepted");
	REQUIRE(edits || !result == !mistaken);
	if (result) {
		REQUIRE(!strncmp(trial_error, FORMAT_PATH ":", strlen(FORMAT_PATH ":")));
		REQUIRE(strlen(trial_error) > strlen(FORMAT_PATH ": ") && !strchr(trial_error, '\n'));
	}
	trial_end();
	return 0;
}
