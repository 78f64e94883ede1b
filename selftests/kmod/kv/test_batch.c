// SPDX-License-Identifier: GPL-2.0
/* Batches: transactions that share a slot, and have a revision each. */
#include <errno.h>
#include <stdio.h>
#include "../../seed.h"
#include "store.h"

static u8 batch_bytes[KV_ENTRY_MAX];
static struct kv_writer batch = { .bytes = batch_bytes };

/* Returns how many transactions it had. */
static u32 batch_chosen(struct fixture *f)
{
	u32 count = 0;

	assert_int_equal(batch.err, 0);
	do {
		assert_int_equal(kv_apply(&f->store, f->slot, batch.bytes, batch.len, &f->result), 0);
		assert_int_equal(kv_slot(&f->store), f->slot - !!f->store.next_txn);
		count++;
	} while (f->store.next_txn);
	f->slot++;
	return count;
}

static void add_put(struct fixture *f, const char *key, u64 lease)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_PUT, key, "v", lease);
	kv_entry_append(&batch, &f->writer);
}

static void lead_by(struct fixture *f, u32 lead)
{
	kv_entry_batch(&batch);
	for (u32 i = 0; i <= lead; i++)
		add_put(f, "lead", 0);
	batch_chosen(f);
}

/* Like chosen(), for a store whose revisions are not slots. */
static int apply(struct fixture *f)
{
	assert_int_equal(kv_apply(&f->store, f->slot++, f->bytes, f->writer.len, &f->result), 0);
	return f->result.status;
}

static void test_revisions(void **state)
{
	struct fixture *f = fixture_new();

	f->slot = 5;
	kv_entry_batch(&batch);
	add_put(f, "a", 0);
	add_put(f, "b", 99);
	add_put(f, "c", 0);
	add_put(f, "a", 0);
	assert_int_equal(batch_chosen(f), 4);
	assert_string_equal(range(f, "", 0, 0, NULL, NULL), "a=v@5/8/2 c=v@7/7/1");
	assert_int_equal(kv_apply(&f->store, 5, batch.bytes, batch.len, &f->result), -ESTALE);
	f->slot = 10;
	kv_entry_numbers(&f->writer, KV_GRANT, 1000, 0);
	assert_int_equal(apply(f), KV_OK);
	assert_int_equal(f->result.lease, 13);
	/* no other value comes between its transactions */
	assert_int_equal(kv_apply(&f->store, 11, batch.bytes, batch.len, &f->result), 0);
	assert_int_equal(kv_apply(&f->store, 12, batch.bytes, batch.len, &f->result), -ESTALE);
	assert_int_equal(kv_apply(&f->store, 10, batch.bytes, batch.len, &f->result), -ESTALE);
	fixture_free(f);
}

static void test_no_queue(void **state)
{
	struct fixture *f = fixture_new();

	kv_entry_batch(&batch);
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_ACK, "queue/q/claim/1", NULL, 0);
	kv_entry_append(&batch, &f->writer);
	assert_int_equal(batch.err, -EINVAL);
	kv_entry_batch(&batch);
	f->writer.version = 1;
	kv_entry_append(&batch, &f->writer);
	assert_int_equal(batch_chosen(f), 1);
	assert_int_equal(f->result.status, KV_MALFORMED);
	fixture_free(f);
}

/* The transaction @at that offset of the batch in @f, as an entry of its own in @alone. */
static void unbatch(const struct fixture *f, u32 len, u32 at, struct fixture *alone)
{
	const u8 *from = f->bytes + sizeof(struct kv_header) + at;
	const u32 size = from[0] | from[1] << 8;
	struct kv_entry entry;

	kv_entry_txn(&alone->writer);
	alone->writer.len = sizeof(struct kv_header);
	if (from + 2 + size > f->bytes + len)
		return;
	memcpy(alone->bytes + alone->writer.len, from + 2, size);
	alone->writer.len += size;
	while (kv_entry_decode(alone->bytes, alone->writer.len, &entry) &&
	       alone->bytes[offsetof(struct kv_header, version)] < 5)
		alone->bytes[offsetof(struct kv_header, version)]++;
}

static void reload(struct fixture *f)
{
	struct kv_view *view = kv_view_pin(&f->store);
	const u64 slot = kv_slot(&f->store), hash = kv_digest(&f->store);
	struct saved saved = { .bytes = NULL };

	saved_rest(&f->store, view, &saved);
	kv_view_unpin(&f->store, view);
	kv_store_clear(&f->store);
	kv_store_init(&f->store, memory_get, free);
	assert_int_equal(kv_store_load(&f->store, saved_read, NULL, &saved), 0);
	assert_int_equal(kv_slot(&f->store), slot);
	assert_int_equal(kv_digest(&f->store), hash);
	free(saved.bytes);
}

static void sweep(struct fixture *f)
{
	while (kv_sweep_due(&f->store))
		kv_sweep(&f->store);
}

/* One store gets batches, is short of memory and restarts. The other gets single entries. */
static void test_as_if_alone(void **state)
{
	struct fixture *f = fixture_new(), *alone = fixture_new();
	struct random random;
	int err;

	random_seed(&random, test_seed(1));
	for (; f->slot < 3000; f->slot++) {
		const bool batched = random_below(&random, 2);
		const u32 len = (batched ? draw_batch : draw_entry)(&random, alone->slot, f->bytes);

		do {
			memcpy(alone->bytes, f->bytes, len);
			alone->writer.len = len;
			if (batched)
				unbatch(f, len, f->store.next_txn, alone);
			do {
				memory_left = random_below(&random, 4);
				err = kv_apply(&f->store, f->slot, f->bytes, len, &f->result);
				memory_left = 0;
			} while (err == -ENOMEM);
			assert_int_equal(err, 0);
			assert_int_equal(apply(alone), f->result.status);
			assert_int_equal(f->result.succeeded, alone->result.succeeded);
			assert_int_equal(f->result.deleted, alone->result.deleted);
			assert_int_equal(f->result.failed, alone->result.failed);
			assert_int_equal(f->store.applied, alone->store.applied);
		} while (f->store.next_txn);
		sweep(f);
		sweep(alone);
		assert_int_equal(f->store.used, alone->store.used);
		/* the hash of a fragment has its slot */
		if (!f->store.n_fragments)
			assert_int_equal(f->store.sum, alone->store.sum);
		if (!random_below(&random, 100) && !f->store.history_unsaid)
			reload(f);
	}
	assert_true(f->store.lead > 1000);
	fixture_free(f);
	fixture_free(alone);
}

static void test_digest_has_the_lead(void **state)
{
	struct fixture *f = fixture_new();
	const u64 before = kv_digest(&f->store);

	kv_entry_batch(&batch);
	add_put(f, "a", 99);
	add_put(f, "a", 99);
	batch_chosen(f);
	assert_int_equal(f->store.used, 0);
	assert_int_not_equal(kv_digest(&f->store), before);
	fixture_free(f);
}

/* Is a keep promised, if the expiry that names @renewed is in the next slot, and it after that? */
static bool promised_after_expiry(struct fixture *f, u64 slot, u64 lease, u64 renewed)
{
	struct kv_result result;

	kv_entry_numbers(&f->writer, KV_REVOKE, lease, renewed);
	kv_ahead(&f->store, slot, f->bytes, f->writer.len, &result);
	kv_entry_numbers(&f->writer, KV_KEEP, lease, 0);
	return kv_ahead(&f->store, slot + 1, f->bytes, f->writer.len, &result);
}

static void test_keeps_overtake(void **state)
{
	struct fixture *f = fixture_new();
	struct kv_result result;
	u64 lease, renewed;

	lead_by(f, 20);
	kv_entry_numbers(&f->writer, KV_GRANT, 1000, 0);
	apply(f);
	lease = f->result.lease;
	kv_entry_numbers(&f->writer, KV_KEEP, lease, 0);
	assert_int_equal(kv_ahead(&f->store, f->slot, f->bytes, f->writer.len, &result), 1);
	/* that keep makes this expiry void */
	assert_true(promised_after_expiry(f, f->slot + 1, lease, lease));
	f->slot += 2;
	apply(f);
	renewed = f->store.applied;
	/* a keep that was applied before these is no later than it was */
	lead_by(f, 20);
	assert_false(promised_after_expiry(f, f->slot, lease, renewed));
	assert_false(kv_lease_lasts(&f->store, kv_lease_find(&f->store, lease)));
	fixture_free(f);
}

/* Under ASan: whatever the bytes, looking ahead stays within them. */
static void test_prefetch(void **state)
{
	struct fixture *f = fixture_new();
	struct random random;
	char key[16];

	for (u32 i = 0; i < 17000; i++) {
		snprintf(key, sizeof(key), "b/%08u", i);
		put(f, key, "", 0);
	}
	random_seed(&random, test_seed(1));
	for (u32 i = 0; i < 2000; i++) {
		kv_entry_batch(&batch);
		for (u32 n = random_between(&random, 1, 80); n; n--) {
			snprintf(key, sizeof(key), "b/%08u", (u32)random_below(&random, 20000));
			add_put(f, key, 99);
		}
		batch.len = random_between(&random, sizeof(struct kv_header), batch.len);
		batch.bytes = memcpy(malloc(batch.len), batch_bytes, batch.len);
		if (batch.len > sizeof(struct kv_header))
			batch.bytes[random_between(&random, sizeof(struct kv_header), batch.len - 1)] ^= i;
		batch_chosen(f);
		free(batch.bytes);
		batch.bytes = batch_bytes;
	}
	fixture_free(f);
}

#define TEST(name, function) { name, function, NULL, NULL, NULL }

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("each transaction has its own revision and status", test_revisions),
		TEST("an operation on a queue is malformed", test_no_queue),
		TEST("each does what it would do alone", test_as_if_alone),
		TEST("the digest tells stores whose revisions will differ", test_digest_has_the_lead),
		TEST("keeps overtake, but no expiry that takes effect", test_keeps_overtake),
		TEST("looking up keys in advance reads only the batch", test_prefetch),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
