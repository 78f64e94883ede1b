// SPDX-License-Identifier: GPL-2.0
/*
 * A query gets one response, which ldns can read, has the query's ID, and is not too large.
 * That also holds through dns_remote(), and whatever a recursor says of a host name in it.
 */
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>
#include "gateway/consul/dns.h"
#include "gateway/consul/dns/message.h"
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

static struct dns_query *remote_query;

static void remote_hold(struct dns_query *query)
{
	remote_query = query;
}

/* Be the member that dns_remote() has asked, if it has. */
static void remote_answer(bool fail)
{
	static uint8_t response[DNS_RESPONSE_MOST];
	struct dns_query *query = remote_query;

	dns_remote = NULL;
	remote_query = NULL;
	if (query)
		dns_answered(query, response, fail ? 0 :
			     dns_respond(query->bytes, query->length, query->tcp, response));
}

static void remote_at_once(struct dns_query *query)
{
	remote_query = query;
	remote_answer(false);
}

static size_t ask_tcp(const struct buffer *query, uint8_t *response, struct input *input)
{
	const int fd = outside_dial_dns();
	struct buffer out = { 0 };
	uint8_t frame[2] = { 0 };
	ssize_t n;

	if (choose(input, 2))
		dns_remote = choose(input, 2) ? remote_hold : remote_at_once;
	add_u16(&out, query->length);
	buffer_add(&out, buffer_at(query), query->length);
	for (; out.length; buffer_drop(&out, n)) {
		n = send(fd, buffer_at(&out), out.length - choose(input, out.length), MSG_NOSIGNAL);
		must(n > 0, "DNS has hung up");
		host_run();
	}
	remote_answer(rarely(input, 4));
	host_run();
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

/* Each record's owner is the question's name or the last CNAME's target. */
static void make_answer(struct buffer *out, struct input *input)
{
	const unsigned int n = choose(input, 40);
	size_t owner = LDNS_HEADER_SIZE, data;
	unsigned int i;

	LDNS_QR_SET(out->bytes);
	ldns_write_uint16(out->bytes + LDNS_ANCOUNT_OFF, n);
	for (i = 0; i < n; i++) {
		const bool alias = rarely(input, 4), ipv6 = choose(input, 2);

		add_u16(out, 0xc000 | owner);
		add_u16(out, alias ? LDNS_RR_TYPE_CNAME :
			     ipv6 ? LDNS_RR_TYPE_AAAA : LDNS_RR_TYPE_A);
		buffer_add(out, "\0\1\0\0\0\1\0\0", 8);
		data = out->length;
		if (alias) {
			buffer_add(out, "\1a", 2);
			add_u16(out, 0xc000 | owner);
			owner = data;
		} else {
			buffer_add(out, "0123456789abcdef", ipv6 ? 16 : 4);
		}
		ldns_write_uint16(out->bytes + data - 2, out->length - data);
	}
	while (rarely(input, 2))
		damage(out, input);
	if (rarely(input, 8))
		out->length -= choose(input, out->length);
}

/* Do what the gateway does with a recursor's answer, for a service at a host name. */
static void recurse(const struct buffer *query, struct input *input)
{
	static uint8_t bytes[DNS_RESPONSE_MOST];
	uint8_t asked[MESSAGE_QUERY_MOST], *copy;
	struct buffer response = { 0 }, answer = { 0 };
	uint16_t targets[MESSAGE_TARGETS_MOST];
	struct question question = { 0 };
	struct packet packet = { .bytes = bytes, .owner = LDNS_HEADER_SIZE };
	const struct target target = { .name = "db.test" };

	if (!dns_draft(buffer_at(query), query->length, &question, bytes) || !question.end)
		return;
	memset(bytes + LDNS_ANCOUNT_OFF, 0, 6);
	LDNS_RCODE_SET(bytes, 0);
	LDNS_TC_CLR(bytes);
	packet.length = question.end;
	packet.limit = question.limit - PACKET_OPT_SIZE;
	packet_target(&packet,
		      question.type == LDNS_RR_TYPE_SRV ? question.type : LDNS_RR_TYPE_CNAME,
		      &target, false);
	packet_end(&packet, &question, 0);
	if (!message_targets(bytes, packet.length, &question, targets))
		return;
	buffer_add(&response, bytes, packet.length);
	buffer_add(&answer, asked,
		   message_query(asked, bytes + targets[0], &(struct question){ 0 }));
	make_answer(&answer, input);
	copy = memcpy(malloc(answer.length), buffer_at(&answer), answer.length);
	if (message_answers(copy, answer.length, asked) && message_is_final(copy))
		message_append(&response, &question, targets[0], copy, answer.length);
	check_response(query, buffer_at(&response), response.length, false);
	free(copy);
	buffer_free(&answer);
	buffer_free(&response);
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
	recurse(&query, input);
	buffer_free(&query);
}
