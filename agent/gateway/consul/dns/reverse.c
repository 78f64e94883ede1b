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

ldns_pkt_rcode reverse_answer(struct packet *packet, char *name, ldns_rr_type type,
			      const struct rights *rights)
{
	const struct ip asked = parse(name);
	char found[DNS_NAME_SIZE];
	const struct target target = { .name = found };
	const struct record *node;

	if (!asked.size)
		return LDNS_RCODE_REFUSED;
	mirror_for_each(node, LAYOUT_NODE) {
		const struct ip ip = host_ip(record_text(node, "Address"));

		if (memcmp(&ip, &asked, sizeof(ip)) || !host_visible(rights, node) ||
		    !host_name(found, record_text(node, "Node"), "node"))
			continue;
		if (type == LDNS_RR_TYPE_PTR || type == LDNS_RR_TYPE_ANY)
			packet_target(packet, LDNS_RR_TYPE_PTR, &target, false);
		return LDNS_RCODE_NOERROR;
	}
	return LDNS_RCODE_REFUSED;
}
