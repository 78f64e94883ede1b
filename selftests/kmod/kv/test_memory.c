// SPDX-License-Identifier: GPL-2.0
/*
 * The memory that a store takes from its allocator, in whole pages: for every value
 * size, after the sizes have changed, and beside stalled views and reads. Moving objects
 * and waiting for memory never show in the state.
 */
#include <errno.h>
#include <stdio.h>
#include "../../seed.h"
#include "kv/core/internal.h"
#include "store.h"

#define FIXED		20261229
#define PHASES		40
#define FIXED_PAGES	1024	/* for partly filled slabs, if every size is in use */

static size_t page, taken, peak;
static u8 pattern[KV_VALUE_MAX];

static void *page_alloc(size_t size)
{
	size_t *memory = malloc(sizeof(*memory) + size);

	*memory = (size + page - 1) / page * page;
	taken += *memory;
	if (taken > peak)
		peak = taken;
	return memory + 1;
}

static void page_free(void *object)
{
	size_t *memory = (size_t *)object - 1;

	taken -= *memory;
	free(memory);
}

/**
 * struct member - a store in the heap
 * @store: is swept only where a test says so
 * @twin: NULL; or gets the same entries, without a heap, and is always swept
 * @view: of @store, or NULL
 * @pinned: the digest that @view must have
 * @saved: what was read of @view
 * @waits: how often an entry had to wait for kv_reclaim()
 */
struct member {
	struct kv_store store;
	struct fixture *twin;
	struct random random;
	struct kv_writer writer;
	u8 bytes[KV_ENTRY_MAX];
	struct kv_view *view;
	u64 pinned;
	struct saved saved;
	u32 waits;
};

static void sweep(struct kv_store *store)
{
	while (kv_sweep_due(store))
		kv_sweep(store);
}

/* Apply the entry in the writer, as paxos_kv.ko does. Returns its status. */
static int apply(struct member *m)
{
	const u64 slot = m->store.applied + 1;
	struct kv_result result = { 0 }, same = { 0 };
	u64 goal;
	int err;

	assert_int_equal(m->writer.err, 0);
	kv_entry_sign(&m->writer, 7, slot);
	while ((err = kv_apply(&m->store, slot, m->bytes, m->writer.len, &result))) {
		assert_int_equal(err, -ENOMEM);
		m->waits++;
		/* it ends although the view and the read stand still */
		goal = kv_reclaim_goal(&m->store);
		for (u32 slices = 0; kv_reclaim(&m->store, goal); slices++)
			assert_in_range(slices, 0, m->store.limit);
	}
	if (m->twin) {
		assert_int_equal(kv_apply(&m->twin->store, slot, m->bytes, m->writer.len,
					  &same), 0);
		sweep(&m->twin->store);
		assert_int_equal(result.status, same.status);
		assert_int_equal(result.deleted, same.deleted);
	}
	return result.status;
}

static int apply_numbers(struct member *m, enum kv_type type, u64 number)
{
	kv_entry_numbers(&m->writer, type, number, 0);
	return apply(m);
}

static int compact(struct member *m)
{
	return apply_numbers(m, KV_COMPACT, m->store.applied);
}

static void add(struct member *m, u8 what, char group, u32 number, u32 size, u64 lease)
{
	char key[16];
	const struct kv_item item = {
		.what = what,
		.key = (u8 *)key,
		.key_len = what == KV_DELETE_PREFIX ? sprintf(key, "%c", group) :
						      sprintf(key, "%c%x", group, number),
		.value = pattern + m->store.applied % 251,
		.value_len = size,
		.number = lease,
	};

	kv_entry_item(&m->writer, KV_THEN, &item);
}

static int change(struct member *m, u8 what, char group, u32 number, u32 size, u64 lease)
{
	kv_entry_txn(&m->writer);
	add(m, what, group, number, size, lease);
	return apply(m);
}

/* A value that is too large for an entry is appended piece by piece. */
static int put_large(struct member *m, char group, u32 number, u32 size)
{
	int status = change(m, KV_PUT, group, number, size % 30000, 0);

	for (u32 at = size % 30000; !status && at < size; at += 30000) {
		status = change(m, KV_PUT_VALUE, group, number, 30000, at);
		compact(m);
	}
	return status;
}

static struct member *member_new(size_t page_size, u64 limit, bool twin)
{
	struct member *m = calloc(1, sizeof(*m));

	page = page_size;
	peak = 0;
	kv_store_init(&m->store, page_alloc, page_free);
	m->store.heap.page = page;
	m->store.heap.wipes = true;
	m->store.context = m;
	m->writer.bytes = m->bytes;
	m->twin = twin ? fixture_new() : NULL;
	apply_numbers(m, KV_LIMIT, limit);
	return m;
}

static void member_free(struct member *m)
{
	if (m->twin) {
		assert_true(digest(&m->store) == digest(&m->twin->store));
		fixture_free(m->twin);
	}
	kv_store_clear(&m->store);
	assert_int_equal(taken, 0);
	free(m);
}

/* What partly filled slabs may take, for the sizes that were used so far. */
static size_t fixed(const struct member *m)
{
	const size_t bytes = m->store.heap.floor * 17 / 16;

	assert_in_range(bytes, 0, FIXED_PAGES * page);
	return bytes;
}

static void check_steady(struct member *m)
{
	sweep(&m->store);
	assert_in_range(taken, 0, m->store.used * 5 / 4 + fixed(m));
}

/* Add versions of @key until the heap grows. */
static void grow(struct kv_store *store, struct kv_key *key, struct kv_pair *pair)
{
	for (const size_t before = taken; taken == before; pair->mod++)
		kv_version_add(store, key, pair);
}

/*
 * Of the 1.25, a sixteenth is for free cells. The rest must cover a full slab of the
 * smallest value in each class, and the page rounding of larger values.
 */
static void test_every_size(void **state)
{
	for (size_t page_size = 4096; page_size <= 65536; page_size *= 4) {
		struct member *m = member_new(page_size, ~0ULL, false);
		struct kv_pair pair = { .key = pattern, .key_len = 1, .value = pattern };
		struct kv_key *key = kv_version_add(&m->store, NULL, &pair)->key;

		for (u32 cell = 128; cell < KV_VALUE_MAX;
		     cell += 1 << (28 - __builtin_clz(cell))) {
			size_t before;
			u64 used;

			pair.value_len = cell + 1 - sizeof(u64) - sizeof(struct kv_version);
			grow(&m->store, key, &pair);
			before = taken;
			used = m->store.used;
			grow(&m->store, key, &pair);
			assert_in_range(taken - before, 1, (m->store.used - used) * 19 / 16);
		}
		fixed(m);
		member_free(m);
	}
}

/* The store is filled with one size after another, and a few of each size stay. */
static void test_survivors(void **state)
{
	struct member *m = member_new(4096, 2 << 20, true);
	u32 kept = 0;

	for (u32 size = 0; size < 4000; size += 100 + size / 2) {
		for (u32 i = 0; !change(m, KV_PUT, i % 29 ? 'a' : 'k', i % 29 ? i : kept++,
					size, 0); i++)
			;
		change(m, KV_DELETE_PREFIX, 'a', 0, 0, 0);
		/* the marks of deletions exceed the limit */
		assert_in_range(taken, 0, m->store.limit * 11 / 8 + fixed(m));
		compact(m);
		check_steady(m);
	}
	member_free(m);
}

static u32 rests;

static void rest_count(struct kv_store *store)
{
	rests++;
}

/* The key with many versions is in the slab that is emptied first. */
static void test_long_chain(void **state)
{
	struct member *m = member_new(4096, 8 << 20, true);
	struct kv_pair pair;
	u64 revision;

	for (u32 i = 0; i < 4000; i++)
		change(m, KV_PUT, i % 50 ? 'a' : 'k', i, 0, 0);
	change(m, KV_DELETE_PREFIX, 'a', 0, 0, 0);
	revision = m->store.applied;
	for (u32 i = 0; i < 2000; i++)
		change(m, KV_PUT, 'k', i % 4 * 50, 1, 0);
	m->store.slice = 10;
	apply_numbers(m, KV_COMPACT, revision);
	while (!m->store.moving.from || m->store.moving.to->newest->version < 500) {
		assert_true(kv_sweep_due(&m->store));
		kv_sweep(&m->store);
	}
	/* meanwhile it can be read; an entry finishes the move, in slices */
	assert_int_equal(kv_get(&m->store, "k0", 2, revision + 1, &pair), 0);
	assert_memory_equal(pair.key, "k0", 2);
	m->store.rest = rest_count;
	change(m, KV_DELETE_PREFIX, 'k', 0, 0, 0);
	assert_true(rests >= 50);
	compact(m);
	check_steady(m);
	member_free(m);
}

static void view_begin(struct member *m)
{
	m->pinned = digest(&m->twin->store);
	m->view = kv_view_pin(&m->store);
}

static void view_end(struct member *m)
{
	struct fixture *copy = fixture_new();

	saved_rest(&m->store, m->view, &m->saved);
	kv_view_unpin(&m->store, m->view);
	assert_int_equal(kv_store_load(&copy->store, saved_read, NULL, &m->saved), 0);
	assert_true(digest(&copy->store) == m->pinned);
	fixture_free(copy);
	free(m->saved.bytes);
	m->saved = (struct saved){ 0 };
	m->view = NULL;
}

/* A view holds what it has yet to read, and nothing that is written later. */
static void test_stalled_view(void **state)
{
	struct member *m = member_new(4096, 4 << 20, true);

	assert_int_equal(put_large(m, 'k', 0, 500000), KV_OK);
	view_begin(m);
	for (u32 i = 0; i < 100; i++) {
		assert_int_equal(change(m, KV_PUT_LEASE, 'k', 0, 0, 0), KV_OK);
		compact(m);
	}
	sweep(&m->store);
	assert_in_range(taken, 1000000, 1020000 + fixed(m));
	view_end(m);
	check_steady(m);
	member_free(m);
}

/* The view begins at versions that are then freed, and so at one that is moved. */
static void test_moved_under_a_view(void **state)
{
	struct member *m = member_new(4096, 8 << 20, true);
	const u64 first = m->store.applied + 1;

	for (u32 i = 0; i < 4000; i++) {
		apply_numbers(m, KV_GRANT, 1000);
		change(m, KV_PUT, 'k', i, 0, m->store.applied);
	}
	m->store.slice = 1;
	for (u32 i = 0; i < 4000; i++)
		if (i % 50 != 9)
			apply_numbers(m, KV_REVOKE, first + 2 * i);
	compact(m);
	view_begin(m);
	check_steady(m);
	view_end(m);
	for (u32 i = 9; i < 4000; i += 50)
		assert_int_equal(apply_numbers(m, KV_REVOKE, first + 2 * i), KV_OK);
	member_free(m);
}

/**
 * struct phase - a workload
 * @size: of values, roughly
 * @keys: how many are overwritten
 * @items: in an entry
 * @pace: entries during each rest of a read
 * @left: bytes to write until it ends
 * @lease: the last one that was granted, or 0
 */
static struct phase {
	u32 size;
	u32 keys;
	u32 items;
	u32 pace;
	int64_t left;
	u64 lease;
} phase;

static void phase_entry(struct member *m)
{
	struct random *random = &m->random;
	const u32 size = phase.size + random_below(random, phase.size / 4 + 1);
	const u32 what = random_below(random, 100);

	phase.left -= phase.items * (KV_COST + size);
	if (m->store.used + phase.items * (2 * KV_COST + size) > m->store.limit && what < 50) {
		kv_entry_numbers(&m->writer, what % 2 ? KV_COMPACT : KV_COMPACT_BELOW,
				 m->store.applied, 0);
	} else if (what < 10) {
		kv_entry_numbers(&m->writer, KV_GRANT, 1000, 0);
		phase.lease = m->store.applied + 1;
	} else if (what < 19) {
		kv_entry_numbers(&m->writer, KV_REVOKE, phase.lease, 0);
		phase.lease = 0;
	} else {
		const u32 key = random_below(random, phase.keys);

		kv_entry_txn(&m->writer);
		if (what < 21)
			add(m, KV_PUT, 'k', random_below(random, 200), size % 2000, phase.lease);
		add(m, KV_PUT, 'a', key, size, what < 25 ? phase.lease : 0);
		/* a short entry can make many copies of a value */
		for (u32 i = 1; i < phase.items; i++)
			add(m, KV_PUT_LEASE, 'a', key, 0, 0);
		if (what >= 90)
			add(m, KV_DELETE, 'a', key, 0, 0);
	}
}

/* Write until the phase is over, for @entries at most. */
static void phase_run(struct member *m, u32 entries)
{
	while (entries-- && phase.left > 0) {
		phase_entry(m);
		apply(m);
		if (m->view && !random_below(&m->random, 200))
			saved_more(&m->store, m->view, &m->saved,
				   random_scale(&m->random, 1, KV_PIECE_MAX));
	}
}

static u32 reads, aborted;

static void rest_and_write(struct kv_store *store)
{
	struct member *m = store->context;

	store->rest = NULL;
	phase_run(m, phase.pace);
	sweep(store);
	store->rest = rest_and_write;
}

static bool hash_pair(void *context, const struct kv_pair *pair)
{
	u64 *hash = context;

	*hash = random_rotate(*hash, 7) ^ pair->mod ^ pair->key[pair->key_len - 1] ^
		(pair->value_len ? pair->value[pair->value_len - 1] : 0);
	return true;
}

static bool is_even(void *context, const struct kv_pair *pair)
{
	return pair->mod % 2 == 0;
}

/* A hash of what was read, or 0 if the read was aborted. */
static u64 read_all(struct kv_store *store, bool oldest)
{
	const struct kv_choice choice = { .fits = is_even };
	struct kv_range range = { .prefix = "" };
	struct kv_pair pair;
	u64 hash = 1;
	int err;

	err = oldest ? kv_get_oldest(store, &range, &choice, &pair) :
		       kv_get_range(store, &range, hash_pair, &hash);
	if (oldest && !err)
		hash_pair(&hash, &pair);
	return err == -EAGAIN ? 0 : hash;
}

static void slow_read(struct member *m)
{
	const bool oldest = random_below(&m->random, 2);
	const u64 expected = read_all(&m->twin->store, oldest);
	const u32 waits = m->waits;
	u64 hash;

	m->store.slice = 1;
	m->store.rest = rest_and_write;
	hash = read_all(&m->store, oldest);
	m->store.rest = NULL;
	assert_true(hash ? hash == expected : m->waits > waits);
	aborted += !hash;
	reads++;
}

static void rest_and_move(struct kv_store *store)
{
	if (++rests < 3)
		return;
	store->slice = KV_SLICE;
	kv_sweep(store);
	store->slice = 1;
}

/* A read rests while its key is moved, and with it the best version so far. */
static void test_moved_under_a_read(void **state)
{
	for (int oldest = 0; oldest < 2; oldest++) {
		struct member *m = member_new(4096, 8 << 20, true);
		size_t before;

		for (u32 i = 0; i < 8000; i++)
			change(m, KV_PUT, i % 50 ? 'a' : 'k', i, 0, 0);
		change(m, KV_DELETE_PREFIX, 'a', 0, 0, 0);
		compact(m);
		while (m->store.used > m->store.live || m->store.graves)
			kv_sweep(&m->store);
		before = taken;
		rests = 0;
		m->store.slice = 1;
		m->store.rest = rest_and_move;
		assert_true(read_all(&m->store, oldest) == read_all(&m->twin->store, oldest));
		m->store.rest = NULL;
		assert_true(taken < before / 2);
		member_free(m);
	}
}

/* Lease renewals can overtake only so many entries. */
static void test_lowered_limit(void **state)
{
	struct member *m = member_new(4096, 64 << 20, false);
	size_t before;

	for (u32 i = 0; i < 6000; i++)
		assert_int_equal(change(m, KV_PUT, 'a', i % 10, 8000, 0), KV_OK);
	assert_int_equal(apply_numbers(m, KV_LIMIT, 4 << 20), KV_OK);
	m->store.slice = 16;
	compact(m);
	before = peak = taken;
	assert_int_equal(change(m, KV_PUT, 'b', 0, 20000, 0), KV_OK);
	assert_int_equal(m->waits, 1);
	assert_in_range(taken, before - (5 << 20), before);
	assert_int_equal(peak, before);
	sweep(&m->store);
	assert_int_equal(m->store.heap.above, 0);
	member_free(m);
}

static void test_random(void **state)
{
	struct member *m = member_new(1024, 1 << 20, true);
	struct random *random = &m->random;

	random_seed(random, test_seed(FIXED));
	for (u32 i = 0; i < PHASES; i++) {
		phase.size = random_scale(random, 8, 20000);
		phase.keys = 1 + random_below(random, m->store.limit / (2 * KV_COST + phase.size));
		phase.items = random_scale(random, 1, 32);
		phase.pace = random_scale(random, 1, 300);
		phase.left = 4 * m->store.limit;
		if (!m->view && random_below(random, 2))
			view_begin(m);
		if (random_below(random, 2))
			slow_read(m);
		/* with a slice of 1, the sweep falls far behind */
		m->store.slice = random_below(random, 2) ? 1 : KV_SLICE;
		phase_run(m, ~0U);
		assert_in_range(peak, 0, m->store.limit * 11 / 4 + fixed(m));
		if (m->view && random_below(random, 2))
			view_end(m);
		if (!m->view)
			check_steady(m);
		if (random_below(random, 2))
			change(m, KV_DELETE_PREFIX, 'a', 0, 0, 0);
	}
	if (m->view)
		view_end(m);
	printf("# peak %zu KiB, %zu of them fixed; %u waits; %u of %u reads aborted\n",
	       peak >> 10, fixed(m) >> 10, m->waits, aborted, reads);
	assert_true(m->waits && aborted && aborted < reads);
	member_free(m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_size),
		cmocka_unit_test(test_survivors),
		cmocka_unit_test(test_long_chain),
		cmocka_unit_test(test_stalled_view),
		cmocka_unit_test(test_moved_under_a_view),
		cmocka_unit_test(test_moved_under_a_read),
		cmocka_unit_test(test_lowered_limit),
		cmocka_unit_test(test_random),
	};

	for (u32 i = 0; i < sizeof(pattern); i++)
		pattern[i] = i % 253;
	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
