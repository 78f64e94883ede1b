// SPDX-License-Identifier: GPL-2.0
/* Makes a service record of an instance that paxosctl has registered, whose address is any text. */
#include <arpa/inet.h>
#include <regex.h>
#include <stdlib.h>
#include "base/utf8.h"
#include "internal.h"

#define URL "^[a-zA-Z]+://([-a-zA-Z0-9_.!~*'()%;:&=+$,]*@)?" \
	"(([-a-zA-Z0-9._]+)|\\[([0-9a-fA-F:.]+(%[-a-zA-Z0-9%._~]+)?)])" \
	"(:([0-9]+))?([/?][^\x01-\x08\n\v\r-\x20\x7f]*)?$"
enum { URL_NAME = 3, URL_IPV6 = 4, URL_PORT = 7, URL_PARTS };

static bool split_url(const char *url, regmatch_t parts[URL_PARTS])
{
	static regex_t pattern;
	static bool compiled;

	compiled = compiled || !regcomp(&pattern, URL, REG_EXTENDED);
	return compiled && !regexec(&pattern, url, URL_PARTS, parts, 0);
}

/* Take the host and port of HOST, HOST:PORT, [IPV6]:PORT or a URL. Otherwise the host is empty. */
static struct bytes find_host(const char *address, int *port)
{
	const char *added = strstr(address, "://") ? "" : "x://";
	char url[META_VALUE_MOST + sizeof("x://")];
	struct bytes host = { (const uint8_t *)address, 0 };
	regmatch_t parts[URL_PARTS], name;
	struct in6_addr ipv6;
	long number;

	if (inet_pton(AF_INET6, address, &ipv6) == 1)
		return (struct bytes){ host.at, strlen(address) };
	snprintf(url, sizeof(url), "%s%s", added, address);
	if (!split_url(url, parts))
		return host;
	number = parts[URL_PORT].rm_so < 0 ? 0 : strtol(url + parts[URL_PORT].rm_so, NULL, 10);
	if (number > UINT16_MAX)
		return host;
	*port = number;
	name = parts[parts[URL_NAME].rm_so < 0 ? URL_IPV6 : URL_NAME];
	return (struct bytes){ host.at + name.rm_so - strlen(added), name.rm_eo - name.rm_so };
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
