// SPDX-License-Identifier: GPL-2.0
/* The ring of slots: what it holds, refuses and forgets. */
#include "unit.h"

static struct cluster *voter(void)
{
	struct cluster *c = cluster_make(3);

	c->wiped = true;	/* the other votes are on no disk here */
	host_boot(c, 1);
	host_start(c, 1);
	return c;
}

static void test_begins_empty(void **state)
{
	struct cluster *c = voter();
	const struct paxos_log *log = &core_of(c, 1)->log;
	u64 slot;

	assert_int_equal(log->first, 1);
	assert_int_equal(log->last, 0);
	for (slot = 0; slot < 200; slot++)
		assert_null(paxos_log_entry(log, slot));
	say_accept(c, 2, 1, B(1, 2), 3, "third", 0);
	assert_int_equal(log->last, 3);
	assert_non_null(paxos_log_entry(log, 3)->value);
	for (slot = 1; slot < 3; slot++) {
		struct paxos_entry *entry = paxos_log_entry(log, slot);

		assert_null(entry->value);
		assert_null(entry->found);
		assert_int_equal(entry->ballot, 0);
		assert_int_equal(entry->votes, 0);
		assert_int_equal(entry->flags, 0);
	}
	assert_null(paxos_log_entry(log, 0));
	assert_null(paxos_log_entry(log, ~0ULL));
	cluster_free(c);
}

static void test_undecided_stays(void **state)
{
	struct cluster *c = voter();
	u32 size = c->settings.log_size;
	u64 slot;

	for (slot = 1; slot <= size; slot++)
		say_accept(c, 2, 1, B(1, 2), slot, "open", 0);
	assert_drop(PAXOS_DROP_WINDOW,
		    say_accept(c, 2, 1, B(1, 2), size + 1, "more", 0));
	for (slot = 1; slot <= size; slot++)
		assert_non_null(paxos_log_entry(&core_of(c, 1)->log,
						slot)->value);
	cluster_free(c);
}

static void test_not_durable_stays(void **state)
{
	struct cluster *c = voter();
	u32 size = c->settings.log_size;
	u64 slot;

	/* Chosen and delivered, but the disk does not know: a replay would
	 * not find the room.
	 */
	disk_slow(c, 1, true);
	for (slot = 1; slot <= size; slot++)
		say_accept(c, 2, 1, B(1, 2), slot, "value", slot - 1);
	assert_int_equal(core_of(c, 1)->commit, size - 1);
	assert_drop(PAXOS_DROP_WINDOW,
		    say_accept(c, 2, 1, B(1, 2), size + 1, "more", size));
	assert_int_equal(core_of(c, 1)->log.first, 1);
	/* It asks for a write, and then has the room. */
	assert_true(c->hosts[1]->wants_write);
	disk_flush(c, 1);
	assert_drop(PAXOS_DROP_NONE,
		    say_accept(c, 2, 1, B(1, 2), size + 1, "more", size));
	assert_true(core_of(c, 1)->log.first > 1);
	cluster_free(c);
}

static void test_trimmed_is_chosen(void **state)
{
	struct cluster *c = voter();
	u32 size = c->settings.log_size;
	u64 slot;

	for (slot = 1; slot <= 2 * size; slot++)
		say_accept(c, 2, 1, B(1, 2), slot, "value", slot - 1);
	assert_true(core_of(c, 1)->log.first > 1);
	assert_true(paxos_core_chosen(core_of(c, 1), 1));
	assert_true(paxos_core_chosen(core_of(c, 1), size));
	assert_false(paxos_core_chosen(core_of(c, 1), 2 * size));
	assert_false(paxos_core_chosen(core_of(c, 1), 2 * size + 1));
	assert_false(paxos_core_chosen(core_of(c, 1), ~0ULL));
	/* Values of what was trimmed were given back. */
	assert_true(c->hosts[1]->values <= size);
	cluster_free(c);
}

static void test_wraps_clean(void **state)
{
	struct cluster *c = voter();
	u32 size = c->settings.log_size;
	struct paxos_entry *entry;
	u64 slot;

	/* A place in the ring serves its next slot with nothing left of the
	 * last: no votes, no flags, no value found.
	 */
	for (slot = 1; slot <= size; slot++)
		say_accept(c, 2, 1, B(1, 2), slot, "value", slot - 1);
	say_commit(c, 2, 1, B(1, 2), size);
	advance(c, 5000 * MS);
	say_accept(c, 2, 1, B(1, 2), size + 8, "far", size);
	for (slot = size + 1; slot < size + 8; slot++) {
		entry = paxos_log_entry(&core_of(c, 1)->log, slot);
		assert_non_null(entry);
		assert_null(entry->value);
		assert_null(entry->found);
		assert_int_equal(entry->ballot, 0);
		assert_int_equal(entry->votes, 0);
		assert_int_equal(entry->flags, 0);
	}
	assert_int_equal(core_of(c, 1)->log.last, size + 8);
	cluster_free(c);
}

/* Slots up to @last, each of which is chosen before the next one comes. */
static void fill(struct cluster *c, u64 last)
{
	u64 slot;

	for (slot = core_of(c, 1)->log.last + 1; slot <= last; slot++) {
		assert_drop(PAXOS_DROP_NONE,
			    say_accept(c, 2, 1, B(1, 2), slot, "value", 0));
		say_commit(c, 2, 1, B(1, 2), slot);
	}
}

static void test_memory_follows(void **state)
{
	struct cluster *c = cluster_make(3);
	struct host *h = c->hosts[1];

	c->wiped = true;
	c->settings.log_size = 1024;
	host_boot(c, 1);
	host_start(c, 1);
	fill(c, PAXOS_CHUNK - 1);
	assert_int_equal(h->chunks_used, 0);
	fill(c, 1000);
	assert_int_equal(h->chunks_used, 1000 / PAXOS_CHUNK);
	/* Above the limit for its values, a core keeps fewer slots, too. */
	fill(c, 3000);
	assert_true(h->chunks_used <= 1024 / PAXOS_CHUNK + 1);
	advance(c, 5000 * MS);	/* the last commit is written */
	h->core.settings.bytes = 0;
	while (paxos_core_shrink(&h->core))
		;
	assert_int_equal(h->core.log.first, 3001);
	assert_true(h->chunks_used <= 1);
	h->core.settings.bytes = c->settings.bytes;
	fill(c, 3200);
	cluster_free(c);
}

static void test_no_memory(void **state)
{
	const u64 last = PAXOS_CHUNK - 1;	/* that needs no more */
	struct cluster *c = voter();
	struct host *h = c->hosts[1];
	struct paxos_item items[2];
	struct paxos_message m;

	h->no_chunks = true;
	fill(c, last - 2);
	say_accept(c, 2, 1, B(1, 2), last - 1, "open", 0);
	/* One of these two fits. They come whole, or not at all. */
	items[0] = item_make(last, B(2, 2), 2, 900, "fits");
	items[1] = item_make(last + 1, B(2, 2), 2, 901, "does not");
	m = message_make(c, PAXOS_ACCEPT, 2, 1, B(2, 2));
	m.items = items;
	m.count = 2;
	assert_drop(PAXOS_DROP_NOMEM, inject(c, &m));
	assert_int_equal(h->core.promised, B(1, 2));
	assert_int_equal(h->core.log.last, last - 1);
	assert_null(paxos_log_entry(&h->core.log, last)->value);
	h->no_chunks = false;
	assert_drop(PAXOS_DROP_NONE, inject(c, &m));
	assert_int_equal(h->core.log.last, last + 1);
	cluster_free(c);
}

static void test_goes_on_without(void **state)
{
	char texts[300][8];
	struct cluster *c = cluster_of(3);
	u32 i;
	u8 id;

	for (id = 1; id <= 3; id++)
		c->hosts[id]->no_chunks = true;
	elect(c, 1);
	run(c, 200 * MS);
	for (i = 0; i < 300; i++) {
		snprintf(texts[i], sizeof(texts[i]), "%u", i);
		/* Who is refused can propose it when the others have ended. */
		if (propose(c, 1 + i % 3, texts[i])) {
			run(c, 5000 * MS);
			assert_int_equal(propose(c, 1 + i % 3, texts[i]), 0);
		}
		if (i % 10 == 9)
			run(c, 5000 * MS);
	}
	for (i = 0; i < 300; i++)
		assert_int_equal(times_decided(c, texts[i]), 1);
	cluster_free(c);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		TEST("a log begins empty, and so does each of its slots",
		     test_begins_empty),
		TEST("pitfall: a ring that overwrites: an undecided slot stays",
		     test_undecided_stays),
		TEST("a chosen slot stays until the disk knows that it is",
		     test_not_durable_stays),
		TEST("what is trimmed was chosen, and gives its memory back",
		     test_trimmed_is_chosen),
		TEST("a place in the ring is clean for its next slot",
		     test_wraps_clean),
		TEST("the log has memory for the slots that it holds, not for all",
		     test_memory_follows),
		TEST("law 4: without memory for one slot, a message changes none",
		     test_no_memory),
		TEST("a group goes on that gets memory for no more slots or proposals",
		     test_goes_on_without),
	};

	return RUN_TESTS(tests);
}
