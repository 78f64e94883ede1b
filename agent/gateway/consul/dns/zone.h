/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_ZONE_H
#define _PAXOS_CONSUL_DNS_ZONE_H

/* What the names mean. */

#include "../acl/rights.h"
#include "packet.h"

/* Add the records for @name, which is overwritten. */
ldns_pkt_rcode zone_answer(struct packet *packet, char name[DNS_NAME_SIZE], ldns_rr_type type);
/* Answer with @rights, which must last until the next call; with NULL, the default ones again. */
void zone_view(const struct rights *rights);
/* For zone.c. Outside the domain, only the reverse names of nodes are served. */
ldns_pkt_rcode reverse_answer(struct packet *packet, char *name, ldns_rr_type type,
			      const struct rights *rights);

/* Remove the last label from *@name and return it; "" if none is left. */
const char *zone_pop(char **name);

#endif
