/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_BUFFER_H
#define _PAXOS_ETCD_BUFFER_H

/* Bytes that are added at the end and taken from the beginning. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/**
 * struct buffer - all 0 at first
 * @bytes: memory of @size
 * @from: where what is left begins
 * @length: of what is left
 * @failed: there was no memory: something is missing
 */
struct buffer {
	uint8_t *bytes;
	size_t size;
	size_t from;
	size_t length;
	bool failed;
};

/* Where @length more bytes can be written, or NULL; then buffer_added(). */
void *buffer_room(struct buffer *buffer, size_t length);
void buffer_add(struct buffer *buffer, const void *bytes, size_t length);
void buffer_text(struct buffer *buffer, const char *text);
void buffer_drop(struct buffer *buffer, size_t length);
/* Keeps memory only if it is little. */
void buffer_empty(struct buffer *buffer);
void buffer_free(struct buffer *buffer);

static inline const uint8_t *buffer_at(const struct buffer *buffer)
{
	return buffer->length ? buffer->bytes + buffer->from : (const uint8_t *)"";
}

static inline void buffer_added(struct buffer *buffer, size_t length)
{
	buffer->length += length;
}

#endif
