// SPDX-License-Identifier: GPL-2.0
/* Which connections are closed when memory runs short. Requests share 64 MiB here. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "client.h"

#define CROWD	 80	/* with 1 MiB each */
#define PREFACE	 "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
#define GRPC_PUT "\x83\4\24/etcdserverpb.KV/Put\17\20\20application/grpc"	/* in HPACK */
#define JSON_PUT "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2000000\r\n\r\n"
#define JSON_GET "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"eA==\"}"
#define VERSION	 "GET /version HTTP/1.1\r\n\r\n"

static uint8_t zeros[1500000];

static void say(int fd, const void *bytes, size_t length)
{
	ssize_t n;

	while (length) {
		n = send(fd, bytes, length, MSG_NOSIGNAL);
		if (n < 0 && errno != EAGAIN)
			return;
		if (n < 0) {
			gateway_run();
			continue;
		}
		bytes = (const uint8_t *)bytes + n;
		length -= n;
	}
}

static int connect_with(const char *text, size_t length)
{
	const int fd = gateway_connect();

	say(fd, text, length);
	gateway_run();
	return fd;
}

#define CONNECT(text) connect_with(text, sizeof(text) - 1)

static bool is_closed(int fd)
{
	gateway_run();
	return poll(&(struct pollfd){ .fd = fd, .events = POLLRDHUP }, 1, 0);
}

static void say_frame(int fd, uint8_t type, uint32_t id, const void *payload, size_t length)
{
	const uint8_t head[9] = {
		0, length >> 8, length, type, type == NGHTTP2_HEADERS ? 4 : 0,
		0, id >> 16, id >> 8, id,
	};

	say(fd, head, sizeof(head));
	say(fd, payload, length);
}

static int stall_in_grpc(void)
{
	const int fd = CONNECT(PREFACE);
	unsigned int i;

	say_frame(fd, NGHTTP2_HEADERS, 1, GRPC_PUT, sizeof(GRPC_PUT) - 1);
	say_frame(fd, NGHTTP2_DATA, 1, "\0\0\20\0\0", 5);
	for (i = 0; i < 60; i++)
		say_frame(fd, NGHTTP2_DATA, 1, zeros, 16384);
	return fd;
}

static int stall_in_json(void)
{
	const int fd = CONNECT(JSON_PUT);

	say(fd, zeros, 1000000);
	return fd;
}

static void assert_large_put_works(void)
{
	const struct api_put_request put = {
		.key = { zeros, 1 }, .value = { zeros, sizeof(zeros) },
	};
	struct client *client = client_open();

	client_call(client, "/etcdserverpb.KV/Put", &put, &api_put_request, NULL, true);
	client_wait(client);
	assert_int_equal(client->calls[0].status, GRPC_OK);
	client_close(client);
}

static void crowd_makes_room(int (*stall)(void))
{
	const int small = CONNECT(JSON_PUT "{"), known = CONNECT(JSON_GET JSON_PUT);
	int fds[CROWD], i;

	say(known, zeros, 1000000);
	for (i = 0; i < CROWD; i++) {
		fds[i] = stall();
		if (i == CROWD / 2)
			assert_false(is_closed(fds[0]));
	}
	assert_large_put_works();
	assert_true(is_closed(fds[0]));
	assert_false(is_closed(fds[CROWD / 2]));
	assert_false(is_closed(small));
	assert_false(is_closed(known));
	for (i = 0; i < CROWD; i++)
		close(fds[i]);
	close(small);
	close(known);
}

static void test_stalled_grpc_requests(void **state)
{
	(void)state;
	crowd_makes_room(stall_in_grpc);
}

static void test_stalled_json_requests(void **state)
{
	(void)state;
	crowd_makes_room(stall_in_json);
}

static void test_json_of_known_clients_has_a_limit(void **state)
{
	char answer[1024] = "";
	int fds[CROWD], i;

	(void)state;
	for (i = 0; i < CROWD; i++)
		fds[i] = CONNECT(JSON_GET JSON_PUT);
	for (i = 0; i < CROWD; i++)
		say(fds[i], zeros, 1000000);
	assert_false(is_closed(fds[0]));
	assert_true(is_closed(fds[CROWD - 1]));
	assert_true(recv(fds[CROWD - 1], answer, sizeof(answer) - 1, 0) > 0);
	assert_non_null(strstr(answer, "HTTP/1.1 429"));
	for (i = 0; i < CROWD; i++)
		close(fds[i]);
	gateway_run();
	assert_large_put_works();
}

static int ask_versions(int fd)
{
	unsigned int i;

	for (i = 0; i < 10000; i++)
		say(fd, VERSION, strlen(VERSION));
	return fd;
}

/* Each stream is refused, because it has no method. */
static int open_streams(unsigned int n)
{
	const int fd = CONNECT(PREFACE);
	unsigned int i;

	for (i = 0; i < n; i++)
		say_frame(fd, NGHTTP2_HEADERS, 2 * i + 1, "\x83\17\20\20application/grpc", 20);
	return fd;
}

static void test_unread_responses(void **state)
{
	const int fds[] = {
		ask_versions(CONNECT(JSON_GET)), CONNECT(VERSION),
		ask_versions(gateway_connect()), open_streams(3 * WIRE_STREAMS),
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < 4; i++)
		assert_false(is_closed(fds[i]));
	/* The streams cost memory, although they have no call and no data. */
	assert_true(gateway.wire->waiting > 4 << 20);
	gateway.wire->waiting += WIRE_FULL;
	assert_large_put_works();
	gateway.wire->waiting -= WIRE_FULL;
	for (i = 0; i < 4; i++) {
		assert_int_equal(is_closed(fds[i]), i >= 2);
		close(fds[i]);
	}
	gateway_run();
	assert_int_equal(gateway.wire->waiting, 0);
}

/* Flow control holds back each response, which is much smaller than its stream. */
static void test_streams_count_as_responses(void **state)
{
	const int fd = CONNECT(PREFACE);
	unsigned int i;

	(void)state;
	say_frame(fd, NGHTTP2_SETTINGS, 0, "\0\4\0\0\0\0", 6);
	for (i = 0; i < 100; i++) {
		say_frame(fd, NGHTTP2_HEADERS, 2 * i + 1, GRPC_PUT, sizeof(GRPC_PUT) - 1);
		say_frame(fd, NGHTTP2_DATA, 2 * i + 1, "\0\0\0\0\3\n\1k", 8);
	}
	assert_false(is_closed(fd));
	assert_int_equal(gateway.wire->calls, 0);
	assert_true(gateway.wire->waiting > 100 * 256);
	close(fd);
	gateway_run();
	assert_int_equal(gateway.wire->waiting, 0);
}

static void test_the_last_place_goes_to_whoever_asks(void **state)
{
	int silent;

	(void)state;
	gateway.wire->counters.connections += WIRE_CONNECTIONS - 1;
	silent = gateway_connect();
	assert_large_put_works();
	gateway.wire->counters.connections -= WIRE_CONNECTIONS - 1;
	close(silent);
}

/* The client neither reads nor obeys the limit on streams. */
static void test_refusals_do_not_pile_up(void **state)
{
	const int fd = open_streams(6 * WIRE_STREAMS);

	(void)state;
	assert_true(is_closed(fd));
	close(fd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		GATEWAY_TEST(test_stalled_grpc_requests),
		GATEWAY_TEST(test_stalled_json_requests),
		GATEWAY_TEST(test_json_of_known_clients_has_a_limit),
		GATEWAY_TEST(test_unread_responses),
		GATEWAY_TEST(test_streams_count_as_responses),
		GATEWAY_TEST(test_the_last_place_goes_to_whoever_asks),
		GATEWAY_TEST(test_refusals_do_not_pile_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
