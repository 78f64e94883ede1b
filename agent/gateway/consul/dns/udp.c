// SPDX-License-Identifier: GPL-2.0
#include <stdalign.h>
#include <sys/socket.h>
#include "common/address.h"
#include "server.h"

#define CONTROL_SIZE CMSG_SPACE(sizeof(struct in6_pktinfo))

static struct exchange {
	alignas(struct cmsghdr) char control[CONTROL_SIZE];
	union address peer;
	struct iovec data;
	uint8_t query[DNS_QUERY_MOST];
	uint8_t response[DNS_RESPONSE_MOST];
} exchanges[DNS_BATCH];

static struct msghdr expect(struct exchange *exchange)
{
	exchange->data = (struct iovec){ exchange->query, sizeof(exchange->query) };
	return (struct msghdr){
		.msg_name = &exchange->peer, .msg_namelen = sizeof(exchange->peer),
		.msg_iov = &exchange->data, .msg_iovlen = 1,
		.msg_control = exchange->control, .msg_controllen = sizeof(exchange->control),
	};
}

/* Respond from the address that was asked, but let the routes choose the interface. */
static void turn_around(struct msghdr *message)
{
	struct cmsghdr *control = CMSG_FIRSTHDR(message);
	struct in6_pktinfo *ipv6;

	if (!control)
		return;
	ipv6 = (struct in6_pktinfo *)CMSG_DATA(control);
	if (control->cmsg_level == IPPROTO_IP)
		((struct in_pktinfo *)CMSG_DATA(control))->ipi_ifindex = 0;
	else if (!IN6_IS_ADDR_LINKLOCAL(&ipv6->ipi6_addr))
		ipv6->ipi6_ifindex = 0;
}

int dns_udp_ready(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	struct mmsghdr messages[DNS_BATCH];
	int i, received, sent, n = 0;

	(void)source;
	(void)revents;
	(void)context;
	for (i = 0; i < DNS_BATCH; i++)
		messages[i].msg_hdr = expect(&exchanges[i]);
	received = recvmmsg(fd, messages, DNS_BATCH, 0, NULL);
	for (i = 0; i < received; i++) {
		struct exchange *it = &exchanges[i];

		it->data.iov_base = it->response;
		it->data.iov_len = dns_respond(it->query, messages[i].msg_len, false, it->response);
		turn_around(&messages[i].msg_hdr);
		if (it->data.iov_len)
			messages[n++] = messages[i];
	}
	/* Drop a response that cannot be sent. Its client will ask again. */
	for (i = 0; i < n; i += sent > 0 ? sent : 1)
		sent = sendmmsg(fd, messages + i, n - i, 0);
	return 0;
}
