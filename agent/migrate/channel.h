/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_CHANNEL_H
#define _PAXOS_MIGRATE_CHANNEL_H

/* A client's socket: TCP, TLS or unix. Functions return -1 with @error set. */

#include <gnutls/gnutls.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/**
 * struct channel - a connection; @fd is -1 while there is none
 * @credentials: set by the caller, for TLS
 * @secure: set by the caller: an endpoint without a scheme uses TLS
 * @http1: set by the caller: TLS does not offer HTTP/2
 * @authority: host and port, for HTTP
 * @host: the name that the server's certificate must have
 * @distrust: what is wrong with that certificate, as GnuTLS's flags
 * @deadline: of all waiting, in ms
 */
struct channel {
	gnutls_certificate_credentials_t credentials;
	bool secure, http1;
	int fd;
	gnutls_session_t tls;
	char authority[300];
	char host[300];
	unsigned int distrust;
	uint64_t deadline;
	char error[512];
};

/* Let the following calls wait for @ms in all. */
void channel_allow(struct channel *channel, uint32_t ms);
/* @endpoint: as etcdctl takes it. */
int channel_open(struct channel *channel, const char *endpoint);
void channel_close(struct channel *channel);
int channel_write(struct channel *channel, const uint8_t *bytes, size_t length);
/* Returns how many bytes were read. That is 0 only without @wait. */
ssize_t channel_read(struct channel *channel, void *bytes, size_t size, bool wait);

#endif
