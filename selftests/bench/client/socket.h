/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _BENCH_SOCKET_H
#define _BENCH_SOCKET_H

#include <gnutls/gnutls.h>
#include "../bench.h"

/* A connection to localhost. @tls: NULL for plain text. Any error is fatal. */
struct socket {
	int fd;
	gnutls_session_t tls;
};

/* @certificates: a directory with ca.crt, client.crt and client.key, or NULL for plain text. */
void socket_open(struct socket *to, int port, const char *certificates);
void socket_open_udp(struct socket *to, int port);
void socket_write(struct socket *to, const void *bytes, size_t length);
/* Blocks. 0: TLS has received something for itself. @size must hold a TLS record. */
size_t socket_read(struct socket *from, void *bytes, size_t size);

#endif
