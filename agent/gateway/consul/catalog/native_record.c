// SPDX-License-Identifier: GPL-2.0
/* Makes a service record of an instance that paxosctl has registered, whose address is any text. */
#include <arpa/inet.h>
#include "common/utf8.h"
#include "internal.h"

/* Take the host and port of HOST, HOST:PORT, [IPV6]:PORT or a URL. Otherwise the host is empty. */
static struct bytes find_host(const char *address, int *port)
{
	const char *scheme_end = strstr(address, "://");
	struct http_parser_url parts = { 0 };
	char url[META_VALUE_MOST + sizeof("x://")];
	const char *added = scheme_end ? "" : "x://";
	struct bytes host = { (const uint8_t *)address, 0 };
	struct in6_addr ipv6;

	snprintf(url, sizeof(url), "%s%s", added, address);
	if (inet_pton(AF_INET6, address, &ipv6) == 1) {
		host.length = strlen(address);
	} else if (!http_parser_parse_url(url, strlen(url), false, &parts) &&
		   parts.field_data[UF_HOST].len) {
		host.at += parts.field_data[UF_HOST].off - strlen(added);
		host.length = parts.field_data[UF_HOST].len;
		*port = parts.port;
	}
	return host;
}

json_t *native_record(const char *id, struct bytes address)
{
	char text[META_VALUE_MOST + 1] = "";
	struct bytes host;
	int port = 0;

	if (address.length && address.length < sizeof(text) &&
	    utf8_valid(address.at, address.length))
		memcpy(text, address.at, address.length);
	host = find_host(text, &port);
	return json_pack("{ss,ss,ss%,s[],ss%,si,s{ss},s{si,si},sb}", "Node", NODE_NATIVE, "ID", id,
			 "Service", id, strcspn(id, "/"), "Tags", "Address", host.at, host.length,
			 "Port", port, "Meta", "address", text,
			 "Weights", "Passing", 1, "Warning", 1, "EnableTagOverride", false);
}
