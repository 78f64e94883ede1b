/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_SPACE_H
#define _PAXOS_ETCD_SPACE_H

/*
 * The part of the store that clients see. Their keys have the prefix of the settings,
 * and their leases the ids that PAXOS_KV_LEASE_CHOSEN marks: so nobody reaches keys
 * and leases of others. Clients know of neither.
 *
 * A range is etcd's: without an end it is one key, and an end of one 0 byte means
 * all keys from the first on.
 */

#include <stdbool.h>
#include <libmnl/libmnl.h>
#include <linux/paxos_kv.h>
#include "etcd/api.h"

struct gateway;

/* Does the store take a key of this length? */
bool space_fits(const struct gateway *gateway, const struct bytes *key);
/* Add the attributes that name a range to a GET or WATCH. */
void space_put_range(const struct gateway *gateway, struct nlmsghdr *message,
		     const struct bytes *key, const struct bytes *end);
/* Add a key, or its end, as an attribute of @type. */
void space_put_key(const struct gateway *gateway, struct nlmsghdr *message,
		   uint16_t type, const struct bytes *key);
void space_put_end(const struct gateway *gateway, struct nlmsghdr *message,
		   uint16_t type, const struct bytes *end);

/* Is @key within the range? */
bool space_has(const struct bytes *key, const struct bytes *end,
	       const struct bytes *other);
/* Their order: < 0, 0 or > 0. */
int space_order(const struct bytes *a, const struct bytes *b);

/*
 * What a PAXOS_KV_A_PAIR says, as clients see it. The bytes stay where they are.
 * False: the key is none of theirs. @before: the pair before it, if there is one and
 * it is not NULL.
 */
bool space_pair(const struct gateway *gateway, const struct nlattr *pair,
		struct api_key_value *kv, const struct nlattr **before);

/* 0 stays 0. */
uint64_t space_lease(int64_t id);
/* Name the lease that a question is about. No lease has an id below 1. */
void space_put_lease(struct nlmsghdr *message, int64_t id);
int64_t space_lease_shown(uint64_t lease);

#endif
