// SPDX-License-Identifier: GPL-2.0

#include <errno.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdlib.h>
#include <string.h>
#include "packet.h"

static struct sockaddr_ll link_of(uint8_t sender)
{
	return (struct sockaddr_ll){
		AF_PACKET, htons(ETH_P_ARP), NETWORK_IFINDEX, ARPHRD_ETHER, PACKET_HOST, ETH_ALEN,
		{ 2, [5] = sender },
	};
}

static int packet_bind(struct socket_file *socket, const struct sockaddr *address, socklen_t size)
{
	const struct sockaddr_ll *wanted = (const void *)address, own = link_of(this_host->number);

	if (wanted->sll_protocol != own.sll_protocol)
		fail("packet sockets are simulated only for ARP");
	socket->shared = true;
	return wanted->sll_ifindex == own.sll_ifindex ? socket_bind(socket, (const void *)&own, sizeof(own)) :
							-ENODEV;
}

static ssize_t packet_send(struct socket_file *socket, const struct msghdr *message)
{
	const struct ether_arp *arp = message->msg_iov->iov_base;
	struct frame frame = { arp->arp_op == htons(ARPOP_REQUEST) ? FRAME_ARP_REQUEST : FRAME_ARP_REPLY };

	memcpy(&frame.from, arp->arp_spa, sizeof(frame.from));
	memcpy(&frame.to, arp->arp_tpa, sizeof(frame.to));
	if (network.tap)
		network.tap(&frame);
	return message->msg_iov->iov_len;
}

static ssize_t packet_receive(struct socket_file *socket, struct msghdr *message, int flags)
{
	struct packet *packet = packets_take(&socket->received);
	struct sockaddr_ll from;
	ssize_t n;

	if (!packet)
		return -EAGAIN;
	from = link_of(packet->bytes[offsetof(struct ether_arp, arp_sha[5])]);
	memcpy(message->msg_name, &from, message->msg_namelen = sizeof(from));
	n = message_scatter(message, packet->bytes, packet->size, flags);
	free(packet);
	return n;
}

static short packet_poll(struct socket_file *socket)
{
	return POLLOUT | (socket->received.first ? POLLIN : 0);
}

struct socket_file *packet_socket(void)
{
	static const struct socket_ops ops = {
		.bind = packet_bind,
		.send = packet_send,
		.receive = packet_receive,
		.poll = packet_poll,
	};

	return socket_new(&ops, SOCK_DGRAM, sizeof(struct socket_file));
}

void packet_deliver(struct host *to, const struct frame *frame, uint8_t sender)
{
	struct ether_arp arp = {
		{ htons(ARPHRD_ETHER), htons(ETH_P_IP), ETH_ALEN, sizeof(frame->from),
		  htons(frame->kind == FRAME_ARP_REQUEST ? ARPOP_REQUEST : ARPOP_REPLY) },
		{ 2, [5] = sender },
	};
	const struct msghdr message = { .msg_iov = &(struct iovec){ &arp, sizeof(arp) }, .msg_iovlen = 1 };
	struct socket_file *socket;

	memcpy(arp.arp_spa, &frame->from, sizeof(arp.arp_spa));
	memcpy(arp.arp_tpa, &frame->to, sizeof(arp.arp_tpa));
	for (socket = to->kernel ? to->sockets : NULL; socket; socket = socket->next)
		if (socket->local.any.sa_family == AF_PACKET) {
			packets_add(&socket->received, ON_HOST(to, packet_gather(&message, SIZE_MAX)));
			waiters_wake(&socket->file.waiters);
		}
}
