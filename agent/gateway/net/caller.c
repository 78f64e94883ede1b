// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <unistd.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include "base/address.h"
#include "caller.h"

static void caller_end(const union address *address, __be32 ip[4], __be16 *port)
{
	*port = htons(address_port(address));
	if (address->any.sa_family == AF_INET)
		ip[0] = address->in.sin_addr.s_addr;
	else
		memcpy(ip, &address->in6.sin6_addr, sizeof(address->in6.sin6_addr));
}

/* Find the socket that connects @from to @to. The kernel has answered when send() returns. */
static int caller_find(const union address *from, const union address *to, uid_t *uid)
{
	struct {
		struct nlmsghdr head;
		struct inet_diag_req_v2 body;
	} ask = {
		{ .nlmsg_len = sizeof(ask), .nlmsg_type = SOCK_DIAG_BY_FAMILY,
		  .nlmsg_flags = NLM_F_REQUEST },
		{ .sdiag_family = from->any.sa_family, .sdiag_protocol = IPPROTO_TCP,
		  .id.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE } },
	};
	struct {
		struct nlmsghdr head;
		struct inet_diag_msg body;
	} got;
	const int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	bool answered;

	if (fd < 0)
		return -errno;
	caller_end(from, ask.body.id.idiag_src, &ask.body.id.idiag_sport);
	caller_end(to, ask.body.id.idiag_dst, &ask.body.id.idiag_dport);
	answered = send(fd, &ask, sizeof(ask), 0) > 0 && recv(fd, &got, sizeof(got), MSG_DONTWAIT) > 0;
	close(fd);
	if (!answered)
		return -EIO;
	/* Without a connection, the kernel offers a listener on that port. */
	if (got.head.nlmsg_type == NLMSG_ERROR || got.body.idiag_state == TCP_LISTEN)
		return -ENOENT;
	*uid = got.body.idiag_uid;
	/* A socket that its process has closed has no inode, and may be shown as root's. */
	return got.body.idiag_inode ? 0 : -ENOTCONN;
}

int caller_uid(int fd, uid_t *uid)
{
	socklen_t size = sizeof(union address);
	union address from, to;
	int result;

	if (getsockname(fd, &to.any, &size) || getpeername(fd, &from.any, &size))
		return -errno;
	result = caller_find(&from, &to, uid);
	/* If the client has reset the connection meanwhile, its port may be someone else's. */
	return getpeername(fd, &from.any, &size) ? -errno : result;
}
