// SPDX-License-Identifier: GPL-2.0
/* The queries of /v1/health. */
#include "internal.h"

static void append_checks(json_t **checks, const char *node, const char *service_id)
{
	const struct record *check;

	for_each_check(check, node, service_id)
		catalog_append(checks, catalog_show_check(check));
}

static void answer_node(struct request *request)
{
	json_t *checks = json_array();
	const struct record *check;

	mirror_for_each(check, KEY(LAYOUT_CHECK, request->rest, ""))
		catalog_append(&checks, catalog_show_check(check));
	reply_json(request, 200, checks);
}

static void answer_checks(struct request *request)
{
	json_t *checks = json_array();
	const struct record *service;

	mirror_for_each(service, KEY(BY_NAME, request->rest, ""))
		if (catalog_wants_node(request, service))
			append_checks(&checks, record_text(service, "Node"),
				      record_text(service, "ID"));
	reply_json(request, 200, checks);
}

static void answer_state(struct request *request)
{
	const bool any = !strcmp(request->rest, STATE_ANY);
	json_t *checks = json_array();
	const struct record *check;

	mirror_for_each(check, LAYOUT_CHECK)
		if ((any || !strcmp(record_text(check, "Status"), request->rest)) &&
		    catalog_wants_node(request, check))
			catalog_append(&checks, catalog_show_check(check));
	reply_json(request, 200, checks);
}

/* The value of ?passing: 1, 0, or -EINVAL. */
static int only_passing(const struct request *request)
{
	const char *value = request_option(request, "passing") ?: "0";

	if (!*value || !strcmp(value, "1") || !strcasecmp(value, "t") || !strcasecmp(value, "true"))
		return 1;
	if (!strcmp(value, "0") || !strcasecmp(value, "f") || !strcasecmp(value, "false"))
		return 0;
	return -EINVAL;
}

static json_t *show_health(const struct record *node, const struct record *service)
{
	json_t *checks = json_array();

	append_checks(&checks, record_text(node, "Node"), "");
	append_checks(&checks, record_text(node, "Node"), record_text(service, "ID"));
	return json_pack("{so,so,so}", "Node", catalog_show_node(node),
			 "Service", catalog_show_service(service), "Checks", checks);
}

static void answer_service(struct request *request)
{
	const bool all = !only_passing(request);
	const struct record *service, *node;
	json_t *instances = json_array();

	mirror_for_each(service, KEY(BY_NAME, request->rest, "")) {
		node = catalog_node_of(service);
		if (node && catalog_wants_service(request, service) &&
		    (all || catalog_health(service) == HEALTH_PASSING))
			catalog_append(&instances, show_health(node, service));
	}
	reply_json(request, 200, instances);
}

static void get_node(struct request *request)
{
	catalog_query(request, TOPIC_NODE_CHECKS, "node name", answer_node);
}

static void get_checks(struct request *request)
{
	catalog_query(request, catalog_by_meta(request) ? WITH_META TOPIC_CHECKS : TOPIC_CHECKS,
		      "service name", answer_checks);
}

static void get_state(struct request *request)
{
	catalog_query(request, catalog_by_meta(request) ? WITH_META TOPIC_STATE : TOPIC_STATE,
		      "check state", answer_state);
}

static void get_service(struct request *request)
{
	if (only_passing(request) < 0)
		reply_text(request, 400, "Invalid value for ?passing");
	else
		catalog_query(request, TOPIC_HEALTH, "service name", answer_service);
}

const struct route health_routes[] = {
	{ HTTP_GET, "/v1/health/node/", get_node },
	{ HTTP_GET, "/v1/health/checks/", get_checks },
	{ HTTP_GET, "/v1/health/state/", get_state },
	{ HTTP_GET, "/v1/health/service/", get_service },
	{ 0 }
};
