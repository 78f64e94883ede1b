// SPDX-License-Identifier: GPL-2.0
#include <stdalign.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "base/address.h"
#include "gateway/net/pace.h"
#include "server.h"

#define CONTROL_SIZE CMSG_SPACE(sizeof(struct in6_pktinfo))

static struct exchange {
	alignas(struct cmsghdr) char control[CONTROL_SIZE];
	union address peer;
	struct iovec data;
	uint8_t query[DNS_QUERY_MOST];
	uint8_t response[DNS_RESPONSE_MOST];
} exchanges[DNS_BATCH];

/* So many exchanges were @received from @fd. Those from @next on are not answered yet. */
static struct {
	struct mmsghdr messages[DNS_BATCH];
	int fd, received, next;
} batch;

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

/* The way back to a client whose response comes later. */
struct sender {
	alignas(struct cmsghdr) char control[CONTROL_SIZE];
	union address peer;
	struct msghdr message;
	int fd;
};

static void *sender_hold(void *client)
{
	const struct msghdr *message = client;
	struct sender *it = malloc(sizeof(*it));

	if (!it)
		return NULL;
	it->fd = batch.fd;
	it->message = *message;
	it->message.msg_name = memcpy(&it->peer, message->msg_name, sizeof(it->peer));
	it->message.msg_control = memcpy(it->control, message->msg_control, sizeof(it->control));
	return it;
}

static void sender_reply(void *held, const uint8_t *response, size_t length)
{
	struct iovec data = { (void *)response, length };
	struct sender *it = held;

	it->message.msg_iov = &data;
	sendmsg(it->fd, &it->message, 0);
	free(it);
}

static const struct transport udp = { .hold = sender_hold, .reply = sender_reply };

/* Answer the queries that have come, as long as this turn may. */
static void batch_answer(struct task *task)
{
	struct mmsghdr *messages = batch.messages + batch.next;
	int i, sent, n = 0;

	while (batch.next < batch.received) {
		struct mmsghdr *message = &batch.messages[batch.next];
		struct exchange *it = &exchanges[batch.next++];

		turn_around(&message->msg_hdr);
		it->data.iov_base = it->response;
		it->data.iov_len = dns_resolve(&udp, &message->msg_hdr, &it->peer, it->query,
					       message->msg_len, it->response);
		if (it->data.iov_len)
			messages[n++] = *message;
		if (pace_overrun())
			break;
	}
	/* Drop a response that cannot be sent. Its client will ask again. */
	for (i = 0; i < n; i += sent > 0 ? sent : 1)
		sent = sendmmsg(batch.fd, messages + i, n - i, 0);
	if (batch.next < batch.received)
		pace_queue(task);
}

int dns_udp_ready(sd_event_source *source, int fd, uint32_t revents, void *context)
{
	static struct task task = { .run = batch_answer };
	int i;

	(void)source;
	(void)revents;
	(void)context;
	if (batch.next >= batch.received) {
		for (i = 0; i < DNS_BATCH; i++)
			batch.messages[i].msg_hdr = expect(&exchanges[i]);
		batch.fd = fd;
		batch.next = 0;
		batch.received = recvmmsg(fd, batch.messages, DNS_BATCH, 0, NULL);
	}
	batch_answer(&task);
	return 0;
}
