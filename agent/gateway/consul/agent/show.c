// SPDX-License-Identifier: GPL-2.0
/* Shows what was registered with this agent, with the latest results of its checks. */
#include "checks.h"
#include "gateway/consul/answer.h"
#include "routes.h"

/* From best to worst. */
static const struct grade {
	const char *name;
	unsigned int code;
} grades[] = { { PASSING, 200 }, { WARNING, 429 }, { CRITICAL, 503 }, { "maintenance", 503 }, {} };

static json_t *service_view(const struct record *service)
{
	json_t *json = copy_of(service->json);

	json_object_del(json, "Node");
	json_object_del(json, "Agent");
	if (!json_is_object(json_object_get(json, "Meta")))
		catalog_set(&json, "Meta", json_object());
	return json;
}

static json_t *check_view(const struct request *request, const struct record *check)
{
	json_t *json = catalog_show_check(request, check);

	catalog_set(&json, "CreateIndex", json_integer(0));
	catalog_set(&json, "ModifyIndex", json_integer(0));
	return check_overlay(record_text(check, "CheckID"), json);
}

static void add_service(struct draft *draft, const struct record *service)
{
	if (agent_of(service) && catalog_may(draft->request, service, LEVEL_READ))
		draft_add(draft, record_text(service, "ID"), service_view(service));
}

static bool list_services(struct draft *draft)
{
	return draft_walk(draft, SERVICE_KEY(""), "{}", add_service);
}

void show_services(struct request *request)
{
	answer_list(request, list_services, NULL);
}

static void add_check(struct draft *draft, const struct record *check)
{
	if (agent_of(check) && catalog_may(draft->request, check, LEVEL_READ))
		draft_add(draft, record_text(check, "CheckID"), check_view(draft->request, check));
}

static bool list_checks(struct draft *draft)
{
	return draft_walk(draft, CHECK_KEY(""), "{}", add_check);
}

void show_checks(struct request *request)
{
	answer_list(request, list_checks, NULL);
}

void show_service(struct request *request)
{
	const struct record *service = mirror_get(SERVICE_KEY(request->rest));
	json_t *json;

	if (!agent_of(service))
		return reply_text(request, 404, "unknown service ID: %s", request->rest);
	if (!catalog_may(request, service, LEVEL_READ))
		return reply_text(request, 403, RIGHTS_DENIED);
	json = service_view(service);
	catalog_set(&json, "ContentHash", json_sprintf("%016llx", (unsigned long long)service->mod));
	reply_json(request, 200, json);
}

static void worsen(const struct grade **worst, const char *name)
{
	const struct grade *grade;

	for (grade = *worst; grade->name; grade++)
		if (!strcmp(grade->name, name))
			*worst = grade;
}

static void collect_checks(const struct request *request, json_t **all, const char *service_id,
			   const struct grade **worst)
{
	const struct record *check;
	json_t *json;

	for_each_check(check, options.node, service_id) {
		if (!agent_of(check))
			continue;
		json = check_view(request, check);
		worsen(worst, is_maintenance(check) ? "maintenance" : text_of(json, "Status"));
		catalog_append(all, json);
	}
}

static json_t *health_view(const struct request *request, const struct record *service,
			   const struct grade **worst)
{
	const struct grade *grade = grades;
	json_t *checks = json_array();

	collect_checks(request, &checks, "", &grade);
	collect_checks(request, &checks, record_text(service, "ID"), &grade);
	worsen(worst, grade->name);
	return json_pack("{ss,so,so}", "AggregatedStatus", grade->name,
			 "Service", service_view(service), "Checks", checks);
}

static bool wants_text(const struct request *request)
{
	return !strcmp(request_option(request, "format") ?: "", "text");
}

/* @grade: NULL if there is no such service. */
static void reply_health(struct request *request, const struct grade *grade, json_t *json)
{
	if (!json || !wants_text(request))
		return reply_json(request, grade ? grade->code : 404, json);
	json_decref(json);
	if (grade)
		reply_text(request, grade->code, "%s", grade->name);
	else
		reply_text(request, 404, "ServiceId %s not found", request->rest);
}

void show_health_by_id(struct request *request)
{
	const struct record *service = mirror_get(SERVICE_KEY(request->rest));
	const struct grade *grade = agent_of(service) ? grades : NULL;
	json_t *json;

	if (!*request->rest)
		return reply_text(request, 500, "Bad request: Missing serviceID");
	if (grade && !catalog_may(request, service, LEVEL_READ))
		return reply_text(request, 403, RIGHTS_DENIED);
	json = grade ? health_view(request, service, &grade) :
		       json_pack("{ss,sn,sn}", "AggregatedStatus", CRITICAL, "Service", "Checks");
	reply_health(request, grade, json);
}

/* The draft's context is the worst grade so far, or NULL. */
static bool list_health(struct draft *draft)
{
	const struct record *service = draft_next(draft, SERVICE_KEY(""));
	const struct grade *grade = draft->context ?: grades;
	const struct request *request = draft->request;
	json_t *json;

	if (service) {
		if (!agent_of(service) || strcmp(record_text(service, "Service"), request->rest))
			return true;
		json = health_view(request, service, &grade);
		draft->context = grade;
		if (json && wants_text(request))
			json_decref(json);
		else
			draft_add(draft, NULL, json);
		return true;
	}
	draft->code = draft->context ? grade->code : 404;
	if (!wants_text(request))
		return draft_close(draft, "[]");
	if (!draft->context)
		return fault_set(&draft->fault, 404, "ServiceName %s Not Found", request->rest);
	draft->type = REPLY_TEXT;
	buffer_text(&draft->text, grade->name);
	return false;
}

void show_health_by_name(struct request *request)
{
	if (!*request->rest)
		reply_text(request, 500, "Bad request: Missing service Name");
	else if (request_may(request, RESOURCE_SERVICE, request->rest, LEVEL_READ))
		answer_list(request, list_health, NULL);
}
