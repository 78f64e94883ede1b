/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_PROTOBUF_H
#define _PAXOS_ETCD_PROTOBUF_H

#include "message.h"

/* What a request may take in memory, and how deep it may be. */
#define REQUEST_MEMORY (16 << 20)
#define REQUEST_DEPTH  64

/*
 * Read @bytes into @to, which is cleared or has fields already. Texts and byte fields
 * stay where they are in @bytes; all else is taken from @arena. Returns NULL, or what
 * is wrong.
 */
const char *protobuf_read(const struct message *message, void *to,
			  struct bytes bytes, struct arena *arena);

/**
 * struct tail - a message being written from its end, so that lengths are known when
 *		 they are written; all 0 at first
 * @bytes: memory of @size; the message is at its end
 * @length: of the message
 * @failed: there was no memory
 */
struct tail {
	uint8_t *bytes;
	size_t size;
	size_t length;
	bool failed;
};

/* Write before what is there. */
void protobuf_write(const struct message *message, const void *from,
		    struct tail *tail);
/* Keeps memory only if it is little. */
void tail_empty(struct tail *tail);

static inline const uint8_t *tail_at(const struct tail *tail)
{
	return tail->length ? tail->bytes + tail->size - tail->length :
			      (const uint8_t *)"";
}

#endif
