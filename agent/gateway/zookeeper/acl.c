// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include "acl.h"
#include "base/config_lines.h"
#include "gateway/refusal.h"
#include "layout.h"
#include "options.h"
#include "protocol.h"

struct acl_entry {
	int32_t permissions;
	struct bytes scheme, id;
};

/* "10.0.0.0/8" */
struct network {
	int family;
	uint8_t address[16];
	uint64_t bits;
};

static struct acl_entry acl_next(struct jute *in)
{
	struct acl_entry entry;

	entry.permissions = jute_int(in);
	entry.scheme = jute_string(in);
	entry.id = jute_string(in);
	return entry;
}

static void acl_put_entry(struct buffer *out, struct acl_entry entry)
{
	jute_put_int(out, entry.permissions);
	jute_put_bytes(out, entry.scheme);
	jute_put_bytes(out, entry.id);
}

struct bytes acl_read(struct jute *in)
{
	const struct bytes start = in->rest;
	uint32_t n = jute_count(in);

	while (n--)
		acl_next(in);
	return (struct bytes){ start.at, start.length - in->rest.length };
}

static bool network_parse(struct network *network, struct bytes id)
{
	char text[INET6_ADDRSTRLEN + sizeof("/128")] = "", *slash;

	if (id.length >= sizeof(text) || memchr(id.at, 0, id.length))
		return false;
	memcpy(text, id.at, id.length);
	network->family = strchr(text, ':') ? AF_INET6 : AF_INET;
	network->bits = network->family == AF_INET ? 32 : 128;
	slash = strchr(text, '/');
	if (slash)
		*slash = '\0';
	return inet_pton(network->family, text, network->address) == 1 &&
	       (!slash || config_number(slash + 1, network->bits, &network->bits));
}

static bool network_has(struct bytes id, const union address *address)
{
	const uint8_t *at = address->any.sa_family == AF_INET ?
			    (const uint8_t *)&address->in.sin_addr : address->in6.sin6_addr.s6_addr;
	struct network network;
	size_t whole;

	if (!network_parse(&network, id) || network.family != address->any.sa_family)
		return false;
	whole = network.bits / 8;
	return !memcmp(at, network.address, whole) &&
	       (!(network.bits % 8) ||
		!((at[whole] ^ network.address[whole]) >> (8 - network.bits % 8)));
}

/* One colon. Java's split() ignores those at the end. */
static bool digest_valid(struct bytes id)
{
	while (id.length && id.at[id.length - 1] == ':')
		id.length--;
	return memchr(id.at, ':', id.length) &&
	       memchr(id.at, ':', id.length) == memrchr(id.at, ':', id.length);
}

/* A user, or a principal such as name/host@REALM. */
static bool sasl_valid(struct bytes id)
{
	const uint8_t *at = memchr(id.at, '@', id.length), *slash = memchr(id.at, '/', id.length);

	return !at || (at == memrchr(id.at, '@', id.length) &&
		       (!slash || (slash < at && slash == memrchr(id.at, '/', id.length))));
}

static bool acl_is_anyone(struct acl_entry entry)
{
	return bytes_are(entry.scheme, "world") && bytes_are(entry.id, "anyone");
}

static bool acl_entry_valid(struct acl_entry entry)
{
	struct network network;

	if (bytes_are(entry.scheme, "digest"))
		return digest_valid(entry.id);
	if (bytes_are(entry.scheme, "ip"))
		return network_parse(&network, entry.id);
	if (bytes_are(entry.scheme, "sasl"))
		return options_sasl() && sasl_valid(entry.id);
	if (bytes_are(entry.scheme, "x509"))
		return !entry.id.length || memchr(entry.id.at, '=', entry.id.length);
	return acl_is_anyone(entry);
}

/* Is @entry among the first @n of @acl? */
static bool acl_repeats(struct bytes acl, uint32_t n, struct acl_entry entry)
{
	struct jute in = { .rest = acl };
	struct acl_entry other;

	jute_count(&in);
	while (n--) {
		other = acl_next(&in);
		if (other.permissions == entry.permissions && bytes_equal(other.id, entry.id) &&
		    bytes_equal(other.scheme, entry.scheme))
			return true;
	}
	return false;
}

bool acl_resolve(struct buffer *out, struct bytes acl, const struct identity *identity)
{
	struct jute in = { .rest = acl };
	const uint32_t n = jute_count(&in);
	struct acl_entry entry;
	uint32_t i, j, count = 0;

	if (acl.length > LAYOUT_ACL_MOST)
		refusal_note(LIMIT_VALUE_SIZE);
	if (!n || acl.length > LAYOUT_ACL_MOST)
		return false;
	jute_put_int(out, 0);
	for (i = 0; i < n; i++) {
		entry = acl_next(&in);
		if (acl_repeats(acl, i, entry))
			continue;
		if (acl_entry_valid(entry)) {
			acl_put_entry(out, entry);
			count++;
		} else if (bytes_are(entry.scheme, "auth") && identity->n_ids) {
			for (j = 0; j < identity->n_ids; j++, count++) {
				entry.scheme = bytes_text(identity->ids[j].scheme);
				entry.id = bytes_text(identity->ids[j].name);
				acl_put_entry(out, entry);
			}
		} else {
			return false;
		}
		if (out->length > LAYOUT_ACL_MOST) {
			refusal_note(LIMIT_VALUE_SIZE);
			return false;
		}
	}
	jute_set_int(out, 0, count);
	return true;
}

bool acl_allows(struct bytes acl, const struct identity *identity, unsigned int permissions)
{
	struct jute in = { .rest = acl };
	struct acl_entry entry;
	uint32_t n;

	if (!acl.length || identity->super)
		return true;
	for (n = jute_count(&in); n; n--) {
		entry = acl_next(&in);
		if (!(entry.permissions & permissions))
			continue;
		if (acl_is_anyone(entry) || identity_has(identity, entry.scheme, entry.id) ||
		    (identity->sasl_super && bytes_are(entry.scheme, "sasl")) ||
		    (bytes_are(entry.scheme, "ip") && network_has(entry.id, &identity->address)))
			return true;
	}
	return false;
}

void acl_put(struct buffer *out, struct bytes acl, const struct identity *identity)
{
	const bool masks = !acl_allows(acl, identity, ZK_MAY_ADMIN);
	struct jute in = { .rest = acl.length ? acl : layout_open_acl };
	uint32_t n = jute_count(&in);
	struct acl_entry entry;
	const uint8_t *colon;

	jute_put_int(out, n);
	while (n--) {
		entry = acl_next(&in);
		colon = memchr(entry.id.at, ':', entry.id.length);
		if (!masks || !colon || !bytes_are(entry.scheme, "digest")) {
			acl_put_entry(out, entry);
			continue;
		}
		jute_put_int(out, entry.permissions);
		jute_put_bytes(out, entry.scheme);
		jute_put_int(out, colon - entry.id.at + strlen(":x"));
		buffer_add(out, entry.id.at, colon - entry.id.at);
		buffer_text(out, ":x");
	}
}
