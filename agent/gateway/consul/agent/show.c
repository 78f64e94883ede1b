// SPDX-License-Identifier: GPL-2.0
/* Shows what was registered with this agent, with the latest results of its checks. */
#include "checks.h"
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

static json_t *check_view(const struct record *check)
{
	json_t *json = catalog_show_check(check);

	catalog_set(&json, "CreateIndex", json_integer(0));
	catalog_set(&json, "ModifyIndex", json_integer(0));
	return check_overlay(record_text(check, "CheckID"), json);
}

static void show_all(struct request *request, const char *prefix,
		     json_t *(*view)(const struct record *record))
{
	const struct record *record;
	json_t *all = json_object();

	mirror_for_each(record, prefix)
		if (agent_of(record))
			catalog_set(&all, layout_after(record->key, prefix), view(record));
	reply_json(request, 200, all);
}

void show_services(struct request *request)
{
	show_all(request, SERVICE_KEY(""), service_view);
}

void show_checks(struct request *request)
{
	show_all(request, CHECK_KEY(""), check_view);
}

void show_service(struct request *request)
{
	const struct record *service = mirror_get(SERVICE_KEY(request->rest));
	json_t *json;

	if (!agent_of(service))
		return reply_text(request, 404, "unknown service ID: %s", request->rest);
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

static void collect_checks(json_t **all, const char *service_id, const struct grade **worst)
{
	const struct record *check;
	json_t *json;

	for_each_check(check, options.node, service_id) {
		if (!agent_of(check))
			continue;
		json = check_view(check);
		worsen(worst, is_maintenance(check) ? "maintenance" : text_of(json, "Status"));
		catalog_append(all, json);
	}
}

static json_t *health_view(const struct record *service, const struct grade **worst)
{
	const struct grade *grade = grades;
	json_t *checks = json_array();

	collect_checks(&checks, "", &grade);
	collect_checks(&checks, record_text(service, "ID"), &grade);
	worsen(worst, grade->name);
	return json_pack("{ss,so,so}", "AggregatedStatus", grade->name,
			 "Service", service_view(service), "Checks", checks);
}

/* @grade: NULL if there is no such service. */
static void reply_health(struct request *request, const struct grade *grade, json_t *json)
{
	if (!json || strcmp(request_option(request, "format") ?: "", "text"))
		return reply_json(request, grade ? grade->code : 404, json);
	json_decref(json);
	if (grade)
		reply_text(request, grade->code, "%s", grade->name);
	else
		reply_text(request, 404, "Service %s not found", request->rest);
}

void show_health_by_id(struct request *request)
{
	const struct record *service = mirror_get(SERVICE_KEY(request->rest));
	const struct grade *grade = agent_of(service) ? grades : NULL;
	json_t *json;

	if (!*request->rest)
		return reply_text(request, 500, "Bad request: Missing serviceID");
	json = grade ? health_view(service, &grade) :
		       json_pack("{ss,sn,sn}", "AggregatedStatus", CRITICAL, "Service", "Checks");
	reply_health(request, grade, json);
}

void show_health_by_name(struct request *request)
{
	const struct grade *grade = grades;
	const struct record *service;
	json_t *all;

	if (!*request->rest)
		return reply_text(request, 500, "Bad request: Missing service Name");
	all = json_array();
	mirror_for_each(service, SERVICE_KEY(""))
		if (agent_of(service) && !strcmp(record_text(service, "Service"), request->rest))
			catalog_append(&all, health_view(service, &grade));
	reply_health(request, json_array_size(all) ? grade : NULL, all);
}
