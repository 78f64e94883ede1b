// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "packet.h"

union rights {
	struct cmsghdr header;
	char room[CMSG_SPACE(sizeof(int))];
};

int packet_pass(int socket, struct iovec *parts, size_t n, int fd)
{
	struct msghdr message = { .msg_iov = parts, .msg_iovlen = n };
	union rights rights = { .room = { 0 } };

	if (fd >= 0) {
		rights.header.cmsg_len = CMSG_LEN(sizeof(fd));
		rights.header.cmsg_level = SOL_SOCKET;
		rights.header.cmsg_type = SCM_RIGHTS;
		memcpy(CMSG_DATA(&rights.header), &fd, sizeof(fd));
		message.msg_control = &rights;
		message.msg_controllen = sizeof(rights);
	}
	return sendmsg(socket, &message, MSG_DONTWAIT | MSG_NOSIGNAL) < 0 ? errno : 0;
}

ssize_t packet_take(int socket, void *bytes, size_t size, int *fd)
{
	union rights rights = { .room = { 0 } };
	struct msghdr message = {
		.msg_iov = &(struct iovec){ bytes, size },
		.msg_iovlen = 1,
		.msg_control = &rights,
		/* Without the padding, in which a second descriptor would fit. */
		.msg_controllen = CMSG_LEN(sizeof(*fd)),
	};
	ssize_t length = recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);

	*fd = -1;
	if (length < 0)
		return -errno;
	if (rights.header.cmsg_len == CMSG_LEN(sizeof(*fd)) &&
	    rights.header.cmsg_level == SOL_SOCKET && rights.header.cmsg_type == SCM_RIGHTS)
		memcpy(fd, CMSG_DATA(&rights.header), sizeof(*fd));
	if (message.msg_flags & (MSG_TRUNC | MSG_CTRUNC))
		length = message.msg_flags & MSG_TRUNC ? -EMSGSIZE : -EMFILE;
	if (length <= 0 && *fd >= 0) {
		close(*fd);
		*fd = -1;
	}
	return length;
}
