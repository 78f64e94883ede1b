// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "anonymous.h"
#include "base/address.h"
#include "base/plain_text.h"
#include "base/say.h"
#include "gateway/gateway.h"
#include "probation.h"
#include "tls.h"
#include "tls_peer.h"

#define RECORD		 16384
#define RECORD_OVERHEAD	 32
#define HANDSHAKE_RECORD 22			/* the first byte from every client */
#define SEALED_MOST	 (2 * CONNECTION_OUT)	/* what a protocol fills fits in one write */
#define HANDSHAKE_WORK	 4000000		/* instructions, as for a signature with RSA */
#define LOG_BURST	 10			/* lines about failed handshakes */
#define LOG_US		 60000000		/* in this time */

/**
 * struct tls - of one connection
 * @files: those that @session began with
 * @address: of the client; the socket no longer has it after a reset
 * @in: @n_in bytes that GnuTLS has yet to read, during tls_take()
 * @refusal: what is wrong with the client's certificate
 */
struct tls {
	gnutls_session_t session;
	struct tls_files *files;
	enum { SILENT, HANDSHAKE, OPEN, CLOSED } state;
	union address address;
	const uint8_t *in;
	size_t n_in;
	struct tls_peer peer;
	const char *refusal;
};

static ssize_t pull(gnutls_transport_ptr_t context, void *to, size_t length)
{
	struct tls *tls = ((struct connection *)context)->tls;

	if (!tls->n_in) {
		gnutls_transport_set_errno(tls->session, EAGAIN);
		return -1;
	}
	if (length > tls->n_in)
		length = tls->n_in;
	memcpy(to, tls->in, length);
	tls->in += length;
	tls->n_in -= length;
	return length;
}

static int can_pull(gnutls_transport_ptr_t context, unsigned int ms)
{
	(void)ms;
	return !!((struct connection *)context)->tls->n_in;
}

/* A lack of memory shows in the buffer, and breaks the connection. */
static ssize_t push(gnutls_transport_ptr_t context, const void *bytes, size_t length)
{
	buffer_add(&((struct connection *)context)->sealed, bytes, length);
	return length;
}

static int verify(gnutls_session_t session)
{
	const struct connection *connection = gnutls_transport_get_ptr(session);
	struct tls *tls = connection->tls;

	if (!tls->peer.n_chain && !tls->refusal)
		tls->refusal = tls_peer_verify(&tls->peer, session, tls->files);
	if (tls_peer_revoked(&tls->peer, connection->wire->tls_files))
		tls->refusal = "is in RevocationList, or one of its CAs is";
	if (tls->refusal)
		return GNUTLS_E_CERTIFICATE_ERROR;
	/*
	 * etcd ignores the key usage, and only this mode makes GnuTLS do so. What else it
	 * relaxes has been negotiated by now, except for the size of records: shake_hands()
	 * therefore ends the mode.
	 */
	if (tls->peer.unfit_usage && tls->state == HANDSHAKE)
		gnutls_session_enable_compatibility_mode(session);
	return 0;
}

/*
 * In TLS 1.3, GnuTLS checks the client's signature before it calls verify(). With a
 * stranger's RSA key, which can have any size, that could stop the loop for minutes.
 */
static int verify_early(gnutls_session_t session, unsigned int type, unsigned int when,
			unsigned int incoming, const gnutls_datum_t *message)
{
	(void)type;
	(void)when;
	(void)message;
	return incoming ? verify(session) : 0;
}

/*
 * GnuTLS ends the handshake if the client asks for a name with an underscore. No name matters here,
 * so an extension without handlers takes the place of server_name, whose number is 0. GnuTLS accepts
 * that only under a number that equals it in the 16 bits on the wire. Should it refuse, all other
 * names still work.
 */
static void ignore_server_name(gnutls_session_t session)
{
	gnutls_session_ext_register(session, "ignored server_name", 1 << 16, GNUTLS_EXT_ANY, NULL,
				    NULL, NULL, NULL, NULL, 0);
}

static int open_session(struct connection *connection)
{
	/* HTTP/2 carries only gRPC here, and gRPC clients offer nothing else. */
	static const gnutls_datum_t protocols[] = {
		{ (unsigned char *)"http/1.1", 8 }, { (unsigned char *)"h2", 2 },
	};
	struct tls *tls = connection->tls;
	gnutls_session_t session;
	/* A resumed session would skip the checks of the client's certificate. */
	const int result = gnutls_init(&session, GNUTLS_SERVER | GNUTLS_NONBLOCK |
						 GNUTLS_NO_TICKETS);

	if (result)
		return result;
	tls->session = session;
	tls->files = connection->wire->tls_files;
	tls->files->users++;
	gnutls_transport_set_ptr(session, connection);
	gnutls_transport_set_pull_function(session, pull);
	gnutls_transport_set_pull_timeout_function(session, can_pull);
	gnutls_transport_set_push_function(session, push);
	gnutls_handshake_set_timeout(session, 0);	/* probation.c has the time-out */
	ignore_server_name(session);
	if (connection->wire->gateway->settings.client_ca[0]) {
		gnutls_certificate_server_set_request(session, GNUTLS_CERT_REQUIRE);
		/* Go's clients would withhold a certificate of another CA, hiding the cause. */
		gnutls_certificate_send_x509_rdn_sequence(session, 1);
		gnutls_session_set_verify_function(session, verify);
		gnutls_handshake_set_hook_function(session, GNUTLS_HANDSHAKE_CERTIFICATE_VERIFY,
						   GNUTLS_HOOK_PRE, verify_early);
	}
	return gnutls_priority_set(session, tls->files->priority) ?:
	       gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, tls->files->credentials) ?:
	       gnutls_alpn_set_protocols(session, protocols, 2, GNUTLS_ALPN_SERVER_PRECEDENCE);
}

bool tls_begin(struct connection *connection)
{
	socklen_t length = sizeof(union address);

	connection->tls = calloc(1, sizeof(*connection->tls));
	if (connection->tls)
		getpeername(connection->fd, &connection->tls->address.any, &length);
	return connection->tls;
}

static const char *client_name(const struct tls *tls, char name[ADDRESS_NAME_SIZE])
{
	const int family = tls->address.any.sa_family;

	return family == AF_INET || family == AF_INET6 ? address_name(&tls->address, name) :
							 "a local client";
}

void tls_abandon(struct connection *connection, const char *why)
{
	static uint64_t since;
	static unsigned int lines;
	struct wire *wire = connection->wire;
	char name[ADDRESS_NAME_SIZE];
	uint64_t now;

	/* Load balancers connect and hang up without a word. */
	if (connection->tls->state != HANDSHAKE)
		return;
	connection->tls->state = CLOSED;
	wire->counters.tls_failures++;
	sd_event_now(wire->gateway->event, CLOCK_MONOTONIC, &now);
	if (!lines || now - since >= LOG_US) {
		since = now;
		lines = 0;
	}
	if (lines == LOG_BURST)
		return;
	lines++;
	say_warning("TLS handshake with %s failed: %s%s", client_name(connection->tls, name), why,
		    lines == LOG_BURST ? " (further failures are not logged for a minute)" : "");
}

static void explain(const struct tls *tls, int error, char *why, size_t size)
{
	if (tls->refusal)
		snprintf(why, size, "its certificate %s", tls->refusal);
	else if (error == GNUTLS_E_NO_CERTIFICATE_FOUND || error == GNUTLS_E_CERTIFICATE_REQUIRED)
		snprintf(why, size, "it sent no certificate, and ClientCA requires one");
	else if (error == GNUTLS_E_FATAL_ALERT_RECEIVED)
		snprintf(why, size, "the client gave up: %s",
			 gnutls_alert_get_name(gnutls_alert_get(tls->session)) ?: "unknown alert");
	else if (error == GNUTLS_E_DECRYPTION_FAILED)	/* OpenSSL does not encrypt its alert */
		snprintf(why, size, "cannot decrypt its reply: does it trust this server's certificate?");
	else
		snprintf(why, size, "%s", gnutls_strerror(error));
}

/* Returns false if it has failed. */
static bool shake_hands(struct connection *connection)
{
	struct tls *tls = connection->tls;
	int result = 0;
	char why[256];

	pace_spend(HANDSHAKE_WORK);
	if (tls->state == SILENT) {
		tls->state = HANDSHAKE;
		if (tls->in[0] != HANDSHAKE_RECORD) {
			buffer_text(&connection->sealed,
				    "HTTP/1.0 400 Bad Request\r\n\r\nThis port needs https://.\n");
			tls_abandon(connection, "it sent plain text: its URL must begin with https://");
			return false;
		}
		result = open_session(connection);
	}
	if (!result) {
		do
			result = gnutls_handshake(tls->session);
		while (result && !gnutls_error_is_fatal(result) && tls->n_in);
	}
	if (!result && tls->peer.unfit_usage)
		result = gnutls_priority_set(tls->session, tls->files->priority);
	if (!result) {
		tls->state = OPEN;
		connection->peer = tls->peer.name;
		tls->peer.name = NULL;
		probation_end(connection);
		if (tls->peer.n_chain)
			anonymous_end(connection);
	}
	if (!result || !gnutls_error_is_fatal(result))
		return true;
	explain(tls, result, why, sizeof(why));
	if (tls->session && result != GNUTLS_E_FATAL_ALERT_RECEIVED)
		gnutls_alert_send_appropriate(tls->session, result);
	tls_abandon(connection, why);
	return false;
}

bool tls_take(struct connection *connection, const uint8_t *bytes, size_t length,
	      bool (*take)(struct connection *connection, const uint8_t *bytes, size_t length))
{
	static uint8_t plain[RECORD];
	struct tls *tls = connection->tls;
	ssize_t n;
	bool fine;

	tls->in = bytes;
	tls->n_in = length;
	fine = tls->state == OPEN || (tls->state != CLOSED && shake_hands(connection));
	while (fine && tls->state == OPEN &&
	       (tls->n_in || gnutls_record_check_pending(tls->session))) {
		n = gnutls_record_recv(tls->session, plain, sizeof(plain));
		if (n > 0) {
			fine = take(connection, plain, n);
		} else if (n != GNUTLS_E_AGAIN && n != GNUTLS_E_WARNING_ALERT_RECEIVED) {
			/* close_notify, an error, or an attempt to renegotiate */
			connection_hang_up(connection);
			fine = false;
		} else if (!tls->n_in) {
			break;
		}
	}
	tls->n_in = 0;
	return fine;
}

void tls_seal(struct connection *connection)
{
	struct buffer *out = &connection->out, *sealed = &connection->sealed;
	size_t left = out->length < SEALED_MOST ? out->length : SEALED_MOST;
	ssize_t n;

	if (!left || sealed->length >= CONNECTION_OUT)
		return;
	buffer_room(sealed, left + (left / RECORD + 1) * RECORD_OVERHEAD);
	for (; left; left -= n) {
		n = gnutls_record_send(connection->tls->session, buffer_at(out), left);
		if (n <= 0) {
			sealed->failed = true;
			return;
		}
		buffer_drop(out, n);
	}
}

bool tls_close(struct connection *connection)
{
	struct tls *tls = connection->tls;

	if (tls->state != OPEN)
		return false;
	tls->state = CLOSED;
	return !gnutls_bye(tls->session, GNUTLS_SHUT_WR);
}

bool tls_is_open(const struct connection *connection)
{
	return connection->tls->state == OPEN;
}

const gnutls_datum_t *tls_certificate(const struct connection *connection)
{
	const struct tls *tls = connection->tls;
	unsigned int n;

	return tls->state == OPEN && tls->peer.n_chain ?
		       gnutls_certificate_get_peers(tls->session, &n) : NULL;
}

bool tls_now_revoked(const struct connection *connection)
{
	char address[ADDRESS_NAME_SIZE], name[128];

	if (!tls_peer_revoked(&connection->tls->peer, connection->wire->tls_files))
		return false;
	plain_quote(name, sizeof(name), connection->peer ?: "");
	say_notice("disconnecting %s: its certificate '%s' was revoked, or one of its CAs was",
		   client_name(connection->tls, address), name);
	return true;
}

void tls_end(struct connection *connection)
{
	struct tls *tls = connection->tls;

	if (tls->session)
		gnutls_deinit(tls->session);
	tls_files_put(tls->files);
	free(tls->peer.name);
	free(tls->peer.chain);
	free(tls);
}
