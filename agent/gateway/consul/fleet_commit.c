// SPDX-License-Identifier: GPL-2.0
/* Commits the changes that a client has planned for its node. It trusts none of them. */
#include "access.h"
#include "acl/mode.h"
#include "acl/rights.h"
#include "caller.h"
#include "catalog/internal.h"
#include "fleet.h"
#include "history.h"
#include "options.h"
#include "presence.h"

#define TOKENS_MOST 256

/*
 * @lease: granted for this commit, because the plan @wanted one with that TTL. It @replaces another.
 * @stale: the client has planned from other records than the node has.
 */
struct commit {
	struct update update;
	struct store_call grant;
	struct request *request;
	uint64_t wanted, lease, replaces;
	bool stale;
};

static json_t *changes_of(const struct request *request)
{
	return json_object_get(request->json, "Changes");
}

static json_t *parse_alive(const struct request *request, json_t *given, struct fault *fault)
{
	const uint64_t ttl = body_number(given, "TTL", NODE_TIMEOUT_MOST, fault);

	if (ttl < NODE_TIMEOUT_LEAST)
		fault_set(fault, 400, "The node's TTL is too short");
	return json_pack("{ss,sI}", "Client", text_of(request->json, "Client"),
			 "TTL", (json_int_t)ttl);
}

static json_t *parse_node(json_t *given, struct fault *fault)
{
	json_object_set(given, "NodeMeta", json_object_get(given, "Meta"));
	return catalog_parse_node(given, fault);
}

/* What the member's own API would have made of it; NULL: @key is not for that record. */
static json_t *parse_record(const struct request *request, const char *key, json_t *given,
			    struct fault *fault)
{
	json_t *agent = body_typed(given, "Agent", JSON_OBJECT, fault), *record;
	const char *node = request->rest;
	char own[KEY_SIZE];

	if (layout_after(key, LAYOUT_ALIVE))
		return parse_alive(request, given, fault);
	if (layout_after(key, LAYOUT_NODE)) {
		record = parse_node(given, fault);
		layout_key(own, LAYOUT_NODE, strcmp(text_of(record, "Node"), node) ? "" : node, NULL);
	} else if (layout_after(key, LAYOUT_SERVICE)) {
		record = catalog_parse_service(node, given, "Service", fault);
		layout_key(own, LAYOUT_SERVICE, node, text_of(record, "ID"));
	} else {
		record = catalog_parse_check(node, given, fault);
		layout_key(own, LAYOUT_CHECK, node, text_of(record, "CheckID"));
	}
	if (agent)
		catalog_set(&record, "Agent", json_incref(agent));
	if (!strcmp(key, own))
		return record;
	json_decref(record);
	return NULL;
}

static bool may_change(const char *node, const char *key, bool deletes)
{
	if (!strcmp(key, KEY(LAYOUT_ALIVE, node, NULL)) ||
	    !strcmp(key, KEY(LAYOUT_NODE, node, NULL)) ||
	    !strcmp(key, KEY(LAYOUT_CHECK, node, CHECK_ALIVE)))
		return !deletes;
	return layout_after(key, KEY(LAYOUT_CHECK, node, "")) ||
	       (layout_after(key, KEY(LAYOUT_SERVICE, node, "")) &&
		strcmp(key, KEY(LAYOUT_SERVICE, node, SERVICE_SELF)));
}

static void commit_parse(struct request *request, struct fault *fault)
{
	json_t *changes = changes_of(request), *given, *record;
	const char *key;

	if (!json_is_object(changes))
		fault_set(fault, 400, "Changes must be an object");
	json_object_foreach(changes, key, given) {
		record = NULL;
		if (may_change(request->rest, key, json_is_null(given)))
			record = json_is_null(given) ? given : parse_record(request, key, given, fault);
		if (json_object_iter_set_new(changes, json_object_key_to_iter(key), record))
			fault_set(fault, 400, "A client may change only the records of its own node");
		if (fault->code)
			return;
	}
}

/* Remove those of the @services that @rights may register. */
static void services_allow(json_t *services, const struct rights *rights)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(services, next, name, value)
		if (rights && rights_allow(rights, RESOURCE_SERVICE, name, LEVEL_WRITE))
			json_object_del(services, name);
}

/* As in Consul, write access to the node covers everything but the registration of a service. */
static void commit_authorize(const struct request *request, struct fault *fault)
{
	json_t *tokens = json_object_get(request->json, "Tokens"), *services = json_object(), *value;
	struct rights *rights;
	const char *key;
	size_t i;

	json_object_foreach(changes_of(request), key, value)
		if (layout_after(key, LAYOUT_SERVICE) && !json_is_null(value) &&
		    json_object_set(services, text_of(value, "Service"), json_true()))
			fault_of_error(fault, -ENOMEM);
	services_allow(services, request->rights);
	for (i = 0; i < json_array_size(tokens) && i < TOKENS_MOST && json_object_size(services); i++) {
		rights = access_resolve(json_string_value(json_array_get(tokens, i)));
		services_allow(services, rights);
		rights_put(rights);
	}
	if (json_object_size(services))
		fault_set(fault, 403, "Permission denied: no token may register the service \"%s\"",
			  json_object_iter_key(json_object_iter(services)));
	json_decref(services);
}

static void plan_change(struct commit *commit, const char *key, json_t *record)
{
	struct update *update = &commit->update;
	const char *node = commit->request->rest;

	if (json_is_null(record))
		update_delete(update, key);
	else if (layout_after(key, LAYOUT_ALIVE))
		update_put(update, key, json_incref(record), commit->lease ?: commit->replaces);
	else if (layout_after(key, LAYOUT_NODE))
		presence_put(update, key, json_incref(record));
	else if (strcmp(key, KEY(LAYOUT_CHECK, node, CHECK_ALIVE)))
		update_put(update, key, json_incref(record), 0);
	else
		update_put(update, key, presence_check(node, commit->lease ||
				mirror_get(KEY(LAYOUT_ALIVE, node, NULL))), 0);
}

/* Returns whether the changes are to be planned. */
static bool commit_admit(struct commit *commit)
{
	const struct request *request = commit->request;
	const char *node = KEY(LAYOUT_NODE, request->rest, NULL);
	const struct record *alive = mirror_get(KEY(LAYOUT_ALIVE, request->rest, NULL));
	const bool inherited = alive && history_inherited(alive->mod);
	struct fault *fault = &commit->update.fault;
	json_t *changes = changes_of(request);
	const json_t *new;

	/* Its lease cannot be renewed, so it gets another before the node counts as dead. */
	if (inherited && !json_object_get(changes, alive->key))
		json_object_set(changes, alive->key, alive->json);
	new = json_object_get(changes, KEY(LAYOUT_ALIVE, request->rest, NULL));
	fleet_check_node(request, fault);
	commit_authorize(request, fault);
	commit->stale = json_integer_value(json_object_get(request->json, "Digest")) !=
			catalog_digest(request->rest);
	if (fault->code || commit->stale || !json_object_size(changes))
		return false;
	if (!json_object_get(changes, node) && !mirror_get(node))
		return fault_set(fault, 400, "Missing node registration");
	commit->replaces = alive ? alive->lease : 0;
	if (new && !commit->lease && (inherited || !alive || !json_equal(alive->json, new)))
		commit->wanted = json_integer_value(json_object_get(new, "TTL"));
	return !commit->wanted;
}

static void commit_plan(struct update *update)
{
	struct commit *commit = owner_of(update, struct commit, update);
	const char *key, *mark = KEY(LAYOUT_COMMIT, commit->request->rest, NULL);
	const struct record *last = mirror_get(mark);
	json_t *record;
	size_t i = 0;

	if (!update->progress && !commit_admit(commit))
		return;
	json_object_foreach(changes_of(commit->request), key, record) {
		if (i++ < update->progress)
			continue;
		plan_change(commit, key, record);
		update->progress = i;
		if (update->fault.code || update_pauses(update))
			return;
	}
	/* Otherwise a later commit could restore the digest that a late copy of this one has. */
	update_put(update, mark,
		   json_pack("[i]", last && !json_integer_value(json_array_get(last->json, 0))), 0);
}

static json_t *show_record(const struct record *record)
{
	return record ? json_pack("[IIO]", (json_int_t)record->create, (json_int_t)record->mod,
				  record->json) : json_null();
}

static void add_record(const struct record *record, void *records)
{
	catalog_set(records, record->key, show_record(record));
}

static void commit_reply(const struct commit *commit)
{
	struct request *request = commit->request;
	const char *key = KEY(LAYOUT_COMMIT, request->rest, NULL);
	json_t *records = json_object(), *value;

	if (commit->stale) {
		catalog_for_node(request->rest, add_record, &records);
	} else {
		catalog_set(&records, key, show_record(mirror_get(key)));
		json_object_foreach(changes_of(request), key, value)
			catalog_set(&records, key, show_record(mirror_get(key)));
	}
	reply_json(request, 200, json_pack("{sI,sb,so}", "Digest", catalog_digest(request->rest),
					   "Whole", commit->stale, "Records", records));
}

static void commit_granted(struct store_call *grant, const struct paxos_result *result);

static void commit_done(struct update *update)
{
	struct commit *commit = owner_of(update, struct commit, update);

	if (commit->wanted)
		return store_ask(consul->store, &commit->grant, &(struct paxos_request){
			.op = PAXOS_OP_GRANT, .ttl = commit->wanted,
		}, commit_granted);
	if (commit->lease)
		lease_revoke(update->fault.code || commit->stale ? commit->lease : commit->replaces);
	if (update->fault.code)
		reply_fault(commit->request, &update->fault);
	else
		commit_reply(commit);
}

static void commit_granted(struct store_call *grant, const struct paxos_result *result)
{
	struct commit *commit = owner_of(grant, struct commit, grant);

	commit->wanted = 0;
	commit->lease = result->lease;
	if (result->error)
		reply_error(commit->request, result->error);
	else
		update_submit(&commit->update, commit->request->rest, commit_plan, commit_done);
}

static void commit_begin(struct request *request)
{
	struct commit *commit = request_take(request, sizeof(*commit));

	if (!commit)
		return;
	commit->request = request;
	update_submit(&commit->update, request->rest, commit_plan, commit_done);
}

void fleet_commit(struct request *request)
{
	struct fault fault = { 0 };

	if (!request_json(request, JSON_OBJECT, FLEET_BODY_MOST))
		return;
	fleet_check_request(request, &fault);
	/* The answer may have the URLs and headers of the node's checks. */
	if (!(mode_now() & MODE_TOKENS) && !access_is_certified(request) &&
	    !consul->settings.allow_anonymous && caller_of(request) == CALLER_OTHER)
		fault_set(&fault, 403, FLEET_DENIED);
	if (fault.code)
		reply_fault(request, &fault);
	else
		request_compute(request, commit_parse, commit_begin);
}
