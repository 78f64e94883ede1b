/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_LEASE_KEYS_H
#define _PAXOS_ETCD_AUTH_LEASE_KEYS_H

/* Checks that a caller may read or write every key of some leases. */

#include "gateway/store/scan.h"
#include "rules.h"

/**
 * struct auth_lease_check - one check; the caller sets @done
 * @done: @error is 0, -EACCES, -ERESTART if the rules have changed meanwhile, or the
 *        store's
 * @leases: the @n that remain; they are in @only or in @copy
 * @checked: the last one that has passed
 * @ranges: the caller's, as of @generation
 * @gap: the keys before this one of @ranges are being searched
 */
struct auth_lease_check {
	struct scan scan;
	void (*done)(struct auth_lease_check *check, int error);
	struct gateway *gateway;
	const uint64_t *leases;
	size_t n;
	uint64_t only, *copy;
	uint64_t checked;
	const struct auth_ranges *ranges;
	uint64_t generation;
	size_t gap;
};

/*
 * Checks @caller's @leases, in this host's replica. Never calls @done before it returns.
 * If they are several, a later use of @check may not have more. Return: false without memory.
 */
bool auth_lease_check(struct auth_lease_check *check, struct call *call,
		      const struct auth_caller *caller);

#endif
