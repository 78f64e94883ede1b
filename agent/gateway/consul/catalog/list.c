// SPDX-License-Identifier: GPL-2.0
/* The queries of /v1/catalog. */
#include <stdlib.h>
#include "gateway/consul/options.h"
#include "gateway/consul/query.h"
#include "internal.h"

static void answer_nodes(struct request *request)
{
	json_t *nodes = json_array();
	const struct record *node;

	mirror_for_each(node, LAYOUT_NODE)
		if (catalog_wants_node(request, node))
			catalog_append(&nodes, catalog_show_node(node));
	reply_json(request, 200, nodes);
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

static void answer_services(struct request *request)
{
	json_t *sets = json_object(), *services, *set;
	const struct record *service;
	const char *name;

	mirror_for_each(service, BY_NAME)
		if (catalog_wants_node(request, service))
			collect_tags(&sets, service);
	services = sets ? json_object() : NULL;
	json_object_foreach(sets, name, set)
		catalog_set(&services, name, sorted_keys(set));
	json_decref(sets);
	reply_json(request, 200, services);
}

static void answer_service(struct request *request)
{
	const struct record *service, *node;
	json_t *instances = json_array();

	mirror_for_each(service, KEY(BY_NAME, request->rest, "")) {
		node = catalog_node_of(service);
		if (node && catalog_wants_service(request, service))
			catalog_append(&instances, catalog_show_instance(node, service));
	}
	reply_json(request, 200, instances);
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

static json_t *node_with_map(const struct record *node)
{
	json_t *services = json_object();
	const struct record *service;

	mirror_for_each(service, KEY(LAYOUT_SERVICE, record_text(node, "Node"), ""))
		catalog_set(&services, record_text(service, "ID"), catalog_show_service(service));
	return json_pack("{so,so}", "Node", catalog_show_node(node), "Services", services);
}

static json_t *node_with_list(const struct record *node)
{
	json_t *services = json_array();
	const struct record *service;

	mirror_for_each(service, KEY(LAYOUT_SERVICE, record_text(node, "Node"), ""))
		catalog_append(&services, catalog_show_service(service));
	if (services && !json_array_size(services)) {
		json_decref(services);
		services = json_null();
	}
	return json_pack("{so,so}", "Node", catalog_show_node(node), "Services", services);
}

static void answer_node(struct request *request)
{
	const struct record *node = find_node(request->rest);

	reply_json(request, 200, node ? node_with_map(node) : json_null());
}

static void answer_node_services(struct request *request)
{
	const struct record *node = find_node(request->rest);

	reply_json(request, 200,
		   node ? node_with_list(node) : json_pack("{sn,sn}", "Node", "Services"));
}

static void get_datacenters(struct request *request)
{
	reply_json(request, 200, json_pack("[s]", options.datacenter));
}

static void get_nodes(struct request *request)
{
	query_mirror(request, TOPIC_NODES, answer_nodes);
}

static void get_services(struct request *request)
{
	query_mirror(request, catalog_by_meta(request) ? WITH_META TOPIC_SERVICES : TOPIC_SERVICES,
		     answer_services);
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
