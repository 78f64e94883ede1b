// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "tls_proof.h"

#define ROUNDS 1000	/* each moves up to a socket's buffer */

static int proof_open(gnutls_session_t *session, unsigned int role, int fd,
		      gnutls_priority_t priority, gnutls_certificate_credentials_t credentials)
{
	const int result = gnutls_init(session, role | GNUTLS_NONBLOCK | GNUTLS_NO_TICKETS);

	if (result) {
		*session = NULL;
		return result;
	}
	gnutls_transport_set_int(*session, fd);
	gnutls_handshake_set_timeout(*session, 0);
	return gnutls_priority_set(*session, priority) ?:
	       gnutls_credentials_set(*session, GNUTLS_CRD_CERTIFICATE, credentials);
}

static int proof_run(gnutls_session_t client, gnutls_session_t server)
{
	int of_client = GNUTLS_E_AGAIN, of_server = GNUTLS_E_AGAIN;
	unsigned int i;

	/* Like Go's and OpenSSL's clients, ignore the key usage. */
	gnutls_session_enable_compatibility_mode(client);
	for (i = 0; i < ROUNDS && (of_client || of_server); i++) {
		of_client = of_client ? gnutls_handshake(client) : 0;
		if (gnutls_error_is_fatal(of_client))
			return of_client;
		of_server = of_server ? gnutls_handshake(server) : 0;
		if (gnutls_error_is_fatal(of_server))
			return of_server;
	}
	return of_server ?: of_client;
}

/* Returns 0, or an error of GnuTLS. */
static int proof_over(const struct tls_files *files, const int fds[2])
{
	gnutls_session_t client = NULL, server = NULL;
	gnutls_certificate_credentials_t none;
	int result = gnutls_certificate_allocate_credentials(&none);

	if (result)
		return result;
	result = proof_open(&client, GNUTLS_CLIENT, fds[0], files->priority, none) ?:
		 proof_open(&server, GNUTLS_SERVER, fds[1], files->priority, files->credentials) ?:
		 proof_run(client, server);
	gnutls_deinit(client);
	gnutls_deinit(server);
	gnutls_certificate_free_credentials(none);
	return result;
}

bool tls_prove(const struct tls_files *files, const struct settings *settings, char *error,
	       size_t size)
{
	int fds[2], result;

	if (!settings->certificate[0])
		return true;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds)) {
		snprintf(error, size, "cannot test the certificate: %s", strerror(errno));
		return false;
	}
	result = proof_over(files, fds);
	close(fds[0]);
	close(fds[1]);
	if (result)
		snprintf(error, size,
			 "Certificate = %.512s: a test handshake failed (%s): use an RSA key of at least 2048 bits, ECDSA or Ed25519%s",
			 settings->certificate, gnutls_strerror(result),
			 settings->cipher_priority[0] ?
				 ", and a CipherPriority that allows this kind of key" : "");
	return !result;
}
