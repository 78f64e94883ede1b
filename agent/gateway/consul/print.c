// SPDX-License-Identifier: GPL-2.0
#include <resolv.h>
#include "common/utf8.h"
#include "print.h"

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
	print_number(out, ",\"ModifyIndex\":", entry->mod);
	buffer_text(out, "}");
}
