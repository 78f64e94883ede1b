/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_H
#define _PAXOS_GATEWAY_TLS_H

/*
 * TLS on one connection. GnuTLS never sees the socket: it reads what connection.c has
 * received, and writes to a buffer. So it never has to retry a write, no whole record stays
 * behind where epoll cannot see it, and many records share one system call.
 */

#include <gnutls/gnutls.h>
#include "connection.h"

/* Set the connection's @tls. False: out of memory. */
bool tls_begin(struct connection *connection);
/*
 * Decrypt all of @bytes, and pass the result to @take. The handshake comes first; it sets
 * the connection's @peer and ends its probation. False: the connection must end once its
 * output is written.
 */
bool tls_take(struct connection *connection, const uint8_t *bytes, size_t length,
	      bool (*take)(struct connection *connection, const uint8_t *bytes, size_t length));
/* Encrypt the next part of the connection's @out into its @sealed. */
void tls_seal(struct connection *connection);
/* Add close_notify to @sealed, once. False: there was nothing to add. */
bool tls_close(struct connection *connection);
/* The client's verified certificate in DER, or NULL. The connection owns it. */
const gnutls_datum_t *tls_certificate(const struct connection *connection);
/* Is the client's certificate in the current revocation list? Logs it if so. */
bool tls_now_revoked(const struct connection *connection);
/* If a handshake is under way, count and log that it has failed because of @why. */
void tls_abandon(struct connection *connection, const char *why);
void tls_end(struct connection *connection);
/* Is its handshake complete? */
bool tls_is_open(const struct connection *connection);

#endif
