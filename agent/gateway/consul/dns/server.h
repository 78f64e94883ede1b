/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_SERVER_H
#define _PAXOS_CONSUL_DNS_SERVER_H

/* A query takes this path: server -> udp, tcp -> respond -> zone -> roster, packet. */

#include <stdbool.h>
#include <systemd/sd-event.h>

#define DNS_QUERY_MOST		1232
#define DNS_RESPONSE_MOST	65535
/* The most queries of one socket in a turn of the event loop. */
#define DNS_BATCH		16

int dns_udp_ready(sd_event_source *source, int fd, uint32_t revents, void *context);
int dns_tcp_ready(sd_event_source *source, int fd, uint32_t revents, void *context);

/* Returns the length of the response; 0: send none. */
size_t dns_respond(const uint8_t *query, size_t length, bool tcp,
		   uint8_t response[DNS_RESPONSE_MOST]);

#endif
