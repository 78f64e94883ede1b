// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "buffer.h"

#define LEAST 1024
#define KEPT  16384

void *buffer_room(struct buffer *buffer, size_t length)
{
	size_t size = buffer->size ?: LEAST;
	uint8_t *bytes;

	if (buffer->failed)
		return NULL;
	if (buffer->size - buffer->from - buffer->length >= length)
		return buffer->bytes + buffer->from + buffer->length;
	if (buffer->from >= buffer->length &&
	    buffer->size - buffer->length >= length) {
		memcpy(buffer->bytes, buffer_at(buffer), buffer->length);
		buffer->from = 0;
		return buffer->bytes + buffer->length;
	}
	while (size - buffer->length < length)
		size *= 2;
	bytes = malloc(size);
	if (!bytes) {
		buffer->failed = true;
		return NULL;
	}
	if (buffer->length)
		memcpy(bytes, buffer_at(buffer), buffer->length);
	free(buffer->bytes);
	buffer->bytes = bytes;
	buffer->size = size;
	buffer->from = 0;
	return bytes + buffer->length;
}

void buffer_add(struct buffer *buffer, const void *bytes, size_t length)
{
	void *room = length ? buffer_room(buffer, length) : NULL;

	if (!room)
		return;
	memcpy(room, bytes, length);
	buffer->length += length;
}

void buffer_text(struct buffer *buffer, const char *text)
{
	buffer_add(buffer, text, strlen(text));
}

void buffer_drop(struct buffer *buffer, size_t length)
{
	buffer->from += length;
	buffer->length -= length;
	if (!buffer->length)
		buffer_empty(buffer);
}

void buffer_empty(struct buffer *buffer)
{
	if (buffer->size > KEPT)
		buffer_free(buffer);
	buffer->from = 0;
	buffer->length = 0;
	buffer->failed = false;
}

void buffer_free(struct buffer *buffer)
{
	free(buffer->bytes);
	memset(buffer, 0, sizeof(*buffer));
}
