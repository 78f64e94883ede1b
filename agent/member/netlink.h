/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MEMBER_NETLINK_H
#define _PAXOS_MEMBER_NETLINK_H

/* Requests and answers over a generic netlink socket to the family "paxos". */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <libmnl/libmnl.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>
#include "base/address.h"

#define NETLINK_ANSWER_MAX	(512 << 10)	/* PULL's is the largest */
#define NETLINK_REQUEST_MAX	(128 << 10)

/**
 * struct netlink - one socket, for one thread
 * @socket: libmnl's
 * @family: number of the family
 * @events: number of its multicast group of that name
 * @seq: of the last request
 * @request: the one being built; NETLINK_REQUEST_MAX bytes
 * @answer: NETLINK_ANSWER_MAX bytes
 * @error: why the last call failed, in the kernel's words if it gave any
 */
struct netlink {
	struct mnl_socket *socket;
	uint16_t family;
	uint32_t events;
	uint32_t seq;
	void *request;
	void *answer;
	char error[400];
};

/* Takes one message of an answer; @attrs: its top level by type, or NULL. */
typedef int (*netlink_visit)(void *context, const struct nlmsghdr *message,
			     const struct nlattr *const attrs[]);

/* Results are 0 or a negative errno, with netlink->error set. */
int netlink_open(struct netlink *netlink);
/* Later requests go to the family @name. */
int netlink_find_family(struct netlink *netlink, const char *name);
/* From now on, any event of any group makes the socket readable, until it is drained. */
int netlink_listen(struct netlink *netlink);
void netlink_drain(struct netlink *netlink);
void netlink_close(struct netlink *netlink);
int netlink_fd(const struct netlink *netlink);
uint32_t netlink_port(const struct netlink *netlink);

/* Begin a request of @cmd; attributes follow with mnl_attr_put_*(). */
struct nlmsghdr *netlink_begin(struct netlink *netlink, uint8_t cmd,
			       uint32_t group);
/* The same about all groups of this network namespace. */
struct nlmsghdr *netlink_begin_all(struct netlink *netlink, uint8_t cmd);
/* Send the request and take the whole answer. */
int netlink_ask(struct netlink *netlink, netlink_visit visit, void *context);
/*
 * Send the request and do not wait: netlink_receive() takes the answer later.
 * It returns -EAGAIN if there was only a stale message, and -ENOBUFS if a
 * message was lost.
 */
int netlink_send(struct netlink *netlink);
int netlink_receive(struct netlink *netlink, netlink_visit visit,
		    void *context);

/* @attr if it lies before @end, whole; else NULL. */
static inline const struct nlattr *netlink_attr_at(const void *attr, const void *end)
{
	const struct nlattr *header = attr;
	const ptrdiff_t left = (const char *)end - (const char *)attr;

	return left >= NLA_HDRLEN && header->nla_len >= NLA_HDRLEN &&
	       header->nla_len <= left ? header : NULL;
}

static inline uint16_t netlink_type(const struct nlattr *attr)
{
	return attr->nla_type & NLA_TYPE_MASK;
}

/*
 * The attributes from byte @first to byte @size of @whole. libmnl's loops call the
 * library five times for each, and a status has a hundred.
 */
#define netlink_for_each_in(attr, whole, first, size)				\
	for (const char *_at = (const char *)(whole) + (first),			\
			*_end = (const char *)(whole) + (size);			\
	     ((attr) = netlink_attr_at(_at, _end)); _at += NLA_ALIGN((attr)->nla_len))
#define netlink_for_each(attr, message) \
	netlink_for_each_in(attr, message, NLMSG_LENGTH(GENL_HDRLEN), (message)->nlmsg_len)

/* Sort the attributes of @nest by type; unknown ones are left out. */
void netlink_parse_nested(const struct nlattr *nest,
			  const struct nlattr *attrs[], unsigned int max);

/* 0 if the attribute is absent or too short. */
uint64_t netlink_u64(const struct nlattr *attr);
uint32_t netlink_u32(const struct nlattr *attr);
uint8_t netlink_u8(const struct nlattr *attr);

/* Of a PAXOS_A_MEMBER; its family is AF_UNSPEC if it has none. */
void netlink_address(union address *address, const struct nlattr *attr[]);

#endif
