// SPDX-License-Identifier: GPL-2.0
/* A real UDP socket for each address that the modules bind. It stays until the process ends. */

#include <errno.h>
#include <stdlib.h>
#include "machine/network.h"
#include "native.h"

/* As many as one poll of a network driver takes. */
#define BURST	64
/* A kernel's tunnel socket has no queue that could overflow. */
#define BUFFER	(16 << 20)

static struct port {
	struct port *next;
	union socket_address local;
	int fd;
	struct waiters readable;
	struct packet *packets[BURST];
	struct iovec parts[BURST];
	struct mmsghdr messages[BURST];
} *ports;

static struct port *port_find(const struct sockaddr_in *local)
{
	struct port *port = ports;

	while (port && (port->local.in.sin_port != local->sin_port ||
			port->local.in.sin_addr.s_addr != local->sin_addr.s_addr))
		port = port->next;
	return port;
}

static void port_deliver(struct port *port, int n)
{
	struct socket_file *socket;
	int i;

	for (i = 0; i < n; i++) {
		port->packets[i]->size = port->messages[i].msg_len;
		socket = socket_find(HOST, SOCK_DGRAM, &port->local, &port->packets[i]->from);
		if (socket && socket->tunnel)
			socket->tunnel(socket, port->packets[i]);
	}
}

static void port_receive(void *context)
{
	struct port *port = context;
	int n;

	account_switch(ACCOUNT_MACHINE);
	for (;;) {
		n = recvmmsg(port->fd, port->messages, BURST, MSG_DONTWAIT, NULL);
		if (n < 0 && errno != EAGAIN)
			fail("cannot receive datagrams: %m");
		CHARGED(ACCOUNT_DATAGRAMS, port_deliver(port, n));
		if (n < BURST)
			loop_wait(&port->readable);
		else
			loop_share();
	}
}

static void port_open(const struct sockaddr_in *local)
{
	struct port *port = calloc(1, sizeof(*port));
	int i;

	port->local.in = *local;
	port->fd = socket(AF_INET, SOCK_DGRAM, 0);
	if (port->fd < 0 || bind(port->fd, &port->local.any, sizeof(*local)))
		fail("cannot bind UDP port %u: %m", ntohs(local->sin_port));
	buffer_grow(port->fd, SO_RCVBUFFORCE, SO_RCVBUF, BUFFER);
	for (i = 0; i < BURST; i++) {
		port->packets[i] = malloc(sizeof(struct packet) + NETWORK_MTU);
		port->packets[i]->to = *local;
		port->parts[i] = (struct iovec){ port->packets[i]->bytes, NETWORK_MTU };
		port->messages[i].msg_hdr = (struct msghdr){
			.msg_name = &port->packets[i]->from,
			.msg_namelen = sizeof(*local),
			.msg_iov = &port->parts[i],
			.msg_iovlen = 1,
		};
	}
	port->next = ports;
	ports = port;
	loop_watch(port->fd, EPOLLIN, &port->readable);
	task_start(HOST, port_receive, port);
}

DIVERT(int, socket_bind, struct socket_file *socket, const struct sockaddr *address, socklen_t size)
{
	const int error = __real_socket_bind(socket, address, size);

	if (!error && !port_find(&socket->local.in))
		port_open(&socket->local.in);
	return error;
}

DIVERT(int, datagram_send, struct packet *packet)
{
	const struct port *port = port_find(&packet->from);
	int error;

	if (!port)
		fail("a datagram comes from an address that is not bound");
	CHARGED(ACCOUNT_MACHINE,
		error = sendto(port->fd, packet->bytes, packet->size, MSG_DONTWAIT,
			       (void *)&packet->to, sizeof(packet->to)) < 0 ? -errno : 0);
	free(packet);
	return error;
}
