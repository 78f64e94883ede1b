/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_NARROWED_H
#define _PAXOS_NARROWED_H

#include <linux/netlink.h>
#include <net/sock.h>

/*
 * paxos_kv.ko keeps its state of a socket in sk_user_data, which netlink does not use.
 * This bit there says that the socket is narrowed. It stays when the modules are unloaded.
 * genl_sk_priv_get() will not do: it came with Linux 6.8, and its state is freed with the
 * family, so reloading the module would give a narrowed socket its opener's rights back.
 */
#define PAXOS_NARROWED	1UL

/* Did @request come from a narrowed socket? */
static inline bool paxos_narrowed(const struct sk_buff *request)
{
	return (unsigned long)READ_ONCE(NETLINK_CB(request).sk->sk_user_data) & PAXOS_NARROWED;
}

/*
 * Is @sk, which is narrowed, lent? It then has its opener's grants instead of rules. Netlink
 * does not use this flag, no user can set it, and it, too, stays when the modules are unloaded.
 */
#define PAXOS_SOCK_LENT	SOCK_DONE

static inline bool paxos_lent(const struct sock *sk)
{
	return sock_flag(sk, PAXOS_SOCK_LENT);
}

/* For a command that needs CAP_NET_ADMIN. 0 or -EPERM. */
static inline int paxos_refuse_narrowed(const struct sk_buff *request,
					struct netlink_ext_ack *extack)
{
	if (likely(!paxos_narrowed(request)))
		return 0;
	NL_SET_ERR_MSG(extack, "this socket is narrowed, and may not do that");
	return -EPERM;
}

#endif
