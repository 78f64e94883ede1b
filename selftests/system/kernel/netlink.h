/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_NETLINK_H
#define _KERNEL_NETLINK_H

#include <linux/genetlink.h>
#include <linux/netlink.h>
#include "net.h"

/* attribute.c */
enum {
	NLA_UNSPEC, NLA_U8, NLA_U16, NLA_U32, NLA_U64, NLA_STRING, NLA_FLAG, NLA_NESTED,
	NLA_NUL_STRING, NLA_BINARY, NLA_REJECT,
};

struct netlink_range_validation {
	u64 min, max;
};

/* @min and @max bound a number, or the length of a binary, if it is @ranged. */
struct nla_policy {
	u8 type;
	bool ranged;
	u16 len;
	u64 min, max;
	const struct netlink_range_validation *range;
	const struct nla_policy *nested_policy;
};

#define NLA_POLICY_RANGE(kind, low, high)	{ .type = kind, .ranged = true, .min = low, .max = high }
#define NLA_POLICY_MIN(kind, low)		NLA_POLICY_RANGE(kind, low, U64_MAX)
#define NLA_POLICY_MAX(kind, high)		NLA_POLICY_RANGE(kind, 0, high)
#define NLA_POLICY_EXACT_LEN(length)		NLA_POLICY_RANGE(NLA_BINARY, length, length)
#define NLA_POLICY_FULL_RANGE(kind, bounds)	{ .type = kind, .range = bounds }
#define NLA_POLICY_NESTED(policy) \
	{ .type = NLA_NESTED, .nested_policy = policy, .len = ARRAY_SIZE(policy) - 1 }

struct netlink_ext_ack {
	const char *_msg;
	const struct nlattr *bad_attr;
	char _msg_buf[80];
};

static inline void extack_set(struct netlink_ext_ack *extack, const struct nlattr *attr,
			      const char *message)
{
	if (!extack)
		return;
	extack->_msg = message ?: extack->_msg;
	extack->bad_attr = attr ?: extack->bad_attr;
}

#define NL_SET_ERR_MSG_ATTR			extack_set
#define NL_SET_ERR_MSG(extack, message)		extack_set(extack, NULL, message)
#define NL_SET_BAD_ATTR(extack, attr)		extack_set(extack, attr, NULL)
#define GENL_SET_ERR_MSG(info, message)		NL_SET_ERR_MSG((info)->extack, message)
#define NL_SET_ERR_MSG_FMT(extack, ...) do {						\
	struct netlink_ext_ack *ack_ = (extack);					\
											\
	if (ack_) {									\
		scnprintf(ack_->_msg_buf, sizeof(ack_->_msg_buf), __VA_ARGS__);		\
		ack_->_msg = ack_->_msg_buf;						\
	}										\
} while (0)

int nla_parse(struct nlattr **table, int most, const struct nlattr *first, int length,
	      const struct nla_policy *policy, bool strict, struct netlink_ext_ack *extack);
int nla_parse_nested(struct nlattr **table, int most, const struct nlattr *nest,
		     const struct nla_policy *policy, struct netlink_ext_ack *extack);
struct nlattr *nla_find(const struct nlattr *first, int length, int type);
int nla_memcpy(void *to, const struct nlattr *attr, int size);
size_t nla_strlcpy(char *to, const struct nlattr *attr, size_t size);
struct nlattr *nla_reserve(struct sk_buff *skb, int type, int length);
int nla_put(struct sk_buff *skb, int type, int length, const void *bytes);
int nla_nest_end(struct sk_buff *skb, struct nlattr *nest);

static inline void *nla_data(const struct nlattr *attr)
{
	return (char *)attr + NLA_HDRLEN;
}

static inline int nla_len(const struct nlattr *attr)
{
	return attr->nla_len - NLA_HDRLEN;
}

static inline bool nla_ok(const struct nlattr *attr, int left)
{
	return left >= NLA_HDRLEN && attr->nla_len >= NLA_HDRLEN && attr->nla_len <= left;
}

static inline struct nlattr *nla_next(const struct nlattr *attr, int *left)
{
	*left -= NLA_ALIGN(attr->nla_len);
	return (void *)attr + NLA_ALIGN(attr->nla_len);
}

#define nla_type(attr)			((attr)->nla_type & NLA_TYPE_MASK)
#define nla_attr_size(length)		(NLA_HDRLEN + (int)(length))
#define nla_total_size(length)		NLA_ALIGN(nla_attr_size(length))
#define nla_total_size_64bit		nla_total_size
#define nla_align_64bit(skb, pad)	({ 0; })
#define nla_get(type, attr)		({ type value_; nla_memcpy(&value_, attr, sizeof(type)); value_; })
#define nla_get_u8(attr)		nla_get(u8, attr)
#define nla_get_be16(attr)		nla_get(__be16, attr)
#define nla_get_u32(attr)		nla_get(u32, attr)
#define nla_get_u64(attr)		nla_get(u64, attr)
#define nla_get_in_addr			nla_get_u32
#define nla_get_in6_addr(attr)		nla_get(struct in6_addr, attr)
#define nla_memcmp(attr, bytes, size)	(nla_len(attr) - (int)(size) ?: memcmp(nla_data(attr), bytes, size))
#define nla_put_u8(skb, type, value)	nla_put(skb, type, 1, &(u8){ value })
#define nla_put_be16(skb, type, value)	nla_put(skb, type, 2, &(__be16){ value })
#define nla_put_u32(skb, type, value)	nla_put(skb, type, 4, &(u32){ value })
#define nla_put_in_addr			nla_put_u32
#define nla_put_in6_addr(skb, type, at)	nla_put(skb, type, sizeof(struct in6_addr), at)
#define nla_put_string(skb, type, text)	nla_put(skb, type, strlen(text) + 1, text)
#define nla_put_u64_64bit(skb, type, value, pad) nla_put(skb, type, 8, &(u64){ value })
#define __nla_put(...)			((void)WARN_ON_ONCE(nla_put(__VA_ARGS__)))
#define nla_nest_start(skb, type)	nla_reserve(skb, (type) | NLA_F_NESTED, 0)
#define nla_nest_cancel			nlmsg_trim
#define nla_find_nested(nest, type)	nla_find(nla_data(nest), nla_len(nest), type)
#define nla_parse_nested_deprecated(table, most, nest, policy, extack) \
	nla_parse(table, most, nla_data(nest), nla_len(nest), policy, false, extack)
#define nla_for_each_attr(attr, first, length, left) \
	for (attr = (void *)(first), left = (length); nla_ok(attr, left); attr = nla_next(attr, &(left)))
#define nla_for_each_nested(attr, nest, left) nla_for_each_attr(attr, nla_data(nest), nla_len(nest), left)

struct nlmsghdr *nlmsg_put(struct sk_buff *skb, u32 portid, u32 seq, int type, int length, int flags);
void nlmsg_trim(struct sk_buff *skb, const void *mark);

static inline struct nlmsghdr *nlmsg_next(const struct nlmsghdr *header, int *left)
{
	*left -= NLMSG_ALIGN(header->nlmsg_len);
	return (void *)header + NLMSG_ALIGN(header->nlmsg_len);
}

#define NLMSG_GOODSIZE			SKB_WITH_OVERHEAD(PAGE_SIZE)
#define NLMSG_DEFAULT_SIZE		(NLMSG_GOODSIZE - NLMSG_HDRLEN)
#define nlmsg_ok(header, left)		NLMSG_OK(header, (int)(left))
#define nlmsg_data(header)		NLMSG_DATA(header)
#define nlmsg_len(header)		((int)(header)->nlmsg_len - NLMSG_HDRLEN)
#define nlmsg_hdr(skb)			((struct nlmsghdr *)(skb)->data)
#define nlmsg_total_size(length)	((int)NLMSG_SPACE(length))
#define nlmsg_new(length, gfp)		alloc_skb(nlmsg_total_size(length), gfp)
#define nlmsg_free			kfree_skb
#define nlmsg_end(skb, header)		((header)->nlmsg_len = skb_tail_pointer(skb) - (u8 *)(header))
#define nlmsg_attrdata(header, skip)	((struct nlattr *)((char *)nlmsg_data(header) + (skip)))
#define nlmsg_find_attr(header, skip, type) \
	nla_find(nlmsg_attrdata(header, skip), nlmsg_len(header) - (skip), type)
#define nlmsg_for_each_attr(attr, header, skip, left) \
	nla_for_each_attr(attr, nlmsg_attrdata(header, skip), nlmsg_len(header) - (skip), left)

/* netlink.c */
#define NETLINK_URELEASE 1

struct netlink_skb_parms {
	u32 portid;
	struct sock *sk;
};

struct netlink_notify {
	struct net *net;
	u32 portid;
	int protocol;
};

/* @info: of the command that began the dump. */
struct netlink_callback {
	struct sk_buff *skb;
	const struct nlmsghdr *nlh;
	int (*dump)(struct sk_buff *skb, struct netlink_callback *cb);
	int (*done)(struct netlink_callback *cb);
	struct netlink_ext_ack *extack;
	u32 min_dump_alloc, seq, prev_seq;
	struct genl_info *info;
	union {
		u8 ctx[48];
		long args[6];
	};
};

#define NETLINK_CB(skb)				(*(struct netlink_skb_parms *)(skb)->cb)
#define netlink_capable(skb, what)		((void)(skb), true)
#define netlink_net_capable			netlink_capable
#define netlink_ns_capable(skb, ns, what)	netlink_capable(skb, what)
#define netlink_unregister_notifier(block)	((void)(block))

struct socket_file *netlink_socket(int protocol);
int netlink_register_notifier(struct notifier_block *block);
int netlink_unicast(struct sk_buff *skb, u32 portid);
int netlink_broadcast(struct sk_buff *skb, unsigned int group);
bool netlink_has_listeners(unsigned int group);
int netlink_set_err(unsigned int group, int error);
/* Takes over cb->info, for free(). Returns -EINTR once it has begun. */
int netlink_dump_start(struct sk_buff *request, const struct netlink_callback *cb,
		       int (*start)(struct netlink_callback *cb));

/* generic.c */
struct genl_info {
	u32 snd_seq, snd_portid;
	const struct nlmsghdr *nlhdr;
	struct genlmsghdr *genlhdr;
	struct nlattr **attrs;
	void *user_ptr[2];
	struct netlink_ext_ack *extack;
};

struct genl_ops {
	int (*doit)(struct sk_buff *skb, struct genl_info *info);
	int (*start)(struct netlink_callback *cb);
	int (*dumpit)(struct sk_buff *skb, struct netlink_callback *cb);
	int (*done)(struct netlink_callback *cb);
	const struct nla_policy *policy;
	unsigned int maxattr;
	u8 cmd, internal_flags, flags;
};

struct genl_multicast_group {
	char name[GENL_NAMSIZ];
	u8 flags;
};

struct genl_family {
	char name[GENL_NAMSIZ];
	unsigned int version, maxattr, n_ops, n_mcgrps, id, mcgrp_offset;
	bool netnsok, parallel_ops;
	void *module;
	int (*pre_doit)(const struct genl_ops *ops, struct sk_buff *skb, struct genl_info *info);
	void (*post_doit)(const struct genl_ops *ops, struct sk_buff *skb, struct genl_info *info);
	const struct genl_ops *ops;
	const struct genl_multicast_group *mcgrps;
};

int genl_register_family(struct genl_family *family);
int genl_receive(struct sk_buff *skb, const struct nlmsghdr *header, struct netlink_ext_ack *extack);
void *genlmsg_put(struct sk_buff *skb, u32 portid, u32 seq, const struct genl_family *family,
		  int flags, u8 command);
void genl_dump_check_consistent(struct netlink_callback *cb, void *payload);
/* interface.c */
int rtnl_receive(struct sk_buff *skb, const struct nlmsghdr *header, struct netlink_ext_ack *extack);
/* boot.c */
void request_family(const char *name);

#define genl_unregister_family(family)		((void)(family))
#define genl_info_net(info)			sock_net(info)
#define genl_info_dump(cb)			((cb)->info)
#define genlmsg_total_size(length)		((int)NLMSG_ALIGN(GENL_HDRLEN + (length)))
#define genlmsg_new(length, gfp)		nlmsg_new(genlmsg_total_size(length), gfp)
#define genlmsg_nlhdr(payload)			((struct nlmsghdr *)((u8 *)(payload) - GENL_HDRLEN - NLMSG_HDRLEN))
#define genlmsg_end(skb, payload)		nlmsg_end(skb, genlmsg_nlhdr(payload))
#define genlmsg_cancel(skb, payload)		nlmsg_trim(skb, (payload) ? genlmsg_nlhdr(payload) : NULL)
#define genlmsg_unicast(net, skb, portid)	((void)(net), netlink_unicast(skb, portid))
#define genlmsg_reply(skb, info)		netlink_unicast(skb, (info)->snd_portid)
#define genlmsg_put_reply(skb, info, family, flags, command) \
	genlmsg_put(skb, (info)->snd_portid, (info)->snd_seq, family, flags, command)
#define genlmsg_multicast_netns(family, net, skb, portid, group, gfp) \
	netlink_broadcast(skb, (family)->mcgrp_offset + (group))
#define genl_has_listeners(family, net, group)	netlink_has_listeners((family)->mcgrp_offset + (group))
#define genl_set_err(family, net, portid, group, error) \
	netlink_set_err((family)->mcgrp_offset + (group), error)

#endif
