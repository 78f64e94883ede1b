// SPDX-License-Identifier: GPL-2.0
/*
 * Some of etcd's methods over a few keys in memory, in place of the store: what is
 * tested here is the way to them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "echo.h"
#include "gateway/etcd/cluster.h"
#include "gateway/etcd/privileged.h"
#include "gateway/store/blocked.h"
#include "gateway/store/claim.h"
#include "gateway/store/leader.h"
#include "gateway/store/scope.h"
#include "gateway/store/usage.h"
#include "gateway/store/store.h"

#define KEYS 64
#define CALLS 32768

static struct pair {
	uint8_t key[64];
	size_t key_length;
	uint8_t *value;
	size_t length;
	int64_t revision;
} pairs[KEYS];

static int64_t revision = 1;
struct echo echo;

int store_start(struct gateway *gateway, char *error, size_t size)
{
	(void)gateway;
	(void)error;
	(void)size;
	return 0;
}

void echo_clear(void)
{
	unsigned int i;

	for (i = 0; i < KEYS; i++)
		free(pairs[i].value);
	memset(pairs, 0, sizeof(pairs));
	revision = 1;
	memset(&echo, 0, sizeof(echo));
}

void store_stop(struct gateway *gateway)
{
	(void)gateway;
	echo_clear();
}

void methods_start(struct gateway *gateway)
{
	(void)gateway;
}

int claim_start(struct gateway *gateway, char *error, size_t size)
{
	(void)gateway, (void)error, (void)size;
	return 0;
}

void cluster_first_keys(struct gateway *gateway, struct paxos_item *puts)
{
	(void)gateway, (void)puts;
}

int scope_confine(struct gateway *gateway)
{
	(void)gateway;
	return 0;
}

void privileged_scope(struct scope *scope, const struct settings *settings)
{
	(void)scope, (void)settings;
}

void privileged_allow(const struct settings *settings)
{
	(void)settings;
}

int usage_start(struct gateway *gateway)
{
	(void)gateway;
	return 0;
}

int blocked_start(struct gateway *gateway)
{
	(void)gateway;
	return 0;
}

void blocked_stop(void)
{
}

int leader_start(struct gateway *gateway)
{
	(void)gateway;
	return 0;
}

void leader_stop(struct gateway *gateway)
{
	(void)gateway;
}

static struct pair *find(struct bytes key)
{
	unsigned int i;

	for (i = 0; i < KEYS; i++)
		if (pairs[i].key_length == key.length &&
		    (!key.length || !memcmp(pairs[i].key, key.at, key.length)))
			return &pairs[i];
	return NULL;
}

static struct api_key_value show(const struct pair *pair)
{
	return (struct api_key_value){
		.key = { pair->key, pair->key_length },
		.value = { pair->value, pair->length },
		.mod_revision = pair->revision,
	};
}

static struct call *late;
static const struct api_range_request *late_request;

static void range(struct call *call, const void *context)
{
	const struct api_range_request *request = context;
	struct api_response_header header = { .revision = revision };
	struct pair *pair = request->key.length ? find(request->key) : NULL;
	struct api_key_value kv;
	struct api_range_response response = { .header = &header };

	echo.taken++;
	if (echo.late) {
		echo.late = false;
		late = call;
		late_request = request;
		return;
	}
	if (!request->key.length) {
		call_fail(call, GRPC_INVALID_ARGUMENT,
			  "etcdserver: key is not provided");
		return;
	}
	if (pair) {
		kv = show(pair);
		response.kvs = (struct list){ &kv, 1 };
		response.count = 1;
	}
	call_reply(call, &response);
}

struct bytes echo_answer(void)
{
	const struct bytes key = late_request->key;

	range(late, late_request);
	return key;
}

/* Those who watch, and hold back while their client does not read. */
static struct call *watchers[CALLS];
static unsigned int n_watchers;

static void tell(const struct pair *pair)
{
	struct api_response_header header = { .revision = revision };
	struct api_key_value kv = show(pair);
	struct api_event event = { .kv = &kv };
	const struct api_watch_response response = {
		.header = &header,
		.events = { &event, 1 },
	};
	unsigned int i;

	for (i = 0; i < n_watchers; i++)
		if (call_full(watchers[i]))
			echo.held++;
		else
			call_reply(watchers[i], &response);
}

static void put(struct call *call, const void *context)
{
	const struct api_put_request *request = context;
	struct api_response_header header = { .revision = revision + 1 };
	const struct api_put_response response = { .header = &header };
	struct pair *pair = find(request->key) ?: find((struct bytes){ 0 });

	if (!pair || !request->key.length ||
	    request->key.length > sizeof(pair->key)) {
		call_fail(call, GRPC_RESOURCE_EXHAUSTED,
			  "100%% full: \xc3\xa9");
		return;
	}
	revision++;
	memcpy(pair->key, request->key.at, request->key.length);
	pair->key_length = request->key.length;
	free(pair->value);
	pair->value = malloc(request->value.length + 1);
	if (request->value.length)
		memcpy(pair->value, request->value.at, request->value.length);
	pair->length = request->value.length;
	pair->revision = revision;
	call_reply(call, &response);
	tell(pair);
}

static void watch(struct call *call, const void *context)
{
	const struct api_watch_request *request = context;
	struct api_response_header header = { .revision = revision };
	const struct api_watch_response response = {
		.header = &header,
		.created = request->create_request,
		.canceled = request->cancel_request,
	};

	if (!*call_context(call) && n_watchers < CALLS) {
		watchers[n_watchers++] = call;
		*call_context(call) = call;
	}
	call_reply(call, &response);
}

static void watch_closed(struct call *call)
{
	(void)call;
	echo.closed++;
}

static void watch_gone(struct call *call)
{
	unsigned int i;

	echo.gone++;
	for (i = 0; i < n_watchers; i++)
		if (watchers[i] == call)
			watchers[i--] = watchers[--n_watchers];
}

static void watch_room(struct call *call)
{
	(void)call;
	echo.room++;
}

/* Each is answered with the time that it asked for. */
static void keep_alive(struct call *call, const void *context)
{
	const struct api_lease_keep_alive_request *request = context;
	const struct api_lease_keep_alive_response response = {
		.id = request->id,
		.ttl = 10,
	};

	call_reply(call, &response);
}

/* Without this, a stream that is broken off would wait for its answer. */
static void keep_alive_gone(struct call *call)
{
	(void)call;
}

/* Never answered: the client has to give up. */
static void lock(struct call *call, const void *request)
{
	(void)call;
	(void)request;
	echo.taken++;
}

static void lock_gone(struct call *call)
{
	(void)call;
	echo.gone++;
}

void probe_start(struct probe *probe, struct gateway *gateway, unsigned int what,
		 void (*done)(struct probe *probe))
{
	probe->gateway = gateway;
	probe->done = done;
	probe->group = &echo.group;
	echo.probe = probe;
	echo.probed = what;
	if (!echo.late)
		done(probe);
}

void probe_stop(struct probe *probe)
{
	(void)probe;
	echo.gone++;
}

uint64_t probe_leader_changes(struct gateway *gateway)
{
	(void)gateway;
	return 1;
}

const struct method methods[] = { { .path = "/etcdserverpb.KV/Range",
				    .json = { "kv/range" },
				    .request = &api_range_request,
				    .response = &api_range_response,
				    .take = range },
				  { .path = "/etcdserverpb.KV/Put",
				    .json = { "kv/put" },
				    .request = &api_put_request,
				    .response = &api_put_response,
				    .take = put },
				  { .path = "/etcdserverpb.Watch/Watch",
				    .json = { "watch" },
				    .request = &api_watch_request,
				    .response = &api_watch_response,
				    .many_requests = true,
				    .many_responses = true,
				    .take = watch,
				    .closed = watch_closed,
				    .gone = watch_gone,
				    .room = watch_room },
				  { .path = "/etcdserverpb.Lease/LeaseKeepAlive",
				    .json = { "lease/keepalive" },
				    .request = &api_lease_keep_alive_request,
				    .response = &api_lease_keep_alive_response,
				    .many_requests = true,
				    .many_responses = true,
				    .take = keep_alive,
				    .gone = keep_alive_gone },
				  { .path = "/v3lockpb.Lock/Lock",
				    .json = { "lock/lock" },
				    .request = &api_lock_request,
				    .response = &api_lock_response,
				    .take = lock,
				    .gone = lock_gone },
				  { 0 } };
