// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/socket.h>
#include "socket.h"

/* One cipher, so that both servers use the same. */
#define PRIORITY "NORMAL:-VERS-ALL:+VERS-TLS1.3:-CIPHER-ALL:+AES-128-GCM:-GROUP-ALL:+GROUP-X25519"

static ssize_t check(ssize_t result)
{
	if (result < 0)
		fail("TLS: %s", gnutls_strerror(result));
	return result;
}

static gnutls_certificate_credentials_t credentials_in(const char *directory)
{
	static gnutls_certificate_credentials_t credentials;
	char ca[PATH_MAX], certificate[PATH_MAX], key[PATH_MAX];

	if (credentials)
		return credentials;
	snprintf(ca, sizeof(ca), "%s/ca.crt", directory);
	snprintf(certificate, sizeof(certificate), "%s/client.crt", directory);
	snprintf(key, sizeof(key), "%s/client.key", directory);
	check(gnutls_certificate_allocate_credentials(&credentials));
	check(gnutls_certificate_set_x509_trust_file(credentials, ca, GNUTLS_X509_FMT_PEM));
	check(gnutls_certificate_set_x509_key_file(credentials, certificate, key,
						   GNUTLS_X509_FMT_PEM));
	return credentials;
}

static void shake_hands(struct socket *to, const char *certificates)
{
	const gnutls_datum_t h2 = { (unsigned char *)"h2", 2 };

	check(gnutls_init(&to->tls, GNUTLS_CLIENT | GNUTLS_NO_TICKETS));
	check(gnutls_priority_set_direct(to->tls, PRIORITY, NULL));
	check(gnutls_credentials_set(to->tls, GNUTLS_CRD_CERTIFICATE,
				     credentials_in(certificates)));
	check(gnutls_alpn_set_protocols(to->tls, &h2, 1, 0));
	gnutls_session_set_verify_cert(to->tls, "localhost", 0);
	gnutls_transport_set_int(to->tls, to->fd);
	check(gnutls_handshake(to->tls));
	if (!gnutls_certificate_get_ours(to->tls))
		fail("the server did not ask for a certificate");
}

static int connect_to(int port, int type)
{
	const struct sockaddr_in peer = {
		.sin_family = AF_INET,
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
		.sin_port = htons(port),
	};
	const int fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);

	if (fd < 0 || connect(fd, (const struct sockaddr *)&peer, sizeof(peer)))
		fail("cannot connect to port %d: %s", port, strerror(errno));
	return fd;
}

void socket_open_udp(struct socket *to, int port)
{
	to->fd = connect_to(port, SOCK_DGRAM);
}

void socket_open(struct socket *to, int port, const char *certificates)
{
	const int on = 1;

	to->fd = connect_to(port, SOCK_STREAM);
	if (setsockopt(to->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on)))
		fail("TCP_NODELAY: %s", strerror(errno));
	if (certificates)
		shake_hands(to, certificates);
}

void socket_write(struct socket *to, const void *bytes, size_t length)
{
	const ssize_t n = to->tls ? check(gnutls_record_send(to->tls, bytes, length)) :
				    send(to->fd, bytes, length, MSG_NOSIGNAL);

	if (n != (ssize_t)length)
		fail("cannot send a request: %s", strerror(errno));
}

size_t socket_read(struct socket *from, void *bytes, size_t size)
{
	const ssize_t n = from->tls ? gnutls_record_recv(from->tls, bytes, size) :
				      recv(from->fd, bytes, size, 0);

	if (from->tls && n == GNUTLS_E_AGAIN)
		return 0;
	if (from->tls)
		check(n);
	if (n <= 0)
		fail("no response: %s", n ? strerror(errno) : "the connection was closed");
	return n;
}
