// SPDX-License-Identifier: GPL-2.0
#include <unistd.h>
#include "base/address.h"
#include "caller.h"
#include "gateway/net/caller.h"
#include "options.h"

static enum caller caller_with(uid_t uid)
{
	return !uid || uid == options.starter ? CALLER_ROOT :
	       uid == getuid() ? CALLER_GATEWAY : CALLER_OTHER;
}

enum caller caller_of(const struct request *request)
{
	const int fd = request->http1 ? request->http1->connection->fd : -1;
	socklen_t size = sizeof(union address);
	union address to;
	struct ucred peer;

	if (getsockname(fd, &to.any, &size))
		return CALLER_OTHER;
	if (to.any.sa_family == AF_UNIX)
		return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) }) ?
			       CALLER_OTHER : caller_with(peer.uid);
	return caller_uid(fd, &peer.uid) ? CALLER_OTHER : caller_with(peer.uid);
}
