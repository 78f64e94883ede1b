// SPDX-License-Identifier: GPL-2.0
#include <linux/sched/mm.h>
#include <linux/slab.h>
#include <net/ip.h>
#include "link.h"
#include "policy.h"

/* The second addresses of the members, and the socket on this member's own. */

#define REFUSE(info, attr, error, sentence) ({			\
	NL_SET_ERR_MSG_ATTR((info)->extack, attr, sentence);	\
	error;							\
})

static bool links_same(const struct paxos_endpoint *a,
		       const struct paxos_endpoint *b)
{
	return a && b && paxos_endpoint_same(a, b);
}

/* One PAXOS_A_MEMBER of LINKS_SET into @seconds. */
static int links_parse(struct genl_info *info, struct paxos_group *group,
		       struct nlattr *attr, struct paxos_endpoint **seconds)
{
	struct nlattr *part[PAXOS_A_MEMBER_MAX + 1];
	struct paxos_endpoint *second;
	u8 id, other;
	int err;

	err = paxos_nest_parse(part, PAXOS_A_MEMBER_MAX, attr,
			       paxos_member_set_policy, info->extack) ?:
	      paxos_attr_endpoint(info, attr, part, &second);
	if (err)
		return err;
	id = nla_get_u8(part[PAXOS_A_MEMBER_ID]);
	if (seconds[id]) {
		paxos_endpoint_free(second);
		return REFUSE(info, attr, -EINVAL, "two members have the same id");
	}
	seconds[id] = second;
	second->barred = true;
	if (second->family != group->first.family)
		return REFUSE(info, attr, -EAFNOSUPPORT,
			      "IPv4 and IPv6 do not mix in one group");
	if (second->scope)
		return REFUSE(info, attr, -EINVAL,
			      "a second address cannot be link-local");
	if (links_same(second, rcu_dereference_raw(group->endpoints[id])))
		return REFUSE(info, attr, -EINVAL,
			      "that is the member's first address");
	for (other = 1; other <= PAXOS_MEMBERS_MAX; other++)
		if (other != id && links_same(second, seconds[other]))
			return REFUSE(info, attr, -EINVAL,
				      "two members have the same address and port");
	return 0;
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

	ip_sock_set_freebind(socket->sk);
	if (self->family == AF_INET)
		return kernel_bind(socket, (void *)&v4, sizeof(v4));
	return kernel_bind(socket, (void *)&v6, sizeof(v6));
}

/* Listen at @self instead of the former second address; NULL: at none. */
static int links_listen(struct genl_info *info, struct paxos_group *group,
			const struct paxos_endpoint *self)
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
	PAXOS_REFUSE_FMT(info->extack,
			 "binding to this member's second address failed: %pe",
			 ERR_PTR(err));
	return err;
}

/* Afterwards @seconds holds what is to be freed. */
static int links_take(struct genl_info *info, struct paxos_group *group,
		      struct paxos_endpoint **seconds)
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
		if (!links)
			return paxos_no_memory(info);
		rcu_assign_pointer(group->links, links);
	}
	stays = links_same(seconds[self],
			   rcu_dereference_raw(links->pairs[self].second));
	err = stays ? 0 : links_listen(info, group, seconds[self]);
	if (err)
		return err;
	paxos_group_lock(group);
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++) {
		old = paxos_link_second(group, id);
		/* A link that stays keeps its state, and its interface. */
		if ((!old && !seconds[id]) ||
		    (stays && links_same(old, seconds[id])))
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

static int links_set(struct genl_info *info, struct paxos_group *group,
		     struct paxos_endpoint **seconds)
{
	struct nlattr *attr;
	int rest, err;

	if (group->dead) {
		GENL_SET_ERR_MSG(info, "the group is being deleted");
		return -ESHUTDOWN;
	}
	nlmsg_for_each_attr(attr, info->nlhdr, GENL_HDRLEN, rest) {
		if (nla_type(attr) != PAXOS_A_MEMBER)
			continue;
		err = links_parse(info, group, attr, seconds);
		if (err)
			return err;
	}
	return links_take(info, group, seconds);
}

int paxos_nl_links_set(struct sk_buff *skb, struct genl_info *info)
{
	struct paxos_endpoint *seconds[PAXOS_MEMBERS_MAX + 1] = {};
	struct paxos_group *group = info->user_ptr[0];
	struct paxos_net *groups = paxos_net(group->net);
	unsigned int noio;
	int id, err;

	mutex_lock(&groups->mutex);
	noio = memalloc_noio_save();
	err = links_set(info, group, seconds);
	memalloc_noio_restore(noio);
	mutex_unlock(&groups->mutex);
	for (id = 1; id <= PAXOS_MEMBERS_MAX; id++)
		paxos_endpoint_free(seconds[id]);
	return err;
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
