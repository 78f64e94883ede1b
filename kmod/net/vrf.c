// SPDX-License-Identifier: GPL-2.0
#include <linux/inetdevice.h>
#include <net/addrconf.h>
#include <net/route.h>
#include "group/group.h"

/*
 * A socket is bound to the VRF that has its address, and its routes are looked up there.
 * A VRF is named by the index of its device; the default one is 0.
 */

bool paxos_vrf_has(struct net *net, int vrf, const struct paxos_endpoint *place)
{
	const struct net_device *dev = dev_get_by_index_rcu(net, vrf);

	if (vrf && !dev)
		return false;
	if (place->family == AF_INET)
		return inet_addr_type_dev_table(net, dev, place->address.v4) == RTN_LOCAL;
#if IS_ENABLED(CONFIG_IPV6)
	return ipv6_chk_addr(net, &place->address.v6, dev, 0);
#else
	return false;
#endif
}

/*
 * What a socket on @place must be bound to: the interface of a link-local address, or a VRF.
 * The default one comes first. Otherwise -EADDRNOTAVAIL, or -ENOTUNIQ.
 */
int paxos_vrf_find(struct net *net, const struct paxos_endpoint *place)
{
	const struct net_device *dev;
	int vrf = -EADDRNOTAVAIL;

	rcu_read_lock();
	if (paxos_vrf_has(net, place->scope, place))
		vrf = place->scope;
	else if (!place->scope)
		for_each_netdev_rcu(net, dev)
			if (netif_is_l3_master(dev) && paxos_vrf_has(net, dev->ifindex, place))
				vrf = vrf == -EADDRNOTAVAIL ? dev->ifindex : -ENOTUNIQ;
	rcu_read_unlock();
	return vrf;
}

/*
 * If the VRF of @socket has lost the address @place, bind it to the one in which the interface
 * @name is now; with "", to any that has the address. Returns whether it has moved.
 */
bool paxos_vrf_follow(struct socket *socket, const struct paxos_endpoint *place, const char *name)
{
	struct net *net = sock_net(socket->sk);
	const struct net_device *dev;
	bool moves;
	int vrf;

	rcu_read_lock();
	dev = dev_get_by_name_rcu(net, name);
	vrf = dev ? l3mdev_master_ifindex_rcu(dev) : *name ? -ENODEV : paxos_vrf_find(net, place);
	moves = !place->scope && vrf >= 0 && paxos_vrf_has(net, vrf, place) &&
		!paxos_vrf_has(net, paxos_vrf_of(socket->sk), place);
	rcu_read_unlock();
	return moves && !sock_bindtoindex(socket->sk, vrf, true);
}

int paxos_vrf_of(const struct sock *sk)
{
	return sk ? READ_ONCE(sk->sk_bound_dev_if) : 0;
}
