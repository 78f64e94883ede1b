// SPDX-License-Identifier: GPL-2.0
#include <strings.h>
#include "acl/rights.h"
#include "catalog/internal.h"
#include "dns/message.h"
#include "dns/zone.h"
#include "fleet.h"
#include "options.h"
#include "presence.h"

#define NODE_DENIED RIGHTS_DENIED ": the client's token may not write its node"

void fleet_check_request(const struct request *request, struct fault *fault)
{
	const char *node = request->rest;

	if (!*node || !catalog_is_name(node, strlen(node)) || strchr(node, '/') ||
	    !strcasecmp(node, NODE_NATIVE) || !*text_of(request->json, "Client"))
		fault_set(fault, 400, "A client needs a valid node name and an address");
	if (!rights_allow(request->rights, RESOURCE_NODE, node, LEVEL_WRITE))
		fault_set(fault, 403, NODE_DENIED);
	if (strcmp(text_of(request->json, "Datacenter"), options.datacenter) ||
	    strcmp(text_of(request->json, "Domain"), options.domain))
		fault_set(fault, 400, "The members have Datacenter = %s and Domain = %s: set the same",
			  options.datacenter, options.domain);
}

void fleet_check_node(const struct request *request, struct fault *fault)
{
	const struct record *alive = mirror_get(KEY(LAYOUT_ALIVE, request->rest, NULL));

	if (!catalog_may_node(request->rights, request->rest, LEVEL_WRITE))
		fault_set(fault, 403, NODE_DENIED);
	/* Otherwise a client could choose the checks that a member runs when it returns. */
	if (mirror_get(KEY(LAYOUT_SERVICE, request->rest, SERVICE_SELF)))
		fault_set(fault, 409,
			  "The node %s is a member's: set another NodeName, or stop that gateway and run consul force-leave",
			  request->rest);
	if (alive && strcmp(record_text(alive, "Client"), text_of(request->json, "Client")))
		fault_set(fault, 409, "The host at %s is the node %s: give each its own NodeName",
			  record_text(alive, "Client"), request->rest);
}

static void renewal_reply(struct request *request, bool renewed)
{
	reply_json(request, 200,
		   json_pack("{sI}", "Digest", renewed ? catalog_digest(request->rest) : 0));
}

static void renewal_kept(struct store_call *keep, const struct paxos_result *result)
{
	struct request *request = owner_of(keep, struct request, ask);

	if (result->error && result->error != -EKEYEXPIRED)
		reply_error(request, result->error);
	else
		renewal_reply(request, !result->error);
}

static void renewal_keep(struct request *request)
{
	const struct record *alive = mirror_get(KEY(LAYOUT_ALIVE, request->rest, NULL));
	struct fault fault = { 0 };

	fleet_check_node(request, &fault);
	/* This replica may be stale. The client's next commit finds out. */
	if (fault.code || !alive)
		renewal_reply(request, false);
	else
		store_ask(consul->store, &request->ask, &(struct paxos_request){
			.op = PAXOS_OP_KEEP, .lease = alive->lease,
		}, renewal_kept);
}

static void fleet_renew(struct request *request)
{
	struct fault fault = { 0 };

	if (!request_object(request))
		return;
	fleet_check_request(request, &fault);
	if (fault.code)
		return reply_fault(request, &fault);
	/* It needs only its own record, so it does not wait for the end of a large revision. */
	if (feed_runs())
		return renewal_keep(request);
	request_locally(request, renewal_keep);
}

static void fleet_rights(struct request *request)
{
	reply_json(request, 200, rights_describe(request->rights));
}

/* Adds the responses to the queries in @body, as many as one turn of the loop has time for. */
static void fleet_respond(struct buffer *out, struct bytes body, bool tcp, bool many)
{
	static uint8_t response[DNS_RESPONSE_MOST];

	for (size_t at = 0; at < body.length;) {
		struct question question = { .tcp = tcp };
		const size_t length = dns_draft(body.at + at, body.length - at, &question, response);

		if (!length)
			break;
		dns_count(response, question.rcode);
		if (many)
			buffer_add(out, (uint8_t [DNS_FRAME]){ length >> 8, length }, DNS_FRAME);
		buffer_add(out, response, length);
		if (!many || !question.end || out->length > DNS_RESPONSE_MOST || pace_overrun())
			break;
		at += question.end + (question.edns ? PACKET_OPT_SIZE : 0);
	}
}

static void fleet_dns(struct request *request)
{
	struct buffer out = { 0 };

	if (request->body.length > DNS_QUERY_MOST)
		return reply_text(request, 413, "The query is too long");
	/* An empty mirror would deny every name. */
	if (!feed_revision())
		return reply_text(request, 503, "The catalog is not loaded yet");
	zone_view(request_option(request, "own") ? request->rights : NULL);
	fleet_respond(&out, request->body, request_option(request, "tcp"),
		      request_option(request, "many"));
	zone_view(NULL);
	if (out.failed)
		reply_error(request, -ENOMEM);
	else
		reply_bytes(request, 200, "application/dns-message",
			    (struct bytes){ buffer_at(&out), out.length });
	buffer_free(&out);
}

const struct route fleet_routes[] = {
	{ HTTP_PUT, FLEET_RENEW, fleet_renew },
	{ HTTP_PUT, FLEET_COMMIT, fleet_commit },
	{ HTTP_GET, FLEET_RIGHTS, fleet_rights },
	{ HTTP_GET, FLEET_DNS, fleet_dns },
	{}
};
