// SPDX-License-Identifier: GPL-2.0
#include <gnutls/x509.h>
#include <stdio.h>
#include <stdlib.h>
#include "base/utf8.h"
#include "gateway/net/tls_peer.h"
#include "subject.h"

#define SUBJECT_GNUTLS_MAX 1024
#define BMP_STRING	   30	/* ASN.1's tag */

/* RFC 2253, 2.3. Java writes any other attribute as its OID, with the value in hex. */
static const char *const keywords[][2] = {
	{ "2.5.4.3", "CN" }, { "2.5.4.6", "C" }, { "2.5.4.7", "L" }, { "2.5.4.8", "ST" },
	{ "2.5.4.9", "STREET" }, { "2.5.4.10", "O" }, { "2.5.4.11", "OU" },
	{ "0.9.2342.19200300.100.1.25", "DC" }, { "0.9.2342.19200300.100.1.1", "UID" }, {},
};

/* How many bytes at @at, where no character is, could have begun one. At least 1. */
static size_t subject_broken(const uint8_t *at, size_t left)
{
	uint8_t whole[4] = { *at, 0x80, 0x80, 0x80 };
	size_t n;

	for (n = 1; n < left && n < sizeof(whole); n++) {
		whole[n] = at[n];
		if (!utf8_length(whole, sizeof(whole)))
			break;
	}
	return n;
}

/* Java reads every type of string as UTF-8. */
static void subject_put_text(FILE *out, const uint8_t *at, size_t length)
{
	size_t first = 0, end = length, i, n;

	while (first < end && (at[first] == ' ' || at[first] == '\r'))
		first++;
	while (first < end && (at[end - 1] == ' ' || at[end - 1] == '\r'))
		end--;
	for (i = 0; i < length; i += n ?: subject_broken(at + i, length - i)) {
		n = utf8_length(at + i, length - i);
		if (i < first || i >= end || !at[i] || strchr(",=+<>#;\"\\", at[i]))
			fputc('\\', out);
		if (n && at[i])
			fwrite(at + i, 1, n, out);
		else
			fputs(n ? "00" : SUBJECT_UNREADABLE, out);
	}
}

/* The value's DER. A certificate is shorter than 16 MiB. */
static void subject_put_hex(FILE *out, const gnutls_x509_ava_st *part)
{
	const unsigned int size = part->value.size;
	const int digits = size > 0xffff ? 6 : size > 0xff ? 4 : 2;
	const bool constructed = part->value_tag == 16 || part->value_tag == 17;
	unsigned int i;

	fprintf(out, "#%02lx", part->value_tag | constructed << 5);
	if (size >= 0x80)
		fprintf(out, "8%d", digits / 2);
	fprintf(out, "%0*x", digits, size);
	for (i = 0; i < size; i++)
		fprintf(out, "%02x", part->value.data[i]);
}

static void subject_put_part(FILE *out, const gnutls_x509_ava_st *part)
{
	const char *oid = (const char *)part->oid.data;
	const int length = strnlen(oid, part->oid.size);
	const unsigned long tag = part->value_tag;
	unsigned int i = 0;

	while (keywords[i][0] && (strncmp(keywords[i][0], oid, length) || keywords[i][0][length]))
		i++;
	fprintf(out, "%.*s=", keywords[i][1] ? -1 : length, keywords[i][1] ?: oid);
	/* UTF8String, PrintableString, TeletexString, IA5String, GeneralString and BMPString */
	if (keywords[i][0] &&
	    (tag == 12 || tag == 19 || tag == 20 || tag == 22 || tag == 27 || tag == BMP_STRING))
		subject_put_text(out, part->value.data, part->value.size);
	else
		subject_put_hex(out, part);
}

/* Java spells the BMPString U+6164 U+6D69 U+6E31 as "admin1", which is somebody else's name. */
static bool subject_misread(const gnutls_x509_ava_st *part)
{
	unsigned int i = 0;

	while (i < part->value.size && part->value.data[i] >= ' ')
		i++;
	return part->value_tag == BMP_STRING && i == part->value.size &&
	       utf8_valid(part->value.data, i);
}

static char *subject_java(gnutls_x509_crt_t certificate)
{
	int n = 0, i, result;
	gnutls_x509_ava_st part;
	gnutls_x509_dn_t name;
	size_t length;
	bool faithful;
	char *text;
	FILE *out;

	if (gnutls_x509_crt_get_subject(certificate, &name))
		return NULL;
	out = open_memstream(&text, &length);
	if (!out)
		return NULL;
	while (!(result = gnutls_x509_dn_get_rdn_ava(name, n, 0, &part)))
		n++;
	/* A part that cannot be read must not leave the name of somebody else. */
	faithful = tls_subject_parts(certificate) == n;
	while (result == GNUTLS_E_ASN1_ELEMENT_NOT_FOUND && n--) {
		for (i = 0; !(result = gnutls_x509_dn_get_rdn_ava(name, n, i, &part)); i++) {
			fputs(i ? "+" : "", out);
			subject_put_part(out, &part);
			faithful &= !subject_misread(&part);
		}
		fputs(n ? "," : "", out);
	}
	if (ferror(out))
		result = GNUTLS_E_MEMORY_ERROR;
	if (!fclose(out) && faithful && result == GNUTLS_E_ASN1_ELEMENT_NOT_FOUND)
		return text;
	free(text);
	return NULL;
}

struct subject subject_of(const gnutls_datum_t *der)
{
	struct subject subject = {};
	gnutls_x509_crt_t certificate;
	gnutls_datum_t text = {};

	if (gnutls_x509_crt_init(&certificate))
		return subject;
	if (!gnutls_x509_crt_import(certificate, der, GNUTLS_X509_FMT_DER)) {
		subject.java = subject_java(certificate);
		if (!gnutls_x509_crt_get_dn3(certificate, &text, 0) &&
		    text.size <= SUBJECT_GNUTLS_MAX && !memchr(text.data, 0, text.size))
			subject.gnutls = strndup((const char *)text.data, text.size);
	}
	gnutls_free(text.data);
	gnutls_x509_crt_deinit(certificate);
	return subject;
}
