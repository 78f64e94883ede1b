// SPDX-License-Identifier: GPL-2.0
/* The queries of /v1/health. */
#include "gateway/consul/query.h"
#include "internal.h"

static void append_checks(const struct request *request, json_t **checks, const char *node,
			  const char *service_id)
{
	const struct record *check;

	for_each_check(check, node, service_id)
		catalog_append(checks, catalog_show_check(request, check));
}

static void add_check(struct draft *draft, const struct record *check)
{
	draft_add(draft, NULL, catalog_show_check(draft->request, check));
}

static void add_check_of_node(struct draft *draft, const struct record *check)
{
	if (catalog_shows(draft->request, check))
		add_check(draft, check);
}

static bool answer_node(struct draft *draft)
{
	return draft_walk(draft, KEY(LAYOUT_CHECK, draft->request->rest, ""), "[]",
			  add_check_of_node);
}

static void add_checks_of(struct draft *draft, const struct record *service)
{
	const struct record *check;

	if (catalog_wants_node(draft->request, service))
		for_each_check(check, record_text(service, "Node"), record_text(service, "ID"))
			add_check(draft, check);
}

static bool answer_checks(struct draft *draft)
{
	return catalog_walk(draft, KEY(BY_NAME, draft->request->rest, ""), add_checks_of);
}

static void add_check_in_state(struct draft *draft, const struct record *check)
{
	const char *state = draft->request->rest;

	if ((!strcmp(state, STATE_ANY) || !strcmp(state, record_text(check, "Status"))) &&
	    catalog_wants_node(draft->request, check))
		add_check(draft, check);
}

static bool answer_state(struct draft *draft)
{
	return catalog_walk(draft, LAYOUT_CHECK, add_check_in_state);
}

/* The value of ?passing: 1, 0, or -EINVAL. */
static int only_passing(const struct request *request)
{
	const char *value = request_option(request, "passing") ?: "0";
	bool yes;

	return !*value ? 1 : parse_bool(value, &yes) ? yes : -EINVAL;
}

static json_t *show_health(const struct request *request, const struct record *node,
			   const struct record *service)
{
	json_t *checks = json_array();

	append_checks(request, &checks, record_text(node, "Node"), "");
	append_checks(request, &checks, record_text(node, "Node"), record_text(service, "ID"));
	return json_pack("{so,so,so}", "Node", catalog_show_node(node),
			 "Service", catalog_show_service(service), "Checks", checks);
}

static void add_instance(struct draft *draft, const struct record *service)
{
	const struct record *node = catalog_node_of(service);

	if (node && catalog_wants_service(draft->request, service) &&
	    (!only_passing(draft->request) || catalog_health(service) == HEALTH_PASSING))
		draft_add(draft, NULL, show_health(draft->request, node, service));
}

static bool answer_service(struct draft *draft)
{
	return catalog_walk(draft, KEY(BY_NAME, draft->request->rest, ""), add_instance);
}

static void get_node(struct request *request)
{
	catalog_query(request, TOPIC_NODE_CHECKS, "node name", answer_node);
}

static void get_checks(struct request *request)
{
	catalog_query(request, TOPIC_SERVICE, "service name", answer_checks);
}

static void get_state(struct request *request)
{
	if (*request->rest)
		query_list(request, TOPIC_STATES, answer_state);
	else
		reply_text(request, 400, "Missing check state");
}

static void get_service(struct request *request)
{
	if (only_passing(request) < 0)
		reply_text(request, 400, "Invalid value for ?passing");
	else
		catalog_query(request, TOPIC_SERVICE, "service name", answer_service);
}

const struct route health_routes[] = {
	{ HTTP_GET, "/v1/health/node/", get_node },
	{ HTTP_GET, "/v1/health/checks/", get_checks },
	{ HTTP_GET, "/v1/health/state/", get_state },
	{ HTTP_GET, "/v1/health/service/", get_service },
	{ 0 }
};
