// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <string.h>
#include <unistd.h>
#include <netinet/in.h>
#include "../../genl.h"
#include "loopback.h"

void loopback_enter(const char *network)
{
	const int namespace = open(network, O_RDONLY);

	if (namespace < 0 || setns(namespace, CLONE_NEWNET))
		genl_fail("cannot enter %s: %s", network, strerror(errno));
	close(namespace);
}

int loopback_connect(uint16_t port, uint32_t timeout_ms)
{
	const struct sockaddr_in gateway = {
		.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	const struct timeval timeout = {
		.tv_sec = timeout_ms / 1000,
		.tv_usec = timeout_ms % 1000 * 1000,
	};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0 ||
	    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)))
		genl_fail("no socket: %s", strerror(errno));
	if (!connect(fd, (const struct sockaddr *)&gateway, sizeof(gateway)))
		return fd;
	close(fd);
	return -1;
}
