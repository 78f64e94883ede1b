// SPDX-License-Identifier: GPL-2.0
/*
 * What one call sends: its caller holds a lock, with softirqs off, and memory
 * for each datagram is taken there.
 */
#include <linux/errno.h>
#include "unit.h"

#define VALUES	100	/* of the greatest length */

static const char value[PAXOS_VALUE_MAX];

/* Bytes that wait for @to, from host 1; they are dropped. */
static size_t sent(struct cluster *c, u8 to)
{
	struct datagram *d;
	size_t bytes = 0;

	for (d = c->queue; d; d = d->next)
		if (d->from == 1 && d->to == to)
			bytes += d->len;
	drop(c, ANY, 1, to);
	return bytes;
}

/* As after fast commits, host 1 may have all of them in flight. */
static void portion_grow(struct cluster *c)
{
	core_of(c, 1)->bulk.size = VALUES * sizeof(value);
	core_of(c, 1)->bulk.began = c->now;
}

/* Host 1 leads three with @values undecided: the others are the test's. */
static struct cluster *undecided(u32 values)
{
	struct cluster *c = cluster_make(3);
	u32 i;

	c->settings.window = 128;
	c->settings.log_size = 256;
	c->settings.bytes = PAXOS_BYTES_DEFAULT;
	c->wiped = true;	/* the others vote on no disk */
	host_boot(c, 1);
	host_start(c, 1);
	campaign(c, 1);
	say_promise(c, 2, 1, core_of(c, 1)->ballot, 1, NULL, 0);
	portion_grow(c);
	for (i = 0; i < values; i++)
		assert_int_equal(propose_until(c, 1, value, sizeof(value),
					       c->now + 3600 * 1000 * MS, c), 0);
	say_prepare(c, 3, 1, B(7, 3), 1);	/* a rival, who is lost */
	campaign(c, 1);
	drop(c, ANY, ANY, ANY);
	disk_slow(c, 1, true);	/* what is durable is another call */
	return c;
}

/* Until host 1 wants to be called, and call it. */
static void tick(struct cluster *c)
{
	advance(c, core_of(c, 1)->wake - c->now);
}

static void test_new_leader(void **state)
{
	struct cluster *c = undecided(VALUES);
	size_t total[4] = { 0 };
	u32 calls = 0;
	u8 to;

	say_promise(c, 2, 1, core_of(c, 1)->ballot, 1, NULL, 0);
	assert_int_equal(core_of(c, 1)->role, PAXOS_LEADER);
	/* Nobody answers, and no time-out has come: the tick goes on. */
	while (core_of(c, 1)->peers[3].next < core_of(c, 1)->next_slot - 1) {
		size_t call = 0;

		for (to = 2; to <= 3; to++) {
			size_t bytes = sent(c, to);

			assert_true(bytes > 0);
			total[to] += bytes;
			call += bytes;
		}
		assert_true(call <= PAXOS_BURST + 2 * PAXOS_DATAGRAM_MAX);
		assert_true(++calls <= VALUES);
		assert_true(core_of(c, 1)->wake <= c->now + PAXOS_PAUSE_US);
		tick(c);
	}
	assert_true(calls > 1);
	assert_true(total[2] > (VALUES - 10) * sizeof(value));
	cluster_free(c);
}

static void test_answer_goes_on(void **state)
{
	struct cluster *c = undecided(VALUES);
	u64 ballot = core_of(c, 1)->ballot;
	u64 next;

	say_promise(c, 2, 1, ballot, 1, NULL, 0);
	next = core_of(c, 1)->peers[2].next;
	assert_true(next < VALUES);
	drop(c, ANY, ANY, ANY);
	say_accepted(c, 2, 1, ballot, 1, 1);
	assert_true(core_of(c, 1)->peers[2].next > next);
	assert_true(sent(c, 2) <= PAXOS_BURST + 2 * PAXOS_DATAGRAM_MAX);
	cluster_free(c);
}

/* Host 1 follows 2, after it had @values to hand over and nobody to take them. */
static struct cluster *follower(u32 values)
{
	struct cluster *c = undecided(values);

	say_commit(c, 2, 1, B(9, 2), 0);
	assert_int_equal(core_of(c, 1)->leader, 2);
	portion_grow(c);
	return c;
}

static void test_forwards(void **state)
{
	struct cluster *c = follower(VALUES);
	size_t bytes, total = 0;

	/* All of them; and again, for nobody answers and all are due at once. */
	while (total < 2 * VALUES * sizeof(value)) {
		assert_int_equal(core_of(c, 1)->leader, 2);
		bytes = sent(c, 2);
		assert_true(bytes > 0);
		assert_true(bytes <= PAXOS_BURST + 2 * PAXOS_DATAGRAM_MAX);
		total += bytes;
		tick(c);
	}
	assert_int_equal(core_of(c, 1)->pump_seq, core_of(c, 1)->next_seq);
	cluster_free(c);
}

#define GAP	64

static void test_gap_closes(void **state)
{
	struct cluster *c = cluster_make(3);
	u64 slot, before = 0;

	c->wiped = true;
	c->settings.burst = 2048;
	host_boot(c, 1);
	host_start(c, 1);
	for (slot = GAP; slot; slot--)
		say_accept(c, 2, 1, B(1, 2), slot, "x", slot > 1 ? 0 : GAP);
	while (core_of(c, 1)->commit < GAP) {
		assert_true(core_of(c, 1)->commit > before);
		/* The tick and the disk's answer are a call each. */
		assert_true(core_of(c, 1)->commit <= before + 2 * 8);
		before = core_of(c, 1)->commit;
		tick(c);
	}
	assert_true(before > 0);
	/* What is here is not fetched. */
	assert_int_equal(queued(c, PAXOS_FETCH, 1, ANY), 0);
	cluster_free(c);
}

static void test_emptied(void **state)
{
	struct cluster *c = undecided(VALUES);
	struct host *host = c->hosts[1];
	u32 before;
	bool more;

	paxos_core_stop(&host->core, c->now);
	do {
		before = host->values;
		more = paxos_core_empty(&host->core);
		assert_true(before - host->values < VALUES);
	} while (more);
	assert_int_equal(host->values, 0);
	assert_int_equal(host->core.value_bytes, 0);
	assert_int_equal(host->chunks_used, 0);
	cluster_free(c);
}

/* All that host 1 has sent to 2 was lost, and it has sent the first slot again. */
static struct cluster *timed_out(u32 *stamp)
{
	struct cluster *c = undecided(VALUES);
	const struct paxos_core *core = core_of(c, 1);
	struct paxos_message again;

	say_promise(c, 2, 1, core->ballot, 1, NULL, 0);
	while (!core->peers[2].retries) {
		drop(c, ANY, ANY, ANY);
		tick(c);
	}
	assert_int_equal(queued(c, PAXOS_ACCEPT, 1, 2), 1);
	peek_message(c, PAXOS_ACCEPT, 1, 2, &again);
	*stamp = again.stamp;
	drop(c, ANY, ANY, ANY);
	return c;
}

/* Host 2 votes for slots 1 and 3, in its answer to the Accept of @stamp. */
static void vote(struct cluster *c, u32 stamp)
{
	struct paxos_message message =
		message_make(c, PAXOS_ACCEPTED, 2, 1, core_of(c, 1)->ballot);
	struct paxos_range ranges[] = { { 1, 1 }, { 3, 1 } };

	message.stamp = stamp;
	message.count = 2;
	message.ranges = ranges;
	assert_drop(PAXOS_DROP_NONE, inject(c, &message));
}

static void test_repair(void **state)
{
	struct paxos_message message;
	struct paxos_item item;
	u32 stamp, n = 0;
	struct cluster *c = timed_out(&stamp);

	vote(c, stamp);
	while (queued(c, PAXOS_ACCEPT, 1, 2)) {
		peek_message(c, PAXOS_ACCEPT, 1, 2, &message);
		paxos_wire_item(message.body, &item);
		assert_int_equal(item.slot, n ? n + 3 : 2);
		n++;
		assert_true(deliver_one(c, PAXOS_ACCEPT, 1, 2));
	}
	assert_int_equal(n, PAXOS_BURST / PAXOS_VALUE_MAX);
	cluster_free(c);
}

static void test_late_answer(void **state)
{
	u32 stamp;
	struct cluster *c = timed_out(&stamp);

	vote(c, stamp - 2);
	assert_int_equal(queued(c, PAXOS_ACCEPT, 1, 2), 0);
	cluster_free(c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a new leader sends a burst, and goes on with the next tick",
		     test_new_leader),
		TEST("or with the next answer", test_answer_goes_on),
		TEST("so does who hands its proposals over to a new leader",
		     test_forwards),
		TEST("so does who delivers a great deal because a gap has closed",
		     test_gap_closes),
		TEST("what a stopped member holds goes part by part",
		     test_emptied),
		TEST("after a loss, one answer brings a burst of what has no vote",
		     test_repair),
		TEST("an answer that was only late brings nothing", test_late_answer),
	};

	return RUN_TESTS(tests);
}
