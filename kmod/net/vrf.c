// SPDX-License-Identifier: GPL-2.0
#include <linux/inetdevice.h>
#include <net/addrconf.h>
#include <net/route.h>
#include "group.h"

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

/* Does a socket in @vrf suit @place? Unlike a search, this takes constant time. */
bool paxos_vrf_fits(struct net *net, int vrf, const struct paxos_endpoint *place)
{
	return paxos_vrf_has(net, vrf, place) &&
	       (!vrf || place->scope || !paxos_vrf_has(net, 0, place));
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

/* Bind @socket anew if its address has moved to another VRF. Returns whether it has. */
bool paxos_vrf_follow(struct socket *socket, const struct paxos_endpoint *place)
{
	const int vrf = paxos_vrf_find(sock_net(socket->sk), place);

	return vrf >= 0 && vrf != paxos_vrf_of(socket->sk) &&
	       !sock_bindtoindex(socket->sk, vrf, true);
}

int paxos_vrf_of(const struct sock *sk)
{
	return sk ? READ_ONCE(sk->sk_bound_dev_if) : 0;
}
