// SPDX-License-Identifier: GPL-2.0
/* Records as the API shows them. The results share their members with the mirror. */
#include "gateway/consul/history.h"
#include "gateway/consul/options.h"
#include "gateway/consul/url.h"
#include "internal.h"

void catalog_append(json_t **array, json_t *value)
{
	if (!json_array_append_new(*array, value))
		return;
	json_decref(*array);
	*array = NULL;
}

void catalog_set(json_t **object, const char *name, json_t *value)
{
	if (!json_object_set_new(*object, name, value))
		return;
	json_decref(*object);
	*object = NULL;
}

/* Not json_copy(), which silently drops members if memory is short. */
static json_t *public_fields(const struct record *record)
{
	json_t *shown = json_object(), *value;
	const char *name;

	json_object_foreach(record->json, name, value)
		if (strcmp(name, "Agent"))
			catalog_set(&shown, name, json_incref(value));
	return shown;
}

json_t *catalog_indexed(json_t *shown, const struct record *record)
{
	catalog_set(&shown, "CreateIndex", json_integer(record->create));
	catalog_set(&shown, "ModifyIndex", json_integer(history_index(record->mod)));
	return shown;
}

static json_t *no_proxy(void)
{
	return json_pack("{s{},s{}}", "MeshGateway", "Expose");
}

/* A copy of @object, without the secrets of the URL in its member @name. */
static json_t *with_public_url(json_t *object, const char *name)
{
	const char *url = json_string_value(json_object_get(object, name));
	json_t *shown = json_copy(object);
	char *text = url ? malloc(strlen(url) + 1) : NULL;

	if (url)
		catalog_set(&shown, name,
			    text ? json_string(url_public(text, strlen(url) + 1, url)) : NULL);
	free(text);
	return shown;
}

/* The record has paxosctl's whole address, or gateways of 1.6 would keep rewriting it. */
static json_t *public_meta(const struct record *service)
{
	json_t *meta = record_field(service, "Meta");

	return strcmp(record_text(service, "Node"), NODE_NATIVE) ? json_incref(meta) :
								   with_public_url(meta, "address");
}

json_t *catalog_show_node(const struct record *node)
{
	json_t *shown = public_fields(node);

	catalog_set(&shown, "Datacenter", json_string(options.datacenter));
	return catalog_indexed(shown, node);
}

json_t *catalog_show_service(const struct record *service)
{
	json_t *shown = public_fields(service);

	json_object_del(shown, "Node");
	if (json_is_object(record_field(service, "Meta")))
		catalog_set(&shown, "Meta", public_meta(service));
	catalog_set(&shown, "Proxy", no_proxy());
	catalog_set(&shown, "Connect", json_object());
	return catalog_indexed(shown, service);
}

static void show_time(json_t **shown, const struct record *check, const char *name)
{
	const json_t *us = json_object_get(record_field(check, "Agent"), name);

	if (json_integer_value(us) > 0 && json_integer_value(us) <= INT64_MAX / 1000)
		catalog_set(shown, name, catalog_duration(json_integer_value(us) * 1000));
}

json_t *catalog_show_check(const struct request *request, const struct record *check)
{
	const struct record *service = catalog_service_of(check);
	const char *name = service ? record_text(service, "Service") : "";
	json_t *tags = service ? record_field(service, "Tags") : NULL;
	json_t *shown = public_fields(check), *definition = record_field(check, "Definition");

	/* An external monitor needs all of it, but that also writes the check's results. */
	if (json_object_size(definition) && !catalog_may(request, check, LEVEL_WRITE)) {
		definition = with_public_url(definition, "HTTP");
		json_object_del(definition, "Header");
		json_object_del(definition, "Body");
		catalog_set(&shown, "Definition", definition);
	}
	show_time(&shown, check, "Interval");
	show_time(&shown, check, "Timeout");
	catalog_set(&shown, "ServiceName", json_string(name));
	catalog_set(&shown, "ServiceTags", json_incref(tags) ?: json_array());
	return catalog_indexed(shown, check);
}

json_t *catalog_show_instance(const struct record *node, const struct record *service)
{
	json_t *meta = record_field(service, "Meta"), *shown;

	shown = json_pack("{sO?,sO?,sO?,ss,sO?,sO?,ss,sO?,sO?,sO?,sO?,sO*,sO?,so,sO?,sO?,so,s{}}",
			  "ID", record_field(node, "ID"),
			  "Node", record_field(node, "Node"),
			  "Address", record_field(node, "Address"),
			  "Datacenter", options.datacenter,
			  "TaggedAddresses", record_field(node, "TaggedAddresses"),
			  "NodeMeta", record_field(node, "Meta"),
			  "ServiceKind", "",
			  "ServiceID", record_field(service, "ID"),
			  "ServiceName", record_field(service, "Service"),
			  "ServiceTags", record_field(service, "Tags"),
			  "ServiceAddress", record_field(service, "Address"),
			  "ServiceTaggedAddresses", record_field(service, "TaggedAddresses"),
			  "ServiceWeights", record_field(service, "Weights"),
			  "ServiceMeta", json_is_object(meta) ? public_meta(service) : json_object(),
			  "ServicePort", record_field(service, "Port"),
			  "ServiceEnableTagOverride", record_field(service, "EnableTagOverride"),
			  "ServiceProxy", no_proxy(),
			  "ServiceConnect");
	return catalog_indexed(shown, service);
}
