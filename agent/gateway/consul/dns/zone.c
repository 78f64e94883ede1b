// SPDX-License-Identifier: GPL-2.0
/*
 * A name without records of its own exists if there may be names below it. Resolvers ask for
 * one more label at a time (RFC 9156), and would give up at NXDOMAIN.
 */
#include <ctype.h>
#include <sodium.h>
#include <string.h>
#include "../access.h"
#include "../options.h"
#include "../presence.h"
#include "gateway/buffer.h"
#include "roster.h"
#include "zone.h"

#define ALIASES_MOST	4
#define SERVERS_MOST	3
#define RAW_TEXT	"rfc1035-"	/* metadata that is served without its key */

/* @alias: the target of the CNAME that was added, or "". */
struct lookup {
	struct packet *packet;
	const struct rights *rights;
	ldns_rr_type type;
	char alias[DNS_NAME_SIZE];
};

static const struct rights *view;

const char *zone_pop(char **name)
{
	char *all = *name, *dot = strrchr(all, '.');

	if (!dot) {
		*name += strlen(all);
		return all;
	}
	*dot = '\0';
	return dot + 1;
}

static bool wants(const struct lookup *lookup, ldns_rr_type type)
{
	return lookup->type == type || lookup->type == LDNS_RR_TYPE_ANY;
}

static bool wants_address(const struct lookup *lookup)
{
	return wants(lookup, LDNS_RR_TYPE_A) || wants(lookup, LDNS_RR_TYPE_AAAA);
}

static void add_alias(struct lookup *lookup, const char *address)
{
	const struct target target = { .name = lookup->alias };

	if (!wants_address(lookup) && !wants(lookup, LDNS_RR_TYPE_CNAME))
		return;
	if (!host_alias(lookup->alias, address) ||
	    !packet_target(lookup->packet, LDNS_RR_TYPE_CNAME, &target, false))
		lookup->alias[0] = '\0';
}

static void add_targets(struct packet *packet, struct roster *roster, ldns_rr_type type,
			size_t most)
{
	static uint64_t response;
	struct instance *it;
	size_t i;

	response++;
	for (i = 0; i < most && (it = roster_draw(roster, i)); i++) {
		if (!packet_target(packet, type, &it->target, it->host->glued != response))
			break;
		it->host->glued = response;
	}
}

static ldns_pkt_rcode find_instances(struct lookup *lookup, const char *service, const char *tag)
{
	struct roster *roster = roster_get(service, tag, lookup->type, lookup->rights);
	size_t i;

	if (!roster)
		return LDNS_RCODE_SERVFAIL;
	if (lookup->type == LDNS_RR_TYPE_SRV)
		add_targets(lookup->packet, roster, LDNS_RR_TYPE_SRV, SIZE_MAX);
	else if (roster->n && !roster->has_ip)
		add_alias(lookup, roster_draw(roster, 0)->target.name);
	else if (wants_address(lookup))
		for (i = 0; i < roster->n; i++)
			if (!packet_address(lookup->packet, &roster_draw(roster, i)->target.ip))
				break;
	return roster->exists ? LDNS_RCODE_NOERROR : LDNS_RCODE_NXDOMAIN;
}

/* _SERVICE._TAG, where the tag "tcp" stands for any. */
static ldns_pkt_rcode find_rfc2782(struct lookup *lookup, const char *service, const char *tag)
{
	if (!*service)
		return LDNS_RCODE_NOERROR;
	if (*service != '_' || strchr(service, '.'))
		return LDNS_RCODE_NXDOMAIN;
	return find_instances(lookup, service + 1, strcmp(tag, "_tcp") ? tag + 1 : "");
}

static ldns_pkt_rcode find_service(struct lookup *lookup, char *name)
{
	const char *last = zone_pop(&name);
	ldns_pkt_rcode rcode = find_instances(lookup, last, name);

	if (rcode == LDNS_RCODE_NXDOMAIN && *last == '_')
		return find_rfc2782(lookup, name, last);
	return rcode;
}

/* KEY=VALUE, as in RFC 1464. */
static ldns_pkt_rcode add_metadata(struct packet *packet, const struct record *node)
{
	json_t *meta = json_object_get(node->json, "Meta"), *value;
	const char *key, *at;

	json_object_foreach(meta, key, value) {
		const bool raw = !strncasecmp(key, RAW_TEXT, strlen(RAW_TEXT));
		struct buffer text = { 0 };
		bool failed;

		if (!raw) {
			buffer_text(&text, key);
			buffer_text(&text, "=");
		}
		for (at = json_string_value(value) ?: ""; *at; at++) {
			if (!raw && *at == '`')
				buffer_text(&text, "`");
			buffer_add(&text, at, 1);
		}
		packet_text(packet, (const char *)buffer_at(&text), text.length);
		failed = text.failed;
		buffer_free(&text);
		if (failed)
			return LDNS_RCODE_SERVFAIL;
	}
	return LDNS_RCODE_NOERROR;
}

static ldns_pkt_rcode find_node(struct lookup *lookup, char *name)
{
	const struct record *node = mirror_get(KEY(LAYOUT_NODE, name, NULL));
	const char *address;
	struct ip ip;

	if (!node || !host_visible(lookup->rights, node)) {
		mirror_for_each(node, LAYOUT_NODE)
			if (host_within(node->key + strlen(LAYOUT_NODE), name) &&
			    host_visible(lookup->rights, node))
				return LDNS_RCODE_NOERROR;
		return LDNS_RCODE_NXDOMAIN;
	}
	address = host_address(node, lookup->type);
	ip = host_ip(address);
	if (!ip.size)
		add_alias(lookup, address);
	else if (host_ip_wanted(&ip, lookup->type))
		packet_address(lookup->packet, &ip);
	if (wants(lookup, LDNS_RR_TYPE_TXT) && !lookup->alias[0])
		return add_metadata(lookup->packet, node);
	return LDNS_RCODE_NOERROR;
}

static ldns_pkt_rcode find_address(struct lookup *lookup, char *hex)
{
	struct ip ip = { .size = strlen(hex) / 2 };

	if ((ip.size != LDNS_IP4ADDRLEN && ip.size != LDNS_IP6ADDRLEN) ||
	    sodium_hex2bin(ip.bytes, ip.size, hex, strlen(hex), NULL, NULL, NULL))
		return LDNS_RCODE_NXDOMAIN;
	if (host_ip_wanted(&ip, lookup->type))
		packet_address(lookup->packet, &ip);
	return LDNS_RCODE_NOERROR;
}

static ldns_pkt_rcode find_apex(struct lookup *lookup)
{
	struct roster *servers = roster_get(SERVICE_SELF, "", LDNS_RR_TYPE_SRV, lookup->rights);

	if (!servers)
		return LDNS_RCODE_SERVFAIL;
	if (wants(lookup, LDNS_RR_TYPE_SOA))
		packet_soa(lookup->packet, LDNS_SECTION_ANSWER);
	if (wants(lookup, LDNS_RR_TYPE_NS))
		add_targets(lookup->packet, servers, LDNS_RR_TYPE_NS, SERVERS_MOST);
	return LDNS_RCODE_NOERROR;
}

typedef ldns_pkt_rcode (*finder)(struct lookup *lookup, char *name);

static finder finder_of(const char *kind)
{
	return !strcmp(kind, "service") ? find_service :
	       !strcmp(kind, "node") ? find_node :
	       !strcmp(kind, "addr") ? find_address : NULL;
}

/* @name is within the domain. */
static ldns_pkt_rcode find(struct lookup *lookup, char *name)
{
	size_t length = strlen(name) - strlen(options.domain);
	const char *kind;

	if (!length)
		return find_apex(lookup);
	name[--length] = '\0';
	while (length--)
		name[length] = tolower((unsigned char)name[length]);
	kind = zone_pop(&name);
	if (!strcasecmp(kind, options.datacenter))
		kind = zone_pop(&name);
	if (!*kind)
		return LDNS_RCODE_NOERROR;
	if (*kind == '_')
		return find_rfc2782(lookup, name, kind);
	if (finder_of(kind))
		return *name ? finder_of(kind)(lookup, name) : LDNS_RCODE_NOERROR;
	/* Nothing is known of other datacenters. */
	return finder_of(zone_pop(&name)) ? LDNS_RCODE_SERVFAIL : LDNS_RCODE_NXDOMAIN;
}

static ldns_pkt_rcode follow(struct packet *packet, char name[DNS_NAME_SIZE], ldns_rr_type type,
			     const struct rights *rights)
{
	unsigned int aliases;

	if (!feed_revision() || !rights)
		return LDNS_RCODE_SERVFAIL;
	if (!host_within(name, options.domain))
		return reverse_answer(packet, name, type, rights);
	for (aliases = 0; aliases <= ALIASES_MOST; aliases++) {
		struct lookup lookup = { .packet = packet, .rights = rights, .type = type };
		const ldns_pkt_rcode rcode = find(&lookup, name);

		if (rcode != LDNS_RCODE_SERVFAIL && LDNS_ANCOUNT(packet->bytes) == aliases &&
		    !LDNS_TC_WIRE(packet->bytes))
			packet_soa(packet, LDNS_SECTION_AUTHORITY);
		if (wants(&lookup, LDNS_RR_TYPE_CNAME) ||
		    !host_within(lookup.alias, options.domain))
			return rcode;
		memcpy(name, lookup.alias, DNS_NAME_SIZE);
	}
	return LDNS_RCODE_SERVFAIL;
}

void zone_view(const struct rights *rights)
{
	view = rights;
}

ldns_pkt_rcode zone_answer(struct packet *packet, char name[DNS_NAME_SIZE], ldns_rr_type type)
{
	struct rights *own = view ? NULL : access_for_dns();
	const ldns_pkt_rcode rcode = follow(packet, name, type, view ?: own);

	rights_put(own);
	return rcode;
}
