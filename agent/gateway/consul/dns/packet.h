/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_DNS_PACKET_H
#define _PAXOS_CONSUL_DNS_PACKET_H

/* Writes the records of a response, as many as fit. Names are text here, without a final dot. */

#include <stdbool.h>
#include <ldns/ldns.h>

#define DNS_NAME_SIZE	256
#define PACKET_OPT_SIZE	11
#define PACKET_DNSSEC_OK 0x8000
#define POINTER		0xc000
#define POINTER_REACH	0x4000
#define RECORD_FIXED	10	/* type, class, TTL and length */

struct question;

/* @size: 4 or 16; 0: there is none. */
struct ip {
	uint8_t size;
	uint8_t bytes[16];
};

/* What a record points to. @port and @weight are for SRV. */
struct target {
	char *name;
	struct ip ip;
	uint16_t port, weight;
};

/**
 * struct packet - only one can be written at a time
 * @extra: the length of the additional records, which are kept apart until the end
 * @limit: of @length and @extra together
 * @owner: the offset of the name that answers belong to: the question's, or the last CNAME's
 */
struct packet {
	uint8_t *bytes;
	size_t length, extra, limit, owner;
};

/* Is @name fit for a target? */
bool packet_takes_name(const char *name);
ldns_rr_type packet_type_of(const struct ip *ip);

/* @question is in wire format. */
void packet_question(struct packet *packet, const uint8_t *question, size_t length);
/* These add an answer. If there is no room, they mark the packet as truncated and fail. */
bool packet_address(struct packet *packet, const struct ip *ip);
bool packet_text(struct packet *packet, const char *text, size_t length);
/* SRV, NS, PTR or CNAME. With @glue, the target's address becomes an additional record. */
bool packet_target(struct packet *packet, ldns_rr_type type, const struct target *target,
		   bool glue);
/* No answer may follow the authority section. */
void packet_soa(struct packet *packet, ldns_pkt_section section);
/* If @question has EDNS, this takes PACKET_OPT_SIZE bytes beyond the limit. */
void packet_end(struct packet *packet, const struct question *question, unsigned int rcode);

#endif
