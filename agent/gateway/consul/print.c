// SPDX-License-Identifier: GPL-2.0
#include <resolv.h>
#include "base/utf8.h"
#include "gateway/net/pace.h"
#include "history.h"
#include "print.h"

/* Instructions for each byte that jansson writes, with making its objects. */
#define JSON_WORK 120

void print_string(struct buffer *out, const char *text, size_t length)
{
	const uint8_t *at = (const uint8_t *)text, *end = at + length, *plain = at;
	char escape[8];
	size_t n;

	buffer_text(out, "\"");
	for (; at < end; at += n ?: 1) {
		n = utf8_length(at, end - at);
		if (n && !utf8_control(at, n) && *at != '"' && *at != '\\')
			continue;
		buffer_add(out, plain, at - plain);
		plain = at + (n ?: 1);
		if (*at == '"' || *at == '\\')
			snprintf(escape, sizeof(escape), "\\%c", *at);
		else
			snprintf(escape, sizeof(escape), "\\u%04x", n ? at[n - 1] : 0xfffd);
		buffer_text(out, escape);
	}
	buffer_add(out, plain, at - plain);
	buffer_text(out, "\"");
}

void print_number(struct buffer *out, const char *before, uint64_t number)
{
	char digits[20], *at = digits + sizeof(digits);

	do {
		*--at = '0' + number % 10;
		number /= 10;
	} while (number);
	buffer_text(out, before);
	buffer_add(out, at, digits + sizeof(digits) - at);
}

/* Not libsodium's, which is slow so as to take constant time. */
static void print_base64(struct buffer *out, struct bytes bytes)
{
	const size_t size = (bytes.length + 2) / 3 * 4 + 1;
	char *room;

	buffer_text(out, "\"");
	room = buffer_room(out, size);
	if (room)
		buffer_added(out, b64_ntop(bytes.at, bytes.length, room, size));
	buffer_text(out, "\"");
}

void print_entry(struct buffer *out, const struct entry *entry)
{
	print_number(out, "{\"LockIndex\":", entry->lock_index);
	buffer_text(out, ",\"Key\":");
	print_string(out, entry->key, strlen(entry->key));
	print_number(out, ",\"Flags\":", entry->flags);
	buffer_text(out, ",\"Value\":");
	if (entry->value.length)
		print_base64(out, entry->value);
	else
		buffer_text(out, "null");
	if (*entry->session) {
		buffer_text(out, ",\"Session\":");
		print_string(out, entry->session, strlen(entry->session));
	}
	print_number(out, ",\"CreateIndex\":", entry->create);
	print_number(out, ",\"ModifyIndex\":", history_index(entry->mod));
	buffer_text(out, "}");
}

static int print_append(const char *text, size_t length, void *out)
{
	buffer_add(out, text, length);
	return 0;
}

void print_json(struct buffer *out, json_t *json)
{
	const size_t before = out->length;

	if (json_dump_callback(json, print_append, out, JSON_COMPACT | JSON_ENCODE_ANY))
		out->failed = true;
	json_decref(json);
	pace_spend(JSON_WORK * (out->length - before));
}

static void print_new_line(struct buffer *out, unsigned int depth)
{
	buffer_text(out, "\n");
	while (depth--)
		buffer_text(out, "    ");
}

/* It works on the text, because jansson cannot hold all values of Flags. */
void print_indent(struct buffer *json, unsigned int *depth)
{
	const uint8_t *at = buffer_at(json), *end = at + json->length;
	struct buffer out = { 0 };
	bool in_string = false;
	size_t n;

	for (; at < end; at += n) {
		const bool opens = !in_string && (*at == '[' || *at == '{');

		n = *at == '\\' || (opens && (at[1] == ']' || at[1] == '}')) ? 2 : 1;
		in_string ^= *at == '"';
		if (!in_string && (*at == ']' || *at == '}'))
			print_new_line(&out, --*depth);
		buffer_add(&out, at, n);
		if (opens && n == 1)
			print_new_line(&out, ++*depth);
		else if (!in_string && *at == ',')
			print_new_line(&out, *depth);
		else if (!in_string && *at == ':')
			buffer_text(&out, " ");
	}
	if (out.length && !*depth)
		print_new_line(&out, 0);
	out.failed |= json->failed;
	buffer_free(json);
	*json = out;
}
