/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SYSTEM_OPTION_H
#define _SYSTEM_OPTION_H

#include <linux/netlink.h>

/* No real level: @value is the socket's port. This is the first message on a connection. */
#define LEVEL_PORT (-1)

/* How preload.c tells bridge.c of a setsockopt(). Its type is NLMSG_NOOP. */
struct option_message {
	struct nlmsghdr header;
	int level, name, value;
};

#endif
