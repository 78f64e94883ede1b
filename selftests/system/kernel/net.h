/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _KERNEL_NET_H
#define _KERNEL_NET_H

/* One namespace, whose only user is root, with one interface, IPv4 and UDP. */

#include <linux/capability.h>
#include <linux/filter.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/udp.h>
#include "fs.h"
#include "machine/network.h"
#include "skbuff.h"

struct user_namespace {};

struct cred {
	kuid_t euid;
	kgid_t egid;
	struct user_namespace *user_ns;
	struct group_info {
		int ngroups;
		kgid_t gid[1];
	} *group_info;
};

extern struct user_namespace init_user_ns;
extern const struct cred init_cred;

#define current_cred()			(&init_cred)
#define current_user_ns()		(&init_user_ns)
#define INVALID_UID			((kuid_t){ -1 })
#define INVALID_GID			((kgid_t){ -1 })
#define make_kuid(ns, id)		((void)(ns), (kuid_t){ id })
#define make_kgid(ns, id)		((void)(ns), (kgid_t){ id })
#define __kuid_val(id)			((id).val)
#define from_kuid_munged(ns, id)	((void)(ns), (id).val)
#define from_kgid_munged		from_kuid_munged
#define uid_valid(id)			((id).val != -1U)
#define gid_valid			uid_valid
#define uid_eq(a, b)			((a).val == (b).val)
#define gid_eq				uid_eq
#define gid_lt(a, b)			((a).val < (b).val)
#define gid_gt(a, b)			gid_lt(b, a)
#define ns_capable_noaudit(ns, what)	((void)(ns), true)
#define file_ns_capable(file, ns, what)	((void)(file), (void)(ns), true)

struct net {
	struct user_namespace *user_ns;
	void *generic[8];
};

struct pernet_operations {
	int (*init)(struct net *net);
	void (*pre_exit)(struct net *net);
	void (*exit)(struct net *net);
	unsigned int *id;
	size_t size;
};

extern struct net init_net;

int register_pernet_subsys(struct pernet_operations *operations);

#define register_pernet_device			register_pernet_subsys
#define unregister_pernet_subsys(operations)	((void)(operations))
#define unregister_pernet_device		unregister_pernet_subsys
#define net_generic(net, id)			((net)->generic[id])
#define for_each_net(net)			for (net = &init_net; net; net = NULL)
#define sock_net(sk)				((void)(sk), &init_net)
#define dev_net					sock_net

/* No filter can be made, so no socket can be narrowed, except in ../native. */
struct sock_fprog_kern {
	u16 len;
	struct sock_filter *filter;
};

struct sk_filter {
	refcount_t refcnt;
	struct sock_fprog_kern *prog;
};

int bpf_prog_create(struct sock_fprog_kern **to, struct sock_fprog_kern *program);

#define bpf_prog_size(length)		(length)

enum { SOCK_DEAD, SOCK_DONE, SOCK_FILTER_LOCKED };

struct socket {
	struct sock *sk;
	struct file *file;
	struct inode inode;
};

/* @endpoint is the machine's side of it. */
struct sock {
	struct socket_file endpoint;
	struct socket *sk_socket, socket;
	void *sk_user_data;
	struct sk_filter *sk_filter;
	atomic_t sk_rmem_alloc, sk_omem_alloc;
	unsigned long flags;
	gfp_t sk_allocation;
	kuid_t sk_uid;
	int sk_bound_dev_if;
	int (*encap_rcv)(struct sock *sk, struct sk_buff *skb);
};

#define sk_reuseport				endpoint.shared
#define SOCK_INODE(socket)			(&(socket)->inode)
#define sock_flag(sk, flag)			test_bit(flag, &(sk)->flags)
#define sock_set_flag(sk, flag)			__set_bit(flag, &(sk)->flags)
#define lock_sock(sk)				might_sleep()
#define release_sock(sk)			((void)0)
#define rcu_dereference_sk_user_data(sk)	rcu_dereference((sk)->sk_user_data)
#define rcu_assign_sk_user_data(sk, value)	rcu_assign_pointer((sk)->sk_user_data, value)
#define kernel_sock_shutdown(socket, how)	((void)0)
#define ip_sock_set_freebind(sk)		((void)0)
#define security_sk_classify_flow(sk, flow)	((void)0)

struct udp_port_cfg {
	u8 family;
	struct in_addr local_ip;
	__be16 local_udp_port;
	int bind_ifindex;
	bool use_udp_checksums;
};

struct udp_tunnel_sock_cfg {
	void *sk_user_data;
	u8 encap_type;
	int (*encap_rcv)(struct sock *sk, struct sk_buff *skb);
};

int sock_create_kern(struct net *net, int family, int type, int protocol, struct socket **socket);
int udp_sock_create(struct net *net, const struct udp_port_cfg *port, struct socket **socket);
void setup_udp_tunnel_sock(struct net *net, struct sock *sk, struct udp_tunnel_sock_cfg *tunnel);
int kernel_bind(struct socket *socket, const void *address, int size);
int kernel_connect(struct socket *socket, const void *address, int size, int flags);
void sock_release(struct socket *socket);

#define LL_MAX_HEADER	128
#define ETH_DATA_LEN	1500
#define RTN_UNICAST	1
#define RTN_LOCAL	2

struct net_device {
	char name[IFNAMSIZ];
	int ifindex;
	unsigned int flags, type;
	struct {
		struct list_head lower;
	} adj_list;
};

struct in_ifaddr {
	struct in_ifaddr *ifa_next;
	struct in_device *ifa_dev;
	__be32 ifa_local;
	u8 ifa_prefixlen;
	u32 ifa_flags;
};

/* The first address is the host's own. */
struct in_device {
	struct net_device *dev;
	struct in_ifaddr *ifa_list;
};

/* It is valid while no address changes, and is never freed. */
struct dst_entry {
	struct net_device *dev;
	bool obsolete;
};

struct rtable {
	struct dst_entry dst;
};

struct flowi4 {
	__be32 saddr, daddr;
	__be16 fl4_sport, fl4_dport;
	int flowi4_oif;
	u8 flowi4_proto;
};

extern struct net_device eth0;
extern struct in_device eth0_addresses;

struct rtable *ip_route_output_flow(struct net *net, struct flowi4 *flow, const struct sock *sk);
void address_changed(uint32_t address);
int ip_local_out(struct net *net, struct sock *sk, struct sk_buff *skb);
/* netfilter.c: see struct kernel. */
bool frame_send(const struct frame *frame);
void frame_receive(const struct frame *frame);

#define inet_addr_type_dev_table(net, dev, at)	(network_is_local(at) ? RTN_LOCAL : RTN_UNICAST)
#define dev_get_by_index_rcu(net, index)	((index) == eth0.ifindex ? &eth0 : NULL)
#define for_each_netdev_rcu(net, dev)		for (dev = &eth0; dev; dev = NULL)
#define netdev_next_lower_dev_rcu(dev, iter)	((void)(iter), NULL)
#define l3mdev_master_ifindex_rcu(dev)		0
#define netif_is_l3_master(dev)			false
#define sock_bindtoindex(sk, index, lock)	(-ENODEV)
#define __ip_dev_find(net, address, hold)	(network_is_local(address) ? &eth0 : NULL)
#define dev_get_by_name_rcu(net, name_)		(strcmp(name_, eth0.name) ? NULL : &eth0)
#define __in_dev_get_rcu(dev)			(&eth0_addresses)
#define in_dev_for_each_ifa_rcu(ifa, in_dev)	for (ifa = (in_dev)->ifa_list; ifa; ifa = ifa->ifa_next)
#define netif_running(dev)			true
#define ip_route_output_key(net, flow)		ip_route_output_flow(net, flow, NULL)
#define ip_rt_put(route)			((void)0)
#define dst_check(dst, cookie)			((dst)->obsolete ? NULL : (dst))
#define dst_hold_safe(dst)			true
#define dst_release(dst)			((void)(dst))
#define dst_mtu(dst)				NETWORK_MTU
#define ip4_dst_hoplimit(dst)			64
#define udp_set_csum(...)			((void)0)
#define IPCB(skb)				((u64 *)(skb)->cb)
#define ip_hdr(skb)				((struct iphdr *)(skb)->network_header)
#define ipv4_is_lbcast(address)			((address) == INADDR_BROADCAST)
#define ipv4_is_multicast(address)		IN_MULTICAST(ntohl(address))
#define ipv4_is_zeronet(address)		(!(address))

/* IPv6 is configured out, but the module still names these. */
#define IPV6_ADDR_ANY		0x0000
#define IPV6_ADDR_UNICAST	0x0001
#define IPV6_ADDR_MULTICAST	0x0002
#define IPV6_ADDR_LINKLOCAL	0x0020
#define IPV6_ADDR_MAPPED	0x1000

struct ipv6hdr {
	u8 start[6], nexthdr, hop_limit;
	struct in6_addr saddr, daddr;
};

#define ipv6_hdr(skb)		((struct ipv6hdr *)(skb)->network_header)
#define ipv6_addr_equal(a, b)	(!memcmp(a, b, sizeof(struct in6_addr)))
#define ipv6_addr_type(address)	IPV6_ADDR_UNICAST
#define inet6_iif(skb)		0
#define inet6_sdif(skb)		0

#endif
