/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_COMPAT_H
#define _PAXOS_COMPAT_H

/*
 * Every difference between the kernels for which this is built. Where possible,
 * older kernels get what the newest one has, under the same name.
 */

#include <linux/hrtimer.h>
#include <linux/netlink.h>
#include <linux/timer.h>
#include <linux/version.h>
#include <linux/workqueue.h>
#include <net/genetlink.h>
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 12, 0)
#include <asm/unaligned.h>
#else
#include <linux/unaligned.h>
#endif

#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 2, 0)

#define paxos_genl_ops const struct genl_ops

/*
 * On these kernels the message of an extack is a pointer to a string that must
 * outlive the request. So take one of a few buffers in turn. If four other
 * refusals follow before the message is copied, the user reads the message of
 * another one. That message has the same length, because each buffer is used
 * for one length only: netlink_ack() measures the message, makes room for it,
 * and then relies on that length.
 */
#define PAXOS_SENTENCES
__printf(1, 2) const char *paxos_sentence(const char *format, ...);

#define PAXOS_REFUSE_FMT(extack, format, ...) do {			\
	struct netlink_ext_ack *__extack = (extack);			\
									\
	if (__extack)							\
		__extack->_msg = paxos_sentence(format, ##__VA_ARGS__);	\
} while (0)

#else

#define paxos_genl_ops const struct genl_split_ops

#define PAXOS_REFUSE_FMT(extack, format, ...)				\
	NL_SET_ERR_MSG_FMT(extack, format, ##__VA_ARGS__)

#endif

static inline struct nlattr **paxos_dump_attrs(struct netlink_callback *cb)
{
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 6, 0)
	return genl_dumpit_info(cb)->attrs;
#else
	return genl_info_dump(cb)->attrs;
#endif
}

#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 2, 0)
#define timer_delete_sync(timer)	del_timer_sync(timer)
#endif

#ifndef timer_container_of
#define timer_container_of(var, timer, field)	from_timer(var, timer, field)
#endif

#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 13, 0)
static inline void
hrtimer_setup(struct hrtimer *timer,
	      enum hrtimer_restart (*function)(struct hrtimer *timer),
	      clockid_t clock, enum hrtimer_mode mode)
{
	hrtimer_init(timer, clock, mode);
	timer->function = function;
}
#endif

#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 18, 0)
#define WQ_PERCPU	0	/* the default */
#define system_dfl_wq	system_unbound_wq
#endif

/* <net/udp_tunnel.h> is slow to compile: a file that needs it includes it first. */
#ifdef __NET_UDP_TUNNEL_H

/* Older kernels do not take the last argument, which is 0 here. */
#if LINUX_VERSION_CODE < KERNEL_VERSION(6, 17, 0)
#define udp_tunnel_xmit_skb(rt, sk, skb, src, dst, tos, ttl, df, src_port,	\
			    dst_port, xnet, nocheck, flags)		\
	((void)(flags),								\
	 udp_tunnel_xmit_skb(rt, sk, skb, src, dst, tos, ttl, df, src_port,	\
			     dst_port, xnet, nocheck))
#define udp_tunnel6_xmit_skb(dst, sk, skb, dev, saddr, daddr, prio, ttl,	\
			     label, src_port, dst_port, nocheck, flags)	\
	((void)(flags),								\
	 udp_tunnel6_xmit_skb(dst, sk, skb, dev, saddr, daddr, prio, ttl,	\
			      label, src_port, dst_port, nocheck))
#endif

/*
 * Older kernels take a struct socket. The type is asked for, not the version,
 * because this change went into stable kernels, too.
 */
static inline void *paxos_tunnel_end(struct sock *sk)
{
	typedef void setup(struct net *netns, struct sock *sk,
			   struct udp_tunnel_sock_cfg *config);

	return __same_type(setup_udp_tunnel_sock, setup) ? (void *)sk :
							   sk->sk_socket;
}

#define setup_udp_tunnel_sock(netns, sk, config)			\
	setup_udp_tunnel_sock(netns, paxos_tunnel_end(sk), config)

/* Where this header exists, IPv6 may be a module, which paxos.ko must not need. */
#ifdef _IPV6_STUBS_H
#define ip6_dst_lookup_flow(net, sk, flow, final)			\
	ipv6_stub->ipv6_dst_lookup_flow(net, sk, flow, final)
#endif

#endif /* __NET_UDP_TUNNEL_H */

#endif
