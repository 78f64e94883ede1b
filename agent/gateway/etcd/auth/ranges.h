/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_RANGES_H
#define _PAXOS_ETCD_AUTH_RANGES_H

/* Sets of keys, as sorted ranges that neither overlap nor touch. They copy no keys. */

#include "gateway/arena.h"

/* @key; with @after, the key that follows it, which has a 0 appended; or no limit. */
struct auth_bound {
	struct bytes key;
	bool after;
	bool endless;
};

/* @to is excluded. */
struct auth_range {
	struct auth_bound from, to;
};

struct auth_ranges {
	struct auth_range *items;
	size_t n;
};

/* From etcd's notation: see space.h. */
struct auth_range auth_range(struct bytes key, struct bytes end);
/* Turn any non-empty ranges into a set, in place. */
void auth_ranges_merge(struct auth_ranges *set);
/* An empty range counts as its first key. */
bool auth_ranges_cover(const struct auth_ranges *set, struct bytes key,
		       struct bytes end);

#endif
