// SPDX-License-Identifier: GPL-2.0
/* What a query asks for: a name in its path, tags, the metadata of nodes, and an order. */
#include "gateway/consul/options.h"
#include "gateway/consul/query.h"
#include "internal.h"

/* @pair: KEY:VALUE, or KEY for an empty value. */
static bool has_meta(const struct record *record, const char *pair)
{
	const struct record *node = catalog_node_of(record);
	const char *colon = strchrnul(pair, ':'), *key, *value = NULL;
	json_t *each;

	if (!node)
		return false;
	json_object_foreach(record_field(node, "Meta"), key, each)
		if (bytes_are((struct bytes){ (const uint8_t *)pair, colon - pair }, key))
			value = json_string_value(each);
	return value && !strcmp(value, *colon ? colon + 1 : "");
}

static bool has_tag(const struct record *service, const char *wanted)
{
	return word_listed(wanted, record_field(service, "Tags"));
}

static bool has_all(const struct request *request, const char *name, const struct record *record,
		    bool (*has)(const struct record *record, const char *value))
{
	const struct parameter *parameter;

	for (parameter = request->parameters; parameter; parameter = parameter->next)
		if (!strcmp(parameter->name, name) && !has(record, parameter->value))
			return false;
	return true;
}

bool catalog_wants_node(const struct request *request, const struct record *record)
{
	return has_all(request, "node-meta", record, has_meta);
}

bool catalog_wants_service(const struct request *request, const struct record *service)
{
	return has_all(request, "tag", service, has_tag) && catalog_wants_node(request, service);
}

/* There are no network coordinates, so all other nodes are equally far away. */
bool catalog_walk(struct draft *draft, const char *prefix,
		  void (*add)(struct draft *draft, const struct record *record))
{
	const char *given = request_option(draft->request, "near") ?: "";
	const char *near = strcmp(given, "_agent") ? given : options.node;
	const bool first_pass = *near && !draft->context;
	const struct record *record = draft_next(draft, prefix);

	if (!record) {
		draft->context = near;
		return first_pass || draft_close(draft, "[]");
	}
	if (first_pass == !strcasecmp(record_text(record, "Node"), near) &&
	    catalog_shows(draft->request, record))
		add(draft, record);
	return true;
}

void catalog_query(struct request *request, const char *topic, const char *what, draft_step step)
{
	if (*request->rest)
		query_list(request, KEY(topic, request->rest, NULL), step);
	else
		reply_text(request, 400, "Missing %s", what);
}
