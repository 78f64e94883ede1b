/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_CATALOG_H
#define _PAXOS_CONSUL_CATALOG_H

/*
 * Nodes, services and checks. Their records have these fields, always, as the API spells them:
 *
 *	node	ID Node Address TaggedAddresses Meta
 *	service	Node ID Service Tags Address Port Meta Weights EnableTagOverride
 *		and TaggedAddresses if it has any
 *	check	Node CheckID Name Status Notes Output ServiceID Type Definition
 *
 * Services and checks that were registered with the agent also have Agent, an object that the
 * API never shows. So does a client's node. The node of any gateway has the check CHECK_ALIVE.
 */

#include "update.h"

#define CHECK_ALIVE		"serfHealth"
#define NODE_MAINTENANCE	"_node_maintenance"
#define SERVICE_MAINTENANCE	"_service_maintenance:"

enum health { HEALTH_PASSING, HEALTH_WARNING, HEALTH_CRITICAL };

/* Keep the topics of the catalog's queries up to date. */
void catalog_start(void);

/* Rules heed case, but the names of nodes do not. So this goes by the registered spelling. */
bool catalog_may_node(const struct rights *rights, const char *name, enum level level);

/* The worst status among the checks of @service and of its node. */
enum health catalog_health(const struct record *service);

/* Call @each for the records of @node, which are all that its client mirrors. */
void catalog_for_node(const char *node, void (*each)(const struct record *record, void *context),
		      void *context);
/* Of their revisions; above 0. */
json_int_t catalog_digest(const char *node);

/*
 * Validate what a client sent, and return a new record, or NULL with @fault. A service is named
 * by its field @name_field. A check's status is critical by default.
 */
json_t *catalog_parse_service(const char *node, const json_t *given, const char *name_field,
			      struct fault *fault);
json_t *catalog_parse_check(const char *node, const json_t *given, struct fault *fault);

/* What is wrong with the metadata of a service or node; NULL: nothing. */
const char *catalog_meta_problem(json_t *meta);

/* As /v1/health shows them; new references. */
json_t *catalog_show_service(const struct record *service);
json_t *catalog_show_check(const struct request *request, const struct record *check);

/* As /v1/status shows it. */
json_t *catalog_show_leader(void);

/* For plans. They delete what belongs to the service or node as well. */
void catalog_delete_service(struct update *update, const char *node, const char *id);
void catalog_delete_node(struct update *update, const char *node);

#endif
