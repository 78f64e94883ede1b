// SPDX-License-Identifier: GPL-2.0
/* The network, and UDP on it. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include "firewall.h"
#include "network.h"

#define UDP_OVERHEAD 28
#define TYPE_OFFSET 9

struct network network;
struct firewall firewall;

bool network_is_local(uint32_t address)
{
	return address == this_host->address || ntohl(address) >> 24 == IN_LOOPBACKNET;
}

struct host *network_route(const struct host *from, uint32_t address, enum traffic traffic)
{
	struct host *to, *best = NULL;

	for (to = &hosts[1]; to <= &hosts[HOSTS_MAX]; to++)
		if (to->address == address)
			firewall.tried[from->number][to->number] |= traffic;
	for (to = &hosts[1]; to <= &hosts[HOSTS_MAX]; to++)
		if (to->kernel && to->address == address &&
		    !(network.blocked[from->number][to->number] & traffic) &&
		    (!best || network.precedence[to->number] > network.precedence[best->number]))
			best = to;
	return best;
}

uint64_t network_delay(void)
{
	return network.delay + draw(network.jitter + 1);
}

static void datagram_arrives(struct alarm *alarm)
{
	struct packet *packet = PARENT(alarm, struct packet, arrival);
	struct socket_file *socket = socket_find(this_host, SOCK_DGRAM,
						 &(union socket_address){ .in = packet->to },
						 &packet->from);

	if (socket && socket->tunnel) {
		socket->tunnel(socket, packet);
	} else if (socket && socket->received.bytes < (size_t)socket->receive_buffer / 4) {
		packets_add(&socket->received, packet);
		waiters_wake(&socket->file.waiters);
		return;
	}
	free(packet);
}

static bool type_is_lost(const struct host *to, const struct packet *packet)
{
	const uint8_t type = packet->size > TYPE_OFFSET ? packet->bytes[TYPE_OFFSET] : 0;

	return type < 64 && firewall.lost_types[to->number] >> type & 1;
}

int datagram_send(struct packet *packet)
{
	const bool kernel = ntohs(packet->to.sin_port) == KERNEL_PORT;
	struct host *to = network_route(this_host, packet->to.sin_addr.s_addr,
					kernel ? TRAFFIC_KERNEL : TRAFFIC_HEARTBEATS);
	const int error = !network_is_local(packet->from.sin_addr.s_addr) ? -ENETUNREACH :
			  packet->size + UDP_OVERHEAD > NETWORK_MTU ? -EMSGSIZE : 0;
	const unsigned int loss = to ? network.loss[this_host->number][to->number] : 0;
	struct packet *copy;

	if (error || !to || one_in(network.loss_one_in) || (loss && draw(100) < loss) ||
	    (kernel && type_is_lost(to, packet))) {
		free(packet);
		return error;
	}
	packet = packet_move(packet, to);
	packet->arrival = (struct alarm){ .ring = datagram_arrives, .host = to };
	if (one_in(network.duplicate_one_in)) {
		copy = ON_HOST(to, malloc(sizeof(*copy) + packet->size));
		memcpy(copy, packet, sizeof(*copy) + packet->size);
		alarm_set(&copy->arrival, world_now + network_delay() + draw(100 * MILLISECOND));
	}
	alarm_set(&packet->arrival,
		  world_now + network_delay() + network.detour[this_host->number][to->number]);
	return 0;
}

static int datagram_connect(struct socket_file *socket, const struct sockaddr *address, socklen_t size)
{
	socket_bind_any(socket);
	memcpy(&socket->remote.in, address, sizeof(socket->remote.in));
	socket->local.in.sin_addr.s_addr = socket->local.in.sin_addr.s_addr ?: this_host->address;
	return 0;
}

static ssize_t datagram_transmit(struct socket_file *socket, const struct msghdr *message)
{
	const struct sockaddr_in *to = message->msg_name ?: &socket->remote.in;
	struct packet *packet;
	ssize_t size;

	/* There is no journald. */
	if (to->sin_family != AF_INET)
		return -ENOENT;
	socket_bind_any(socket);
	packet = packet_gather(message, SIZE_MAX);
	packet->from = socket->local.in;
	packet->from.sin_addr.s_addr = packet->from.sin_addr.s_addr ?: this_host->address;
	packet->to = *to;
	size = packet->size;
	return datagram_send(packet) ?: size;
}

static ssize_t datagram_receive(struct socket_file *socket, struct msghdr *message, int flags)
{
	const struct packet *packet = socket->received.first;
	ssize_t n;

	if (!packet)
		return -EAGAIN;
	n = message_scatter(message, packet->bytes, packet->size, flags);
	if (message->msg_name)
		memcpy(message->msg_name, &packet->from, message->msg_namelen = sizeof(packet->from));
	if (!(flags & MSG_PEEK))
		free(packets_take(&socket->received));
	return n;
}

static short datagram_poll(struct socket_file *socket)
{
	return POLLOUT | (socket->received.first ? POLLIN : 0);
}

void *datagram_socket(size_t size)
{
	static const struct socket_ops ops = {
		.bind = socket_bind,
		.connect = datagram_connect,
		.send = datagram_transmit,
		.receive = datagram_receive,
		.poll = datagram_poll,
	};

	return socket_new(&ops, SOCK_DGRAM, size);
}
