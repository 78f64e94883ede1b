// SPDX-License-Identifier: GPL-2.0
/*
 * A host that has lost its state returns under its id, as a new generation, and nothing of an
 * earlier one counts again.
 */

#include "members.h"

#define EARLIER		"/var/backups/earlier"
#define LATER		"/var/backups/later"
#define GENERATION	STATE "/generation"

static uint64_t generation_of(unsigned int id)
{
	return member_state(1, id, "generation");
}

static void begin(void)
{
	settings.manual = true;
	found(3, "");
	ON(1, "paxosctl kv put key old");
}

static void reinstall(unsigned int host)
{
	lose_state(host);
	node_set_up(&calm, NODE(host));
	UNTIL(votes_among(host, 3));
	check_fine();
}

static void keep(unsigned int host, const char *path)
{
	power_off(host);
	tree_copy(&hosts[host], STATE, &hosts[host], path);
}

/* Its agent keeps asking, says why, and creates no log. */
static void waits(unsigned int host, const char *pattern)
{
	const struct process *agent;

	LOGS(host, pattern, service_start(NODE(host)));
	agent = NODE(host)->agent;
	task_sleep(8 * SECOND);
	CHECK(agent && !agent->ended && !tree_has(&hosts[host], STATE, "*.wal"));
	service_stop(NODE(host));
}

SCENARIO(a_host_returns_with_its_unchanged_file_and_its_earlier_generation_is_stopped)
{
	unsigned int host;

	begin();
	CHECK(!shows(1, "GENERATION"));
	UNTIL(tree_find(&hosts[2], STATE "/machine"));
	keep(2, EARLIER);
	reinstall(2);
	CHECK(generation_of(2) && shows(1, "GENERATION"));
	power_off(3);
	INSIST(2, "paxosctl kv put key new");
	power_on(3);
	UNTIL(has_key(3, "key", "new"));
	check_fine();

	/* Witnesses that restart do not take it for the former disk. */
	NODE(2)->wounded = false;
	for (host = 1; host <= 3; host++)
		power_off(host);
	for (host = 1; host <= 3; host++)
		power_on(host);
	check_fine();

	keep(2, LATER);
	tree_copy(&hosts[2], EARLIER, &hosts[2], STATE);
	NODE(2)->wounded = true;
	node_switch_on(NODE(2));
	UNTIL(NODE(2)->refused);
	CHECK(logged(2, "later generation has taken the place") || logged(2, "went back in time"));
	power_off(2);
	tree_copy(&hosts[2], LATER, &hosts[2], STATE);
	power_on(2);
	check_fine();
}

static void spoil(struct inode *file, uint64_t offset)
{
	inode_write(file, "X", 1, offset);
	inode_sync(file);
}

static struct inode *last_segment(unsigned int host)
{
	struct inode *segment = NULL;
	char path[64];

	for (unsigned int number = 9; number && !segment; number--) {
		snprintf(path, sizeof(path), STATE "/%010u.wal", number);
		segment = tree_find(&hosts[host], path);
	}
	return segment;
}

static bool file_is(unsigned int host, const char *path, const char *text)
{
	return !strcmp(tree_read(&hosts[host], path) ?: "", text);
}

SCENARIO(a_generation_outlasts_damage_beside_its_running_kernel)
{
	uint64_t generation;
	const char *text;

	begin();
	reinstall(2);
	generation = generation_of(2);
	service_stop(NODE(2));
	spoil(last_segment(2), DISK_BLOCK);
	REFUSED(2, "damaged", 2, "paxosd verify " CONFIG);
	service_start(NODE(2));
	INSIST(2, "paxosctl kv put key new");
	check_fine();
	CHECK(generation_of(2) == generation);

	service_stop(NODE(2));
	text = tree_read(&hosts[2], GENERATION);
	spoil(tree_find(&hosts[2], GENERATION), 0);
	REFUSED(2, "generation: damaged", 2, "paxosd verify " CONFIG);
	start_agent(2);
	CHECK(file_is(2, GENERATION, text));
	/* The scrub restores it, too. */
	tree_remove(&hosts[2], GENERATION);
	UNTIL(file_is(2, GENERATION, text));
}

SCENARIO(a_wrong_key_creates_no_log)
{
	begin();
	lose_state(3);
	ON(3, "paxosd setup " CONFIG);
	config_set(NODE(3), "Key", last_line(run(NULL, NODE(3), "paxosctl genkey")));
	waits(3, "another Key");
}

SCENARIO(of_two_joins_only_the_later_one_counts)
{
	const struct process *check;
	unsigned int before;
	char text[32];

	begin();
	reinstall(3);
	keep(3, EARLIER);
	reinstall(3);
	keep(3, LATER);
	tree_copy(&hosts[3], EARLIER, &hosts[3], STATE);
	agent_refuses(3, "later generation has taken the place");
	check = run(NULL, NODE(3), "paxosctl status --check");
	CHECK(ends_with(check, 1, "a later generation") || ends_with(check, 2, "a later generation"));
	tree_copy(&hosts[3], LATER, &hosts[3], STATE);
	service_start(NODE(3));
	UNTIL(votes_among(3, 3));

	/* A log that is ahead of its generation, as after many repairs, gets a new one. */
	before = generation_of(3);
	power_off(3);
	snprintf(text, sizeof(text), "%u %08x\n", before - 1, ~(before - 1));
	tree_write(&hosts[3], GENERATION, text);
	power_on(3);
	UNTIL(votes_among(3, 3));
	CHECK(generation_of(3) > before);
}

SCENARIO(a_copy_on_another_machine_takes_over_only_when_the_original_is_off)
{
	uint64_t before;

	begin();
	reinstall(3);
	before = generation_of(3);
	UNTIL(tree_find(&hosts[3], STATE "/machine"));
	power_off(3);
	tree_copy(&hosts[3], STATE, &hosts[4], STATE);
	tree_copy(&hosts[3], CONFIG, &hosts[4], CONFIG);
	edit_address(4, 3, 4);
	power_on(3);
	check_fine();
	agent_refuses(4, "member 3 is still up");
	CHECK(generation_of(3) == before);
	check_fine();

	power_off(3);
	service_start(NODE(4));
	UNTIL(votes_among(4, 3) && has_key(4, "key", "old") && says_fine(1));
	/* The others no longer send anything to the original. */
	start_agent(3);
	CHECK(run(NULL, NODE(3), "paxosctl health -t 2s")->status);
}

static void give_file(unsigned int host, unsigned int id)
{
	node_switch_on(NODE(host));
	NODE(host)->role = VOTER;
	NODE(host)->id = id;
	config_derive(NODE(host), NODE(1));
}

SCENARIO(a_host_that_is_added_by_hand_is_not_promoted)
{
	begin();
	give_file(4, 9);
	ON(1, "paxosctl member add 9 10.77.0.4:7400");
	config_set(NODE(4), "AutoReplace", "yes");
	service_start(NODE(4));
	UNTIL(has_key(4, "key", "old"));
	task_sleep(5 * SECOND);
	CHECK(state(1, "voters") == 3);
	power_off(4);
	INSIST(1, "paxosctl member remove 9");
}

SCENARIO(a_removed_id_returns_through_a_leader_that_its_file_lacks)
{
	begin();
	give_file(4, 10);
	node_set_up(&calm, NODE(4));
	UNTIL(votes_among(4, 4) && has_key(4, "key", "old"));
	lead(4);
	NODE(2)->wounded = true;
	INSIST(1, "paxosctl member remove 2");
	lose_state(2);
	ON(2, "paxosd setup " CONFIG);
	waits(2, "member 2 was removed*member add");
	INSIST(1, "paxosctl member add 2 10.77.0.2:7400");
	UNTIL(is(4, "phase", "leader"));
	service_start(NODE(2));
	UNTIL(votes_among(2, 4));
}

/* The others would take it for a reboot, and release the locks of a host that may still write. */
SCENARIO(an_armed_host_is_fenced_before_its_id_passes_on)
{
	static const char *const arm[] = {
		"paxosctl", "kv", "put", "--reserved", "dlm/fence/7",
		"id=2 life=1 lease=4000 watchdog=0 program=0 disks=0 name=two", NULL
	};
	struct process *put;

	begin();
	put = process_start(&hosts[1], arm);
	CHECK(process_wait(put, PATIENCE) && !put->status);
	lose_state(2);
	ON(2, "paxosd setup " CONFIG);
	waits(2, "host 2 is armed");
	INSIST(1, "paxosctl kv del --reserved dlm/fence/7");

	/* With AutoReplace, it needs no setup. */
	lose_state(2);
	config_set(NODE(2), "AutoReplace", "yes");
	service_start(NODE(2));
	UNTIL(votes_among(2, 3) && has_key(2, "key", "old"));
	check_reboots();

	power_off(1);
	power_off(3);
	lose_state(2);
	waits(2, "waits for a new generation");
}

static void begin_in_memory(void)
{
	unsigned int host;

	found(3, "");
	for (host = 1; host <= 3; host++) {
		lose_state(host);
		config_set(NODE(host), "Durability", "memory");
		config_set(NODE(host), "LogSpace", NULL);
	}
	for (host = 1; host <= 3; host++)
		node_set_up(&calm, NODE(host));
	cluster_await_level();
	INSIST(1, "paxosctl kv put key kept");
}

static void block_tcp(unsigned int host, enum traffic traffic)
{
	for (unsigned int other = 1; other <= 3; other++)
		cut(host, other, traffic);
}

static void returns_with_the_key(unsigned int host)
{
	UNTIL(votes_among(host, 3) && has_key(host, "key", "kept"));
	CHECK(state(host, "self") == host);
	check_fine();
}

SCENARIO(in_memory_a_host_keeps_its_id_across_reboots)
{
	begin_in_memory();
	for (unsigned int boots = 0; boots < 2; boots++) {
		power_off(1);
		power_on(1);
		returns_with_the_key(1);
	}
	power_off(2);
	block_tcp(2, TRAFFIC_TCP);
	LOGS(2, "member 2 waits for a new generation", node_switch_on(NODE(2)));
	block_tcp(2, 0);
	returns_with_the_key(2);
}

/* Without disks there are no witnesses to stop it. */
SCENARIO(a_host_that_joins_unanswered_takes_no_part_without_a_generation)
{
	begin_in_memory();
	lose_state(3);
	ON(3, "paxosd setup " CONFIG);
	block_tcp(3, TRAFFIC_TCP);
	LOGS(3, "member 3 waits for a new generation", service_start(NODE(3)));
	task_sleep(2 * SECOND);
	CHECK(is(3, "lifecycle", "joining") && !state(3, "epoch") && !state(3, "commit"));
	block_tcp(3, 0);
	returns_with_the_key(3);
	CHECK(generation_of(3));
}
