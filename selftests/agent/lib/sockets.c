// SPDX-License-Identifier: GPL-2.0
/* Netlink sockets that lead straight to the fake kernel, past the injected faults. */
#include <linux/minmax.h>
#include <unistd.h>
#include <sys/eventfd.h>
#include "harness.h"

#define FILES	1024
#define HELD	4096

typeof(mnl_socket_open2) __wrap_mnl_socket_open2;
typeof(mnl_socket_bind) __wrap_mnl_socket_bind;
typeof(mnl_socket_setsockopt) __wrap_mnl_socket_setsockopt;
typeof(mnl_socket_get_fd) __wrap_mnl_socket_get_fd;
typeof(mnl_socket_sendto) __wrap_mnl_socket_sendto;
typeof(mnl_socket_close) __wrap_mnl_socket_close;
typeof(setsockopt) __wrap_setsockopt;
typeof(getsockopt) __wrap_getsockopt, __real_getsockopt;
typeof(sendmsg) __wrap_sendmsg;
typeof(recv) __wrap_recv, __real_recv;

/* @fd: an eventfd, which is @readable when the port is; @send: its send buffer */
struct mnl_socket {
	struct port port;
	int fd;
	bool readable;
	size_t send;
};

struct kernel kernel;
static struct mnl_socket *sockets[FILES];
static struct request *held[HELD];

static void changed(struct port *port)
{
	struct mnl_socket *socket = (struct mnl_socket *)port;
	eventfd_t count;

	if (socket->readable == (port->used || port->overrun))
		return;
	socket->readable = !socket->readable;
	if (socket->readable)
		eventfd_write(socket->fd, 1);
	else
		eventfd_read(socket->fd, &count);
}

struct mnl_socket *__wrap_mnl_socket_open2(int bus, int flags)
{
	struct mnl_socket *socket = must_alloc(sizeof(*socket));

	*socket = (struct mnl_socket){ .fd = eventfd(0, EFD_NONBLOCK), .send = SMALL_BUFFER / 2 };
	assert_in_range(socket->fd, 0, FILES - 1);
	port_open(&socket->port, 1, min(kernel.buffer, SMALL_BUFFER / 2), changed);
	sockets[socket->fd] = socket;
	return socket;
}

static struct request *unhold(unsigned int i)
{
	struct request *request = held[i];

	held[i] = held[--kernel.held];
	return request;
}

int __wrap_mnl_socket_close(struct mnl_socket *socket)
{
	unsigned int i;

	for (i = kernel.held; i--;)
		if (held[i]->port == &socket->port)
			free(unhold(i));
	port_close(&socket->port);
	sockets[socket->fd] = NULL;
	close(socket->fd);
	free(socket);
	return 0;
}

int __wrap_mnl_socket_bind(struct mnl_socket *socket, unsigned int groups, pid_t port)
{
	return 0;
}

int __wrap_mnl_socket_setsockopt(const struct mnl_socket *socket, int type, void *value,
				 socklen_t length)
{
	return 0;
}

int __wrap_mnl_socket_get_fd(const struct mnl_socket *socket)
{
	return socket->fd;
}

int __wrap_setsockopt(int fd, int level, int name, const void *value, socklen_t length)
{
	const size_t size = min(kernel.buffer, *(const int *)value * 2UL);

	if (name == SO_RCVBUF || name == SO_RCVBUFFORCE)
		sockets[fd]->port.size = size;
	if (name == SO_SNDBUF || name == SO_SNDBUFFORCE)
		sockets[fd]->send = size;
	return 0;
}

int __wrap_getsockopt(int fd, int level, int name, void *value, socklen_t *length)
{
	if (name == SO_PEERCRED)
		return __real_getsockopt(fd, level, name, value, length);
	assert_int_equal(name, SO_RCVBUF);
	*(int *)value = sockets[fd]->port.size;
	return 0;
}

static unsigned int command_of(const struct nlmsghdr *header)
{
	const struct genlmsghdr *generic = mnl_nlmsg_get_payload(header);

	if (header->nlmsg_type == GENL_ID_CTRL)
		return 0;
	return header->nlmsg_type == fake.log_family ? LOG_CMD(generic->cmd) : generic->cmd;
}

static bool is_hit(const struct nlmsghdr *header)
{
	const unsigned int cmd = command_of(header);
	struct fault *fault = &kernel.fault;

	if (!cmd || !fault->times || (fault->cmd && fault->cmd != cmd &&
				      (fault->cmd != PAXOS_KV_CMD_TXN || cmd != PAXOS_KV_CMD_TXNS)))
		return false;
	fault->times--;
	return true;
}

static void overrun(struct port *port)
{
	port->overrun = true;
	changed(port);
}

static void count(const struct nlmsghdr *header)
{
	const struct nlattr *attr;
	unsigned int n = 1;

	kernel.requests[command_of(header)]++;
	if (command_of(header) != PAXOS_KV_CMD_TXNS)
		return;
	mnl_attr_for_each(attr, header, GENL_HDRLEN)
		n += attr->nla_type == PAXOS_KV_A_NEXT;
	kernel.requests[PAXOS_KV_CMD_TXN] += n;
	kernel.batched += n;
}

static void take(struct port *port, const struct nlmsghdr *header)
{
	const struct fault *fault = &kernel.fault;
	const enum fault_kind kind =
		fault->kind != FAULT_SEND && is_hit(header) ? fault->kind : FAULT_NONE;

	count(header);
	if (kind >= FAULT_UNKNOWN && kind <= FAULT_SILENCE)
		run_unheard(header);
	switch (kind) {
	case FAULT_NONE:
		fake_request(port, header);
		break;
	case FAULT_REFUSE:
		port_ack(port, header, fault->error, fault->text);
		break;
	case FAULT_NOT_CHOSEN:
		say_outcome(port, header, PAXOS_NL_OUTCOME_NOT_CHOSEN);
		break;
	case FAULT_UNKNOWN:
		say_outcome(port, header, PAXOS_NL_OUTCOME_UNKNOWN);
		break;
	case FAULT_OVERRUN:
		overrun(port);
		break;
	case FAULT_NO_ROOM:
		port_ack(port, header, -ENOBUFS, "the socket had no room for the answer");
		break;
	case FAULT_HOLD:
		assert_true(kernel.held < HELD);
		held[kernel.held++] = request_keep(&(struct request){
			.port = port, .header = header,
		});
		break;
	default:
		break;
	}
}

void release(unsigned int i)
{
	struct request *request;

	assert_true(i < kernel.held);
	request = unhold(i);
	fake_request(request->port, request->header);
	free(request);
}

void overrun_all(void)
{
	unsigned int fd;

	for (fd = 0; fd < FILES; fd++)
		if (sockets[fd])
			overrun(&sockets[fd]->port);
}

ssize_t __wrap_sendmsg(int fd, const struct msghdr *message, int flags)
{
	static u32 bytes[2 * PAXOS_KV_BULK_MAX / sizeof(u32)];
	const struct nlmsghdr *header = (void *)bytes;
	size_t i, sent = 0;
	int left;

	for (i = 0; i < message->msg_iovlen; i++) {
		assert_true(sent + message->msg_iov[i].iov_len <= sizeof(bytes));
		memcpy((u8 *)bytes + sent, message->msg_iov[i].iov_base,
		       message->msg_iov[i].iov_len);
		sent += message->msg_iov[i].iov_len;
	}
	if (sent > sockets[fd]->send - 32) {
		errno = EMSGSIZE;
		return -1;
	}
	if (kernel.draw)
		kernel.draw();
	if (kernel.fault.kind == FAULT_SEND && is_hit(header)) {
		errno = -kernel.fault.error;
		return -1;
	}
	kernel.sends++;
	for (left = sent; mnl_nlmsg_ok(header, left); header = mnl_nlmsg_next(header, &left))
		take(&sockets[fd]->port, header);
	assert_int_equal(left, 0);
	return sent;
}

/* The library looks up families and groups this way. No fault hits that. */
ssize_t __wrap_mnl_socket_sendto(const struct mnl_socket *socket, const void *bytes,
				 size_t size)
{
	fake_request(&sockets[socket->fd]->port, bytes);
	return size;
}

static ssize_t receive(struct port *port, void *bytes, size_t size, int flags)
{
	const struct datagram *datagram = STAILQ_FIRST(&port->queue);
	ssize_t length = -1;

	if (port->overrun) {
		port->overrun = false;
	} else if (datagram) {
		length = datagram->length;
		assert_true(datagram->length <= size);
		memcpy(bytes, datagram->bytes, length);
		kernel.received += length;
		port_pop(port);
	} else {
		assert_true(flags & MSG_DONTWAIT);
		errno = EAGAIN;
		return -1;
	}
	changed(port);
	errno = ENOBUFS;
	return length;
}

/* A gateway also receives from its clients. */
ssize_t __wrap_recv(int fd, void *bytes, size_t size, int flags)
{
	return sockets[fd] ? receive(&sockets[fd]->port, bytes, size, flags) :
			     __real_recv(fd, bytes, size, flags);
}
