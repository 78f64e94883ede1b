// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <linux/genetlink.h>
#include "base/wrong.h"
#include "lib/module_missing.h"
#include "member/netlink.h"

#define SOCKET_BUFFER (4 << 20)

#define fault(netlink, code, ...) \
	({ int code_ = (code); wrong((netlink)->error, sizeof((netlink)->error), __VA_ARGS__); code_; })

int netlink_fd(const struct netlink *netlink)
{
	return mnl_socket_get_fd(netlink->socket);
}

uint32_t netlink_port(const struct netlink *netlink)
{
	return mnl_socket_get_portid(netlink->socket);
}

uint64_t netlink_u64(const struct nlattr *attr)
{
	return attr && attr->nla_len >= NLA_HDRLEN + sizeof(uint64_t) ?
		       mnl_attr_get_u64(attr) : 0;
}

uint32_t netlink_u32(const struct nlattr *attr)
{
	return attr && attr->nla_len >= NLA_HDRLEN + sizeof(uint32_t) ?
		       mnl_attr_get_u32(attr) : 0;
}

uint8_t netlink_u8(const struct nlattr *attr)
{
	return attr && attr->nla_len >= NLA_HDRLEN + sizeof(uint8_t) ?
		       mnl_attr_get_u8(attr) : 0;
}

void netlink_parse_nested(const struct nlattr *nest,
			  const struct nlattr *attrs[], unsigned int max)
{
	const struct nlattr *attr;

	memset(attrs, 0, (max + 1) * sizeof(*attrs));
	netlink_for_each_in(attr, nest, NLA_HDRLEN, nest->nla_len)
		if (netlink_type(attr) <= max)
			attrs[netlink_type(attr)] = attr;
}

void netlink_address(union address *address, const struct nlattr *attr[])
{
	const struct nlattr *bytes = attr[PAXOS_A_MEMBER_ADDRESS];
	const struct nlattr *port = attr[PAXOS_A_MEMBER_PORT];

	memset(address, 0, sizeof(*address));
	if (!bytes || !port || mnl_attr_get_payload_len(port) < 2)
		return;
	if (mnl_attr_get_payload_len(bytes) == 4) {
		address->in.sin_family = AF_INET;
		address->in.sin_port = mnl_attr_get_u16(port);
		memcpy(&address->in.sin_addr, mnl_attr_get_payload(bytes), 4);
	} else if (mnl_attr_get_payload_len(bytes) == 16) {
		address->in6.sin6_family = AF_INET6;
		address->in6.sin6_port = mnl_attr_get_u16(port);
		memcpy(&address->in6.sin6_addr, mnl_attr_get_payload(bytes),
		       16);
		address->in6.sin6_scope_id =
			netlink_u32(attr[PAXOS_A_MEMBER_SCOPE]);
	}
}

/* An acknowledgement, or an error with the kernel's explanation. */
static int refusal(struct netlink *netlink, const struct nlmsghdr *message)
{
	const struct nlmsgerr *error = mnl_nlmsg_get_payload(message);
	const struct nlattr *attr;
	size_t offset = sizeof(*error);

	if (mnl_nlmsg_get_payload_len(message) < sizeof(*error))
		return fault(netlink, -EPROTO, "the kernel's answer is too short");
	if (!error->error)
		return 0;
	snprintf(netlink->error, sizeof(netlink->error), "%s",
		 strerror(-error->error));
	if (!(message->nlmsg_flags & NLM_F_ACK_TLVS))
		return error->error;
	if (!(message->nlmsg_flags & NLM_F_CAPPED))
		offset += MNL_ALIGN(mnl_nlmsg_get_payload_len(&error->msg));
	mnl_attr_for_each(attr, message, offset)
		if (mnl_attr_get_type(attr) == NLMSGERR_ATTR_MSG)
			snprintf(netlink->error, sizeof(netlink->error),
				 "%.*s", mnl_attr_get_payload_len(attr),
				 mnl_attr_get_str(attr));
	return error->error;
}

int netlink_send(struct netlink *netlink)
{
	const struct nlmsghdr *message = netlink->request;

	if (mnl_socket_sendto(netlink->socket, message,
			      message->nlmsg_len) >= 0)
		return 0;
	return fault(netlink, -errno, "cannot ask the kernel: %s", strerror(errno));
}

/* The end of a dump: 0 if it is complete, or why it is not. */
static int ending(struct netlink *netlink, const struct nlmsghdr *message)
{
	int error = 0;

	if (mnl_nlmsg_get_payload_len(message) >= sizeof(error))
		memcpy(&error, mnl_nlmsg_get_payload(message), sizeof(error));
	return error < 0 ? fault(netlink, error, "%s", strerror(-error)) : 0;
}

/* Returns 1 if there is more to come. */
static int take_message(struct netlink *netlink, const struct nlmsghdr *message,
			netlink_visit visit, void *context)
{
	const struct nlattr *attrs[PAXOS_A_MAX + 1] = { NULL };
	const struct nlattr *attr;
	int result;

	if (message->nlmsg_seq != netlink->seq)
		return 1;
	if (message->nlmsg_type == NLMSG_ERROR)
		return refusal(netlink, message);
	if (message->nlmsg_type == NLMSG_DONE)
		return ending(netlink, message);
	if (message->nlmsg_type < NLMSG_MIN_TYPE)
		return 1;
	netlink_for_each(attr, message)
		if (netlink_type(attr) <= PAXOS_A_MAX)
			attrs[netlink_type(attr)] = attr;
	result = visit ? visit(context, message, attrs) : 0;
	return result ?: 1;
}

/* Returns 1 if there is more to come. */
static int take(struct netlink *netlink, netlink_visit visit, void *context)
{
	const struct nlmsghdr *message = netlink->answer;
	ssize_t n = mnl_socket_recvfrom(netlink->socket, netlink->answer,
					NETLINK_ANSWER_MAX);
	int length = n, result = 1;

	if (n < 0 && errno == EINTR)
		return 1;
	if (n < 0)
		return fault(netlink, -errno, "no answer from the kernel: %s", strerror(errno));
	for (; mnl_nlmsg_ok(message, length) && result == 1;
	     message = mnl_nlmsg_next(message, &length))
		result = take_message(netlink, message, visit, context);
	return result;
}

int netlink_ask(struct netlink *netlink, netlink_visit visit, void *context)
{
	struct nlmsghdr *message = netlink->request;
	int result;

	message->nlmsg_flags |= NLM_F_ACK;
	result = netlink_send(netlink);
	if (result)
		return result;
	do
		result = take(netlink, visit, context);
	while (result == 1);
	return result;
}

struct heard {
	netlink_visit visit;
	void *context;
	bool any;
};

static int hear(void *context, const struct nlmsghdr *message,
		const struct nlattr *const attrs[])
{
	struct heard *heard = context;

	heard->any = true;
	return heard->visit(heard->context, message, attrs);
}

int netlink_receive(struct netlink *netlink, netlink_visit visit, void *context)
{
	struct heard heard = { .visit = visit, .context = context };
	int result = take(netlink, hear, &heard);

	if (result == 1)
		return heard.any ? 0 : -EAGAIN;
	return result;
}

static struct nlmsghdr *begin(struct netlink *netlink, uint16_t family,
			      uint8_t cmd, uint8_t version)
{
	struct nlmsghdr *message = mnl_nlmsg_put_header(netlink->request);
	struct genlmsghdr *header;

	message->nlmsg_type = family;
	message->nlmsg_flags = NLM_F_REQUEST;
	message->nlmsg_seq = ++netlink->seq;
	header = mnl_nlmsg_put_extra_header(message, sizeof(*header));
	header->cmd = cmd;
	header->version = version;
	return message;
}

struct nlmsghdr *netlink_begin(struct netlink *netlink, uint8_t cmd,
			       uint32_t group)
{
	struct nlmsghdr *message = begin(netlink, netlink->family, cmd,
					 PAXOS_GENL_VERSION);

	mnl_attr_put_u32(message, PAXOS_A_GROUP, group);
	return message;
}

struct nlmsghdr *netlink_begin_all(struct netlink *netlink, uint8_t cmd)
{
	struct nlmsghdr *message = begin(netlink, netlink->family, cmd,
					 PAXOS_GENL_VERSION);

	message->nlmsg_flags |= NLM_F_DUMP;
	return message;
}

static void take_events(struct netlink *netlink, const struct nlattr *groups)
{
	const struct nlattr *group, *attrs[CTRL_ATTR_MCAST_GRP_MAX + 1];

	netlink_for_each_in(group, groups, NLA_HDRLEN, groups->nla_len) {
		netlink_parse_nested(group, attrs, CTRL_ATTR_MCAST_GRP_MAX);
		if (attrs[CTRL_ATTR_MCAST_GRP_NAME] &&
		    !strcmp(mnl_attr_get_str(attrs[CTRL_ATTR_MCAST_GRP_NAME]), PAXOS_MCGRP_EVENTS))
			netlink->events = netlink_u32(attrs[CTRL_ATTR_MCAST_GRP_ID]);
	}
}

static int take_family(void *context, const struct nlmsghdr *message,
		       const struct nlattr *const attrs[])
{
	struct netlink *netlink = context;
	const struct nlattr *attr;

	(void)attrs;	/* numbered for another family */
	mnl_attr_for_each(attr, message, sizeof(struct genlmsghdr))
		if (mnl_attr_get_type(attr) == CTRL_ATTR_FAMILY_ID)
			netlink->family = mnl_attr_get_u16(attr);
		else if (mnl_attr_get_type(attr) == CTRL_ATTR_MCAST_GROUPS)
			take_events(netlink, attr);
	return 0;
}

int netlink_find_family(struct netlink *netlink, const char *name)
{
	struct nlmsghdr *message = begin(netlink, GENL_ID_CTRL,
					 CTRL_CMD_GETFAMILY, 1);
	int result;

	mnl_attr_put_strz(message, CTRL_ATTR_FAMILY_NAME, name);
	result = netlink_ask(netlink, take_family, netlink);
	if (result == -ENOENT)
		module_missing_here(name, netlink->error,
				    sizeof(netlink->error));
	if (!result && !netlink->family)
		return fault(netlink, -EPROTO,
			     "the kernel did not return the id of the netlink family %s",
			     name);
	return result;
}

int netlink_listen(struct netlink *netlink)
{
	if (!mnl_socket_setsockopt(netlink->socket, NETLINK_ADD_MEMBERSHIP, &netlink->events,
				   sizeof(netlink->events)))
		return 0;
	return fault(netlink, -errno, "cannot listen to the kernel's events: %s", strerror(errno));
}

void netlink_drain(struct netlink *netlink)
{
	while (recv(netlink_fd(netlink), netlink->answer, NETLINK_ANSWER_MAX, MSG_DONTWAIT) >= 0 ||
	       errno == ENOBUFS)
		;
}

static void set_buffers(int fd)
{
	const int size = SOCKET_BUFFER;

	/* Exceeding the limit needs a privilege; else the limit will do. */
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size)))
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &size, sizeof(size));
	if (setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size)))
		setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
}

int netlink_open(struct netlink *netlink)
{
	int one = 1;

	memset(netlink, 0, sizeof(*netlink));
	netlink->request = malloc(NETLINK_REQUEST_MAX);
	netlink->answer = malloc(NETLINK_ANSWER_MAX);
	if (!netlink->request || !netlink->answer)
		return fault(netlink, -ENOMEM, "out of memory");
	netlink->socket = mnl_socket_open2(NETLINK_GENERIC, SOCK_CLOEXEC);
	if (!netlink->socket ||
	    mnl_socket_bind(netlink->socket, 0, MNL_SOCKET_AUTOPID))
		return fault(netlink, -errno, "cannot open a netlink socket: %s", strerror(errno));
	/* Old kernels have neither option, and explain less. */
	mnl_socket_setsockopt(netlink->socket, NETLINK_EXT_ACK, &one,
			      sizeof(one));
	mnl_socket_setsockopt(netlink->socket, NETLINK_CAP_ACK, &one,
			      sizeof(one));
	set_buffers(netlink_fd(netlink));
	return netlink_find_family(netlink, PAXOS_GENL_NAME);
}

void netlink_close(struct netlink *netlink)
{
	if (netlink->socket)
		mnl_socket_close(netlink->socket);
	free(netlink->request);
	free(netlink->answer);
	memset(netlink, 0, sizeof(*netlink));
}
