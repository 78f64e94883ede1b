// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "range.h"
#include "gateway/store/space.h"

bool range_sorts(const struct api_range_request *request)
{
	return request->sort_target != API_BY_KEY ||
	       request->sort_order == API_SORT_DESCEND;
}

bool range_filters(const struct api_range_request *request)
{
	return request->min_mod_revision || request->max_mod_revision ||
	       request->min_create_revision || request->max_create_revision;
}

/* Does the answer depend on more pairs than its limit says? */
static bool chooses(const struct api_range_request *request)
{
	return range_sorts(request) || range_filters(request);
}

static uint64_t limit_of(const struct range *range)
{
	const struct api_range_request *request = range->request;

	if (range->raw || request->limit <= 0 || !request->range_end.length ||
	    chooses(request))
		return 0;
	return request->limit;
}

static uint32_t shown(const struct range *range)
{
	const struct api_range_request *request = range->request;

	if (request->count_only && !range->raw)
		return PAXOS_F_COUNT;
	if (request->keys_only && request->sort_target != API_BY_VALUE)
		return PAXOS_F_KEYS;
	return 0;
}

/* Locks and elections want the oldest or the newest key, which the store finds by itself. */
static uint32_t picked(const struct range *range)
{
	const struct api_range_request *request = range->request;

	if (range->raw || request->count_only || request->limit != 1 ||
	    request->sort_target != API_BY_CREATE || !request->range_end.length ||
	    request->min_mod_revision || request->max_mod_revision ||
	    request->min_create_revision || request->max_create_revision < 0)
		return 0;
	if (request->sort_order == API_SORT_DESCEND)
		return range->old_module ? 0 : PAXOS_F_NEWEST;
	return request->max_create_revision ? 0 : PAXOS_F_OLDEST;
}

/*
 * Below a maximum, only a second key shows that there are more: an older one, or else one
 * that was created with the first. True: it was asked for.
 */
static bool pick_second(struct range *range)
{
	const struct api_key_value *first = range->kvs;
	struct scan *scan = &range->scan;
	bool older;

	if (!range->request->max_create_revision) {
		range->more = range->count > 1;
		return false;
	}
	if (range->n != 1 || range->count == 1 || range->picks == 2)
		return false;
	older = !range->picks++;
	range->paged = true;
	scan->number = first->create_revision + !older;
	scan_resume(scan, range->revision, older ? paxos_string("") : to_store(&first->key));
	return true;
}

static void take_get(struct store_call *ask, const struct paxos_result *answer);

static void ask_first_page(struct range *range, enum read_purpose purpose)
{
	const uint64_t newest = range->request->max_create_revision;
	struct scan *scan = &range->scan;

	scan_set_range(scan, range->gateway, &range->request->key, &range->request->range_end);
	scan->purpose = purpose;
	scan->revision = range->revision;
	scan->limit = limit_of(range);
	scan->number = newest ? newest + 1 : 0;
	range->picks = 0;
	/* Without a limit, all are counted here. */
	scan->flags |= shown(range) | picked(range) |
		       (scan->limit || picked(range) ? PAXOS_F_TOTAL : 0);
	scan_start(scan, range->gateway->store, take_get);
}

static bool make_room(struct range *range, size_t more)
{
	struct api_key_value *kvs;
	size_t room = range->n + more;

	if (room <= range->room)
		return true;
	if (range->n && room < 2 * range->room)
		room = 2 * range->room;
	kvs = arena_take(range->arena, room * sizeof(*kvs));
	if (!kvs)
		return false;
	if (range->n)
		memcpy(kvs, range->kvs, range->n * sizeof(*kvs));
	range->kvs = kvs;
	range->room = room;
	return true;
}

static bool keep_bytes(struct range *range, struct bytes *bytes)
{
	uint8_t *copy;

	if (!bytes->length)
		return true;
	copy = arena_take(range->arena, bytes->length);
	if (!copy)
		return false;
	bytes->at = memcpy(copy, bytes->at, bytes->length);
	return true;
}

bool range_keep(struct range *range)
{
	struct api_key_value *kv;

	for (; range->borrowed; range->borrowed--) {
		kv = &range->kvs[range->n - range->borrowed];
		if (!keep_bytes(range, &kv->key) || !keep_bytes(range, &kv->value))
			return false;
	}
	return true;
}

bool range_take(struct range *range, const struct paxos_result *answer, bool keep)
{
	const struct paxos_pair *pair;
	size_t i;

	if (!make_room(range, answer->n_pairs))
		return false;
	range->borrowed = 0;
	for (i = 0; i < answer->n_pairs; i++) {
		pair = &answer->pairs[i];
		/* The prefix by itself is no client's key. */
		if (!pair->key.length)
			continue;
		range->kvs[range->n++] = answer_pair(pair);
		range->bytes += pair->key.length + pair->value.length;
		range->borrowed++;
	}
	return !keep || range_keep(range);
}

static void take_get(struct store_call *ask, const struct paxos_result *answer)
{
	struct paxos_result failed = { .error = -EOVERFLOW, .text = "" };
	struct range *range = (struct range *)ask;
	const uint64_t limit = limit_of(range);
	const size_t before = range->n;
	const bool picks = picked(range);
	bool more;

	if (answer->error == -EOPNOTSUPP && picked(range) == PAXOS_F_NEWEST && !range->paged) {
		range->old_module = true;
		ask_first_page(range, range->purpose);
		return;
	}
	if (answer->error == -ESTALE && range->now) {
		const enum read_purpose purpose = range->paged ? READ_FOLLOW_UP : range->purpose;

		/* What "now" was is compacted already: begin again. */
		range->paged = false;
		range->n = 0;
		range->bytes = 0;
		range->revision = 0;
		ask_first_page(range, purpose);
		return;
	}
	if (answer->error) {
		range->done(range, answer);
		return;
	}
	more = answer->more;
	if (!range->paged)
		range->count = answer->count;
	if (!range_take(range, answer, !range->page && (range->keep || more || picks))) {
		range->done(range, &failed);
		return;
	}
	range->revision = answer->revision;
	range->more = more && limit && range->n >= limit;
	if (range->page)
		range->page(range);
	if (more && !range->more && range->n > before) {
		if (range->page)
			range->n = 0;
		range->paged = true;
		range->scan.limit = limit ? limit - range->n : 0;
		scan_next(&range->scan, answer);
		return;
	}
	if (picks && pick_second(range))
		return;
	if (!limit && !picks && shown(range) != PAXOS_F_COUNT)
		range->count = range->n;
	range->done(range, answer);
}

void range_for(struct range *range, struct call *call)
{
	range->call = call;
	range->gateway = call_gateway(call);
	range->arena = call_arena(call);
}

void range_read(struct range *range)
{
	range->now = !range->revision;
	ask_first_page(range, range->purpose);
}

bool range_wants(const struct api_range_request *request,
		 const struct api_key_value *kv)
{
	return (!request->max_mod_revision ||
		kv->mod_revision <= request->max_mod_revision) &&
	       (!request->min_mod_revision ||
		kv->mod_revision >= request->min_mod_revision) &&
	       (!request->max_create_revision ||
		kv->create_revision <= request->max_create_revision) &&
	       (!request->min_create_revision ||
		kv->create_revision >= request->min_create_revision);
}

static int order_numbers(int64_t a, int64_t b)
{
	return a < b ? -1 : a > b;
}

/* Pairs that are equal in this stay in the order of their keys. */
static int order(const void *left, const void *right, void *context)
{
	const struct api_range_request *request = context;
	const struct api_key_value *a = left, *b = right;
	int result = 0;

	switch (request->sort_target) {
	case API_BY_VERSION:
		result = order_numbers(a->version, b->version);
		break;
	case API_BY_CREATE:
		result = order_numbers(a->create_revision, b->create_revision);
		break;
	case API_BY_MOD:
		result = order_numbers(a->mod_revision, b->mod_revision);
		break;
	case API_BY_VALUE:
		result = space_order(&a->value, &b->value);
		break;
	default:
		result = space_order(&a->key, &b->key);
	}
	if (!result)
		return space_order(&a->key, &b->key);
	return request->sort_order == API_SORT_DESCEND ? -result : result;
}

struct api_response_header *range_header(struct gateway *gateway,
					 const struct api_range_request *request,
					 uint64_t revision)
{
	/* Whoever reads the past is also told where the present is. */
	if (request->revision > 0 && store_seen(gateway->store) > revision)
		revision = store_seen(gateway->store);
	return answer_header(gateway, revision);
}

void range_answer(struct range *range, struct api_range_response *response)
{
	const struct api_range_request *request = range->request;
	struct api_key_value *kvs = range->kvs;
	size_t i, n = 0;

	response->count = range->count;
	response->more = range->more;
	if (request->count_only)
		return;
	for (i = 0; i < range->n; i++)
		if (range_wants(request, &kvs[i]))
			kvs[n++] = kvs[i];
	if (n > 1 && range_sorts(request))
		qsort_r(kvs, n, sizeof(*kvs), order, (void *)request);
	if (request->limit > 0 && n > (uint64_t)request->limit) {
		n = request->limit;
		response->more = true;
	}
	for (i = 0; request->keys_only && i < n; i++)
		kvs[i].value.length = 0;
	response->kvs = (struct list){ .items = kvs, .n = n };
}
