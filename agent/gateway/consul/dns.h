/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_H
#define _PAXOS_CONSUL_DNS_H

/* Consul's DNS interface, over UDP and TCP, answered from the mirror. */

#include <stddef.h>

struct metrics_page;

/* Open the sockets. 0, or an exit status with a sentence in @error. */
int dns_listen(char *error, size_t size);
void dns_start(void);
/* May be called in another thread. */
void dns_metrics(struct metrics_page *page);

#endif
