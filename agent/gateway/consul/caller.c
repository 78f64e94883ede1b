// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <unistd.h>
#include "caller.h"
#include "common/address.h"
#include "gateway/net/caller.h"
#include "options.h"

static enum caller caller_with(uid_t uid)
{
	return !uid || uid == options.starter ? CALLER_ROOT :
	       uid == getuid() ? CALLER_GATEWAY : CALLER_USER;
}

enum caller caller_of(const struct request *request)
{
	const int fd = request->http1 ? request->http1->connection->fd : -1;
	socklen_t size = sizeof(union address);
	union address to;
	struct ucred peer;
	int error;

	if (getsockname(fd, &to.any, &size))
		return CALLER_USER;
	if (to.any.sa_family == AF_UNIX)
		return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) }) ?
			       CALLER_USER : caller_with(peer.uid);
	error = caller_uid(fd, &peer.uid);
	return error == -ENOENT ? CALLER_REMOTE : error ? CALLER_USER : caller_with(peer.uid);
}
