/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_FILES_H
#define _PAXOS_GATEWAY_TLS_FILES_H

/* The certificate, key, CAs and revocation lists, as read from their files at one time. */

#include <gnutls/x509.h>
#include <stdbool.h>
#include "gateway/settings.h"

/*
 * For priority strings: sign with our own key even if its certificate lacks digitalSignature,
 * as Go and OpenSSL do. Despite its name, it changes nothing else, and no check of a peer.
 */
#define TLS_ANY_OWN_USAGE "%DEBUG_ALLOW_KEY_USAGE_VIOLATIONS"

/* Identifies a certificate: the SHA-256 of its issuer and serial number. */
struct tls_id {
	uint8_t digest[32];
};

/**
 * struct tls_files - one consistent set
 * @valid_from, @valid_until: when the server's certificate may be used
 * @cas: the @n_cas certificates of ClientCA or ServerCA, including those that are not trusted
 * @revoked: @n_revoked certificates, sorted
 * @users: references; only one thread at a time has any
 */
struct tls_files {
	gnutls_certificate_credentials_t credentials;
	gnutls_priority_t priority;
	time_t valid_from;
	time_t valid_until;
	gnutls_x509_crt_t *cas;
	unsigned int n_cas;
	struct tls_id *revoked;
	size_t n_revoked;
	unsigned int users;
};

/* Blocks. Returns a set with one reference, or NULL with a sentence in @error. */
struct tls_files *tls_files_read(const struct settings *settings, char *error, size_t size);
void tls_files_put(struct tls_files *files);
/* Is the server's certificate valid now? If not, @error says why. */
bool tls_files_current(const struct tls_files *files, const struct settings *settings,
		       char *error, size_t size);

/* Does its extended key usage allow that? Otherwise it is not trusted, although it is in ClientCA. */
bool tls_may_issue_clients(gnutls_x509_crt_t ca);
/* 0, or an error of GnuTLS. */
int tls_identify(gnutls_x509_crt_t certificate, struct tls_id *id);
bool tls_revoked(const struct tls_files *files, const struct tls_id *id);

#endif
