// SPDX-License-Identifier: GPL-2.0
/* A member that cannot trust its state returns by itself, beside a healthy majority. */

#include "scenario.h"

#define COPY	"/var/backups/state"
#define SEGMENT	STATE "/0000000002.wal"
#define SMALL	"LogSpace = 16M\nMemory = 4M\nWindow = 64\nLogSize = 256\n"

static void settle(unsigned int count)
{
	found(count, "");
	fill(1, 20, 3000);
	task_sleep(5 * SECOND);
}

static void roll_back(unsigned int host)
{
	power_off(host);
	NODE(host)->wounded = true;
	tree_copy(&hosts[host], COPY, &hosts[host], STATE);
}

static void lose_end(unsigned int host)
{
	struct inode *segment = tree_find(&hosts[host], SEGMENT);

	NODE(host)->wounded = true;
	inode_truncate(segment, 4 * DISK_BLOCK);
	inode_sync(segment);
}

static void ends_well(void)
{
	check_fine();
	cluster_reboot_in_turn(&calm);
	check_logs();
}

SCENARIO(an_older_copy_returns_wherever_the_power_fails)
{
	unsigned int at;

	settle(3);
	for (at = 1; !hosts[2].disk->cut_in; at += 2) {
		tree_copy(&hosts[2], STATE, &hosts[2], COPY);
		fill(1, 1, 100);
		task_sleep(SECOND);
		roll_back(2);
		hosts[2].disk->cut_at_names = true;
		hosts[2].disk->cut_in = at;
		node_switch_on(NODE(2));
		node_await_vote(NODE(2));
		check_fine();
		CHECK(tree_has(&hosts[2], STATE "/evidence", "*.wal"));
		CHECK(!tree_has(&hosts[2], STATE, "evidence.new"));
	}
	hosts[2].disk->cut_in = 0;
	CHECK(logged(2, "has given up its state"));
	CHECK(strstr(tree_read(&hosts[2], STATE "/evidence/reason"), "older copy"));
	ends_well();
}

SCENARIO(two_hosts_of_five_lose_their_last_writes)
{
	settle(5);
	power_off(4);
	power_off(5);
	lose_end(4);
	lose_end(5);
	power_on(4);
	power_on(5);
	CHECK(is(4, "lifecycle", "repairing"));
	ends_well();
}

SCENARIO(nothing_is_set_aside_without_a_healthy_majority)
{
	settle(3);
	power_off(2);
	power_off(3);
	lose_end(3);
	power_on(3);
	UNTIL(shows(3, "repairing: * recover on member 1, * not compared: 2 3"));
	task_sleep(30 * SECOND);
	CHECK(tree_find(&hosts[3], SEGMENT) && !tree_has(&hosts[3], STATE, "evidence*"));
	power_on(2);
	ends_well();
}

/* The newest complete one, which the log keeps however far it is trimmed. */
static struct inode *last_full_segment(unsigned int host)
{
	struct inode *newest = NULL, *full = NULL, *segment;
	unsigned int number;
	char path[64];

	for (number = 1; number < 100; number++) {
		snprintf(path, sizeof(path), STATE "/%010u.wal", number);
		segment = tree_find(&hosts[host], path);
		if (segment) {
			full = newest;
			newest = segment;
		}
	}
	CHECK(full);
	return full;
}

static void damage_a_crowded_disk(bool running)
{
	struct inode *segment;

	found(3, SMALL);
	ON(1, "paxosctl kv put key value");
	/* The log is then not trimmed until it is full. */
	if (running)
		power_off(3);
	fill(1, 1400, 8000);
	task_sleep(5 * SECOND);
	if (!running)
		power_off(2);
	segment = last_full_segment(2);
	inode_write(segment, "!", 1, 9 * DISK_BLOCK + 100);
	inode_sync(segment);
	hosts[2].disk->capacity = hosts[2].disk->used * 10 / 7;
}

SCENARIO(a_bad_byte_on_a_crowded_disk_is_repaired_while_the_member_votes)
{
	damage_a_crowded_disk(true);
	/* Other files take whatever the log gives up. */
	while (!logged(2, "is repaired: damaged places")) {
		CHECK(world_now < PATIENCE);
		if (!tree_has(&hosts[2], STATE, "repair.new"))
			hosts[2].disk->capacity = hosts[2].disk->used + (4 << 20);
		task_sleep(SECOND);
	}
	hosts[2].disk->capacity = settings.capacity;
	power_on(3);
	ends_well();
}

SCENARIO(after_a_reboot_that_member_starts_over)
{
	damage_a_crowded_disk(false);
	NODE(2)->wounded = true;
	power_on(2);
	UNTIL(logged(2, "starts over* lack of room: [1-9]"));
	node_await_vote(NODE(2));
	/* Or it may go on warning that the disk is too small. */
	hosts[2].disk->capacity = settings.capacity;
	ends_well();
}

SCENARIO(without_autoreplace_it_waits_for_room)
{
	settings.manual = true;
	damage_a_crowded_disk(false);
	power_on(2);
	task_sleep(12 * SECOND);
	CHECK(shows(2, "free some space"));
	hosts[2].disk->capacity *= 3;
	ends_well();
}

SCENARIO(a_machine_id_may_change_under_a_running_kernel)
{
	settle(3);
	tree_write(&hosts[2], "/sys/class/dmi/id/product_uuid", "a machine id that is new to the agent\n");
	service_stop(NODE(2));
	service_start(NODE(2));
	task_sleep(5 * SECOND);
	check_fine();
	CHECK(!logged(2, "generation"));
	ends_well();
}

static void change_mainboard(unsigned int host)
{
	power_off(host);
	hosts[host].product++;
	power_on(host);
	task_sleep(15 * SECOND);
}

SCENARIO(a_demoted_member_stays_so_after_a_new_mainboard)
{
	settle(3);
	join(4);
	check_fine();
	change_mainboard(4);
	CHECK(state(1, "voters") == 4);
	ON(1, "paxosctl member demote 4");
	change_mainboard(4);
	CHECK(logged(4, "this host is generation") == 3);
	CHECK(state(1, "voters") == 3);
}

SCENARIO(so_does_one_that_was_demoted_while_it_was_off)
{
	settle(3);
	join(4);
	check_fine();
	UNTIL(!tree_has(&hosts[4], STATE, "promote"));
	power_off(4);
	ON(1, "paxosctl member demote 4");
	hosts[4].product++;
	power_on(4);
	task_sleep(15 * SECOND);
	CHECK(logged(4, "this host is generation") == 2);
	CHECK(state(1, "voters") == 3);
}

SCENARIO(a_damaged_copy_does_not_displace_its_original)
{
	uint64_t epoch;
	char *text;

	settle(3);
	epoch = state(1, "epoch");
	node_switch_on(NODE(4));
	NODE(4)->wounded = true;
	tree_copy(&hosts[3], STATE, &hosts[4], STATE);
	tree_write(&hosts[4], SEGMENT, "rubbish");
	tree_remove(&hosts[4], STATE "/0000000001.wal");
	text = tree_read(&hosts[3], CONFIG);
	strstr(text, "10.77.0.3")[8] = '4';
	config_write(NODE(4), text);
	service_start(NODE(4));
	UNTIL(NODE(4)->refused);
	CHECK(logged(4, "member 3 is still up"));
	ends_well();
	CHECK(state(1, "epoch") == epoch);
}

SCENARIO(after_staggered_backups_the_advice_names_recover_and_the_best_host)
{
	static const unsigned int order[] = { 1, 3, 2 };
	const struct process *recovery;
	char cluster[33];
	unsigned int i;

	settle(3);
	for (i = 0; i < 3; i++) {
		ON(1, "paxosctl kv put key%u kept", i);
		task_sleep(3 * SECOND);
		tree_copy(&hosts[order[i]], STATE, &hosts[order[i]], COPY);
	}
	for (i = 1; i <= 3; i++)
		roll_back(i);
	for (i = 3; i--;)
		power_on(order[i]);
	UNTIL(shows(1, "rejoining: * paxosctl recover on member 2,"));
	UNTIL(shows(3, "rejoining: * paxosctl recover on member 2,"));
	for (i = 1; i <= 3; i++) {
		service_stop(NODE(i));
		ON(i, "paxosctl group del 1");
	}
	recovery = run(NULL, NODE(2), "paxosctl recover -c " CONFIG " --confirm %s",
		       config_get(NODE(2), "Cluster"));
	CHECK(!recovery->status);
	CHECK(sscanf(strstr(recovery->out.text, "Cluster = "), "Cluster = %32s", cluster) == 1);
	config_set(NODE(2), "Cluster", cluster);
	service_start(NODE(2));
	insist(NULL, NODE(2), "paxosctl confirm --yes");
	for (i = 1; i <= 3; i += 2) {
		node_wipe(NODE(i));
		config_set(NODE(i), "Cluster", cluster);
		node_set_up(&calm, NODE(i));
		insist(NULL, NODE(2), "paxosctl member add %u 10.77.0.%u:7400", i, i);
	}
	check_fine();
	REFUSED(0, "kept", 1, "paxosctl kv get key2");
}

/* Its file lists nobody else. */
SCENARIO(the_first_host_gets_a_new_mainboard)
{
	settle(1);
	join(2);
	join(3);
	check_fine();
	task_sleep(5 * SECOND);
	change_mainboard(1);
	ends_well();
}

/* Host 3 comes back from an older copy, while the hosts from @first to 2 lack their snapshots. */
static void third_is_needed(unsigned int first)
{
	unsigned int host;
	char path[64];

	found(3, SMALL "SnapshotsKept = 1\n");
	ON(1, "paxosctl kv put key value");
	task_sleep(10 * SECOND);
	fill(1, 2200, 8000);
	task_sleep(5 * SECOND);
	tree_copy(&hosts[3], STATE, &hosts[3], COPY);
	fill(1, 1, 100);
	task_sleep(5 * SECOND);
	roll_back(3);
	for (host = 1; host <= 2; host++) {
		const struct entry *entry = tree_find(&hosts[host], STATE)->cached.entries;

		while (entry->name[0] != '0' || !strstr(entry->name, ".snapshot"))
			entry = entry->next;
		snprintf(path, sizeof(path), STATE "/%s", entry->name);
		service_stop(NODE(host));
		node_reboot(NODE(host));
		tree_remove(&hosts[host], STATE "/awaited.snapshot");
		tree_remove(&hosts[host], STATE "/summary.snapshot");
		if (host >= first)
			tree_remove(&hosts[host], path);
	}
	cut(1, 2, TRAFFIC_TCP);
	service_start(NODE(1));
	service_start(NODE(2));
	task_sleep(5 * SECOND);
	if (first > 1)
		lead(1);
	/* Otherwise they may copy its snapshot before it stops. */
	cut(3, 1, TRAFFIC_TCP);
	cut(3, 2, TRAFFIC_TCP);
	/* Nor do they hear from it that there is a store. */
	network.blocked[3][1] |= TRAFFIC_HEARTBEATS;
	network.blocked[3][2] |= TRAFFIC_HEARTBEATS;
	power_on(3);
	UNTIL(is(3, "lifecycle", "rejoining"));
	cut(3, 1, 0);
	cut(3, 2, 0);
	task_sleep(20 * SECOND);
	CHECK(!NODE(3)->started_over);
	CHECK(shows(3, "rejoining"));
}

SCENARIO(the_only_copy_of_the_store_is_not_set_aside)
{
	third_is_needed(1);
}

SCENARIO(nor_is_one_of_the_last_two)
{
	third_is_needed(2);
	cut(1, 2, 0);
	ends_well();
}

/* Otherwise, moving it back would put it inside a new one. */
SCENARIO(a_directory_that_is_missing_under_a_running_kernel_is_not_created)
{
	settle(3);
	service_stop(NODE(2));
	node_wipe(NODE(2));
	REFUSED(3, "no log here", 2, "paxosd " CONFIG);
	CHECK(!tree_find(&hosts[2], STATE));
}

SCENARIO(a_founder_starts_over_after_all_other_hosts_have_got_new_ids)
{
	unsigned int host;

	settle(3);
	for (host = 2; host <= 3; host++) {
		insist(NULL, NODE(1), "paxosctl member remove %u", host);
		node_retire(NODE(host));
		join(host);
		check_fine();
		CHECK(NODE(host)->id > 3);
	}
	tree_copy(&hosts[1], STATE, &hosts[1], COPY);
	fill(1, 1, 100);
	task_sleep(SECOND);
	roll_back(1);
	node_switch_on(NODE(1));
	UNTIL(logged(1, "starts over"));
	node_await_vote(NODE(1));
	ends_well();
}

/* The end of its log is intact, but the part that named the present members is lost. */
SCENARIO(a_repair_finds_members_that_neither_its_file_nor_its_log_knows)
{
	unsigned int host;

	found(3, "AutoReplace = no\n");
	for (host = 2; host <= 3; host++) {
		insist(NULL, NODE(1), "paxosctl member remove %u", host);
		node_retire(NODE(host));
		join(host);
		check_fine();
	}
	power_off(1);
	power_on(1);
	check_fine();
	fill(1, 10, 100);
	power_off(1);
	tree_remove(&hosts[1], SEGMENT);
	node_switch_on(NODE(1));
	UNTIL(logged(1, "is repaired: damaged places"));
	ends_well();
}

/* The scrub notices first, so the member votes into the deleted file while the repair runs. */
SCENARIO(a_repair_keeps_the_votes_that_go_to_a_deleted_segment)
{
	found(3, "AutoReplace = no\n");
	fill(1, 70, 8000);
	task_sleep(SECOND);
	power_off(2);
	power_on(2);
	/* The first scrub is then in the middle of the previous segment. */
	task_sleep(32 * SECOND + 200 * MILLISECOND);
	cut(2, 1, TRAFFIC_TCP);
	cut(2, 3, TRAFFIC_TCP);
	fill(1, 1, 100);
	tree_remove(&hosts[2], STATE "/0000000003.wal");
	UNTIL(logged(2, "the repair is under way"));
	task_sleep(50 * MILLISECOND);
	fill(1, 1, 100);
	CHECK(!logged(2, "does not vote"));
	cut(2, 1, 0);
	cut(2, 3, 0);
	UNTIL(logged(2, "is repaired: damaged places"));
	ends_well();
}

SCENARIO(a_host_without_a_log_waits_for_members_that_it_hears)
{
	settle(3);
	power_off(2);
	NODE(2)->wounded = true;
	node_wipe(NODE(2));
	cut(1, 2, TRAFFIC_TCP);
	cut(2, 3, TRAFFIC_TCP);
	node_switch_on(NODE(2));
	task_sleep(60 * SECOND);
	CHECK(!NODE(2)->refused);
	cut(1, 2, 0);
	cut(2, 3, 0);
	node_await_vote(NODE(2));
	check_fine();
}
