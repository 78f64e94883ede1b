/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_ROSTER_H
#define _PAXOS_CONSUL_DNS_ROSTER_H

/*
 * The instances of a service that answer one kind of query with the same rights: not critical, and
 * without duplicates. A roster is kept until its service changes, so a response costs only as much as
 * the records that fit into it. Names that are not in the catalog take no memory.
 */

#include "host.h"

/* @host: the first with the same name. Its @glued is the last response that had its address. */
struct instance {
	struct target target;
	struct instance *host;
	uint64_t glued;
};

/**
 * struct roster - valid for this turn of the event loop
 * @exists: the name has records of some type, or a name below it has
 * @has_ip: some instance has an IP address, of either family
 * @order: the @n that answer, among @n_all
 */
struct roster {
	const char *key;
	bool exists, has_ip;
	struct instance *all, **order;
	size_t n_all, n;
};

/* @service and @tag, which may be "", are in lower case. NULL: out of memory. */
struct roster *roster_get(const char *service, const char *tag, ldns_rr_type type,
			  const struct rights *rights);
/* For @i from 0 up, the instances in random order; then NULL. */
struct instance *roster_draw(struct roster *roster, size_t i);

#endif
