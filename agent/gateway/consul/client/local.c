// SPDX-License-Identifier: GPL-2.0
/* Applies a client's updates to its mirror. Nothing else feeds that. */
#include <strings.h>
#include "base/say.h"
#include "gateway/consul/presence.h"
#include "gateway/consul/stats.h"
#include "own.h"

#define PATIENCE  (5 * SECOND)
#define NO_MEMORY "Out of memory: the outcome is unknown"

/* A request whose update is applied. It waits until the disk and the catalog have got so far. */
struct waiter {
	TAILQ_ENTRY(waiter) link;
	struct timer timer;
	struct update *update;
	void (*done)(struct update *update);
	uint64_t state, sync;
};

static TAILQ_HEAD(waiters, waiter) waiters = TAILQ_HEAD_INITIALIZER(waiters);
/* By the keys of services. */
static json_t *tokens;

/* A @value without bytes deletes. False: out of memory. */
static bool local_apply(const char *key, struct paxos_bytes value)
{
	const struct record *old = mirror_get(key);
	static uint64_t revision;

	/* It is a service's ContentHash, which should not repeat after a restart. */
	revision = (revision ?: clock_us(CLOCK_REALTIME)) + 1;
	if (!value.length)
		json_object_del(tokens, key);
	return mirror_apply(&(struct paxos_pair){
		.key = paxos_string(key), .value = value, .version = !!value.length,
		.create = old ? old->create : revision, .mod = revision,
	});
}

/* To go on without a record would delete it from the disk and the catalog. */
static void local_put(const char *key, const json_t *record)
{
	char *text = json_dumps(record, JSON_COMPACT);

	if (!text || !local_apply(key, paxos_string(text))) {
		say_error("cannot load this client's services: out of memory");
		exit(EXIT_FAILURE);
	}
	free(text);
}

static bool is_own(const char *key, const json_t *record)
{
	return json_object_get(record, "Agent") &&
	       (layout_after(key, SERVICE_KEY("")) || layout_after(key, CHECK_KEY("")));
}

static json_t *local_collect(void)
{
	json_t *records = json_object();
	const struct record *record;

	mirror_for_each(record, "")
		if (is_own(record->key, record->json))
			catalog_set(&records, record->key, json_incref(record->json));
	return json_pack("{ss,so,so,so}", "Node", options.node, "Records", records,
			 "Tokens", copy_of(tokens), "Rights", tokens_describe());
}

static void local_saved(void)
{
	static bool announced;

	/* The first commit waits for this, because the node's record says whether there is a state. */
	if (!announced)
		sync_changed(false);
	announced = state_exists();
	local_wake();
}

/* Updates and requests have waited for this. The node's record has the service files applied. */
static void local_begin(void)
{
	json_t *node = presence_node(json_object());

	local_put(KEY(LAYOUT_NODE, options.node, NULL), node);
	json_decref(node);
	mirror_settle();
	state_start(local_collect, local_saved);
	feed_without_store();
}

void local_load(void)
{
	json_t *saved = state_read(), *record;
	const char *key;

	tokens = json_object();
	if (saved && strcasecmp(text_of(saved, "Node"), options.node)) {
		say_notice("the saved services are those of another node, and are dropped");
	} else if (saved) {
		json_object_update(tokens, json_object_get(saved, "Tokens"));
		tokens_restore(json_object_get(saved, "Rights"));
		json_object_foreach(json_object_get(saved, "Records"), key, record)
			if (is_own(key, record))
				local_put(key, record);
		local_begin();
	}
	json_decref(saved);
}

/* Without a state, the catalog has the only copy, unless that belongs to an earlier host. */
static void local_adopt(json_t *records)
{
	const json_t *node = listed(records, KEY(LAYOUT_NODE, options.node, NULL));
	const char *key;
	json_t *entry;

	if (!json_object_get(json_object_get(node, "Agent"), CLIENT_SAVES) &&
	    !strcmp(text_of(node, "Address"), options.address))
		json_object_foreach(records, key, entry)
			if (is_own(key, listed(records, key)))
				local_put(key, listed(records, key));
	local_begin();
	state_save();
}

/* With EnableTagOverride, the catalog's tags count until the service is defined with others. */
static void local_take_tags(const char *key, const json_t *theirs)
{
	const struct record *service = mirror_get(key);
	json_t *tags = json_object_get(theirs, "Tags"), *copy;

	if (!json_object_get(agent_of(service), "Tags") || !tags ||
	    !json_equal(agent_of(service), json_object_get(theirs, "Agent")) ||
	    json_equal(record_field(service, "Tags"), tags))
		return;
	copy = copy_of(service->json);
	catalog_set(&copy, "Tags", json_incref(tags));
	local_put(key, copy);
	json_decref(copy);
	state_save();
}

void local_follow(json_t *records)
{
	const char *key;
	json_t *entry;

	if (!feed_runs())
		return local_adopt(records);
	json_object_foreach(records, key, entry)
		local_take_tags(key, listed(records, key));
	mirror_settle();
}

json_t *local_token(const char *key)
{
	return json_object_get(tokens, key);
}

/* A caller speaks for its own @records: see rights.c. The files have their own tokens. */
static void local_keep_token(const struct request *request, json_t *records)
{
	const char *secret = request_option(request, "token"), *key;
	json_t *record;

	json_object_foreach(records, key, record) {
		json_object_del(tokens, key);
		if (secret && strcmp(secret, options.default_token ?: "") &&
		    layout_after(key, LAYOUT_SERVICE) &&
		    !json_object_get(json_object_get(record, "Agent"), "File"))
			json_object_set_new(tokens, key, json_string(secret));
	}
}

/* The next start believes the state if there is one, and otherwise the catalog. */
static bool waiter_is_safe(const struct waiter *waiter)
{
	return state_exists() ? state_has(waiter->state) :
				sync_has(waiter->sync, waiter->update->scratch);
}

static void waiter_end(struct timer *timer)
{
	struct waiter *waiter = owner_of(timer, struct waiter, timer);
	void (*done)(struct update *update) = waiter->done;
	struct update *update = waiter->update;

	if (!waiter_is_safe(waiter))
		fault_set(&update->fault, 500,
			  "The change applies but is not saved, so a restart may undo it: see this client's log");
	TAILQ_REMOVE(&waiters, waiter, link);
	free(waiter);
	done(update);
}

void local_wake(void)
{
	struct waiter *waiter;

	TAILQ_FOREACH(waiter, &waiters, link)
		if (state_progress.done >= waiter->state &&
		    (sync_progress.done >= waiter->sync || !stats.alive))
			timer_set(&waiter->timer, 0, waiter_end);
}

static void local_wait(struct update *update, void (*done)(struct update *update))
{
	struct waiter *waiter = update->request ? malloc(sizeof(*waiter)) : NULL;

	if (update->request && !waiter)
		fault_set(&update->fault, 500, NO_MEMORY);
	if (!waiter)
		return done(update);
	*waiter = (struct waiter){
		.update = update, .done = done,
		.state = state_progress.wanted, .sync = sync_progress.wanted,
	};
	TAILQ_INSERT_TAIL(&waiters, waiter, link);
	timer_set(&waiter->timer, PATIENCE, waiter_end);
	local_wake();
}

void local_commit(struct update *update, void (*done)(struct update *update))
{
	const struct batch_items *items = &update->batch.operations;
	bool fits = !update->batch.failed;
	char key[KEY_SIZE];

	for (size_t i = 0; fits && i < items->n; i++) {
		const struct paxos_item *item = &items->at[i];

		snprintf(key, sizeof(key), "%.*s", (int)item->key.length, (const char *)item->key.at);
		fits = item->what == PAXOS_KV_OPERATION_ROOM || local_apply(key, item->value);
	}
	mirror_settle();
	if (!fits)
		fault_set(&update->fault, 500, NO_MEMORY);
	/* These are the records that install.h has put, perhaps unchanged but with a better token. */
	if (update->scratch) {
		sync_forgive();
		if (update->request)
			local_keep_token(update->request, update->scratch);
	}
	if (items->n || update->scratch)
		state_save();
	sync_changed(update->request);
	local_wait(update, done);
}
