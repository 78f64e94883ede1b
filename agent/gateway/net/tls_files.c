// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <gnutls/crypto.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "base/plain_text.h"
#include "gateway/privsep/paths.h"
#include "tls_chain.h"
#include "tls_files.h"

#define FILE_MIB    4
#define SERIAL_SIZE 64

/* Forward secrecy and AEAD only. Finite-field groups would take the loop too long. */
#define PRIORITY "NORMAL:-RSA:-DHE-RSA:-GROUP-DH-ALL:-AES-128-CBC:-AES-256-CBC"
#define ALWAYS	 ":-VERS-TLS1.1:-VERS-TLS1.0:" TLS_ANY_OWN_USAGE

/**
 * struct reading - of all files
 * @key, @path: the setting whose file is in @content
 */
struct reading {
	struct tls_files *files;
	const char *key;
	const char *path;
	gnutls_datum_t content;
	char *error;
	size_t size;
};

__attribute__((format(printf, 2, 3)))
static int fault(struct reading *reading, const char *format, ...)
{
	const int n = snprintf(reading->error, reading->size, "%s = %s: ", reading->key,
			       reading->path);
	va_list args;

	va_start(args, format);
	if (n >= 0 && (size_t)n < reading->size)
		vsnprintf(reading->error + n, reading->size - n, format, args);
	va_end(args);
	return -1;
}

static void forget_content(struct reading *reading)
{
	if (reading->content.data)
		explicit_bzero(reading->content.data, reading->content.size);
	free(reading->content.data);
	reading->content = (gnutls_datum_t){ 0 };
}

static int read_open(struct reading *reading, int fd)
{
	gnutls_datum_t *content = &reading->content;
	struct stat status;
	ssize_t n;

	if (fstat(fd, &status) || !S_ISREG(status.st_mode))
		return fault(reading, "this is not a regular file");
	if (status.st_size > FILE_MIB << 20)
		return fault(reading, "the file is larger than %d MiB", FILE_MIB);
	content->data = malloc(status.st_size + 1);
	if (!content->data)
		return fault(reading, "out of memory");
	while ((n = read(fd, content->data + content->size, status.st_size - content->size)) > 0)
		content->size += n;
	if (n < 0)
		return fault(reading, "cannot read the file: %s", strerror(errno));
	return content->size ? 0 : fault(reading, "the file is empty");
}

static int read_file(struct reading *reading, const char *key, const char *path)
{
	const int fd = paths_open(path);
	int result;

	reading->key = key;
	reading->path = path;
	if (fd < 0 && errno == PATHS_IRREGULAR)
		return fault(reading, "this is not a regular file");
	if (fd < 0)
		return fault(reading, "cannot read the file: %s", strerror(errno));
	forget_content(reading);
	result = read_open(reading, fd);
	close(fd);
	return result;
}

/* An ASN.1 sequence; only Ed25519 and small EC keys have a length of one byte. */
static bool is_der(const gnutls_datum_t *content)
{
	return content->size > 2 && content->data[0] == 0x30 &&
	       (content->data[1] & 0x80 || content->data[1] == content->size - 2);
}

static bool has(const struct reading *reading, const char *text)
{
	return strstr((const char *)reading->content.data, text);
}

/* Turn the content into plain text, which must have a PEM block of @label. */
static int take_pem(struct reading *reading, const char *label)
{
	const char *why, *begin, *end;
	char marker[32], *text;

	if (is_der(&reading->content))
		return fault(reading, "the file is in DER or PKCS #12 format: convert it to PEM");
	text = plain_text((const char *)reading->content.data, reading->content.size, &why);
	if (!text)
		return fault(reading, "this is not a PEM file");
	forget_content(reading);
	reading->content = (gnutls_datum_t){ (uint8_t *)text, strlen(text) };
	/* GnuTLS would settle for the blocks before one that is cut off. */
	for (begin = strstr(text, "-----BEGIN "); begin; begin = strstr(end, "-----BEGIN ")) {
		end = strstr(begin, "-----END ");
		if (!end)
			return fault(reading, "the file is incomplete: an END line is missing");
	}
	snprintf(marker, sizeof(marker), "%s-----", label);
	return has(reading, marker) ? 0 : fault(reading, "the file has no PEM block '%s'", label);
}

static int read_certificates(struct reading *reading, const char *key, const char *path,
			     gnutls_x509_crt_t **list, unsigned int *n)
{
	int result;

	if (read_file(reading, key, path) || take_pem(reading, "CERTIFICATE"))
		return -1;
	result = gnutls_x509_crt_list_import2(list, n, &reading->content, GNUTLS_X509_FMT_PEM, 0);
	if (result >= 0)
		return 0;
	*list = NULL;
	*n = 0;
	return fault(reading, "cannot parse a certificate: %s", gnutls_strerror(result));
}

static void free_certificates(gnutls_x509_crt_t *list, unsigned int n)
{
	while (n)
		gnutls_x509_crt_deinit(list[--n]);
	gnutls_free(list);
}

static int read_key(struct reading *reading, const struct settings *settings,
		    gnutls_x509_crt_t *chain, unsigned int n)
{
	const bool apart = settings->private_key[0];
	gnutls_x509_privkey_t key;
	int result;

	if (!apart && !has(reading, "PRIVATE KEY-----"))
		return fault(reading, "the file has no private key: set PrivateKey");
	if (apart && (read_file(reading, "PrivateKey", settings->private_key) ||
		      take_pem(reading, "PRIVATE KEY")))
		return -1;
	if (has(reading, "BEGIN ENCRYPTED") || has(reading, "4,ENCRYPTED"))
		return fault(reading,
			     "the key is encrypted: remove its passphrase with 'openssl pkey'");
	if (gnutls_x509_privkey_init(&key))
		return fault(reading, "out of memory");
	result = gnutls_x509_privkey_import2(key, &reading->content, GNUTLS_X509_FMT_PEM, NULL, 0);
	if (result >= 0)
		result = tls_chain_use(reading->files->credentials, chain, n, key);
	gnutls_x509_privkey_deinit(key);
	if (result == GNUTLS_E_CERTIFICATE_KEY_MISMATCH)
		return fault(reading, "the key does not match the first certificate in %s",
			     settings->certificate);
	return result < 0 ? fault(reading, "cannot use the key: %s", gnutls_strerror(result)) : 0;
}

static int read_pair(struct reading *reading, const struct settings *settings)
{
	gnutls_x509_crt_t *chain;
	unsigned int n;
	int result;

	if (!settings->certificate[0])
		return 0;
	if (read_certificates(reading, "Certificate", settings->certificate, &chain, &n))
		return -1;
	reading->files->valid_from = gnutls_x509_crt_get_activation_time(chain[0]);
	reading->files->valid_until = gnutls_x509_crt_get_expiration_time(chain[0]);
	result = read_key(reading, settings, chain, n);
	free_certificates(chain, n);
	return result;
}

/* Names are compared as text, because tools differ in the string types that they write. */
static int identify(const gnutls_datum_t *issuer, const uint8_t *serial, size_t length,
		    struct tls_id *id)
{
	gnutls_hash_hd_t hash;
	const int result = gnutls_hash_init(&hash, GNUTLS_DIG_SHA256);

	if (result)
		return result;
	gnutls_hash(hash, issuer->data, issuer->size);
	gnutls_hash(hash, "", 1);
	gnutls_hash(hash, serial, length);
	gnutls_hash_deinit(hash, id->digest);
	return 0;
}

int tls_identify(gnutls_x509_crt_t certificate, struct tls_id *id)
{
	uint8_t serial[SERIAL_SIZE];
	size_t length = sizeof(serial);
	gnutls_datum_t issuer = { 0 };
	const int result = gnutls_x509_crt_get_serial(certificate, serial, &length) ?:
			   gnutls_x509_crt_get_issuer_dn3(certificate, &issuer, 0) ?:
			   identify(&issuer, serial, length, id);

	gnutls_free(issuer.data);
	return result;
}

static int compare_ids(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct tls_id));
}

bool tls_revoked(const struct tls_files *files, const struct tls_id *id)
{
	return files->n_revoked &&
	       bsearch(id, files->revoked, files->n_revoked, sizeof(*id), compare_ids);
}

static bool is_ca(const struct tls_files *files, const gnutls_datum_t *name)
{
	gnutls_datum_t subject;
	bool found = false;
	unsigned int i;

	for (i = 0; i < files->n_cas && !found; i++) {
		if (gnutls_x509_crt_get_dn3(files->cas[i], &subject, 0))
			continue;
		found = subject.size == name->size && !memcmp(subject.data, name->data, name->size);
		gnutls_free(subject.data);
	}
	return found;
}

static int add_serials(struct tls_files *files, gnutls_x509_crl_t list,
		       const gnutls_datum_t *issuer)
{
	int n = gnutls_x509_crl_get_crt_count(list), result = 0;
	gnutls_x509_crl_iter_t at = NULL;
	uint8_t serial[SERIAL_SIZE];
	struct tls_id *revoked;
	size_t length;

	if (n <= 0)
		return n;
	revoked = reallocarray(files->revoked, files->n_revoked + n, sizeof(*revoked));
	if (!revoked)
		return GNUTLS_E_MEMORY_ERROR;
	files->revoked = revoked;
	while (n-- && !result) {
		length = sizeof(serial);
		result = gnutls_x509_crl_iter_crt_serial(list, &at, serial, &length, NULL) ?:
			 identify(issuer, serial, length, &revoked[files->n_revoked++]);
	}
	gnutls_x509_crl_iter_deinit(at);
	if (!result)
		qsort(revoked, files->n_revoked, sizeof(*revoked), compare_ids);
	return result;
}

/* The list of another CA would silently revoke nothing. */
static int add_list(struct reading *reading, gnutls_x509_crl_t list)
{
	gnutls_datum_t issuer = { 0 };
	char quote[256] = "";
	int result;

	result = gnutls_x509_crl_get_issuer_dn3(list, &issuer, 0);
	if (!result && is_ca(reading->files, &issuer))
		result = add_serials(reading->files, list, &issuer);
	else if (!result)
		plain_quote(quote, sizeof(quote), issuer.size ? (const char *)issuer.data : "?");
	gnutls_free(issuer.data);
	if (quote[0])
		return fault(reading, "the list's issuer, '%s', is not in ClientCA", quote);
	return result ? fault(reading, "cannot parse the list: %s", gnutls_strerror(result)) : 0;
}

static int read_revoked(struct reading *reading, const char *path)
{
	gnutls_x509_crl_t *lists;
	unsigned int i, n = 1;
	int result;

	if (read_file(reading, "RevocationList", path))
		return -1;
	if (!is_der(&reading->content) && take_pem(reading, "X509 CRL"))
		return -1;
	result = gnutls_x509_crl_list_import2(&lists, &n, &reading->content,
					      is_der(&reading->content) ? GNUTLS_X509_FMT_DER :
									  GNUTLS_X509_FMT_PEM, 0);
	if (result < 0)
		return fault(reading, "cannot parse the list: %s", gnutls_strerror(result));
	for (result = 0, i = 0; i < n; i++) {
		result = result ?: add_list(reading, lists[i]);
		gnutls_x509_crl_deinit(lists[i]);
	}
	gnutls_free(lists);
	return result;
}

/* GnuTLS checks this for the CAs that a client sends, but not for the trusted one. Go checks all. */
bool tls_may_issue_clients(gnutls_x509_crt_t ca)
{
	char oid[128];

	for (unsigned int i = 0;; i++) {
		const int result = gnutls_x509_crt_get_key_purpose_oid(ca, i, oid,
								       &(size_t){ sizeof(oid) }, NULL);

		if (result == GNUTLS_E_SHORT_MEMORY_BUFFER)
			continue;
		if (result < 0)
			return !i && result == GNUTLS_E_REQUESTED_DATA_NOT_AVAILABLE;
		if (!strcmp(oid, GNUTLS_KP_TLS_WWW_CLIENT) || !strcmp(oid, GNUTLS_KP_ANY))
			return true;
	}
}

static int read_cas(struct reading *reading, const struct settings *settings)
{
	const char *key = settings->remote ? "ServerCA" : "ClientCA";
	const char *path = settings->remote ? settings->server_ca : settings->client_ca;
	struct tls_files *files = reading->files;
	struct tls_id id;
	unsigned int i;
	int result;

	if (!*path)
		return 0;
	if (read_certificates(reading, key, path, &files->cas, &files->n_cas) ||
	    (settings->revocation_list[0] && read_revoked(reading, settings->revocation_list)))
		return -1;
	reading->key = key;
	reading->path = path;
	for (i = 0; i < files->n_cas; i++) {
		result = tls_identify(files->cas[i], &id);
		if (!result && !tls_revoked(files, &id) &&
		    (settings->remote || tls_may_issue_clients(files->cas[i])))
			result = gnutls_certificate_set_x509_trust(files->credentials,
								   &files->cas[i], 1);
		if (result < 0)
			return fault(reading, "cannot use certificate %u: %s", i + 1,
				     gnutls_strerror(result));
	}
	return 0;
}

static int set_priority(struct reading *reading, const char *priority)
{
	char text[sizeof(((struct settings *)0)->cipher_priority) + sizeof(ALWAYS)];
	gnutls_priority_t parsed;

	reading->key = "CipherPriority";
	reading->path = priority;
	snprintf(text, sizeof(text), "%s%s", priority, ALWAYS);
	if (gnutls_priority_init(&parsed, text, NULL))
		return fault(reading,
			     "this must be a GnuTLS priority string that allows TLS 1.2 or 1.3, such as SECURE256:-VERS-TLS1.2");
	reading->files->priority = parsed;
	return 0;
}

struct tls_files *tls_files_read(const struct settings *settings, char *error, size_t size)
{
	struct tls_files *files = calloc(1, sizeof(*files));
	struct reading reading = { .files = files, .error = error, .size = size };
	int result;

	if (!files || gnutls_certificate_allocate_credentials(&files->credentials)) {
		snprintf(error, size, "cannot read the certificates: out of memory");
		free(files);
		return NULL;
	}
	files->users = 1;
	result = set_priority(&reading, settings->cipher_priority[0] ? settings->cipher_priority :
								       PRIORITY) ?:
		 read_pair(&reading, settings) ?: read_cas(&reading, settings);
	forget_content(&reading);
	if (!result)
		return files;
	tls_files_put(files);
	return NULL;
}

void tls_files_put(struct tls_files *files)
{
	if (!files || --files->users)
		return;
	gnutls_certificate_free_credentials(files->credentials);
	if (files->priority)
		gnutls_priority_deinit(files->priority);
	free_certificates(files->cas, files->n_cas);
	free(files->revoked);
	free(files);
}

bool tls_files_current(const struct tls_files *files, const struct settings *settings,
		       char *error, size_t size)
{
	struct reading reading = { .key = "Certificate", .path = settings->certificate,
				   .error = error, .size = size };
	const time_t now = time(NULL);
	const bool early = now < files->valid_from;
	char date[32];
	struct tm tm;

	if (!settings->certificate[0] || (!early && now <= files->valid_until))
		return true;
	gmtime_r(early ? &files->valid_from : &files->valid_until, &tm);
	strftime(date, sizeof(date), "%F %T UTC", &tm);
	fault(&reading, "the certificate %s %s: %s", early ? "is not valid before" : "expired on",
	      date, early ? "check this host's clock" : "renew it");
	return false;
}
