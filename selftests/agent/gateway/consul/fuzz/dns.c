// SPDX-License-Identifier: GPL-2.0
/* A query gets one response, which ldns can read, has the query's ID, and is not too large. */
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>
#include "gateway/consul/dns/packet.h"
#include "gateway/consul/dns/server.h"
#include "fuzz.h"

static void add_u16(struct buffer *out, uint16_t number)
{
	buffer_add(out, (uint8_t []){ number >> 8, number }, 2);
}

static void add_name(struct buffer *out, struct input *input)
{
	struct buffer text = { 0 };
	const char *at;
	uint8_t length;

	make_text(&text, input, "<name>");
	trace("DNS", buffer_at(&text), text.length);
	for (at = string_of(&text); *at; at += length + (at[length] == '.')) {
		length = MIN(strcspn(at, "."), LDNS_MAX_LABELLEN);
		buffer_add(out, &length, 1);
		buffer_add(out, at, length);
	}
	buffer_add(out, "", 1);
	buffer_free(&text);
}

static void make_query(struct buffer *out, struct input *input)
{
	static const uint16_t types[] = {
		LDNS_RR_TYPE_A, LDNS_RR_TYPE_SRV, LDNS_RR_TYPE_ANY, LDNS_RR_TYPE_AAAA,
		LDNS_RR_TYPE_TXT, LDNS_RR_TYPE_PTR, LDNS_RR_TYPE_CNAME, LDNS_RR_TYPE_NS,
		LDNS_RR_TYPE_SOA, LDNS_RR_TYPE_AXFR,
	};
	const bool edns = choose(input, 2);
	struct bytes options;

	buffer_add(out, "id\1\0\0\1\0\0\0\0", 10);
	add_u16(out, edns);
	add_name(out, input);
	add_u16(out, PICK(input, types));
	add_u16(out, LDNS_RR_CLASS_IN);
	if (edns) {
		buffer_add(out, "\0\0\51", 3);
		add_u16(out, choose(input, 256) << 4);
		buffer_add(out, "\0\0\0", 4);
		options = verbatim(input, rarely(input, 4) ? 16 : 1);
		add_u16(out, options.length);
		buffer_add(out, options.at, options.length);
	}
	while (rarely(input, 6))
		damage(out, input);
	if (rarely(input, 16))
		out->length = choose(input, out->length);
	out->length = MIN(out->length, DNS_QUERY_MOST);
}

static size_t ask_udp(const struct buffer *query, uint8_t *response)
{
	/* A copy that ends where the query ends, so that ASan sees what is beyond. */
	uint8_t *copy = memcpy(malloc(query->length), buffer_at(query), query->length);
	const size_t length = dns_respond(copy, query->length, false, response);

	free(copy);
	return length;
}

static size_t ask_tcp(const struct buffer *query, uint8_t *response, struct input *input)
{
	const int fd = outside_dial_dns();
	struct buffer out = { 0 };
	uint8_t frame[2] = { 0 };
	ssize_t n;

	add_u16(&out, query->length);
	buffer_add(&out, buffer_at(query), query->length);
	for (; out.length; buffer_drop(&out, n)) {
		n = send(fd, buffer_at(&out), out.length - choose(input, out.length), MSG_NOSIGNAL);
		must(n > 0, "DNS has hung up");
		host_run();
	}
	n = read(fd, frame, sizeof(frame)) > 0 ? read(fd, response, DNS_RESPONSE_MOST) : 0;
	must(n == ldns_read_uint16(frame), "a DNS response has another length than it says");
	close(fd);
	host_run();
	buffer_free(&out);
	return n;
}

static void check_response(const struct buffer *query, const uint8_t *response, size_t length,
			   bool tcp)
{
	ldns_pkt *asked = NULL, *packet;
	size_t most = 512;

	must(length >= LDNS_HEADER_SIZE && !memcmp(response, buffer_at(query), 2) &&
	     LDNS_QR_WIRE(response), "a DNS response has the wrong header");
	must(ldns_wire2pkt(&packet, response, length) == LDNS_STATUS_OK, "a malformed DNS response");
	if (LDNS_QDCOUNT(response)) {
		must(ldns_wire2pkt(&asked, buffer_at(query), query->length) == LDNS_STATUS_OK &&
		     !ldns_rr_list_compare(ldns_pkt_question(asked), ldns_pkt_question(packet)),
		     "a DNS response has another question");
		most = MAX(most, ldns_pkt_edns_udp_size(asked));
	}
	must(tcp || length <= most, "a DNS response is too large for its client");
	ldns_pkt_free(asked);
	ldns_pkt_free(packet);
}

void ask_dns(struct input *input)
{
	static uint8_t response[DNS_RESPONSE_MOST];
	const bool tcp = rarely(input, 8);
	struct buffer query = { 0 };
	size_t length;

	make_query(&query, input);
	length = tcp ? ask_tcp(&query, response, input) : ask_udp(&query, response);
	if (query.length < LDNS_HEADER_SIZE || LDNS_QR_WIRE(buffer_at(&query)))
		must(!length, "a DNS response to what is no query");
	else
		check_response(&query, response, length, tcp);
	buffer_free(&query);
}
