// SPDX-License-Identifier: GPL-2.0
/* JSON over HTTP/1, byte by byte as curl and others send it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "client.h"

#define PUT "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 27\r\n\r\n"	\
	    "{\"key\":\"aw==\",\"value\":\"dg\"}"
#define GET "POST /v3beta/kv/range HTTP/1.1\r\nHost: x\r\ncontent-length:14\r\n\r\n" \
	    "{\"key\":\"aw==\"}"
#define CHUNKS "POST /v3/kv/range HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"	\
	       "4\r\n{\"ke\r\nA;x\r\ny\":\"aw==\"}\r\n0\r\n\r\n"
#define GOT "{\"header\":{\"revision\":\"2\"},\"kvs\":[{\"key\":\"aw==\"," \
	    "\"mod_revision\":\"2\",\"value\":\"dg==\"}],\"count\":\"1\"}"
#define OK  "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"

static char answer[1 << 20];

static const char *hear(int fd)
{
	ssize_t n, length = 0;

	gateway_run();
	while ((n = recv(fd, answer + length, sizeof(answer) - 10 - length,
			 0)) > 0)
		length += n;
	answer[length] = '\0';
	/* The connection has ended, too. */
	if (!n)
		strcpy(answer + length, "<end>");
	return answer;
}

static const char *ask(int fd, const char *text)
{
	assert_int_equal(send(fd, text, strlen(text), 0), strlen(text));
	return hear(fd);
}

static void test_calls(void **state)
{
	const int fd = gateway_connect();

	(void)state;
	assert_string_equal(ask(fd, PUT), OK "Content-Length: 27\r\n\r\n"
			    "{\"header\":{\"revision\":\"2\"}}");
	assert_non_null(strstr(ask(fd, GET), GOT));
	assert_string_equal(
		ask(fd, "GET /version HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}"),
		OK "Content-Length: 45\r\n\r\n"
		   "{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}");
	assert_string_equal(ask(fd, "GET /health?x=y HTTP/1.0\r\n\r\n"),
			    OK "Connection: close\r\nContent-Length: 29\r\n\r\n"
			    "{\"health\":\"true\",\"reason\":\"\"}<end>");
	close(fd);
	gateway_run();
	assert_null(gateway.wire->connections);
}

/* The store may take its time, and look at the question again. */
static void test_late(void **state)
{
	const int fd = gateway_connect();
	struct bytes key;

	(void)state;
	echo.late = true;
	assert_string_equal(ask(fd, "GET /health HTTP/1.1\r\n\r\n"), "");
	echo.probe->done(echo.probe);
	assert_non_null(strstr(hear(fd), "200 OK"));
	echo.late = true;
	assert_string_equal(ask(fd, GET), "");
	key = echo_answer();
	assert_int_equal(key.length, 1);
	assert_memory_equal(key.at, "k", 1);
	assert_non_null(strstr(hear(fd), "200 OK"));
	close(fd);
}

/* Cut anywhere, and several at once. */
static void test_pieces(void **state)
{
	static const char text[] = PUT GET CHUNKS;
	const int fd = gateway_connect();
	const char *at;
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(text) - 1; i++) {
		assert_int_equal(send(fd, text + i, 1, 0), 1);
		gateway_run();
	}
	at = strstr(hear(fd), GOT);
	assert_non_null(at);
	assert_non_null(strstr(at + 1, GOT));
	at = strstr(ask(fd, text), "dg==");
	assert_non_null(at);
	assert_non_null(strstr(at + 1, "dg=="));
	close(fd);
}

static void test_chunks(void **state)
{
	const int fd = gateway_connect();

	(void)state;
	ask(fd, PUT);
	assert_non_null(strstr(ask(fd, CHUNKS), GOT));
	assert_string_equal(
		ask(fd, "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 14\r\n"
			"Expect: 100-continue\r\n\r\n"),
		"HTTP/1.1 100 Continue\r\n\r\n");
	assert_non_null(strstr(ask(fd, "{\"key\":\"aw==\"}"), GOT));
	/* curl --http2 offers an upgrade, which is ignored. */
	assert_non_null(strstr(ask(fd, "POST /v3/kv/range HTTP/1.1\r\nConnection: Upgrade\r\n"
				       "Upgrade: h2c\r\nContent-Length: 14\r\n\r\n"
				       "{\"key\":\"aw==\"}"), GOT));
	assert_non_null(strstr(ask(fd, GET), GOT));
	close(fd);
}

static void test_streams(void **state)
{
	const int fd = gateway_connect(), other = gateway_connect();

	(void)state;
	assert_string_equal(ask(fd, "POST /v3alpha/lease/keepalive HTTP/1.1\r\n"
				    "Content-Length: 19\r\n\r\n{\"ID\":7} {\"ID\":\"8\"}"),
			    OK "Transfer-Encoding: chunked\r\n\r\n"
			    "21\r\n{\"result\":{\"ID\":\"7\",\"TTL\":\"10\"}}\n\r\n"
			    "21\r\n{\"result\":{\"ID\":\"8\",\"TTL\":\"10\"}}\n\r\n0\r\n\r\n");
	assert_non_null(strstr(
		ask(fd, "POST /v3/watch HTTP/1.1\r\nContent-Length: 21\r\n"
			"\r\n{\"create_request\":{}} "),
		"{\"result\":{\"header\":{\"revision\":\"1\"},\"created\":true}}\n"));
	assert_int_equal(echo.closed, 1);
	ask(other, PUT);
	assert_non_null(
		strstr(hear(fd), "\"events\":[{\"kv\":{\"key\":\"aw==\""));
	close(fd);
	gateway_run();
	assert_int_equal(echo.gone, 1);
	close(other);
}

/* Some clients send requests ahead, or look at heads alone. */
static void test_heads(void **state)
{
	const int fd = gateway_connect();

	(void)state;
	assert_string_equal(
		ask(fd, "HEAD /version HTTP/1.1\r\n\r\nGET /version HTTP/1.1\r\n\r\n"),
		"HTTP/1.1 405 Method Not Allowed\r\nContent-Type: application/json\r\n"
		"Content-Length: 71\r\n\r\n" OK "Content-Length: 45\r\n\r\n"
		"{\"etcdserver\":\"3.5.30\",\"etcdcluster\":\"3.5.0\"}");
	/* Nothing else than the end tells an old client that there is no answer. */
	assert_string_equal(
		ask(fd, "POST /v3/lease/keepalive HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"),
		OK "Connection: close\r\n\r\n<end>");
	close(fd);
}

/* http-parser takes any method that begins with an H for HEAD, until it fails. */
static void test_not_head(void **state)
{
	const int fd = gateway_connect();

	(void)state;
	assert_non_null(strstr(ask(fd, "HELP / HTTP/1.1\r\n\r\n"), "malformed HTTP request"));
	close(fd);
}

static const char *large_put(void)
{
	static char put[61000];
	const int n = sprintf(put,
			      "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 60000\r\n\r\n"
			      "{\"key\":\"aw==\",\"value\":\"");

	memset(put + n, 'A', 60000 - 25);
	strcpy(put + n + 60000 - 25, "\"}");
	return put;
}

/* One that does not read for a while: the service holds back, and then goes on. */
static void test_deaf(void **state)
{
	const int fd = gateway_connect(), other = gateway_connect();
	unsigned int i;

	(void)state;
	ask(fd, "POST /v3/watch HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}");
	for (i = 0; i < 200; i++)
		assert_non_null(strstr(ask(other, large_put()), "200 OK"));
	assert_true(echo.held > 100);
	assert_int_equal(echo.room, 0);
	assert_in_range(gateway.wire->waiting, 1, 2 * WIRE_STREAM_FULL);
	for (i = 0; i < 200; i++)
		hear(fd);
	assert_int_equal(echo.room, 1);
	assert_int_equal(gateway.wire->waiting, 0);
	close(fd);
	close(other);
}

/* The same with requests that it sends ahead: they wait. */
static void test_ahead(void **state)
{
	const int fd = gateway_connect();
	unsigned int i, n = 0;
	const char *at;

	(void)state;
	ask(fd, large_put());
	for (i = 0; i < 100; i++)
		assert_int_equal(send(fd, GET, strlen(GET), 0), strlen(GET));
	gateway_run();
	assert_in_range(gateway.wire->waiting, 1, 2 * WIRE_STREAM_FULL);
	for (i = 0; i < 100; i++)
		for (at = hear(fd); (at = strstr(at, "200 OK")); at++)
			n++;
	assert_int_equal(n, 100);
	close(fd);
}

/* One that has read all and does not hang up leaves the loop alone. */
static void test_open_end(void **state)
{
	static const char last[] =
		"POST /v3/kv/range HTTP/1.1\r\nConnection: close\r\nContent-Length: 14\r\n\r\n"
		"{\"key\":\"aw==\"}";
	const int fd = gateway_connect();
	unsigned int i;

	(void)state;
	ask(fd, large_put());
	for (i = 0; i < 10; i++)
		assert_int_equal(send(fd, GET, strlen(GET), 0), strlen(GET));
	assert_int_equal(send(fd, last, strlen(last), 0), strlen(last));
	for (i = 0; !strstr(hear(fd), "<end>"); i++)
		assert_true(i < 100);
	assert_non_null(gateway.wire->connections);
	close(fd);
}

/* Without memory for an event, a watch ends: its client begins again where it was. */
static void test_lost(void **state)
{
	const size_t others = WIRE_MOST - 30000;
	const int fd = gateway_connect(), other = gateway_connect();

	(void)state;
	ask(fd, "POST /v3/watch HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}");
	gateway.wire->waiting += others;
	assert_non_null(strstr(ask(other, large_put()), "200 OK"));
	assert_string_equal(hear(fd), "<end>");
	assert_int_equal(echo.gone, 1);
	gateway.wire->waiting -= others;
	close(fd);
	close(other);
}

static void test_refusals(void **state)
{
	static const struct {
		const char *text;
		const char *code;
		const char *body;
		bool ends;
	} cases[] = {
		{ "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}",
		  "400 Bad",
		  "{\"error\":\"etcdserver: key is not provided\",\"code\":3,\"message\":\"etcdserver: key is not provided\"}",
		  false },
		{ "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 1\r\n\r\n{",
		  "400 Bad", "\"code\":3,", false },
		{ "POST /v3/none HTTP/1.1\r\n\r\n", "404 Not", "\"code\":5,",
		  false },
		{ "GET /v3/kv/range HTTP/1.1\r\n\r\n", "405 Method",
		  "\"code\":12,", false },
		{ "POST /v3/kv/range HTTP/1.1\r\nOrigin: http://evil.example\r\n\r\n",
		  "403 Forbidden", "web pages", false },
		{ "POST / HTTP/1.1\r\nContent-Length: 4000000\r\n\r\n",
		  "413 Request", "too large", true },
		{ "POST / HTTP/1.1\r\nContent-Length: 3\r\nContent-Length: 4\r\n\r\n",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding : chunked\r\n\r\n",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n-1\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\naXY0\r\n\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\rXa\r\n0\r\n\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n300001\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nContent-Length: 4\r\n\rX\r\n\r\n",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\rX\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\rX",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\n\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nA: b\r\n\r\n",
		  "400 Bad", "chunks", true },
		{ "POST / HTTP/1.1\r\nX: a\nContent-Length: 2\r\n\r\n{}",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nContent-Length:\r\n 2\r\n\r\n{}",
		  "400 Bad", "malformed", true },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n",
		  "400 Bad", "malformed", true },
		{ "POST /v3/none HTTP/1.1\r\nContent-Length: 2\t\r\n\r\n{}", "404 Not",
		  "\"code\":5,", false },
		{ "POST /v3/none HTTP/1.1\r\nExpect: other\r\n\r\n", "404 Not",
		  "\"code\":5,", false },
		{ "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 25\r\n\r\n{\"key\":\"YQ==\",\"key\":null}",
		  "400 Bad", "key is not provided", false },
		{ "POST /v3/kv/range HTTP/1.1\r\nContent-Length: 10\r\n\r\n{\"x\":\"\xc0\x80\"}",
		  "400 Bad", "UTF-8", false },
		{ "POST /\xc3\xa9?\xff HTTP/1.1\r\n\r\n", "404 Not", "\"code\":5,", false },
		{ "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1 \r\na\r\n0\r\n\r\n",
		  "404 Not", "\"code\":5,", false },
		{ "POST http://a/ HTTP/1.1\r\n\r\n", "400 Bad", "malformed", true },
		{ "CONNECT / HTTP/1.1\r\nContent-Length: 1\r\n\r\n", "400 Bad", "malformed", true },
		{ "POST / HTTP/2.0\r\n\r\n", "400 Bad", "malformed", true },
		{ "\r\n\r\n", "400 Bad", "malformed", true },
	};
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const int fd = gateway_connect();
		const char *text = ask(fd, cases[i].text);

		if (strncmp(text + 9, cases[i].code, strlen(cases[i].code)) ||
		    !strstr(text, cases[i].body) ||
		    !strstr(text, "<end>") != !cases[i].ends)
			fail_msg("%s: %s", cases[i].text, text);
		close(fd);
	}
}

/* llhttp itself has no limit for the line with a chunk's size. */
static void test_endless_size(void **state)
{
	const int fd = gateway_connect();
	const char *text = "";
	char zeros[16385] = "";
	unsigned int i;

	(void)state;
	memset(zeros, '0', sizeof(zeros) - 1);
	assert_string_equal(ask(fd, "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"), "");
	for (i = 0; i < 8 && !*text; i++)
		text = ask(fd, zeros);
	assert_non_null(strstr(text, "too large chunks"));
	close(fd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		GATEWAY_TEST(test_calls),
		GATEWAY_TEST(test_late),
		GATEWAY_TEST(test_pieces),
		GATEWAY_TEST(test_chunks),
		GATEWAY_TEST(test_streams),
		GATEWAY_TEST(test_heads),
		GATEWAY_TEST(test_not_head),
		GATEWAY_TEST(test_deaf),
		GATEWAY_TEST(test_ahead),
		GATEWAY_TEST(test_open_end),
		GATEWAY_TEST(test_lost),
		GATEWAY_TEST(test_refusals),
		GATEWAY_TEST(test_endless_size),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
