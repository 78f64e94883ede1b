/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_MESSAGE_H
#define _PAXOS_ETCD_MESSAGE_H

/*
 * Messages are C structs. Tables say which member is which field of the protobuf
 * message, so that one reader and one writer each for protobuf and JSON serve all
 * of them. Fields that are absent are 0, as proto3 has it.
 */

#include "gateway/arena.h"

enum field_kind {
	KIND_BOOL,	/* bool */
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

#endif
