// SPDX-License-Identifier: GPL-2.0
/* The TCP port on which server.c serves the other agents. */

#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>
#include "base/say.h"
#include "peer/frame.h"
#include "peer/route.h"
#include "peer/transport.h"

#define BACKLOG	8

/*
 * Segments are small enough for any path: networks that lose larger ones do so
 * without a word. The last frame of an answer must not wait for an ACK.
 */
int server_listen(const union address *place, enum link link, int old)
{
	const int fd = socket(place->any.sa_family,
			      SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	const int one = 1, segment = FRAME_SEGMENT;

	if (fd >= 0 &&
	    (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one)) ||
	     setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one)) ||
	     setsockopt(fd, IPPROTO_TCP, TCP_MAXSEG, &segment,
			sizeof(segment)) ||
	     route_listen(fd, place, link, old) ||
	     listen(fd, BACKLOG))) {
		close(fd);
		return -1;
	}
	return fd;
}

int server_move(const union address *place)
{
	struct epoll_event event = { .events = EPOLLIN };
	int fd;

	if (transport.serve_socket < 0)
		return 0;
	fd = server_listen(place, LINK_FIRST, transport.serve_socket);
	if (fd < 0)
		return -1;
	/*
	 * A poll() that has begun stays on the old socket's wait queue, whatever becomes
	 * of the descriptor. The serve thread also polls this epoll, which wakes it.
	 */
	if (epoll_ctl(transport.links.serve_events, EPOLL_CTL_ADD, fd, &event)) {
		close(fd);
		return -1;
	}
	shutdown(transport.serve_socket, SHUT_RDWR);
	if (dup3(fd, transport.serve_socket, O_CLOEXEC) < 0)
		abort();
	close(fd);
	return 0;
}

int server_open(void)
{
	const struct config_member *self = config_member(&process.config,
							 process.config.self);
	char name[ADDRESS_NAME_SIZE];

	transport.serve_socket = server_listen(&self->heartbeat, LINK_FIRST, -1);
	/* A member without a log can do without the port. */
	if (transport.serve_socket < 0 &&
	    process.config.durability == PAXOS_NL_DURABILITY_MEMORY) {
		say_warning("cannot bind TCP %s to take commands from other hosts: %s",
			    address_name(&self->heartbeat, name),
			    strerror(errno));
	} else if (transport.serve_socket < 0) {
		return say_failed("cannot bind TCP %s to send the log to other members: %s",
				  address_name(&self->heartbeat, name),
				  strerror(errno));
	}
	return 0;
}
