// SPDX-License-Identifier: GPL-2.0
/* kv_digest(). test_model.c checks that equal stores have equal ones. */
#include "store.h"
#include "../../seed.h"

#define SLOTS	300

static u64 swept_digest(struct kv_store *store)
{
	while (kv_sweep_due(store))
		kv_sweep(store);
	store->history_unsaid = false;
	return kv_digest(store);
}

/* Other builds compare with this number: see KV_DIGEST_VERSION. */
static void test_fixed(void **state)
{
	struct fixture *f = fixture_new();

	numbers(f, KV_GRANT, 1000, 0);
	put(f, "key", "a value that is longer than the sixty-four bytes of one round of it", 1);
	put(f, "other", "", 0);
	delete(f, "other");
	numbers(f, KV_HISTORY, 7, 0);
	numbers(f, KV_COMPACT, 2, 0);
	assert_int_equal(KV_DIGEST_VERSION, 1);
	assert_int_equal(kv_digest(&f->store), 0x5862a1ce9162bd28);
	fixture_free(f);
}

static void test_unknown_until_swept(void **state)
{
	struct fixture *slow = fixture_new(), *fast = fixture_new();

	slow->store.slice = 1;
	for (int i = 0; i < 10; i++) {
		put(slow, "key", "value", 0);
		put(fast, "key", "value", 0);
	}
	numbers(slow, KV_COMPACT, 10, 0);
	numbers(fast, KV_COMPACT, 10, 0);
	assert_int_equal(kv_digest(&slow->store), 0);
	assert_int_not_equal(kv_digest(&fast->store), 0);
	assert_int_equal(swept_digest(&slow->store), kv_digest(&fast->store));
	fixture_free(slow);
	fixture_free(fast);
}

/* A host whose digest differs believes only a revoke that is not an expiry. */
static void test_an_expiry_is_marked(void **state)
{
	struct fixture *f = fixture_new();

	numbers(f, KV_GRANT, 1000, 0);
	numbers(f, KV_GRANT, 1000, 0);
	assert_int_equal(numbers(f, KV_REVOKE, 1, 1), KV_OK);
	assert_true(f->result.expired);
	assert_int_equal(numbers(f, KV_REVOKE, 2, 0), KV_OK);
	assert_false(f->result.expired);
	fixture_free(f);
}

/* A hash of the snapshot, apart from the slot and from how the default is written. */
static u64 whole_state(struct kv_store *store)
{
	const struct kv_store was = *store;
	u64 hash;

	store->applied = SLOTS + 1;
	store->large = true;
	store->notifies = true;
	if (kv_history_auto(store))
		store->history_kept = 0;
	hash = digest(store);
	store->applied = was.applied;
	store->large = was.large;
	store->notifies = was.notifies;
	store->history_kept = was.history_kept;
	return hash;
}

/*
 * Two stores get a random log, but one of them sees one bit of it flipped. Their digests
 * differ exactly while their snapshots do.
 */
static bool run(u64 seed)
{
	static u8 bytes[KV_ENTRY_MAX];
	struct fixture *a = fixture_new(), *b = fixture_new();
	bool differed = false, differs;
	struct random random;
	u64 broken;
	u32 len;

	random_seed(&random, seed);
	broken = random_between(&random, 1, SLOTS - 20);
	for (u64 slot = 1; slot <= broken + 20; slot++) {
		len = draw_entry(&random, slot, bytes);
		assert_int_equal(kv_apply(&a->store, slot, bytes, len, &a->result), 0);
		if (slot == broken && len > 8)
			bytes[random_between(&random, 8, len - 1)] ^= 1 << random_below(&random, 8);
		kv_apply(&b->store, slot, bytes, len, &b->result);
		if (slot < broken)
			continue;
		differs = swept_digest(&a->store) != swept_digest(&b->store);
		assert_int_equal(differs, whole_state(&a->store) != whole_state(&b->store));
		differed |= differs;
	}
	fixture_free(a);
	fixture_free(b);
	return differed;
}

static void test_flipped_bits(void **state)
{
	unsigned int differed = 0;

	for (u64 seed = 1; seed <= 150; seed++)
		differed += run(seed);
	assert_true(differed >= 20);
	run(test_seed(151));
}

/* Whatever bit of a snapshot is flipped: if it still loads, the digest shows it. */
static void test_covers_the_snapshot(void **state)
{
	struct fixture *f = fixture_new(), *copy;
	struct saved saved = { 0 };
	unsigned int loaded = 0;
	struct kv_view *view;

	numbers(f, KV_GRANT, 1000, 0);
	numbers(f, KV_HISTORY, 100, 0);
	put(f, "key", "old", 0);
	delete(f, "key");
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_NOTIFY, "told", NULL, 0);
	item(f, KV_THEN, KV_PUT, "key", "a value of more than 16 bytes", 1);
	assert_int_equal(chosen(f), KV_OK);
	numbers(f, KV_COMPACT, 2, 0);
	view = kv_view_pin(&f->store);
	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	for (size_t bit = 0; bit < 8 * saved.len; bit++) {
		copy = fixture_new();
		saved.at = 0;
		saved.bytes[bit / 8] ^= 1 << bit % 8;
		if (!kv_store_load(&copy->store, saved_read, NULL, &saved) &&
		    whole_state(&copy->store) != whole_state(&f->store)) {
			assert_int_not_equal(kv_digest(&copy->store), kv_digest(&f->store));
			loaded++;
		}
		saved.bytes[bit / 8] ^= 1 << bit % 8;
		fixture_free(copy);
	}
	assert_true(loaded > 500);
	free(saved.bytes);
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_fixed),
		cmocka_unit_test(test_unknown_until_swept),
		cmocka_unit_test(test_an_expiry_is_marked),
		cmocka_unit_test(test_flipped_bits),
		cmocka_unit_test(test_covers_the_snapshot),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
