/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_AGENT_DEFINE_H
#define _PAXOS_CONSUL_AGENT_DEFINE_H

/*
 * Turns the definitions of services and checks into records of this node. Any thread may do so.
 *
 * A record's Agent has File if it comes from a file. For a check it also has what is needed to
 * run it, under Consul's names, with durations in microseconds. For a service with
 * EnableTagOverride it has the Tags as they were defined. For a script it has Script, and at first
 * Args, which files.c takes out.
 */

#include "gateway/consul/catalog/internal.h"
#include "gateway/consul/options.h"

#define SERVICE_KEY(id)	KEY(LAYOUT_SERVICE, options.node, id)
#define CHECK_KEY(id)	KEY(LAYOUT_CHECK, options.node, id)

#define PASSING		"passing"
#define WARNING		"warning"
#define CRITICAL	"critical"

/* Unlike json_copy(), this returns all members or NULL. */
static inline json_t *copy_of(json_t *object)
{
	json_t *copy = json_object();

	if (!json_object_update(copy, object))
		return copy;
	json_decref(copy);
	return NULL;
}

/* NULL unless @record exists and was registered with the agent. */
static inline json_t *agent_of(const struct record *record)
{
	return record ? json_object_get(record->json, "Agent") : NULL;
}

static inline bool is_maintenance(const struct record *check)
{
	return !strcmp(record_text(check, "Type"), "maintenance");
}

static inline char *maintenance_id(char id[KEY_SIZE], const char *service_id)
{
	return layout_key(id, *service_id ? SERVICE_MAINTENANCE : NODE_MAINTENANCE, NULL,
			  service_id);
}

/* A static copy of @name; NULL: it is not a status. */
const char *status_named(const char *name);

typedef bool (*definer)(json_t *records, json_t *tokens, json_t *given, struct fault *fault);

/*
 * Each adds to @records, an object by the keys of the store, or returns false with @fault.
 * A file's tokens become keys of the object @tokens. For a request, that is NULL.
 */
bool define_service(json_t *records, json_t *tokens, json_t *given, struct fault *fault);
bool define_check(json_t *records, json_t *tokens, json_t *given, struct fault *fault);
bool define_file(json_t *records, json_t *tokens, json_t *given, struct fault *fault);
/* @service_id: "" for the node. */
bool define_maintenance(json_t *records, const char *service_id, const char *reason,
			struct fault *fault);

#endif
