// SPDX-License-Identifier: GPL-2.0
/* How nodes, services and checks belong together. */
#include "gateway/consul/fleet.h"
#include "internal.h"

const struct record *catalog_node_of(const struct record *record)
{
	return mirror_get(KEY(LAYOUT_NODE, record_text(record, "Node"), NULL));
}

const struct record *catalog_service_of(const struct record *check)
{
	const char *id = record_text(check, "ServiceID");

	return *id ? mirror_get(KEY(LAYOUT_SERVICE, record_text(check, "Node"), id)) : NULL;
}

bool catalog_may_node(const struct rights *rights, const char *name, enum level level)
{
	const struct record *node = mirror_get(KEY(LAYOUT_NODE, name, NULL));

	return rights_allow(rights, RESOURCE_NODE, node ? record_text(node, "Node") : name, level);
}

bool catalog_may(const struct request *request, const struct record *record, enum level level)
{
	const char *service = record_text(catalog_service_of(record) ?: record, "Service");

	if (*service)
		return rights_allow(request->rights, RESOURCE_SERVICE, service, level);
	return catalog_may_node(request->rights, record_text(record, "Node"), level);
}

bool catalog_require(const struct request *request, const struct record *record,
		     struct fault *fault)
{
	return !record || catalog_may(request, record, LEVEL_WRITE) ||
	       fault_set(fault, 403, RIGHTS_DENIED);
}

bool catalog_shows(const struct request *request, const struct record *record)
{
	return rights_read_all(request->rights) ||
	       (catalog_may_node(request->rights, record_text(record, "Node"), LEVEL_READ) &&
		catalog_may(request, record, LEVEL_READ));
}

static enum health worst_check(const char *node, const char *service_id, enum health worst)
{
	const struct record *check;

	for_each_check(check, node, service_id) {
		const char *status = record_text(check, "Status");

		if (!strcmp(status, "passing"))
			continue;
		if (worst == HEALTH_CRITICAL || strcmp(status, "warning"))
			return HEALTH_CRITICAL;
		worst = HEALTH_WARNING;
	}
	return worst;
}

enum health catalog_health(const struct record *service)
{
	const char *node = record_text(service, "Node");

	return worst_check(node, record_text(service, "ID"), worst_check(node, "", HEALTH_PASSING));
}

void catalog_for_node(const char *node, void (*each)(const struct record *record, void *context),
		      void *context)
{
	static const char *const singles[] = { LAYOUT_ALIVE, LAYOUT_COMMIT, LAYOUT_NODE };
	const struct record *record;
	unsigned int i;

	for (i = 0; i < sizeof(singles) / sizeof(*singles); i++) {
		record = mirror_get(KEY(singles[i], node, NULL));
		if (record)
			each(record, context);
	}
	mirror_for_each(record, KEY(LAYOUT_CHECK, node, ""))
		each(record, context);
	mirror_for_each(record, KEY(LAYOUT_SERVICE, node, ""))
		each(record, context);
}

static void digest_add(const struct record *record, void *context)
{
	uint64_t *digest = context;

	*digest = fleet_digest_add(*digest, record->mod);
}

json_int_t catalog_digest(const char *node)
{
	uint64_t digest = FLEET_DIGEST;

	catalog_for_node(node, digest_add, &digest);
	return fleet_digest_end(digest);
}
