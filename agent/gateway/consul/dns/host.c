// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <string.h>
#include "../catalog.h"
#include "../options.h"
#include "host.h"

const char *host_address(const struct record *record, ldns_rr_type type)
{
	const json_t *tagged = NULL;

	if (type == LDNS_RR_TYPE_A || type == LDNS_RR_TYPE_AAAA)
		tagged = json_object_get(json_object_get(record->json, "TaggedAddresses"),
					 type == LDNS_RR_TYPE_A ? "lan_ipv4" : "lan_ipv6");
	if (json_is_object(tagged))
		tagged = json_object_get(tagged, "Address");
	return json_string_length(tagged) ? json_string_value(tagged) :
					    record_text(record, "Address");
}

bool host_visible(const struct rights *rights, const struct record *record)
{
	const char *service = record_text(record, "Service");

	return rights_read_all(rights) ||
	       ((!*service || rights_allow(rights, RESOURCE_SERVICE, service, LEVEL_READ)) &&
		catalog_may_node(rights, record_text(record, "Node"), LEVEL_READ));
}

struct ip host_ip(const char *address)
{
	struct ip ip = { 0 };

	if (inet_pton(AF_INET, address, ip.bytes) > 0)
		ip.size = LDNS_IP4ADDRLEN;
	else if (inet_pton(AF_INET6, address, ip.bytes) > 0)
		ip.size = LDNS_IP6ADDRLEN;
	return ip;
}

bool host_ip_wanted(const struct ip *ip, ldns_rr_type type)
{
	return ip->size && (type == LDNS_RR_TYPE_ANY || type == packet_type_of(ip));
}

bool host_alias(char name[DNS_NAME_SIZE], const char *address)
{
	const size_t length = strnlen(address, DNS_NAME_SIZE - 1);

	memcpy(name, address, length);
	name[length - (length && address[length - 1] == '.')] = '\0';
	return packet_takes_name(name);
}

bool host_name(char name[DNS_NAME_SIZE], const char *labels, const char *kind)
{
	return snprintf(name, DNS_NAME_SIZE, "%s.%s.%s.%s", labels, kind, options.datacenter,
			options.domain) < DNS_NAME_SIZE && packet_takes_name(name);
}

bool host_within(const char *name, const char *suffix)
{
	const ssize_t before = strlen(name) - strlen(suffix);

	return before >= 0 && (!before || name[before - 1] == '.') &&
	       !strcasecmp(name + before, suffix);
}
