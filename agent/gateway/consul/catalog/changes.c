// SPDX-License-Identifier: GPL-2.0
/*
 * Raises the indexes of the queries whose results a change may alter.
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

static bool same(const struct record *record, const struct record *other, const char *field)
{
	return other && json_equal(record_field(record, field), record_field(other, field));
}

static bool same_name_and_tags(const struct record *service, const struct record *other)
{
	return same(service, other, "Service") && same(service, other, "Tags");
}

static void touch_node(const struct record *node, uint64_t revision)
{
	touch(TOPIC_NODE, node, "Node", revision);
	if (*record_text(node, "ID"))
		touch(TOPIC_NODE, node, "ID", revision);
}

static void touch_instance(const struct record *service, uint64_t revision)
{
	touch(TOPIC_SERVICE, service, "Service", revision);
	touch(TOPIC_HEALTH, service, "Service", revision);
}

static void touch_checks_by_meta(const struct record *check, const struct record *service,
				 uint64_t revision)
{
	topic_touch(WITH_META TOPIC_STATE STATE_ANY, revision);
	touch(WITH_META TOPIC_STATE, check, "Status", revision);
	if (service)
		touch(WITH_META TOPIC_CHECKS, service, "Service", revision);
}

static void touch_checks(const struct record *check, const struct record *service,
			 uint64_t revision)
{
	topic_touch(TOPIC_STATE STATE_ANY, revision);
	touch(TOPIC_STATE, check, "Status", revision);
	touch(TOPIC_NODE_CHECKS, check, "Node", revision);
	if (service)
		touch(TOPIC_CHECKS, service, "Service", revision);
	touch_checks_by_meta(check, service, revision);
}

static void node_changed(const struct record *node, const struct record *other, uint64_t revision)
{
	const char *name = record_text(node, "Node");
	const struct record *service, *check;

	topic_touch(TOPIC_NODES, revision);
	touch_node(node, revision);
	mirror_for_each(service, KEY(LAYOUT_SERVICE, name, ""))
		touch_instance(service, revision);
	if (same(node, other, "Meta"))
		return;
	if (mirror_next(KEY(LAYOUT_SERVICE, name, ""), NULL))
		topic_touch(WITH_META TOPIC_SERVICES, revision);
	mirror_for_each(check, KEY(LAYOUT_CHECK, name, ""))
		touch_checks_by_meta(check, catalog_service_of(check), revision);
}

/* Does another instance list the same name and tags? To stay cheap, this asks only the first. */
static bool has_twin(const struct record *service)
{
	const struct record *other;

	mirror_for_each(other, KEY(BY_NAME, record_text(service, "Service"), ""))
		if (strcmp(other->key, service->key))
			break;
	return same_name_and_tags(service, other);
}

static void service_changed(const struct record *service, const struct record *other,
			    uint64_t revision)
{
	const struct record *node = catalog_node_of(service), *check;

	touch_instance(service, revision);
	if (node)
		touch_node(node, revision);
	if (same_name_and_tags(service, other))
		return;
	if (!has_twin(service))
		topic_touch(TOPIC_SERVICES, revision);
	topic_touch(WITH_META TOPIC_SERVICES, revision);
	for_each_check(check, record_text(service, "Node"), record_text(service, "ID"))
		touch_checks(check, service, revision);
}

static void check_changed(const struct record *check, uint64_t revision)
{
	const struct record *service = catalog_service_of(check);

	touch_checks(check, service, revision);
	if (service)
		touch(TOPIC_HEALTH, service, "Service", revision);
	if (*record_text(check, "ServiceID"))
		return;
	mirror_for_each(service, KEY(LAYOUT_SERVICE, record_text(check, "Node"), ""))
		touch(TOPIC_HEALTH, service, "Service", revision);
}

/* @record has come or gone. @other: its version on the other side of the change, or NULL. */
static void version_changed(const struct record *record, const struct record *other,
			    uint64_t revision)
{
	if (layout_after(record->key, LAYOUT_NODE))
		node_changed(record, other, revision);
	else if (layout_after(record->key, LAYOUT_SERVICE))
		service_changed(record, other, revision);
	else if (layout_after(record->key, LAYOUT_CHECK))
		check_changed(record, revision);
}

static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	if (was)
		version_changed(was, is, revision);
	if (is)
		version_changed(is, was, revision);
}

void catalog_start(void)
{
	static struct observer observer = { .changed = changed };

	mirror_observe(&observer);
}
