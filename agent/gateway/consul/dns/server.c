// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "../dns.h"
#include "../options.h"
#include "base/daemon.h"
#include "base/say.h"
#include "forward.h"
#include "gateway/net/place.h"
#include "server.h"

#define BACKLOG		1024
#define UDP_QUEUE	(1 << 20)	/* net.core.rmem_max may allow less */

static int set(int fd, int level, int name, int value)
{
	return setsockopt(fd, level, name, &value, sizeof(value));
}

/* [::] takes IPv4 as well, unless an IPv4 address is listed with the same port. */
static bool ipv4_has(uint16_t port)
{
	union address other;
	unsigned int i;

	for (i = 0; i < options.n_dns_listen; i++)
		if (!place_address(options.dns_listen[i], &other) &&
		    other.any.sa_family == AF_INET && address_port(&other) == port)
			return true;
	return false;
}

static bool configure(int fd, const union address *address, bool tcp)
{
	const bool ipv6 = address->any.sa_family == AF_INET6;

	if (ipv6 && set(fd, IPPROTO_IPV6, IPV6_V6ONLY, ipv4_has(address_port(address))))
		return false;
	if (tcp)
		return !set(fd, SOL_SOCKET, SO_REUSEADDR, 1) &&
		       !set(fd, SOL_SOCKET, SO_SNDBUF, DNS_RESPONSE_MOST) &&
		       !set(fd, IPPROTO_TCP, TCP_NODELAY, 1);
	return !set(fd, SOL_SOCKET, SO_RCVBUF, UDP_QUEUE) &&
	       !set(fd, ipv6 ? IPPROTO_IPV6 : IPPROTO_IP, ipv6 ? IPV6_RECVPKTINFO : IP_PKTINFO, 1);
}

/* Returns 0 or an errno. */
static int open_socket(const union address *address, bool tcp)
{
	const int type = (tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_CLOEXEC | SOCK_NONBLOCK;
	int error, fd = socket(address->any.sa_family, type, 0);

	if (fd < 0)
		return errno;
	if (!configure(fd, address, tcp) || bind(fd, &address->any, address_size(address)) ||
	    (tcp && listen(fd, BACKLOG)))
		error = errno;
	else
		error = -sd_event_add_io(consul->event, NULL, fd, EPOLLIN,
					 tcp ? dns_tcp_ready : dns_udp_ready, NULL);
	if (error)
		close(fd);
	return error;
}

static int open_place(const char *place, char *error, size_t size)
{
	union address address;
	int result = EADDRNOTAVAIL;

	if (!place_address(place, &address))
		result = open_socket(&address, false) ?: open_socket(&address, true);
	if (result) {
		snprintf(error, size, "DNSListen = %s: %s", place,
			 result != EADDRINUSE ? strerror(result) :
			 "another program listens there: stop it, or choose another port");
		return result == EADDRINUSE ? EXIT_REFUSES : EXIT_FAILURE;
	}
	if (!address_loopback(&address))
		say_warning("DNSListen = %s: anyone who reaches it can look up services and nodes",
			    place);
	return 0;
}

int dns_listen(char *error, size_t size)
{
	unsigned int i;
	int result = forward_configure(error, size);

	for (i = 0; i < options.n_dns_listen && !result; i++)
		result = open_place(options.dns_listen[i], error, size);
	return result;
}
