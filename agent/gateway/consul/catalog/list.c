// SPDX-License-Identifier: GPL-2.0
/* The queries of /v1/catalog. */
#include <stdlib.h>
#include "gateway/consul/filter.h"
#include "gateway/consul/options.h"
#include "gateway/consul/print.h"
#include "gateway/consul/query.h"
#include "internal.h"

static void add_node(struct draft *draft, const struct record *node)
{
	if (catalog_wants_node(draft->request, node))
		draft_add(draft, NULL, catalog_show_node(node));
}

static bool answer_nodes(struct draft *draft)
{
	return catalog_walk(draft, LAYOUT_NODE, add_node);
}

/* @sets has an object for each name of a service, whose keys are the tags. */
static void collect_tags(json_t **sets, const struct record *service)
{
	const char *name = record_text(service, "Service");
	json_t *set = json_incref(json_object_get(*sets, name)) ?: json_object();
	json_t *tags = record_field(service, "Tags"), *tag;
	size_t i;

	json_array_foreach(tags, i, tag)
		catalog_set(&set, json_string_value(tag) ?: "", json_null());
	catalog_set(sets, name, set);
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static json_t *sorted_keys(json_t *set)
{
	const char **keys = calloc(json_object_size(set) + 1, sizeof(*keys)), *key;
	json_t *sorted, *value;
	size_t i, n = 0;

	if (!keys)
		return NULL;
	json_object_foreach(set, key, value)
		keys[n++] = key;
	qsort(keys, n, sizeof(*keys), by_text);
	sorted = json_array();
	for (i = 0; i < n; i++)
		catalog_append(&sorted, json_string(keys[i]));
	free(keys);
	return sorted;
}

static bool filter_wants(struct draft *draft, const struct record *service)
{
	const struct record *node;
	json_t *instance;
	bool wants;

	if (!draft->request->filter)
		return true;
	node = catalog_node_of(service);
	instance = node ? catalog_show_instance(node, service) : NULL;
	draft->text.failed |= node && !instance;
	wants = instance && filter_accepts(draft->request->filter, instance, &draft->fault);
	json_decref(instance);
	return wants;
}

/* Names that differ only in case are listed among each other, so collect them together. */
static bool answer_services(struct draft *draft)
{
	const struct record *last = draft->at, *service = draft_next(draft, BY_NAME);
	const char *name;
	json_t *set;

	if (!last || !service ||
	    strcasecmp(record_text(last, "Service"), record_text(service, "Service"))) {
		json_object_foreach(draft->json, name, set)
			draft_write(draft, name, sorted_keys(set));
		json_decref(draft->json);
		draft->json = json_object();
	}
	if (!service)
		return draft_close(draft, "{}");
	/* A filter would reveal the fields of the node. */
	if ((draft->request->filter || request_option(draft->request, "node-meta") ?
		     catalog_shows(draft->request, service) :
		     catalog_may(draft->request, service, LEVEL_READ)) &&
	    catalog_wants_node(draft->request, service) && filter_wants(draft, service))
		collect_tags(&draft->json, service);
	draft->text.failed |= !draft->json;
	return true;
}

static void add_instance(struct draft *draft, const struct record *service)
{
	const struct record *node = catalog_node_of(service);

	if (node && catalog_wants_service(draft->request, service))
		draft_add(draft, NULL, catalog_show_instance(node, service));
}

static bool answer_service(struct draft *draft)
{
	return catalog_walk(draft, KEY(BY_NAME, draft->request->rest, ""), add_instance);
}

static const struct record *find_node(const char *name_or_id)
{
	const struct record *node = mirror_get(KEY(LAYOUT_NODE, name_or_id, NULL));

	if (node || !catalog_is_uuid(name_or_id))
		return node;
	mirror_for_each(node, LAYOUT_NODE)
		if (!strcasecmp(record_text(node, "ID"), name_or_id))
			break;
	return node;
}

/* A step that shows a node, and its services as a map or a list. */
static bool node_with_services(struct draft *draft, bool map)
{
	const struct record *node = draft->context ?: find_node(draft->request->rest), *service;

	if (!node || !catalog_may(draft->request, node, LEVEL_READ)) {
		buffer_text(&draft->text, map ? "null" : "{\"Node\":null,\"Services\":null}");
		return false;
	}
	if (!draft->context) {
		buffer_text(&draft->text, "{\"Node\":");
		print_json(&draft->text, catalog_show_node(node));
		buffer_text(&draft->text, ",\"Services\":");
		draft->context = node;
	}
	service = draft_next(draft, KEY(LAYOUT_SERVICE, record_text(node, "Node"), ""));
	if (service) {
		if (catalog_may(draft->request, service, LEVEL_READ))
			draft_add(draft, map ? record_text(service, "ID") : NULL,
				  catalog_show_service(service));
		return true;
	}
	if (map || draft->items || draft->request->filter)
		draft_close(draft, map ? "{}" : "[]");
	else
		buffer_text(&draft->text, "null");
	buffer_text(&draft->text, "}");
	return false;
}

static bool answer_node(struct draft *draft)
{
	return node_with_services(draft, true);
}

static bool answer_node_services(struct draft *draft)
{
	return node_with_services(draft, false);
}

static void get_datacenters(struct request *request)
{
	reply_json(request, 200, json_pack("[s]", options.datacenter));
}

static void get_nodes(struct request *request)
{
	query_list(request, TOPIC_NODES, answer_nodes);
}

static void get_services(struct request *request)
{
	query_list(request, TOPIC_SERVICES, answer_services);
}

static void get_service(struct request *request)
{
	catalog_query(request, TOPIC_SERVICE, "service name", answer_service);
}

static void get_node(struct request *request)
{
	catalog_query(request, TOPIC_NODE, "node name", answer_node);
}

static void get_node_services(struct request *request)
{
	catalog_query(request, TOPIC_NODE, "node name", answer_node_services);
}

const struct route catalog_routes[] = {
	{ HTTP_PUT, "/v1/catalog/register", catalog_register },
	{ HTTP_PUT, "/v1/catalog/deregister", catalog_deregister },
	{ HTTP_GET, "/v1/catalog/datacenters", get_datacenters },
	{ HTTP_GET, "/v1/catalog/nodes", get_nodes },
	{ HTTP_GET, "/v1/catalog/services", get_services },
	{ HTTP_GET, "/v1/catalog/service/", get_service },
	{ HTTP_GET, "/v1/catalog/node/", get_node },
	{ HTTP_GET, "/v1/catalog/node-services/", get_node_services },
	{ 0 }
};
