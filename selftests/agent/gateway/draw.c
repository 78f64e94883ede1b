// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "draw.h"
#include "gateway/etcd/api.h"

#define DEPTH 6

const struct message *const draw_messages[] = {
	&api_range_request,	    &api_range_response,
	&api_put_request,	    &api_put_response,
	&api_delete_range_request,  &api_delete_range_response,
	&api_txn_request,	    &api_txn_response,
	&api_compaction_request,    &api_watch_request,
	&api_watch_response,	    &api_lease_grant_request,
	&api_lease_grant_response,  &api_lease_time_to_live_response,
	&api_lease_leases_response, &api_member_list_response,
	&api_alarm_request,	    &api_alarm_response,
	&api_status_response,	    &api_lock_request,
	&api_campaign_response,	    &api_leader_response,
	&api_hash_kv_response,	    NULL
};

/* splitmix64 (Steele, Lea, Flood 2014) */
uint64_t draw_number(uint64_t *state)
{
	uint64_t z = *state += 0x9e3779b97f4a7c15;

	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return z ^ z >> 31;
}

static void draw_bytes(uint64_t *state, struct bytes *bytes, bool text,
		       struct arena *arena)
{
	static const char *const texts[] = {
		"", "a", "\"quoted\"", "C:\\", "line\nline", "\xc3\xa9t\xc3\xa9",
		"\xf0\x9f\x90\x98 and \x01", "</b>",
	};
	uint8_t *at;
	size_t i;

	if (text) {
		bytes->at = (const uint8_t *)texts[draw_number(state) % 8];
		bytes->length = strlen((const char *)bytes->at);
		return;
	}
	bytes->length = draw_number(state) % (draw_number(state) % 8 ? 8 : 300);
	at = arena_take(arena, bytes->length);
	for (i = 0; i < bytes->length; i++)
		at[i] = draw_number(state);
	bytes->at = at;
}

static void fill(uint64_t *state, const struct message *message, void *to,
		 struct arena *arena, unsigned int depth);

static void draw_value(uint64_t *state, const struct field *field, void *at,
		       struct arena *arena, unsigned int depth)
{
	/* As many short numbers as long ones. */
	const uint64_t number = draw_number(state) >> draw_number(state) % 64;

	switch (field->kind) {
	case KIND_BOOL:
		*(bool *)at = number & 1;
		break;
	case KIND_ENUM:
		*(int32_t *)at = number % 6;
		break;
	case KIND_UINT32:
		*(uint32_t *)at = number;
		break;
	case KIND_INT64:
	case KIND_UINT64:
		*(uint64_t *)at = number;
		break;
	case KIND_BYTES:
	case KIND_STRING:
		draw_bytes(state, at, field->kind == KIND_STRING, arena);
		break;
	case KIND_MESSAGE:
		fill(state, field->message, at, arena, depth + 1);
	}
}

static void fill(uint64_t *state, const struct message *message, void *to,
		 struct arena *arena, unsigned int depth)
{
	const struct field *field;
	struct list *list;
	unsigned int n;
	uint8_t *at;
	size_t i;

	for (n = 0; n < message->n_fields; n++) {
		field = &message->fields[n];
		at = (uint8_t *)to + field->offset;
		if (draw_number(state) % 3 == 0 ||
		    (field->kind == KIND_MESSAGE && depth == DEPTH))
			continue;
		if (field->repeated) {
			list = (struct list *)at;
			list->n = draw_number(state) % 4;
			list->items =
				arena_take(arena, list->n * item_size(field));
			for (i = 0; i < list->n; i++)
				draw_value(state, field,
					   (uint8_t *)list->items +
						   i * item_size(field),
					   arena, depth);
			continue;
		}
		message_choose(message, to, field);
		if (field->kind == KIND_MESSAGE) {
			*(void **)at = arena_take(arena, field->message->size);
			at = *(void **)at;
		}
		draw_value(state, field, at, arena, depth);
	}
}

void *draw_message(uint64_t *state, const struct message *message,
		   struct arena *arena)
{
	void *to = arena_take(arena, message->size);

	fill(state, message, to, arena, 0);
	return to;
}
