// SPDX-License-Identifier: GPL-2.0
/* Leases that are renewed in the leader's memory: the rules in kmod/kv/README.md. */

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include "machine/disk.h"
#include "scenario.h"

#define TTL	(3 * SECOND)
#define NARROW	"Window = 16\nLogSize = 32\n"

/* The key of a lease has its number as a name. Until @safe, it must not expire. */
struct lease {
	uint64_t id, safe;
	unsigned int host, failures;
	bool renewing, renewed;
};

static uint64_t number_after(const struct process *process, const char *words)
{
	const char *at = strstr(process->out.text, words);

	CHECK(!process->status && at);
	return strtoull(strpbrk(at, "123456789"), NULL, 10);
}

static bool log_has(unsigned int host, const char *words)
{
	return strstr(look(NODE(host), "paxosctl log")->out.text, words);
}

/* The agent writes the store's limit once that is in use. Revisions are far from slots. */
static void found_idle(const char *lines)
{
	found(3, lines);
	ON(1, "paxosctl kv put first key");
	UNTIL(log_has(1, "kv: limit"));
	ON(1, "client batch 300");
}

static struct lease *grant(unsigned int host)
{
	struct lease *lease = calloc(1, sizeof(*lease));

	lease->host = host;
	lease->safe = world_now + TTL;
	lease->id = number_after(run(NULL, NODE(host), "paxosctl kv lease grant 3s"), "");
	ON(host, "paxosctl kv put --lease %" PRIu64 " %" PRIu64 " held", lease->id, lease->id);
	/* The first grant makes the leader begin its reign. */
	task_sleep(300 * MILLISECOND);
	return lease;
}

static bool keep(struct lease *lease)
{
	const uint64_t sent = world_now;

	if (look(NODE(lease->host), "paxosctl kv lease keep -t 1s %" PRIu64, lease->id)->status) {
		lease->failures++;
		return false;
	}
	lease->safe = sent + TTL;
	return true;
}

static void renew(void *context)
{
	struct lease *lease = context;

	for (; lease->renewing; task_sleep(TTL / 4))
		keep(lease);
	lease->renewed = true;
}

static struct lease *hold(unsigned int host)
{
	struct lease *lease = grant(host);

	lease->renewing = true;
	task_start(NULL, renew, lease);
	return lease;
}

static void let_go(struct lease *lease)
{
	lease->renewing = false;
	UNTIL(lease->renewed);
}

static bool exists(const struct lease *lease, unsigned int host)
{
	return !look(NODE(host), "paxosctl kv get -s %" PRIu64, lease->id)->status;
}

/* It ends, as @host sees it, but not early. Returns how late. */
static uint64_t expires(const struct lease *lease, unsigned int host)
{
	UNTIL(!exists(lease, host));
	if (world_now < lease->safe)
		fail("a lease has ended %" PRIu64 " ms early", (uint64_t)((lease->safe - world_now) / MILLISECOND));
	return world_now - lease->safe;
}

static void stall(uint64_t duration)
{
	struct node *node;

	narrate("all log disks stall");
	for_each_member(node)
		node->host->disk->frozen_until = world_now + duration;
}

static PRINTF(2) void begin(unsigned int host, const char *format, ...)
{
	char command[200];
	va_list args;

	va_start(args, format);
	vsnprintf(command, sizeof(command), format, args);
	va_end(args);
	command_start(NODE(host), command);
	task_sleep(20 * MILLISECOND);
}

SCENARIO(renewals_write_nothing_and_outlast_a_stall_of_all_disks)
{
	struct lease *leases[3];
	uint64_t commit;
	unsigned int i;

	found_idle("");
	for (i = 0; i < 3; i++)
		leases[i] = hold(i + 1);
	commit = state(1, "commit");
	task_sleep(4 * TTL);
	CHECK(state(1, "commit") == commit);
	stall(60 * SECOND);
	begin(2, "paxosctl kv put -t 90s waits for-a-disk");
	task_sleep(65 * SECOND);
	ON(3, "paxosctl kv get waits");
	for (i = 0; i < 3; i++) {
		CHECK(!leases[i]->failures && exists(leases[i], 1));
		let_go(leases[i]);
		CHECK(expires(leases[i], 1) < TTL / 10);
	}
}

SCENARIO(keeps_in_quick_succession_share_queries)
{
	found_idle("");
	ON(2, "client leases 100");
	/* 500 keeps, each for two other members */
	CHECK(number_after(look(NODE(2), "paxosctl -j stats -g 1"), "\"query-out\":") < 250);
}

SCENARIO(a_keep_with_time_for_one_round_trip_succeeds)
{
	uint64_t id;

	network.delay = 150 * MILLISECOND;
	found_idle("");
	id = number_after(run(NULL, NODE(2), "paxosctl kv lease grant 600s"), "");
	task_sleep(5 * SECOND);
	ON(2, "paxosctl kv lease keep -t 500ms %" PRIu64, id);
}

SCENARIO(a_leader_that_is_cut_off_renews_nothing)
{
	struct lease *lease;

	found_idle("");
	lease = grant(1);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	task_sleep(800 * MILLISECOND);
	keep(lease);
	expires(lease, 2);
}

SCENARIO(the_expiry_of_an_earlier_leader_comes_too_late)
{
	struct lease *lease;

	found_idle("");
	lease = grant(2);
	CHECK(keep(lease));
	task_sleep(lease->safe - world_now - 200 * MILLISECOND);
	cut(1, 2, TRAFFIC_ALL);
	cut(1, 3, TRAFFIC_ALL);
	UNTIL(state(2, "leader") > 1);
	task_sleep(SECOND);
	CHECK(keep(lease));
	cut(1, 2, 0);
	cut(1, 3, 0);
	expires(lease, 2);
	CHECK(log_has(2, "lease keep all"));
}

/* The expiry waits for a slot, so it is not among what the leader has proposed. */
SCENARIO(a_lease_whose_time_is_over_is_not_renewed_in_memory)
{
	struct lease *lease;
	unsigned int i;

	found_idle(NARROW);
	lease = grant(2);
	stall(TTL + 1500 * MILLISECOND);
	for (i = 0; i < 20; i++)
		look(NODE(1), "paxosctl kv put -t 10ms filler %u", i);
	task_sleep(lease->safe + 500 * MILLISECOND - world_now);
	keep(lease);
	expires(lease, 1);
}

SCENARIO(nor_one_that_may_have_been_revoked)
{
	struct lease *revoked, *other;

	found_idle("");
	revoked = grant(2);
	other = grant(2);
	stall(10 * SECOND);
	begin(3, "paxosctl kv lease revoke -t 30s %" PRIu64, revoked->id);
	CHECK(keep(other));
	CHECK(!keep(revoked));
}

SCENARIO(nor_a_claim_that_may_have_been_released)
{
	struct lease claims[2] = { { .host = 2 }, { .host = 2 } };
	unsigned int i;

	found_idle("");
	for (i = 0; i < 2; i++) {
		ON(1, "paxosctl queue push --id item%u jobs work", i);
		claims[i].id = number_after(run(NULL, NODE(2), "paxosctl -j queue pop jobs"), "\"token\":");
	}
	task_sleep(300 * MILLISECOND);
	stall(10 * SECOND);
	begin(3, "paxosctl queue release -t 30s jobs item0 %" PRIu64, claims[0].id);
	CHECK(keep(&claims[1]) && !keep(&claims[0]));
}

SCENARIO(a_member_that_misses_renewals_ends_no_lease_even_once_it_leads)
{
	struct lease *lease;

	found_idle("");
	lease = hold(2);
	cut(2, 3, TRAFFIC_KERNEL);
	task_sleep(4 * TTL + TTL / 2);
	CHECK(state(1, "leader") == 1);
	let_go(lease);
	CHECK(!lease->failures);
	cut(2, 3, 0);
	lead(3);
	expires(lease, 3);
}

/* Its holder would not see that somebody has deleted its key. */
SCENARIO(a_host_that_lags_renews_nothing)
{
	struct lease *lease;

	found_idle(NARROW);
	lease = hold(3);
	NODE(3)->host->disk->frozen_until = world_now + 20 * SECOND;
	fill(1, 100, 10);
	ON(1, "paxosctl kv del %" PRIu64, lease->id);
	let_go(lease);
	CHECK(exists(lease, 3) && !keep(lease));
}

SCENARIO(followers_stand_in_for_a_leader_without_its_agent)
{
	struct lease *lease;
	struct node *node;

	found_idle("");
	for_each_member(node) {
		config_set(node, "Election", "no");
		CHECK(service_reload(&calm, node));
	}
	lease = hold(2);
	service_stop(NODE(1));
	task_sleep(4 * TTL);
	let_go(lease);
	CHECK(state(2, "leader") == 1 && !lease->failures);
	CHECK(expires(lease, 2) < TTL + TTL / 10);
}

SCENARIO(a_reign_begins_however_long_a_commit_takes)
{
	struct lease *lease;
	struct node *node;

	found_idle("");
	for_each_member(node) {
		node->host->disk->latency = 6 * SECOND;
		node->host->disk->steady = true;
	}
	lease = calloc(1, sizeof(*lease));
	lease->host = 2;
	lease->id = number_after(run(NULL, NODE(2), "paxosctl kv lease grant -t 60s 600s"), "");
	UNTIL(keep(lease));
}

/* Below level 7, a follower ends leases without asking. Host 5 holds the level down. */
SCENARIO(the_leases_of_a_snapshot_get_their_full_time)
{
	struct lease lease = { .host = 1 };
	struct node *node;

	settings.founders = 5;
	settings.sizes = "Election = no\nLogSpace = 16M\nMemory = 4M\n";
	settings.leaderless = true;
	cluster_found(&calm);
	for_each_member(node)
		UNTIL(state(NUMBER(node), "incarnation"));
	power_off(5);
	task_sleep(5 * SECOND);
	insist(NULL, NODE(1), "paxosctl campaign --wait");
	ON(3, "paxosctl kv put first key");
	task_sleep(60 * SECOND);
	hosts[3].disk->frozen_until = world_now + 10 * SECOND;
	fill(1, 2200, 8000);
	lease.safe = world_now + 30 * SECOND;
	lease.id = number_after(run(NULL, NODE(1), "paxosctl kv lease grant 30s"), "");
	ON(1, "paxosctl kv put --lease %" PRIu64 " %" PRIu64 " held", lease.id, lease.id);
	fill(1, 2200, 8000);
	expires(&lease, 1);
	CHECK(!state(3, "level") && state(3, "log_first") > lease.id);
}

static struct {
	void (*receive)(struct socket_file *socket, const struct packet *packet);
	struct packet *packets[64];
	unsigned int count;
} recording;

static void record(struct socket_file *socket, const struct packet *packet)
{
	const size_t size = sizeof(*packet) + packet->size;

	if (packet->from.sin_addr.s_addr == hosts[2].address && recording.count < COUNT(recording.packets))
		recording.packets[recording.count++] = memcpy(malloc(size), packet, size);
	recording.receive(socket, packet);
}

static void replay(void *context)
{
	unsigned int i;

	for (;; task_sleep(TTL / 4))
		for (i = 0; i < recording.count; i++)
			recording.receive(context, recording.packets[i]);
}

SCENARIO(a_recording_of_a_renewal_renews_nothing)
{
	struct socket_file *socket, *kernel = NULL;
	struct lease *lease;

	found_idle("");
	lease = grant(2);
	for (socket = hosts[1].sockets; socket; socket = socket->next)
		if (socket->tunnel) {
			recording.receive = socket->tunnel;
			socket->tunnel = record;
			kernel = socket;
		}
	CHECK(keep(lease) && recording.count);
	for (socket = hosts[1].sockets; socket; socket = socket->next)
		if (socket->tunnel)
			socket->tunnel = recording.receive;
	task_start(&hosts[1], replay, kernel);
	CHECK(expires(lease, 1) < TTL / 10);
}

/* Wherever its end falls between two ticks of the leader. */
SCENARIO(a_lease_ends_on_time)
{
	const struct lease *lease;

	found_idle("");
	/* The reign that the first lease begins also restarts its time. */
	hold(2);
	for (unsigned int i = 0; i < 8; i++) {
		task_sleep(i * 13 * MILLISECOND);
		lease = grant(1);
		task_sleep(lease->safe - 10 * MILLISECOND - world_now);
		CHECK(exists(lease, 1));
		task_sleep(lease->safe + 25 * MILLISECOND - world_now);
		CHECK(!exists(lease, 1));
	}
}
