// SPDX-License-Identifier: GPL-2.0
/* Service S has the address 10.8.S.M on member M. Nothing connects to these addresses. */
#include <arpa/nameser.h>
#include <string.h>
#include "client.h"

#define SERVICES	100

bool ask_register(struct client *client)
{
	char body[128];

	if (client->asked == SERVICES)
		return false;
	snprintf(body, sizeof(body), "{\"Name\":\"s%02u\",\"Address\":\"10.8.%u.%td\",\"Port\":80}",
		 client->asked, client->asked, client - clients + 1);
	http_ask(&client->http, body, "agent/service/register");
	return true;
}

bool ask_dns(struct client *client)
{
	struct {
		HEADER header;
		char name[20];
		uint16_t type, class;
	} query = {
		{ .id = client->asked + 1, .qdcount = htons(1) },
		"\003s00\007service\006consul", htons(ns_t_a), htons(ns_c_in),
	};

	client->subject = crowd_draw(SERVICES);
	query.name[2] += client->subject / 10;
	query.name[3] += client->subject % 10;
	socket_write(&client->dns, &query, sizeof(query));
	return true;
}

bool receive_dns(struct client *client)
{
	union {
		HEADER header;
		uint8_t bytes[NS_PACKETSZ];
	} answer;
	const size_t length = socket_read(&client->dns, &answer, sizeof(answer));
	uint8_t member;

	if (length < sizeof(HEADER) || answer.header.id != (uint16_t)client->asked)
		fail("a DNS answer does not belong to its query");
	if (answer.header.rcode || ntohs(answer.header.ancount) != BENCH_MEMBERS)
		fail("service %u: DNS code %d with %d records", client->subject,
		     answer.header.rcode, ntohs(answer.header.ancount));
	for (member = 1; member <= BENCH_MEMBERS; member++) {
		const uint8_t data[] = { 0, NS_INADDRSZ, 10, 8, client->subject, member };

		if (!memmem(answer.bytes, length, data, sizeof(data)))
			fail("service %u lacks its address on member %d", client->subject, member);
	}
	return true;
}
