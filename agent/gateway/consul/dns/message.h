/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_MESSAGE_H
#define _PAXOS_CONSUL_DNS_MESSAGE_H

/* Messages to and from other servers. Names are in wire format here, and uncompressed. */

#include "gateway/buffer.h"
#include "packet.h"
#include "server.h"

#define MESSAGE_QUERY_MOST	(LDNS_HEADER_SIZE + LDNS_MAX_DOMAINLEN + 4 + PACKET_OPT_SIZE)
#define MESSAGE_TARGETS_MOST	8

/* Write a query without an ID and without EDNS options. Returns its length. */
size_t message_query(uint8_t query[MESSAGE_QUERY_MOST], const uint8_t *name,
		     const struct question *question);
/* The same of a valid @query, with its name in lower case. */
size_t message_plain(uint8_t plain[MESSAGE_QUERY_MOST], const uint8_t *query);
/* Has @response the ID and question of @query, which is valid? An error may lack the question. */
bool message_answers(const uint8_t *response, size_t length, const uint8_t *query);
/* NOERROR or NXDOMAIN. */
bool message_is_final(const uint8_t *response);
/* Replace all after the question of @response with an OPT record, if one is due. */
size_t message_cut(uint8_t *response, const struct question *question);
/*
 * For a @response with a question that message_answers(). message_age() takes @seconds off its TTLs,
 * and returns the least, or 0 if there is none. message_shuffle() mixes an answer of addresses.
 */
uint32_t message_age(uint8_t *response, size_t length, uint32_t seconds);
void message_shuffle(uint8_t *response, size_t length);

/* The offsets of the host names outside the domain that our @response points to. How many? */
unsigned int message_targets(const uint8_t *response, size_t length,
			     const struct question *question,
			     uint16_t targets[MESSAGE_TARGETS_MOST]);
/* Add to @response what a recursor's @answer says of @target, as far as it fits. */
void message_append(struct buffer *response, const struct question *question, uint16_t target,
		    const uint8_t *answer, size_t length);

#endif
