// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include <linux/sched.h>
#include "kv/replica/replica.h"

/*
 * Automatic compaction. Compactions are ordinary entries, so members of any
 * build apply them alike.
 *
 * By default the oldest history goes when the store nears its limit. That cannot
 * wait, so every host proposes it. The first proposal takes effect; the others
 * are refused cheaply.
 *
 * If the store was told how much history to keep, the leader proposes to compact
 * what is older. If it does not, another host does so later.
 *
 * Times count from when this member applied a revision. So after a restart, or
 * on a new leader, too much may be kept, but never too little.
 */
#define AGAIN_MS	1000	/* timeout and interval of proposals */
#define OTHERS_MS	5000	/* how long others leave it to the leader */
#define SHARE		3	/* compact when 1/8 more than needed is there */
#define AGE_LEAST_MS	100

/* Note the current revision, and return the one of @ms ago. */
static u64 revision_before(struct kv_replica *replica, u64 ms, u64 now)
{
	struct kv_age *ages = replica->ages;
	u64 gap = max_t(u64, ms >> SHARE, AGE_LEAST_MS);
	int i;

	if (!ages[0].revision || now - ages[0].time >= gap) {
		memmove(&ages[1], &ages[0], sizeof(replica->ages) -
			sizeof(ages[0]));
		ages[0].time = now;
		ages[0].revision = replica->store->applied;
	}
	for (i = 0; i < KV_AGES; i++)
		if (ages[i].revision && ages[i].time + ms <= now)
			return ages[i].revision;
	return 0;
}

static void history_call(struct kv_replica *replica, enum kv_type type, u64 number, u64 now)
{
	const struct kv_rank rank = { .places = KV_PLACES_COMPACT };
	struct kv_answer nobody = { .skb = NULL };
	u8 bytes[sizeof(struct kv_header) + sizeof(struct kv_numbers)];
	struct kv_writer writer = { .bytes = bytes };

	kv_entry_numbers(&writer, type, number, 0);
	if (kv_call(replica, &nobody, &writer, rank, GFP_NOIO, AGAIN_MS))
		replica->compact_at = now + KV_AGAIN_MS;
	else
		replica->compact_at = now + AGAIN_MS;
}

/*
 * A host that is still replaying the log proposes nothing: a later entry may
 * have raised the limit, or asked for all history.
 */
static bool history_may_propose(const struct kv_replica *replica, u64 now)
{
	return replica->caught_up && now >= replica->compact_at;
}

/*
 * Make room if the store nears its limit, unless an older build has asked for all
 * history: then ask again, in a way that every build and snapshot keeps. Returns
 * whether either is due.
 */
static bool history_make_room(struct kv_replica *replica)
{
	const struct kv_store *store = replica->store;
	u64 surplus = kv_surplus(store, kv_calls_resume(replica));
	u64 now;

	if (!surplus && !store->history_unsaid)
		return false;
	now = kv_now_ms();
	if (!history_may_propose(replica, now))
		return true;
	if (store->history_unsaid)
		history_call(replica, KV_HISTORY, KV_HISTORY_ALL, now);
	else
		history_call(replica, KV_COMPACT_BELOW, kv_revision_freeing(store, surplus),
			     now);
	return true;
}

/*
 * Remove, beside apply(), what compactions have left, and use the room. That may
 * have to wait for a long entry, or for reads that began before the compaction.
 */
void kv_history_sweep_work(struct work_struct *work)
{
	struct kv_replica *replica = container_of(work, struct kv_replica, sweep);
	bool due;

	mutex_lock(&replica->mutex);
	while (!replica->error && kv_sweep_left(replica->store)) {
		due = kv_sweep_due(replica->store);
		if (due) {
			kv_sweep(replica->store);
			history_make_room(replica);
		}
		mutex_unlock(&replica->mutex);
		if (due)
			cond_resched();
		else
			schedule_timeout_uninterruptible(1);
		mutex_lock(&replica->mutex);
	}
	mutex_unlock(&replica->mutex);
}

/**
 * kv_history_reclaim() - free garbage, while no entry is applied
 * @replica: locked by the caller of apply(). It may rest, so keeps overtake
 * @goal: as for kv_reclaim()
 *
 * Return: false: there is none left, so trying again at once is of no use.
 */
bool kv_history_reclaim(struct kv_replica *replica, u64 goal)
{
	struct kv_store *store = replica->store;

	lockdep_assert_held(&replica->mutex);
	if (store->reclaimed == store->applied && !kv_sweep_left(store))
		return false;
	while (!replica->error && kv_reclaim(store, goal)) {
		kv_rest(store, KV_COUNT_MAX);
		if (!kv_sweep_due(store))
			kv_replica_nap(replica);
	}
	return true;
}

static void history_sweep(struct kv_replica *replica)
{
	if (kv_sweep_left(replica->store))
		queue_work(replica->queue, &replica->sweep);
}

/* An entry was applied. A fast writer fills a small store between two ticks. */
void kv_history_applied(struct kv_replica *replica,
			const struct kv_result *result)
{
	const struct kv_store *store = replica->store;

	lockdep_assert_held(&replica->mutex);
	if (result->need && !kv_can_fit(store, result->need))
		replica->lacking = result->need;
	else if (result->empty || kv_can_fit(store, replica->lacking))
		replica->lacking = 0;
	if ((result->type == KV_COMPACT || result->type == KV_COMPACT_BELOW) &&
	    !result->status) {
		if (kv_history_auto(store))
			replica->compact_at = 0;
		history_sweep(replica);
	}
	history_make_room(replica);
}

/*
 * The revision up to which history is older than the store was told to keep;
 * 0: too little of it is. A compaction takes a revision itself, so one revision
 * too many is no reason for another compaction.
 */
static u64 history_expired(struct kv_replica *replica, u64 now)
{
	const struct kv_store *store = replica->store;
	u64 kept = store->history_kept;
	u64 revision, more = 1;

	if (kv_history_auto(store))
		return 0;
	if (kept & KV_HISTORY_MS) {
		revision = revision_before(replica, kept & ~KV_HISTORY_MS, now);
	} else {
		revision = store->applied > kept ? store->applied - kept : 0;
		more = max_t(u64, more, kept >> SHARE);
	}
	return revision > store->compacted + more ? revision : 0;
}

void kv_history_tick(struct kv_replica *replica, bool leads)
{
	u64 now = kv_now_ms();
	u64 revision = history_expired(replica, now);

	lockdep_assert_held(&replica->mutex);
	history_sweep(replica);
	if (!history_make_room(replica) && !revision) {
		replica->compact_due = 0;
		return;
	}
	if (!replica->compact_due)
		replica->compact_due = now;
	kv_barrier_ask(replica);
	if (revision && history_may_propose(replica, now) &&
	    (leads || now - replica->compact_due >= OTHERS_MS))
		history_call(replica, KV_COMPACT_BELOW, revision, now);
}
