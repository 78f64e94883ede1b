// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include "gateway/gateway.h"
#include "gateway/net/tls.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "identity.h"
#include "options.h"
#include "subject.h"

#define SHA1_SIZE 20
#define USER_MOST 1024
#define JAVA_LEVEL 7	/* from this feature level on, no host runs release 1.6 */

bool identity_has(const struct identity *identity, struct bytes scheme, struct bytes name)
{
	unsigned int i;

	for (i = 0; i < identity->n_ids; i++)
		if (bytes_are(scheme, identity->ids[i].scheme) &&
		    bytes_are(name, identity->ids[i].name))
			return true;
	return identity->alias && bytes_are(scheme, "x509") && bytes_are(name, identity->alias);
}

/* Takes over @name. */
static bool identity_append(struct identity *identity, const char *scheme, char *name)
{
	const bool known = identity_has(identity, bytes_text(scheme), bytes_text(name));
	struct id *ids = NULL;

	if (!known && identity->n_ids < IDENTITY_IDS)
		ids = reallocarray(identity->ids, identity->n_ids + 1, sizeof(*ids));
	if (!ids) {
		free(name);
		return known;
	}
	identity->ids = ids;
	ids[identity->n_ids++] = (struct id){ scheme, name };
	return true;
}

/*
 * New ACLs get Java's spelling, unless it is the same for different subjects, or some gateway
 * might not know it.
 */
static bool identity_add_x509(struct identity *identity, const gnutls_datum_t *certificate,
			      struct store *store)
{
	const struct subject subject = subject_of(certificate);
	const bool java = subject.java && *subject.java &&
			  !strstr(subject.java, SUBJECT_UNREADABLE) &&
			  store_group(store)->level >= JAVA_LEVEL;
	char *name = java ? subject.java : subject.gnutls;
	const bool added = !name || identity_append(identity, "x509", name);

	identity->alias = java ? subject.gnutls : subject.java;
	return added;
}

bool identity_begin(struct identity *identity, const struct connection *connection)
{
	const gnutls_datum_t *certificate = connection->tls ? tls_certificate(connection) : NULL;
	union address address = { .any.sa_family = AF_UNSPEC };
	socklen_t length = sizeof(address);

	getpeername(connection->fd, &address.any, &length);
	if (address.any.sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&address.in6.sin6_addr))
		identity->address.in = (struct sockaddr_in){
			.sin_family = AF_INET,
			.sin_port = address.in6.sin6_port,
			.sin_addr.s_addr = address.in6.sin6_addr.s6_addr32[3],
		};
	else if (address.any.sa_family == AF_INET || address.any.sa_family == AF_INET6)
		identity->address = address;
	return !certificate ||
	       identity_add_x509(identity, certificate, connection->wire->gateway->store);
}

void identity_end(struct identity *identity)
{
	while (identity->n_ids)
		free(identity->ids[--identity->n_ids].name);
	free(identity->ids);
	free(identity->alias);
}

/* "user:password" becomes "user:" and the SHA-1 of all of it in base64. */
static bool identity_add_digest(struct identity *identity, struct bytes secret)
{
	const uint8_t *colon = memchr(secret.at, ':', secret.length);
	const size_t user = colon ? (size_t)(colon - secret.at) : secret.length;
	char text[sodium_base64_ENCODED_LEN(SHA1_SIZE, sodium_base64_VARIANT_ORIGINAL)], *name;
	uint8_t hash[SHA1_SIZE];
	size_t length;

	if (user > USER_MOST || memchr(secret.at, 0, user) ||
	    gnutls_hash_fast(GNUTLS_DIG_SHA1, secret.at, secret.length, hash))
		return false;
	sodium_bin2base64(text, sizeof(text), hash, sizeof(hash), sodium_base64_VARIANT_ORIGINAL);
	if (asprintf(&name, "%.*s:%s", (int)user, (const char *)secret.at, text) < 0)
		return false;
	length = strlen(name);
	if (length == strlen(options.super_digest) &&
	    !sodium_memcmp(name, options.super_digest, length))
		identity->super = true;
	return identity_append(identity, "digest", name);
}

bool identity_add(struct identity *identity, struct bytes scheme, struct bytes secret)
{
	if (bytes_are(scheme, "digest"))
		return identity_add_digest(identity, secret);
	if (bytes_are(scheme, "x509"))
		return identity->alias ||
		       (identity->n_ids && !strcmp(identity->ids[0].scheme, "x509"));
	return bytes_are(scheme, "ip");
}

bool identity_add_sasl(struct identity *identity, const char *name, bool by_password)
{
	char *copy = strdup(name);

	if (!copy || !identity_append(identity, "sasl", copy))
		return false;
	identity->sasl = true;
	identity->sasl_super |= by_password && !strcmp(name, "super");
	return true;
}

static void identity_put_one(struct buffer *out, const char *scheme, const char *user,
			     size_t length)
{
	jute_put_bytes(out, bytes_text(scheme));
	jute_put_bytes(out, (struct bytes){ (const uint8_t *)user, length });
}

void identity_put(struct buffer *out, const struct identity *identity)
{
	const union address *address = &identity->address;
	const int family = address->any.sa_family;
	char ip[INET6_ADDRSTRLEN];
	const struct id *id;
	unsigned int i;

	jute_put_int(out, !!family + identity->super + identity->n_ids);
	if (family) {
		inet_ntop(family, family == AF_INET ? (const void *)&address->in.sin_addr :
						      &address->in6.sin6_addr, ip, sizeof(ip));
		identity_put_one(out, "ip", ip, strlen(ip));
	}
	if (identity->super)
		identity_put_one(out, "super", "", 0);
	for (i = 0; i < identity->n_ids; i++) {
		id = &identity->ids[i];
		identity_put_one(out, id->scheme, id->name,
				 strcspn(id->name, strcmp(id->scheme, "digest") ? "" : ":"));
	}
}
