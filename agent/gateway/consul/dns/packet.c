// SPDX-License-Identifier: GPL-2.0
#include <arpa/inet.h>
#include <string.h>
#include <time.h>
#include "../options.h"
#include "packet.h"
#include "server.h"

#define LABEL_LETTERS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

static uint8_t additional[DNS_RESPONSE_MOST];

bool packet_takes_name(const char *name)
{
	size_t length;

	if (strlen(name) + 2 > LDNS_MAX_DOMAINLEN)
		return false;
	do {
		length = strspn(name, LABEL_LETTERS);
		if (!length || length > LDNS_MAX_LABELLEN)
			return false;
		name += length + 1;
	} while (name[-1] == '.');
	return !name[-1];
}

static uint8_t *put16(uint8_t *at, uint16_t number)
{
	ldns_write_uint16(at, number);
	return at + 2;
}

static uint8_t *put32(uint8_t *at, uint32_t number)
{
	ldns_write_uint32(at, number);
	return at + 4;
}

static uint8_t *put_string(uint8_t *at, const char *text, size_t length)
{
	*at = length;
	return mempcpy(at + 1, text, length);
}

/* Takes two bytes more than strlen(). */
static uint8_t *put_name(uint8_t *at, const char *name)
{
	const char *end;

	do {
		end = strchrnul(name, '.');
		at = put_string(at, name, end - name);
		name = end + 1;
	} while (*end);
	return put_string(at, "", 0);
}

static uint8_t *put_fixed(uint8_t *at, ldns_rr_type type, size_t length)
{
	at = put16(put16(at, type), LDNS_RR_CLASS_IN);
	at = put32(at, type == LDNS_RR_TYPE_SOA ? 0 : options.dns_ttl / 1000);
	return put16(at, length);
}

static void count(struct packet *packet, ldns_pkt_section section)
{
	uint8_t *at = packet->bytes + LDNS_QDCOUNT_OFF + 2 * section;

	put16(at, ldns_read_uint16(at) + 1);
}

/* Room for a record of @length, if @spare bytes more would fit as well. */
static uint8_t *take(struct packet *packet, ldns_pkt_section section, size_t length, size_t spare)
{
	uint8_t *at = packet->bytes + packet->length;

	if (packet->length + packet->extra + length + spare > packet->limit) {
		LDNS_TC_SET(packet->bytes);
		return NULL;
	}
	packet->length += length;
	count(packet, section);
	return at;
}

/* The same for the data of an answer. */
static uint8_t *take_answer(struct packet *packet, ldns_rr_type type, size_t length, size_t spare)
{
	uint8_t *at = take(packet, LDNS_SECTION_ANSWER, 2 + RECORD_FIXED + length, spare);

	return at ? put_fixed(put16(at, POINTER | packet->owner), type, length) : NULL;
}

ldns_rr_type packet_type_of(const struct ip *ip)
{
	return ip->size == LDNS_IP4ADDRLEN ? LDNS_RR_TYPE_A : LDNS_RR_TYPE_AAAA;
}

void packet_question(struct packet *packet, const uint8_t *question, size_t length)
{
	uint8_t *at = take(packet, LDNS_SECTION_QUESTION, length, 0);

	if (!at)
		return;
	packet->owner = at - packet->bytes;
	memcpy(at, question, length);
}

bool packet_address(struct packet *packet, const struct ip *ip)
{
	uint8_t *at = take_answer(packet, packet_type_of(ip), ip->size, 0);

	if (at)
		memcpy(at, ip->bytes, ip->size);
	return at;
}

bool packet_text(struct packet *packet, const char *text, size_t length)
{
	const size_t strings = (length + UINT8_MAX - 1) / UINT8_MAX ?: 1;
	uint8_t *at = take_answer(packet, LDNS_RR_TYPE_TXT, strings + length, 0);

	if (!at)
		return false;
	for (; length > UINT8_MAX; length -= UINT8_MAX, text += UINT8_MAX)
		at = put_string(at, text, UINT8_MAX);
	put_string(at, text, length);
	return true;
}

bool packet_target(struct packet *packet, ldns_rr_type type, const struct target *target,
		   bool glue)
{
	const struct ip *ip = &target->ip;
	const size_t before = type == LDNS_RR_TYPE_SRV ? 6 : 0, length = strlen(target->name) + 2;
	const size_t offset = packet->length + 2 + RECORD_FIXED + before;
	const bool near = offset < POINTER_REACH;
	const size_t extra = glue && ip->size ? (near ? 2 : length) + RECORD_FIXED + ip->size : 0;
	uint8_t *at = take_answer(packet, type, before + length, extra);

	if (!at)
		return false;
	if (type == LDNS_RR_TYPE_SRV)
		at = put16(put16(put16(at, 1), target->weight), target->port);
	put_name(at, target->name);
	if (type == LDNS_RR_TYPE_CNAME)
		packet->owner = offset;
	if (extra) {
		at = additional + packet->extra;
		at = near ? put16(at, POINTER | offset) : put_name(at, target->name);
		memcpy(put_fixed(at, packet_type_of(ip), ip->size), ip->bytes, ip->size);
		packet->extra += extra;
		count(packet, LDNS_SECTION_ADDITIONAL);
	}
	return true;
}

void packet_soa(struct packet *packet, ldns_pkt_section section)
{
	static const char server[] = "ns", mailbox[] = "hostmaster";
	/* Serial, refresh, retry and expiry, as Consul's. Negative answers must not be cached. */
	const uint32_t numbers[] = { htonl(time(NULL)), htonl(3600), htonl(600), htonl(86400), 0 };
	const size_t length = sizeof(server) + 2 + sizeof(mailbox) + 2 + sizeof(numbers);
	const uint16_t domain = POINTER | packet->length;
	uint8_t *at = take(packet, section, strlen(options.domain) + 2 + RECORD_FIXED + length, 0);

	if (!at)
		return;
	at = put_fixed(put_name(at, options.domain), LDNS_RR_TYPE_SOA, length);
	at = put16(put_string(at, server, strlen(server)), domain);
	at = put16(put_string(at, mailbox, strlen(mailbox)), domain);
	memcpy(at, numbers, sizeof(numbers));
}

void packet_end(struct packet *packet, const struct question *question, unsigned int rcode)
{
	uint8_t *at = mempcpy(packet->bytes + packet->length, additional, packet->extra);

	LDNS_RCODE_SET(packet->bytes, rcode & LDNS_RCODE_MASK);
	if (question->edns) {
		at = put16(put16(put_string(at, "", 0), LDNS_RR_TYPE_OPT), DNS_QUERY_MOST);
		at = put32(at, (rcode >> 4) << 24 | (question->dnssec ? PACKET_DNSSEC_OK : 0));
		at = put16(at, 0);
		count(packet, LDNS_SECTION_ADDITIONAL);
	}
	packet->length = at - packet->bytes;
}
