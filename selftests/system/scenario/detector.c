// SPDX-License-Identifier: GPL-2.0
/* Who is suspected, by whom, and what the detector learns from it. */

#include "group.h"

#define MEMBER(host, id)	member_in(STATUS(host), id)
#define PEER(host, id, name)	number_of(member_in(OUTPUT(host, "paxosctl -j detector"), id), name)
#define for_each_pair(a, b) \
	for (unsigned int a = 1; a <= 3; a++) for (unsigned int b = 1; b <= 3; b++) if (a == b) {} else

static bool all_trust(void)
{
	for_each_pair(a, b)
		if (!has_value(MEMBER(a, b), "suspected", "false"))
			return false;
	return true;
}

static bool is_suspected(unsigned int by, unsigned int id)
{
	return has_value(MEMBER(by, id), "suspected", "true");
}

static double kernel_silence(unsigned int host, unsigned int id)
{
	return number_of(MEMBER(host, id), "heard_ms");
}

/* Without a leader, only heartbeats and probes are sent. */
static void begin(void)
{
	settings.founders = 3;
	settings.sizes = "Election = no\n";
	settings.leaderless = true;
	cluster_found(&calm);
	UNTIL(all_trust() && kernel_silence(1, 3) < 1000);
	UNTIL(PEER(1, 2, "arrivals") > 40 && PEER(1, 3, "arrivals") > 40);
	CHECK(has_value(STATUS(1), "leader", "null"));
}

SCENARIO(a_stopped_agent_is_suspected_but_not_its_kernel_and_accuses_nobody)
{
	double failures;

	begin();
	CHECK(PEER(1, 2, "epoch") == 1 && PEER(1, 2, "applied") == state(2, "commit"));
	CHECK(PEER(1, 2, "late_us") >= 0);
	failures = PEER(1, 3, "failures");
	process_signal(NODE(3)->agent, SIGSTOP);
	UNTIL(is_suspected(1, 3) && is_suspected(2, 3));
	ON(1, "paxosctl detector");
	/* Beyond TimeoutMax: this silence is a failure, however it ends. */
	task_sleep(3 * SECOND);
	CHECK(kernel_silence(1, 3) < 1000 && kernel_silence(2, 3) < 1000);
	CHECK(SAYS(0, "* 3  10.77.0.3:7400  up  * silent [0-9]*.? s *", 1, "paxosctl status"));
	process_signal(NODE(3)->agent, SIGCONT);
	UNTIL(all_trust());
	CHECK(PEER(1, 3, "failures") == failures + 1);
	for (unsigned int id = 1; id <= 2; id++)
		CHECK(PEER(3, id, "failures") == 0 && PEER(3, id, "mistakes") == 0);
}

static void (*receive)(struct socket_file *socket, const struct packet *packet);
static struct packet *recorded[8];
static unsigned int n_recorded;

static void record(struct socket_file *socket, const struct packet *packet)
{
	const size_t size = sizeof(*packet) + packet->size;

	if (packet->from.sin_addr.s_addr == hosts[3].address && n_recorded < COUNT(recorded))
		recorded[n_recorded++] = memcpy(malloc(size), packet, size);
	receive(socket, packet);
}

/* From the address of host 2. */
static void replay(void *socket)
{
	for (unsigned int i = 0; i < 500 * n_recorded; i++) {
		recorded[i % n_recorded]->from.sin_addr.s_addr = hosts[2].address;
		receive(socket, recorded[i % n_recorded]);
	}
}

SCENARIO(a_dead_host_is_suspected_and_its_recorded_answers_do_not_revive_it)
{
	struct socket_file *socket;
	double stale;

	begin();
	for (socket = hosts[1].sockets; !socket->tunnel;)
		socket = socket->next;
	receive = socket->tunnel;
	socket->tunnel = record;
	UNTIL(n_recorded == COUNT(recorded));
	power_off(3);
	UNTIL(is_suspected(1, 3) && kernel_silence(1, 3) >= 1000 && has_value(MEMBER(1, 3), "up", "false"));
	stale = counter_of(1, "stale");
	task_start(&hosts[1], replay, socket);
	task_sleep(10 * MILLISECOND);
	CHECK(counter_of(1, "stale") >= stale + 500);
	CHECK(kernel_silence(1, 3) >= 1000 && has_value(MEMBER(1, 3), "up", "false"));
	power_on(3);
	UNTIL(all_trust() && kernel_silence(1, 3) < 1000);
}

static double mistakes(void)
{
	double sum = 0;

	for_each_pair(a, b)
		sum += PEER(a, b, "mistakes");
	return sum;
}

static void first_loses(unsigned int percent)
{
	network.loss[1][2] = percent;
	network.loss[1][3] = percent;
}

SCENARIO(jitter_raises_no_suspicion_and_loss_is_learned_from)
{
	double before;

	begin();
	network.delay = 25 * MILLISECOND;
	network.jitter = 50 * MILLISECOND;
	task_sleep(3 * SECOND);
	before = mistakes();
	task_sleep(20 * SECOND);
	CHECK(mistakes() == before && all_trust() && PEER(1, 2, "deviation_us") > 15000);
	network.delay = 100 * MICROSECOND;
	network.jitter = 0;

	before = PEER(2, 1, "timeout_us");
	first_loses(40);
	UNTIL(PEER(2, 1, "mistakes") > 0);
	UNTIL(PEER(2, 1, "threshold") > 12);
	UNTIL(PEER(2, 1, "timeout_us") > 1.25 * before);
	ON(2, "paxosctl detector");
	/* The path from host 3 is another one. */
	CHECK(has_value(member_in(OUTPUT(2, "paxosctl -j detector"), 3), "suspected", "false"));
	first_loses(0);
	UNTIL(all_trust());
}

SCENARIO(without_an_agent_nobody_is_judged)
{
	begin();
	agent_kill(1);
	REFUSED(1, "no agent of group 1 runs", 1, "paxosctl detector");
	UNTIL(has_value(MEMBER(1, 2), "suspected", "null"));
	CHECK(kernel_silence(2, 1) < 1000);
	agent_revive(1);
	UNTIL(all_trust());
}

SCENARIO(a_fixed_threshold_stays)
{
	found(3, "Interval = 20ms\nAdaptive = no\nThreshold = 5\nTimeoutMin = 30ms\nTimeoutMax = 5s\n");
	UNTIL(all_trust());
	first_loses(40);
	UNTIL(PEER(2, 1, "mistakes") > 3);
	CHECK(PEER(2, 1, "threshold") == 5 && has_value(OUTPUT(2, "paxosctl -j detector"), "adaptive", "false"));
}
