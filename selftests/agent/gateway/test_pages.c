// SPDX-License-Identifier: GPL-2.0
/* What the pages for monitoring say in each state that a probe can find. */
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

#define HEALTHY		"200 {\"health\":\"true\",\"reason\":\"\"}"
#define UNHEALTHY(why)	"503 {\"health\":\"false\",\"reason\":\"" why "\"}\n"

/* What each probe finds, if it looks. */
static struct probe found;

static int begin(void **state)
{
	(void)state;
	gateway_open();
	echo.group = (struct group){ .self = 11, .leader = 2 };
	found = (struct probe){ .keys = 3, .used = 70, .in_use = 50, .limit = 100 };
	return 0;
}

static int end(void **state)
{
	(void)state;
	gateway_close();
	return 0;
}

static void fails(struct probe_step *step, int error, const char *why)
{
	step->error = error;
	strcpy(step->why, why);
}

static int request(const char *verb, const char *target)
{
	const int fd = gateway_connect();

	echo.late = true;
	echo.probe = NULL;
	dprintf(fd, "%s %s HTTP/1.1\r\n\r\n", verb, target);
	gateway_run();
	return fd;
}

/* The status code and the body. */
static const char *ask(const char *verb, const char *target)
{
	static char answer[1 << 16];
	const int fd = request(verb, target);
	struct probe *probe = echo.probe;
	ssize_t length;
	char *body;

	if (probe) {
		found.gateway = probe->gateway;
		found.group = probe->group;
		found.done = probe->done;
		*probe = found;
		if (!(echo.probed & PROBE_LOCAL))
			fails(&probe->local, 0, "");
		if (!(echo.probed & PROBE_QUORUM))
			fails(&probe->quorum, 0, "");
		probe->done(probe);
		gateway_run();
	}
	length = recv(fd, answer, sizeof(answer) - 1, 0);
	close(fd);
	assert_true(length > 0);
	answer[length] = '\0';
	body = strstr(answer, "\r\n\r\n");
	return memcpy(body, answer + strlen("HTTP/1.1 "), 4);
}

#define says(target, text) assert_string_equal(ask("GET", target), text)
#define has(target, text)  assert_non_null(strstr(ask("GET", target), text))

static void test_healthy(void **state)
{
	(void)state;
	says("/health", HEALTHY);
	says("/livez", "200 ok\n");
	says("/livez?verbose=true", "200 [+]serializable_read ok\nok\n");
	says("/readyz?verbosely", "200 ok\n");
	says("/readyz?exclude=data_corruption&verbose&exclude=x&exclude=non_learner",
	     "200 [+]serializable_read ok\n[+]linearizable_read ok\nok\n");
	says("/readyz/non_learner?verbose", "200 [+]non_learner ok\nok\n");
	has("/livez/non_learner", "404 ");
	has("/readyz/", "404 ");
	assert_non_null(strstr(ask("POST", "/readyz"), "405 "));
}

static void test_no_quorum(void **state)
{
	(void)state;
	fails(&found.quorum, -ETIMEDOUT, "late");
	says("/health", UNHEALTHY("RANGE ERROR:late"));
	echo.group.leader = 0;
	says("/health?serializable=false", UNHEALTHY("RAFT NO LEADER"));
	says("/health?serializable=true", HEALTHY);
	says("/livez", "200 ok\n");
	says("/readyz", "503 [+]data_corruption ok\n[+]serializable_read ok\n"
	     "[-]linearizable_read failed: late\n[+]non_learner ok\n\n");
	says("/readyz?exclude=linearizable_read", "200 ok\n");
	has("/readyz/linearizable_read?exclude=linearizable_read", "503 ");
	has("/metrics", "\netcd_server_has_leader 0\n");
}

static void test_not_caught_up(void **state)
{
	(void)state;
	fails(&found.local, -ETIMEDOUT, "a \"late\" one");
	says("/health?serializable=true", UNHEALTHY("RANGE ERROR:a \\\"late\\\" one"));
	says("/livez", "200 ok\n");
	has("/readyz/serializable_read", "503 [-]serializable_read failed: ");
	assert_null(strstr(ask("GET", "/metrics"), "keys_total"));
}

static void test_full(void **state)
{
	(void)state;
	found.alarm = true;
	says("/health", UNHEALTHY("ALARM NOSPACE"));
	says("/health?exclude=CORRUPT&serializable=true", UNHEALTHY("ALARM NOSPACE"));
	says("/health?exclude=CORRUPT&exclude=NOSPACE", HEALTHY);
	says("/readyz", "200 ok\n");
}

static void test_diverged(void **state)
{
	(void)state;
	fails(&found.state, -EBADMSG, "differs");
	says("/health", UNHEALTHY("RANGE ERROR:differs"));
	has("/livez", "503 ");
	has("/readyz", "503 [-]data_corruption failed: differs\n");
	assert_null(strstr(ask("GET", "/metrics"), "db_total_size"));
}

static void test_learner(void **state)
{
	(void)state;
	echo.group.learners[11] = true;
	says("/livez", "200 ok\n");
	has("/readyz", "[-]non_learner failed: not supported for learner\n");
	has("/metrics", "\netcd_server_is_learner 1\n");
}

static void test_metrics(void **state)
{
	(void)state;
	has("/metrics", "\netcd_server_id{server_id=\"b\"} 1\n");
	has("/metrics", "\netcd_server_has_leader 1\n");
	has("/metrics", "\netcd_server_is_leader 0\n");
	has("/metrics", "\netcd_mvcc_db_total_size_in_bytes 70\n");
	has("/metrics", "\netcd_mvcc_db_total_size_in_use_in_bytes 50\n");
	has("/metrics", "\netcd_server_quota_backend_bytes 100\n");
	has("/metrics", "\netcd_debugging_mvcc_keys_total 3\n");
	echo.group.leader = 11;
	has("/metrics", "\netcd_server_is_leader 1\n");
}

static void test_client_leaves(void **state)
{
	(void)state;
	close(request("GET", "/readyz"));
	gateway_run();
	assert_int_equal(echo.gone, 1);
	assert_int_equal(gateway.wire->calls, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_healthy, begin, end),
		cmocka_unit_test_setup_teardown(test_no_quorum, begin, end),
		cmocka_unit_test_setup_teardown(test_not_caught_up, begin, end),
		cmocka_unit_test_setup_teardown(test_full, begin, end),
		cmocka_unit_test_setup_teardown(test_diverged, begin, end),
		cmocka_unit_test_setup_teardown(test_learner, begin, end),
		cmocka_unit_test_setup_teardown(test_metrics, begin, end),
		cmocka_unit_test_setup_teardown(test_client_leaves, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
