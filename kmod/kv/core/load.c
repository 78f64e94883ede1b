// SPDX-License-Identifier: GPL-2.0
#include <linux/errno.h>
#include "saved.h"

/**
 * struct loader - a snapshot that is being loaded
 * @store: where it is loaded into
 * @read: of kv_store_load()
 * @again: of kv_store_load()
 * @context: of kv_store_load()
 * @room: for the key and the value of a record
 * @key_max: of a record, and of a notification
 * @value_max: of a record
 * @first: the first version of @revision
 * @steps: since the last rest
 * @leases: how many leases have been read
 * @versions: how many versions have been read
 * @revision: revision of the last version
 * @sub: its place within @revision
 * @lease: id of the last lease
 * @version: of the snapshot
 * @last: kind of the last record, or 0
 */
struct loader {
	struct kv_store *store;
	int (*read)(void *context, void *bytes, size_t len);
	bool (*again)(void *context);
	void *context;
	u8 *room;
	u32 key_max;
	u32 value_max;
	struct kv_version *first;
	u32 steps;
	u64 leases;
	u64 versions;
	u64 revision;
	u64 sub;
	u64 lease;
	u32 version;
	u8 last;
};

static int load_head(struct loader *loader, const u64 *number)
{
	struct kv_store *store = loader->store;
	u64 compacted = number[2];
	bool below;

	if (number[0] >> 32 != KV_SAVED_MAGIC)
		return -EINVAL;
	loader->version = number[0];
	if (!loader->version || loader->version > KV_SAVED_VERSION)
		return -EPROTO;
	below = loader->version > 1 && compacted & SAVED_BELOW;
	if (below)
		compacted &= ~SAVED_BELOW;
	/* numbers that are counted up from here must not wrap */
	if (compacted > number[1] || number[1] > KV_COUNT_MAX ||
	    (below && !compacted))
		return -EINVAL;
	store->applied = number[1];
	store->compacted = compacted;
	store->watched = below ? compacted : compacted + 1;
	store->extended = loader->version > 4;
	store->limit = store->extended && !number[3] ? KV_LIMIT_DEFAULT : number[3];
	store->limit_meant = store->extended && number[3] == KV_LIMIT_DEFAULT;
	store->limit_said = store->applied;
	store->history_kept = number[4];
	store->large = loader->version > 2;
	loader->value_max = store->large ? KV_VALUE_MAX : KV_ENTRY_MAX;
	store->notifies = loader->version > 3;
	loader->key_max = store->extended ? KV_LONG_KEY_MAX : KV_KEY_MAX;
	if (store->notifies)
		loader->value_max += loader->key_max;
	loader->room = store->alloc(loader->key_max + loader->value_max);
	return loader->room ? 0 : -ENOMEM;
}

static int load_lease(struct loader *loader, const u64 *number)
{
	bool chosen = loader->version > 1 && number[0] & KV_LEASE_CHOSEN;

	if (loader->versions || number[0] <= loader->lease ||
	    number[2] < (chosen ? 1 : number[0]) ||
	    number[2] > loader->store->applied)
		return -EINVAL;
	if (!kv_lease_add(loader->store, number[0], number[1], number[2]))
		return -ENOMEM;
	loader->lease = number[0];
	loader->leases++;
	return 0;
}

static int load_fragment(struct loader *loader, const u64 *number, u32 len)
{
	struct kv_store *store = loader->store;
	const struct kv_entry entry = {
		.instance = number[0],
		.seq = number[1],
		.number = number[3],
		.only = number[4],
		.items = loader->room,
	};

	if (!store->large || len != KV_FRAGMENT_LEN ||
	    store->n_fragments == KV_FRAGMENTS_MAX || number[2] > store->applied ||
	    entry.number <= KV_ENTRY_MAX ||
	    entry.number > (store->extended ? KV_BULK_MAX : KV_TXN_MAX) ||
	    entry.only >= kv_fragment_last(entry.number))
		return -EINVAL;
	return kv_fragment_add(store, number[2], &entry);
}

static void load_settle(struct loader *loader)
{
	if (loader->first)
		kv_settle(loader->store, loader->first, &loader->steps);
	loader->first = NULL;
}

static int load_version(struct loader *loader, const u64 *number,
			u16 key_len, u32 value_len)
{
	struct kv_store *store = loader->store;
	u32 notify_len = number[1] >> 32;
	struct kv_extra extra = { .kept = 0 };
	const struct kv_pair pair = {
		.key = loader->room,
		.key_len = key_len,
		.value = loader->room + key_len,
		.value_len = value_len - notify_len,
		.mod = number[0],
		.sub = number[1],
		.create = number[2],
		.version = number[3],
		.lease = number[4],
	};
	bool later = number[0] > loader->revision ||
		     (number[0] == loader->revision && loader->versions &&
		      pair.sub > loader->sub);
	struct kv_version *version;

	if (!key_len || !later || number[0] > store->applied ||
	    number[2] > number[0] || number[3] > KV_COUNT_MAX ||
	    notify_len > value_len || pair.value_len > KV_VALUE_MAX)
		return -EINVAL;
	if (notify_len && (!store->notifies || notify_len > loader->key_max ||
			   !pair.version || !pair.lease))
		return -EINVAL;
	extra.notify = (struct kv_name){ pair.value + pair.value_len, notify_len };
	if (number[0] > loader->revision)
		load_settle(loader);
	version = kv_version_make(store, kv_key_find(store, pair.key, key_len),
				  &pair, &extra);
	if (!version)
		return -ENOMEM;
	if (!loader->first)
		loader->first = version;
	loader->revision = number[0];
	loader->sub = pair.sub;
	loader->versions++;
	return 0;
}

static int load_end(struct loader *loader, const u64 *number)
{
	load_settle(loader);
	return number[0] == loader->leases && number[1] == loader->versions &&
	       number[2] == loader->store->used &&
	       number[3] == loader->store->n_fragments ? 0 : -EINVAL;
}

/* After -ENOMEM nothing is changed. */
static int load_one(struct loader *loader, u8 what, const u64 *number,
		    u16 key_len, u32 value_len)
{
	switch (what) {
	case SAVED_HEAD:
		return load_head(loader, number);
	case SAVED_LEAD:
		loader->store->lead = number[0];
		return number[0] < loader->store->applied ? 0 : -EINVAL;
	case SAVED_LEASE:
		return load_lease(loader, number);
	case SAVED_FRAGMENT:
		return load_fragment(loader, number, value_len);
	case SAVED_VERSION:
		return load_version(loader, number, key_len, value_len);
	case SAVED_END:
		return load_end(loader, number) ?: 1;
	}
	return -EINVAL;
}

/* The head and the lead have their places. */
static bool load_in_turn(const struct loader *loader, u8 what)
{
	if (!loader->last)
		return what == SAVED_HEAD;
	if (loader->last == SAVED_HEAD && loader->version > 5)
		return what == SAVED_LEAD;
	return what != SAVED_HEAD && what != SAVED_LEAD;
}

/* Load one record. Returns 1 after the last one. */
static int load_record(struct loader *loader)
{
	u64 number[SAVED_NUMBERS];
	struct wire_saved wire;
	u32 value_len;
	u16 key_len;
	int i, err;

	err = loader->read(loader->context, &wire, sizeof(wire));
	if (err)
		return err;
	key_len = le16_to_cpu(wire.key_len);
	value_len = le32_to_cpu(wire.value_len);
	for (i = 0; i < SAVED_NUMBERS; i++)
		number[i] = le64_to_cpu(wire.number[i]);
	if (wire.zero || !load_in_turn(loader, wire.what) ||
	    key_len > loader->key_max || value_len > loader->value_max ||
	    (wire.what != SAVED_VERSION &&
	     (key_len || (value_len && wire.what != SAVED_FRAGMENT))))
		return -EINVAL;
	loader->last = wire.what;
	if (key_len || value_len)
		err = loader->read(loader->context, loader->room,
				   key_len + value_len);
	if (err)
		return err;
	kv_step(loader->store, &loader->steps, 1 + value_len / 1024);
	do
		err = load_one(loader, wire.what, number, key_len, value_len);
	while (err == -ENOMEM && loader->again && loader->again(loader->context));
	return err;
}

/**
 * kv_store_load() - load a snapshot into an empty store
 * @store: new from kv_store_init(); if loading fails, only kv_store_clear() may
 *         be called for it
 * @read: reads exactly @len bytes, or returns a negative error
 * @again: called if there is no memory: whether to try again; NULL: never
 * @context: for @read and @again
 *
 * Return: 0; -EINVAL: damaged; -EPROTO: of another version; -ENOMEM; or the
 * error of @read. The next slot to apply is above kv_slot().
 */
int kv_store_load(struct kv_store *store,
		  int (*read)(void *context, void *bytes, size_t len),
		  bool (*again)(void *context), void *context)
{
	struct loader loader = {
		.store = store,
		.read = read,
		.again = again,
		.context = context,
	};
	int err;

	do
		err = load_record(&loader);
	while (!err);
	if (loader.room)
		store->free(loader.room);
	return err == 1 ? 0 : err;
}
