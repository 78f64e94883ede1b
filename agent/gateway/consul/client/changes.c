// SPDX-License-Identifier: GPL-2.0
/*
 * Plans the next commit, which brings the catalog closer to the mirror. What needs neither a
 * service's token nor room in the store is part of every commit, so no refused unit holds it up.
 */
#include "gateway/consul/fleet.h"
#include "gateway/consul/presence.h"
#include "own.h"

/* Of one commit. Each unit may have a token, of which a member tries 256. */
#define BYTES_MAX (FLEET_BODY_MOST / 4)
#define UNITS_MAX 64

static bool changes_fit(struct changes *changes)
{
	changes->more |= changes->bytes > BYTES_MAX;
	return changes->bytes <= BYTES_MAX;
}

/* Takes over @record. */
static void changes_add(struct changes *changes, const char *key, json_t *record)
{
	changes->bytes += strlen(key) + json_dumpb(record, NULL, 0, JSON_COMPACT);
	catalog_set(&changes->json, key, record);
}

/* The same, unless the catalog has it. */
static void changes_set(struct changes *changes, const struct catalog_view *view, const char *key,
			json_t *record)
{
	if (json_equal(listed(view->records, key), record))
		json_decref(record);
	else
		changes_add(changes, key, record);
}

/* Are they equal, apart from a check's result? */
static bool same_definition(json_t *ours, const json_t *theirs)
{
	const char *name;
	json_t *value;

	json_object_foreach(ours, name, value)
		if (strcmp(name, "Status") && strcmp(name, "Output") &&
		    !json_equal(value, json_object_get(theirs, name)))
			return false;
	return json_object_size(ours) == json_object_size(theirs);
}

bool changes_lacks(const struct catalog_view *view, const struct record *record)
{
	return !same_definition(record->json, listed(view->records, record->key)) ||
	       json_object_get(view->unproven, record->key);
}

/* What was registered through /v1/catalog stays, except for the checks of a service that goes. */
static bool is_obsolete(const struct changes *changes, const struct catalog_view *view,
			const char *key)
{
	const json_t *record = listed(view->records, key);
	const bool service = layout_after(key, LAYOUT_SERVICE);
	const char *owner = SERVICE_KEY(text_of(record, "ServiceID"));

	if (!service && !layout_after(key, LAYOUT_CHECK))
		return false;
	if (!json_object_get(record, "Agent"))
		return !service && !mirror_get(key) && !mirror_get(owner) &&
		       json_object_get(listed(view->records, owner), "Agent");
	/* Sessions may depend on the checks. And a service must not go unless it can come back. */
	if (changes->departure == STOPS && service && !json_object_get(view->unproven, key))
		return true;
	return changes->departure == LEAVES || !mirror_get(key);
}

static void plan_deletions(struct changes *changes, const struct catalog_view *view)
{
	const char *key;
	json_t *entry;

	json_object_foreach(view->records, key, entry)
		if (is_obsolete(changes, view, key) && changes_fit(changes))
			changes_add(changes, key, json_null());
}

/* Adds new results to @changes, and new definitions to the records of their unit in @lacking. */
static void plan_record(struct changes *changes, const struct catalog_view *view,
			const struct record *record, json_t *lacking)
{
	const char *service = record_text(record, "ServiceID");
	const char *unit = *service ? SERVICE_KEY(service) : record->key;
	json_t *theirs = listed(view->records, record->key), *result;

	if (changes_lacks(view, record)) {
		if (!json_object_get(lacking, unit))
			json_object_set_new(lacking, unit, json_object());
		if (json_object_set(json_object_get(lacking, unit), record->key, record->json))
			catalog_set(&changes->json, unit, NULL);
	}
	if (!json_object_get(theirs, "Agent") ||
	    !strcmp(record_text(record, "Status"), text_of(theirs, "Status")) || !changes_fit(changes))
		return;
	/* A new definition may be refused, and the old one must not pass for ever. */
	result = copy_of(theirs);
	catalog_set(&result, "Status", json_string(record_text(record, "Status")));
	catalog_set(&result, "Output", json_string(record_text(record, "Output")));
	changes_add(changes, record->key, result);
}

/* Moves the first unit of @queue into @changes. */
static void plan_unit(struct changes *changes, json_t *queue)
{
	const char *unit = json_object_iter_key(json_object_iter(queue)), *key;
	json_t *records = json_object_get(queue, unit), *record;

	json_object_foreach(records, key, record)
		changes_add(changes, key, json_incref(record));
	json_object_set(changes->units, unit, records);
	json_object_del(queue, unit);
}

static void plan_units(struct changes *changes, struct catalog_view *view)
{
	while (json_object_size(view->backlog) && json_object_size(changes->units) < UNITS_MAX &&
	       changes_fit(changes))
		plan_unit(changes, view->backlog);
	changes->alone = json_object_size(view->retries) && !json_object_size(changes->units) &&
			 !changes->careful;
	if (changes->alone)
		plan_unit(changes, view->retries);
}

/* Sorts the @lacking units into the view's queues. */
static void plan_queues(struct changes *changes, struct catalog_view *view, json_t *lacking)
{
	const char *unit;
	json_t *records;
	void *next;

	json_object_foreach_safe(view->suspects, next, unit, records)
		if (!json_object_get(lacking, unit))
			json_object_del(view->suspects, unit);
	json_object_foreach(lacking, unit, records)
		if (!json_object_get(view->resting, unit) &&
		    json_object_set(json_object_get(view->suspects, unit) ? view->retries : view->backlog,
				    unit, records))
			catalog_set(&changes->json, unit, NULL);
	changes->pending = json_object_size(lacking);
}

static void plan_node(struct changes *changes, const struct catalog_view *view)
{
	json_t *agent = json_object();

	if (state_exists())
		catalog_set(&agent, CLIENT_SAVES, json_true());
	if (changes->departure == LEAVES)
		catalog_set(&agent, CLIENT_LEFT, json_true());
	if (changes->departure == STOPS && !json_object_size(view->unproven))
		catalog_set(&agent, CLIENT_STOPPED, json_true());
	changes_set(changes, view, KEY(LAYOUT_NODE, options.node, NULL), presence_node(agent));
}

static void plan_survey(struct changes *changes, struct catalog_view *view)
{
	const struct record *record;
	json_t *lacking;

	json_object_clear(view->backlog);
	json_object_clear(view->retries);
	if (!view->records ||
	    (changes->departure && !listed(view->records, KEY(LAYOUT_NODE, options.node, NULL))))
		return;
	plan_node(changes, view);
	plan_deletions(changes, view);
	if (changes->departure)
		return;
	lacking = json_object();
	mirror_for_each(record, "")
		if (!layout_after(record->key, LAYOUT_NODE))
			plan_record(changes, view, record, lacking);
	/* A node that returns must not come alive with the results that it had when it left. */
	if (!changes->more) {
		changes_set(changes, view, KEY(LAYOUT_ALIVE, options.node, NULL),
			    json_pack("{ss si}", "Client", options.address, "TTL", options.node_timeout));
		changes_set(changes, view, CHECK_KEY(CHECK_ALIVE), presence_check(options.node, true));
	}
	plan_queues(changes, view, lacking);
	json_decref(lacking);
}

static bool has_queued(const struct catalog_view *view)
{
	return json_object_size(view->backlog) || json_object_size(view->retries);
}

/* A survey for each commit would take quadratic time. But the last word is always a survey's. */
void changes_plan(struct changes *changes, struct catalog_view *view)
{
	changes->json = json_object();
	changes->units = json_object();
	changes->surveys = !view->surveyed || !has_queued(view);
	if (changes->surveys) {
		plan_survey(changes, view);
		view->surveyed = !changes->more;
	}
	changes->mixed = json_object_size(changes->json);
	/* If units had to be refused with them again, each refusal would cost a survey. */
	if (!changes->careful || !changes->mixed)
		plan_units(changes, view);
	changes->more |= !changes->surveys || has_queued(view);
}
