/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_MESSAGE_H
#define _PAXOS_ETCD_MESSAGE_H

/*
 * Messages are C structs. Tables say which member is which field of the protobuf
 * message, so that one reader and one writer each for protobuf and JSON serve all
 * of them. Fields that are absent are 0, as proto3 has it.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* Without a 0 at the end. */
struct bytes {
	const uint8_t *at;
	size_t length;
};

/* Of a repeated field: an array. */
struct list {
	void *items;
	size_t n;
};

enum field_kind {
	KIND_BOOL,	/* bool */
	KIND_INT32,	/* int32_t */
	KIND_INT64,	/* int64_t */
	KIND_UINT32,	/* uint32_t */
	KIND_UINT64,	/* uint64_t */
	KIND_ENUM,	/* int32_t */
	KIND_BYTES,	/* struct bytes */
	KIND_STRING,	/* struct bytes, UTF-8 */
	KIND_MESSAGE,	/* a pointer to its struct; NULL: absent */
};

/**
 * struct field - of a message
 * @name: in the .proto, and in JSON
 * @number: in protobuf
 * @kind: enum field_kind
 * @repeated: the member is a struct list of such; of messages, it holds the structs
 * @offset: of the member
 * @message: KIND_MESSAGE: which
 * @names: KIND_ENUM: in JSON, ends with NULL
 */
struct field {
	const char *name;
	uint8_t number;
	uint8_t kind;
	bool repeated;
	uint16_t offset;
	const struct message *message;
	const char *const *names;
};

/**
 * struct message - how a struct of @size stands in protobuf and JSON
 * @choice: the fields, which are messages, are a "oneof": the last that comes is set, and
 *	    no other
 */
struct message {
	size_t size;
	const struct field *fields;
	unsigned int n_fields;
	bool choice;
};

/* Of one in the list of a repeated field. */
size_t item_size(const struct field *field);
/* @field has come: if @message is a choice, forget the others in @to. */
void message_choose(const struct message *message, void *to,
		    const struct field *field);

/* Is the member at @at 0, which is the same as absent? */
static inline bool field_empty(const struct field *field, const void *at)
{
	if (field->repeated)
		return !((const struct list *)at)->n;
	switch (field->kind) {
	case KIND_BOOL:
		return !*(const bool *)at;
	case KIND_INT32:
	case KIND_UINT32:
	case KIND_ENUM:
		return !*(const uint32_t *)at;
	case KIND_BYTES:
	case KIND_STRING:
		return !((const struct bytes *)at)->length;
	case KIND_MESSAGE:
		return !*(const void *const *)at;
	default:
		return !*(const uint64_t *)at;
	}
}

static inline bool bytes_are(struct bytes bytes, const char *text)
{
	return bytes.length == strlen(text) &&
	       !memcmp(bytes.at, text, bytes.length);
}

/*
 * An arena: memory that is given back all at once.
 *
 * arena_take() returns cleared memory, aligned for any struct; NULL if that would
 * exceed @most, or if there is none. arena_free(NULL) does nothing.
 */
struct arena;

struct arena *arena_new(size_t most);
void arena_free(struct arena *arena);
void *arena_take(struct arena *arena, size_t size);
/*
 * Memory for bytes that arrive bit by bit, which is not cleared. @at is NULL, or the last
 * result, after which nothing else was taken. Returns where its bytes are now, or NULL.
 */
void *arena_grow(struct arena *arena, void *at, size_t size);

/*
 * All arenas share one budget.
 *
 * arena_memory(): how much of it @arena takes.
 * arena_budget_charge(): other memory for requests, of which *@charged bytes are in the
 * budget, now has @size. False: that does not fit, and nothing has changed.
 * arena_budget_short(): three quarters are used.
 */
size_t arena_memory(const struct arena *arena);
bool arena_budget_charge(size_t *charged, size_t size);
bool arena_budget_short(void);

#endif
