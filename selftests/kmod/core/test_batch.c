// SPDX-License-Identifier: GPL-2.0
/* A busy member's proposals share datagrams and disk writes. */
#include "unit.h"

#define CALLERS	40	/* two datagrams */
#define LATENCY	(2 * MS)

static void call(struct cluster *c, u8 id, u32 count)
{
	while (count--)
		assert_int_equal(propose(c, id, "x"), 0);
}

static void linger(struct cluster *c, u8 id)
{
	struct paxos_core *core = core_of(c, id);

	while (core->linger != PAXOS_NEVER) {
		if (core->linger > c->now)
			c->now = core->linger;
		paxos_core_send(core, c->now);
	}
}

/* The leader's disk is the last, so that all slots are chosen in one call. */
static void choose(struct cluster *c)
{
	linger(c, 2);
	settle(c);
	linger(c, 1);
	settle(c);
	c->now += LATENCY;
	disk_flush(c, 3);
	settle(c);
	disk_flush(c, 1);
}

/* Member 1 leads, and @callers on member @busy have just been answered. */
static struct cluster *cluster_busy(u8 busy, u32 callers, u64 batching)
{
	struct cluster *c = cluster_make(3);

	c->settings.window = PAXOS_WINDOW_DEFAULT;
	c->settings.log_size = PAXOS_LOG_DEFAULT;
	for (u8 id = 1; id <= 3; id++) {
		host_boot(c, id);
		host_start(c, id);
	}
	elect(c, 1);
	run(c, 10 * MS);
	for (u8 id = 1; id <= 3; id++) {
		core_of(c, id)->reliable = ~0ULL;
		core_of(c, id)->batching = batching;
		disk_slow(c, id, true);
	}
	for (u32 round = 0; round < 4; round++) {
		call(c, busy, callers);
		choose(c);
		settle(c);
	}
	for (u8 id = 1; id <= 3; id++) {
		linger(c, id);
		disk_flush(c, id);
	}
	settle(c);
	return c;
}

static void test_together(void **state)
{
	struct cluster *c = cluster_busy(2, CALLERS, ~0ULL);

	call(c, 2, CALLERS - 1);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 0);
	call(c, 2, 1);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 2);
	repeat(c, PAXOS_FORWARD, 2, 1);
	choose(c);
	assert_int_equal(queued(c, PAXOS_DONE, 1, 2), 2);
	settle(c);
	assert_int_equal(times_decided(c, "x"), 5 * CALLERS);
	cluster_free(c);
}

static void test_unbatched(void **state)
{
	for (u32 old = 0; old < 2; old++) {
		const u32 callers = old ? CALLERS : 15;
		struct cluster *c = cluster_busy(2, callers, old ? 0 : ~0ULL);

		call(c, 2, callers);
		assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), callers);
		choose(c);
		assert_int_equal(queued(c, PAXOS_DONE, 1, 2), old ? callers : 1);
		cluster_free(c);
	}
}

static void test_wait(void **state)
{
	for (u8 id = 1; id <= 2; id++) {
		struct cluster *c = cluster_busy(id, CALLERS, ~0ULL);

		call(c, id, 1);
		assert_int_equal(queued(c, ANY, id, 3 - id), 0);
		assert_in_range(core_of(c, id)->linger, c->now + 1, c->now + LATENCY / 2);
		linger(c, id);
		assert_int_equal(queued(c, ANY, id, 3 - id), 1);
		call(c, id, 1);
		assert_int_equal(queued(c, ANY, id, 3 - id), 2);
		cluster_free(c);
	}
}

static void test_no_wait(void **state)
{
	enum { IDLE, FAR, VITAL };

	for (int why = IDLE; why <= VITAL; why++) {
		struct cluster *c = cluster_busy(2, CALLERS, ~0ULL);
		struct paxos_core *core = core_of(c, 2);

		if (why == IDLE)
			c->now += 2 * LATENCY;
		if (why == FAR)
			core->peers[1].transit = 2 * LATENCY;
		call(c, 2, 1);
		if (why == VITAL)
			paxos_core_propose_vital(core, "v", 1, NULL, c->now + MS, NULL, c->now);
		assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 1);
		cluster_free(c);
	}
}

static void test_announced(void **state)
{
	struct cluster *c = cluster_busy(2, 1, ~0ULL);

	for (u32 i = 0; i < 2; i++) {
		paxos_core_more(core_of(c, 2), c->now);
		call(c, 2, 1);
	}
	call(c, 2, 1);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 1);
	cluster_free(c);
}

static void test_announced_slowly(void **state)
{
	struct cluster *c = cluster_busy(2, 1, ~0ULL);
	struct paxos_core *core = core_of(c, 2);
	const u64 began = c->now;

	while (!queued(c, PAXOS_FORWARD, 2, 1)) {
		paxos_core_more(core, c->now);
		c->now += LATENCY / 6;
		paxos_core_send(core, c->now);
		call(c, 2, 1);
	}
	assert_in_range(c->now - began, 4 * MS, 5 * MS);
	cluster_free(c);
}

static void test_announced_in_vain(void **state)
{
	struct cluster *c = cluster_busy(2, 1, ~0ULL);

	paxos_core_more(core_of(c, 2), c->now);
	c->now += LATENCY / 4;
	call(c, 2, 1);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 1);
	cluster_free(c);
}

static void test_overtake(void **state)
{
	struct cluster *c = cluster_busy(1, CALLERS, ~0ULL);
	static char large[PAXOS_SMALL + 1];

	core_of(c, 1)->congested = ~0ULL;
	call(c, 1, 1);
	propose_until(c, 1, large, sizeof(large), c->now + 1000 * MS, NULL);
	call(c, 1, 1);
	linger(c, 1);
	assert_int_equal(core_of(c, 1)->log.last, core_of(c, 1)->commit + 2);
	cluster_free(c);
}

static void test_one_write(void **state)
{
	struct cluster *c = cluster_busy(2, CALLERS, ~0ULL);

	call(c, 2, CALLERS);
	for (u8 id = 1; id <= 3; id++) {
		const u8 type = id == 1 ? PAXOS_FORWARD : PAXOS_ACCEPT;

		assert_true(deliver_one(c, type, ANY, id));
		assert_false(c->hosts[id]->wants_write);
		/* The rest does not reach member 3. */
		if (id == 3)
			linger(c, id);
		else
			assert_true(deliver_one(c, type, ANY, id));
		assert_true(c->hosts[id]->wants_write);
	}
	cluster_free(c);
}

static void test_slots(void **state)
{
	static const char *const texts[] = { "a", "b", "lost", "c", "d" };
	struct cluster *c = cluster_busy(2, 1, ~0ULL);

	for (u32 i = 0; i < 5; i++) {
		call(c, 3, i);
		propose(c, 2, texts[i]);
		if (i == 2)
			drop(c, PAXOS_FORWARD, 2, 1);
		deliver(c, PAXOS_FORWARD, ANY, 1);
	}
	linger(c, 1);
	drop(c, PAXOS_ACCEPT, 1, 2);
	choose(c);
	assert_int_equal(deliver(c, PAXOS_DONE, 1, 2), 2);
	/* It checks each slot by itself. The Fetch that would let it catch up is lost. */
	drop(c, PAXOS_FETCH, 2, 1);
	advance(c, PAXOS_RTO_MIN_US);
	deliver(c, PAXOS_FETCH, 2, 1);
	deliver(c, PAXOS_CHOSEN, 1, 2);
	assert_null(ended(c, 2, texts[2]));
	for (u32 i = 0; i < 5; i += 1 + (i == 1)) {
		assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 2, texts[i]);
		assert_true(decided(c, 1, ended(c, 2, texts[i])->slot, texts[i]));
	}
	cluster_free(c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("a batch leaves when its callers are back", test_together),
		TEST("few callers, and older members, get a Forward each", test_unbatched),
		TEST("when the load ends, one proposal waits briefly", test_wait),
		TEST("none waits after a pause, for the path's delay, or if it is vital", test_no_wait),
		TEST("proposals that are announced leave together", test_announced),
		TEST("they wait while more keep coming, up to a limit", test_announced_slowly),
		TEST("an old announcement delays nothing", test_announced_in_vain),
		TEST("a small value still overtakes a large one", test_overtake),
		TEST("a batch takes one disk write, which a loss does not prevent", test_one_write),
		TEST("law 7: one Done names each slot, also to a member that lags", test_slots),
	};

	return RUN_TESTS(tests);
}
