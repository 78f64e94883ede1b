// SPDX-License-Identifier: GPL-2.0
#include <linux/inetdevice.h>
#include <net/addrconf.h>
#include <net/route.h>
#include "group/group.h"

/*
 * This member's own address. If the host loses it, for example because DHCP gave
 * it another one, the member goes on from the address from which the host reaches
 * the others, with the same port. They find it there (roam.c). As soon as the
 * host has the first address again, the member returns to it.
 *
 * The administrator chose an interface along with the address, perhaps because
 * that network is private or encrypted. When it fails, the default route would
 * carry the values elsewhere. So unless roaming is "any", neither the address nor
 * the routes may leave it. It is known by name: a tunnel that is set up again has
 * another index.
 */
#define LOOK_US		1000000
#define PATIENCE_US	2000000		/* an address may only be renewed */

/* Has @dev the address of @place? In a mesh, several interfaces do. RCU. */
static bool home_is_on(const struct net_device *dev,
		       const struct paxos_endpoint *place)
{
	const struct in_device *in_dev = __in_dev_get_rcu(dev);
	const struct in_ifaddr *ifa;

#if IS_ENABLED(CONFIG_IPV6)
	if (place->family == AF_INET6)
		return ipv6_chk_addr(dev_net(dev), &place->address.v6, dev, 1);
#endif
	if (!in_dev)
		return false;
	in_dev_for_each_ifa_rcu(ifa, in_dev)
		if (ifa->ifa_local == place->address.v4)
			return true;
	return false;
}

/* @dev if it has the address of @place, or else one of its ports that does; or NULL. RCU. */
static struct net_device *home_below(struct net_device *dev, const struct paxos_endpoint *place)
{
	struct net_device *port = dev;
	struct list_head *iter;

	if (!dev)
		return NULL;
	for (iter = &dev->adj_list.lower; port && !home_is_on(port, place);)
		port = netdev_next_lower_dev_rcu(dev, &iter);
	return port;
}

/* An interface with the address of @place, or NULL. RCU. */
static struct net_device *home_device(struct net *net, int vrf,
				      const struct paxos_endpoint *place)
{
	if (vrf)
		return home_below(dev_get_by_index_rcu(net, vrf), place);
	if (place->family == AF_INET)
		return __ip_dev_find(net, place->address.v4, false);
#if IS_ENABLED(CONFIG_IPV6)
	return ipv6_dev_find(net, &place->address.v6, NULL);
#else
	return NULL;
#endif
}

/*
 * paxos_home_permits - may datagrams from @self to @to leave through @dev?
 *
 * Routes may be asymmetric, or the address on a loopback or dummy interface. So
 * other interfaces are allowed for a member that was never reached through the own
 * one, as long as that is up. But a tunnel may merely lack its routes so far: only
 * another tunnel of its type can stand in for it.
 */
bool paxos_home_permits(const struct paxos_group *group, int vrf,
			const struct paxos_endpoint *self,
			struct paxos_endpoint *to, const struct net_device *dev)
{
	const struct net_device *home;

	if (READ_ONCE(group->transport.roaming) == PAXOS_NL_ROAMING_ANY ||
	    dev->flags & IFF_LOOPBACK)
		return true;
	if (home_is_on(dev, self)) {
		WRITE_ONCE(to->confined, true);
		return true;
	}
	home = home_device(group->net, vrf, self);
	if (READ_ONCE(to->confined) || !home || !netif_running(home))
		return false;
	return !(home->flags & IFF_POINTOPOINT) || dev->type == home->type;
}

/* May the member go on from @self, instead of its first address? RCU. */
static bool home_may_roam(struct paxos_group *group,
			  const struct paxos_endpoint *self)
{
	const u8 roaming = READ_ONCE(group->transport.roaming);
	const struct net_device *dev;

	if (roaming != PAXOS_NL_ROAMING_INTERFACE)
		return roaming == PAXOS_NL_ROAMING_ANY;
	paxos_group_lock(group);
	dev = dev_get_by_name_rcu(group->net, group->transport.interfaces[PAXOS_WAY_FIRST]);
	paxos_group_unlock(group);
	return dev && home_is_on(dev, self);
}

/* Has the VRF of @sk the address @place? Then remember on which interface. RCU. */
static bool home_note(struct paxos_group *group, enum paxos_way way, const struct sock *sk,
		      const struct paxos_endpoint *place)
{
	const int vrf = paxos_vrf_of(sk);
	const struct net_device *dev;

	if (!paxos_vrf_has(group->net, vrf, place))
		return false;
	dev = home_device(group->net, vrf, place);
	if (dev && (vrf || !l3mdev_master_ifindex_rcu(dev)))
		strscpy(group->transport.interfaces[way], dev->name, IFNAMSIZ);
	return true;
}

/* From the timer: has this host still the address on which the member listens? */
void paxos_home_watch(struct paxos_group *group, u64 now)
{
	const struct paxos_endpoint *self, *second;
	const struct sock *sk;
	bool here, returns, strays;

	lockdep_assert_held(&group->lock);
	if (group->transport.home_due > now) {
		paxos_group_watch(group, group->transport.home_due);
		return;
	}
	rcu_read_lock();
	self = rcu_dereference(group->transport.endpoints[group->core.settings.self]);
	second = paxos_link_second(group, group->core.settings.self);
	sk = rcu_dereference(group->transport.sock);
	here = paxos_vrf_has(group->net, paxos_vrf_of(sk), self);
	returns = home_note(group, PAXOS_WAY_FIRST, sk, &group->transport.first) &&
		  !paxos_endpoint_same(self, &group->transport.first);
	strays = second && !home_note(group, PAXOS_WAY_SECOND,
				      rcu_dereference(paxos_links(group)->sock), second);
	rcu_read_unlock();
	if (here)
		group->transport.away = 0;
	else if (!group->transport.away)
		group->transport.away = now;
	if (returns || (here ? strays : group->transport.away + PATIENCE_US <= now))
		paxos_group_work(group, &group->transport.home);
	group->transport.home_due = now + LOOK_US;
	paxos_group_watch(group, group->transport.home_due);
}

/* Find the address from which this host reaches @to. */
static int home_route(struct paxos_group *group,
		      const struct paxos_endpoint *to,
		      struct paxos_endpoint *self)
{
	const int vrf = paxos_vrf_of(group->transport.socket->sk);

	if (to->family == AF_INET) {
		struct flowi4 flow = {
			.daddr = to->address.v4,
			.flowi4_oif = vrf,
			.flowi4_proto = IPPROTO_UDP,
		};
		struct rtable *rt = ip_route_output_key(group->net, &flow);

		if (IS_ERR(rt))
			return PTR_ERR(rt);
		ip_rt_put(rt);
		self->address.v4 = flow.saddr;
#if IS_ENABLED(CONFIG_IPV6)
	} else {
		struct flowi6 flow = {
			.daddr = to->address.v6,
			.flowi6_oif = to->scope ?: vrf,
			.flowi6_proto = IPPROTO_UDP,
		};
		struct dst_entry *dst =
			ip6_dst_lookup_flow(group->net, group->transport.socket->sk,
					    &flow, NULL);

		if (IS_ERR(dst))
			return PTR_ERR(dst);
		dst_release(dst);
		self->address.v6 = flow.saddr;
#endif
	}
	return paxos_vrf_has(group->net, vrf, self) && home_may_roam(group, self) ?
	       0 : -EADDRNOTAVAIL;
}

static bool home_is_here(const struct paxos_group *group, const struct paxos_endpoint *place)
{
	bool here;

	rcu_read_lock();
	here = paxos_vrf_has(group->net, paxos_vrf_of(group->transport.socket->sk), place);
	rcu_read_unlock();
	return here;
}

/* Where can this member listen now? */
static int home_find(struct paxos_group *group, const struct paxos_endpoint *was,
		     struct paxos_endpoint *self)
{
	const struct paxos_endpoint *other;
	unsigned int id;
	int err = -EADDRNOTAVAIL;
	bool alone = true;

	paxos_endpoint_move(self, &group->transport.first);
	if (home_is_here(group, self))
		return 0;
	if (home_is_here(group, was))
		return -EALREADY;
	rcu_read_lock();
	for (id = 1; id <= PAXOS_MEMBERS_MAX && err; id++) {
		other = rcu_dereference(group->transport.endpoints[id]);
		if (!other || id == group->core.settings.self)
			continue;
		alone = false;
		err = home_route(group, other, self);
	}
	/* A group's only member has no other address to go by. */
	if (alone)
		err = home_route(group, &group->transport.first, self);
	rcu_read_unlock();
	return err;
}

/* An interface may have been put into a VRF, or the VRF created again. */
static void home_follow_vrfs(struct paxos_group *group, const struct paxos_endpoint *self)
{
	const struct paxos_links *links = paxos_links(group);
	const u8 id = group->core.settings.self;
	char names[PAXOS_LINKS][IFNAMSIZ] = {};
	bool moved;

	paxos_group_lock(group);
	if (group->transport.roaming != PAXOS_NL_ROAMING_ANY)
		memcpy(names, group->transport.interfaces, sizeof(names));
	paxos_group_unlock(group);
	moved = paxos_vrf_follow(group->transport.socket, self, names[PAXOS_WAY_FIRST]);
	if (moved)
		paxos_demux_close(group);
	if (links && links->socket)
		moved |= paxos_vrf_follow(links->socket,
					  rcu_dereference_raw(links->pairs[id].second),
					  names[PAXOS_WAY_SECOND]);
	if (!moved)
		return;
	/* Until then, a sender may cache a route of the former VRF. */
	synchronize_rcu();
	paxos_routes_reset(group);
}

static void home_move(struct paxos_group *group)
{
	struct paxos_net *groups __maybe_unused = paxos_net(group->net);
	u8 id = group->core.settings.self;
	struct paxos_endpoint *was =
		rcu_dereference_protected(group->transport.endpoints[id],
					  lockdep_is_held(&groups->mutex));
	struct paxos_endpoint *self = paxos_endpoint_new();
	struct socket *old = group->transport.socket;

	home_follow_vrfs(group, was);
	if (!self || home_find(group, was, self) || paxos_endpoint_same(was, self) ||
	    paxos_socket_open(group, self, NULL)) {
		paxos_endpoint_free(self);
		return;
	}
	rcu_assign_pointer(group->transport.endpoints[id], self);
	/* Routes have another source address from now on. */
	paxos_routes_reset(group);
	rcu_assign_sk_user_data(old->sk, NULL);
	synchronize_rcu();
	paxos_endpoint_free(was);
	paxos_socket_close(old);
	paxos_demux_close(group);	/* it is bound to the old address */
}

void paxos_home_work(struct work_struct *work)
{
	paxos_group_do(container_of(work, struct paxos_group, transport.home), home_move);
}
