/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_GATEWAY_TLS_CHAIN_H
#define _PAXOS_GATEWAY_TLS_CHAIN_H

/* Certificate chains as Go and Java treat them. Both functions return 0, or an error of GnuTLS. */

#include <gnutls/x509.h>

/*
 * Like gnutls_certificate_set_x509_key(), but peers get all of @chain, in its order. GnuTLS would
 * keep only one path, and so drop a second issuer that some peers need.
 */
int tls_chain_use(gnutls_certificate_credentials_t credentials, gnutls_x509_crt_t *chain,
		  unsigned int n, gnutls_x509_privkey_t key);
/*
 * Like gnutls_certificate_verify_peers(), but any CA of the issuer's name will do. Without key
 * identifiers to tell them apart, GnuTLS tries only the last.
 */
int tls_chain_verify(gnutls_session_t session, gnutls_typed_vdata_st *checks, unsigned int n_checks,
		     unsigned int *status);

#endif
