// SPDX-License-Identifier: GPL-2.0
#include <net/addrconf.h>
#include <net/route.h>
#include "paths.h"

/*
 * This member's own address. If the host loses it, for example because DHCP gave
 * it another one, the member goes on from the address from which the host reaches
 * the others, with the same port. They find it there (roam.c). As soon as the
 * host has the first address again, the member returns to it.
 */
#define LOOK_US		1000000
#define PATIENCE_US	2000000		/* an address may only be renewed */

static bool home_is_here(struct net *net, const struct paxos_endpoint *place)
{
	if (place->family == AF_INET)
		return inet_addr_type(net, place->address.v4) == RTN_LOCAL;
#if IS_ENABLED(CONFIG_IPV6)
	return ipv6_chk_addr(net, &place->address.v6, NULL, 0);
#else
	return false;
#endif
}

/* From the timer: has this host still the address on which the member listens? */
void paxos_home_watch(struct paxos_group *group, u64 now)
{
	const struct paxos_endpoint *self;
	bool here, returns;

	lockdep_assert_held(&group->lock);
	if (group->home_due > now) {
		paxos_group_watch(group, group->home_due);
		return;
	}
	rcu_read_lock();
	self = rcu_dereference(group->endpoints[group->core.settings.self]);
	here = home_is_here(group->net, self);
	returns = !paxos_endpoint_same(self, &group->first) &&
		  home_is_here(group->net, &group->first);
	rcu_read_unlock();
	if (here)
		group->away = 0;
	else if (!group->away)
		group->away = now;
	if (returns || (!here && group->away + PATIENCE_US <= now))
		paxos_group_work(group, &group->home);
	group->home_due = now + LOOK_US;
	paxos_group_watch(group, group->home_due);
}

/* Find the address from which this host reaches @to. */
static int home_route(struct paxos_group *group,
		      const struct paxos_endpoint *to,
		      struct paxos_endpoint *self)
{
	if (to->family == AF_INET) {
		struct flowi4 flow = {
			.daddr = to->address.v4,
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
			.flowi6_oif = to->scope,
			.flowi6_proto = IPPROTO_UDP,
		};
		struct dst_entry *dst =
			ip6_dst_lookup_flow(group->net, group->socket->sk,
					    &flow, NULL);

		if (IS_ERR(dst))
			return PTR_ERR(dst);
		dst_release(dst);
		self->address.v6 = flow.saddr;
#endif
	}
	return home_is_here(group->net, self) ? 0 : -EADDRNOTAVAIL;
}

/* Where can this member listen now? */
static int home_find(struct paxos_group *group, struct paxos_endpoint *self)
{
	const struct paxos_endpoint *other;
	unsigned int id;
	int err = -EADDRNOTAVAIL;

	paxos_endpoint_move(self, &group->first);
	if (home_is_here(group->net, self))
		return 0;
	rcu_read_lock();
	for (id = 1; id <= PAXOS_MEMBERS_MAX && err; id++) {
		other = rcu_dereference(group->endpoints[id]);
		if (other && id != group->core.settings.self)
			err = home_route(group, other, self);
	}
	rcu_read_unlock();
	return err;
}

static void home_move(struct paxos_group *group)
{
	struct paxos_net *groups = paxos_net(group->net);
	u8 id = group->core.settings.self;
	struct paxos_endpoint *was =
		rcu_dereference_protected(group->endpoints[id],
					  lockdep_is_held(&groups->mutex));
	struct paxos_endpoint *self = paxos_endpoint_new();
	struct socket *old = group->socket;

	if (!self || home_find(group, self) || paxos_endpoint_same(was, self) ||
	    paxos_socket_open(group, self, NULL)) {
		paxos_endpoint_free(self);
		return;
	}
	rcu_assign_pointer(group->endpoints[id], self);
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
	paxos_group_do(container_of(work, struct paxos_group, home), home_move);
}
