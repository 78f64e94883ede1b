// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <arpa/inet.h>
#include "floating_link.h"

/* What kind of address it is, if that cannot float; or NULL. */
static const char *unfit_ipv4(const struct floating_spec *spec)
{
	const uint32_t hosts = spec->prefix < 31 ? UINT32_MAX >> spec->prefix : 0;
	uint32_t ip;

	memcpy(&ip, spec->address, sizeof(ip));
	ip = ntohl(ip);
	if (IN_MULTICAST(ip))
		return "a multicast";
	if (ip >> 24 == IN_LOOPBACKNET)
		return "a loopback";
	if (!(ip >> 24) || IN_BADCLASS(ip))
		return "a reserved";
	if (ip >> 16 == (169 << 8 | 254))
		return "a link-local";
	if (hosts && (ip & hosts) == hosts)
		return "a broadcast";
	return hosts && !(ip & hosts) ? "a network" : NULL;
}

static const char *unfit_ipv6(const struct floating_spec *spec)
{
	unsigned int bit = spec->prefix;
	struct in6_addr ip;

	memcpy(&ip, spec->address, sizeof(ip));
	if (IN6_IS_ADDR_MULTICAST(&ip))
		return "a multicast";
	if (IN6_IS_ADDR_LOOPBACK(&ip))
		return "a loopback";
	if (!ip.s6_addr[0])
		return "a reserved";
	/* All routers of the subnet answer for this one. */
	while (bit < 128 && !(ip.s6_addr[bit / 8] & 0x80 >> bit % 8))
		bit++;
	return spec->prefix < 127 && bit == 128 ? "a network" : NULL;
}

static bool is_link_local(const struct floating_spec *spec)
{
	return spec->family == AF_INET6 && spec->address[0] == 0xfe && spec->address[1] >> 6 == 2;
}

static bool interface_fits(const char *name)
{
	for (const char *at = name; *at; at++)
		if (!isgraph((unsigned char)*at) || *at == '/' || *at == ':')
			return false;
	return strlen(name) < IFNAMSIZ && strcmp(name, ".") && strcmp(name, "..");
}

int floating_parse(const char *text, struct floating_spec *spec, char why[FLOATING_TEXT])
{
	char address[64] = "", second[64] = "", third[64] = "", more, *prefix;
	const int words = sscanf(text, "%63s %63s %63s %c", address, second, third, &more);
	const bool dev = words == 3 && !strcmp(second, "dev");
	const char *interface = dev ? third : second, *unfit;

	memset(spec, 0, sizeof(*spec));
	prefix = strchr(address, '/');
	if (!dev && (words > 2 || !prefix))
		return FLOATING_FAIL(why, "'%.100s' is not ADDRESS/PREFIX [dev INTERFACE], such as 192.0.2.7/24 dev eth0",
				     text);
	if (prefix)
		*prefix++ = '\0';
	spec->family = strchr(address, ':') ? AF_INET6 : AF_INET;
	if (inet_pton(spec->family, address, spec->address) != 1)
		return FLOATING_FAIL(why, "'%s' is not an IP address, such as 192.0.2.7 or 2001:db8::7",
				     address);
	inet_ntop(spec->family, spec->address, spec->text, sizeof(spec->text));
	if (!prefix)
		spec->prefix = floating_bits(spec);
	else if (strlen(prefix) <= 3 && !prefix[strspn(prefix, "0123456789")])
		spec->prefix = atoi(prefix);
	if (!spec->prefix || spec->prefix > floating_bits(spec))
		return FLOATING_FAIL(why, "the prefix must be a number from 1 to %u, not '%s'",
				     floating_bits(spec), prefix);
	unfit = spec->family == AF_INET ? unfit_ipv4(spec) : unfit_ipv6(spec);
	if (unfit)
		return FLOATING_FAIL(why, "%s/%u is %s address: choose an unused host address of your network",
				     spec->text, spec->prefix, unfit);
	if (!interface_fits(interface))
		return FLOATING_FAIL(why, "'%s' is not an interface name: see `ip link`",
				     interface);
	if (!*interface && spec->prefix == floating_bits(spec))
		return FLOATING_FAIL(why, "%s/%u has no subnet: give the network's prefix, or name an interface",
				     spec->text, spec->prefix);
	if (!*interface && is_link_local(spec))
		return FLOATING_FAIL(why, "%s is link-local: name its interface, as in %s/%u dev eth0",
				     spec->text, spec->text, spec->prefix);
	strcpy(spec->interface, interface);
	return 0;
}
