// SPDX-License-Identifier: GPL-2.0
/* Whole connections of gRPC, through socket pairs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <cmocka.h>
#include "client.h"
#include "gateway/etcd/grpc/protobuf.h"

#define RANGE "/etcdserverpb.KV/Range"
#define PUT   "/etcdserverpb.KV/Put"
#define WATCH "/etcdserverpb.Watch/Watch"
#define LOCK  "/v3lockpb.Lock/Lock"
#define BYTES(text) { (const uint8_t *)(text), sizeof(text) - 1 }

static const struct api_range_request get = { .key = BYTES("k") };
static const struct api_put_request put = { .key = BYTES("k"),
					    .value = BYTES("v") };
static const struct api_watch_create_request create = { .key = BYTES("k") };
static const struct api_watch_request watch = {
	.create_request = (struct api_watch_create_request *)&create,
};

static unsigned int run_call(struct client *client, const char *path,
			     const void *request, const struct message *message)
{
	const unsigned int n =
		client_call(client, path, request, message, NULL, true);

	client_wait(client);
	return n;
}

/* The value of the only key in the answer. */
static void assert_value(const struct client_call *call, const char *value)
{
	const struct bytes bytes = { buffer_at(&call->got) + 5,
				     call->got.length - 5 };
	struct api_range_response response = { 0 };
	struct arena *arena = arena_new(1 << 20);
	const struct api_key_value *kv;

	assert_int_equal(call->status, GRPC_OK);
	assert_true(call->got.length > 5);
	assert_null(
		protobuf_read(&api_range_response, &response, bytes, arena));
	assert_int_equal(response.kvs.n, 1);
	kv = response.kvs.items;
	assert_int_equal(kv->value.length, strlen(value));
	assert_memory_equal(kv->value.at, value, strlen(value));
	arena_free(arena);
}

static void test_calls(void **state)
{
	struct client *client = client_open();
	unsigned int n;

	(void)state;
	n = run_call(client, PUT, &put, &api_put_request);
	assert_int_equal(client->calls[n].status, GRPC_OK);
	n = run_call(client, RANGE, &get, &api_range_request);
	assert_value(&client->calls[n], "v");
	client_close(client);
	assert_int_equal(gateway.wire->connections != NULL, 0);
	assert_int_equal(gateway.wire->calls, 0);
	assert_int_equal(gateway.wire->waiting, 0);
}

/* However the network cuts it. */
static void test_pieces(void **state)
{
	struct client *client = client_open();
	const uint8_t *at;
	ssize_t n, i;

	(void)state;
	client_call(client, PUT, &put, &api_put_request, NULL, true);
	client_call(client, RANGE, &get, &api_range_request, NULL, true);
	while ((n = nghttp2_session_mem_send(client->session, &at)) > 0)
		for (i = 0; i < n; i++) {
			assert_int_equal(send(client->fd, at + i, 1, 0), 1);
			gateway_run();
		}
	client_wait(client);
	assert_value(&client->calls[1], "v");
	client_close(client);
}

static void test_refusals(void **state)
{
	static uint8_t large[3 << 20];
	const struct api_put_request too_large = {
		.key = BYTES("k"), .value = { large, sizeof(large) }
	};
	const struct api_put_request long_key = { .key = { large, 65 } };
	const struct api_range_request nothing = { 0 };
	struct client *client = client_open();
	unsigned int n;

	(void)state;
	n = run_call(client, "/etcdserverpb.KV/Sing", &get, &api_range_request);
	assert_int_equal(client->calls[n].status, GRPC_UNIMPLEMENTED);
	assert_string_equal(client->calls[n].text,
			    "unknown method Sing for service etcdserverpb.KV");
	assert_true(client->plain);
	n = run_call(client, RANGE, &nothing, &api_range_request);
	assert_int_equal(client->calls[n].status, GRPC_INVALID_ARGUMENT);
	assert_string_equal(client->calls[n].text,
			    "etcdserver: key is not provided");
	n = run_call(client, PUT, &too_large, &api_put_request);
	assert_int_equal(client->calls[n].status, GRPC_RESOURCE_EXHAUSTED);
	n = run_call(client, PUT, &long_key, &api_put_request);
	assert_string_equal(client->calls[n].text, "100%25 full: %C3%A9");
	n = run_call(client, RANGE, &put, &api_put_request);
	assert_int_equal(client->calls[n].status, GRPC_OK);
	n = run_call(client, RANGE, NULL, NULL);
	assert_int_equal(client->calls[n].status, GRPC_INTERNAL);
	/* None of that has harmed the connection. */
	run_call(client, PUT, &put, &api_put_request);
	n = run_call(client, RANGE, &get, &api_range_request);
	assert_value(&client->calls[n], "v");
	client_close(client);
}

/* Headers may have any bytes. */
static void test_path(void **state)
{
	struct client *client = client_open();
	uint8_t path[sizeof(RANGE) + 3] = RANGE;
	const nghttp2_nv headers[] = {
		{ (uint8_t *)":method", (uint8_t *)"POST", 7, 4, 0 },
		{ (uint8_t *)":path", path, 5, sizeof(path), 0 },
		{ (uint8_t *)"content-type", (uint8_t *)"application/grpc", 12, 16, 0 },
	};

	(void)state;
	client->n = 1;
	client->calls[0].status = -1;
	assert_int_equal(nghttp2_submit_request(client->session, NULL, headers, 3, NULL, NULL),
			 1);
	client_wait(client);
	assert_int_equal(client->calls[0].status, GRPC_UNIMPLEMENTED);
	client_close(client);
}

static void test_deadline(void **state)
{
	const struct api_lock_request lock = { .name = BYTES("l") };
	struct client *client = client_open();
	unsigned int i;

	(void)state;
	client_call(client, LOCK, &lock, &api_lock_request, "50m", true);
	client_call(client, LOCK, &lock, &api_lock_request, "1H", true);
	client_wait(client);
	assert_int_equal(echo.taken, 2);
	for (i = 0; i < 50 && client->calls[0].status < 0; i++) {
		sd_event_run(gateway.event, 100000);
		client_run(client);
	}
	assert_int_equal(client->calls[0].status, GRPC_DEADLINE_EXCEEDED);
	assert_int_equal(client->calls[1].status, -1);
	assert_int_equal(echo.gone, 1);
	nghttp2_submit_rst_stream(client->session, 0, 3, NGHTTP2_CANCEL);
	client_wait(client);
	assert_int_equal(echo.gone, 2);
	client_close(client);
}

/* Ten thousand watches, each with an event. */
static void test_many(void **state)
{
	struct client *client = client_open(), *other = client_open();
	unsigned int i, n = 10000;
	size_t before;

	(void)state;
	client_run(client);
	gateway_run();
	client_run(client);
	for (i = 0; i < n; i++)
		client_call(client, WATCH, &watch, &api_watch_request, NULL,
			    false);
	client_wait(client);
	before = client->calls[n - 1].got.length;
	assert_true(before > 0);
	i = run_call(other, PUT, &put, &api_put_request);
	assert_int_equal(other->calls[i].status, GRPC_OK);
	client_wait(client);
	for (i = 0; i < n; i++)
		assert_true(client->calls[i].got.length > before);
	client_close(client);
	assert_int_equal(echo.gone, n);
	client_close(other);
	assert_int_equal(gateway.wire->calls, 0);
	assert_int_equal(gateway.wire->waiting, 0);
}

/* One that never reads: the service is told, and others do not notice. */
static void test_deaf(void **state)
{
	static uint8_t value[60000];
	const struct api_put_request large = {
		.key = BYTES("k"), .value = { value, sizeof(value) }
	};
	struct client *client = client_open(), *other = client_open();
	unsigned int i, n;

	(void)state;
	client_call(client, WATCH, &watch, &api_watch_request, NULL, false);
	client_wait(client);
	client->deaf = true;
	for (i = 0; i < 200; i++) {
		n = client_call(other, PUT, &large, &api_put_request, NULL,
				true);
		client_run(other);
		gateway_run();
		client_run(other);
		assert_int_equal(other->calls[n].status, GRPC_OK);
	}
	assert_true(echo.held > 100);
	assert_int_equal(echo.room, 0);
	assert_in_range(gateway.wire->waiting, 1, 2 * WIRE_STREAM_FULL);
	client->deaf = false;
	client_wait(client);
	assert_int_equal(echo.room, 1);
	assert_int_equal(gateway.wire->waiting, 0);
	client_close(client);
	client_close(other);
}

/* One that never reads may have half of the memory that is left, and no more. */
static void test_greedy(void **state)
{
	static uint8_t value[1 << 20];
	const size_t left = 64 << 20, others = WIRE_MOST - left;
	const struct api_put_request large = {
		.key = BYTES("k"), .value = { value, sizeof(value) }
	};
	struct client *client = client_open(), *other = client_open();
	unsigned int i, n;

	(void)state;
	run_call(other, PUT, &large, &api_put_request);
	client_run(client);
	gateway_run();
	client_run(client);
	gateway.wire->waiting += others;
	client->deaf = true;
	for (i = 0; i < 100; i++)
		client_call(client, RANGE, &get, &api_range_request, NULL, true);
	client_wait(client);
	assert_in_range(gateway.wire->waiting - others, left / 4, left / 2);
	n = run_call(other, RANGE, &get, &api_range_request);
	assert_int_equal(other->calls[n].status, GRPC_OK);
	/* A write may have happened: this is how clients are told. */
	client->deaf = false;
	for (i = 0; i < 100; i++)
		client_wait(client);
	assert_int_equal(client->calls[0].status, GRPC_OK);
	assert_int_equal(client->calls[99].status, GRPC_UNAVAILABLE);
	gateway.wire->waiting -= others;
	assert_int_equal(gateway.wire->waiting, 0);
	client_close(client);
	client_close(other);
}

/* Too many clients: the last ones are served as soon as others have gone. */
static void test_surplus(void **state)
{
	struct client *client;
	unsigned int n;

	(void)state;
	gateway.wire->counters.connections += WIRE_CONNECTIONS;
	client = client_open();
	n = run_call(client, PUT, &put, &api_put_request);
	assert_int_equal(client->calls[n].status, GRPC_RESOURCE_EXHAUSTED);
	gateway.wire->counters.connections -= WIRE_CONNECTIONS;
	n = run_call(client, PUT, &put, &api_put_request);
	assert_int_equal(client->calls[n].status, GRPC_OK);
	client_close(client);
}

static void test_leave(void **state)
{
	struct client *client = client_open();
	unsigned int n;

	(void)state;
	n = client_call(client, WATCH, &watch, &api_watch_request, NULL, false);
	client_wait(client);
	wire_leave(gateway.wire);
	client_wait(client);
	assert_int_equal(client->calls[n].status, GRPC_UNAVAILABLE);
	assert_true(client->going);
	assert_int_equal(echo.gone, 1);
	client_close(client);
}

/* Before the program ends, clients get the answers to what they have asked. */
static void test_last_answer(void **state)
{
	static uint8_t value[1 << 20];
	const struct api_put_request large = {
		.key = BYTES("k"), .value = { value, sizeof(value) }
	};
	struct client *client = client_open();
	unsigned int n;

	(void)state;
	run_call(client, PUT, &large, &api_put_request);
	client->deaf = true;
	n = run_call(client, RANGE, &get, &api_range_request);
	wire_leave(gateway.wire);
	gateway_run();
	assert_int_equal(gateway.wire->calls, 0);
	assert_true(wire_busy(gateway.wire));
	client->deaf = false;
	client_wait(client);
	assert_int_equal(client->calls[n].status, GRPC_OK);
	assert_true(client->calls[n].got.length > sizeof(value));
	assert_false(wire_busy(gateway.wire));
	client_close(client);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		GATEWAY_TEST(test_calls),
		GATEWAY_TEST(test_pieces),
		GATEWAY_TEST(test_refusals),
		GATEWAY_TEST(test_path),
		GATEWAY_TEST(test_deadline),
		GATEWAY_TEST(test_many),
		GATEWAY_TEST(test_deaf),
		GATEWAY_TEST(test_greedy),
		GATEWAY_TEST(test_surplus),
		GATEWAY_TEST(test_leave),
		GATEWAY_TEST(test_last_answer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
