// SPDX-License-Identifier: GPL-2.0
/* The routes below /v1/agent, and the requests that change something. */
#include <strings.h>
#include "checks.h"
#include "gateway/consul/client.h"
#include "install.h"
#include "routes.h"

/* Like Consul's agent, answer without asking the group. */
#define LOCAL(what)						\
	static void get_##what(struct request *request)		\
	{							\
		request_locally(request, show_##what);		\
	}

LOCAL(members)
LOCAL(services)
LOCAL(service)
LOCAL(checks)
LOCAL(health_by_id)
LOCAL(health_by_name)

static void get_self(struct request *request)
{
	if (request_may(request, RESOURCE_AGENT, options.node, LEVEL_READ))
		request_locally(request, show_self);
}

/* Both what the request's records replace and what they are must be writable. */
static bool may_register(const struct request *request, struct fault *fault)
{
	const char *key, *id, *name;
	const struct record *service;
	json_t *json;

	json_object_foreach(request->json, key, json) {
		catalog_require(request, mirror_get(key), fault);
		id = text_of(json, "ServiceID");
		name = text_of(json, "Service");
		service = *id ? mirror_get(SERVICE_KEY(id)) : NULL;
		if (*name)
			rights_require(request->rights, RESOURCE_SERVICE, name, LEVEL_WRITE, fault);
		else if (!*id)
			rights_require(request->rights, RESOURCE_NODE, options.node, LEVEL_WRITE,
				       fault);
		else
			catalog_require(request, service, fault);
	}
	return !fault->code;
}

static void plan_register(struct update *update)
{
	const char *replace = request_option(update->request, "replace-existing-checks");

	if (!update->scratch && !may_register(update->request, &update->fault))
		return;
	if (replace && (!*replace || !strcasecmp(replace, "true")))
		install_replacing(update, update->request->json);
	else
		install(update, update->request->json);
}

/* The request's JSON becomes the records that it defines. */
static void define_with(struct request *request, definer define, struct fault *fault)
{
	json_t *given = request->json;

	request->json = json_object();
	define(request->json, NULL, given, fault);
	json_decref(given);
}

static void as_service(struct request *request, struct fault *fault)
{
	define_with(request, define_service, fault);
}

static void as_check(struct request *request, struct fault *fault)
{
	define_with(request, define_check, fault);
}

static void register_records(struct request *request)
{
	struct fault fault = { 0 };
	const char *key;
	json_t *record;

	/* The plan decides, from a current mirror. But a refused request must renew nothing. */
	if (may_register(request, &fault))
		json_object_foreach(request->json, key, record)
			check_renew(text_of(record, "CheckID"));
	update_request(request, options.node, plan_register, "");
}

static void register_service(struct request *request)
{
	if (request_object(request))
		request_compute(request, as_service, register_records);
}

static void register_check(struct request *request)
{
	if (request_object(request))
		request_compute(request, as_check, register_records);
}

static void plan_deregister_service(struct update *update)
{
	const struct record *service = mirror_get(SERVICE_KEY(update->request->rest));

	if (agent_of(service) && catalog_require(update->request, service, &update->fault))
		catalog_delete_service(update, options.node, update->request->rest);
}

static void deregister_service(struct request *request)
{
	if (!*request->rest)
		return reply_text(request, 500, "ServiceID missing");
	update_request(request, options.node, plan_deregister_service, "");
}

static void plan_deregister_check(struct update *update)
{
	const struct record *check = mirror_get(CHECK_KEY(update->request->rest));

	if (agent_of(check) && catalog_require(update->request, check, &update->fault))
		update_delete(update, check->key);
}

static void deregister_check(struct request *request)
{
	if (!*request->rest)
		return reply_text(request, 500, "CheckID missing");
	update_request(request, options.node, plan_deregister_check, "");
}

/* The request has records if it enables maintenance. */
static void plan_maintenance(struct update *update)
{
	const char *service = update->request->rest;
	const struct record *record = *service ? mirror_get(SERVICE_KEY(service)) : NULL;
	char id[KEY_SIZE];

	if (!catalog_require(update->request, record, &update->fault))
		return;
	if (*service && !agent_of(record))
		fault_set(&update->fault, 404, "No service registered with ID \"%s\"", service);
	else if (update->request->json)
		install(update, update->request->json);
	else
		update_delete(update, CHECK_KEY(maintenance_id(id, service)));
}

static void maintain(struct request *request)
{
	const char *enable = request_option(request, "enable");
	const char *reason = request_option(request, "reason") ?: "";
	struct fault fault = { 0 };
	bool on;

	if (!enable)
		return reply_text(request, 400, "Missing value for enable");
	if (!parse_bool(enable, &on))
		return reply_text(request, 400, "Invalid value for enable: \"%s\"", enable);
	if (on) {
		request->json = json_object();
		if (!define_maintenance(request->json, request->rest, reason, &fault))
			return reply_fault(request, &fault);
	}
	update_request(request, options.node, plan_maintenance, "");
}

static void maintain_node(struct request *request)
{
	if (request_may(request, RESOURCE_NODE, options.node, LEVEL_WRITE))
		maintain(request);
}

static void maintain_service(struct request *request)
{
	if (!*request->rest)
		return reply_text(request, 400, "Missing service ID");
	maintain(request);
}

static void plan_heartbeat(struct update *update)
{
	check_plan(update, update->request->rest);
}

static void heartbeat(struct request *request)
{
	struct fault fault = { 0 };
	const char *status = body_text(request->json, "Status", &fault);
	const char *output = body_text(request->json, "Output", &fault);
	const char *id = request->rest;

	catalog_require(request, mirror_get(CHECK_KEY(id)), &fault);
	if (fault.code)
		reply_fault(request, &fault);
	else if (!status_named(status))
		reply_text(request, 400, "Invalid check status: '%s'", status);
	else if (!check_heartbeat(id, status_named(status), output))
		reply_text(request, 500, "CheckID \"%s\" does not have associated TTL", id);
	else if (check_is_stored(id))
		reply_text(request, 200, "%s", "");
	else
		update_request(request, options.node, plan_heartbeat, "");
}

/* It needs only its own check, so it does not wait for the end of a large revision. */
static void beat(struct request *request)
{
	if (feed_runs())
		heartbeat(request);
	else
		request_locally(request, heartbeat);
}

static void update_check(struct request *request)
{
	if (request_object(request))
		beat(request);
}

static void mark_check(struct request *request, const char *status)
{
	request->json = json_pack("{ss,ss}", "Status", status,
				  "Output", request_option(request, "note") ?: "");
	if (!request->json)
		return reply_json(request, 500, NULL);
	beat(request);
}

static void pass_check(struct request *request)
{
	mark_check(request, PASSING);
}

static void warn_check(struct request *request)
{
	mark_check(request, WARNING);
}

static void fail_check(struct request *request)
{
	mark_check(request, CRITICAL);
}

/* As in Consul, a node that is alive stays, and that is no error. */
static void plan_force_leave(struct update *update)
{
	const char *node = update->request->rest;
	const struct record *check = mirror_get(KEY(LAYOUT_CHECK, node, CHECK_ALIVE));

	if (!check)
		fault_set(&update->fault, 500, "agent: No node found with name '%s'", node);
	else if (!strcmp(record_text(check, "Status"), CRITICAL))
		catalog_delete_node(update, node);
}

static void force_leave(struct request *request)
{
	if (request_may(request, RESOURCE_OPERATOR, "", LEVEL_WRITE))
		update_request(request, request->rest, plan_force_leave, "");
}

static void leave(struct request *request)
{
	if (!is_client())
		reply_text(request, 501,
			   "paxos-consul does not support this on a member: paxosctl manages the members; see paxos-consul(8)");
	else if (request_may(request, RESOURCE_AGENT, options.node, LEVEL_WRITE))
		leave_request(request);
}

static void reload(struct request *request)
{
	if (request_may(request, RESOURCE_AGENT, options.node, LEVEL_WRITE))
		reload_files(request);
}

const struct route agent_routes[] = {
	{ HTTP_GET, "/v1/agent/self", get_self },
	{ HTTP_GET, "/v1/agent/members", get_members },
	{ HTTP_GET, "/v1/agent/services", get_services },
	{ HTTP_GET, "/v1/agent/service/", get_service },
	{ HTTP_GET, "/v1/agent/checks", get_checks },
	{ HTTP_GET, "/v1/agent/health/service/id/", get_health_by_id },
	{ HTTP_GET, "/v1/agent/health/service/name/", get_health_by_name },
	{ HTTP_PUT, "/v1/agent/service/register", register_service },
	{ HTTP_PUT, "/v1/agent/service/deregister/", deregister_service },
	{ HTTP_PUT, "/v1/agent/service/maintenance/", maintain_service },
	{ HTTP_PUT, "/v1/agent/maintenance", maintain_node },
	{ HTTP_PUT, "/v1/agent/check/register", register_check },
	{ HTTP_PUT, "/v1/agent/check/deregister/", deregister_check },
	{ HTTP_PUT, "/v1/agent/check/pass/", pass_check },
	{ HTTP_PUT, "/v1/agent/check/warn/", warn_check },
	{ HTTP_PUT, "/v1/agent/check/fail/", fail_check },
	{ HTTP_PUT, "/v1/agent/check/update/", update_check },
	{ HTTP_PUT, "/v1/agent/reload", reload },
	{ HTTP_PUT, "/v1/agent/leave", leave },
	{ HTTP_PUT, "/v1/agent/force-leave/", force_leave },
	{}
};
