/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_BASE_ADDRESS_H
#define _PAXOS_BASE_ADDRESS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ADDRESS_NAME_SIZE 80
#define ADDRESS_TEXT_SIZE 264	/* the longest host name, and a port */
#define ADDRESS_PORT 7400	/* of a member, by default */

/* An IPv4 or IPv6 address with its port, and its scope if it is link-local. */
union address {
	struct sockaddr any;
	struct sockaddr_in in;
	struct sockaddr_in6 in6;
};

/**
 * address_parse - parse an IP address with an optional port
 *
 * @text is like "10.0.0.1", "[fd00::1]:7400" or "[fe80::1%eth0]:7400".
 * Only unicast addresses are accepted.
 *
 * Returns NULL, or what the text should have been: the end of a sentence that
 * begins with "must be".
 */
const char *address_parse(union address *address, const char *text);
/**
 * address_resolve - the same, but @text may be a host name, so this can block
 * @port: if @text has none
 * @family: to prefer if the name has both IPv4 and IPv6 addresses
 *
 * The text that is returned is valid until this thread's next call.
 */
const char *address_resolve(union address *address, const char *text,
			    uint16_t port, int family);
/* Is @text a host name, with or without a port? */
bool address_is_name(const char *text);
/* Write the address as text into @name, which has ADDRESS_NAME_SIZE bytes. */
const char *address_name(const union address *address, char *name);

/* The port, in host order. */
uint16_t address_port(const union address *address);
void address_set_port(union address *address, uint16_t port);
socklen_t address_size(const union address *address);
bool address_same(const union address *a, const union address *b);
/* Is it an address of this host, whatever its port? */
bool address_here(const union address *address);
/* Fill in @most of the interfaces that have @address, in any VRF. Returns how many. */
unsigned int address_interfaces(const union address *address, int *indices, unsigned int most);
/* True for a loopback address, which means another host on each host. */
bool address_loopback(const union address *address);

#endif
