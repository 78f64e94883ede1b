/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CATALOG_INTERNAL_H
#define _PAXOS_CONSUL_CATALOG_INTERNAL_H

/* What the files of this folder share. */

#include "gateway/consul/catalog.h"
#include "gateway/consul/draft.h"

/* The node that holds the services of paxosctl. */
#define NODE_NATIVE "paxosctl"

#define META_VALUE_MOST 512

/* A topic that ends with a slash is followed by the rest of the query's path in lower case. */
#define TOPIC_NODES		"nodes"
#define TOPIC_NODE		"node/"
#define TOPIC_SERVICES		"services"
#define TOPIC_SERVICE		"service/"
#define TOPIC_NODE_CHECKS	"node-checks/"
#define TOPIC_STATES		"states"

#define STATE_ANY "any"

#define for_each_check(check, node, service_id) \
	mirror_for_each(check, mirror_checks_of((char [KEY_SIZE]) { 0 }, node, service_id))

static inline json_t *record_field(const struct record *record, const char *name)
{
	return json_object_get(record->json, name);
}

static inline const char *text_of(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name)) ?: "";
}

/* records.c. The first two may return NULL. */
const struct record *catalog_node_of(const struct record *record);
const struct record *catalog_service_of(const struct record *check);
/* By the rules for a node or service. A check goes by those of its service, or else its node. */
bool catalog_may(const struct request *request, const struct record *record, enum level level);
/* May it be written? If not, this sets @fault. If @record is NULL, it may. */
bool catalog_require(const struct request *request, const struct record *record,
		     struct fault *fault);
/* Lists show a record only if its node may be read, too. */
bool catalog_shows(const struct request *request, const struct record *record);

/* parse.c */
bool catalog_is_name(const char *name, size_t length);
bool catalog_is_uuid(const char *text);
json_t *catalog_duration(int64_t ns);
json_t *catalog_parse_node(const json_t *given, struct fault *fault);
/* Clients written in Go send the fields that they do not use, with zero values. */
bool catalog_is_unset(json_t *value);

/* show.c. An instance is a service with its node, as /v1/catalog/service shows it. */
json_t *catalog_show_node(const struct record *node);
json_t *catalog_show_instance(const struct record *node, const struct record *service);
/* Adds the indexes of @record to @shown, and returns that or NULL. */
json_t *catalog_indexed(json_t *shown, const struct record *record);
/* Both take over @value. If that or memory is missing, the container is freed and set to NULL. */
void catalog_append(json_t **array, json_t *value);
void catalog_set(json_t **object, const char *name, json_t *value);

/* select.c: does the node of @record match ?node-meta, and @service match ?tag as well? */
bool catalog_wants_node(const struct request *request, const struct record *record);
bool catalog_wants_service(const struct request *request, const struct record *service);
/* draft_walk() for what catalog_shows(). It begins with the records of the node that ?near names. */
bool catalog_walk(struct draft *draft, const char *prefix,
		  void (*add)(struct draft *draft, const struct record *record));
/* A query for the @what at the end of the path, which must not be empty. */
void catalog_query(struct request *request, const char *topic, const char *what, draft_step step);

/* register.c */
void catalog_register(struct request *request);
void catalog_deregister(struct request *request);

/* native_record.c: the service for the instance @id, which is NAME/ID. NULL: out of memory. */
json_t *native_record(const char *id, struct bytes address);

#endif
