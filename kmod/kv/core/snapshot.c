// SPDX-License-Identifier: GPL-2.0
#include <linux/minmax.h>
#include <linux/string.h>
#include "saved.h"

struct saved_lease {
	u64 id;
	u64 ttl;
	u64 renewed;
};

/**
 * struct kv_view - the store as it was after a slot
 * @list: in &kv_store.views
 * @revision: the last one of that slot
 * @lead: of the store, after that
 * @compacted: of the store, after that
 * @below: it was compacted by KV_COMPACT_BELOW
 * @limit: of the store, after that, as it is saved
 * @history_kept: of the store, after that
 * @due: of the store, after that
 * @large: of the store, after that
 * @notifies: of the store, after that
 * @extended: of the store, after that
 * @next: kind of the record that comes next
 * @at: how many leases or fragments have been read
 * @offset: how many bytes of the next record have been read
 * @version: the next one to read, or NULL
 * @versions: how many versions have been read
 * @used: what all that was read counts for
 * @n_fragments: how many @fragments there are
 * @fragments: each with a reference; stored after @leases
 * @count: how many @leases there are
 * @leases: copies, because the leases of the store change in place
 */
struct kv_view {
	struct list_head list;
	u64 revision;
	u64 lead;
	u64 compacted;
	bool below;
	u64 limit;
	u64 history_kept;
	struct kv_mark due;
	bool large;
	bool notifies;
	bool extended;
	u8 next;
	u64 at;
	u32 offset;
	const struct kv_version *version;
	u64 versions;
	u64 used;
	u32 n_fragments;
	struct kv_fragment **fragments;
	u64 count;
	struct saved_lease leases[];
};

/* @version, unless it is NULL or was made after @view. */
static const struct kv_version *view_has(const struct kv_view *view,
					 const struct kv_version *version)
{
	return version && version->revision <= view->revision ? version : NULL;
}

/* Has a view yet to read @version? */
bool kv_views_need(const struct kv_store *store, const struct kv_version *version)
{
	const struct kv_view *view;

	list_for_each_entry(view, &store->views, list) {
		if (!view->version || !view_has(view, version) ||
		    kv_compacted(version, &view->due))
			continue;
		if ((kv_order_numbers(version->revision, view->version->revision) ?:
		     kv_order_numbers(version->sub, view->version->sub)) >= 0)
			return true;
	}
	return false;
}

/* Views that would go on with @from go on with @to, which may be NULL. */
void kv_views_redirect(struct kv_store *store, const struct kv_version *from,
		       const struct kv_version *to)
{
	struct kv_view *view;

	list_for_each_entry(view, &store->views, list)
		if (view->version == from)
			view->version = view_has(view, to);
}

static u64 saved_limit(const struct kv_store *store)
{
	return (store->extended || store->lead) && store->limit == KV_LIMIT_DEFAULT &&
	       !store->limit_meant ? 0 : store->limit;
}

/**
 * kv_view_pin() - get a view of the store as it is now, while it goes on
 * @store: keeps what the view has yet to read until kv_view_unpin(); it may rest
 *
 * This takes longer the more leases there are. Return: the view, or NULL if
 * there is no memory.
 */
struct kv_view *kv_view_pin(struct kv_store *store)
{
	const struct kv_lease *lease;
	struct kv_fragment *fragment;
	struct kv_view *view;
	u64 count = 0;
	u32 steps = 0;

	for (lease = kv_lease_after(store, 0); lease;
	     lease = kv_lease_next(lease)) {
		kv_step(store, &steps, 1);
		count++;
	}
	view = store->alloc(sizeof(*view) + count * sizeof(*view->leases) +
			    store->n_fragments * sizeof(*view->fragments));
	if (!view)
		return NULL;
	*view = (struct kv_view){
		.revision = store->applied,
		.lead = store->lead,
		.compacted = store->compacted,
		.below = store->compacted &&
			 store->compacted == store->watched,
		.limit = saved_limit(store),
		.history_kept = store->history_kept,
		.due = store->due,
		.large = store->large,
		.notifies = store->notifies,
		.extended = store->extended,
		.next = SAVED_HEAD,
		.used = count * KV_COST,
		.fragments = (void *)(view->leases + count),
		.count = count,
	};
	count = 0;
	for (lease = kv_lease_after(store, 0); lease;
	     lease = kv_lease_next(lease)) {
		kv_step(store, &steps, 1);
		view->leases[count++] = (struct saved_lease){
			.id = lease->id,
			.ttl = lease->ttl,
			.renewed = lease->renewed,
		};
	}
	list_for_each_entry(fragment, &store->fragments, list) {
		view->fragments[view->n_fragments++] = fragment;
		fragment->refs++;
	}
	view->version = view_has(view, kv_history_seek(store, 0, 0));
	list_add_tail(&view->list, &store->views);
	return view;
}

/* What only @view saw is left to kv_sweep(), of which this does one slice. */
void kv_view_unpin(struct kv_store *store, struct kv_view *view)
{
	while (view->n_fragments)
		kv_fragment_put(store, view->fragments[--view->n_fragments]);
	list_del_init(&view->list);
	store->free(view);
	list_splice_init(&store->held, &store->swept);
	kv_sweep(store);
}

/* The piece of a snapshot that is being filled. */
struct piece {
	u8 *bytes;
	size_t size;
	size_t len;
};

/* Add what was not read yet of these bytes, which are at @at in their record. */
static void save_bytes(struct kv_view *view, struct piece *piece, u32 at,
		       const void *bytes, u32 len)
{
	if (view->offset < at || view->offset >= at + len)
		return;
	len = min_t(size_t, at + len - view->offset, piece->size - piece->len);
	memcpy(piece->bytes + piece->len, bytes + (view->offset - at), len);
	piece->len += len;
	view->offset += len;
}

/*
 * False: the record goes on in the next piece. @pair: its key and value, if any;
 * @tail: continues that value.
 */
static bool save_joined(struct kv_view *view, struct piece *piece,
			const u64 *numbers, const struct kv_pair *pair,
			struct kv_name tail)
{
	struct wire_saved wire = { .what = view->next };
	u32 len = sizeof(wire);
	int i;

	wire.key_len = cpu_to_le16(pair ? pair->key_len : 0);
	wire.value_len = cpu_to_le32(pair ? pair->value_len + tail.len : 0);
	for (i = 0; i < SAVED_NUMBERS; i++)
		wire.number[i] = cpu_to_le64(numbers[i]);
	save_bytes(view, piece, 0, &wire, len);
	if (pair) {
		save_bytes(view, piece, len, pair->key, pair->key_len);
		len += pair->key_len;
		save_bytes(view, piece, len, pair->value, pair->value_len);
		len += pair->value_len;
		save_bytes(view, piece, len, tail.bytes, tail.len);
		len += tail.len;
	}
	if (view->offset < len)
		return false;
	view->offset = 0;
	return true;
}

static bool save_record(struct kv_view *view, struct piece *piece,
			const u64 *numbers, const struct kv_pair *pair)
{
	return save_joined(view, piece, numbers, pair, (struct kv_name){ NULL, 0 });
}

/* Ids that were chosen are higher than all others. */
static u32 view_version(const struct kv_view *view)
{
	if (view->lead)
		return 6;
	if (view->extended)
		return 5;
	if (view->large)
		return view->notifies ? 4 : 3;
	return view->below ||
	       (view->count &&
		view->leases[view->count - 1].id & KV_LEASE_CHOSEN) ? 2 : 1;
}

static bool save_head(struct kv_view *view, struct piece *piece)
{
	const u64 numbers[SAVED_NUMBERS] = {
		(u64)KV_SAVED_MAGIC << 32 | view_version(view), view->revision,
		view->compacted | (view->below ? SAVED_BELOW : 0), view->limit,
		view->history_kept,
	};

	if (!save_record(view, piece, numbers, NULL))
		return false;
	view->next = view->lead ? SAVED_LEAD : SAVED_LEASE;
	return true;
}

static bool save_lead(struct kv_view *view, struct piece *piece)
{
	const u64 numbers[SAVED_NUMBERS] = { view->lead };

	if (!save_record(view, piece, numbers, NULL))
		return false;
	view->next = SAVED_LEASE;
	return true;
}

static bool save_leases(struct kv_view *view, struct piece *piece)
{
	for (; view->at < view->count; view->at++) {
		const struct saved_lease *lease = &view->leases[view->at];
		const u64 numbers[SAVED_NUMBERS] = {
			lease->id, lease->ttl, lease->renewed,
		};

		if (!save_record(view, piece, numbers, NULL))
			return false;
	}
	view->at = 0;
	view->next = SAVED_FRAGMENT;
	return true;
}

static bool save_fragments(struct kv_view *view, struct piece *piece)
{
	for (; view->at < view->n_fragments; view->at++) {
		const struct kv_fragment *fragment = view->fragments[view->at];
		const u64 numbers[SAVED_NUMBERS] = {
			fragment->instance, fragment->seq, fragment->slot,
			fragment->total, fragment->index,
		};
		const struct kv_pair pair = {
			.value = fragment->bytes,
			.value_len = KV_FRAGMENT_LEN,
		};

		if (!save_record(view, piece, numbers, &pair))
			return false;
	}
	view->next = SAVED_VERSION;
	return true;
}

static bool save_version(struct kv_view *view, struct piece *piece)
{
	const struct kv_version *version = view->version;
	const struct kv_name notify = kv_version_notify(version);
	const u64 numbers[SAVED_NUMBERS] = {
		version->revision, (u64)notify.len << 32 | version->sub,
		version->create, version->version, version->lease,
	};
	struct kv_pair pair;

	kv_version_pair(version, &pair);
	if (!save_joined(view, piece, numbers, &pair, notify))
		return false;
	view->versions++;
	view->used += kv_version_cost(version);
	/* a key counts at its last version, because those that were read may be gone */
	if (!view_has(view, kv_newer(version)))
		view->used += kv_key_cost(version->key);
	return true;
}

/* What was compacted is left out, whether this member has swept it or not. */
static bool save_versions(struct kv_store *store, struct kv_view *view,
			  struct piece *piece)
{
	u32 steps = 0;

	while (view->version) {
		if (!kv_compacted(view->version, &view->due) &&
		    !save_version(view, piece))
			return false;
		view->version = view_has(view, kv_history_next(view->version));
		kv_step(store, &steps, 1);
	}
	view->next = SAVED_END;
	return true;
}

static bool save_end(struct kv_view *view, struct piece *piece)
{
	const u64 numbers[SAVED_NUMBERS] = {
		view->count, view->versions, view->used, view->n_fragments,
	};

	if (!save_record(view, piece, numbers, NULL))
		return false;
	view->next = 0;
	return true;
}

/**
 * kv_view_read() - read the next piece of a snapshot
 * @store: may have applied more entries since the last piece; it may rest
 * @view: remembers where to go on
 * @bytes: where to put the piece
 * @size: size of @bytes
 *
 * Return: length of the piece, 0: there is no more.
 */
int kv_view_read(struct kv_store *store, struct kv_view *view, void *bytes,
		 size_t size)
{
	struct piece piece = { .bytes = bytes, .size = size };

	if (view->next == SAVED_HEAD && !save_head(view, &piece))
		return piece.len;
	if (view->next == SAVED_LEAD && !save_lead(view, &piece))
		return piece.len;
	if (view->next == SAVED_LEASE && !save_leases(view, &piece))
		return piece.len;
	if (view->next == SAVED_FRAGMENT && !save_fragments(view, &piece))
		return piece.len;
	if (view->next == SAVED_VERSION && !save_versions(store, view, &piece))
		return piece.len;
	if (view->next == SAVED_END)
		save_end(view, &piece);
	return piece.len;
}
