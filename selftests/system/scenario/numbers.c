// SPDX-License-Identifier: GPL-2.0
/* A cluster that was restored or recovered inherits the feature level, but no number that was given out. */

#include "members.h"

#define BACKUP	"/var/backups/one"
#define BEHIND	"/var/backups/behind"
#define RESTORE	"paxosctl snapshot restore -c " CONFIG " " BACKUP

static uint64_t lowest, highest, level;

static void rises(uint64_t number)
{
	/* It is exact as a JSON number, too. */
	CHECK(number > highest && number < 1ULL << 53);
	highest = number;
	lowest = lowest ?: number;
}

/* A new revision, lease id and fencing token are above all that were given out. */
static void numbers_rise(void)
{
	ON(1, "paxosctl kv put -t 60s counter x");
	rises(json_number_of(run(NULL, NODE(1), "paxosctl -j kv get -t 60s counter"), "mod"));
	rises(json_number_of(run(NULL, NODE(1), "paxosctl -j kv lease grant -t 60s 600s"), "lease"));
	rises(strtoull(run(NULL, NODE(1), "client token")->out.text, NULL, 10));
}

static void begin(void)
{
	found(1, "");
	level = state(1, "level");
	ON(1, "paxosctl kv put greeting hello");
	numbers_rise();
	ON(1, "paxosctl snapshot save " BACKUP);
}

static void start(void)
{
	service_start(NODE(1));
	INSIST(1, "paxosctl health -t 2s");
	UNTIL(has_key(1, "greeting", "hello"));
}

static void forget_cluster(void)
{
	node_wipe(NODE(1));
	config_set(NODE(1), "Cluster", last_line(run(NULL, NODE(1), "paxosctl gencluster")));
}

static void restore(void)
{
	boot_without_agent(1);
	forget_cluster();
	ON(1, RESTORE);
	start();
}

SCENARIO(no_number_repeats_though_a_backup_is_restored_twice)
{
	begin();
	numbers_rise();
	for (unsigned int restores = 0; restores < 2; restores++) {
		restore();
		CHECK(json_number_of(run(NULL, NODE(1), "paxosctl -j kv status"), "revision") > highest);
		REFUSED(1, "compacted", 1, "paxosctl kv watch -r %" PRIu64 " counter", highest);
		numbers_rise();
	}
	CHECK(state(1, "level") == level);
	REFUSED(1, "compacted", 1, "paxosctl -j kv get counter -r %" PRIu64, lowest);
}

/* Host 1 has missed the latest numbers. Returns the id of the former cluster. */
static const char *recover_behind(const char *option)
{
	const char *former = config_get(NODE(1), "Cluster");
	const struct process *recovery;

	ON(1, "paxosctl kv put -t 60s latest %s", former);
	task_sleep(2 * SECOND);
	boot_without_agent(1);
	tree_copy(&hosts[1], STATE, &hosts[1], BEHIND);
	start();
	numbers_rise();
	boot_without_agent(1);
	tree_copy(&hosts[1], BEHIND, &hosts[1], STATE);
	recovery = run(NULL, NODE(1), "paxosctl -j recover%s -c " CONFIG " --confirm %s", option, former);
	CHECK(!recovery->status);
	CHECK(!strncmp(json_after(recovery->out.text, "cluster") + 1, config_get(NODE(1), "Cluster"), 32));
	return former;
}

SCENARIO(no_number_repeats_after_a_recovery_or_a_crash_in_it)
{
	const char *former;
	uint64_t first;

	begin();
	restore();
	former = recover_behind("");
	start();
	numbers_rise();
	CHECK(has_key(1, "latest", former) && state(1, "level") == level);

	/* Nothing is chosen before the gap. */
	former = recover_behind(" --compact");
	tree_make_directory(&hosts[1], STATE "/snapshot.new");
	service_start(NODE(1));
	UNTIL(says(look(NODE(1), "paxosctl status --check"), 1, "left a gap*snapshot.new") ||
	      says(look(NODE(1), "paxosctl status --check"), 2, "left a gap*snapshot.new"));
	CHECK(run(NULL, NODE(1), "paxosctl propose -t 1s early")->status);
	boot_without_agent(1);
	tree_remove(&hosts[1], STATE "/snapshot.new");
	start();
	REFUSED(1, "compacted", 1, "paxosctl kv watch -r %" PRIu64 " counter", highest);
	numbers_rise();

	/* The gap survives a reboot, and a host joins after it. */
	first = state(1, "first");
	boot_without_agent(1);
	start();
	CHECK(state(1, "first") == first);
	set_up_learner(2, 2);
	UNTIL(has_key(2, "latest", former));
	CHECK(state(2, "level") == level);
	numbers_rise();
	check_reboots();
}

SCENARIO(without_a_gap_the_log_stays)
{
	char name[TREE_NAME_SIZE], path[TREE_NAME_SIZE + 32];

	begin();
	ON(1, "paxosctl propose a-plain-value");
	recover_behind(" --no-gap");
	/* As if a gap had been begun, and was then withdrawn. */
	tree_copy(&hosts[1], CONFIG, &hosts[2], CONFIG);
	tree_copy(&hosts[1], BACKUP, &hosts[2], BACKUP);
	set_address(2, 1);
	node_switch_on(NODE(2));
	ON(2, RESTORE);
	power_off(2);
	CHECK(tree_first(&hosts[2], STATE, "0*.snapshot", name));
	snprintf(path, sizeof(path), STATE "/%s", name);
	tree_copy(&hosts[2], path, &hosts[1], path);
	start();
	CHECK(!tree_find(&hosts[1], path) && !tree_has(&hosts[1], STATE, "0000000[1-9]*.snapshot"));
	REFUSED(0, "a-plain-value", 1, "paxosctl log");
	check_reboots();
}

/* Earlier releases continued at the time in microseconds. */
SCENARIO(an_old_backup_does_not_undo_revisions_of_16_digits)
{
	const struct process *restored;

	begin();
	boot_without_agent(1);
	forget_cluster();
	CHECK(says(run(NULL, NODE(1), RESTORE " --after soon"), 1, "must be a revision*'soon'"));
	restored = run(NULL, NODE(1), RESTORE);
	CHECK(!restored->status && !fnmatch("*16 digits*--after*", restored->out.text, 0));
	forget_cluster();
	highest = 1700000000000000;
	restored = run(NULL, NODE(1), RESTORE " --compact --after %" PRIu64, highest);
	CHECK(!restored->status && !strstr(restored->out.text, "--after"));
	start();
	numbers_rise();
	/* The kernel still has the group. */
	service_stop(NODE(1));
	forget_cluster();
	CHECK(json_number_of(run(NULL, NODE(1), RESTORE " -j"), "next_slot") > highest);
}
