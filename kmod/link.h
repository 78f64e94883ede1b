/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_LINK_H
#define _PAXOS_LINK_H

/* Shared by link.c, which chooses a link, and link_set.c, which sets them up. */

#include "paths.h"

/**
 * struct paxos_link - one of the two links to a member
 * @heard: when it last answered; 0: never
 * @instance: of the kernel that answered; 0: none has
 * @stamp: of the Probes without an answer so far, or 0
 * @behind: answers on the other link since the last one on this link
 * @steady: answers since it was last lost
 */
struct paxos_link {
	u64 heard;
	u64 instance;
	u32 stamp;
	u8 behind;
	u8 steady;
};

/**
 * struct paxos_link_pair - both links to a member
 * @second: its second address, or NULL; written like &paxos_group.endpoints
 * @link: by enum paxos_way; protected by the group's lock, like @moved
 * @moved: may be its new first address; it is if @moved.answers is not 0
 * @vacant: answers on the idle link since anything spoke against a change to it
 */
struct paxos_link_pair {
	struct paxos_endpoint __rcu *second;
	struct paxos_link link[PAXOS_LINKS];
	struct paxos_candidate moved;
	u8 vacant;
};

/**
 * struct paxos_links - exists from the first LINKS_SET with a second address on
 * @socket: bound to the own second address, or NULL; paxos_net.mutex
 * @sock: of @socket; NULL: nothing is sent
 * @due: when to probe again; protected by the group's lock
 * @pairs: by member
 */
struct paxos_links {
	struct socket *socket;
	struct sock __rcu *sock;
	u64 due;
	struct paxos_link_pair pairs[PAXOS_MEMBERS_MAX + 1];
};

/* NULL if there never was a second link. It lives as long as the group. */
static inline struct paxos_links *paxos_links(const struct paxos_group *group)
{
	return rcu_dereference_raw(group->links);
}

/* The second address of member @id, or NULL. RCU, or the group's lock. */
static inline struct paxos_endpoint *
paxos_link_second(const struct paxos_group *group, u8 id)
{
	struct paxos_links *links = paxos_links(group);

	return links ? rcu_dereference_check(links->pairs[id].second,
					     lockdep_is_held(&group->lock)) :
		       NULL;
}

#endif
