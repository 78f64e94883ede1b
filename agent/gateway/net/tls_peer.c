// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include <string.h>
#include "tls_chain.h"
#include "tls_peer.h"

#define NAME_MOST 1024

/* ASN.1's UTF8String, PrintableString, TeletexString and IA5String */
static bool is_text(const gnutls_x509_ava_st *part)
{
	return (part->value_tag == 12 || part->value_tag == 19 || part->value_tag == 20 ||
		part->value_tag == 22) &&
	       part->value.size && part->value.size <= NAME_MOST &&
	       !memchr(part->value.data, 0, part->value.size);
}

static bool is_common_name(const gnutls_x509_ava_st *part)
{
	static const char oid[] = GNUTLS_OID_X520_COMMON_NAME;

	return strnlen((const char *)part->oid.data, part->oid.size) == strlen(oid) &&
	       !memcmp(part->oid.data, oid, strlen(oid));
}

/* GnuTLS reports an empty RDN like the end of the name. Each RDN takes at least two bytes. */
int tls_subject_parts(gnutls_x509_crt_t certificate)
{
	gnutls_x509_ava_st part;
	gnutls_x509_dn_t subject;
	gnutls_datum_t der;
	int n;

	if (gnutls_x509_crt_get_subject(certificate, &subject) ||
	    gnutls_x509_crt_get_raw_dn(certificate, &der))
		return -1;
	gnutls_free(der.data);
	n = der.size / 2;
	while (n && gnutls_x509_dn_get_rdn_ava(subject, n - 1, 0, &part) == GNUTLS_E_ASN1_ELEMENT_NOT_FOUND)
		n--;
	return n;
}

/* gnutls_x509_crt_get_dn_by_oid() would return the name with escapes. */
static char *common_name(gnutls_x509_crt_t certificate)
{
	gnutls_x509_ava_st part, name = { 0 };
	gnutls_x509_dn_t subject;
	int i, j, result, found = 0;
	const int parts = tls_subject_parts(certificate);

	if (gnutls_x509_crt_get_subject(certificate, &subject))
		return NULL;
	for (i = 0; i < parts; i++) {
		for (j = 0; !(result = gnutls_x509_dn_get_rdn_ava(subject, i, j, &part)); j++)
			if (is_common_name(&part)) {
				name = part;
				found++;
			}
		/* What cannot be read may be another name. */
		if (result != GNUTLS_E_ASN1_ELEMENT_NOT_FOUND)
			return NULL;
	}
	return found == 1 && is_text(&name) ?
		       strndup((const char *)name.value.data, name.value.size) : NULL;
}

static bool has_unfit_usage(gnutls_x509_crt_t certificate)
{
	unsigned int usage;

	return !gnutls_x509_crt_get_key_usage(certificate, &usage, NULL) &&
	       !(usage & GNUTLS_KEY_DIGITAL_SIGNATURE);
}

static const char *status_text(unsigned int status)
{
	if (status & (GNUTLS_CERT_SIGNER_NOT_FOUND | GNUTLS_CERT_SIGNER_NOT_CA))
		return "was not issued by a CA in ClientCA";
	if (status & GNUTLS_CERT_INSECURE_ALGORITHM)
		return "is signed with an insecure algorithm or too short a key";
	if (status & GNUTLS_CERT_SIGNATURE_FAILURE)
		return "was not signed by the CA of that name in ClientCA";
	if (status & GNUTLS_CERT_EXPIRED)
		return "has expired, or that of its CA has";
	if (status & GNUTLS_CERT_NOT_ACTIVATED)
		return "is not valid yet: check the clocks";
	if (status & GNUTLS_CERT_PURPOSE_MISMATCH)
		return "is not for clients: its extended key usage lacks clientAuth";
	return status ? "violates a constraint of its CA, or has an unknown critical extension" :
			NULL;
}

/*
 * A client need not send the CAs that are in ClientCA, and verification stops at the first of
 * them. But revoking any of them must lock the client out. @seen marks those that were added.
 * Returns 0, or an error of GnuTLS.
 */
static int add_to_chain(struct tls_peer *peer, gnutls_x509_crt_t certificate,
			const struct tls_files *files, bool *seen)
{
	struct tls_id *chain = reallocarray(peer->chain, peer->n_chain + 1, sizeof(*chain));
	unsigned int i;
	int result;

	if (!chain)
		return GNUTLS_E_MEMORY_ERROR;
	peer->chain = chain;
	result = tls_identify(certificate, &chain[peer->n_chain]);
	peer->n_chain += !result;
	for (i = 0; !result && i < files->n_cas; i++)
		if (!seen[i] && gnutls_x509_crt_check_issuer(certificate, files->cas[i])) {
			seen[i] = true;
			result = add_to_chain(peer, files->cas[i], files, seen);
		}
	return result;
}

const char *tls_peer_verify(struct tls_peer *peer, gnutls_session_t session,
			    const struct tls_files *files)
{
	gnutls_typed_vdata_st purpose = { .type = GNUTLS_DT_KEY_PURPOSE_OID,
					  .data = (unsigned char *)GNUTLS_KP_TLS_WWW_CLIENT };
	unsigned int i, n = 0, status;
	const gnutls_datum_t *sent = gnutls_certificate_get_peers(session, &n);
	gnutls_x509_crt_t certificate;
	const char *why = NULL;
	bool *seen;
	int result;

	if (!sent || !n)
		return "is missing";
	if (n > TLS_CHAIN)
		return "has a chain of more than 8 certificates";
	seen = calloc(files->n_cas, sizeof(*seen));
	if (!seen)
		return "cannot be checked: out of memory";
	result = tls_chain_verify(session, &purpose, 1, &status);
	for (i = 0; !result && i < n; i++) {
		result = gnutls_x509_crt_init(&certificate);
		if (result)
			break;
		result = gnutls_x509_crt_import(certificate, &sent[i], GNUTLS_X509_FMT_DER) ?:
			 add_to_chain(peer, certificate, files, seen);
		if (!result && !i && !status) {
			peer->name = common_name(certificate);
			peer->unfit_usage = has_unfit_usage(certificate);
		}
		gnutls_x509_crt_deinit(certificate);
	}
	for (i = 0; !result && status & GNUTLS_CERT_SIGNER_NOT_FOUND && i < files->n_cas; i++)
		if (seen[i] && !tls_may_issue_clients(files->cas[i]))
			why = "is from a CA whose extended key usage lacks clientAuth";
	free(seen);
	return result ? "cannot be parsed" : why ?: status_text(status);
}

bool tls_peer_revoked(const struct tls_peer *peer, const struct tls_files *files)
{
	unsigned int i;

	for (i = 0; i < peer->n_chain; i++)
		if (tls_revoked(files, &peer->chain[i]))
			return true;
	return false;
}
