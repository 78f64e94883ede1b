/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_COMPAT_H
#define _PAXOS_COMPAT_H

/*
 * Every difference between the kernels for which this is built. Where possible,
 * older kernels get what the newest one has, under the same name.
 */

#include <crypto/chacha.h>
#include <linux/hrtimer.h>
#include <linux/netlink.h>
#include <linux/sched/mm.h>
#include <linux/timer.h>
#include <linux/workqueue.h>
#include <net/genetlink.h>
#include "probed.h"	/* from compat/probes.c */
#ifdef PAXOS_HAS_UNALIGNED_H
#include <linux/unaligned.h>
#else
#include <asm/unaligned.h>
#endif

#ifndef PAXOS_HAS_MCAST_FLAGS
#error "This kernel cannot keep users from listening to the log. Install its latest update."
#endif

/* Older kernels use the flag of commands, which has another value. */
#ifndef GENL_MCAST_CAP_NET_ADMIN
#define GENL_MCAST_CAP_NET_ADMIN	GENL_UNS_ADMIN_PERM
#endif

#ifndef GENL_REQ_ATTR_CHECK
#define GENL_REQ_ATTR_CHECK(info, attr)	(!(info)->attrs[attr])
#endif

#ifndef NL_REQ_ATTR_CHECK
#define NL_REQ_ATTR_CHECK(extack, nest, attrs, attr)	\
	((void)(extack), (void)(nest), !(attrs)[attr])
#endif

#ifdef PAXOS_HAS_SPLIT_OPS
#define paxos_genl_ops const struct genl_split_ops
#else
#define paxos_genl_ops const struct genl_ops
#endif

#ifndef NL_SET_ERR_MSG_FMT

/* Before Linux 6.2 an extack has no room for its message: see sentence.c. */
#define PAXOS_SENTENCES
#define PAXOS_REFUSE_FMT	paxos_sentence_set
__printf(2, 3) void paxos_sentence_set(struct netlink_ext_ack *extack, const char *format, ...);
void paxos_sentence_give(const struct netlink_ext_ack *extack, struct task_struct *owner);
void paxos_sentences_exit(void);

#else

#define PAXOS_REFUSE_FMT(extack, format, ...)				\
	NL_SET_ERR_MSG_FMT(extack, format, ##__VA_ARGS__)
#define paxos_sentence_give(extack, owner)	((void)(extack), (void)(owner))
#define paxos_sentences_exit()			((void)0)

#endif

static inline struct nlattr **paxos_dump_attrs(struct netlink_callback *cb)
{
#ifndef PAXOS_HAS_INFO_DUMP
	return genl_dumpit_info(cb)->attrs;
#else
	return genl_info_dump(cb)->attrs;
#endif
}

#ifndef PAXOS_HAS_NLA_STRSCPY
#define nla_strscpy(to, attr, size)	((void)nla_strlcpy(to, attr, size))
#endif

#ifndef PAXOS_HAS_NAPI_BUILD_SKB
#define napi_build_skb(bytes, size)	build_skb(bytes, size)
#endif

#ifndef PAXOS_HAS_KMALLOC_SIZE_ROUNDUP
#define kmalloc_size_roundup(size)	roundup_pow_of_two(size)
#endif

/* Here a group in a user namespace cannot be charged to its creator's cgroup. */
#if defined(CONFIG_MEMCG) && !defined(PAXOS_HAS_ACTIVE_MEMCG)
#define set_active_memcg	paxos_no_active_memcg
static inline struct mem_cgroup *paxos_no_active_memcg(struct mem_cgroup *memcg)
{
	return NULL;
}
#endif

#ifndef lockdep_assert_not_held
#define lockdep_assert_not_held(lock)	((void)(lock))
#endif

#ifndef PAXOS_HAS_TIMER_DELETE_SYNC
#define timer_delete_sync(timer)	del_timer_sync(timer)
#endif

#ifndef timer_container_of
#define timer_container_of(var, timer, field)	from_timer(var, timer, field)
#endif

#ifndef PAXOS_HAS_HRTIMER_SETUP
static inline void
hrtimer_setup(struct hrtimer *timer,
	      enum hrtimer_restart (*function)(struct hrtimer *timer),
	      clockid_t clock, enum hrtimer_mode mode)
{
	hrtimer_init(timer, clock, mode);
	timer->function = function;
}
#endif

#ifndef PAXOS_HAS_WQ_PERCPU
#define WQ_PERCPU	0	/* the default */
#endif

#ifndef PAXOS_HAS_SYSTEM_DFL_WQ
#define system_dfl_wq	system_unbound_wq
#endif

/* The library has no prompt in the kernel's configuration; WireGuard selects it. */
#define PAXOS_CAN_ENCRYPT	IS_ENABLED(CONFIG_CRYPTO_LIB_CHACHA20POLY1305)

#ifndef PAXOS_HAS_CHACHA_STATE
struct chacha_state {
	u32 x[CHACHA_STATE_WORDS];
};

#define chacha_init(state, key, iv)		chacha_init((state)->x, key, iv)
#define chacha20_crypt(state, to, from, len)	chacha20_crypt((state)->x, to, from, len)
#define hchacha_block(state, out, rounds)	hchacha_block((state)->x, out, rounds)
#endif

#ifndef PAXOS_HAS_VMFORK_NOTIFIER
#define register_random_vmfork_notifier(block)		((void)(block), 0)
#define unregister_random_vmfork_notifier(block)	((void)(block))
#endif

/* <net/udp_tunnel.h> is slow to compile: a file that needs it includes it first. */
#ifdef __NET_UDP_TUNNEL_H

/* Older kernels do not take the last argument, which is 0 here. */
#ifndef PAXOS_HAS_TUNNEL_FLAGS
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
