// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "watch_events.h"

/* Changes, as a client of a watch gets them. */

#define FRAGMENT (1536 << 10)	/* etcd's limit for a request */

void watch_wish_set(struct watch_wish *wish,
		    const struct api_watch_create_request *request)
{
	const int32_t *filter = request->filters.items;
	size_t i;

	wish->id = request->watch_id;
	wish->before = request->prev_kv;
	wish->fragment = request->fragment;
	for (i = 0; i < request->filters.n; i++) {
		wish->no_puts |= filter[i] == API_FILTER_NOPUT;
		wish->no_deletes |= filter[i] == API_FILTER_NODELETE;
	}
}

static size_t size_of(const struct api_event *event)
{
	size_t size = 64 + event->kv->key.length + event->kv->value.length;

	if (event->prev_kv)
		size += 64 + event->prev_kv->key.length +
			event->prev_kv->value.length;
	return size;
}

/* How many of these go into one answer? At least one does. */
static size_t part(const struct watch_wish *wish, const struct api_event *events,
		   size_t n)
{
	size_t size = 0, i;

	for (i = 0; wish->fragment && i < n; i++) {
		size += size_of(&events[i]);
		if (i && size > FRAGMENT)
			return i;
	}
	return n;
}

int watch_send(struct call *call, const struct watch_wish *wish,
		const struct change *changes, size_t n, uint64_t revision)
{
	struct api_watch_response response = { .watch_id = wish->id };
	static struct api_event *events;
	static size_t room;
	struct api_key_value *kv;
	size_t i, wanted = 0, at, length;

	/* Two pairs for each event follow the events. */
	if (n > room) {
		struct api_event *more =
			realloc(events, n * (sizeof(*more) + 2 * sizeof(*kv)));

		if (!more)
			return -1;
		events = more;
		room = n;
	}
	for (i = 0; i < n; i++) {
		const struct change *change = &changes[i];
		const bool put = change->kv.version;

		if (put ? wish->no_puts : wish->no_deletes)
			continue;
		kv = (struct api_key_value *)(events + room) + 2 * wanted;
		kv[0] = answer_pair(&change->kv);
		kv[1] = answer_pair(&change->before);
		events[wanted++] = (struct api_event){
			.type = put ? API_EVENT_PUT : API_EVENT_DELETE,
			.kv = &kv[0],
			.prev_kv = wish->before && kv[1].version ? &kv[1] : NULL,
		};
	}
	response.header = answer_header(call_gateway(call), revision);
	for (at = 0; at < wanted; at += length) {
		length = part(wish, events + at, wanted - at);
		response.fragment = at + length < wanted;
		response.events = (struct list){ .items = events + at,
						 .n = length };
		call_reply(call, &response);
	}
	return wanted;
}
