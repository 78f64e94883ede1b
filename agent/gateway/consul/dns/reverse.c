// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include "host.h"
#include "zone.h"

/* The address that a name below in-addr.arpa or ip6.arpa stands for. */
static struct ip parse(char *name)
{
	const bool ipv6 = host_within(name, "ip6.arpa");
	char text[DNS_NAME_SIZE] = "", *end = text;
	unsigned int labels;

	if (!ipv6 && !host_within(name, "in-addr.arpa"))
		return host_ip("");
	zone_pop(&name);
	zone_pop(&name);
	for (labels = 0; *name; labels++) {
		if (labels && (!ipv6 || labels % 4 == 0))
			*end++ = ipv6 ? ':' : '.';
		end = stpcpy(end, zone_pop(&name));
	}
	return host_ip(labels == (ipv6 ? 32 : 4) ? text : "");
}

static bool find(struct target *target, const char *prefix, const char *field, const char *kind)
{
	const struct record *record;

	mirror_for_each(record, prefix) {
		const struct ip ip = host_ip(record_text(record, "Address"));

		if (!memcmp(&ip, &target->ip, sizeof(ip)) &&
		    host_name(target->name, record_text(record, field), kind))
			return true;
	}
	return false;
}

ldns_pkt_rcode reverse_answer(struct packet *packet, char *name, ldns_rr_type type)
{
	char found[DNS_NAME_SIZE];
	struct target target = { .name = found, .ip = parse(name) };

	if (!target.ip.size || (!find(&target, LAYOUT_NODE, "Node", "node") &&
				!find(&target, LAYOUT_SERVICE, "Service", "service")))
		return LDNS_RCODE_REFUSED;
	if (type == LDNS_RR_TYPE_PTR || type == LDNS_RR_TYPE_ANY)
		packet_target(packet, LDNS_RR_TYPE_PTR, &target, false);
	return LDNS_RCODE_NOERROR;
}
