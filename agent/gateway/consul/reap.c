// SPDX-License-Identifier: GPL-2.0
#include "base/say.h"
#include "catalog.h"
#include "gateway/store/group.h"
#include "lock.h"
#include "options.h"
#include "presence.h"
#include "reap.h"
#include "session.h"

#define AT_A_TIME  256
#define HEAD_START (SECOND / 5)	/* of the leader's gateway, to avoid conflicts */
#define SWEEP	   (5 * SECOND)

/* @suspects: the keys of records that may be overdue, oldest first. @missed: some are lacking. */
static struct {
	struct update update;
	struct timer timer, sweep, roam;
	json_t *suspects;
	bool busy, missed, fails;
} reap;

static void reap_next(struct timer *timer);

/* Fleets replace their hosts, and not all old ones say goodbye. */
static bool is_abandoned(const struct record *node)
{
	const json_t *flags = node ? json_object_get(node->json, "Agent") : NULL;
	const struct record *check;

	if (json_object_get(flags, CLIENT_LEFT))
		return true;
	if (!flags || mirror_get(KEY(LAYOUT_ALIVE, record_text(node, "Node"), NULL)))
		return false;
	if (json_object_get(flags, CLIENT_STOPPED))
		return true;
	check = mirror_get(KEY(LAYOUT_CHECK, record_text(node, "Node"), CHECK_ALIVE));
	return check && !strcmp(record_text(check, "Status"), "critical") &&
	       timer_now() - check->seen > options.dead_client_timeout * 1000ULL;
}

static bool is_overdue(const struct record *record)
{
	if (!record)
		return false;
	if (layout_after(record->key, LAYOUT_SESSION))
		return session_expired(record);
	if (layout_after(record->key, LAYOUT_LOCK))
		return !mirror_get(KEY(LAYOUT_SESSION, record_text(record, "Session"), NULL));
	if (layout_after(record->key, LAYOUT_DELAY))
		return !lock_delayed(record);
	if (layout_after(record->key, LAYOUT_NODE))
		return is_abandoned(record);
	return layout_after(record->key, LAYOUT_CHECK) &&
	       !strcmp(record_text(record, "CheckID"), CHECK_ALIVE) &&
	       strcmp(record_text(record, "Status"), "critical") &&
	       !mirror_get(KEY(LAYOUT_ALIVE, record_text(record, "Node"), NULL)) &&
	       !is_abandoned(mirror_get(KEY(LAYOUT_NODE, record_text(record, "Node"), NULL)));
}

static void reap_record(struct update *update, const struct record *record)
{
	if (layout_after(record->key, LAYOUT_SESSION)) {
		update_end_session(update, record_text(record, "ID"));
	} else if (layout_after(record->key, LAYOUT_LOCK)) {
		update_end_session(update, record_text(record, "Session"));
	} else if (layout_after(record->key, LAYOUT_DELAY)) {
		/* A session of another node may start a new one. */
		batch_guard(&update->batch, record->key, record->mod);
		update_delete(update, record->key);
	} else if (layout_after(record->key, LAYOUT_NODE)) {
		catalog_delete_node(update, update->node);
		update_delete(update, KEY(LAYOUT_ALIVE, update->node, NULL));
	} else {
		update_put(update, record->key, presence_check(update->node, false), 0);
	}
}

static void reap_plan(struct update *update)
{
	unsigned int left = AT_A_TIME;
	const struct record *record;
	const json_t *value;
	const char *key;

	json_object_foreach(reap.suspects, key, value) {
		record = mirror_get(key);
		if (is_overdue(record) && !strcmp(record_text(record, "Node"), update->node))
			reap_record(update, record);
		if (!--left)
			break;
	}
}

static void reap_schedule(void)
{
	const struct group *group = store_group(consul->store);

	reap.busy = true;
	timer_set(&reap.timer, group->leader == group->self ? 0 : HEAD_START, reap_next);
}

static void reap_done(struct update *update)
{
	if (update->fault.code && !reap.fails)
		say_warning("cannot end expired sessions or mark dead nodes: %s",
			    update->fault.text);
	reap.fails = update->fault.code;
	timer_set(&reap.timer, reap.fails ? SECOND : 0, reap_next);
}

static void reap_next(struct timer *timer)
{
	const struct record *record;
	const char *key;

	(void)timer;
	while ((key = json_object_iter_key(json_object_iter(reap.suspects)))) {
		record = mirror_get(key);
		if (is_overdue(record)) {
			update_submit(&reap.update, record_text(record, "Node"), reap_plan,
				      reap_done);
			return;
		}
		json_object_del(reap.suspects, key);
	}
	reap.busy = false;
}

static void reap_consider(const struct record *record)
{
	if (!is_overdue(record))
		return;
	reap.suspects = reap.suspects ?: json_object();
	if (json_object_set(reap.suspects, record->key, json_true()))
		reap.missed = true;
	if (!reap.busy)
		reap_schedule();
}

static void reap_consider_all(const char *prefix)
{
	const struct record *record;

	mirror_for_each(record, prefix)
		reap_consider(record);
}

void reap_sessions(void)
{
	reap_consider_all(LAYOUT_SESSION);
}

static void reap_consider_node(const char *name)
{
	reap_consider(mirror_get(KEY(LAYOUT_NODE, name, NULL)));
	reap_consider(mirror_get(KEY(LAYOUT_CHECK, name, CHECK_ALIVE)));
}

static void reap_changed(const struct record *was, const struct record *is, uint64_t revision)
{
	const char *name = strchrnul((is ?: was)->key, '/') + 1;

	(void)revision;
	if (is && layout_after(is->key, LAYOUT_NODE))
		reap_consider_node(name);
	else if (is)
		reap_consider(is);
	else if (layout_after(was->key, LAYOUT_TTL))
		reap_consider(mirror_get(KEY(LAYOUT_SESSION, name, NULL)));
	else if (layout_after(was->key, LAYOUT_ALIVE))
		reap_consider_node(name);
	else if (layout_after(was->key, LAYOUT_SESSION))
		reap_consider_all(KEY(BY_SESSION, name, ""));
}

static void reap_sweep(struct timer *timer)
{
	const char *prefix = reap.missed ? "" : LAYOUT_DELAY;

	reap.missed = false;
	reap_consider_all(prefix);
	timer_set(timer, SWEEP, reap_sweep);
}

/* The catalog may have many nodes, so this goes through them a few at a time. */
static void reap_roam(struct timer *timer)
{
	static char last[KEY_SIZE];
	const struct record *record = mirror_get(last);
	unsigned int left = AT_A_TIME;

	do {
		record = mirror_next(LAYOUT_NODE, record);
		reap_consider(record);
	} while (record && --left);
	snprintf(last, sizeof(last), "%s", record ? record->key : "");
	timer_set(timer, SECOND, reap_roam);
}

void reap_start(void)
{
	static struct observer observer = { .changed = reap_changed };

	mirror_observe(&observer);
	reap_sweep(&reap.sweep);
	reap_roam(&reap.roam);
}
