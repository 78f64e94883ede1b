// SPDX-License-Identifier: GPL-2.0
/*
 * For LD_PRELOAD: each generic netlink socket becomes a connection to the Unix socket
 * $PAXOS_FAKE, where server.c listens. Only addresses and netlink's options need faking.
 * A name that begins with @ is abstract, so each network namespace has its own.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <linux/netlink.h>
#include "real.h"

#define FILES	65536
#define PIECE	(128 << 10)	/* fits in the default buffer of a Unix socket */

static bool faked[FILES];
/* Leads to $PAXOS_FAKE after the program has left root, even if its directory is private. */
static char pinned[32];

static bool is_fake(int fd)
{
	return fd >= 0 && fd < FILES && faked[fd];
}

static void give_address(void *to, socklen_t *length, pid_t port)
{
	const struct sockaddr_nl address = { .nl_family = AF_NETLINK, .nl_pid = port };

	if (!to)
		return;
	memcpy(to, &address, *length < sizeof(address) ? *length : sizeof(address));
	*length = sizeof(address);
}

int socket(int domain, int type, int protocol)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const char *path = getenv("PAXOS_FAKE");
	int fd, error;

	if (domain != AF_NETLINK || protocol != NETLINK_GENERIC)
		return REAL(socket)(domain, type, protocol);
	/* Without a path this fails: a test must never reach a real module by mistake. */
	errno = EPROTONOSUPPORT;
	if (!path || !*path)
		return -1;
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", *pinned ? pinned : path);
	if (*address.sun_path == '@')
		*address.sun_path = '\0';
	fd = REAL(socket)(AF_UNIX, SOCK_SEQPACKET | (type & SOCK_CLOEXEC), 0);
	if (fd < 0)
		return -1;
	if (fd >= FILES || connect(fd, (void *)&address, sizeof(address))) {
		error = fd >= FILES ? EMFILE : ECONNREFUSED;
		close(fd);
		errno = error;
		return -1;
	}
	if (type & SOCK_NONBLOCK)
		fcntl(fd, F_SETFL, O_NONBLOCK);
	faked[fd] = true;
	return fd;
}

int setresuid(uid_t real_id, uid_t effective_id, uid_t saved_id)
{
	const int fd = open(getenv("PAXOS_FAKE") ?: "", O_PATH | O_CLOEXEC);

	if (fd >= 0)
		snprintf(pinned, sizeof(pinned), "/proc/self/fd/%d", fd);
	return REAL(setresuid)(real_id, effective_id, saved_id);
}

int close(int fd)
{
	if (is_fake(fd))
		faked[fd] = false;
	return REAL(close)(fd);
}

int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t length)
{
	return is_fake(fd) ? 0 : REAL(bind)(fd, address, length);
}

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length)
{
	if (!is_fake(fd))
		return REAL(getsockname)(fd, address, length);
	give_address(address.__sockaddr__, length, getpid());
	return 0;
}

int setsockopt(int fd, int level, int name, const void *value, socklen_t length)
{
	if (is_fake(fd) && level == SOL_NETLINK)
		return 0;
	return REAL(setsockopt)(fd, level, name, value, length);
}

/* A message to the kernel never meets a full queue, or a signal. */
static ssize_t send_parts(int fd, struct iovec *parts, size_t n, int flags)
{
	const struct msghdr plain = { .msg_iov = parts, .msg_iovlen = n };
	ssize_t sent;

	while ((sent = REAL(sendmsg)(fd, &plain, flags | MSG_NOSIGNAL)) < 0 &&
	       (errno == EAGAIN || errno == EINTR))
		poll(&(struct pollfd){ .fd = fd, .events = POLLOUT }, 1, -1);
	return sent;
}

/* The server joins the pieces of a long message. */
ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
	struct iovec rest, piece;

	if (!is_fake(fd))
		return REAL(sendmsg)(fd, message, flags);
	if (message->msg_iovlen != 1)
		return send_parts(fd, message->msg_iov, message->msg_iovlen, flags);
	for (rest = *message->msg_iov; rest.iov_len; rest.iov_len -= piece.iov_len) {
		piece = rest;
		if (piece.iov_len > PIECE)
			piece.iov_len = PIECE;
		if (send_parts(fd, &piece, 1, flags) < 0)
			return -1;
		rest.iov_base = (char *)rest.iov_base + piece.iov_len;
	}
	return message->msg_iov->iov_len;
}

ssize_t sendto(int fd, const void *bytes, size_t size, int flags,
	       __CONST_SOCKADDR_ARG address, socklen_t length)
{
	struct iovec part = { (void *)bytes, size };

	if (!is_fake(fd))
		return REAL(sendto)(fd, bytes, size, flags, address, length);
	return sendmsg(fd, &(struct msghdr){ .msg_iov = &part, .msg_iovlen = 1 }, flags);
}

ssize_t recvmsg(int fd, struct msghdr *message, int flags)
{
	socklen_t length = message->msg_namelen;
	const ssize_t received = REAL(recvmsg)(fd, message, flags);

	if (received >= 0 && is_fake(fd) && message->msg_name) {
		give_address(message->msg_name, &length, 0);
		message->msg_namelen = length;
	}
	return received;
}
