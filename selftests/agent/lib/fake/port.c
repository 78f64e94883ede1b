// SPDX-License-Identifier: GPL-2.0
/* What netlink itself does: receive buffers, ACKs, and dumps page by page. */
#include <string.h>
#include "fake.h"

#define PAGE_BYTES	(16 << 10)
#define BUFFER_BYTES	(64 << 10)

static u64 page[BUFFER_BYTES / sizeof(u64)];
static size_t page_length;

void *must_alloc(size_t size)
{
	void *memory = malloc(size);

	if (!memory)
		abort();
	return memory;
}

/* The truesize of an sk_buff. */
static size_t cost(size_t length)
{
	size_t size = 512;

	while (size < length + 320)
		size *= 2;
	return size + 256;
}

struct datagram *datagram_new(const void *bytes, size_t length)
{
	struct datagram *datagram = must_alloc(sizeof(*datagram) + length);

	datagram->length = length;
	memcpy(datagram->bytes, bytes, length);
	return datagram;
}

static void enqueue(struct port *port, const void *bytes, size_t length)
{
	struct datagram *datagram = datagram_new(bytes, length);

	STAILQ_INSERT_TAIL(&port->queue, datagram, next);
	port->used += cost(length);
	port->changed(port);
}

struct nlmsghdr *answer_begin(const struct nlmsghdr *request)
{
	static u64 memory[BUFFER_BYTES / sizeof(u64)];
	struct nlmsghdr *answer = mnl_nlmsg_put_header(memory);

	answer->nlmsg_type = request->nlmsg_type;
	answer->nlmsg_seq = request->nlmsg_seq;
	memcpy(mnl_nlmsg_put_extra_header(answer, GENL_HDRLEN),
	       mnl_nlmsg_get_payload(request), GENL_HDRLEN);
	return answer;
}

int port_send(struct port *port, const struct nlmsghdr *answer)
{
	if (!port->used || port->used + cost(answer->nlmsg_len) <= port->size) {
		enqueue(port, answer, answer->nlmsg_len);
		return 0;
	}
	fake.overruns++;
	port->overrun = true;
	port->changed(port);
	return -ENOBUFS;
}

/* As with NETLINK_CAP_ACK and NETLINK_EXT_ACK. */
static struct nlmsghdr *ending(u16 type, const struct nlmsghdr *request, int error,
			       const char *text)
{
	static u32 memory[128];
	const struct nlmsgerr payload = { error, *request };
	const size_t size = type == NLMSG_ERROR ? sizeof(payload) : sizeof(error);
	struct nlmsghdr *answer = mnl_nlmsg_put_header(memory);

	answer->nlmsg_type = type;
	answer->nlmsg_seq = request->nlmsg_seq;
	answer->nlmsg_flags = type == NLMSG_ERROR ? NLM_F_CAPPED : NLM_F_MULTI;
	memcpy(mnl_nlmsg_put_extra_header(answer, size), &payload, size);
	if (error && text && *text) {
		answer->nlmsg_flags |= NLM_F_ACK_TLVS;
		mnl_attr_put_strz(answer, NLMSGERR_ATTR_MSG, text);
	}
	return answer;
}

void port_ack(struct port *port, const struct nlmsghdr *request, int error,
	      const char *text)
{
	if (error || request->nlmsg_flags & NLM_F_ACK)
		port_send(port, ending(NLMSG_ERROR, request, error, text));
}

bool dump_add(struct nlmsghdr *answer)
{
	if (page_length && page_length + answer->nlmsg_len > PAGE_BYTES)
		return false;
	answer->nlmsg_flags |= NLM_F_MULTI;
	memcpy((u8 *)page + page_length, answer, answer->nlmsg_len);
	page_length += answer->nlmsg_len;
	return true;
}

static void dump_free(struct port *port)
{
	if (port->dump)
		free(port->dump->last);
	free(port->dump);
	port->dump = NULL;
}

static void dump_next(struct port *port)
{
	struct request *dump = port->dump;
	struct nlmsghdr *done = NULL;
	int result;

	page_length = 0;
	result = dump->page(dump);
	if (result != LATER) {
		done = ending(NLMSG_DONE, dump->header, result, dump->text);
		dump_free(port);
	}
	if (done && dump_add(done))
		done = NULL;
	enqueue(port, page, page_length);
	if (done)
		enqueue(port, done, done->nlmsg_len);
}

int dump_start(struct request *request, int (*fill)(struct request *request))
{
	struct port *port = request->port;

	if (port->dump)
		return -EBUSY;
	request->page = fill;
	port->dump = request_keep(request);
	dump_next(port);
	return LATER;
}

void port_open(struct port *port, u8 member, size_t size,
	       void (*changed)(struct port *port))
{
	*port = (struct port){ .member = member, .size = size, .changed = changed };
	STAILQ_INIT(&port->queue);
}

void port_pop(struct port *port)
{
	struct datagram *datagram = STAILQ_FIRST(&port->queue);

	STAILQ_REMOVE_HEAD(&port->queue, next);
	port->used -= cost(datagram->length);
	free(datagram);
	if (port->dump && port->used <= port->size / 2)
		dump_next(port);
}

void port_close(struct port *port)
{
	unsigned int i;

	for (i = 0; i < FAKE_GROUPS; i++) {
		watches_drop(&fake.replicas[i], port);
		waiters_drop(&fake.replicas[i], port);
	}
	dump_free(port);
	free(port->narrowing);
	port->narrowing = NULL;
	while (!STAILQ_EMPTY(&port->queue))
		port_pop(port);
}
