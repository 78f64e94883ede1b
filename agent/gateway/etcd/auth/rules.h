/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_RULES_H
#define _PAXOS_ETCD_AUTH_RULES_H

/* Who may call which method with which request. These are etcd's rules. */

#include "cache.h"
#include "errors.h"

#define AUTH_ANY_LEASE 1	/* not an id that a client's lease can have in the store */
#define AUTH_LEASES_MAX 512	/* in one transaction */

/**
 * struct auth_caller - who makes a request, and what remains to be checked
 * @name: empty: anonymous
 * @user: NULL if a certificate names an unknown user
 * @checked: the keys of the request's leases up to this one have been checked
 * @leases: gets the @n_leases others whose keys need @access, sorted. It has room for
 *          AUTH_LEASES_MAX + 1. NULL: they are of no interest
 */
struct auth_caller {
	struct bytes name;
	struct auth_entry *user;
	uint64_t checked;
	uint64_t *leases;
	size_t n_leases;
	enum auth_permission_type access;
};

enum auth_flag {
	AUTH_OPEN = 1 << 0,	/* needs no credentials */
	AUTH_LOCAL = 1 << 1,	/* needs no quorum, so the cache may allow it */
	AUTH_FRESH = 1 << 2,	/* needs a round even while authentication is off */
};

/* @allows: may a caller without the role root do this? NULL: never. */
struct auth_rule {
	const char *path;
	bool (*allows)(struct auth_caller *caller, const void *request);
	unsigned int flags;
};

/* A method without a rule of its own is for root only. */
const struct auth_rule *auth_rule_of(const struct method *method);
/* The rule's flags, and those that depend on the request. */
unsigned int auth_rule_flags(const struct auth_rule *rule, const void *request);
enum auth_error auth_rule_judge(const struct auth_rule *rule,
				struct auth_caller *caller, const void *request);
bool auth_may(const struct auth_caller *caller, enum auth_permission_type access,
	      struct bytes key, struct bytes end);
/* How many of the @n sorted @leases are less than @lease. */
size_t auth_leases_before(const uint64_t *leases, size_t n, uint64_t lease);

#endif
