// SPDX-License-Identifier: GPL-2.0
#include <unistd.h>
#include "peer/route.h"
#include "peer/transport.h"

struct transport transport;

int heart_listen(const union address *place, enum link link, int old)
{
	const int fd = socket(place->any.sa_family,
			      SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd >= 0 && route_listen(fd, place, link, old)) {
		close(fd);
		return -1;
	}
	/* The second link has more to open first. */
	if (fd >= 0 && link == LINK_FIRST)
		route_adopt(link, fd);
	return fd;
}
