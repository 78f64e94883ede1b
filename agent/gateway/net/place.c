// SPDX-License-Identifier: GPL-2.0
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "gateway/dialect.h"
#include "place.h"

#define PLAIN "http://"

static bool begins(const char *text, const char *start)
{
	return !strncmp(text, start, strlen(start));
}

bool place_is_tls(const char *place)
{
	return begins(place, PLACE_TLS);
}

bool place_is_port(const char *text)
{
	text += *text == ':';
	return *text && !text[strspn(text, "0123456789")];
}

static const char *without_scheme(const char *text)
{
	return place_is_tls(text) ? text + strlen(PLACE_TLS) :
	       begins(text, PLAIN) ? text + strlen(PLAIN) : text;
}

/* What follows the wildcard address in @host; NULL if it has none. */
static const char *after_wildcard(const char *host)
{
	const char *rest = begins(host, "0.0.0.0") ? host + 7 :
			   begins(host, "[::]") ? host + 4 : NULL;

	return rest && (!*rest || *rest == ':') ? rest : NULL;
}

const char *place_address(const char *place, union address *address)
{
	const char *host = without_scheme(place), *rest = after_wildcard(host), *should;
	char loopback[ADDRESS_TEXT_SIZE];

	if (!rest)
		return address_resolve(address, host, dialect.port, AF_INET);
	/* The parser is made for members' addresses, and rejects wildcards. */
	snprintf(loopback, sizeof(loopback), "%s%s", host[0] == '[' ? "[::1]" : "127.0.0.1", rest);
	should = address_resolve(address, loopback, dialect.port, AF_INET);
	if (host[0] == '[')
		address->in6.sin6_addr = in6addr_any;
	else
		address->in.sin_addr.s_addr = htonl(INADDR_ANY);
	return should;
}

const char *place_parse(char place[PLACE_SIZE], const char *text)
{
	const char *host = without_scheme(text), *should;
	char bare[ADDRESS_TEXT_SIZE], name[ADDRESS_NAME_SIZE];
	static char forms[128];
	union address address;
	size_t length;

	if (text[0] == '/')
		return snprintf(place, PLACE_SIZE, "%s", text) < PLACE_SIZE ?
			       NULL : "a path of at most 107 bytes";
	length = strlen(host);
	snprintf(bare, sizeof(bare), "%.*s", (int)length - (length && host[length - 1] == '/'),
		 host);
	if (place_is_port(bare))
		snprintf(bare, sizeof(bare), "0.0.0.0:%lu", strtoul(host + (*host == ':'), NULL, 10));
	should = place_address(bare, &address);
	if (should && address_is_name(bare))
		return should;
	if (should || without_scheme(bare) != bare) {
		snprintf(forms, sizeof(forms),
			 "the path of a unix socket, or an address such as 127.0.0.1:%u or https://0.0.0.0:%u",
			 dialect.port, dialect.port);
		return forms;
	}
	if (place_is_tls(text) && address_is_name(bare))
		length = snprintf(place, PLACE_SIZE, PLACE_TLS "%.*s:%u", (int)strcspn(bare, ":"),
				  bare, address_port(&address));
	else
		length = snprintf(place, PLACE_SIZE, "%s%s", place_is_tls(text) ? PLACE_TLS : "",
				  address_name(&address, name));
	return length < PLACE_SIZE ? NULL : "a URL of at most 107 bytes";
}

bool place_is_public(const char *place)
{
	union address address;

	return place[0] != '/' && (place_address(place, &address) || !address_loopback(&address));
}

void place_url(const char *place, char *url, size_t size)
{
	const char *host = without_scheme(place), *rest = after_wildcard(host);
	char name[HOST_NAME_MAX + 1] = "";

	if (rest && !gethostname(name, sizeof(name)))
		host = rest;
	snprintf(url, size, "%s%s%s",
		 place[0] == '/' ? "unix://" : place_is_tls(place) ? PLACE_TLS : PLAIN, name, host);
}
