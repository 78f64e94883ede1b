/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_H
#define _PAXOS_CONSUL_DNS_H

/* Consul's DNS interface, over UDP and TCP, answered from the mirror and by recursors. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct metrics_page;

struct dns_query {
	const uint8_t *bytes;
	size_t length;
	bool tcp;
};

/* If set, it is asked instead of the mirror, for valid queries in the domain and reverse names. */
extern void (*dns_remote)(struct dns_query *query);
/*
 * Call this exactly once for each, possibly at once. The query stays valid until then, even if
 * its client has left. A @length of 0, or another ID or question, means SERVFAIL.
 */
void dns_answered(struct dns_query *query, const uint8_t *response, size_t length);

/* Open the sockets. 0, or an exit status with a sentence in @error. */
int dns_listen(char *error, size_t size);
void dns_start(void);
/* May be called in another thread. */
void dns_metrics(struct metrics_page *page);

#endif
