// SPDX-License-Identifier: GPL-2.0
/* gRPC's health service, and the probe behind it. */
#include <errno.h>
#include <linux/paxos_kv.h>
#include "client.h"

#define WATCH	    "/grpc.health.v1.Health/Watch"
#define SERVING	    "status=1;"
#define NOT_SERVING "status=2;"

static const struct api_health_request server;

static void test_check(void **state)
{
	const struct api_health_request other = { .service = b("other") };
	struct call *call;

	(void)state;
	assert_string_equal(client_ask("Check", &server), SERVING);
	assert_string_equal(client_ask("Check", &other), "5 unknown service;");
	kernel.fail = -EBADMSG;
	assert_string_equal(client_ask("Check", &server), NOT_SERVING);
	/* The quorum never answers, and the probe's own deadline ends the call. */
	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	call = client_call("Check", &server);
	assert_string_equal(client_wait(call), NOT_SERVING);
	client_end(call);
}

static void test_watch(void **state)
{
	struct call *first = client_call(WATCH, &server), *second;

	(void)state;
	assert_string_equal(client_wait(first), SERVING);
	second = client_call(WATCH, &server);
	assert_string_equal(client_said(second), SERVING);
	assert_int_equal(kernel.asked[PAXOS_KV_CMD_BARRIER], 1);
	client_end(first);
	kernel_hold(PAXOS_KV_CMD_BARRIER, true);
	assert_string_equal(client_wait(second), NOT_SERVING);
	client_end(second);

	/* What was true for the last client is not told to the next one. */
	kernel_hold(PAXOS_KV_CMD_BARRIER, false);
	first = client_call(WATCH, &server);
	assert_string_equal(client_wait(first), SERVING);
	client_end(first);
}

static void test_watch_unknown(void **state)
{
	const struct api_health_request other = { .service = b("other") };
	struct call *call = client_call(WATCH, &other);

	(void)state;
	assert_string_equal(client_said(call), "status=3;");
	assert_false(call->ended);
	client_end(call);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_check, client_setup, client_teardown),
		cmocka_unit_test_setup_teardown(test_watch, client_setup, client_teardown),
		cmocka_unit_test_setup_teardown(test_watch_unknown, client_setup,
						client_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
