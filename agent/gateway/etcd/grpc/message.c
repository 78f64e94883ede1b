// SPDX-License-Identifier: GPL-2.0
#include "message.h"

size_t item_size(const struct field *field)
{
	switch (field->kind) {
	case KIND_BOOL:
		return sizeof(bool);
	case KIND_UINT32:
	case KIND_ENUM:
		return sizeof(int32_t);
	case KIND_BYTES:
	case KIND_STRING:
		return sizeof(struct bytes);
	case KIND_MESSAGE:
		return field->message->size;
	default:
		return sizeof(int64_t);
	}
}

void message_choose(const struct message *message, void *to,
		    const struct field *field)
{
	const struct field *other = message->fields;
	unsigned int i;

	for (i = 0; message->choice && i < message->n_fields; i++, other++)
		if (other != field)
			*(void **)((uint8_t *)to + other->offset) = NULL;
}
