// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD, before the fake kernel's preload.so. That turns netlink sockets into connections.
 * The modules also need to know their options, and a port of its own for each.
 */

#include <stddef.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include "agent/lib/fake/real.h"
#include "option.h"

/* The port of @fd, or 0 unless it is a connection that passes for a netlink socket. */
static int port_of(int fd)
{
	struct sockaddr_nl address;
	socklen_t size = sizeof(address), domain_size = sizeof(int);
	struct stat file;
	int domain;

	if (REAL(getsockname)(fd, (struct sockaddr *)&address, &size) ||
	    address.nl_family != AF_NETLINK ||
	    getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &domain_size) || domain != AF_UNIX ||
	    fstat(fd, &file))
		return 0;
	return file.st_ino;
}

static int tell(int fd, int level, int name, int value)
{
	const struct option_message option = { { sizeof(option), NLMSG_NOOP }, level, name, value };

	return sendto(fd, &option, sizeof(option), 0, NULL, 0) < 0 ? -1 : 0;
}

int socket(int domain, int type, int protocol)
{
	const int fd = REAL(socket)(domain, type, protocol);

	/* If this fails, so does the first request. */
	if (fd >= 0 && domain == AF_NETLINK && protocol == NETLINK_GENERIC)
		tell(fd, LEVEL_PORT, 0, port_of(fd));
	return fd;
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length)
{
	const int port = *length < sizeof(struct sockaddr_nl) ? 0 : port_of(fd);
	const int result = REAL(getsockname)(fd, address, length);

	if (port)
		((struct sockaddr_nl *)address.__sockaddr__)->nl_pid = port;
	return result;
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t length)
{
	const int result = REAL(setsockopt)(fd, level, name, value, length);

	if (result || length != sizeof(int) || (level != SOL_SOCKET && level != SOL_NETLINK) ||
	    !port_of(fd))
		return result;
	return tell(fd, level, name, *(const int *)value);
}
