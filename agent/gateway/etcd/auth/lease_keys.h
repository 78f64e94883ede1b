/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_LEASE_KEYS_H
#define _PAXOS_ETCD_AUTH_LEASE_KEYS_H

/* Checks that a caller may read or write every key of a lease. */

#include "gateway/store.h"
#include "rules.h"

/**
 * struct auth_lease_check - one check; the caller sets @done
 * @done: @error is 0, -EACCES, -ERESTART if the rules have changed meanwhile, or the
 *        store's
 * @ranges: the caller's, as of @generation
 * @gap: the keys before this one of @ranges are being searched
 */
struct auth_lease_check {
	struct store_call ask;
	void (*done)(struct auth_lease_check *check, int error);
	struct gateway *gateway;
	uint64_t lease;
	const struct auth_ranges *ranges;
	uint64_t generation;
	size_t gap;
};

/* Checks @caller's @lease, in this host's replica. Never calls @done before it returns. */
void auth_lease_check(struct auth_lease_check *check, struct gateway *gateway,
		      const struct auth_caller *caller);

#endif
