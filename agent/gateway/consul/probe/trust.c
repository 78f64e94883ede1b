// SPDX-License-Identifier: GPL-2.0
#include <gnutls/gnutls.h>
#include <string.h>
#include <sys/stat.h>
#include "base/clock.h"
#include "gateway/net/tls_chain.h"
#include "trust.h"

#if CURL_AT_LEAST_VERSION(7, 80, 0)

/* Seconds. A directory does not show that one of its files was edited in place. */
#define AGE_MOST 60

/* Update @seen. */
static bool has_changed(const char *path, struct stat *seen)
{
	const struct stat was = *seen;

	if (!path || stat(path, seen))
		memset(seen, 0, sizeof(*seen));
	return seen->st_ino != was.st_ino || seen->st_size != was.st_size ||
	       seen->st_ctim.tv_sec != was.st_ctim.tv_sec ||
	       seen->st_ctim.tv_nsec != was.st_ctim.tv_nsec;
}

/* Those that libcurl would read. NULL: there are none, or memory is short. */
static gnutls_certificate_credentials_t authorities(void)
{
	const curl_version_info_data *curl = curl_version_info(CURLVERSION_NOW);
	static gnutls_certificate_credentials_t all;
	static struct stat file, directory;
	bool changed = has_changed(curl->cainfo, &file), found = false;
	const time_t now = clock_s(CLOCK_BOOTTIME);
	static time_t read_at;

	changed |= has_changed(curl->capath, &directory);
	if (all && !changed && now - read_at < AGE_MOST)
		return all;
	read_at = now;
	if (all)
		gnutls_certificate_free_credentials(all);
	all = NULL;
	if (gnutls_certificate_allocate_credentials(&all))
		return NULL;
	if (curl->cainfo)
		found |= gnutls_certificate_set_x509_trust_file(all, curl->cainfo,
								GNUTLS_X509_FMT_PEM) > 0;
	if (curl->capath)
		found |= gnutls_certificate_set_x509_trust_dir(all, curl->capath,
							       GNUTLS_X509_FMT_PEM) > 0;
	if (!found) {
		gnutls_certificate_free_credentials(all);
		all = NULL;
	}
	return all;
}

static bool refuse(struct trust *trust, const char *why)
{
	snprintf(trust->error, sizeof(trust->error), "cannot verify the server: %s", why);
	return false;
}

static bool verify(struct trust *trust, gnutls_session_t session, const char *name)
{
	gnutls_certificate_credentials_t trusted = authorities();
	gnutls_typed_vdata_st check = { GNUTLS_DT_DNS_HOSTNAME, (unsigned char *)name, 0 };
	unsigned int status = 0;
	gnutls_datum_t why;
	void *own;
	int error;

	if (!trusted)
		return refuse(trust, "this system has no CA certificates");
	error = gnutls_credentials_get(session, GNUTLS_CRD_CERTIFICATE, &own) ?:
		gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, trusted);
	if (error)
		return refuse(trust, gnutls_strerror(error));
	error = tls_chain_verify(session, &check, 1, &status);
	gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, own);
	if (!error && !status)
		return true;
	error = error ?: gnutls_certificate_verification_status_print(status, GNUTLS_CRT_X509,
								      &why, 0);
	if (error)
		return refuse(trust, gnutls_strerror(error));
	refuse(trust, (const char *)why.data);
	gnutls_free(why.data);
	return false;
}

/* Without the brackets of an IPv6 address, and without a final dot. */
static const char *bare_host(char *host)
{
	char *last = host + strlen(host) - 1;

	if (*host && (*last == ']' || *last == '.'))
		*last = '\0';
	return host + (*host == '[');
}

static bool verify_url(struct trust *trust, const char *text)
{
	const struct curl_tlssessioninfo *tls = NULL;
	CURLU *url = curl_url();
	char *host = NULL;
	bool trusted;

	if (!url || curl_url_set(url, CURLUPART_URL, text, 0) ||
	    curl_url_get(url, CURLUPART_HOST, &host, 0) ||
	    curl_easy_getinfo(trust->easy, CURLINFO_TLS_SSL_PTR, &tls) ||
	    tls->backend != CURLSSLBACKEND_GNUTLS || !tls->internals)
		trusted = refuse(trust, "libcurl does not show its connection");
	else
		trusted = verify(trust, tls->internals, *trust->name ? trust->name : bare_host(host));
	curl_free(host);
	curl_url_cleanup(url);
	return trusted;
}

static int before_request(void *context, char *peer, char *local, int peer_port, int local_port)
{
	struct trust *trust = context;
	const char *url = NULL;

	(void)peer, (void)local, (void)peer_port, (void)local_port;
	curl_easy_getinfo(trust->easy, CURLINFO_EFFECTIVE_URL, &url);
	return url && (!strncasecmp(url, "http://", strlen("http://")) || verify_url(trust, url)) ?
		       CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

bool trust_take_over(struct trust *trust)
{
	const curl_version_info_data *curl = curl_version_info(CURLVERSION_NOW);

	return curl->ssl_version && !strncmp(curl->ssl_version, "GnuTLS", strlen("GnuTLS")) &&
	       (curl->cainfo || curl->capath) &&
	       !curl_easy_setopt(trust->easy, CURLOPT_SSL_SESSIONID_CACHE, 0L) &&
	       !curl_easy_setopt(trust->easy, CURLOPT_PREREQDATA, trust) &&
	       !curl_easy_setopt(trust->easy, CURLOPT_PREREQFUNCTION, before_request);
}

#else

bool trust_take_over(struct trust *trust)
{
	(void)trust;
	return false;
}

#endif
