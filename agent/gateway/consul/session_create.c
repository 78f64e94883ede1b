// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <sodium.h>
#include "catalog.h"
#include "options.h"
#include "session.h"
#include "uuid.h"

#define NS	   1000000000LL
#define TTL_MOST   (86400 * NS)
#define LOCK_DELAY (15 * NS)

/* The new record is the request's JSON. */
struct creation {
	struct update update;
	struct store_call grant;
	struct request *request;
	uint64_t lease;
	char id[UUID_SIZE];
};

static int64_t parse_lock_delay(const json_t *given, struct fault *fault)
{
	const int64_t delay = body_duration(given, "LockDelay", fault);

	if (!body_field(given, "LockDelay"))
		return LOCK_DELAY;
	/* Consul takes small numbers for seconds. */
	return delay < 1000 ? (int64_t)((uint64_t)delay * NS) : delay;
}

static int64_t parse_ttl(const char *text, struct fault *fault)
{
	int64_t ns = 0;

	if (*text && !parse_duration(text, &ns))
		fault_set(fault, 500, "Session TTL '%s' invalid: time: invalid duration", text);
	else if (ns && (ns < options.min_session_ttl * (NS / 1000) || ns > TTL_MOST))
		fault_set(fault, 500,
			  "Invalid Session TTL '%" PRId64 "', must be between [%gs=24h0m0s]", ns,
			  options.min_session_ttl / 1000.0);
	return ns;
}

static void add_needs(json_t *needs, const json_t *checks, struct fault *fault)
{
	const json_t *check;
	size_t i;

	json_array_foreach(checks, i, check)
		if (json_object_set(needs, json_string_value(check) ?: body_text(check, "ID", fault),
				    json_true()))
			fault_of_error(fault, -ENOMEM);
}

static json_t *parse_service_checks(const json_t *given, struct fault *fault)
{
	const json_t *checks = body_typed(given, "ServiceChecks", JSON_ARRAY, fault), *check;
	json_t *list = checks ? json_array() : json_null();
	size_t i;

	json_array_foreach(checks, i, check) {
		if (!json_is_object(check))
			fault_set(fault, 400, "Request decode failed: ServiceChecks must be objects");
		if (json_array_append_new(list, json_pack("{s:s, s:s}",
							  "ID", body_text(check, "ID", fault),
							  "Namespace", "")))
			fault_of_error(fault, -ENOMEM);
	}
	return list;
}

/* As in Consul, the older field Checks adds to NodeChecks, but if either is empty, both are. */
static json_t *parse_node_checks(const json_t *given, struct fault *fault)
{
	json_t *checks = body_strings(given, "NodeChecks", JSON_ARRAY, fault);

	if (body_given(given, "Checks") && !json_array_size(body_field(given, "Checks")))
		return json_array();
	if (body_given(given, "NodeChecks"))
		return json_incref(checks ?: json_null());
	return json_pack("[s]", CHECK_ALIVE);
}

/* Borrowed. NULL if Checks is empty, has its default value, or is cancelled by NodeChecks. */
static json_t *parse_old_checks(const json_t *given, struct fault *fault)
{
	json_t *checks = body_strings(given, "Checks", JSON_ARRAY, fault);
	const char *first = json_string_value(json_array_get(checks, 0));

	if (!first || (json_array_size(checks) == 1 && !strcmp(first, CHECK_ALIVE)))
		return NULL;
	if (body_given(given, "NodeChecks") && !json_array_size(body_field(given, "NodeChecks")))
		return NULL;
	return checks;
}

static json_t *parse_session(const json_t *given, const char *id, struct fault *fault)
{
	const char *node = body_field(given, "Node") ? body_text(given, "Node", fault) :
						       options.node;
	const char *behavior = body_text(given, "Behavior", fault);
	json_t *session, *needs;

	session = json_pack("{s:s, s:s, s:s, s:I, s:s, s:s, s:o, s:o, s:O*, s:{}}", "ID", id,
			    "Name", body_text(given, "Name", fault), "Node", node,
			    "LockDelay", (json_int_t)parse_lock_delay(given, fault),
			    "Behavior", *behavior ? behavior : "release",
			    "TTL", body_text(given, "TTL", fault),
			    "NodeChecks", parse_node_checks(given, fault),
			    "ServiceChecks", parse_service_checks(given, fault),
			    "Checks", parse_old_checks(given, fault), "Needs");
	if (!session)
		fault_of_error(fault, -ENOMEM);
	needs = json_object_get(session, "Needs");
	add_needs(needs, json_object_get(session, "Checks"), fault);
	add_needs(needs, json_object_get(session, "NodeChecks"), fault);
	add_needs(needs, json_object_get(session, "ServiceChecks"), fault);
	body_default_namespace(given, fault);
	if (!*node)
		fault_set(fault, 500, "Must provide Node");
	if (*behavior && strcmp(behavior, "release") && strcmp(behavior, "delete"))
		fault_set(fault, 500, "Invalid Behavior setting '%s'", behavior);
	return session;
}

static void creation_plan(struct update *update)
{
	const struct creation *creation = (struct creation *)update;
	json_t *session = creation->request->json, *value;
	const struct record *node = mirror_get(KEY(LAYOUT_NODE, update->node, NULL)), *check;
	const char *id;

	if (!node)
		fault_set(&update->fault, 500, "Missing node registration");
	else	/* Rules heed case, but the key does not. */
		rights_require(creation->request->rights, RESOURCE_SESSION,
			       record_text(node, "Node"), LEVEL_WRITE, &update->fault);
	json_object_foreach(json_object_get(session, "Needs"), id, value) {
		check = mirror_get(KEY(LAYOUT_CHECK, update->node, id));
		if (!check)
			fault_set(&update->fault, 500, "Missing check '%s' registration", id);
		else if (!strcmp(record_text(check, "Status"), "critical"))
			fault_set(&update->fault, 500, "Check '%s' is in critical state", id);
	}
	update_put(update, KEY(LAYOUT_SESSION, creation->id, NULL), json_incref(session), 0);
	if (creation->lease)
		update_put(update, KEY(LAYOUT_TTL, creation->id, NULL), json_array(),
			   creation->lease);
}

static void creation_done(struct update *update)
{
	const struct creation *creation = (struct creation *)update;

	if (update->fault.code) {
		lease_revoke(creation->lease);
		reply_fault(creation->request, &update->fault);
	} else {
		reply_json(creation->request, 200, json_pack("{ss}", "ID", creation->id));
	}
}

static void creation_submit(struct creation *creation)
{
	const json_t *node = json_object_get(creation->request->json, "Node");

	update_submit(&creation->update, json_string_value(node), creation_plan, creation_done);
}

static void creation_granted(struct store_call *ask, const struct paxos_result *result)
{
	struct creation *creation = owner_of(ask, struct creation, grant);

	creation->lease = result->lease;
	if (result->error)
		reply_error(creation->request, result->error);
	else
		creation_submit(creation);
}

void session_create(struct request *request)
{
	struct creation *creation = request_take(request, sizeof(*creation));
	struct fault fault = { 0 };
	json_t *given;
	sd_id128_t id;
	int64_t ttl;

	if (!creation || (request->body.length && !request_object(request)))
		return;
	randombytes_buf(&id, sizeof(id));
	creation->request = request;
	given = request->json;
	request->json = parse_session(given, uuid_text(id, creation->id), &fault);
	ttl = parse_ttl(body_text(given, "TTL", &fault), &fault);
	json_decref(given);
	rights_require(request->rights, RESOURCE_SESSION,
		       json_string_value(json_object_get(request->json, "Node")) ?: "", LEVEL_WRITE,
		       &fault);
	if (fault.code) {
		reply_fault(request, &fault);
	} else if (ttl) {
		/* As in Consul, it lasts twice its TTL. Patroni relies on that. */
		store_ask(consul->store, &creation->grant, &(struct paxos_request){
			.op = PAXOS_OP_GRANT, .ttl = 2 * ttl / (NS / 1000),
		}, creation_granted);
	} else {
		creation_submit(creation);
	}
}
