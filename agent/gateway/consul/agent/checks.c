// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/param.h>
#include "base/metrics.h"
#include "base/plain_text.h"
#include "base/say.h"
#include "base/utf8.h"
#include "checks.h"
#include "prober.h"

#define INTERVAL_LEAST (SECOND / 10)
#define RETRY_US (SECOND / 2)
#define GRACE_US (10 * SECOND)	/* for the probe to answer, after a check's timeout */
#define MISSES_MOST 3
/* Consul's minute, with the default MinSessionTTL. */
#define DOOM_LEAST (6000ULL * options.min_session_ttl)

/**
 * struct check - a check that runs
 * @recipe: its record's Agent. NULL: it has stopped, and only waits for @update
 * @status, @output: the latest result
 * @due: its TTL, its next run, or the deadline for the probe's answer
 * @doom: DeregisterCriticalServiceAfter, which sets @doomed
 * @retry: of @update
 * @ticket: its ID, and the serial of the order that the probe has, or 0
 * @current: @status is not from before the gateway's start
 * @successes, @failures, @misses: in a row. A miss is a run that had no result
 */
struct check {
	struct kv_node node;
	json_t *recipe;
	const char *status;
	json_t *output;
	struct timer due, doom, retry;
	struct probe_ticket ticket;
	uint64_t successes, failures, misses;
	struct update update;
	bool writing, doomed, current;
};

static struct kv_tree checks;
static atomic_ulong count, results;
static struct timer rescan;

static int by_id(const struct kv_node *node, const void *id)
{
	return strcmp(owner_of(node, struct check, node)->ticket.id, id);
}

static struct check *find(const char *id)
{
	struct kv_node *node = kv_tree_find(&checks, by_id, id);

	return node ? owner_of(node, struct check, node) : NULL;
}

static uint64_t setting(const struct check *check, const char *name)
{
	return MAX(json_integer_value(json_object_get(check->recipe, name)), 0);
}

json_t *check_overlay(const char *id, json_t *json)
{
	const struct check *check = find(id);

	if (check)
		catalog_set(&json, "Status", json_string(check->status));
	if (check && check->output)
		catalog_set(&json, "Output", json_incref(check->output));
	return json;
}

/* The record of @check, if that has another status. */
static const struct record *outdated(const struct check *check)
{
	const struct record *record = mirror_get(CHECK_KEY(check->ticket.id));

	return record && strcmp(record_text(record, "Status"), check->status) ? record : NULL;
}

bool check_is_stored(const char *id)
{
	const struct check *check = find(id);

	return !check || (!check->writing && !outdated(check));
}

void check_plan(struct update *update, const char *id)
{
	const struct check *check = find(id);
	const struct record *record = check ? outdated(check) : NULL;

	if (record)
		update_put(update, record->key, check_overlay(id, copy_of(record->json)), 0);
}

static const char *service_of(const struct check *check)
{
	const struct record *record = mirror_get(CHECK_KEY(check->ticket.id));

	return record ? record_text(record, "ServiceID") : "";
}

static void plan_write(struct update *update)
{
	struct check *check = owner_of(update, struct check, update);

	/* Another gateway may have taken the node's name. */
	if (consul->failed)
		return;
	if (check->recipe && check->doomed && *service_of(check))
		catalog_delete_service(update, options.node, service_of(check));
	else
		check_plan(update, check->ticket.id);
}

static void write_back(struct check *check);

static void write_again(struct timer *timer)
{
	write_back(owner_of(timer, struct check, retry));
}

static void written(struct update *update)
{
	struct check *check = owner_of(update, struct check, update);

	check->writing = false;
	if (check->recipe)
		timer_set(&check->retry, update->fault.code ? RETRY_US : 0, write_again);
	else
		free(check);
}

static void write_back(struct check *check)
{
	if (check->writing || consul->stops)
		return;
	if (!outdated(check) && !(check->doomed && *service_of(check)))
		return;
	check->writing = true;
	update_submit(&check->update, options.node, plan_write, written);
}

static void log_check(const struct check *check, const char *state)
{
	char id[2 * NAME_MOST];

	plain_quote(id, sizeof(id), check->ticket.id);
	say_notice("the check \"%s\" is %s", id, state);
}

static void doom(struct timer *timer)
{
	struct check *check = owner_of(timer, struct check, doom);

	log_check(check, "still critical: deregistering its service");
	check->doomed = true;
	write_back(check);
}

static void reset_doom(struct check *check)
{
	const uint64_t after = setting(check, "DeregisterCriticalServiceAfter");

	check->doomed = false;
	if (after && !strcmp(check->status, CRITICAL) && *service_of(check))
		timer_set(&check->doom, MAX(after, DOOM_LEAST), doom);
	else
		timer_cancel(&check->doom);
}

/* At most @most bytes of @text, with a question mark for each byte that is not text. */
static json_t *clean_output(const char *text, size_t most)
{
	char clean[PROBE_OUTPUT_MOST];
	const size_t length = strnlen(text, MIN(most, sizeof(clean)));
	size_t at, n;

	memcpy(clean, text, length);
	for (at = 0; at < length; at += n ?: 1) {
		n = utf8_length((const uint8_t *)clean + at, length - at);
		if (!n || ((uint8_t)clean[at] < ' ' && !strchr("\t\r\n", clean[at])))
			clean[at] = '?';
	}
	return json_stringn(clean, length);
}

static void report(struct check *check, const char *status, const char *output)
{
	check->current = true;
	json_decref(check->output);
	check->output = clean_output(output, setting(check, "OutputMaxSize") ?: SIZE_MAX);
	if (!strcmp(check->status, status))
		return;
	check->status = status;
	log_check(check, status);
	reset_doom(check);
	write_back(check);
}

static void expire(struct timer *timer)
{
	struct check *check = owner_of(timer, struct check, due);
	const char *last = json_string_value(check->output) ?: "";
	char output[PROBE_OUTPUT_MOST + 1];

	if (layout_after(last, "TTL expired"))
		last = "";
	snprintf(output, sizeof(output), "TTL expired%s%s",
		 *last ? " (last output before timeout follows): " : "", last);
	report(check, CRITICAL, output);
}

/* False: it has none. */
static bool reset_ttl(struct check *check)
{
	const uint64_t ttl = setting(check, "TTL");

	if (ttl)
		timer_set(&check->due, ttl, expire);
	return ttl;
}

bool check_heartbeat(const char *id, const char *status, const char *output)
{
	struct check *check = find(id);

	if (!check || !reset_ttl(check))
		return false;
	results++;
	report(check, status, output);
	return true;
}

void check_renew(const char *id)
{
	struct check *check = find(id);

	if (check) {
		reset_ttl(check);
		reset_doom(check);
	}
}

static void run(struct timer *timer);

static void run_in(struct check *check, uint64_t us)
{
	check->ticket.serial = 0;
	timer_set(&check->due, us, run);
}

/* The probe's death says nothing about a service, but a check that never runs must not pass. */
static void miss(struct check *check)
{
	if (++check->misses >= MISSES_MOST)
		report(check, CRITICAL, PROBE_PROGRAM " does not run; see the gateway's log");
	run_in(check, RETRY_US);
}

static void probe_lost(void)
{
	struct kv_node *node;

	for (node = kv_tree_end(checks.root, 0); node; node = kv_tree_step(node, 1))
		if (owner_of(node, struct check, node)->ticket.serial)
			miss(owner_of(node, struct check, node));
}

void checks_restart_probe(void)
{
	struct kv_node *node;

	prober_stop();
	for (node = kv_tree_end(checks.root, 0); node; node = kv_tree_step(node, 1)) {
		struct check *check = owner_of(node, struct check, node);

		if (check->ticket.serial || json_object_get(check->recipe, "Script"))
			run_in(check, random() % RETRY_US);
	}
}

static void probe_late(struct timer *timer)
{
	(void)timer;
	prober_abandon("does not answer");
}

static void run(struct timer *timer)
{
	struct check *check = owner_of(timer, struct check, due);
	static uint64_t serial;
	int error;

	check->ticket.serial = ++serial;
	error = prober_send(&check->ticket, check->recipe);
	if (!error)
		timer_set(timer, setting(check, "Timeout") + GRACE_US, probe_late);
	else if (error == -EAGAIN)
		run_in(check, random() % RETRY_US);
	else
		miss(check);
}

/* As in Consul, a warning counts as a success. */
static void weigh(struct check *check, uint32_t verdict, const char *output)
{
	const uint64_t warn = setting(check, "FailuresBeforeWarning");

	if (verdict < PROBE_CRITICAL) {
		check->failures = 0;
		if (++check->successes >= setting(check, "SuccessBeforePassing"))
			report(check, verdict == PROBE_PASSING ? PASSING : WARNING, output);
		return;
	}
	check->successes = 0;
	if (++check->failures >= setting(check, "FailuresBeforeCritical"))
		report(check, CRITICAL, output);
	else if (warn && check->failures >= warn && strcmp(check->status, CRITICAL))
		report(check, WARNING, output);
}

static void probe_answered(const struct probe_result *result)
{
	struct check *check = find(result->ticket.id);

	if (!check || !check->ticket.serial || check->ticket.serial != result->ticket.serial)
		return;
	check->misses = 0;
	/* The more there are, the longer they wait, so that all together ask at a bounded rate. */
	if (result->verdict == PROBE_BUSY)
		return run_in(check, random() % (RETRY_US + count * SECOND / 1000));
	results++;
	run_in(check, MAX(setting(check, "Interval"), INTERVAL_LEAST));
	weigh(check, result->verdict, result->output);
}

static void stop(struct check *check)
{
	kv_tree_remove(&checks, &check->node, NULL);
	count--;
	timer_cancel(&check->due);
	timer_cancel(&check->doom);
	timer_cancel(&check->retry);
	json_decref(check->output);
	json_decref(check->recipe);
	check->recipe = NULL;
	if (!check->writing)
		free(check);
}

static bool start(const char *id, const struct record *record)
{
	struct check *check = calloc(1, sizeof(*check));

	if (!check)
		return false;
	strcpy(check->ticket.id, id);
	check->recipe = json_incref(agent_of(record));
	check->status = status_named(record_text(record, "Status")) ?: CRITICAL;
	check->output = json_incref(json_object_get(record->json, "Output"));
	check->current = feed_runs();
	kv_tree_insert(&checks, &check->node, by_id, id, NULL);
	count++;
	reset_doom(check);
	if (!reset_ttl(check))
		run_in(check, random() % MIN(setting(check, "Interval") + 1, SECOND));
	return true;
}

static void start_missing(struct timer *timer);

static void changed(const struct record *was, const struct record *is, uint64_t revision)
{
	const char *key = (is ?: was)->key, *id;
	struct check *check;

	(void)revision;
	id = layout_after(key, LAYOUT_CHECK) ? layout_after(key, CHECK_KEY("")) : NULL;
	if (!id || strlen(id) >= sizeof(check->ticket.id))
		return;
	check = find(id);
	if (check && json_equal(check->recipe, agent_of(is))) {
		write_back(check);
		return;
	}
	if (check)
		stop(check);
	if (json_object_size(agent_of(is)) && !start(id, is))
		timer_set(&rescan, RETRY_US, start_missing);
}

static void start_missing(struct timer *timer)
{
	const struct record *record;

	(void)timer;
	mirror_for_each(record, CHECK_KEY(""))
		changed(NULL, record, 0);
}

void checks_discard_results(void)
{
	for (struct kv_node *node = kv_tree_end(checks.root, 0); node; node = kv_tree_step(node, 1)) {
		struct check *check = owner_of(node, struct check, node);

		if (!check->current && setting(check, "TTL") <= 1000ULL * options.node_timeout)
			report(check, CRITICAL, "No result since the node was down");
	}
}

/* If this node was dead, its services may be, too. So its checks fail before it comes alive. */
static void discard_old_results(void)
{
	static bool done;

	if (!done && !mirror_get(KEY(LAYOUT_ALIVE, options.node, NULL)))
		checks_discard_results();
	done = true;
}

void checks_start(void)
{
	static struct observer observer = { .changed = changed, .loaded = discard_old_results };

	prober_start(probe_answered, probe_lost);
	mirror_observe(&observer);
}

size_t checks_count(void)
{
	return count;
}

void checks_metrics(struct metrics_page *page)
{
	metrics_single(page, "checks", "gauge", "Checks that this node runs.", count);
	metrics_single(page, "checks_limit", "gauge", "Checks that a node may have.", CHECKS_MOST);
	metrics_single(page, "check_results_total", "counter",
		       "Runs of checks, and reports on TTL checks.", results);
}
