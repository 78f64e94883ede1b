// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "migrate/show.h"
#include "scan.h"

/*
 * etcd limits a page by keys, not by bytes, and counts all remaining keys for each
 * page. So pages grow while they are small. PAGE_FIRST of the largest values fit
 * in RESPONSE_MAX.
 */
#define PAGE_FIRST	16
#define PAGE_MAX	4096
#define PAGE_BYTES	(4 << 20)

static const struct bytes zero = { (const uint8_t *)"", 1 };

static const struct rpc range = {
	"/etcdserverpb.KV/Range", &api_range_request, &api_range_response
};
static const struct rpc leases = {
	"/etcdserverpb.Lease/LeaseLeases", &api_lease_leases_request, &api_lease_leases_response
};
static const struct rpc time_to_live = {
	"/etcdserverpb.Lease/LeaseTimeToLive", &api_lease_time_to_live_request,
	&api_lease_time_to_live_response
};

static void read_page(struct scan *scan)
{
	struct api_range_request *request = &scan->request;
	struct remote *remote = scan->remote;

	while (!(scan->page = remote_try(remote, &range, request))) {
		if (strstr(remote->client.error, "has been compacted"))
			errx(EXIT_FAILURE,
			     "%s compacted revision %" PRId64 " while it was being read, so it is still in use. Stop its clients, and try again",
			     remote->name, request->revision);
		if (remote->client.status != GRPC_RESOURCE_EXHAUSTED || request->limit == 1)
			remote_fail(remote, &range);
		request->limit = request->limit > PAGE_FIRST ? PAGE_FIRST : 1;
	}
	scan->at = 0;
	if (remote->client.body.length < PAGE_BYTES && request->limit < PAGE_MAX)
		request->limit *= 2;
	else if (remote->client.body.length > 2 * PAGE_BYTES && request->limit > 1)
		request->limit /= 2;
}

static void go_after(struct scan *scan, struct bytes key)
{
	buffer_empty(&scan->from);
	buffer_add(&scan->from, key.at, key.length);
	buffer_add(&scan->from, zero.at, zero.length);
	if (scan->from.failed)
		needed(NULL);
	scan->request.key = (struct bytes){ buffer_at(&scan->from), scan->from.length };
}

static const struct api_key_value *scan_next(struct view *view)
{
	struct scan *scan = (struct scan *)view;
	const struct api_key_value *pair;

	if (!scan->page || (scan->at == scan->page->kvs.n && scan->page->more))
		read_page(scan);
	if (scan->at == scan->page->kvs.n) {
		if (scan->read != view->count)
			errx(EXIT_FAILURE,
			     "%s counted %" PRId64 " keys, but returned %" PRId64,
			     view->name, view->count, scan->read);
		return NULL;
	}
	pair = (const struct api_key_value *)scan->page->kvs.items + scan->at++;
	if (!pair->key.length)
		errx(EXIT_FAILURE, "%s returned an empty key", view->name);
	scan->read++;
	if (scan->at == scan->page->kvs.n)
		go_after(scan, pair->key);
	return pair;
}

void scan_rewind(struct scan *scan)
{
	scan->request = (struct api_range_request){
		.key = zero,
		.range_end = zero,
		.limit = PAGE_FIRST,
		.revision = scan->view.revision,
	};
	scan->page = NULL;
	scan->read = 0;
}

void scan_leases(struct scan *scan)
{
	const struct api_lease_leases_response *list =
		remote_call(scan->remote, &leases, &(struct api_lease_leases_request){ 0 });
	const struct api_lease_time_to_live_response *found;
	const struct api_lease_status *listed = list->leases.items;
	struct view *view = &scan->view;
	const size_t n = list->leases.n;
	size_t i;

	free(view->leases);
	view->leases = needed(calloc(n + 1, sizeof(*view->leases)));
	for (i = 0; i < n; i++)
		view->leases[i].id = listed[i].id;
	show_phase("reading leases");
	for (i = view->n_leases = 0; i < n; i++) {
		const struct api_lease_time_to_live_request request = {
			.id = view->leases[i].id,
		};

		found = remote_call(scan->remote, &time_to_live, &request);
		if (found->granted_ttl > 0)
			view->leases[view->n_leases++] =
				(struct lease){ request.id, found->granted_ttl };
		show_progress(i + 1, n);
	}
	view_sort_leases(view);
}

void scan_open(struct scan *scan, struct remote *remote)
{
	const struct api_range_request all = {
		.key = zero,
		.range_end = zero,
		.count_only = true,
	};
	const struct api_range_response *counted = remote_call(remote, &range, &all);

	if (!counted->header)
		errx(EXIT_FAILURE, "%s returned no revision", remote->name);
	*scan = (struct scan){
		.view.name = remote->name,
		.view.revision = counted->header->revision,
		.view.count = counted->count,
		.view.next = scan_next,
		.remote = remote,
		.cluster = counted->header->cluster_id,
	};
	scan_rewind(scan);
	scan_leases(scan);
}

static struct api_key_value *duplicate(const struct api_key_value *pair)
{
	struct api_key_value *copy =
		needed(malloc(sizeof(*copy) + pair->key.length + pair->value.length));
	uint8_t *bytes = (uint8_t *)(copy + 1);

	*copy = *pair;
	copy->key.at = memcpy(bytes, pair->key.at, pair->key.length);
	copy->value.at = bytes + pair->key.length;
	if (pair->value.length)
		memcpy(bytes + pair->key.length, pair->value.at, pair->value.length);
	return copy;
}

struct api_key_value **scan_all(struct scan *scan, size_t *n,
				void (*each)(const struct api_key_value *pair,
					     void *context),
				void *context)
{
	struct view *view = &scan->view;
	struct api_key_value **pairs = needed(calloc((size_t)view->count + 1, sizeof(*pairs)));
	const struct api_key_value *pair;

	show_phase("reading keys");
	for (*n = 0; (pair = scan_next(view));) {
		show_progress(scan->read, view->count);
		if (scan->read > view->count || view_expired(view, pair))
			continue;
		if (each)
			each(pair, context);
		pairs[(*n)++] = duplicate(pair);
	}
	return pairs;
}
