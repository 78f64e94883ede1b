// SPDX-License-Identifier: GPL-2.0
#include <linux/slab.h>
#include <net/ip.h>
#include "group/group.h"

/* The second addresses of the members, and the socket on this member's own. */

bool paxos_links_same(const struct paxos_endpoint *a,
		      const struct paxos_endpoint *b)
{
	return a && b && paxos_endpoint_same(a, b);
}

/* The host need not have the address yet: its interface may be what has failed. */
static int links_bind(struct socket *socket, const struct paxos_endpoint *self)
{
	struct sockaddr_in v4 = {
		.sin_family = AF_INET,
		.sin_port = self->port,
		.sin_addr.s_addr = self->address.v4,
	};
	struct sockaddr_in6 v6 = {
		.sin6_family = AF_INET6,
		.sin6_port = self->port,
		.sin6_addr = self->address.v6,
	};

	paxos_vrf_follow(socket, self, "");
	ip_sock_set_freebind(socket->sk);
	if (self->family == AF_INET)
		return kernel_bind(socket, (void *)&v4, sizeof(v4));
	return kernel_bind(socket, (void *)&v6, sizeof(v6));
}

/* Listen at @self instead of the former second address; NULL: at none. */
static int links_listen(struct paxos_group *group,
			const struct paxos_endpoint *self,
			struct netlink_ext_ack *extack)
{
	struct paxos_links *links = paxos_links(group);
	struct socket *old = links->socket, *socket = NULL;
	int err;

	if (self) {
		err = sock_create_kern(group->net, self->family, SOCK_DGRAM, 0,
				       &socket);
		if (err)
			goto error;
		err = links_bind(socket, self);
		if (err)
			goto error_socket;
		paxos_socket_receive(group, socket);
	}
	links->socket = socket;
	rcu_assign_pointer(links->sock, socket ? socket->sk : NULL);
	if (old) {
		rcu_assign_sk_user_data(old->sk, NULL);
		synchronize_rcu();
		paxos_socket_close(old);
	}
	return 0;

error_socket:
	paxos_socket_close(socket);
error:
	PAXOS_REFUSE_FMT(extack,
			 "binding to this member's second address failed: %pe",
			 ERR_PTR(err));
	return err;
}

/* Afterwards @seconds holds what is to be freed. */
int paxos_links_take(struct paxos_group *group, struct paxos_endpoint **seconds,
		     struct netlink_ext_ack *extack)
{
	const u8 self = group->core.settings.self;
	struct paxos_links *links = paxos_links(group);
	const bool two = seconds[self];
	struct paxos_endpoint *old;
	bool stays;
	int err;
	u8 id;

	lockdep_assert_held(&paxos_net(group->net)->mutex);
	if (!links) {
		if (!two)
			return 0;
		links = kvzalloc(sizeof(*links), GFP_KERNEL_ACCOUNT);
		if (!links) {
			NL_SET_ERR_MSG(extack, "no memory");
			return -ENOMEM;
		}
		rcu_assign_pointer(group->transport.links, links);
	}
	stays = paxos_links_same(seconds[self],
				 rcu_dereference_raw(links->pairs[self].second));
	err = stays ? 0 : links_listen(group, seconds[self], extack);
	if (err)
		return err;
	paxos_group_lock(group);
	if (!stays)
		group->transport.interfaces[PAXOS_WAY_SECOND][0] = '\0';
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		old = paxos_link_second(group, id);
		/* A link that stays keeps its state, and its interface. */
		if ((!old && !seconds[id]) ||
		    (stays && paxos_links_same(old, seconds[id])))
			continue;
		if (!two) {
			paxos_endpoint_free(seconds[id]);
			seconds[id] = NULL;
		}
		rcu_assign_pointer(links->pairs[id].second, seconds[id]);
		seconds[id] = old;
		paxos_link_renew(group, id);
	}
	paxos_group_watch(group, 0);
	paxos_group_unlock(group);
	return 0;
}

/* The three steps of deleting a group: see group.c. */
void paxos_links_kill(struct paxos_group *group)
{
	struct paxos_links *links = paxos_links(group);

	if (!links || !links->socket)
		return;
	rcu_assign_pointer(links->sock, NULL);
	rcu_assign_sk_user_data(links->socket->sk, NULL);
}

void paxos_links_reap(struct paxos_group *group)
{
	struct paxos_links *links = paxos_links(group);

	if (links && links->socket)
		paxos_socket_close(links->socket);
}

void paxos_links_free(struct paxos_group *group)
{
	struct paxos_links *links = paxos_links(group);
	unsigned int id;

	for (id = 1; links && id <= PAXOS_MEMBERS_MAX; id++)
		paxos_endpoint_free(rcu_dereference_raw(links->pairs[id].second));
	kvfree(links);
}
