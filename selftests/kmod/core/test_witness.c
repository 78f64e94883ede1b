// SPDX-License-Identifier: GPL-2.0
/* Law 3 for disks: a member whose disk went back in time does not vote again. */
#include <errno.h>
#include "unit.h"

static u64 instances;

/* Give member @id an instance of its own in its next life. */
static void start(struct cluster *c, u8 id)
{
	c->settings.instance = ++instances;
	host_boot(c, id);
	host_restore(c, id);
	host_start(c, id);
}

static struct cluster *started(u32 n)
{
	struct cluster *c = cluster_make(n);
	u8 id;

	for (id = 1; id <= n; id++)
		start(c, id);
	return c;
}

static bool votes(struct cluster *c, u8 id)
{
	return core_of(c, id)->vouched;
}

/*
 * Only questions and answers about disks pass, for as long as a member waits for
 * those that are silent.
 */
static void ask(struct cluster *c)
{
	u32 turn;

	for (turn = 0; turn < 7; turn++) {
		advance(c, 100 * MS);
		deliver(c, PAXOS_WITNESS, ANY, ANY);
		deliver(c, PAXOS_WITNESS_REPLY, ANY, ANY);
	}
}

/* Three members that have decided something; the third goes down. */
static struct cluster *after_work(void)
{
	struct cluster *c = started(3);
	u32 i;

	ask(c);
	elect(c, 1);
	for (i = 0; i < 5; i++) {
		propose(c, 1, "x");
		run(c, 100 * MS);
	}
	run(c, 3000 * MS);	/* each asks the others how far they are */
	return c;
}

/* Only the first @count records are there, as on an old copy. */
static void put_back(struct disk *disk, u32 count)
{
	while (disk->count > count)
		free(disk->records[--disk->count].bytes);
	disk->durable = count ? disk->records[count - 1].view.lsn : 0;
	disk->written = disk->durable;
}

static void test_waits(void **state)
{
	struct cluster *c = started(3);

	assert_false(votes(c, 1));
	campaign(c, 1);
	assert_int_equal(queued(c, PAXOS_PREPARE, 1, ANY), 0);
	assert_drop(PAXOS_DROP_UNVOUCHED, say_prepare(c, 3, 2, B(1, 3), 1));
	assert_drop(PAXOS_DROP_UNVOUCHED,
		    say_accept(c, 3, 2, B(1, 3), 1, "x", 0));
	assert_int_equal(propose(c, 1, "x"), -ENOLINK);
	ask(c);
	assert_true(votes(c, 1));
	/* Now it does what it was asked for. */
	advance(c, 1 * MS);
	assert_true(queued(c, PAXOS_PREPARE, 1, 3));
	cluster_free(c);
}

/* "A member that starts while no other is up": it waits, and then votes. */
static void test_alone(void **state)
{
	struct cluster *c = cluster_make(3);

	start(c, 1);
	advance(c, 5000 * MS);
	drop(c, ANY, ANY, ANY);
	assert_false(votes(c, 1));
	start(c, 2);
	ask(c);
	assert_true(votes(c, 1));
	assert_true(votes(c, 2));
	cluster_free(c);

	c = cluster_make(1);
	start(c, 1);
	assert_true(votes(c, 1));
	cluster_free(c);
}

static void test_older_disk(void **state)
{
	struct cluster *c = after_work();
	struct disk *disk = &c->hosts[3]->disk;

	host_crash(c, 3);
	c->wiped = true;
	put_back(disk, 3);
	start(c, 3);
	ask(c);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	assert_true(core_of(c, 3)->forgot > disk->durable);
	assert_true(happened(c, 3, PAXOS_EVENT_FORGOT));
	/* It answers nothing any more. */
	run(c, 6000 * MS);
	assert_true(core_of(c, 1)->peers[3].lacks);
	assert_true(core_of(c, 2)->peers[3].lacks);
	cluster_free(c);
}

/* A question stops it before its own have arrived. The others must still learn why. */
static void test_stopped_by_a_question(void **state)
{
	struct cluster *c = after_work();

	host_crash(c, 3);
	c->wiped = true;
	put_back(&c->hosts[3]->disk, 3);
	advance(c, 2000 * MS);
	drop(c, PAXOS_WITNESS, 2, 3);
	start(c, 3);
	drop(c, PAXOS_WITNESS, 3, ANY);
	deliver(c, PAXOS_WITNESS, 1, 3);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	run(c, 6000 * MS);
	assert_true(core_of(c, 1)->peers[3].lacks);
	assert_true(core_of(c, 2)->peers[3].lacks);
	cluster_free(c);
}

/* One that knows is enough, whatever the others say. */
static void test_one_witness(void **state)
{
	struct cluster *c = after_work();
	struct disk *disk = &c->hosts[3]->disk;

	host_crash(c, 3);
	c->wiped = true;
	put_back(disk, 0);
	core_of(c, 1)->peers[3].known = 0;
	start(c, 3);
	advance(c, 100 * MS);
	deliver(c, PAXOS_WITNESS, 3, ANY);
	deliver(c, PAXOS_WITNESS_REPLY, 1, 3);
	assert_false(votes(c, 3));	/* member 2 may know more */
	deliver(c, PAXOS_WITNESS_REPLY, 2, 3);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	cluster_free(c);
}

static void test_same_moment(void **state)
{
	struct cluster *c = after_work();
	u64 known[4][4];
	u8 i, k;

	/* The others' agents have stored what they had heard until then. */
	for (i = 1; i <= 3; i++)
		for (k = 1; k <= 3; k++)
			known[i][k] = core_of(c, i)->peers[k].known;
	for (i = 1; i <= 3; i++)
		host_crash(c, i);
	drop(c, ANY, ANY, ANY);
	for (i = 1; i <= 3; i++) {
		start(c, i);
		for (k = 1; k <= 3; k++)
			paxos_core_heard(core_of(c, i), k, known[i][k]);
	}
	ask(c);
	for (i = 1; i <= 3; i++)
		assert_true(votes(c, i));
	cluster_free(c);
}

/* Member 3 learns and writes until it is beyond @lsn, and nobody vouches for it. */
static void learn_beyond(struct cluster *c, u64 lsn)
{
	while (core_of(c, 3)->durable <= lsn) {
		propose(c, 1, "x");
		advance(c, 100 * MS);
		do
			drop(c, PAXOS_WITNESS, ANY, ANY);
		while (deliver_one(c, ANY, ANY, ANY));
	}
}

/* Its disk is an older copy, and has as many records again as the others know of. */
static struct cluster *after_learning(void)
{
	struct cluster *c = after_work();

	host_crash(c, 3);
	c->wiped = true;
	put_back(&c->hosts[3]->disk, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	learn_beyond(c, core_of(c, 1)->peers[3].known);
	return c;
}

/* It may learn what is chosen meanwhile, and write beyond what it once had. */
static void test_learns_meanwhile(void **state)
{
	struct cluster *c = after_learning();

	assert_false(votes(c, 3));
	ask(c);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	cluster_free(c);
}

/* Nor does a restart, after all that it has written meanwhile. */
static void test_learns_and_restarts(void **state)
{
	struct cluster *c = after_learning();

	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	ask(c);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	cluster_free(c);
}

/* A whole disk that learns meanwhile stays whole, whenever its host restarts. */
static void test_whole_learns(void **state)
{
	struct cluster *c = after_work();
	u64 before;

	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	before = core_of(c, 3)->durable;
	learn_beyond(c, before + 2);
	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	assert_int_equal(core_of(c, 3)->started_lsn, before);
	disk_slow(c, 3, true);
	ask(c);
	/* Its disk must say so before anybody hears how far it is. */
	assert_false(votes(c, 3));
	disk_slow(c, 3, false);
	assert_true(votes(c, 3));
	run(c, 3000 * MS);
	assert_true(core_of(c, 1)->peers[3].known > before);
	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	ask(c);
	assert_true(votes(c, 3));
	cluster_free(c);
}

/* "A power cut that loses an unacknowledged tail" is no loss of votes. */
static void test_torn_tail(void **state)
{
	struct cluster *c = after_work();

	disk_slow(c, 3, true);
	propose(c, 1, "y");
	run(c, 100 * MS);
	disk_write(c, 3);
	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	ask(c);
	assert_true(votes(c, 3));
	cluster_free(c);
}

/* An answer to an earlier life says nothing about this one. */
static void test_former_answer(void **state)
{
	struct cluster *c = started(3);
	struct datagram *late;

	advance(c, 100 * MS);
	deliver(c, PAXOS_WITNESS, 3, 1);
	late = take(c, PAXOS_WITNESS_REPLY, 1, 3);
	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	put(c, late);
	deliver(c, PAXOS_WITNESS_REPLY, 1, 3);
	assert_false(votes(c, 3));
	cluster_free(c);
}

/* What a whole disk said a while ago is less than is known by now. */
static void test_late_message(void **state)
{
	struct cluster *c = after_work();
	struct datagram *late;
	u32 i;

	advance(c, 2000 * MS);
	deliver(c, PAXOS_WITNESS, 1, 3);
	late = take(c, PAXOS_WITNESS_REPLY, 3, 1);
	for (i = 0; i < 5; i++) {
		propose(c, 1, "x");
		run(c, 100 * MS);
	}
	put(c, late);
	deliver(c, PAXOS_WITNESS_REPLY, 3, 1);
	assert_false(happened(c, 1, PAXOS_EVENT_FORGOT));

	/* So is the question of a new life, before it has been asked itself. */
	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	advance(c, 100 * MS);
	late = take(c, PAXOS_WITNESS, 3, 1);
	ask(c);
	assert_true(votes(c, 3));
	for (i = 0; i < 5; i++) {
		propose(c, 1, "x");
		advance(c, 10 * MS);
		drop(c, PAXOS_WITNESS, 1, ANY);
		settle(c);
	}
	put(c, late);
	deliver(c, PAXOS_WITNESS, 3, 1);
	/* Even if nothing more is heard of it. */
	for (i = 0; i < 4; i++)
		advance(c, 2000 * MS);
	assert_false(happened(c, 1, PAXOS_EVENT_FORGOT));
	cluster_free(c);
}

/* In an epoch that member 1 has yet to learn, the empty disk may be a new generation's. */
static void test_lagging_witness(void **state)
{
	struct cluster *c = after_work();
	struct paxos_core *core = core_of(c, 1);
	const struct paxos_message later = {
		.type = PAXOS_WITNESS,
		.from = 2,
		.to = 1,
		.epoch = core->config.epoch + 1,
		.commit = core->commit + 1,
		.stamp = 1,
		.witness.mine = core_of(c, 2)->settings.instance,
	};
	u32 i;

	host_crash(c, 3);
	drop(c, ANY, ANY, ANY);
	c->wiped = true;
	put_back(&c->hosts[3]->disk, 0);
	start(c, 3);
	advance(c, 100 * MS);
	deliver(c, PAXOS_WITNESS, 3, 1);
	for (i = 0; i < 5; i++) {
		paxos_core_receive(core, &later, c->now);
		advance(c, 2000 * MS);
	}
	assert_false(core->peers[3].lacks);
	for (i = 0; i < 3; i++)
		advance(c, 2000 * MS);
	assert_true(core->peers[3].lacks);
	cluster_free(c);
}

/* Member 3 starts, votes and writes beyond @lsn; member 2 is not asked. */
static void vote_beyond(struct cluster *c, u64 lsn)
{
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	while (!votes(c, 3) || core_of(c, 3)->durable <= lsn) {
		assert_int_equal(core_of(c, 3)->state, PAXOS_RUNNING);
		propose(c, 1, "x");
		advance(c, 100 * MS);
		drop(c, PAXOS_WITNESS, 2, 3);
		drop(c, PAXOS_WITNESS, 3, 2);
		settle(c);
	}
}

static void test_late_witness(void **state)
{
	struct cluster *c = after_work();
	u64 known = core_of(c, 2)->peers[3].known;

	host_crash(c, 3);
	c->wiped = true;
	put_back(&c->hosts[3]->disk, 3);
	core_of(c, 1)->peers[3].known = 0;
	vote_beyond(c, known);
	advance(c, 2000 * MS);
	deliver(c, PAXOS_WITNESS, 2, 3);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	assert_int_equal(core_of(c, 3)->forgot, known);
	deliver(c, PAXOS_WITNESS_REPLY, 3, 2);
	assert_true(core_of(c, 2)->peers[3].lacks);
	cluster_free(c);
}

/* Members 4 and 5 know better, but are cut off until 3 votes. Only one of them stops it. */
static void test_two_late_witnesses(void **state)
{
	struct cluster *c = started(5);
	u32 turn;

	ask(c);
	elect(c, 1);
	propose(c, 1, "x");
	run(c, 3000 * MS);
	host_crash(c, 3);
	c->wiped = true;
	put_back(&c->hosts[3]->disk, 0);
	core_of(c, 1)->peers[3].known = 0;
	core_of(c, 2)->peers[3].known = 0;
	drop(c, ANY, ANY, ANY);
	start(c, 3);
	for (turn = 0; turn < 7; turn++) {
		advance(c, 100 * MS);
		deliver(c, PAXOS_WITNESS, 3, 1);
		deliver(c, PAXOS_WITNESS, 3, 2);
		deliver(c, PAXOS_WITNESS_REPLY, ANY, 3);
	}
	assert_true(votes(c, 3));
	advance(c, 2000 * MS);
	drop(c, ANY, 3, ANY);
	deliver(c, PAXOS_WITNESS, 4, 3);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	run(c, 6000 * MS);
	assert_true(core_of(c, 4)->peers[3].lacks);
	assert_true(core_of(c, 5)->peers[3].lacks);
	cluster_free(c);
}

/* The late witness leads, so it gets the votes of the new life. */
static void test_late_leader(void **state)
{
	struct cluster *c = after_work();
	u64 beyond = core_of(c, 3)->durable + 100;

	elect(c, 2);
	host_crash(c, 3);
	vote_beyond(c, beyond);
	run(c, 5000 * MS);
	assert_int_equal(core_of(c, 3)->state, PAXOS_RUNNING);
	assert_false(happened(c, 2, PAXOS_EVENT_FORGOT));
	assert_true(core_of(c, 2)->peers[3].known > beyond);
	cluster_free(c);
}

/* Nobody answers it yet, perhaps for days. Once it belongs here, it does not wait. */
static void test_waiting_host(void **state)
{
	struct cluster *c = after_work();
	u32 asked = 0;
	u8 id;

	c->settings.instance = ++instances;
	id = cluster_grow(c);
	drop(c, ANY, ANY, ANY);
	for (; asked < 100 && c->now < 100000 * MS; advance(c, 100 * MS)) {
		asked += queued(c, PAXOS_WITNESS, id, 1);
		drop(c, ANY, ANY, ANY);
	}
	assert_in_range(asked, 10, 80);
	cluster_free(c);
}

/* The answer of host 3, which has another instance at times. */
static void answer_as(struct cluster *c, u64 instance)
{
	advance(c, 2000 * MS);
	deliver(c, PAXOS_WITNESS, 1, 3);
	c->hosts[3]->core.settings.instance = instance;
	drop(c, PAXOS_WITNESS_REPLY, 3, 1);
	advance(c, 2000 * MS);
	deliver(c, PAXOS_WITNESS, 1, 3);
	deliver(c, PAXOS_WITNESS_REPLY, 3, 1);
	drop(c, ANY, ANY, ANY);
}

static void test_moved_and_back(void **state)
{
	struct cluster *c = after_work();

	answer_as(c, 1001);
	paxos_core_moved(core_of(c, 1), 3);
	advance(c, MS);
	assert_int_equal(queued(c, PAXOS_WITNESS, 1, 3), 1);
	answer_as(c, 1002);
	paxos_core_moved(core_of(c, 1), 3);
	answer_as(c, 1001);
	assert_false(happened(c, 1, PAXOS_EVENT_DOUBLE));
	cluster_free(c);
}

/* Member @from answers a question that another instance of member 1 has asked. */
static void answer_astray(struct cluster *c, u8 from)
{
	struct paxos_core *core = core_of(c, 1);
	const struct paxos_message answer = {
		.type = PAXOS_WITNESS_REPLY,
		.from = from,
		.to = 1,
		.epoch = core->config.epoch,
		.witness.yours = core->settings.instance + 1,
		.witness.durable = core_of(c, from)->durable,
	};

	assert_int_equal(paxos_core_receive(core, &answer, c->now), PAXOS_DROP_STALE);
}

static void test_a_twin_keeps_asking(void **state)
{
	struct cluster *c = after_work();
	u8 id;

	/* Hosts that were paused answer a former life, all at once. */
	advance(c, 20000 * MS);
	for (id = 2; id <= 3; id++) {
		answer_astray(c, id);
		answer_astray(c, id);
		advance(c, 2000 * MS);
	}
	assert_false(happened(c, 1, PAXOS_EVENT_DOUBLE));
	answer_astray(c, 2);
	assert_true(happened(c, 1, PAXOS_EVENT_DOUBLE));
	cluster_free(c);
}

static void test_two_hosts(void **state)
{
	struct cluster *c = after_work();

	answer_as(c, 1001);
	answer_as(c, 1002);	/* it may have started again */
	assert_false(happened(c, 1, PAXOS_EVENT_DOUBLE));
	answer_as(c, 1001);	/* it cannot have done that */
	assert_true(happened(c, 1, PAXOS_EVENT_DOUBLE));
	advance(c, 2000 * MS);
	deliver(c, PAXOS_WITNESS, 3, 1);
	deliver(c, PAXOS_WITNESS_REPLY, 1, 3);
	assert_int_equal(core_of(c, 3)->state, PAXOS_STOPPED);
	assert_true(core_of(c, 3)->forgot == PAXOS_NUMBER_MAX);
	cluster_free(c);
}

/* A host with @instance asks member 1 as member 3, and knows too much of its disk. */
static void accuse(struct cluster *c, u64 instance)
{
	struct paxos_core *core = core_of(c, 1);
	const struct paxos_message question = {
		.type = PAXOS_WITNESS,
		.from = 3,
		.to = 1,
		.epoch = core->config.epoch,
		.stamp = 1,
		.witness.mine = instance,
		.witness.known = core->durable + 100,
	};

	paxos_core_receive(core, &question, c->now);
}

static void test_fork_beside_its_original(void **state)
{
	struct cluster *c = after_work();

	accuse(c, 1001);
	assert_drop(PAXOS_DROP_SENDER, say_prepare(c, 3, 1, B(9, 3), 1));
	run(c, 3000 * MS);
	host_crash(c, 3);
	run(c, 20000 * MS);
	accuse(c, 1001);
	assert_int_equal(core_of(c, 1)->state, PAXOS_RUNNING);
	assert_true(core_of(c, 1)->barred);
	run(c, 15000 * MS);
	assert_false(core_of(c, 1)->barred);
	cluster_free(c);
}

static void test_witness_that_has_restarted(void **state)
{
	struct cluster *c = after_work();

	host_crash(c, 3);
	accuse(c, 1001);
	run(c, 6000 * MS);
	accuse(c, 1001);
	assert_int_equal(core_of(c, 1)->forgot, core_of(c, 1)->durable + 100);
	cluster_free(c);
}

static void test_witness_that_has_heard_a_twin(void **state)
{
	struct cluster *c = after_work();

	accuse(c, core_of(c, 3)->settings.instance);
	assert_true(core_of(c, 1)->forgot == PAXOS_NUMBER_MAX);
	cluster_free(c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST("law 3: a member asks before its first vote", test_waits),
		TEST("a member that starts alone waits for a quorum",
		     test_alone),
		TEST("law 3: an older copy of a disk does not vote",
		     test_older_disk),
		TEST("law 3: a member that a question stops still shows the others its disk",
		     test_stopped_by_a_question),
		TEST("law 3: one member that knows better is enough",
		     test_one_witness),
		TEST("law 3: learning does not make up for lost votes",
		     test_learns_meanwhile),
		TEST("law 3: nor does learning and a restart",
		     test_learns_and_restarts),
		TEST("a whole disk that learns meanwhile is whole",
		     test_whole_learns),
		TEST("members that are restored to the same moment go on",
		     test_same_moment),
		TEST("a torn tail is no loss of votes", test_torn_tail),
		TEST("an answer to a former life does not count",
		     test_former_answer),
		TEST("what a member said before is no sign of an older disk",
		     test_late_message),
		TEST("a witness that lacks an epoch blames nobody for silence",
		     test_lagging_witness),
		TEST("law 3: a late witness is compared with the lsn at the start",
		     test_late_witness),
		TEST("law 3: every late witness learns why a member stopped",
		     test_two_late_witnesses),
		TEST("a late witness accuses no healthy member",
		     test_late_leader),
		TEST("a host that waits to be added asks seldom",
		     test_waiting_host),
		TEST("a member that moves and returns is no double",
		     test_moved_and_back),
		TEST("two hosts with one id: both stop", test_two_hosts),
		TEST("late answers to a former life prove no twin", test_a_twin_keeps_asking),
		TEST("a copy that has run ahead stops nobody beside its original",
		     test_fork_beside_its_original),
		TEST("law 3: a witness that has restarted is no such copy",
		     test_witness_that_has_restarted),
		TEST("law 3: a witness that changes its mind has heard a twin",
		     test_witness_that_has_heard_a_twin),
	};

	return RUN_TESTS(tests);
}
