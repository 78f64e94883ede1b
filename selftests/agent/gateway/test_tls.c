// SPDX-License-Identifier: GPL-2.0
/* What only shows inside: the client's name, and the limits on unfinished handshakes. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>
#include <cmocka.h>
#include "client.h"
#include "gateway/net/probation.h"
#include "gateway/net/tls_files.h"

#define NAME(text) { (unsigned char *)(text), sizeof(text) - 1 }

static gnutls_x509_privkey_t key;
static gnutls_x509_crt_t ca;

/* The first one is the CA, and also the server's. All have the same key. */
static gnutls_x509_crt_t issue(const gnutls_datum_t *names)
{
	gnutls_x509_crt_t certificate;
	uint8_t der[64] = { 12 };	/* UTF8String */

	assert_false(gnutls_x509_crt_init(&certificate));
	assert_false(gnutls_x509_crt_set_dn_by_oid(certificate, GNUTLS_OID_X520_ORGANIZATION_NAME,
						   0, "tests", 5));
	for (; names->data; names++) {
		der[1] = names->size;
		memcpy(der + 2, names->data, names->size);
		assert_false(gnutls_x509_crt_set_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME,
							   1, der, names->size + 2));
	}
	assert_false(gnutls_x509_crt_set_version(certificate, 3) ||
		     gnutls_x509_crt_set_serial(certificate, "\1", 1) ||
		     gnutls_x509_crt_set_activation_time(certificate, time(NULL) - 60) ||
		     gnutls_x509_crt_set_expiration_time(certificate, time(NULL) + 86400) ||
		     gnutls_x509_crt_set_key(certificate, key) ||
		     gnutls_x509_crt_set_ca_status(certificate, !ca) ||
		     gnutls_x509_crt_sign2(certificate, ca ?: certificate, key, GNUTLS_DIG_SHA256,
					   0));
	return certificate;
}

static int begin(void **state)
{
	static const gnutls_datum_t names[] = { NAME("ca"), {} };
	struct settings *settings = &gateway.settings;
	gnutls_datum_t pem[2];
	char error[1024];
	int fd;

	(void)state;
	assert_false(gnutls_x509_privkey_init(&key) ||
		     gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, 256, 0));
	ca = NULL;
	ca = issue(names);
	assert_false(gnutls_x509_crt_export2(ca, GNUTLS_X509_FMT_PEM, &pem[0]) ||
		     gnutls_x509_privkey_export2(key, GNUTLS_X509_FMT_PEM, &pem[1]));
	strcpy(settings->certificate, "/tmp/paxos-tls.XXXXXX");
	fd = mkstemp(settings->certificate);
	dprintf(fd, "%s%s", pem[0].data, pem[1].data);
	close(fd);
	gnutls_free(pem[0].data);
	gnutls_free(pem[1].data);
	strcpy(settings->client_ca, settings->certificate);
	gateway_open();
	wire_use_tls(gateway.wire, tls_files_read(settings, error, sizeof(error)));
	return unlink(settings->certificate);
}

static int end(void **state)
{
	(void)state;
	gateway_close();
	gnutls_x509_crt_deinit(ca);
	gnutls_x509_privkey_deinit(key);
	return 0;
}

static int connect_tls(void)
{
	int pair[2];

	assert_false(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair));
	assert_non_null(connection_accept(gateway.wire, pair[0], WIRE_TLS));
	return pair[1];
}

static bool is_closed(int fd)
{
	char byte;
	ssize_t n;

	gateway_run();
	n = recv(fd, &byte, 1, 0);
	return !n || (n < 0 && errno == ECONNRESET);
}

/* The gateway sees every record in pieces. */
static ssize_t trickle(gnutls_transport_ptr_t fd, const void *bytes, size_t length)
{
	size_t i;

	for (i = 0; i < length; i++) {
		assert_int_equal(send((intptr_t)fd, (const char *)bytes + i, 1, MSG_NOSIGNAL), 1);
		gateway_run();
	}
	return length;
}

static gnutls_session_t shake_hands(const gnutls_datum_t *names)
{
	gnutls_certificate_credentials_t credentials;
	gnutls_x509_crt_t certificate = issue(names);
	const int fd = connect_tls();
	gnutls_session_t session;
	int result, turns = 0;

	assert_false(gnutls_certificate_allocate_credentials(&credentials) ||
		     gnutls_certificate_set_x509_key(credentials, &certificate, 1, key) ||
		     gnutls_init(&session, GNUTLS_CLIENT | GNUTLS_NONBLOCK) ||
		     gnutls_set_default_priority(session) ||
		     gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, credentials));
	gnutls_x509_crt_deinit(certificate);
	gnutls_session_set_ptr(session, credentials);
	gnutls_transport_set_int(session, fd);
	gnutls_transport_set_push_function(session, trickle);
	while ((result = gnutls_handshake(session)) == GNUTLS_E_AGAIN)
		assert_true(++turns < 100);
	assert_int_equal(result, 0);
	return session;
}

/* The gateway answers close_notify with its own. */
static void hang_up(gnutls_session_t session)
{
	gnutls_certificate_credentials_t credentials = gnutls_session_get_ptr(session);
	int result, turns = 0;

	while ((result = gnutls_bye(session, GNUTLS_SHUT_RDWR)) == GNUTLS_E_AGAIN)
		assert_true(++turns < 100);
	assert_int_equal(result, 0);
	assert_null(gateway.wire->connections);
	close(gnutls_transport_get_int(session));
	gnutls_deinit(session);
	gnutls_certificate_free_credentials(credentials);
}

static void test_name(void **state)
{
	static const struct {
		gnutls_datum_t names[3];
		const char *peer;
	} cases[] = {
		{ { NAME("root") }, "root" },
		{ { NAME("Doe, J+\xc3\xa9") }, "Doe, J+\xc3\xa9" },
		{ { NAME("root\0.example") }, "(none)" },
		{ { NAME("guest"), NAME("root") }, "(none)" },
		{ {}, "(none)" },
	};
	gnutls_session_t session;
	unsigned int i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		session = shake_hands(cases[i].names);
		assert_int_equal(gateway.wire->counters.tls_failures, 0);
		assert_string_equal(gateway.wire->connections->peer ?: "(none)", cases[i].peer);
		hang_up(session);
	}
}

/* A stranger's key can be so large that checking one signature takes minutes. */
static void test_an_untrusted_key_is_never_used(void **state)
{
	static const gnutls_datum_t names[] = { NAME("root"), {} };
	gnutls_x509_crt_t certificate = issue(names);
	gnutls_certificate_credentials_t credentials;
	const int fd = connect_tls();
	gnutls_x509_privkey_t other;
	gnutls_session_t session;
	int result, turns = 0;
	char byte;

	(void)state;
	/* Both signatures are wrong, and the alert tells which was checked first. */
	assert_false(gnutls_x509_privkey_init(&other) ||
		     gnutls_x509_privkey_generate(other, GNUTLS_PK_ECDSA, 256, 0) ||
		     gnutls_x509_crt_sign2(certificate, ca, other, GNUTLS_DIG_SHA256, 0) ||
		     gnutls_certificate_allocate_credentials(&credentials));
	gnutls_certificate_set_flags(credentials, GNUTLS_CERTIFICATE_SKIP_KEY_CERT_MATCH);
	assert_false(gnutls_certificate_set_x509_key(credentials, &certificate, 1, other) ||
		     gnutls_init(&session, GNUTLS_CLIENT | GNUTLS_NONBLOCK) ||
		     gnutls_priority_set_direct(session, "NORMAL:-VERS-ALL:+VERS-TLS1.3", NULL) ||
		     gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, credentials));
	gnutls_transport_set_int(session, fd);
	while ((result = gnutls_handshake(session)) == GNUTLS_E_AGAIN && ++turns < 100)
		gateway_run();
	assert_int_equal(result, 0);
	gateway_run();
	assert_int_equal(gnutls_record_recv(session, &byte, 1), GNUTLS_E_FATAL_ALERT_RECEIVED);
	assert_int_equal(gnutls_alert_get(session), GNUTLS_A_BAD_CERTIFICATE);
	close(fd);
	gnutls_deinit(session);
	gnutls_certificate_free_credentials(credentials);
	gnutls_x509_crt_deinit(certificate);
	gnutls_x509_privkey_deinit(other);
}

static void test_a_silent_client_is_no_failure(void **state)
{
	(void)state;
	close(connect_tls());
	gateway_run();
	assert_null(gateway.wire->connections);
	assert_int_equal(gateway.wire->counters.tls_failures, 0);
}

/* Moves the timer forward to the deadline of @connection. */
static void expire(struct connection *connection)
{
	uint64_t due;

	assert_true(sd_event_source_get_enabled(gateway.wire->probation_clock, NULL) > 0);
	sd_event_source_get_time(gateway.wire->probation_clock, &due);
	assert_int_equal(due, connection->deadline);
	connection->deadline = 1;
	sd_event_source_set_time(gateway.wire->probation_clock, 1);
	while (sd_event_run(gateway.event, UINT64_MAX) >= 0 &&
	       TAILQ_FIRST(&gateway.wire->probation) == connection)
		;
}

static void test_stalled_handshakes(void **state)
{
	static const gnutls_datum_t names[] = { NAME("root"), {} };
	const int stalled = connect_tls(), silent = connect_tls();
	gnutls_session_t session;

	(void)state;
	assert_int_equal(write(stalled, "\26\3\1", 3), 3);
	session = shake_hands(names);
	assert_int_equal(gateway.wire->n_probation, 2);
	assert_int_equal(gateway.wire->n_anonymous, 2);
	expire(TAILQ_FIRST(&gateway.wire->probation));
	assert_true(is_closed(stalled));
	assert_false(is_closed(silent));
	expire(TAILQ_FIRST(&gateway.wire->probation));
	assert_true(is_closed(silent));
	assert_int_equal(gateway.wire->counters.tls_failures, 1);
	hang_up(session);
	close(stalled);
	close(silent);
}

static void test_endless_handshake(void **state)
{
	/* A record, whose message says that it has 100 KiB. */
	static const uint8_t record[5 + 4096] = { 22, 3, 1, 16, 0, 1, 1, 144, 0 };
	const int fd = connect_tls();
	size_t sent;

	(void)state;
	for (sent = 0; sent <= PROBATION_BYTES; sent += sizeof(record)) {
		assert_false(is_closed(fd));
		assert_int_equal(write(fd, record, sizeof(record)), sizeof(record));
	}
	assert_true(is_closed(fd));
	close(fd);
}

static void test_too_many_handshakes(void **state)
{
	struct rlimit files;
	int fds[PROBATION_CONNECTIONS + 1];
	unsigned int i;

	(void)state;
	getrlimit(RLIMIT_NOFILE, &files);
	files.rlim_cur = 2 * PROBATION_CONNECTIONS + 64;
	if (setrlimit(RLIMIT_NOFILE, &files))
		skip();
	for (i = 0; i <= PROBATION_CONNECTIONS; i++)
		fds[i] = connect_tls();
	for (i = 0; i <= PROBATION_CONNECTIONS; i++) {
		assert_int_equal(is_closed(fds[i]), i == 0);
		close(fds[i]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_name, begin, end),
		cmocka_unit_test_setup_teardown(test_an_untrusted_key_is_never_used, begin, end),
		cmocka_unit_test_setup_teardown(test_a_silent_client_is_no_failure, begin, end),
		cmocka_unit_test_setup_teardown(test_stalled_handshakes, begin, end),
		cmocka_unit_test_setup_teardown(test_endless_handshake, begin, end),
		cmocka_unit_test_setup_teardown(test_too_many_handshakes, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
