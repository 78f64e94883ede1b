// SPDX-License-Identifier: GPL-2.0
/* Has the members commit what changes.c plans, one commit at a time, until the catalog agrees. */
#include <stdatomic.h>
#include "base/metrics.h"
#include "base/plain_text.h"
#include "base/say.h"
#include "gateway/consul/agent/checks.h"
#include "gateway/consul/agent/files.h"
#include "gateway/consul/fleet.h"
#include "gateway/consul/presence.h"
#include "own.h"

#define PATIENCE (5 * SECOND)

/*
 * @digest: of @view; or a member's, @borrowed until the next survey, because it takes as long.
 * @covers: the progress that @changes stands for. @rested: when the suspects were last forgiven.
 * @open: a member has answered. @verify: commit even without changes.
 */
static struct {
	struct catalog_view view;
	json_int_t digest;
	struct changes changes;
	struct remote remote;
	struct update update;
	struct timer timer;
	void (*ended)(const struct fault *fault);
	enum departure departure;
	uint64_t covers, rested;
	bool open, busy, verify, failed, borrowed;
} reconcile;

struct progress sync_progress;
static atomic_ulong pending;

static int key_order(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* As catalog_digest(). 0, which has the records sent again: out of memory. */
static json_int_t sync_digest(json_t *records)
{
	static const char *const kinds[] = {
		LAYOUT_ALIVE, LAYOUT_COMMIT, LAYOUT_NODE, LAYOUT_CHECK, LAYOUT_SERVICE,
	};
	const char **keys = calloc(json_object_size(records) + 1, sizeof(*keys)), *key;
	uint64_t digest = FLEET_DIGEST;
	json_t *entry;
	size_t n = 0;

	if (!keys)
		return 0;
	json_object_foreach(records, key, entry)
		keys[n++] = key;
	qsort(keys, n, sizeof(*keys), key_order);
	for (size_t kind = 0; kind < sizeof(kinds) / sizeof(*kinds); kind++)
		for (size_t i = 0; i < n; i++)
			if (layout_after(keys[i], kinds[kind]))
				digest = fleet_digest_add(digest, json_integer_value(
					json_array_get(json_object_get(records, keys[i]), 1)));
	free(keys);
	return fleet_digest_end(digest);
}

static void sync_next(struct timer *timer);

static void sync_resume(void)
{
	reconcile.busy = false;
	timer_set(&reconcile.timer, 0, sync_next);
}

static void sync_plan_results(struct update *update)
{
	const struct record *check;

	mirror_for_each(check, CHECK_KEY(""))
		check_plan(update, record_text(check, "CheckID"));
}

static void sync_prepared(struct update *update)
{
	(void)update;
	sync_resume();
}

/* Updates take turns, so the first commit also waits for the service files. */
static void sync_prepare(void)
{
	const struct record *service;

	mirror_for_each(service, SERVICE_KEY(""))
		if (listed(reconcile.view.records, service->key))
			json_object_set(reconcile.view.unproven, service->key, json_true());
	if (!listed(reconcile.view.records, KEY(LAYOUT_ALIVE, options.node, NULL)))
		checks_discard_results();
	update_submit(&reconcile.update, options.node, sync_plan_results, sync_prepared);
}

static void sync_reload(json_t *records)
{
	const bool first = !reconcile.view.records;

	json_decref(reconcile.view.records);
	reconcile.view.records = json_incref(records);
	reconcile.view.surveyed = false;
	reconcile.digest = sync_digest(records);
	reconcile.borrowed = false;
	/* A commit replaces a lease from before a restore. */
	reconcile.verify = true;
	local_follow(records);
	if (first)
		sync_prepare();
	else
		sync_resume();
}

static void sync_committed(json_t *records, json_int_t digest)
{
	const struct changes *changes = &reconcile.changes;
	struct catalog_view *view = &reconcile.view;
	const char *key;
	json_t *entry;

	json_object_foreach(records, key, entry) {
		json_t *sent = json_object_get(changes->json, key);

		/* A member may store it in another form, and it must not be sent for ever. */
		if (sent)
			json_array_set(entry, 2, sent);
		if (json_is_array(entry))
			json_object_set(view->records, key, entry);
		else
			json_object_del(view->records, key);
		json_object_del(view->unproven, key);
	}
	reconcile.digest = digest;
	reconcile.borrowed = true;
	if (!changes->more)
		sync_progress.done = reconcile.covers;
	pending -= json_object_size(changes->units);
	reconcile.ended(&(struct fault){ 0 });
	sync_resume();
}

/* The next commit shows whether the units were at fault, or the members take nothing at all. */
static void sync_refused(const struct fault *fault)
{
	char name[2 * KEY_SIZE], why[2 * sizeof(fault->text)];
	struct catalog_view *view = &reconcile.view;
	const bool alone = reconcile.changes.alone;
	const char *unit;
	json_t *value;

	plain_quote(why, sizeof(why), fault->text);
	json_object_foreach(reconcile.changes.units, unit, value) {
		const char *service = layout_after(unit, SERVICE_KEY(""));

		plain_quote(name, sizeof(name), service ?: unit + strlen(CHECK_KEY("")));
		if (alone && strcmp(text_of(view->suspects, unit), why))
			say_warning("the members refuse the %s \"%s\": %s",
				    service ? "service" : "check", name, why);
		if (alone)
			json_object_set(view->resting, unit, json_true());
		else
			json_object_set(view->retries, unit, value);
		json_object_set_new(view->suspects, unit, json_string_nocheck(alone ? why : ""));
	}
	view->surveyed &= !reconcile.changes.mixed;
	reconcile.verify = true;
	sync_resume();
}

static void sync_answered(struct remote *remote, const char *failure)
{
	struct fault fault = { 0 };
	json_t *answer = remote_json(remote, failure, &fault);
	json_t *records = json_object_get(answer, "Records");
	const bool whole = json_is_true(json_object_get(answer, "Whole"));

	remote_clear(remote);
	if (!json_is_object(records) || (!whole && !reconcile.view.records))
		fault_set(&fault, 500, "The member's answer has no records");
	reconcile.failed = fault.code;
	if (!fault.code && whole) {
		sync_reload(records);
	} else if (!fault.code) {
		sync_committed(records, json_integer_value(json_object_get(answer, "Digest")));
	} else if (!failure && json_object_size(reconcile.changes.units)) {
		sync_refused(&fault);
	} else {
		/* The next renewal or change tries again. */
		reconcile.busy = false;
		reconcile.view.surveyed = false;
		sync_progress.done = sync_progress.wanted;
		reconcile.ended(&fault);
	}
	json_decref(answer);
	local_wake();
}

static json_t *sync_tokens(void)
{
	json_t *tokens = json_pack("[s?]", options.default_token), *value;
	const char *unit;

	json_object_foreach(reconcile.changes.units, unit, value)
		if (local_token(unit))
			catalog_append(&tokens, json_incref(local_token(unit)));
	json_array_extend(tokens, json_object_get(files_current, "Tokens"));
	return tokens;
}

static void sync_next(struct timer *timer)
{
	struct changes *changes = &reconcile.changes;

	(void)timer;
	if (reconcile.busy || !reconcile.open || (state_progress.wanted && !state_progress.done &&
						   !state_exists()))
		return;
	json_decref(changes->json);
	json_decref(changes->units);
	*changes = (struct changes){ .departure = reconcile.departure, .careful = reconcile.failed };
	changes_plan(changes, &reconcile.view);
	if (changes->surveys) {
		pending = changes->pending;
		if (reconcile.borrowed)
			reconcile.digest = sync_digest(reconcile.view.records);
		reconcile.borrowed = false;
	}
	reconcile.covers = sync_progress.wanted;
	if (changes->json && !json_object_size(changes->json) && !reconcile.verify &&
	    !reconcile.failed) {
		sync_progress.done = reconcile.covers;
		return local_wake();
	}
	reconcile.verify = false;
	reconcile.busy = true;
	reconcile.remote = (struct remote){ .done = sync_answered, .patience = PATIENCE };
	remote_send_node(&reconcile.remote, FLEET_COMMIT,
			 json_pack("{sI,sO,so}", "Digest", reconcile.digest,
				   "Changes", changes->json, "Tokens", sync_tokens()));
}

void sync_changed(bool request)
{
	reconcile.verify |= request;
	sync_progress.wanted++;
	timer_set(&reconcile.timer, 0, sync_next);
}

void sync_forgive(void)
{
	json_object_clear(reconcile.view.resting);
	reconcile.rested = timer_now();
}

void sync_renewed(json_int_t digest)
{
	const bool differs = !digest || digest != reconcile.digest;
	const bool retries = json_object_size(reconcile.view.resting) &&
			     timer_now() - reconcile.rested > options.node_timeout * 1000ULL;

	reconcile.open = true;
	if (retries)
		sync_forgive();
	if (differs || retries || reconcile.failed)
		sync_changed(differs);
}

void sync_depart(enum departure departure)
{
	reconcile.departure = departure;
	reconcile.view.surveyed = false;
	sync_changed(true);
}

bool sync_registered(void)
{
	const json_t *records = reconcile.view.records;

	return listed(records, KEY(LAYOUT_ALIVE, options.node, NULL)) &&
	       !strcmp(text_of(listed(records, CHECK_KEY(CHECK_ALIVE)), "Status"), PASSING);
}

bool sync_failed(void)
{
	return reconcile.failed;
}

bool sync_has(uint64_t progress, json_t *records)
{
	const char *key;
	json_t *json;

	json_object_foreach(records, key, json)
		if (mirror_get(key) && changes_lacks(&reconcile.view, mirror_get(key)))
			return false;
	return sync_progress.done >= progress && !reconcile.failed;
}

static void sync_outdate(const struct record *, const struct record *, uint64_t)
{
	reconcile.view.surveyed = false;
}

void sync_start(void (*ended)(const struct fault *fault))
{
	static struct observer observer = { .changed = sync_outdate };

	reconcile.ended = ended;
	reconcile.view = (struct catalog_view){
		.unproven = json_object(), .suspects = json_object(), .resting = json_object(),
		.backlog = json_object(), .retries = json_object(),
	};
	mirror_observe(&observer);
}

void sync_metrics(struct metrics_page *page)
{
	metrics_single(page, "unsynced", "gauge",
		       "A client's services and node checks that the members have not accepted yet.",
		       pending);
}
