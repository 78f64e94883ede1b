// SPDX-License-Identifier: GPL-2.0
#include <string.h>
#include <sys/param.h>
#include "../mirror.h"
#include "../dns.h"
#include "../options.h"
#include "base/metrics.h"
#include "forward.h"
#include "host.h"
#include "server.h"
#include "zone.h"

#define RCODE_BADVERS	16
#define UDP_LEAST	512
#define UDP_MOST	65507

/* Offsets in an OPT record (RFC 6891, 6.1). */
enum { OPT_UDP_SIZE = 3, OPT_VERSION = 6, OPT_FLAGS = 7, OPT_LENGTH = 9 };

static const char *const rcodes[] = {
	"NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED",
	[RCODE_BADVERS] = "BADVERS",
};

static uint64_t responses[RCODE_BADVERS + 1], truncated;

/* A dot or NUL within a label becomes a byte that no name in UTF-8 has. */
static void spell(const uint8_t *at, char text[DNS_NAME_SIZE])
{
	unsigned int length;

	while (*at) {
		for (length = *at++; length; length--, at++)
			*text++ = *at && *at != '.' ? *at : 0xff;
		if (*at)
			*text++ = '.';
	}
	*text = '\0';
}

static enum dns_scope scope_of(const char *name)
{
	if (host_within(name, options.domain))
		return SCOPE_DOMAIN;
	return host_within(name, "in-addr.arpa") || host_within(name, "ip6.arpa") ?
	       SCOPE_REVERSE : SCOPE_FOREIGN;
}

enum dns_scope dns_scope(const uint8_t *name)
{
	char text[DNS_NAME_SIZE];

	spell(name, text);
	return scope_of(text);
}

/* One question and at most an OPT record. Returns the offset after the question; 0: malformed. */
static size_t parse(const uint8_t *bytes, size_t length)
{
	static const uint8_t opt[] = { 0, 0, LDNS_RR_TYPE_OPT };
	size_t at = LDNS_HEADER_SIZE;

	if (LDNS_QDCOUNT(bytes) != 1 || LDNS_ANCOUNT(bytes) || LDNS_NSCOUNT(bytes) ||
	    LDNS_ARCOUNT(bytes) > 1)
		return 0;
	while (at < length && bytes[at] && bytes[at] <= LDNS_MAX_LABELLEN)
		at += 1 + bytes[at];
	if (at >= length || bytes[at] || at - LDNS_HEADER_SIZE >= LDNS_MAX_DOMAINLEN)
		return 0;
	at += 5;	/* the root, type and class */
	if (LDNS_ARCOUNT(bytes) &&
	    (at + PACKET_OPT_SIZE > length || memcmp(bytes + at, opt, sizeof(opt)) ||
	     at + PACKET_OPT_SIZE + ldns_read_uint16(bytes + at + OPT_LENGTH) > length))
		return 0;
	return at <= length ? at : 0;
}

static unsigned int answer(struct packet *packet, const uint8_t *query, struct question *asked)
{
	const uint8_t *end = query + asked->end, *opt = LDNS_ARCOUNT(query) ? end : NULL;
	const uint16_t type = ldns_read_uint16(end - 4), class = ldns_read_uint16(end - 2);
	const size_t offered = opt ? ldns_read_uint16(opt + OPT_UDP_SIZE) : 0;
	char name[DNS_NAME_SIZE];
	unsigned int rcode;

	asked->type = type;
	asked->edns = opt;
	asked->dnssec = opt && ldns_read_uint16(opt + OPT_FLAGS) & PACKET_DNSSEC_OK;
	asked->limit = asked->tcp ? DNS_RESPONSE_MOST : MIN(MAX(offered, UDP_LEAST), UDP_MOST);
	packet->limit = asked->limit - (asked->edns ? PACKET_OPT_SIZE : 0);
	packet_question(packet, query + LDNS_HEADER_SIZE, asked->end - LDNS_HEADER_SIZE);
	if (opt && opt[OPT_VERSION])
		return RCODE_BADVERS;
	if (LDNS_OPCODE_WIRE(query) || type == LDNS_RR_TYPE_AXFR || type == LDNS_RR_TYPE_IXFR)
		return LDNS_RCODE_NOTIMPL;
	if (class != LDNS_RR_CLASS_IN && class != LDNS_RR_CLASS_ANY)
		return LDNS_RCODE_REFUSED;
	spell(query + LDNS_HEADER_SIZE, name);
	if (options.n_recursors || dns_remote)
		asked->scope = scope_of(name);
	if (dns_remote)
		return asked->scope == SCOPE_FOREIGN ? LDNS_RCODE_REFUSED : LDNS_RCODE_SERVFAIL;
	mirror_view(mirror_before());
	rcode = zone_answer(packet, name, type);
	mirror_view(NULL);
	return rcode;
}

size_t dns_draft(const uint8_t *query, size_t length, struct question *question,
		 uint8_t response[DNS_RESPONSE_MOST])
{
	struct packet packet = { .bytes = response, .length = LDNS_HEADER_SIZE };
	unsigned int rcode;

	if (length < LDNS_HEADER_SIZE || LDNS_QR_WIRE(query))
		return 0;
	memset(response, 0, LDNS_HEADER_SIZE);
	LDNS_ID_SET(response, LDNS_ID_WIRE(query));
	response[2] = LDNS_QR_MASK | (query[2] & (LDNS_OPCODE_MASK | LDNS_RD_MASK));
	response[3] = query[3] & LDNS_CD_MASK;
	question->flags = (query[2] & LDNS_RD_MASK) << 8 |
			  (query[3] & (LDNS_AD_MASK | LDNS_CD_MASK));
	question->end = parse(query, length);
	if (question->end)
		rcode = answer(&packet, query, question);
	else
		rcode = LDNS_OPCODE_WIRE(query) ? LDNS_RCODE_NOTIMPL : LDNS_RCODE_FORMERR;
	if (rcode == LDNS_RCODE_NOERROR || rcode == LDNS_RCODE_NXDOMAIN)
		LDNS_AA_SET(response);
	packet_end(&packet, question, rcode);
	question->rcode = rcode;
	return packet.length;
}

void dns_count(const uint8_t *response, unsigned int rcode)
{
	__atomic_fetch_add(&responses[rcode], 1, __ATOMIC_RELAXED);
	if (LDNS_TC_WIRE(response))
		__atomic_fetch_add(&truncated, 1, __ATOMIC_RELAXED);
}

size_t dns_respond(const uint8_t *query, size_t length, bool tcp,
		   uint8_t response[DNS_RESPONSE_MOST])
{
	struct question question = { .tcp = tcp };
	const size_t size = dns_draft(query, length, &question, response);

	if (size)
		dns_count(response, question.rcode);
	return size;
}

void dns_metrics(struct metrics_page *page)
{
	unsigned int i;

	metrics_family(page, "dns_responses_total", "counter", "DNS responses, by their code.");
	for (i = 0; i <= RCODE_BADVERS; i++) {
		if (!rcodes[i])
			continue;
		metrics_label(page, "rcode", "%s", rcodes[i]);
		metrics_integer(page, __atomic_load_n(&responses[i], __ATOMIC_RELAXED));
	}
	metrics_single(page, "dns_truncated_total", "counter",
		       "DNS responses that had no room for all records.",
		       __atomic_load_n(&truncated, __ATOMIC_RELAXED));
	forward_metrics(page);
}
