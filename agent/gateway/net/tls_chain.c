// SPDX-License-Identifier: GPL-2.0
#include <gnutls/abstract.h>
#include <stdbool.h>
#include <stdlib.h>
#include "tls_chain.h"

#define SENT_MAX 16	/* GnuTLS verifies no longer chain */

int tls_chain_use(gnutls_certificate_credentials_t credentials, gnutls_x509_crt_t *chain,
		  unsigned int n, gnutls_x509_privkey_t key)
{
	gnutls_pcert_st *list = calloc(n, sizeof(*list));
	gnutls_privkey_t copy = NULL;
	int result = list ? gnutls_pcert_import_x509_list(list, chain, &n, 0) :
			    GNUTLS_E_MEMORY_ERROR;

	if (result)
		n = 0;
	result = result ?: gnutls_privkey_init(&copy) ?:
		 gnutls_privkey_import_x509(copy, key, GNUTLS_PRIVKEY_IMPORT_COPY) ?:
		 gnutls_certificate_set_key(credentials, NULL, 0, list, n, copy);
	/* Otherwise the credentials own these. */
	if (result) {
		gnutls_privkey_deinit(copy);
		while (n)
			gnutls_pcert_deinit(&list[--n]);
	}
	free(list);
	return result;
}

/* Returns how many of the peer's certificates are now in @chain. */
static unsigned int chain_import(gnutls_session_t session, gnutls_x509_crt_t chain[SENT_MAX])
{
	unsigned int i, n = 0;
	const gnutls_datum_t *sent = gnutls_certificate_get_peers(session, &n);

	for (i = 0; i < n && i < SENT_MAX && !gnutls_x509_crt_init(&chain[i]); i++)
		if (gnutls_x509_crt_import(chain[i], &sent[i], GNUTLS_X509_FMT_DER)) {
			gnutls_x509_crt_deinit(chain[i]);
			break;
		}
	return i;
}

static bool chain_names(gnutls_x509_crt_t *chain, unsigned int n, gnutls_x509_crt_t ca)
{
	while (n && !gnutls_x509_crt_check_issuer(chain[n - 1], ca))
		n--;
	return n;
}

/* The session lends its checks, such as the limits of its priority string, to a list of one CA. */
static int chain_verify_by(gnutls_session_t session, void *own, gnutls_x509_crt_t ca,
			   gnutls_typed_vdata_st *checks, unsigned int n_checks,
			   unsigned int *status)
{
	gnutls_certificate_credentials_t one;
	int result = gnutls_certificate_allocate_credentials(&one);

	if (result)
		return result;
	result = gnutls_certificate_set_x509_trust(one, &ca, 1);
	if (result >= 0)
		result = gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, one) ?:
			 gnutls_certificate_verify_peers(session, checks, n_checks, status);
	gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, own);
	gnutls_certificate_free_credentials(one);
	return result;
}

int tls_chain_verify(gnutls_session_t session, gnutls_typed_vdata_st *checks, unsigned int n_checks,
		     unsigned int *status)
{
	gnutls_x509_trust_list_iter_t at = NULL;
	gnutls_x509_crt_t chain[SENT_MAX], ca;
	gnutls_x509_trust_list_t trusted;
	unsigned int n, other;
	void *own;
	int result = gnutls_credentials_get(session, GNUTLS_CRD_CERTIFICATE, &own) ?:
		     gnutls_certificate_verify_peers(session, checks, n_checks, status);

	if (result || !*status ||
	    *status & (GNUTLS_CERT_SIGNER_NOT_FOUND | GNUTLS_CERT_UNEXPECTED_OWNER))
		return result;
	n = chain_import(session, chain);
	gnutls_certificate_get_trust_list(own, &trusted);
	while (*status && !gnutls_x509_trust_list_iter_get_ca(trusted, &at, &ca)) {
		/* The CA whose signature fits has the best reason for a refusal. */
		if (chain_names(chain, n, ca) &&
		    !chain_verify_by(session, own, ca, checks, n_checks, &other) &&
		    (!other || *status & GNUTLS_CERT_SIGNATURE_FAILURE))
			*status = other;
		gnutls_x509_crt_deinit(ca);
	}
	gnutls_x509_trust_list_iter_deinit(at);
	while (n)
		gnutls_x509_crt_deinit(chain[--n]);
	return 0;
}
