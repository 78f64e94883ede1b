/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_ADDRESS_H
#define _KERNEL_ADDRESS_H

/* What paxos_address.ko needs: threads, netfilter, ARP, and the addresses of the interface. */

#include <net/if_arp.h>
#include <signal.h>
#include "loadable.h"

#define CONFIG_NETFILTER_FAMILY_ARP	1
#define ETH_ALEN			6

#define __used				__attribute__((used))
#define atomic_xchg(a, n)		xchg(&(a)->counter, n)
#define list_add_rcu			list_add
#define list_del_rcu			__list_del_entry
#define list_for_each_entry_rcu(at, head, member, ...) list_for_each_entry(at, head, member)
#define synchronize_net			synchronize_rcu
#define synchronize_rcu_expedited()	msleep(0)
#define schedule_work(work)		queue_work(system_dfl_wq, work)
#define wake_up				waiters_wake
#define wait_event_idle_timeout(queue, condition, timeout) \
	wait_until(&(queue), condition, timeout, false)
#define wait_for_completion_timeout(completion, timeout) completion_wait(completion, timeout, false)
#define schedule_timeout_interruptible	schedule_timeout_killable

/* kthread.c. A thread is freed by put_task_struct(), after kthread_stop(). */
struct task_struct *kthread_create(int (*run)(void *context), void *context, const char *name);
void wake_up_process(struct task_struct *task);
void send_sig(int signal, struct task_struct *task, int privileged);
void kthread_stop(struct task_struct *task);

#define allow_kernel_signal(signal)	((void)0)
#define get_task_struct(task)		(task)
#define put_task_struct			kfree

/* netfilter.c */
enum { NF_DROP, NF_ACCEPT };
enum { NFPROTO_IPV4, NFPROTO_ARP, NFPROTO_IPV6 };
enum { NF_INET_PRE_ROUTING, NF_INET_POST_ROUTING, NF_ARP_OUT };

union nf_inet_addr {
	__be32 ip;
	struct in_addr in;
	struct in6_addr in6;
};

struct nf_hook_state;
typedef unsigned int nf_hookfn(void *priv, struct sk_buff *skb, const struct nf_hook_state *state);

struct nf_hook_ops {
	nf_hookfn *hook;
	void *priv;
	u8 pf;
	int hooknum, priority;
};

int nf_register_net_hooks(struct net *net, const struct nf_hook_ops *ops, unsigned int n);
void nf_unregister_net_hooks(struct net *net, const struct nf_hook_ops *ops, unsigned int n);

#define arp_hdr(skb)			((struct arphdr *)(skb)->network_header)
#define skb_network_offset(skb)		((int)((skb)->network_header - (skb)->data))
#define arp_send(type, protocol, target, dev, sender, ...) \
	frame_send(&(struct frame){ (type) == ARPOP_REQUEST ? FRAME_ARP_REQUEST : FRAME_ARP_REPLY, \
				    sender, target })

/* No connection is tracked. */
enum ip_conntrack_info { IP_CT_NEW };

struct nf_conn {
	struct {
		struct { struct { union nf_inet_addr u3; } src; } tuple;
	} tuplehash[1];
};

#define nf_ct_get(skb, info)		(*(info) = IP_CT_NEW, NULL)
#define CTINFO2DIR(info)		(info)
#define nf_inet_addr_cmp		ipv6_addr_equal

/* interface.c */
enum { NETDEV_UP = 1, NETDEV_DOWN, NETDEV_CHANGE, NETDEV_CHANGEADDR, NETDEV_NOTIFY_PEERS };

extern struct mutex rtnl_mutex;

void register_inetaddr_notifier(struct notifier_block *block);
bool interface_has(__be32 address);
bool interface_had(__be32 address);
/* Like snprintf(), with one %pI4. */
void address_snprintf(char *text, size_t size, const char *format, ...);

#define rtnl_lock()				mutex_lock(&rtnl_mutex)
#define rtnl_unlock()				mutex_unlock(&rtnl_mutex)
#define ASSERT_RTNL()				lockdep_assert_held(&rtnl_mutex)
#define unregister_inetaddr_notifier(block)	((void)(block))
#define snprintf				address_snprintf

/* The link and the MAC never change. */
#define register_netdevice_notifier(block)	((void)(block), 0)
#define unregister_netdevice_notifier(block)	((void)(block))
#define netdev_notifier_info_to_dev(subject)	(subject)

/* IPv6 is configured out, but the module still names these. */
#define NDISC_NEIGHBOUR_ADVERTISEMENT		136
#define IN6ADDR_LINKLOCAL_ALLNODES_INIT		{}

struct inet6_dev {
	struct net_device *dev;
	struct list_head addr_list;
	struct { int forwarding; } cnf;
};

struct inet6_ifaddr {
	struct in6_addr addr;
	struct inet6_dev *idev;
	struct list_head if_list;
};

struct nd_msg {
	struct { u8 icmp6_type; } icmph;
	struct in6_addr target;
};

#define __in6_dev_get(dev)			NULL
#define ipv6_addr_any				IN6_IS_ADDR_UNSPECIFIED
#define ndisc_send_na(dev, to, ...)		((void)(to))
#define register_inet6addr_notifier(block)	((void)(block))
#define unregister_inet6addr_notifier(block)	((void)(block))

#endif
