// SPDX-License-Identifier: GPL-2.0
/* The system calls that all sockets have. */

#include <fcntl.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include "memory.h"
#include "network.h"
#include "packet.h"
#include "process.h"

#define BUFFER_DEFAULT 212992

struct packet *packet_gather(const struct msghdr *message, size_t most)
{
	struct packet *packet;
	size_t i, n, size = 0;

	for (i = 0; i < message->msg_iovlen; i++)
		size += message->msg_iov[i].iov_len;
	size = MIN(size, most);
	packet = malloc(sizeof(*packet) + size);
	*packet = (struct packet){ .size = 0 };
	for (i = 0; packet->size < size; i++) {
		n = MIN(message->msg_iov[i].iov_len, size - packet->size);
		memcpy(packet->bytes + packet->size, message->msg_iov[i].iov_base, n);
		packet->size += n;
	}
	return packet;
}

struct packet *packet_move(struct packet *packet, struct host *host)
{
	return memory_move(packet, sizeof(*packet) + packet->size, host);
}

void packets_add(struct packets *queue, struct packet *packet)
{
	packet->next = NULL;
	*(queue->first ? &queue->last->next : &queue->first) = packet;
	queue->last = packet;
	queue->bytes += packet->size;
}

struct packet *packets_take(struct packets *queue)
{
	struct packet *packet = queue->first;

	if (packet) {
		queue->first = packet->next;
		queue->bytes -= packet->size;
	}
	return packet;
}

size_t message_scatter(struct msghdr *message, const void *bytes, size_t size, int flags)
{
	size_t i, n, done = 0;

	for (i = 0; i < message->msg_iovlen && done < size; i++, done += n) {
		n = MIN(message->msg_iov[i].iov_len, size - done);
		if (n)
			memcpy(message->msg_iov[i].iov_base, (char *)bytes + done, n);
	}
	message->msg_flags = done < size ? MSG_TRUNC : 0;
	message->msg_controllen = 0;
	return flags & MSG_TRUNC ? size : done;
}

static ssize_t socket_read(struct open_file *file, void *bytes, size_t size)
{
	struct socket_file *socket = (void *)file;
	struct msghdr message = { .msg_iov = &(struct iovec){ bytes, size }, .msg_iovlen = 1 };

	return socket->ops->receive(socket, &message, 0);
}

static short socket_poll(struct open_file *file, bool watch)
{
	struct socket_file *socket = (void *)file;

	return socket->ops->poll(socket) | (socket->error ? POLLERR : 0);
}

static void socket_close(struct open_file *file)
{
	struct socket_file *socket = (void *)file;

	socket_unbind(socket);
	if (socket->ops->close)
		socket->ops->close(socket);
	while (socket->received.first)
		free(packets_take(&socket->received));
}

static long socket_ioctl(struct open_file *file, unsigned long request, void *argument)
{
	struct ifreq *device = argument;

	if (request == SIOCGIFNAME)
		strcpy(device->ifr_name, "eth0");
	else if (request == SIOCGIFFLAGS)
		device->ifr_flags = IFF_UP | IFF_RUNNING;
	else
		return -ENOTTY;
	return 0;
}

const struct file_ops socket_file_ops = {
	.read = socket_read,
	.ioctl = socket_ioctl,
	.poll = socket_poll,
	.close = socket_close,
};

void *socket_new(const struct socket_ops *ops, int type, size_t size)
{
	struct socket_file *socket = file_new(&socket_file_ops, size);

	socket->ops = ops;
	socket->host = this_host;
	socket->type = type;
	socket->receive_buffer = BUFFER_DEFAULT;
	return socket;
}

static bool address_covers(const union socket_address *bound, const union socket_address *address)
{
	if (bound->any.sa_family != address->any.sa_family)
		return false;
	if (bound->any.sa_family == AF_UNIX)
		return !memcmp(&bound->un, &address->un, sizeof(bound->un));
	return bound->in.sin_port == address->in.sin_port &&
	       (!bound->in.sin_addr.s_addr || bound->in.sin_addr.s_addr == address->in.sin_addr.s_addr);
}

struct socket_file *socket_find(const struct host *host, int type, const union socket_address *address,
				const struct sockaddr_in *from)
{
	struct socket_file *socket, *found = NULL;

	for (socket = host->sockets; socket; socket = socket->next) {
		if (socket->type != type || !address_covers(&socket->local, address))
			continue;
		if (!socket->remote.any.sa_family)
			found = socket;
		else if (from && address_covers(&socket->remote, &(union socket_address){ .in = *from }))
			return socket;
	}
	return found;
}

int socket_bind(struct socket_file *socket, const struct sockaddr *address, socklen_t size)
{
	static uint16_t ports;
	union socket_address local = { 0 };
	const struct socket_file *other;

	memcpy(&local, address, MIN(size, sizeof(local)));
	if (local.any.sa_family == AF_INET) {
		if (local.in.sin_addr.s_addr && !network_is_local(local.in.sin_addr.s_addr))
			return -EADDRNOTAVAIL;
		local.in.sin_port = local.in.sin_port ?: htons(32768 + ports++ % 28000);
	}
	other = socket_find(socket->host, socket->type, &local, NULL);
	if (socket->bound || (other && !(other->shared && socket->shared)))
		return socket->bound ? -EINVAL : -EADDRINUSE;
	socket->local = local;
	socket->local_size = size;
	socket->bound = true;
	socket->next = socket->host->sockets;
	socket->host->sockets = socket;
	return 0;
}

void socket_bind_any(struct socket_file *socket)
{
	const struct sockaddr_in any = { .sin_family = AF_INET };

	if (!socket->bound)
		socket_bind(socket, (const void *)&any, sizeof(any));
}

void socket_unbind(struct socket_file *socket)
{
	struct socket_file **link = &socket->host->sockets;

	if (!socket->bound)
		return;
	while (*link != socket)
		link = &(*link)->next;
	*link = socket->next;
	socket->bound = false;
}

LIBC(int, socket, int family, int type, int protocol)
{
	const int kind = type & ~(SOCK_CLOEXEC | SOCK_NONBLOCK);

	if (family == AF_NETLINK && (protocol == NETLINK_GENERIC || protocol == NETLINK_ROUTE))
		return file_install(&this_host->kernel->netlink_socket(protocol)->file, type);
	if (family == AF_PACKET)
		return file_install(&packet_socket()->file, type);
	if (family != AF_INET && family != AF_UNIX)
		return libc_result(-EAFNOSUPPORT);
	return file_install(kind == SOCK_DGRAM ? datagram_socket(sizeof(struct socket_file)) :
						 (void *)stream_socket(family, kind), type);
}

LIBC(int, bind, int fd, const struct sockaddr *address, socklen_t size)
{
	struct socket_file *socket = file_of(fd, &socket_file_ops);

	return libc_result(socket ? socket->ops->bind(socket, address, size) : -EBADF);
}

static uint64_t socket_deadline(int fd, bool sending, int flags)
{
	const struct socket_file *socket = file_of(fd, &socket_file_ops);

	if (!socket || flags & MSG_DONTWAIT)
		return 0;
	return socket->patience[sending] ? host_timeout(socket->patience[sending]) : FOREVER;
}

LIBC(int, connect, int fd, const struct sockaddr *address, socklen_t size)
{
	const uint64_t deadline = socket_deadline(fd, true, 0);
	struct socket_file *socket;
	int error;

	process_call();
	for (;;) {
		socket = file_of(fd, &socket_file_ops);
		error = socket ? socket->ops->connect(socket, address, size) : -EBADF;
		/* The listener has too many waiting. */
		if (error != -EAGAIN || deadline_passed(deadline) ||
		    !file_await(&socket->file, host_timeout(MILLISECOND)))
			return libc_result(error);
	}
}

LIBC(ssize_t, sendmsg, int fd, const struct msghdr *message, int flags)
{
	const uint64_t deadline = socket_deadline(fd, true, flags);
	struct socket_file *socket;
	ssize_t n;

	process_call();
	do {
		socket = file_of(fd, &socket_file_ops);
		n = socket ? socket->ops->send(socket, message) : -EBADF;
	} while (n == -EAGAIN && file_await(&socket->file, deadline));
	/* The kernel may have slept. */
	if (this_process->dying)
		process_end_thread();
	return libc_result(n);
}

LIBC(ssize_t, sendto, int fd, const void *bytes, size_t size, int flags, const struct sockaddr *to,
     socklen_t to_size)
{
	return __wrap_sendmsg(fd, &(struct msghdr){
		.msg_name = (void *)to,
		.msg_namelen = to_size,
		.msg_iov = &(struct iovec){ (void *)bytes, size },
		.msg_iovlen = 1,
	}, flags);
}

LIBC(ssize_t, send, int fd, const void *bytes, size_t size, int flags)
{
	return __wrap_sendto(fd, bytes, size, flags, NULL, 0);
}

LIBC(ssize_t, recvmsg, int fd, struct msghdr *message, int flags)
{
	const uint64_t deadline = socket_deadline(fd, false, flags);
	struct socket_file *socket;
	ssize_t n;

	process_call();
	do {
		socket = file_of(fd, &socket_file_ops);
		n = socket ? socket->ops->receive(socket, message, flags) : -EBADF;
	} while (n == -EAGAIN && file_await(&socket->file, deadline));
	if (this_process->dying)
		process_end_thread();
	return libc_result(n);
}

LIBC(ssize_t, recvfrom, int fd, void *bytes, size_t size, int flags, struct sockaddr *from,
     socklen_t *from_size)
{
	struct msghdr message = {
		.msg_name = from,
		.msg_namelen = from ? *from_size : 0,
		.msg_iov = &(struct iovec){ bytes, size },
		.msg_iovlen = 1,
	};
	const ssize_t n = __wrap_recvmsg(fd, &message, flags);

	if (from && n >= 0)
		*from_size = message.msg_namelen;
	return n;
}

LIBC(ssize_t, recv, int fd, void *bytes, size_t size, int flags)
{
	return __wrap_recvfrom(fd, bytes, size, flags, NULL, NULL);
}

LIBC(int, getsockname, int fd, struct sockaddr *address, socklen_t *size)
{
	const struct socket_file *socket = file_of(fd, &socket_file_ops);

	if (!socket)
		return libc_result(-EBADF);
	memcpy(address, &socket->local, MIN(*size, socket->local_size));
	*size = socket->local_size;
	return 0;
}

LIBC(int, getpeername, int fd, struct sockaddr *address, socklen_t *size)
{
	const struct socket_file *socket = file_of(fd, &socket_file_ops);

	if (!socket || socket->remote.any.sa_family != AF_INET)
		return libc_result(-ENOTCONN);
	memcpy(address, &socket->remote, MIN(*size, sizeof(socket->remote.in)));
	*size = sizeof(socket->remote.in);
	return 0;
}

/* Options that change nothing here are accepted. */
LIBC(int, setsockopt, int fd, int level, int name, const void *value, socklen_t size)
{
	struct socket_file *socket = file_of(fd, &socket_file_ops);
	const struct timeval *time = value;

	if (!socket)
		return libc_result(-EBADF);
	if (level != SOL_SOCKET)
		return socket->ops->set_option ?
		       libc_result(socket->ops->set_option(socket, level, name, *(int *)value)) : 0;
	if (name == SO_RCVTIMEO || name == SO_SNDTIMEO)
		socket->patience[name == SO_SNDTIMEO] = time->tv_sec * SECOND + time->tv_usec * MICROSECOND;
	if (name == SO_RCVBUF || name == SO_RCVBUFFORCE)
		socket->receive_buffer = 2 * MIN(*(int *)value,
						 name == SO_RCVBUF ? BUFFER_DEFAULT : INT32_MAX / 2);
	return 0;
}

LIBC(int, getsockopt, int fd, int level, int name, void *value, socklen_t *size)
{
	struct socket_file *socket = file_of(fd, &socket_file_ops);

	if (!socket || level != SOL_SOCKET)
		return libc_result(socket ? -ENOPROTOOPT : -EBADF);
	switch (name) {
	case SO_PEERCRED:
		*(struct ucred *)value = (struct ucred){ .pid = socket->peer_pid };
		return 0;
	case SO_ERROR:
		*(int *)value = socket->error;
		socket->error = 0;
		return 0;
	case SO_RCVBUF:
		*(int *)value = socket->receive_buffer;
		return 0;
	case SO_BINDTOIFINDEX:
		*(int *)value = 0;
		return 0;
	}
	fail("socket option %d is not simulated", name);
}
