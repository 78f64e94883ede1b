// SPDX-License-Identifier: GPL-2.0
/* Adds and deletes records: /v1/catalog/register and deregister. */
#include "gateway/consul/options.h"
#include "internal.h"

void catalog_delete_service(struct update *update, const char *node, const char *id)
{
	const struct record *check;

	/* That would select the checks of the node. */
	if (!*id)
		return;
	update_delete(update, KEY(LAYOUT_SERVICE, node, id));
	for_each_check(check, node, id)
		update_delete(update, check->key);
}

void catalog_delete_node(struct update *update, const char *node)
{
	const struct record *record;

	update_delete(update, KEY(LAYOUT_NODE, node, NULL));
	update_delete(update, KEY(LAYOUT_COMMIT, node, NULL));
	mirror_for_each(record, KEY(LAYOUT_SERVICE, node, ""))
		update_delete(update, record->key);
	mirror_for_each(record, KEY(LAYOUT_CHECK, node, ""))
		update_delete(update, record->key);
}

/* Takes over @record. What an agent has registered remains the agent's. */
static void put(struct update *update, const char *key, json_t *record)
{
	const struct record *old = mirror_get(key);
	json_t *agent = old ? record_field(old, "Agent") : NULL;

	catalog_require(update->request, old, &update->fault);
	if (agent)
		catalog_set(&record, "Agent", json_incref(agent));
	update_put(update, key, record, 0);
}

/* A node that is alive keeps its name from nodes with other IDs. */
static bool is_reserved(const struct record *node, const char *id)
{
	const char *name = record_text(node, "Node"), *owner = record_text(node, "ID");
	const struct record *alive = mirror_get(KEY(LAYOUT_CHECK, name, CHECK_ALIVE));

	return *id && *owner && strcasecmp(id, owner) && alive &&
	       strcmp(record_text(alive, "Status"), "critical");
}

static bool same_field(const struct record *old, const json_t *record, const char *name)
{
	json_t *was = record_field(old, name), *is = json_object_get(record, name);

	return json_equal(was, is) || (catalog_is_unset(was) && catalog_is_unset(is));
}

/* Without the right to write a node, a client may only repeat it. True: it is not to be written. */
static bool leaves_node(struct update *update, const struct record *old, const json_t *record)
{
	const struct request *request = update->request;

	/* The two may differ in case. */
	if (rights_allow(request->rights, RESOURCE_NODE, text_of(record, "Node"), LEVEL_WRITE) &&
	    (!old || catalog_may(request, old, LEVEL_WRITE)))
		return false;
	if (!old || !same_field(old, record, "ID") || !same_field(old, record, "Node") ||
	    !same_field(old, record, "Address") || !same_field(old, record, "TaggedAddresses") ||
	    !same_field(old, record, "Meta"))
		fault_set(&update->fault, 403, RIGHTS_DENIED);
	return true;
}

static void plan_node(struct update *update, const char *node, const json_t *given)
{
	json_t *record = catalog_parse_node(given, &update->fault);
	const char *key = KEY(LAYOUT_NODE, node, NULL);
	const struct record *old = mirror_get(key);

	if (record && !(old && body_bool(given, "SkipNodeUpdate", &update->fault)) &&
	    !leaves_node(update, old, record)) {
		if (old && is_reserved(old, text_of(record, "ID")))
			fault_set(&update->fault, 500, "Node name %s is reserved by node %s", node,
				  record_text(old, "ID"));
		else
			put(update, key, json_incref(record));
	}
	json_decref(record);
}

/* Add a check to @checks, by its ID, so that the last one of each ID counts. */
static void collect_check(json_t *checks, const char *node, const json_t *given, const char *added,
			  struct fault *fault)
{
	const char *its_node, *service;
	json_t *check;

	if (!json_is_object(given))
		fault_set(fault, 400, "Request decode failed: a check must be an object");
	if (fault->code)
		return;
	its_node = body_text(given, "Node", fault);
	if (*its_node && strcasecmp(its_node, node))
		fault_set(fault, 500, "The check's node does not match node \"%s\"", node);
	if (!*body_text(given, "CheckID", fault) && !*body_text(given, "Name", fault))
		fault_set(fault, 500, "Must provide check ID or name");
	check = catalog_parse_check(node, given, fault);
	service = text_of(check, "ServiceID");
	if (*service && strcmp(service, added) && !mirror_get(KEY(LAYOUT_SERVICE, node, service)))
		fault_set(fault, 500, "Missing service registration on node \"%s\"", node);
	if (check && json_object_set_new(checks, text_of(check, "CheckID"), check))
		fault_of_error(fault, -ENOMEM);
}

/* Gateways act on these IDs, whichever service the check claims to belong to. */
static bool concerns_node(const json_t *check)
{
	const char *id = text_of(check, "CheckID"), *service = text_of(check, "ServiceID");

	return !*service || !strcmp(id, CHECK_ALIVE) || !strcmp(id, NODE_MAINTENANCE) ||
	       strcmp(layout_after(id, SERVICE_MAINTENANCE) ?: service, service);
}

/* The service in the same request was checked already. */
static void require_owner(struct update *update, const char *node, const json_t *check,
			  const char *added)
{
	const char *id = text_of(check, "ServiceID");

	if (concerns_node(check) && !catalog_may_node(update->request->rights, node, LEVEL_WRITE))
		fault_set(&update->fault, 403, RIGHTS_DENIED);
	else if (*id && strcmp(id, added))
		catalog_require(update->request, mirror_get(KEY(LAYOUT_SERVICE, node, id)),
				&update->fault);
}

/* @added: the ID of the service in the same request, or "". */
static void plan_checks(struct update *update, const char *node, const json_t *given,
			const char *added)
{
	struct fault *fault = &update->fault;
	json_t *several = body_typed(given, "Checks", JSON_ARRAY, fault);
	json_t *single = body_typed(given, "Check", JSON_OBJECT, fault);
	const size_t n = json_array_size(several);
	json_t *checks = update->scratch;
	void *next;

	while (!fault->code && update->progress < n + !!single) {
		collect_check(checks, node, json_array_get(several, update->progress++) ?: single,
			      added, fault);
		if (update_pauses(update))
			return;
	}
	while (!fault->code && (next = json_object_iter(checks))) {
		require_owner(update, node, json_object_iter_value(next), added);
		put(update, KEY(LAYOUT_CHECK, node, json_object_iter_key(next)),
		    json_incref(json_object_iter_value(next)));
		json_object_del(checks, json_object_iter_key(next));
		if (update_pauses(update))
			return;
	}
}

static void plan_register(struct update *update)
{
	const json_t *given = update->request->json;
	const json_t *service = body_typed(given, "Service", JSON_OBJECT, &update->fault);
	const char *node = body_text(given, "Node", &update->fault);
	const bool begins = !update->scratch;
	json_t *record = NULL;

	if (begins) {
		update->scratch = json_object();
		plan_node(update, node, given);
	}
	if (service)
		record = catalog_parse_service(node, service, "Service", &update->fault);
	if (record && begins && rights_require(update->request->rights, RESOURCE_SERVICE,
					       text_of(record, "Service"), LEVEL_WRITE,
					       &update->fault))
		put(update, KEY(LAYOUT_SERVICE, node, text_of(record, "ID")), json_incref(record));
	plan_checks(update, node, given, text_of(record, "ID"));
	json_decref(record);
}

/* Who may write a node may remove all that it has. */
static bool may_deregister(struct update *update, const char *node, const char *service,
			   const char *check)
{
	const char *id = *service ? service : check;
	const struct record *record;

	if (catalog_may_node(update->request->rights, node, LEVEL_WRITE))
		return true;
	if (!*id)
		return fault_set(&update->fault, 403, RIGHTS_DENIED);
	record = mirror_get(KEY(*service ? LAYOUT_SERVICE : LAYOUT_CHECK, node, id));
	if (!record)
		return fault_set(&update->fault, 500, "Unknown %s '%s'",
				 *service ? "service" : "check", id);
	return catalog_require(update->request, record, &update->fault);
}

static void plan_deregister(struct update *update)
{
	const json_t *given = update->request->json;
	const char *service = body_text(given, "ServiceID", &update->fault);
	const char *check = body_text(given, "CheckID", &update->fault);
	const char *node = body_text(given, "Node", &update->fault);

	if (update->fault.code || !may_deregister(update, node, service, check))
		return;
	if (*service)
		catalog_delete_service(update, node, service);
	else if (*check)
		update_delete(update, KEY(LAYOUT_CHECK, node, check));
	else
		catalog_delete_node(update, node);
}

static void submit(struct request *request, void (*plan)(struct update *update))
{
	const json_t *given = request_object(request);
	const char *node, *datacenter;
	struct fault fault = { 0 };

	if (!given)
		return;
	node = body_text(given, "Node", &fault);
	datacenter = body_text(given, "Datacenter", &fault);
	body_default_namespace(given, &fault);
	if (*datacenter && strcmp(datacenter, options.datacenter))
		fault_set(&fault, 500, "No path to datacenter");
	if (!*node)
		fault_set(&fault, 500, "Must provide node");
	if (!strcasecmp(node, NODE_NATIVE))
		fault_set(&fault, 400, "Node %s is reserved for paxosctl service register", node);
	if (fault.code)
		reply_fault(request, &fault);
	else
		update_request(request, node, plan, "true");
}

void catalog_register(struct request *request)
{
	submit(request, plan_register);
}

void catalog_deregister(struct request *request)
{
	submit(request, plan_deregister);
}
