// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/address.h"

#define FORM "a host name or an IP address, with an optional port, such as db1, 10.0.0.1 or [fd00::1]:7400"
#define UNICAST "a unicast address that the other hosts can reach"

static bool parse_port(const char *text, uint16_t *port)
{
	unsigned long number;
	char *end;

	if (text[0] < '0' || text[0] > '9')
		return false;
	errno = 0;
	number = strtoul(text, &end, 10);
	if (errno || *end || !number || number > UINT16_MAX)
		return false;
	*port = number;
	return true;
}

static const char *parse_ipv4(union address *address, const char *host)
{
	uint32_t ip;

	if (inet_pton(AF_INET, host, &address->in.sin_addr) != 1)
		return FORM;
	address->any.sa_family = AF_INET;
	ip = ntohl(address->in.sin_addr.s_addr);
	if (ip == INADDR_ANY || ip == INADDR_BROADCAST || IN_MULTICAST(ip))
		return UNICAST;
	return NULL;
}

static const char *parse_ipv6(union address *address, const char *host,
			      const char *scope)
{
	const struct in6_addr *ip = &address->in6.sin6_addr;

	if (inet_pton(AF_INET6, host, &address->in6.sin6_addr) != 1)
		return FORM;
	address->any.sa_family = AF_INET6;
	if (IN6_IS_ADDR_UNSPECIFIED(ip) || IN6_IS_ADDR_MULTICAST(ip))
		return UNICAST;
	if (IN6_IS_ADDR_V4MAPPED(ip))
		return "written as an IPv4 address";
	if (IN6_IS_ADDR_LINKLOCAL(ip) && !scope)
		return "link-local with its interface, such as [fe80::1%eth0]:7400";
	if (!IN6_IS_ADDR_LINKLOCAL(ip) && scope)
		return "without an interface, because it is not link-local";
	if (!scope)
		return NULL;
	address->in6.sin6_scope_id = if_nametoindex(scope);
	if (!address->in6.sin6_scope_id)
		return "link-local with an interface that this host has";
	return NULL;
}

/* An address as it was written. @port is 0 if it was left out. */
struct written {
	char host[ADDRESS_TEXT_SIZE];
	uint16_t port;
	bool ipv6;
};

static bool split(struct written *written, const char *text)
{
	const bool brackets = text[0] == '[';
	const char *last = strrchr(text, ':');
	uint16_t port;
	char *end;

	if (strlen(text) >= sizeof(written->host))
		return false;
	strcpy(written->host, text + brackets);
	written->port = 0;
	written->ipv6 = brackets || last != strchr(text, ':');
	/* fd00::1:7400 is a valid address, but hardly the one that was meant. */
	if (written->ipv6 && !brackets)
		return !parse_port(last + 1, &port) || port != ADDRESS_PORT;
	end = strchrnul(written->host, brackets ? ']' : ':');
	if (brackets) {
		if (!*end)
			return false;
		*end++ = '\0';
	}
	if (!*end)
		return true;
	if (*end != ':')
		return false;
	*end = '\0';
	return parse_port(end + 1, &written->port);
}

/* The resolver would take 10.0.1 and 0x7f.1 for addresses; they are typing errors. */
static bool is_name(const struct written *written)
{
	static const char letters[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "abcdefghijklmnopqrstuvwxyz0123456789-_.";
	const char *host = written->host;
	struct in_addr ip;

	return !written->ipv6 && !host[strspn(host, letters)] &&
	       host[strspn(host, "0123456789.")] && !inet_aton(host, &ip);
}

static const char *parse_ip(union address *address, struct written *written,
			    uint16_t port)
{
	char *scope = strchr(written->host, '%');

	memset(address, 0, sizeof(*address));
	address_set_port(address, written->port ?: port);
	if (!written->ipv6)
		return parse_ipv4(address, written->host);
	if (scope)
		*scope++ = '\0';
	return parse_ipv6(address, written->host, scope);
}

const char *address_parse(union address *address, const char *text)
{
	struct written written;

	return split(&written, text) ? parse_ip(address, &written, ADDRESS_PORT) :
				       FORM;
}

bool address_is_name(const char *text)
{
	struct written written;

	return split(&written, text) && is_name(&written);
}

static int rank(const union address *address, int family)
{
	return 1 + 2 * !address_loopback(address) +
	       (address->any.sa_family == family);
}

/*
 * All hosts must make the same choice, in whatever order their resolvers answer. So two
 * equally good addresses are an error.
 */
static const char *look_up(union address *address, const char *host,
			   uint16_t port, int family)
{
	static _Thread_local char should[80 + 2 * ADDRESS_NAME_SIZE];
	const struct addrinfo hints = { .ai_socktype = SOCK_DGRAM };
	char first[ADDRESS_NAME_SIZE], second[ADDRESS_NAME_SIZE];
	const char *fault = UNICAST;
	struct addrinfo *all, *one;
	struct written written;
	union address found;
	int best = 0;
	const int error = getaddrinfo(host, NULL, &hints, &all);

	if (error) {
		snprintf(should, sizeof(should), "a host name that resolves (%s)",
			 error == EAI_SYSTEM ? strerror(errno) : gai_strerror(error));
		return should;
	}
	for (one = all; one; one = one->ai_next) {
		written = (struct written){ .ipv6 = one->ai_family == AF_INET6 };
		if (getnameinfo(one->ai_addr, one->ai_addrlen, written.host,
				sizeof(written.host), NULL, 0, NI_NUMERICHOST) ||
		    parse_ip(&found, &written, port))
			continue;
		if (rank(&found, family) > best) {
			best = rank(&found, family);
			*address = found;
			fault = NULL;
		} else if (rank(&found, family) == best &&
			   !address_same(&found, address)) {
			snprintf(should, sizeof(should),
				 "a host name with one address (this one has %s and %s)",
				 address_name(address, first),
				 address_name(&found, second));
			fault = should;
		}
	}
	freeaddrinfo(all);
	return fault;
}

const char *address_resolve(union address *address, const char *text,
			    uint16_t port, int family)
{
	struct written written;

	if (!split(&written, text))
		return FORM;
	if (is_name(&written))
		return look_up(address, written.host, written.port ?: port, family);
	return parse_ip(address, &written, port);
}

const char *address_name(const union address *address, char *name)
{
	char host[INET6_ADDRSTRLEN], scope[IF_NAMESIZE + 1] = "";
	unsigned int port = address_port(address);

	if (address->any.sa_family == AF_INET) {
		inet_ntop(AF_INET, &address->in.sin_addr, host, sizeof(host));
		snprintf(name, ADDRESS_NAME_SIZE, "%s:%u", host, port);
		return name;
	}
	inet_ntop(AF_INET6, &address->in6.sin6_addr, host, sizeof(host));
	if (address->in6.sin6_scope_id) {
		scope[0] = '%';
		if (!if_indextoname(address->in6.sin6_scope_id, scope + 1))
			snprintf(scope, sizeof(scope), "%%%u",
				 address->in6.sin6_scope_id);
	}
	snprintf(name, ADDRESS_NAME_SIZE, "[%s%s]:%u", host, scope, port);
	return name;
}

_Static_assert(offsetof(struct sockaddr_in, sin_port) ==
	       offsetof(struct sockaddr_in6, sin6_port), "the same port for both");

uint16_t address_port(const union address *address)
{
	return ntohs(address->in.sin_port);
}

void address_set_port(union address *address, uint16_t port)
{
	address->in.sin_port = htons(port);
}

socklen_t address_size(const union address *address)
{
	return address->any.sa_family == AF_INET ? sizeof(address->in) :
						   sizeof(address->in6);
}

bool address_same(const union address *a, const union address *b)
{
	if (a->any.sa_family != b->any.sa_family ||
	    a->in.sin_port != b->in.sin_port)
		return false;
	if (a->any.sa_family == AF_INET)
		return a->in.sin_addr.s_addr == b->in.sin_addr.s_addr;
	return a->in6.sin6_scope_id == b->in6.sin6_scope_id &&
	       IN6_ARE_ADDR_EQUAL(&a->in6.sin6_addr, &b->in6.sin6_addr);
}

unsigned int address_interfaces(const union address *address, int *indices, unsigned int most)
{
	struct ifaddrs *list;
	unsigned int n = 0;

	if (getifaddrs(&list))
		return 0;
	for (const struct ifaddrs *at = list; at && n < most; at = at->ifa_next) {
		union address own;

		if (!at->ifa_addr || at->ifa_addr->sa_family != address->any.sa_family)
			continue;
		memcpy(&own, at->ifa_addr, address_size(address));
		address_set_port(&own, address_port(address));
		if (address_same(&own, address))
			indices[n++] = if_nametoindex(at->ifa_name);
	}
	freeifaddrs(list);
	return n;
}

/*
 * With ip_nonlocal_bind, @fd can be bound to any address. IPv4 still refuses to connect from
 * a foreign one, and accepts those that have only a local route, such as 127.0.0.2.
 */
static bool is_really_bound(int fd, const union address *address)
{
	int interface;

	return (address->any.sa_family == AF_INET &&
		!connect(fd, &address->any, address_size(address))) ||
	       address_interfaces(address, &interface, 1);
}

bool address_here(const union address *address)
{
	const int fd = socket(address->any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC,
			      0);
	union address any = *address;
	int interface;
	bool here;

	address_set_port(&any, 0);
	here = fd >= 0 && !bind(fd, &any.any, address_size(&any));
	/* It may be in a VRF. */
	if (fd >= 0 && !here && address_interfaces(address, &interface, 1))
		here = !setsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &interface,
				   sizeof(interface)) && !bind(fd, &any.any, address_size(&any));
	here = here && is_really_bound(fd, address);
	if (fd >= 0)
		close(fd);
	return here;
}

bool address_loopback(const union address *address)
{
	if (address->any.sa_family == AF_INET)
		return ntohl(address->in.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
	return IN6_IS_ADDR_LOOPBACK(&address->in6.sin6_addr);
}
