// SPDX-License-Identifier: GPL-2.0
#include "checks.h"
#include "gateway/consul/client.h"
#include "gateway/consul/presence.h"
#include "gateway/consul/stats.h"
#include "gateway/refusal.h"
#include "install.h"

/* On a member, the store's limit applies. */
#define CLIENT_SERVICES_MAX 16384

/* A new reference to the record that replaces @old, which may be NULL. */
static json_t *successor(const struct record *old, json_t *check)
{
	const char *id = text_of(check, "CheckID");
	json_t *json;

	if (!agent_of(old) || strcmp(record_text(old, "Type"), text_of(check, "Type")))
		return json_incref(check);
	if (is_maintenance(old))
		return json_incref(old->json);
	json = copy_of(check);
	catalog_set(&json, "Status", json_string(record_text(old, "Status")));
	catalog_set(&json, "Output", json_string(record_text(old, "Output")));
	return check_is_stored(id) ? json : check_overlay(id, json);
}

static void put_check(struct update *update, json_t *records, const char *key, json_t *check)
{
	const char *id = text_of(check, "ServiceID"), *service = SERVICE_KEY(id);

	if (*id && !json_object_get(records, service) && !agent_of(mirror_get(service)))
		fault_set(&update->fault, 500, "ServiceID \"%s\" does not exist", id);
	else
		update_put(update, key, successor(mirror_get(key), check), 0);
}

/* Tags that were set through the catalog outlast reloads and restarts, if the file allows it. */
static void put_service(struct update *update, const char *key, json_t *service)
{
	json_t *agent = json_object_get(service, "Agent"), *json = copy_of(service);
	const struct record *old = mirror_get(key);

	if (json_object_get(agent, "File") && json_object_get(agent, "Tags") &&
	    json_equal(agent, agent_of(old)))
		catalog_set(&json, "Tags", json_incref(record_field(old, "Tags")));
	update_put(update, key, json, 0);
}

/* Put the records, which the update's scratch has. It may pause. */
static void put_rest(struct update *update)
{
	json_t *records = update->scratch, *json;
	const char *key;
	size_t i = 0;

	json_object_foreach(records, key, json) {
		if (i++ < update->progress)
			continue;
		if (layout_after(key, LAYOUT_CHECK))
			put_check(update, records, key, json);
		else
			put_service(update, key, json);
		update->progress = i;
		if (update->fault.code || update_pauses(update))
			return;
	}
}

/* @deleted: how many running checks the plan deletes. */
static void put_all(struct update *update, json_t *records, size_t deleted)
{
	size_t added = 0, services = stats_records(LAYOUT_SERVICE);
	const char *key;
	json_t *json;

	presence_plan(update);
	json_object_foreach(records, key, json) {
		if (is_client() && layout_after(key, LAYOUT_SERVICE) && !mirror_get(key) &&
		    ++services > CLIENT_SERVICES_MAX) {
			refusal_explain(LIMIT_CHECKS, "this client has too many services");
			fault_set(&update->fault, 429, "A client has at most %d services",
				  CLIENT_SERVICES_MAX);
			return;
		}
		added += layout_after(key, LAYOUT_CHECK) && !agent_of(mirror_get(key)) &&
			 json_object_size(json_object_get(json, "Agent"));
		if (added && checks_count() + added > CHECKS_MOST + deleted) {
			refusal_note(LIMIT_CHECKS);
			fault_set(&update->fault, 429, "A node runs at most %d checks", CHECKS_MOST);
			return;
		}
	}
	update->scratch = json_incref(records);
	put_rest(update);
}

void install(struct update *update, json_t *records)
{
	if (update->scratch)
		put_rest(update);
	else
		put_all(update, records, 0);
}

/* Delete @check unless @records has it. Returns whether one less will run. */
static bool drop_check(struct update *update, json_t *records, const struct record *check)
{
	if (json_object_get(records, check->key))
		return false;
	update_delete(update, check->key);
	return json_object_size(agent_of(check));
}

void install_replacing(struct update *update, json_t *records)
{
	const struct record *check;
	size_t deleted = 0;
	const char *key;
	json_t *json;

	if (update->scratch) {
		put_rest(update);
		return;
	}
	json_object_foreach(records, key, json) {
		if (!layout_after(key, LAYOUT_SERVICE))
			continue;
		for_each_check(check, options.node, text_of(json, "ID"))
			if (!is_maintenance(check))
				deleted += drop_check(update, records, check);
	}
	put_all(update, records, deleted);
}

static bool left_files(const struct record *record, json_t *records)
{
	return json_object_get(agent_of(record), "File") && !json_object_get(records, record->key);
}

void install_files(struct update *update, json_t *records)
{
	const struct record *record;
	size_t deleted = 0;

	if (update->scratch) {
		put_rest(update);
		return;
	}
	/* Not catalog_delete_service(): one of its checks may have moved to another service. */
	mirror_for_each(record, SERVICE_KEY(""))
		if (left_files(record, records))
			update_delete(update, record->key);
	mirror_for_each(record, CHECK_KEY(""))
		if (left_files(record, records) ||
		    left_files(mirror_get(SERVICE_KEY(record_text(record, "ServiceID"))), records))
			deleted += drop_check(update, records, record);
	put_all(update, records, deleted);
}
