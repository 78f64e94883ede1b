// SPDX-License-Identifier: GPL-2.0
#include <sys/param.h>
#include "client.h"
#include "gateway/refusal.h"
#include "gateway/store/consistency.h"
#include "lock.h"
#include "options.h"
#include "stats.h"
#include "update.h"

#define PATIENCE    (10 * SECOND)
#define RECORD_MOST (31 << 10)	/* with its key, a small value of the store */
#define SESSIONS    1024	/* that end in one transaction */
#define LOCK_BYTES  (96 << 10)	/* of the keys that it releases; each is in seven items */
#define OUTPUT_FREE 32		/* bytes, with the quotes */
#define NO_OUTPUT   "Output omitted: store is full"
/* In instructions: to make a record, and for a byte of one that is written. */
#define ITEM_WORK   30000
#define BYTE_WORK   100

static void update_plan(struct feed_wait *wait);

static void update_finish(struct update *update, int error)
{
	if (error)
		fault_of_error(&update->fault, update->committed ? PAXOS_UNKNOWN : error);
	if (update->ask.asked)
		store_forget(consul->store, &update->ask);
	feed_cancel(&update->wait);
	timer_cancel(&update->deadline);
	turn_end(&update->turn);
	batch_clear(&update->batch);
	pace_cancel(&update->task);
	json_decref(update->scratch);
	json_decref(update->ended);
	update->done(update);
}

static void update_expire(struct timer *timer)
{
	struct update *update = owner_of(timer, struct update, deadline);

	if (is_client() && !stats.alive)
		update_finish(update, -ENOLINK);
	else
		update_finish(update, update->ask.asked ? PAXOS_UNKNOWN : -EAGAIN);
}

void update_end_session(struct update *update, const char *id)
{
	const struct record *ttl = mirror_get(KEY(LAYOUT_TTL, id, NULL));

	if (json_object_size(update->ended) == SESSIONS)
		update->unfinished = true;
	else if (json_object_set_new(update->ended, id, json_integer(ttl ? ttl->lease : 0)))
		fault_of_error(&update->fault, -ENOMEM);
}

/* Those that depend on @check; if that is NULL, all of the node. */
static void update_end_sessions(struct update *update, const struct record *check)
{
	const struct record *session;

	/* They all end with the node. */
	if (check && !update->node_stays)
		return;
	mirror_for_each(session, KEY(BY_NODE, update->node, "")) {
		if (update->unfinished)
			break;
		if (!check || json_object_get(json_object_get(session->json, "Needs"),
					      record_text(check, "CheckID")))
			update_end_session(update, record_text(session, "ID"));
	}
}

/* A field in JSON, or 0. */
static size_t field_size(const json_t *json, const char *name)
{
	return json_dumpb(json_object_get(json, name), NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
}

/* A check can take any status and a short output, and not grow by this measure. */
static size_t record_size(const char *key, const json_t *json, size_t size)
{
	if (!layout_after(key, LAYOUT_CHECK))
		return size;
	return size - field_size(json, "Status") - MIN(field_size(json, "Output"), OUTPUT_FREE);
}

/* In a nearly full store, checks must still change their status, and nodes come back. */
static bool needs_room(const char *key, const struct record *old, const json_t *json, size_t size)
{
	if (layout_after(key, LAYOUT_ALIVE))
		return false;
	return !old || record_size(key, json, size) >
		       record_size(key, old->json, json_dumpb(old->json, NULL, 0, JSON_COMPACT));
}

static void update_write(struct update *update, const char *key, const struct record *old,
			 const struct record *new)
{
	const size_t size = json_dumpb(new->json, NULL, 0, JSON_COMPACT);

	pace_spend(BYTE_WORK * size);
	if (size > RECORD_MOST) {
		refusal_note(LIMIT_VALUE_SIZE);
		fault_set(&update->fault, 413, "The definition exceeds the %d byte limit",
			  RECORD_MOST);
	}
	if (needs_room(key, old, new->json, size))
		batch_grows(&update->batch, size);
	batch_put_json(&update->batch, key, new->json, new->lease);
	if (layout_after(key, LAYOUT_NODE))
		update->node_stays = true;
	if (old && layout_after(key, LAYOUT_CHECK) &&
	    !strcmp(record_text(new, "Status"), "critical"))
		update_end_sessions(update, old);
}

bool update_pauses(struct update *update)
{
	pace_spend(ITEM_WORK);
	update->paused = pace_overrun();
	return update->paused;
}

bool update_economizes(struct update *update)
{
	update->may_economize = true;
	return update->economizes;
}

/* A new status must be stored even if its output cannot be. Takes over @check. */
static json_t *update_fit_output(struct update *update, const struct record *old, json_t *check)
{
	json_t *copy;

	if (json_equal(json_object_get(check, "Status"), json_object_get(old->json, "Status")) ||
	    field_size(check, "Output") <= MAX(field_size(old->json, "Output"), OUTPUT_FREE) ||
	    !update_economizes(update))
		return check;
	copy = json_copy(check);
	json_decref(check);
	if (!json_object_set_new(copy, "Output", json_string(NO_OUTPUT)))
		return copy;
	json_decref(copy);
	return NULL;
}

void update_put(struct update *update, const char *key, json_t *json, uint64_t lease)
{
	const struct record *old = mirror_get(key);

	if (old && json && layout_after(key, LAYOUT_CHECK))
		json = update_fit_output(update, old, json);
	if (!json)
		fault_of_error(&update->fault, -ENOMEM);
	else if (!old || old->lease != lease || !json_equal(old->json, json))
		update_write(update, key, old, &(struct record){ .json = json, .lease = lease });
	json_decref(json);
}

void update_delete(struct update *update, const char *key)
{
	const struct record *old = mirror_get(key);

	if (!old)
		return;
	batch_do(&update->batch, PAXOS_KV_OPERATION_DELETE, key);
	if (layout_after(key, LAYOUT_CHECK))
		update_end_sessions(update, old);
	if (layout_after(key, LAYOUT_NODE)) {
		update->node_stays = false;
		update_end_sessions(update, NULL);
	}
}

/*
 * Locks that do not fit, or were acquired while this was on its way, follow in the next
 * transaction. Until then they stay held, which is safe.
 */
static void update_add_sessions(struct update *update)
{
	const unsigned int nests = update->frugal ? 1 : PAXOS_KV_NESTS_MAX - 1;
	const struct record *lock;
	const json_t *lease;
	size_t bytes = 0;
	const char *id;

	json_object_foreach(update->ended, id, lease) {
		update_delete(update, KEY(LAYOUT_SESSION, id, NULL));
		update_delete(update, KEY(LAYOUT_TTL, id, NULL));
		mirror_for_each(lock, KEY(BY_SESSION, id, "")) {
			if (update->batch.nests >= nests || bytes > LOCK_BYTES)
				break;
			bytes += strlen(lock->key);
			lock_break(&update->batch, lock);
		}
	}
}

void lease_revoke(uint64_t lease)
{
	if (lease)
		store_tell(consul->store, &(struct paxos_request){
			.op = PAXOS_OP_REVOKE, .lease = lease,
		});
}

static void update_revoke(struct update *update)
{
	const char *id;
	json_t *lease;

	json_object_foreach(update->ended, id, lease) {
		lease_revoke(json_integer_value(lease));
		json_integer_set(lease, 0);
	}
}

static void update_sent(struct store_call *ask, const struct paxos_result *result)
{
	struct update *update = owner_of(ask, struct update, ask);

	if (result->error == -ENOSPC && update->may_economize && !update->economizes) {
		update->economizes = true;
	} else if (result->error == -ENOSPC && !update->frugal && json_object_size(update->ended)) {
		/* Releasing a lock copies its value. One at a time, they fit into a full store. */
		update->frugal = true;
	} else if (result->error) {
		update_finish(update, result->error);
		return;
	} else if (result->succeeded) {
		update->committed = true;
		update->planned |= !update->unfinished;
		update_revoke(update);
		timer_set(&update->deadline, PATIENCE, update_expire);
	}
	feed_await(&update->wait, result->revision, update_plan);
}

static void update_applied(struct update *update)
{
	update_finish(update, 0);
}

/* The next update need not wait until the members have this one. */
static void update_apply(struct update *update)
{
	timer_cancel(&update->deadline);
	turn_end(&update->turn);
	local_commit(update, update_applied);
}

static void update_send(struct update *update)
{
	const char *key = KEY(LAYOUT_GUARD, update->node, NULL);

	batch_guard(&update->batch, key, update->guard);
	if (update->node_stays)
		batch_put(&update->batch, key, "[]", 0);
	else
		update_delete(update, key);
	if (!batch_send(&update->batch, consul, &update->ask, update_sent))
		update_finish(update, -ENOMEM);
}

static void update_resume(struct task *task)
{
	feed_await(&owner_of(task, struct update, task)->wait, 0, update_plan);
}

static void update_reset(struct update *update, uint64_t guard)
{
	update->guard = guard;
	update->node_stays = mirror_get(KEY(LAYOUT_NODE, update->node, NULL));
	update->unfinished = false;
	update->progress = 0;
	json_decref(update->scratch);
	update->scratch = NULL;
	batch_clear(&update->batch);
	if (!update->planned)
		json_object_clear(update->ended);
}

static void update_plan(struct feed_wait *wait)
{
	struct update *update = owner_of(wait, struct update, wait);
	const struct record *record = mirror_get(KEY(LAYOUT_GUARD, update->node, NULL));
	const uint64_t guard = record ? record->mod : 0;

	if (!update->paused || guard != update->guard)
		update_reset(update, guard);
	update->paused = false;
	if (!update->planned)
		update->plan(update);
	if (update->paused && !update->fault.code) {
		pace_queue(&update->task);
		return;
	}
	/* The plan waits until few enough sessions are left to end with it. */
	if (update->unfinished) {
		batch_clear(&update->batch);
		update->node_stays = true;
	}
	update_add_sessions(update);
	if (is_client() && !update->fault.code)
		update_apply(update);
	else if (update->fault.code || (!update->batch.operations.n && !update->batch.failed))
		update_finish(update, 0);
	else
		update_send(update);
}

static void update_begin(struct turn *turn)
{
	struct update *update = owner_of(turn, struct update, turn);

	update->has_turn = true;
	update->task.run = update_resume;
	if (is_client())
		pace_queue(&update->task);
	else if (!update->ask.asked)
		feed_await(&update->wait, update->least, update_plan);
}

static void update_synced(struct store_call *ask, const struct paxos_result *result)
{
	struct update *update = owner_of(ask, struct update, ask);

	update->least = result->revision;
	if (result->error)
		update_finish(update, result->error);
	else if (update->has_turn)
		update_begin(&update->turn);
}

void update_submit(struct update *update, const char *node, void (*plan)(struct update *),
		   void (*done)(struct update *))
{
	*update = (struct update){ .plan = plan, .done = done, .ended = json_object() };
	snprintf(update->node, sizeof(update->node), "%s", node);
	timer_set(&update->deadline, PATIENCE, update_expire);
	if (!is_client())
		store_revision(consul->store, &update->ask, READ_LATEST, update_synced);
	turn_take(&update->turn, update->node, update_begin);
}

static void update_reply(struct update *update)
{
	if (update->fault.code)
		reply_fault(update->request, &update->fault);
	else
		reply_encoded(update->request, 200, update->success);
}

void update_request(struct request *request, const char *node, void (*plan)(struct update *),
		    const char *success)
{
	struct update *update = request_take(request, sizeof(*update));

	if (!update)
		return;
	update_submit(update, node, plan, update_reply);
	update->request = request;
	update->success = success;
}
