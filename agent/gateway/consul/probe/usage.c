// SPDX-License-Identifier: GPL-2.0
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <string.h>
#include "usage.h"

static bool cannot_sign(const gnutls_datum_t *der)
{
	gnutls_x509_crt_t certificate;
	unsigned int usage;
	bool cannot;

	if (gnutls_x509_crt_init(&certificate))
		return false;
	cannot = !gnutls_x509_crt_import(certificate, der, GNUTLS_X509_FMT_DER) &&
		 !gnutls_x509_crt_get_key_usage(certificate, &usage, NULL) &&
		 !(usage & GNUTLS_KEY_DIGITAL_SIGNATURE);
	gnutls_x509_crt_deinit(certificate);
	return cannot;
}

/*
 * Only the compatibility mode ignores the key usage. The extensions that it would leave out are
 * negotiated by now, so it relaxes nothing else but the size of records, and only for this server.
 */
static int before_signature(gnutls_session_t session, unsigned int type, unsigned int when,
			    unsigned int incoming, const gnutls_datum_t *message)
{
	const gnutls_datum_t *chain;
	unsigned int n = 0;

	(void)when, (void)message;
	if (!incoming || (type != GNUTLS_HANDSHAKE_SERVER_KEY_EXCHANGE &&
			  type != GNUTLS_HANDSHAKE_CERTIFICATE_VERIFY))
		return 0;
	chain = gnutls_certificate_get_peers(session, &n);
	if (chain && n && cannot_sign(chain))
		gnutls_session_enable_compatibility_mode(session);
	return 0;
}

/* This is the only callback that libcurl calls between creating the session and the handshake. */
static int on_trace(CURL *easy, curl_infotype type, char *text, size_t length, void *context)
{
	static const gnutls_datum_t h2 = { (unsigned char *)"h2", 2 };
	const struct curl_tlssessioninfo *tls = NULL;
	bool *only_h2 = context;

	(void)text, (void)length;
	if (type != CURLINFO_TEXT || curl_easy_getinfo(easy, CURLINFO_TLS_SSL_PTR, &tls) ||
	    tls->backend != CURLSSLBACKEND_GNUTLS || !tls->internals)
		return 0;
	gnutls_handshake_set_hook_function(tls->internals, GNUTLS_HANDSHAKE_ANY, GNUTLS_HOOK_PRE,
					   before_signature);
	if (*only_h2)
		gnutls_alpn_set_protocols(tls->internals, &h2, 1, 0);
	*only_h2 = false;
	return 0;
}

bool usage_ignore(CURL *easy, bool *only_h2)
{
	const curl_version_info_data *curl = curl_version_info(CURLVERSION_NOW);

	/* Before 8.10, libcurl offers HTTP/1.1 as well, and a server that has both may choose it. */
	*only_h2 &= curl->version_num >= 0x075800 && curl->version_num < 0x080a00 &&
		    curl->ssl_version && !strncmp(curl->ssl_version, "GnuTLS", strlen("GnuTLS"));
	return !curl_easy_setopt(easy, CURLOPT_SSL_ENABLE_ALPN, (long)!*only_h2) &&
	       !curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, on_trace) &&
	       !curl_easy_setopt(easy, CURLOPT_DEBUGDATA, only_h2) &&
	       !curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
}

const char *usage_explain(const char *error)
{
	if (!strstr(error, gnutls_strerror(GNUTLS_E_KEY_USAGE_VIOLATION)))
		return error;
	return "the server's certificate lacks the key usage digitalSignature: issue one that has it";
}
