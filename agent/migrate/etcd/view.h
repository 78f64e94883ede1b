/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ETCD_VIEW_H
#define _PAXOS_MIGRATE_ETCD_VIEW_H

/* The keys of a cluster or a store at one revision, and its leases. */

#include "gateway/etcd/api.h"

struct lease {
	int64_t id;
	int64_t ttl;	/* as granted, in seconds */
};

/**
 * struct view - can be read once
 * @name: for messages
 * @count: of keys
 * @leases: @n_leases, sorted by id. They are listed after @revision was chosen,
 *	    so a key's lease is missing if it has ended since
 * @next: the next key in order, valid until the next call; NULL after the last
 */
struct view {
	const char *name;
	int64_t revision;
	int64_t count;
	struct lease *leases;
	size_t n_leases;
	const struct api_key_value *(*next)(struct view *view);
};

/* What view_compare() compares, apart from key names, and leases. */
#define COMPARE_VALUES		1
#define COMPARE_REVISIONS	2	/* create and mod revision, and version */

void view_sort_leases(struct view *view);
const struct lease *view_lease(const struct view *view, int64_t id);
/* Does @pair belong to a lease that has ended in @view? */
bool view_expired(const struct view *view, const struct api_key_value *pair);

/*
 * Both return the number of differences, and print the first ones. Leases keep
 * expiring while no client writes, so one that has ended in @source is ignored,
 * with its keys.
 */
uint64_t view_compare_leases(const struct view *source, const struct view *copy);
uint64_t view_compare(struct view *source, struct view *copy, unsigned int what);

#endif
