// SPDX-License-Identifier: GPL-2.0
/* A leader whose window is full shares it among the members. */
#include "unit.h"

#define WINDOW	128
#define SHARED	(WINDOW - WINDOW / 32)

static char large[PAXOS_SMALL + 1];

static struct cluster *cluster_led(u32 bytes)
{
	struct cluster *c = cluster_make(3);

	c->settings.window = WINDOW;
	c->settings.log_size = 4 * WINDOW;
	c->settings.bytes = bytes;
	for (u8 id = 1; id <= 3; id++) {
		host_boot(c, id);
		host_start(c, id);
	}
	elect(c, 1);
	run(c, 10 * MS);
	disk_slow(c, 2, true);
	disk_slow(c, 3, true);
	return c;
}

/* Until @id has @count proposals under way. */
static void flood(struct cluster *c, u8 id, u32 count)
{
	for (u32 i = paxos_core_pending(core_of(c, id)); i < count; i++)
		assert_int_equal(propose_until(c, id, "x", 1, c->now + 60000 * MS, NULL), 0);
	settle(c);
}

/* What has a slot now is chosen. No timer runs, so nothing is sent twice. */
static void vote(struct cluster *c)
{
	paxos_core_send(core_of(c, 1), c->now += 5 * MS);
	settle(c);
	disk_flush(c, 2);
	disk_flush(c, 3);
	settle(c);
}

static void renew(struct cluster *c, u8 id, const char *text)
{
	assert_int_equal(paxos_core_propose_vital(core_of(c, id), text, strlen(text), NULL,
						  c->now + 1000 * MS, (void *)text, c->now), 0);
	settle(c);
}

static void test_shares(void **state)
{
	for (u8 first = 1; first <= 3; first++) {
		struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);
		u32 before[4], share = 3 * SHARED / (4 - first);

		for (u32 round = 0; round < 4; round++) {
			for (u8 id = first; id <= 3; id++) {
				flood(c, id, 2 * WINDOW);
				if (round == 1)
					before[id] = c->hosts[id]->n_ended;
			}
			vote(c);
		}
		for (u8 id = first; id <= 3; id++)
			assert_in_range(c->hosts[id]->n_ended - before[id], share - 3, share + 3);
		cluster_free(c);
	}
}

static void test_modest(void **state)
{
	for (u8 greedy = 1; greedy <= 2; greedy++) {
		struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

		flood(c, greedy, 2 * WINDOW);
		assert_int_equal(propose(c, 3 - greedy, "modest"), 0);
		settle(c);
		vote(c);
		assert_int_equal(times_decided(c, "modest"), 1);
		cluster_free(c);
	}
}

static void test_vital(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	for (u8 id = 1; id <= 3; id++)
		flood(c, id, 2 * WINDOW);
	renew(c, 1, "leader");
	renew(c, 2, "follower");
	renew(c, 3, "beyond the reserve");
	renew(c, 1, "beyond the reserve");
	vote(c);
	assert_int_equal(times_decided(c, "leader") + times_decided(c, "follower"), 2);
	vote(c);
	assert_int_equal(times_decided(c, "beyond the reserve"), 2);
	cluster_free(c);
}

static void test_vital_memory(void **state)
{
	struct cluster *c = cluster_led(16000);

	while (!propose(c, 1, "x"))
		;
	renew(c, 2, "renewal");
	vote(c);
	assert_int_equal(times_decided(c, "renewal"), 1);
	cluster_free(c);
}

static void test_reserved_memory(void **state)
{
	struct cluster *c = cluster_led(16000);

	while (!propose(c, 1, "x"))
		;
	assert_int_equal(propose(c, 2, "forwarded"), 0);
	settle(c);
	vote(c);
	assert_int_equal(times_decided(c, "forwarded"), 1);
	cluster_free(c);
}

static void test_vital_log(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	disk_slow(c, 1, true);
	flood(c, 3, 5 * WINDOW);
	for (u32 i = 0; i < 6; i++)
		vote(c);
	assert_true(paxos_core_pending(core_of(c, 3)));
	renew(c, 2, "renewal");
	vote(c);
	assert_int_equal(times_decided(c, "renewal"), 1);
	for (u8 id = 1; id <= 3; id++)
		disk_slow(c, id, false);
	run(c, 20 * MS);
	assert_int_equal(times_decided(c, "x"), 5 * WINDOW);
	cluster_free(c);
}

/* Member 2 has flooded the leader, which has then dropped its renewal. */
static struct cluster *cluster_renewing(void)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	core_of(c, 2)->reliable = ~0ULL;
	flood(c, 2, 2 * WINDOW);
	assert_int_equal(paxos_core_propose_vital(core_of(c, 2), "renewal", 7, NULL,
						  c->now + 1000 * MS, NULL, c->now), 0);
	assert_int_equal(drop(c, PAXOS_FORWARD, 2, 1), 1);
	return c;
}

static void only_the_renewal_is_repeated(struct cluster *c)
{
	advance(c, PAXOS_RTO_INITIAL_US);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 1);
	settle(c);
	assert_int_equal(core_of(c, 1)->log.last, SHARED + 1);
	cluster_free(c);
}

static void test_vital_congested(void **state)
{
	struct cluster *c = cluster_renewing();

	core_of(c, 2)->congested = ~0ULL;
	only_the_renewal_is_repeated(c);
}

static void test_oldest_congested(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	core_of(c, 2)->reliable = ~0ULL;
	propose(c, 2, "dropped");
	assert_int_equal(drop(c, PAXOS_FORWARD, 2, 1), 1);
	core_of(c, 2)->congested = ~0ULL;
	advance(c, PAXOS_RTO_INITIAL_US);
	assert_int_equal(queued(c, PAXOS_FORWARD, 2, 1), 1);
	cluster_free(c);
}

static void test_vital_carried(void **state)
{
	struct cluster *c = cluster_renewing();

	c->hosts[2]->carried = 1;
	c->hosts[2]->arrived = core_of(c, 2)->next_seq - 1;
	only_the_renewal_is_repeated(c);
}

static void test_large_congested(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	core_of(c, 1)->reliable = ~0ULL;
	core_of(c, 1)->congested = ~0ULL;
	for (u32 i = 0; i < 3; i++)
		propose_until(c, 2, large, sizeof(large), c->now + 1000 * MS, NULL);
	settle(c);
	assert_int_equal(core_of(c, 1)->log.last, core_of(c, 1)->commit + 1);
	core_of(c, 1)->congested = 0;
	disk_slow(c, 2, false);
	run(c, 20 * MS);
	assert_int_equal(c->hosts[2]->n_ended, 3);
	cluster_free(c);
}

static void test_overtake_later(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);
	struct paxos_core *core = core_of(c, 1);

	flood(c, 1, SHARED);
	paxos_core_send(core, c->now += 5 * MS);
	core->reliable = ~0ULL;
	core->congested = ~0ULL;
	propose_until(c, 1, large, sizeof(large), c->now + 1000 * MS, NULL);
	propose(c, 1, "small");
	vote(c);
	assert_int_equal(core->log.last, SHARED + 1);
	core->congested = 0;
	disk_slow(c, 2, false);
	run(c, 500 * MS);
	assert_true(decided(c, 1, SHARED + 1, "small"));
	assert_int_equal(core->commit, SHARED + 2);
	cluster_free(c);
}

static void test_sizes(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	flood(c, 3, 4 * WINDOW);
	for (u32 i = 0; i < 2 * WINDOW; i++)
		propose_until(c, 2, large, sizeof(large), c->now + 1000 * MS, NULL);
	propose(c, 2, "small");
	propose_until(c, 3, large, sizeof(large), c->now + 1000 * MS, large);
	vote(c);
	vote(c);
	assert_int_equal(times_decided(c, "small"), 1);
	assert_outcome(PAXOS_OUTCOME_CHOSEN, c, 3, large);
	cluster_free(c);
}

static void test_abandoned(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);
	bool sent;

	for (u32 i = 0; i < 2; i++) {
		flood(c, 2, PAXOS_PENDING_MAX);
		while (paxos_core_cancel(core_of(c, 2), NULL, &sent))
			;
	}
	assert_int_equal(c->hosts[1]->values, SHARED + PAXOS_PENDING_MAX);
	cluster_free(c);
}

static void test_copies(void **state)
{
	struct cluster *c = cluster_led(PAXOS_BYTES_DEFAULT);

	flood(c, 2, 2 * WINDOW);
	run(c, 500 * MS);
	assert_int_equal(c->hosts[1]->values, 2 * WINDOW);
	assert_int_equal(paxos_core_resign(core_of(c, 1), c->now), 0);
	assert_int_equal(c->hosts[1]->values, SHARED);
	disk_slow(c, 2, false);
	disk_slow(c, 3, false);
	elect(c, 3);
	run(c, 1000 * MS);
	assert_int_equal(times_decided(c, "x"), 2 * WINDOW);
	cluster_free(c);
}

static void test_limit(void **state)
{
	const u32 size = sizeof(struct paxos_value) + 1;

	for (u32 room = 0; room <= 100; room += 100) {
		struct cluster *c = cluster_led(4 * 3 * 100 * size);

		flood(c, 2, SHARED);
		c->hosts[1]->no_chunks = !room;
		flood(c, 2, 2 * WINDOW);
		assert_int_equal(c->hosts[1]->values, SHARED + room);
		c->hosts[1]->no_chunks = false;
		disk_slow(c, 2, false);
		run(c, 1000 * MS);
		assert_int_equal(times_decided(c, "x"), 2 * WINDOW);
		cluster_free(c);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("busy members get equal shares, also of what idle ones leave", test_shares),
		TEST("a lone proposal does not wait behind a greedy member", test_modest),
		TEST("a vital value does not wait behind its own member's", test_vital),
		TEST("a leader that is out of memory for values takes a vital one",
		     test_vital_memory),
		TEST("and a follower's small one", test_reserved_memory),
		TEST("the log has room for a vital value while the leader's disk stalls",
		     test_vital_log),
		TEST("a vital value does not queue behind copies of others", test_vital_congested),
		TEST("congestion does not starve the oldest proposal", test_oldest_congested),
		TEST("a vital value is repeated however many others the flow carries",
		     test_vital_carried),
		TEST("a congested leader queues large values", test_large_congested),
		TEST("a small value passes a blocked large one once the window has room",
		     test_overtake_later),
		TEST("neither small nor large values hold up the others", test_sizes),
		TEST("proposals that were given up make room for new ones", test_abandoned),
		TEST("a proposal waits once, and only while its leader leads", test_copies),
		TEST("what finds no room in the backlog is forwarded again", test_limit),
	};

	return RUN_TESTS(tests);
}
