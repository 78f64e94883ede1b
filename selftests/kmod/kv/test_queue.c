// SPDX-License-Identifier: GPL-2.0
/* The operations of queues. */
#include <errno.h>
#include <stdio.h>
#include "kv/core/scope.h"
#include "store.h"

#define TEST(rule, function)	{ rule, function, NULL, NULL, NULL }

#define IDS	12
#define DEAD	PAXOS_TERMS_DEAD

static const char *key(const char *part, int id)
{
	static char text[40];

	snprintf(text, sizeof(text), "queue/q/%s/%d", part, id);
	return text;
}

static struct fixture *push(struct fixture *f, int id)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_PUT, key("order", id), "", 0);
	item(f, KV_THEN, KV_PUT, key("item", id), (char[]){ 'a' + id % IDS, 0 }, 0);
	return f;
}

static struct fixture *claim(struct fixture *f, u64 terms)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, KV_CLAIM, "queue/q/", "claimant", 1000 + terms);
	return f;
}

static struct fixture *settle(struct fixture *f, u8 what, int id, u64 terms)
{
	kv_entry_txn(&f->writer);
	item(f, KV_THEN, what, key("claim", id), NULL, terms);
	return f;
}

/* What the store should know of an item. With a @lease it is claimed or @delayed. */
static struct expected {
	u64 position, lease, deliveries;
	bool dead, delayed;
} items[IDS];

static int found_id;
static u64 found_deliveries;

static bool found(void *context, const struct kv_pair *pair)
{
	found_id = pair->value[0] - 'a';
	found_deliveries = pair->version;
	return true;
}

static bool is_free(const struct expected *it, bool dead)
{
	return it->position && !it->lease && it->dead == dead;
}

/* Ids have two digits here, so that ties are broken in their order. */
static int expect_claim(u64 slot, bool dead, u64 attempts)
{
	struct expected *it, *first;

	for (;;) {
		first = NULL;
		for (it = items; it < items + IDS; it++)
			if (is_free(it, dead) && (!first || it->position < first->position))
				first = it;
		if (!first)
			return -1;
		if (!attempts || first->deliveries < attempts)
			break;
		first->dead = true;
		first->position = slot;
	}
	first->deliveries += !dead;
	first->lease = slot;
	return first - items;
}

/* Write an entry, and change @items as it will. Returns the item that it claims, or -1. */
static int draw_step(struct fixture *f)
{
	const int id = IDS + rand() % IDS;
	const u64 terms = (u64[]){ 0, 5, DEAD }[rand() % 3], attempts = rand() % 4;
	struct expected *it = &items[id - IDS];

	if (!it->position) {
		push(f, id);
		it->position = f->slot;
	} else if (!it->lease) {
		claim(f, it->dead ? DEAD : attempts * PAXOS_TERMS_ATTEMPT);
		return expect_claim(f->slot, it->dead, it->dead ? 0 : attempts);
	} else if (it->delayed || !(rand() % 3)) {
		kv_entry_numbers(&f->writer, KV_REVOKE, it->lease, 0);
		it->lease = 0;
		it->delayed = false;
	} else if (!(rand() % 3)) {
		settle(f, KV_ACK, id, 0);
		*it = (struct expected){ .position = 0 };
	} else {
		settle(f, KV_RELEASE, id, terms);
		it->deliveries *= !it->dead || terms == DEAD;
		it->dead = terms == DEAD;
		it->delayed = terms == 5;
		it->lease = it->delayed ? f->slot : 0;
		it->position = it->dead ? f->slot : it->position;
	}
	return -1;
}

static void reload(struct kv_store *store)
{
	struct kv_view *view = kv_view_pin(store);
	struct saved saved = { .len = 0 };

	saved_rest(store, view, &saved);
	kv_view_unpin(store, view);
	kv_store_clear(store);
	kv_store_init(store, memory_get, free);
	assert_int_equal(kv_store_load(store, saved_read, NULL, &saved), 0);
	free(saved.bytes);
}

/* Fail each allocation in turn. */
static void apply_poorly(struct kv_store *store, const struct fixture *f)
{
	const u64 before = kv_digest(store);
	struct kv_result result = { .found = NULL };
	u32 tries = 1;

	store->slice = 1;
	store->rest = kv_sweep;
	for (memory_left = 1; kv_apply(store, f->slot, f->bytes, f->writer.len, &result);
	     memory_left = ++tries)
		assert_true(!before || kv_digest(store) == before);
	memory_left = 0;
	store->rest = NULL;
	store->slice = KV_SLICE;
	while (kv_sweep_left(store))
		kv_sweep(store);
}

static int offers;

static bool count_offer(void *store, const struct kv_pair *event)
{
	offers += kv_queue_offers(store, event);
	return true;
}

/* In @revision, which is that of @then. */
static void check_census(struct kv_store *store, const struct expected *then, u64 revision)
{
	struct kv_range range = { .prefix = "queue/q/", .prefix_len = 8, .revision = revision };
	const struct expected *it, *first = NULL;
	struct kv_census want = { .items = 0 }, got;
	struct kv_pair oldest;
	const char *place;

	for (it = then; it < then + IDS; it++) {
		want.dead += it->dead;
		if (!it->position || it->dead)
			continue;
		want.items++;
		want.delayed += it->delayed;
		want.claimed += it->lease && !it->delayed;
		/* order.delay/ sorts before order/ */
		if (!first || it->position < first->position ||
		    (it->position == first->position && it->delayed > first->delayed))
			first = it;
	}
	assert_int_equal(kv_queue_census(store, &range, &got, &oldest), first ? 0 : -ENOENT);
	assert_memory_equal(&got, &want, sizeof(want));
	if (!first)
		return;
	place = key(first->delayed ? "order.delay" : "order", IDS + (first - then));
	assert_int_equal(oldest.key_len, strlen(place));
	assert_memory_equal(oldest.key, place, oldest.key_len);
}

/* Keys of users among those of a queue come and go, and are never counted. */
static void test_strays(void **state)
{
	static const char *const strays[] = { "order/1", "order.delay/2", "order.dead/3", "claim/" };
	struct fixture *f = fixture_new();
	struct expected before[IDS];
	const char *stray;

	srand(atoi(getenv("PAXOS_SEED") ?: "1"));
	while (f->slot < 5000) {
		memcpy(before, items, sizeof(items));
		stray = key(strays[rand() % 4], rand() % 2);
		if (!(f->slot % 50)) {
			numbers(f, KV_COMPACT, f->slot - 3, 0);
			reload(&f->store);
		} else if (rand() % 4) {
			draw_step(f);
			chosen(f);
		} else if (rand() % 4) {
			delete(f, stray);
		} else {
			put(f, stray, "", 0);
		}
		check_census(&f->store, items, 0);
		if (f->store.applied > 1)
			check_census(&f->store, before, f->store.applied - 1);
	}
	memset(items, 0, sizeof(items));
	fixture_free(f);
}

static void test_random(void **state)
{
	struct fixture *f = fixture_new(), *poor = fixture_new();
	struct expected before[IDS];
	const struct kv_lease *lease;
	int claimed, leases;

	srand(atoi(getenv("PAXOS_SEED") ?: "1"));
	f->result.found = found;
	while (f->slot < 5000) {
		struct kv_position at = { .revision = f->slot };

		memcpy(before, items, sizeof(items));
		claimed = f->slot % 50 ? draw_step(f) : -1;
		if (!(f->slot % 50))
			kv_entry_numbers(&f->writer, KV_COMPACT, f->slot - 3, 0);
		if (!(f->slot % 77))
			reload(&poor->store);
		apply_poorly(&poor->store, f);
		found_id = -1;
		assert_int_equal(chosen(f), KV_OK);
		assert_int_equal(found_id, claimed);
		assert_true(claimed < 0 || found_deliveries == items[claimed].deliveries);
		assert_int_equal(kv_digest(&f->store), kv_digest(&poor->store));
		kv_watch(&f->store, &at, &kv_all_keys, count_offer, &f->store);
		leases = 0;
		for (lease = kv_lease_after(&f->store, 0); lease; lease = kv_lease_next(lease))
			leases++;
		for (int i = 0; i < IDS; i++) {
			leases -= !!items[i].lease;
			offers -= is_free(&items[i], false) && !is_free(&before[i], false);
		}
		assert_int_equal(leases, 0);
		assert_int_equal(offers, 0);
	}
	fixture_free(f);
	fixture_free(poor);
}

static void test_undone(void **state)
{
	const struct kv_item never = { KV_ON_VERSION, KV_GREATER, 1, .key = (const u8 *)"x" };
	struct fixture *f = fixture_new();
	u64 before;

	chosen(push(f, 1));
	chosen(push(f, 2));
	chosen(claim(f, 0));
	before = kv_digest(&f->store);
	for (int i = 0; i < 3; i++) {
		item(!i ? claim(f, 0) : settle(f, KV_ACK + i - 1, 1, i - 1), KV_THEN, KV_REQUIRE, "",
		     NULL, 1);
		kv_entry_item(&f->writer, KV_THEN, &never);
		assert_int_equal(chosen(f), KV_OK);
		assert_int_equal(f->result.lease, 0);
		assert_int_equal(kv_digest(&f->store), before);
	}
	fixture_free(f);
}

static void test_lease(void **state)
{
	struct fixture *f = fixture_new();

	chosen(push(f, 1));
	chosen(claim(f, 0));
	kv_entry_numbers(&f->writer, KV_KEEP, 2, 0);
	assert_int_equal(kv_ahead(&f->store, 3, f->bytes, f->writer.len, &f->result), 0);
	put(f, "mine", "", 2);
	chosen(settle(f, KV_ACK, 1, 0));
	assert_int_equal(f->store.live, 0);
	fixture_free(f);
}

static void test_full(void **state)
{
	struct fixture *f = fixture_new();

	numbers(f, KV_LIMIT, 6 << 20, 0);
	for (int id = 0; !chosen(push(f, id)); id++)
		;
	while (!kv_surplus(&f->store, 0)) {
		assert_int_equal(chosen(claim(f, 0)), KV_OK);
		assert_int_not_equal(f->result.lease, 0);
		assert_int_equal(chosen(settle(f, KV_RELEASE, 0, 0)), KV_OK);
	}
	fixture_free(f);
}

/* An older program does not see that a dead letter has the id that it pushes. */
static void test_pushed_again(void **state)
{
	struct fixture *f = fixture_new();

	chosen(push(f, 1));
	chosen(claim(f, 0));
	chosen(settle(f, KV_RELEASE, 1, DEAD));
	chosen(push(f, 1));
	chosen(claim(f, DEAD));
	assert_int_equal(f->result.lease, 0);
	chosen(claim(f, 0));
	assert_int_not_equal(f->result.lease, 0);
	fixture_free(f);
}

static void never_rests(struct kv_store *store)
{
	fail();
}

static void test_cost(void **state)
{
	struct fixture *f = fixture_new();

	for (int id = 0; id < 3000; id++)
		chosen(push(f, id));
	f->store.slice = 30;
	f->store.rest = never_rests;
	for (int id = 0; id < 3000; id++) {
		f->store.steps = 0;
		chosen(claim(f, 0));
		assert_int_not_equal(f->result.lease, 0);
		if (id % 2)
			chosen(settle(f, KV_RELEASE, id, 1000));
	}
	f->store.rest = NULL;
	fixture_free(f);
}

static void test_history(void **state)
{
	const struct kv_prefix prefix = { (const u8 *)"queue/q/", .len = 8, .write = true };
	const struct kv_scope scope = { &prefix, .count = 1, .granted = true };
	struct fixture *f = fixture_new();
	struct kv_entry entry;

	numbers(f, KV_LIMIT, 100000, 0);
	numbers(f, KV_HISTORY, KV_HISTORY_ALL, 0);
	for (chosen(push(f, 1));; chosen(f)) {
		struct kv_verdict verdict = { .cost = 0 };

		assert_true(f->store.used < 100000 / 16 * 15);
		f->slot % 2 ? settle(f, KV_RELEASE, 1, 0) : claim(f, 0);
		assert_int_equal(kv_scope_entry(&scope, &f->writer, NULL, &entry, &verdict), 0);
		if (kv_scope_stored(&scope, &f->store, &f->writer, &entry, 0, &verdict))
			break;
	}
	assert_true(f->store.used > 80000);
	fixture_free(f);
}

static void test_form(void **state)
{
	static const char *const keys[] = { "", "queue/", "queue//", "queue/q", "queue/q/x/", "dlm/q/" };
	struct kv_prefix prefix = { (const u8 *)"queue/q/claim/", .len = 14, .write = true };
	const struct kv_scope scope = { &prefix, .count = 1 };
	struct fixture *f = fixture_new();
	struct kv_verdict verdict;
	struct kv_entry entry;
	char name[300];

	for (size_t i = 0; i < 7; i++) {
		sprintf(name, "queue/%0256d/", 0);
		kv_entry_txn(&f->writer);
		item(f, KV_THEN, KV_CLAIM, i < 6 ? keys[i] : name, "claimant", 1);
		assert_int_equal(f->writer.err, -EINVAL);
	}
	sprintf(name, "queue/q/claim/%0256d", 0);
	item(push(f, 1), KV_THEN, KV_ACK, name, NULL, 0);
	assert_int_equal(f->writer.err, -EINVAL);
	item(claim(f, 0), KV_ELSE, KV_ACK, key("claim", 1), NULL, 0);
	assert_int_equal(chosen(f), KV_MALFORMED);
	settle(f, KV_ACK, 1, 0);
	assert_int_equal(kv_entry_level(f->bytes, f->writer.len), 6);
	assert_int_equal(kv_scope_entry(&scope, &f->writer, NULL, &entry, &verdict), -EPERM);
	prefix.len = strlen("queue/q/");
	assert_int_equal(kv_scope_entry(&scope, &f->writer, NULL, &entry, &verdict), 0);
	fixture_free(f);
}

static struct fixture *acking;
static u64 acked_lease;
static int rests;

static void foresee_ack(struct kv_store *store)
{
	if (!rests++)
		kv_foresee(store, store->applied + 1, acking->bytes, acking->writer.len);
	assert_false(kv_lease_lasts(store, kv_lease_find(store, acked_lease)));
}

static void test_resting_ack(void **state)
{
	struct fixture *f = fixture_new();

	for (int i = 0; i < 2 * KV_SLICE; i++)
		put(f, key("../other", i), "", 0);
	chosen(push(f, 1));
	acked_lease = f->slot;
	chosen(claim(f, 0));
	acking = settle(f, KV_ACK, 1, 0);
	item(f, KV_THEN, KV_DELETE_PREFIX, "queue/q/../other", NULL, 0);
	f->store.rest = foresee_ack;
	assert_int_equal(chosen(f), KV_OK);
	assert_true(rests);
	f->store.rest = NULL;
	fixture_free(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a census follows a model, now and in the past", test_strays),
		TEST("random steps follow a model, through snapshots and without memory", test_random),
		TEST("an operation that is undone leaves the leases as they were", test_undone),
		TEST("a claim's lease overtakes nothing, and ends with all its keys", test_lease),
		TEST("a queue that fills the store can be drained", test_full),
		TEST("an id that is pushed again is no dead letter", test_pushed_again),
		TEST("a claim does not pass over claimed or delayed items", test_cost),
		TEST("a user's claims cannot fill the store with history", test_history),
		TEST("an entry has one operation, with valid names, within its scope", test_form),
		TEST("a claim's lease is in doubt while its ack is being applied", test_resting_ack),
	};

	return cmocka_run_group_tests_name(__FILE__, tests, NULL, NULL);
}
