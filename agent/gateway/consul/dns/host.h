/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_HOST_H
#define _PAXOS_CONSUL_DNS_HOST_H

/* The addresses of nodes and services, and their names in DNS. */

#include "../acl/rights.h"
#include "../mirror.h"
#include "packet.h"

/* The address of a node or service for a query of @type. It may be a host name, or "". */
const char *host_address(const struct record *record, ldns_rr_type type);
/* May a node, or a service and its node, be read? */
bool host_visible(const struct rights *rights, const struct record *record);
struct ip host_ip(const char *address);
/* Does a query of @type ask for @ip? */
bool host_ip_wanted(const struct ip *ip, ldns_rr_type type);

/* Write @address, or LABELS.KIND.DATACENTER.DOMAIN. False: DNS cannot carry that name. */
bool host_alias(char name[DNS_NAME_SIZE], const char *address);
bool host_name(char name[DNS_NAME_SIZE], const char *labels, const char *kind);
/* Does @name equal @suffix, or end with a dot and @suffix, in any case? */
bool host_within(const char *name, const char *suffix);

#endif
