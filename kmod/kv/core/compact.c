// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include "internal.h"

/*
 * The oldest version that is left in a chain is useless for reads at or after
 * @revision if the next version existed by then, or if it marks a deletion.
 */
static bool version_useless(const struct kv_version *version, u64 revision)
{
	return !version->version ||
	       (version->newer && version->newer->revision <= revision);
}

/*
 * Go on from the oldest version, so that each one is the last of its chain. If
 * @below, what was made in @revision itself stays, whatever became of it.
 */
void kv_compact(struct kv_store *store, u64 slot, u64 revision, bool below)
{
	struct kv_version *version, *next;
	u64 last = below ? revision - 1 : revision;

	for (version = kv_history_seek(store, 0, 0);
	     version && version->revision <= last; version = next) {
		next = kv_history_next(version);
		kv_rest(store);
		if (version->died || !version_useless(version, revision))
			continue;
		kv_version_unlink(store, version);
		if (store->views) {
			version->died = slot;
			store->graves++;
		} else {
			kv_version_free(store, version);
		}
	}
	store->compacted = revision;
	store->watched = last + 1;
}

/* The last view is gone: free the versions that only views saw. */
void kv_bury(struct kv_store *store)
{
	struct kv_version *version, *next;

	for (version = kv_history_seek(store, 0, 0); version && store->graves;
	     version = next) {
		next = kv_history_next(version);
		kv_rest(store);
		if (!version->died)
			continue;
		kv_version_free(store, version);
		store->graves--;
	}
}

/* Is there room for @need more bytes, at least after automatic compaction? */
bool kv_can_fit(const struct kv_store *store, u64 need)
{
	return (kv_history_auto(store) ? store->live : store->used) + need <=
	       store->limit;
}

/**
 * kv_surplus() - how many bytes of history automatic compaction should free now
 * @store: the store
 * @need: bytes that an entry is waiting for, or 0
 *
 * History may fill 7/8 of the room that live data leaves, and is then cut to
 * 5/8. If live data leaves next to nothing, that would compact after every
 * deletion, and no watch could follow. So unless an entry is waiting for it,
 * the room counts as at least 1/16 of the limit.
 *
 * Return: the bytes; 0: no compaction is due.
 */
u64 kv_surplus(const struct kv_store *store, u64 need)
{
	u64 room = store->limit - min(store->live, store->limit);
	u64 history = store->used - store->live;

	if (!kv_history_auto(store))
		return 0;
	if (need && need <= room && history > room - need)
		room -= need;
	else
		room = max(room, store->limit / 16);
	return history > room - room / 8 ? history - room / 8 * 5 : 0;
}

/* How far to compact in order to free @bytes, or as many as possible. */
u64 kv_revision_freeing(const struct kv_store *store, u64 bytes)
{
	const struct kv_version *version;
	u64 freed = 0;

	for (version = kv_history_seek(store, store->watched, 0); version;
	     version = kv_history_next(version)) {
		kv_rest(store);
		if (version->older && version->older->version)
			freed += KV_COST + version->older->value_len;
		if (!version->version)
			freed += KV_COST;
		if (!version->version && !version->newer)
			freed += KV_COST + version->key->node.len;
		/* KV_COMPACT_BELOW spares what its own revision made */
		if (freed >= bytes)
			return min(version->revision + 1, store->applied);
	}
	return store->applied;
}
