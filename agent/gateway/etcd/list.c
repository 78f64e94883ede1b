// SPDX-License-Identifier: GPL-2.0
/*
 * Ranges in key order. Concatenated protobuf messages are one message, so each page from the
 * store is encoded by itself. But gRPC needs the total length first. The first pass adds it
 * up, while the carrier holds as many pages as it has room for. If that is not all of them, a
 * second pass reads the rest again at the same revision, as fast as the client takes them.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "gateway/etcd/grpc/protobuf.h"
#include "gateway/refusal.h"
#include "list.h"
#include "range.h"

/* A position in the response: after @key, with @pairs and @bytes before it. */
struct cursor {
	uint64_t pairs;
	size_t bytes;
	size_t length;
	uint8_t *key;
};

/**
 * struct listing - one call
 * @revision: of all pages; 0: the current one, which the first page will name
 * @header, @count: from the first page
 * @at: the end of what was read
 * @held: the end of what the carrier holds
 * @total: bytes of the response; 0 during the first pass
 */
struct listing {
	struct scan scan;
	struct call *call;
	const struct api_range_request *request;
	uint64_t revision;
	struct api_response_header header;
	uint64_t count;
	struct cursor at, held;
	size_t total;
};

static void take_page(struct store_call *ask, const struct paxos_result *page);

static bool is_first(const struct listing *listing)
{
	return !listing->total && !listing->at.length;
}

static void ask_page(struct listing *listing)
{
	const struct api_range_request *request = listing->request;
	struct scan *scan = &listing->scan;

	if (request->limit > 0 && !range_filters(request))
		scan->limit = request->limit - listing->at.pairs;
	if (is_first(listing))
		scan_start(scan, call_gateway(listing->call)->store, take_page);
	else
		scan_resume(scan, listing->revision,
			    (struct paxos_bytes){ listing->at.key, listing->at.length });
}

static void go_on(void *context)
{
	struct listing *listing = context;

	if (!call_takes_parts(listing->call))
		call_end(listing->call);	/* the client has left */
	else if (listing->total && call_full(listing->call))
		call_wait(listing->call, go_on, listing);
	else
		ask_page(listing);
}

/* Set the pairs and @part->more. They are valid until the next page. False: no memory. */
static bool select_pairs(struct listing *listing, const struct paxos_result *page,
			 struct api_range_response *part)
{
	const struct api_range_request *request = listing->request;
	const uint64_t left = request->limit > 0 ? request->limit - listing->at.pairs :
						   UINT64_MAX;
	static struct api_key_value *kvs;
	static size_t room;
	size_t i, n = 0;

	if (page->n_pairs > room) {
		free(kvs);
		kvs = malloc(page->n_pairs * sizeof(*kvs));
		room = kvs ? page->n_pairs : 0;
		if (!kvs)
			return false;
	}
	for (i = 0; i < page->n_pairs && !part->more; i++) {
		kvs[n] = answer_pair(&page->pairs[i]);
		if (!range_wants(request, &kvs[n]))
			continue;
		if (n < left)
			n++;
		else
			part->more = true;
	}
	if (n == left && page->more && !range_filters(request))
		part->more = true;
	part->kvs = (struct list){ .items = kvs, .n = n };
	return true;
}

static bool move_cursor(struct call *call, struct cursor *cursor, uint64_t pairs,
			size_t bytes, struct paxos_bytes key)
{
	if (!cursor->key)
		cursor->key = arena_take(call_arena(call), PAXOS_KV_LONG_KEY_MAX);
	if (!cursor->key || key.length > PAXOS_KV_LONG_KEY_MAX)
		return false;
	cursor->pairs = pairs;
	cursor->bytes = bytes;
	cursor->length = key.length;
	if (key.length)
		memcpy(cursor->key, key.at, key.length);
	return true;
}

static bool copy_cursor(struct call *call, struct cursor *to, const struct cursor *from)
{
	return move_cursor(call, to, from->pairs, from->bytes,
			   (struct paxos_bytes){ from->key, from->length });
}

/* Count @part and give it to the carrier if it is its turn. 0 or an error. */
static int add_part(struct listing *listing, const struct api_range_response *part,
		    struct paxos_bytes key, bool last)
{
	struct cursor *at = &listing->at, *held = &listing->held;
	const bool all_held = held->bytes == at->bytes;
	struct call *call = listing->call;
	static struct tail tail;
	struct bytes bytes;
	int error = 0;

	protobuf_write(&api_range_response, part, &tail);
	bytes = (struct bytes){ tail_at(&tail), tail.length };
	if (tail.failed ||
	    !move_cursor(call, at, at->pairs + part->kvs.n, at->bytes + bytes.length, key))
		error = -ENOMEM;
	else if (listing->total && (last ? at->bytes != listing->total :
					   at->bytes > listing->total))
		error = -EPROTO;	/* the group was created again */
	else if (listing->total)
		call_part(call, bytes);
	else if (all_held && call_part(call, bytes) && !copy_cursor(call, held, at))
		error = -ENOMEM;
	tail_empty(&tail);
	return error;
}

static void fail(struct listing *listing, int error)
{
	answer_fail(listing->call, &(struct paxos_result){ .error = error, .text = "" });
}

static void end_first_pass(struct listing *listing)
{
	struct call *call = listing->call;

	listing->total = listing->at.bytes;
	call_announce(call, listing->total);
	if (listing->held.bytes == listing->total)
		call_end(call);
	else if (copy_cursor(call, &listing->at, &listing->held))
		go_on(listing);
	else
		fail(listing, -ENOMEM);
}

/* The current revision was compacted before the client got anything. */
static void start_again(struct listing *listing)
{
	call_discard_parts(listing->call);
	listing->revision = 0;
	listing->at = (struct cursor){ .key = listing->at.key };
	listing->held = (struct cursor){ .key = listing->held.key };
	go_on(listing);
}

static void take_page(struct store_call *ask, const struct paxos_result *page)
{
	struct listing *listing = (struct listing *)ask;
	struct api_range_response part = { .header = NULL };
	struct paxos_bytes key = { NULL, 0 };
	struct call *call = listing->call;
	bool last;
	int error;

	if (page->error == -ESTALE && listing->request->revision <= 0 && !listing->total) {
		start_again(listing);
		return;
	}
	if (answer_failed(call, page))
		return;
	if (!select_pairs(listing, page, &part)) {
		fail(listing, -ENOMEM);
		return;
	}
	if (is_first(listing)) {
		listing->revision = page->revision;
		listing->count = page->count;
		listing->header = *range_header(call_gateway(call), listing->request,
						page->revision);
	}
	last = part.more || !page->more || !page->n_pairs;
	part.header = listing->at.length ? NULL : &listing->header;
	part.count = last ? listing->count : 0;
	if (last && is_first(listing)) {
		call_reply(call, &part);
		return;
	}
	if (!last)
		key = page->pairs[page->n_pairs - 1].key;
	error = add_part(listing, &part, key, last);
	if (error) {
		fail(listing, error);
	} else if (listing->at.bytes > INT32_MAX) {
		refusal_note(LIMIT_RESPONSE_SIZE);
		call_fail(call, GRPC_RESOURCE_EXHAUSTED,
			  "etcdserver: the range is larger than gRPC's limit of 2 GiB: read it in pages");
	} else if (!last) {
		go_on(listing);
	} else if (!listing->total) {
		end_first_pass(listing);
	} else {
		call_end(call);
	}
}

bool list_start(struct call *call, const struct api_range_request *request,
		enum read_purpose purpose)
{
	struct listing *listing;

	if (!request->range_end.length || request->count_only || range_sorts(request) ||
	    !call_takes_parts(call))
		return false;
	listing = answer_take(call, sizeof(*listing));
	if (!listing)
		return true;
	listing->call = call;
	listing->request = request;
	listing->revision = request->revision > 0 ? request->revision : 0;
	scan_set_range(&listing->scan, call_gateway(call), &request->key, &request->range_end);
	listing->scan.flags |= PAXOS_F_TOTAL | (request->keys_only ? PAXOS_F_KEYS : 0);
	listing->scan.purpose = purpose;
	listing->scan.revision = listing->revision;
	ask_page(listing);
	return true;
}
