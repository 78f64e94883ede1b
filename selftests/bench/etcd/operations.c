// SPDX-License-Identifier: GPL-2.0
/* The requests, and what their responses must contain. */
#include <string.h>
#include "client.h"

#define TXN_KEYS	128	/* etcd's limit */
#define PAGE_KEYS	500	/* as Kubernetes lists */
#define KEY_SIZE	15	/* a prefix of 8 characters, and 7 digits */

#define OWN		"/client/"
#define LOADED		"/loaded/"
#define LOADED_END	"/loaded0"
#define WATCHED		"/events/"
#define WATCHED_END	"/events0"

/* etcd's rpc.proto and kv.proto */
enum {
	KEY = 1,	/* in all that have one */
	HEADER = 1, HEADER_REVISION = 3,
	PUT_VALUE = 2, KV_VALUE = 5,
	RANGE_END = 2, RANGE_LIMIT = 3, RANGE_REVISION = 4, RANGE_KVS = 2, RANGE_COUNT = 4,
	TXN_SUCCESS = 2, OP_PUT = 2,
	WATCH_CREATE = 1, WATCH_CREATED = 3, WATCH_CANCELED = 4, WATCH_EVENTS = 11,
	EVENT_KV = 2,
};

static const char put_path[] = "/etcdserverpb.KV/Put";
static const char range_path[] = "/etcdserverpb.KV/Range";
static struct message request;
static uint64_t list_revision;
uint32_t n_keys;

/* A value starts with its key. */
static const char *value_of(const char *prefix, uint32_t number)
{
	static char value[VALUE_SIZE];
	int i;

	memcpy(value, prefix, 8);
	for (i = KEY_SIZE - 1; i >= 8; i--, number /= 10)
		value[i] = '0' + number % 10;
	return value;
}

static void start_with_key(struct message *to, const char *prefix, uint32_t number)
{
	to->length = 0;
	protobuf_add_bytes(to, KEY, value_of(prefix, number), KEY_SIZE);
}

static void make_put(struct message *to, const char *prefix, uint32_t number)
{
	start_with_key(to, prefix, number);
	protobuf_add_bytes(to, PUT_VALUE, value_of(prefix, number), VALUE_SIZE);
}

/* Sets @client->key and returns its prefix. Every run draws the same keys. */
static const char *choose_key(struct client *client)
{
	static uint64_t state;

	state = state * 6364136223846793005ULL + 1442695040888963407ULL;
	client->key = n_keys ? (state >> 32) % n_keys : client->id;
	return n_keys ? LOADED : OWN;
}

static bool ask_put(struct client *client)
{
	const char *prefix = choose_key(client);

	make_put(&request, prefix, client->key);
	http2_call(client->server, put_path, &request, false);
	return true;
}

static bool ask_get(struct client *client)
{
	const char *prefix = choose_key(client);

	start_with_key(&request, prefix, client->key);
	http2_call(client->server, range_path, &request, false);
	return true;
}

static void check_pair(struct bytes pair, const char *prefix, uint32_t number)
{
	const struct bytes value = protobuf_get(pair, KV_VALUE).bytes;

	if (value.length != VALUE_SIZE ||
	    memcmp(value.at, value_of(prefix, number), VALUE_SIZE))
		fail("%s%07u does not have the value that was put", prefix, number);
}

static void check_get(struct client *client, struct bytes response)
{
	check_pair(protobuf_get(response, RANGE_KVS).bytes, n_keys ? LOADED : OWN,
		   client->key);
}

static bool ask_load(struct client *client)
{
	static struct message put, op;
	static uint32_t next;
	int i;

	request.length = 0;
	for (i = 0; i < TXN_KEYS && next < n_keys; i++) {
		make_put(&put, LOADED, next++);
		op.length = 0;
		protobuf_add_bytes(&op, OP_PUT, put.bytes, put.length);
		protobuf_add_bytes(&request, TXN_SUCCESS, op.bytes, op.length);
	}
	if (i)
		http2_call(client->server, "/etcdserverpb.KV/Txn", &request, false);
	return i;
}

/*
 * etcd counts the remaining keys one by one, so early pages cost it more than late ones.
 * Steps of the golden ratio spread even a few pages evenly over the list.
 */
static bool ask_page(struct client *client)
{
	static uint32_t fraction;

	fraction += 0x9e3779b9;
	client->key = ((uint64_t)fraction * n_keys >> 32) / PAGE_KEYS * PAGE_KEYS;
	start_with_key(&request, LOADED, client->key);
	protobuf_add_bytes(&request, RANGE_END, LOADED_END, strlen(LOADED_END));
	protobuf_add_number(&request, RANGE_LIMIT, PAGE_KEYS);
	protobuf_add_number(&request, RANGE_REVISION, list_revision);
	http2_call(client->server, range_path, &request, false);
	return true;
}

static void check_page(struct client *client, struct bytes response)
{
	const uint32_t left = n_keys - client->key;
	struct field pair, last = { 0 };
	struct bytes rest = response;
	uint32_t n = 0;

	if (!list_revision)
		list_revision = protobuf_get(protobuf_get(response, HEADER).bytes,
					     HEADER_REVISION).number;
	for (; protobuf_next(&rest, RANGE_KVS, &pair); n++)
		last = pair;
	if (n != (left < PAGE_KEYS ? left : PAGE_KEYS) ||
	    protobuf_get(response, RANGE_COUNT).number != left)
		fail("the page at key %u has %u keys, or a wrong count", client->key, n);
	check_pair(last.bytes, LOADED, client->key + n - 1);
}

static bool ask_watched_put(struct client *client)
{
	client->awaited += WATCHERS;
	make_put(&request, WATCHED, client->id);
	http2_call(client->server, put_path, &request, false);
	return true;
}

static void count_created(void *context, struct bytes response)
{
	if (!protobuf_get(response, WATCH_CREATED).number ||
	    protobuf_get(response, WATCH_CANCELED).number)
		fail("a watch was refused");
	++*(uint32_t *)context;
}

void watches_create(struct http2 *server)
{
	static struct message create;
	uint32_t i, created = 0;

	create.length = 0;
	protobuf_add_bytes(&create, KEY, WATCHED, strlen(WATCHED));
	protobuf_add_bytes(&create, RANGE_END, WATCHED_END, strlen(WATCHED_END));
	request.length = 0;
	protobuf_add_bytes(&request, WATCH_CREATE, create.bytes, create.length);
	http2_call(server, "/etcdserverpb.Watch/Watch", &request, true);
	for (i = 1; i < WATCHERS / WATCH_STREAMS; i++)
		http2_send(server, &request, true);
	while (created < i)
		if (http2_read(server, count_created, &created))
			fail("a stream of watches has ended");
}

void watches_take(struct bytes response, void (*arrived)(uint32_t id))
{
	struct field event;
	struct bytes key;
	uint32_t id, i;

	while (protobuf_next(&response, WATCH_EVENTS, &event)) {
		key = protobuf_get(protobuf_get(event.bytes, EVENT_KV).bytes, KEY).bytes;
		if (key.length != KEY_SIZE)
			fail("an event has a wrong key");
		for (id = 0, i = 8; i < KEY_SIZE; i++)
			id = id * 10 + key.at[i] - '0';
		arrived(id);
	}
}

const struct operation operations[] = {
	{ "put", ask_put, NULL, 1 },
	{ "get", ask_get, check_get, 1 },
	{ "load", ask_load, NULL, TXN_KEYS },
	{ "list", ask_page, check_page, 1 },
	{ "watch", ask_watched_put, NULL, WATCHERS },
	{ NULL },
};
