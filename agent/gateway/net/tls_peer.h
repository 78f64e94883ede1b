/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_PEER_H
#define _PAXOS_GATEWAY_TLS_PEER_H

/* Who a client is, according to its certificate. */

#include "tls_files.h"

#define TLS_CHAIN 8

/**
 * struct tls_peer - all 0 at first
 * @name: its common name. NULL: it has none, or no unambiguous one
 * @chain: the @n_chain certificates that it sent, and all CAs above them in ClientCA
 * @unfit_usage: the key usage of its certificate lacks digitalSignature
 *
 * The caller frees @name and @chain.
 */
struct tls_peer {
	char *name;
	struct tls_id *chain;
	unsigned int n_chain;
	bool unfit_usage;
};

/*
 * Verify the client against the CAs of @session, which are those of @files, and fill in @peer.
 * Returns NULL, or what is wrong, as the end of a sentence that begins with "its certificate".
 */
const char *tls_peer_verify(struct tls_peer *peer, gnutls_session_t session,
			    const struct tls_files *files);
bool tls_peer_revoked(const struct tls_peer *peer, const struct tls_files *files);
/* How many RDNs its subject has, up to the last one that is not empty. -1: it cannot be read. */
int tls_subject_parts(gnutls_x509_crt_t certificate);

#endif
