/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_SERVER_H
#define _PAXOS_CONSUL_DNS_SERVER_H

/*
 * A query takes this path: server -> udp, tcp -> resolve -> respond -> zone -> roster, packet
 *                                                        -> forward, message
 */

#include <stdbool.h>
#include <systemd/sd-event.h>
#include "base/address.h"

#define DNS_QUERY_MOST		1232
#define DNS_RESPONSE_MOST	65535
/* The most queries of one socket in a turn of the event loop. */
#define DNS_BATCH		16
/* The length before each message on TCP. */
#define DNS_FRAME		2

/* SCOPE_NONE: the query is malformed, or of a kind that is not served. */
enum dns_scope { SCOPE_NONE, SCOPE_DOMAIN, SCOPE_REVERSE, SCOPE_FOREIGN };

/**
 * struct question - what a query asks for
 * @end: the offset after the question
 * @limit: of the response's length
 * @flags: RD, AD and CD, as in the header
 * @rcode: of the draft
 */
struct question {
	enum dns_scope scope;
	size_t end, limit;
	uint16_t type, flags, rcode;
	bool tcp, edns, dnssec;
};

/* For a response that comes later. @reply is called once with what @hold returned, unless NULL. */
struct transport {
	bool tcp;
	void *(*hold)(void *client);
	void (*reply)(void *held, const uint8_t *response, size_t length);
};

int dns_udp_ready(sd_event_source *source, int fd, uint32_t revents, void *context);
int dns_tcp_ready(sd_event_source *source, int fd, uint32_t revents, void *context);

/* Returns the length of the response; 0: there is none, or it goes to @transport. */
size_t dns_resolve(const struct transport *transport, void *client, const union address *peer,
		   const uint8_t *query, size_t length, uint8_t response[DNS_RESPONSE_MOST]);

/* Answer from the mirror alone. Returns the length of the response; 0: send none. */
size_t dns_respond(const uint8_t *query, size_t length, bool tcp,
		   uint8_t response[DNS_RESPONSE_MOST]);
/*
 * The same, but it is not counted, and fills in @question, which is clear except for tcp.
 * With dns_remote, whatever the zone may know gets SERVFAIL.
 */
size_t dns_draft(const uint8_t *query, size_t length, struct question *question,
		 uint8_t response[DNS_RESPONSE_MOST]);
void dns_count(const uint8_t *response, unsigned int rcode);
/* @name is in wire format, and uncompressed. */
enum dns_scope dns_scope(const uint8_t *name);

#endif
