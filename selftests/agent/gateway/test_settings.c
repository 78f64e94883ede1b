// SPDX-License-Identifier: GPL-2.0
/* etcd.conf: what is read, and what is said about mistakes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "gateway/foreign.h"
#include "gateway/settings.h"

static char path[] = "/tmp/paxos-etcd-conf.XXXXXX";
static char error[1024];

static int begin(void **state)
{
	(void)state;
	return close(mkstemp(path));
}

static int end(void **state)
{
	(void)state;
	return unlink(path);
}

static int read_text(struct settings *settings, const char *text)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fputs(text, file);
	fclose(file);
	error[0] = '\0';
	return settings_read(settings, path, error, sizeof(error));
}

static void test_defaults(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings, "# nothing\n"), 0);
	assert_int_equal(settings.group, 0);
	assert_int_equal(settings.n_listen, 1);
	assert_string_equal(settings.listen[0], "/run/paxos-etcd/etcd.sock");
	assert_string_equal(settings.prefix, "etcd/");
	assert_string_equal(settings.advertise,
			    "unix:///run/paxos-etcd/etcd.sock");
	assert_string_equal(settings.metrics, "");
	assert_int_equal(settings.snapshot, SETTING_YES);
	settings_free(&settings);
}

static void test_all(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings,
				   "group = 7 # seven\nListen = /run/x\n"
				   "listen = '[::1]:2379'\nListen = 127.0.0.1:2379\n"
				   "Prefix = a/b/\nMetrics = /x/#1.prom\nAllowPlaintext = on\n"
				   "AllowSnapshot = Off\nProgressInterval = 1m30s\n"), 0);
	assert_true(settings.allow_plaintext);
	assert_int_equal(settings.snapshot, SETTING_NO);
	assert_int_equal(settings.progress, 90000);
	assert_int_equal(settings.group, 7);
	assert_int_equal(settings.n_listen, 3);
	assert_string_equal(settings.listen[1], "[::1]:2379");
	assert_string_equal(settings.prefix, "a/b/");
	assert_string_equal(settings.advertise, "http://[::1]:2379");
	assert_string_equal(settings.metrics, "/x/#1.prom");
	assert_int_not_equal(settings.snapshot, SETTING_YES);
	settings_free(&settings);
}

static void test_list(void **state)
{
	static const char *const places[] = {
		"/run/a", "/run/b", "127.0.0.1:1", "127.0.0.1:2379", "[::1]:2379",
		"/run/c,d", "/run/e, f",
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	assert_int_equal(read_text(&settings,
				   "Listen = /run/a, /run/b,127.0.0.1:1 localhost, ::1 ; all\n"
				   "Listen = /run/c,d\nListen = '/run/e, f'\n"), 0);
	assert_int_equal(settings.n_listen, 7);
	for (i = 0; i < settings.n_listen; i++)
		assert_string_equal(settings.listen[i], places[i]);
	settings_free(&settings);
	assert_int_equal(read_text(&settings, "Listen = \"http://127.0.0.1:1,::1\""), 0);
	assert_int_equal(settings.n_listen, 2);
	assert_string_equal(settings.listen[1], "[::1]:2379");
	settings_free(&settings);
}

/* What Listen becomes, and which of them is advertised. */
static void test_tls(void **state)
{
	static const char *const cases[][3] = {
		{ "Listen = https://192.0.2.1/", "https://192.0.2.1:2379", "https://192.0.2.1:2379" },
		{ "Listen = https://localhost:7", "https://localhost:7", "https://localhost:7" },
		{ "Listen = http://localhost", "127.0.0.1:2379", "http://127.0.0.1:2379" },
		{ "Listen = ::1, https://[2001:db8::1]:7", "[::1]:2379", "https://[2001:db8::1]:7" },
		{ "Listen = 192.0.2.1\nAllowPlaintext = yes", "192.0.2.1:2379",
		  "http://192.0.2.1:2379" },
		{ "Listen = 2379\nAllowPlaintext = yes", "0.0.0.0:2379", NULL },
		{ "Listen = :2379\nAllowPlaintext = yes", "0.0.0.0:2379", NULL },
		{ "Listen = https://:2379/", "https://0.0.0.0:2379", NULL },
		{ "Listen = https://0.0.0.0", "https://0.0.0.0:2379", NULL },
		{ "Listen = https://[::]:2379", "https://[::]:2379", NULL },
	};
	char text[256], host[HOST_NAME_MAX + 1];
	struct settings settings;
	unsigned int i;

	(void)state;
	assert_int_equal(gethostname(host, sizeof(host)), 0);
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text), "%s\nCertificate = /a.pem\n", cases[i][0]);
		if (read_text(&settings, text))
			fail_msg("%s", error);
		assert_string_equal(settings.listen[0], cases[i][1]);
		snprintf(text, sizeof(text), "http%s://%s:2379",
			 strstr(cases[i][0], "https") ? "s" : "", host);
		assert_string_equal(settings.advertise, cases[i][2] ?: text);
		settings_free(&settings);
	}
}

/* Each error names the line, quotes it, and says what should be there. */
static void test_wrong(void **state)
{
	static const char *const wrong[][2] = {
		{ "Listen = 0.0.0.0:2379", "TLS" },
		{ "Listen = 192.0.2.1:2379", "TLS" },
		{ "Listen = 2379", "For this host alone, write 127.0.0.1:2379" },
		{ "Listen = 65536", "an address such as" },
		{ "Listen = :0", "an address such as" },
		{ "MaxTxnOps = 0", "from 1 to 4096" },
		{ "MaxTxnOps = 4097", "from 1 to 4096" },
		{ "ProgressInterval = 2", "a time" },
		{ "ProgressInterval = 61m", "a time" },
		{ "# name: a\nListen = name:x", "an address such as" },
		{ "Listen = [2001:db8::1]:2379", "TLS" },
		{ "Listen = /run/x, 192.0.2.1", "TLS" },
		{ "Listen = http://[::]\nCertificate = /a\nAllowPlaintext = no", "TLS" },
		{ "Listen = https://127.0.0.1", "needs Certificate" },
		{ "Listen = https:///run/x", "https://0.0.0.0:2379" },
		{ "ClientCA = /a", "needs Certificate" },
		{ "Certificate = /a\nRevocationList = /b", "needs ClientCA" },
		{ "Certificate = a.pem", "absolute path" },
		{ "AllowPlaintext = maybe", "yes or no" },
		{ "MetricsListen = https://127.0.0.1:2381", "plain HTTP" },
		{ "MetricsListen = [::1]", "and a port" },
		{ "Listen =", "127.0.0.1:2379" },
		{ "Group = 0", "a number from 1" },
		{ "Prefix = etcd", "end with /" },
		{ "Prefix = /", "end with /" },
		{ "Prefix = lock/mine/", "another prefix" },
		{ "Prefix = etcd-urls/", "another prefix" },
		{ "Advertise = db1:2379", "a URL" },
		{ "Metrics = /x", ".prom" },
		{ "AllowSnapshot = root", "yes or no" },
		{ "Prefix = a/\nPrefix = b/", "the first is on line 1" },
		{ "Port = 1", "there are Group, User, Listen" },
		{ "[etcd]", "no sections" },
		{ "Group", "not 'Key = value'" },
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		if (!read_text(&settings, wrong[i][0]) ||
		    !strstr(error, wrong[i][1]) || !strstr(error, path))
			fail_msg("%s: %s", wrong[i][0], error);
}

static void test_every_foreign_option_is_listed(void **state)
{
	static const char *const cases[][2] = {
		{ "client-transport-security:\n  key-file: /k # cors: a\nnew: http://a:1",
		  "line 2: key-file -> Certificate and PrivateKey\n"
		  "line 3: new -> unknown, so not supported\n" },
		{ "export ETCD_CORS=\"{\"\nETCD_PRE_VOTE=a[\nETCD_MAX_TXN_OPS=1",
		  "line 1: ETCD_CORS -> not supported\nline 2: ETCD_PRE_VOTE -> not needed\n"
		  "line 3: ETCD_MAX_TXN_OPS -> MaxTxnOps\n" },
		{ "etcd --pre-vote --max-txn-ops 1 \\\n --cors=a=b:1",
		  "line 1: pre-vote -> not needed\nline 1: max-txn-ops -> MaxTxnOps\n"
		  "line 2: cors -> not supported\n" },
		{ "{\"peer-a\": {\"key-file\": [\"}\"]}, \"cors\": [",
		  "line 1: peer-a -> not needed\nline 1: cors -> not supported\n"
		  "the rest was not examined, because a bracket is not closed\n" },
		{ "peer-transport-security:\n  cert-file: /c\n\n# a\n  trusted-ca-file: /a\ncors: a",
		  "line 1: peer-transport-security -> not needed\nline 6: cors -> not supported\n" },
		{ "LogLevel = debug", "" },
		{ "Metrics = /a.prom\nLisen = 1", "" },
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(read_text(&settings, cases[i][0]), -1);
		assert_string_equal(foreign_advice(), cases[i][1]);
	}
}

static void test_short_forms(void **state)
{
	struct settings settings;

	(void)state;
	assert_int_equal(read_text(&settings, "ProgressInterval = 2m\nMetricsListen = 7, :8"), 0);
	assert_int_equal(settings.progress, 120000);
	assert_string_equal(settings.metrics_listen[0], "0.0.0.0:7");
	assert_string_equal(settings.metrics_listen[1], "0.0.0.0:8");
	settings_free(&settings);
	assert_int_equal(read_text(&settings, "ProgressInterval = 1h"), 0);
	assert_int_equal(settings.progress, 3600000);
	settings_free(&settings);
}

static void test_no_line_is_cut_short(void **state)
{
	static const char *const lines[] = {
		"Prefix = a/#b/", "Listen = /run/a#b.sock", "Listen = 127.0.0.1:1; localhost",
		"Listen = 127.0.0.1#2380", "Quota = 1G; AllowSnapshot = no", "Prefix = a/#b",
	};
	struct settings settings;

	(void)state;
	for (size_t i = 0; i < sizeof(lines) / sizeof(*lines); i++)
		if (!read_text(&settings, lines[i]) || !strstr(error, "unclear whether"))
			fail_msg("%s: %s", lines[i], error);
	assert_int_equal(read_text(&settings, "Prefix = 'a/#b/' # not c/\nQuota = 1G#small"), 0);
	assert_string_equal(settings.prefix, "a/#b/");
	settings_free(&settings);
}

static void test_no_secret_is_shown(void **state)
{
	static const char *const lines[] = {
		"hunter2", "hunter2=", "hunter2==", "[hunter2]", "pin = hunter2", "pin: hunter2",
		"pin: hunter2=x", "{\"pin\": \"hunter2\"}", "initial-cluster-token: hunter2",
		"PrivateKey = hunter2", "Group = x # hunter2", "Group = 1 pin=hunter2",
		"Listen = https://root:hunter2@a:1", "Certificate = a password hunter2",
		"name: a\nhunter2==\npin: hunter2=x", "{\"name\": \"a\\\" hunter2: b\"}",
		"PrivateKey = /a\nPrivateKey = hunter2",
	};
	struct settings settings;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		if (!read_text(&settings, lines[i]) || strstr(error, "hunter2") ||
		    strstr(foreign_advice(), "hunter2"))
			fail_msg("%s: %s", lines[i], error);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_defaults),
		cmocka_unit_test(test_all),
		cmocka_unit_test(test_list),
		cmocka_unit_test(test_tls),
		cmocka_unit_test(test_wrong),
		cmocka_unit_test(test_every_foreign_option_is_listed),
		cmocka_unit_test(test_short_forms),
		cmocka_unit_test(test_no_line_is_cut_short),
		cmocka_unit_test(test_no_secret_is_shown),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
