// SPDX-License-Identifier: GPL-2.0
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "../options.h"
#include "message.h"

#define SRV_FIXED	6	/* priority, weight and port */
#define ALIASES_MOST	16

/* Offsets in the message. @fixed: after the owner. */
struct span {
	size_t owner, fixed, data, end;
	uint16_t type;
};

static size_t name_size(const uint8_t *name)
{
	size_t at = 0;

	while (name[at])
		at += 1 + name[at];
	return at + 1;
}

/* No length of a label is a letter. */
static bool name_is(const uint8_t *name, const uint8_t *other)
{
	size_t i, size = name_size(name);

	for (i = 0; i < size && tolower(name[i]) == tolower(other[i]); i++)
		;
	return i == size;
}

/* Expand the name at offset @at. Pointers must lead backwards, so this ends. */
static bool name_read(uint8_t name[LDNS_MAX_DOMAINLEN], const uint8_t *bytes, size_t length,
		      size_t at)
{
	size_t size = 0, start = at, jumps = 0;

	while (at < length) {
		const size_t label = 1 + bytes[at];

		if (bytes[at] >= POINTER >> 8 && at + 2 <= length) {
			at = ldns_read_uint16(bytes + at) - POINTER;
			if (at >= start || ++jumps > LDNS_MAX_DOMAINLEN / 2)
				break;
			start = at;
			continue;
		}
		if (bytes[at] > LDNS_MAX_LABELLEN || at + label > length ||
		    size + label > LDNS_MAX_DOMAINLEN)
			break;
		memcpy(name + size, bytes + at, label);
		if (label == 1)
			return true;
		size += label;
		at += label;
	}
	return false;
}

/* Move @it to the record that begins at its end. */
static bool span_next(struct span *it, const uint8_t *bytes, size_t length)
{
	size_t at = it->end;

	it->owner = at;
	while (at < length && bytes[at] && bytes[at] <= LDNS_MAX_LABELLEN)
		at += 1 + bytes[at];
	it->fixed = at + (at < length && bytes[at] ? 2 : 1);
	it->data = it->fixed + RECORD_FIXED;
	if (it->data > length)
		return false;
	it->type = ldns_read_uint16(bytes + it->fixed);
	it->end = it->data + ldns_read_uint16(bytes + it->data - 2);
	return it->end <= length;
}

/* The offset after the question. */
static size_t question_end(const uint8_t *message)
{
	return LDNS_HEADER_SIZE + name_size(message + LDNS_HEADER_SIZE) + 4;
}

/* Leave only the question, and an OPT record that offers @size if there is EDNS. */
static size_t end_message(uint8_t *message, const struct question *question, uint16_t size)
{
	const uint8_t counts[] = { 0, 1, 0, 0, 0, 0, 0, question->edns };
	const uint8_t opt[PACKET_OPT_SIZE] = {
		0, 0, LDNS_RR_TYPE_OPT, size >> 8, size, 0, 0, question->dnssec << 7,
	};
	const size_t end = question_end(message), more = question->edns ? sizeof(opt) : 0;

	memcpy(message + LDNS_QDCOUNT_OFF, counts, sizeof(counts));
	memcpy(message + end, opt, more);
	return end + more;
}

size_t message_query(uint8_t query[MESSAGE_QUERY_MOST], const uint8_t *name,
		     const struct question *question)
{
	const size_t size = name_size(name);
	uint8_t *at = query + LDNS_HEADER_SIZE;
	size_t i;

	ldns_write_uint32(query, question->flags);
	for (i = 0; i < size; i++)
		*at++ = tolower(name[i]);
	ldns_write_uint32(at, (uint32_t)question->type << 16 | LDNS_RR_CLASS_IN);
	return end_message(query, question, question->tcp ? DNS_QUERY_MOST : question->limit);
}

size_t message_plain(uint8_t plain[MESSAGE_QUERY_MOST], const uint8_t *query)
{
	const size_t end = question_end(query);
	const size_t length = end + (LDNS_ARCOUNT(query) ? PACKET_OPT_SIZE : 0);

	memcpy(plain, query, length);
	LDNS_ID_SET(plain, 0);
	for (size_t i = LDNS_HEADER_SIZE; i < end - 4; i++)
		plain[i] = tolower(plain[i]);
	if (length > end)
		ldns_write_uint16(plain + length - 2, 0);
	return length;
}

uint32_t message_age(uint8_t *response, size_t length, uint32_t seconds)
{
	struct span it = { .end = question_end(response) };
	uint32_t least = UINT32_MAX;

	while (span_next(&it, response, length)) {
		uint8_t *ttl = response + it.fixed + 4;

		if (it.type == LDNS_RR_TYPE_OPT)
			continue;
		ldns_write_uint32(ttl, MAX(ldns_read_uint32(ttl), seconds) - seconds);
		least = MIN(least, ldns_read_uint32(ttl));
	}
	return least == UINT32_MAX ? 0 : least;
}

/* Other records may be pointed to. A caller chooses among SRV records by itself. */
void message_shuffle(uint8_t *response, size_t length)
{
	const size_t first = question_end(response);
	uint8_t held[2 + RECORD_FIXED + LDNS_IP6ADDRLEN];
	struct span it = { .end = first };

	for (size_t i = 0; i < LDNS_ANCOUNT(response) && span_next(&it, response, length); i++) {
		const size_t size = it.end - it.owner;
		uint8_t *other = response + first + random() % (i + 1) * size;

		if ((it.type != LDNS_RR_TYPE_A && it.type != LDNS_RR_TYPE_AAAA) ||
		    size > sizeof(held) || it.owner != first + i * size)
			return;
		memcpy(held, other, size);
		memmove(other, response + it.owner, size);
		memcpy(response + it.owner, held, size);
	}
}

size_t message_cut(uint8_t *response, const struct question *question)
{
	return end_message(response, question, DNS_QUERY_MOST);
}

bool message_is_final(const uint8_t *response)
{
	return !LDNS_RCODE_WIRE(response) || LDNS_RCODE_WIRE(response) == LDNS_RCODE_NXDOMAIN;
}

bool message_answers(const uint8_t *response, size_t length, const uint8_t *query)
{
	const size_t end = question_end(query);

	if (length < LDNS_HEADER_SIZE || LDNS_ID_WIRE(response) != LDNS_ID_WIRE(query) ||
	    !LDNS_QR_WIRE(response) || LDNS_OPCODE_WIRE(response))
		return false;
	if (!LDNS_QDCOUNT(response))
		return !message_is_final(response);
	return LDNS_QDCOUNT(response) == 1 && length >= end &&
	       name_is(query + LDNS_HEADER_SIZE, response + LDNS_HEADER_SIZE) &&
	       !memcmp(response + end - 4, query + end - 4, 4);
}

/* A quick test for the targets that the zone makes up. Host names have no byte below '-'. */
static bool ends_in_domain(const uint8_t *name, size_t size)
{
	const char *domain = options.domain;
	const size_t length = strlen(domain);

	if (size < length + 2)
		return false;
	name += size - length - 1;
	if (name[-1] >= '-')
		return false;
	for (; *domain && (*domain == '.' ? *name < '-' : *name == (uint8_t)*domain); name++)
		domain++;
	return !*domain;
}

/* Is there a name outside the domain at offset @at, uncompressed and in reach of a pointer? */
static bool is_foreign(const uint8_t *bytes, size_t at, size_t end)
{
	uint8_t name[LDNS_MAX_DOMAINLEN];

	return at < POINTER_REACH && at < end && !ends_in_domain(bytes + at, end - at) &&
	       name_read(name, bytes + at, end - at, 0) && dns_scope(name) == SCOPE_FOREIGN;
}

unsigned int message_targets(const uint8_t *response, size_t length,
			     const struct question *question,
			     uint16_t targets[MESSAGE_TARGETS_MOST])
{
	const bool srv = question->type == LDNS_RR_TYPE_SRV;
	struct span it = { .end = question_end(response) };
	unsigned int left = LDNS_ANCOUNT(response), i, n = 0;

	if (LDNS_TC_WIRE(response) || LDNS_RCODE_WIRE(response) || LDNS_NSCOUNT(response) ||
	    question->type == LDNS_RR_TYPE_CNAME ||
	    (!srv && LDNS_ARCOUNT(response) != question->edns))
		return 0;
	length -= question->edns ? PACKET_OPT_SIZE : 0;
	while (left-- && n < MESSAGE_TARGETS_MOST && span_next(&it, response, length) &&
	       it.type == (srv ? LDNS_RR_TYPE_SRV : LDNS_RR_TYPE_CNAME)) {
		const size_t at = it.data + (srv ? SRV_FIXED : 0);

		if ((!srv && left) || !is_foreign(response, at, it.end))
			continue;
		for (i = 0; i < n && !name_is(response + targets[i], response + at); i++)
			;
		if (i == n)
			targets[n++] = at;
	}
	return n;
}

/* Insert a record before the OPT record. Returns the offset of its @data; 0: there is no room. */
static size_t insert(struct buffer *response, const struct question *question, size_t owner,
		     const uint8_t *fixed, const uint8_t *data, size_t size)
{
	const size_t opt = question->edns ? PACKET_OPT_SIZE : 0, length = 2 + RECORD_FIXED + size;
	uint8_t *count, *at;

	if (response->length + length > question->limit || owner >= POINTER_REACH ||
	    !buffer_room(response, length))
		return 0;
	count = response->bytes +
		(question->type == LDNS_RR_TYPE_SRV ? LDNS_ARCOUNT_OFF : LDNS_ANCOUNT_OFF);
	ldns_write_uint16(count, ldns_read_uint16(count) + 1);
	at = response->bytes + response->length - opt;
	memmove(at + length, at, opt);
	ldns_write_uint16(at, POINTER | owner);
	memcpy(at + 2, fixed, RECORD_FIXED - 2);
	ldns_write_uint16(at + RECORD_FIXED, size);
	memcpy(at + 2 + RECORD_FIXED, data, size);
	buffer_added(response, length);
	return response->length - opt - size;
}

/* Only the chain of CNAMEs from @target and the addresses at its end are believed. */
void message_append(struct buffer *response, const struct question *question, uint16_t target,
		    const uint8_t *answer, size_t length)
{
	const bool ipv6 = question->type == LDNS_RR_TYPE_AAAA;
	struct span it = { .end = question_end(answer) };
	unsigned int left = LDNS_ANCOUNT(answer), aliases = 0;
	uint8_t name[LDNS_MAX_DOMAINLEN];
	size_t owner = target;

	while (owner && left-- && span_next(&it, answer, length) &&
	       name_read(name, answer, length, it.owner)) {
		const uint8_t *fixed = answer + it.fixed;
		const size_t size = it.end - it.data;

		if (!name_is(name, response->bytes + owner) ||
		    ldns_read_uint16(fixed + 2) != LDNS_RR_CLASS_IN)
			continue;
		if (it.type == LDNS_RR_TYPE_CNAME) {
			if (++aliases > ALIASES_MOST || !name_read(name, answer, it.end, it.data))
				break;
			owner = insert(response, question, owner, fixed, name, name_size(name));
		} else if (it.type == (ipv6 ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A) &&
			   size == (ipv6 ? LDNS_IP6ADDRLEN : LDNS_IP4ADDRLEN) &&
			   !insert(response, question, owner, fixed, answer + it.data, size)) {
			owner = 0;
		}
	}
	/* Additional records are optional. */
	if ((!owner || LDNS_TC_WIRE(answer)) && question->type != LDNS_RR_TYPE_SRV)
		LDNS_TC_SET(response->bytes);
}
