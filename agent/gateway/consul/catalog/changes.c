// SPDX-License-Identifier: GPL-2.0
/*
 * Raises the indexes of the queries that a change concerns, even if their results stay the same.
 * As in Consul, clients take the index of a summary, such as the list of services, as the signal
 * to read the instances again.
 *
 * Each change is judged against the mirror as it is at that moment, so the order within a
 * revision does not matter: of a check and its service, the one that comes last or goes first
 * finds the other.
 */
#include "gateway/consul/topic.h"
#include "internal.h"

static void touch(const char *topic, const struct record *record, const char *field,
		  uint64_t revision)
{
	topic_touch(KEY(topic, record_text(record, field), NULL), revision);
}

static void touch_node(const struct record *node, uint64_t revision)
{
	touch(TOPIC_NODE, node, "Node", revision);
	if (*record_text(node, "ID"))
		touch(TOPIC_NODE, node, "ID", revision);
}

static void touch_services_of(const struct record *record, uint64_t revision)
{
	const struct record *service;

	mirror_for_each(service, KEY(LAYOUT_SERVICE, record_text(record, "Node"), ""))
		touch(TOPIC_SERVICE, service, "Service", revision);
}

static void node_changed(const struct record *node, uint64_t revision)
{
	topic_touch(TOPIC_NODES, revision);
	topic_touch(TOPIC_SERVICES, revision);
	touch_node(node, revision);
	touch_services_of(node, revision);
}

/* Of the node of @record. */
static void service_list_changed(const struct record *record, uint64_t revision)
{
	const struct record *node = catalog_node_of(record);

	topic_touch(TOPIC_SERVICES, revision);
	if (node)
		touch_node(node, revision);
}

static void service_changed(const struct record *service, uint64_t revision)
{
	touch(TOPIC_SERVICE, service, "Service", revision);
	service_list_changed(service, revision);
}

static void check_changed(const struct record *check, uint64_t revision)
{
	const struct record *service = catalog_service_of(check);

	if (service)
		touch(TOPIC_SERVICE, service, "Service", revision);
	if (!*record_text(check, "ServiceID"))
		touch_services_of(check, revision);
}

/* @record has come or gone. */
static void version_changed(const struct record *record, uint64_t revision)
{
	if (layout_after(record->key, LAYOUT_NODE))
		node_changed(record, revision);
	else if (layout_after(record->key, LAYOUT_SERVICE))
		service_changed(record, revision);
	else if (layout_after(record->key, LAYOUT_CHECK))
		check_changed(record, revision);
	else
		return;
	topic_touch(TOPIC_STATES, revision);
	touch(TOPIC_NODE_CHECKS, record, "Node", revision);
}

static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	if (was)
		version_changed(was, revision);
	if (is)
		version_changed(is, revision);
	/* Consul counts the removal of a node's own check as a change of its services. */
	else if (was && layout_after(was->key, LAYOUT_CHECK) && !*record_text(was, "ServiceID"))
		service_list_changed(was, revision);
}

void catalog_start(void)
{
	static struct observer observer = { .changed = changed };

	mirror_observe(&observer);
}
