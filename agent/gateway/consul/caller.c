// SPDX-License-Identifier: GPL-2.0
#include <netinet/tcp.h>
#include <unistd.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include "caller.h"
#include "common/address.h"
#include "options.h"

static enum caller caller_with(uid_t uid)
{
	return !uid || uid == options.starter ? CALLER_ROOT :
	       uid == getuid() ? CALLER_GATEWAY : CALLER_USER;
}

static void caller_end(const union address *address, __be32 ip[4], __be16 *port)
{
	*port = htons(address_port(address));
	if (address->any.sa_family == AF_INET)
		ip[0] = address->in.sin_addr.s_addr;
	else
		memcpy(ip, &address->in6.sin6_addr, sizeof(address->in6.sin6_addr));
}

/* Find the socket that connects @from to @to. The kernel has answered when send() returns. */
static enum caller caller_find(const union address *from, const union address *to)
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
		return CALLER_USER;
	caller_end(from, ask.body.id.idiag_src, &ask.body.id.idiag_sport);
	caller_end(to, ask.body.id.idiag_dst, &ask.body.id.idiag_dport);
	answered = send(fd, &ask, sizeof(ask), 0) > 0 && recv(fd, &got, sizeof(got), MSG_DONTWAIT) > 0;
	close(fd);
	/* Without a connection, the kernel offers a listener on that port. */
	if (answered && (got.head.nlmsg_type == NLMSG_ERROR || got.body.idiag_state == TCP_LISTEN))
		return CALLER_REMOTE;
	/* A socket that its process has closed has no inode, and may be shown as root's. */
	return answered && got.body.idiag_inode ? caller_with(got.body.idiag_uid) : CALLER_USER;
}

enum caller caller_of(const struct request *request)
{
	const int fd = request->http1 ? request->http1->connection->fd : -1;
	socklen_t size = sizeof(union address);
	union address from, to;
	struct ucred peer;
	enum caller caller;

	if (getsockname(fd, &to.any, &size))
		return CALLER_USER;
	if (to.any.sa_family == AF_UNIX)
		return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) }) ?
			       CALLER_USER : caller_with(peer.uid);
	caller = getpeername(fd, &from.any, &size) ? CALLER_USER : caller_find(&from, &to);
	/* If the caller has reset the connection meanwhile, its port may be someone else's. */
	return getpeername(fd, &from.any, &size) ? CALLER_USER : caller;
}
