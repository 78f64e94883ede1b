// SPDX-License-Identifier: GPL-2.0
/* The commands that begin a new history: snapshot restore, recover, --copy and rejoin. */

#include <inttypes.h>
#include <stdlib.h>
#include "scenario.h"

#define BACKUP	"/etc/paxos/backup"
#define RESTORE	"paxosctl snapshot restore -c " CONFIG " " BACKUP
#define RECOVER	"paxosctl recover -c " CONFIG
#define REJOIN	"paxosctl rejoin -c " CONFIG

static bool holds(unsigned int host, const char *key, const char *value)
{
	return ends_with(look(NODE(host), "paxosctl kv get %s", key), 0, value);
}

static bool lacks(unsigned int host, const char *key)
{
	return !strstr(look(NODE(host), "paxosctl kv get --prefix %s", key)->out.text, key);
}

static bool file_has(unsigned int host, const char *text)
{
	return strstr(tree_read(NODE(host)->host, CONFIG), text);
}

/* Three hosts share one file, and @host has a backup of db1. Returns the revision of db2. */
static uint64_t lose_a_write(unsigned int host)
{
	settings.one_file = true;
	found(3, "");
	ON(1, "paxosctl kv put primary db1");
	ON(host, "paxosctl snapshot save " BACKUP);
	ON(host, "paxosctl kv put primary db2");
	return state(host, "commit");
}

static void start_first(unsigned int host)
{
	service_start(NODE(host));
	UNTIL(state(host, "leader") == NODE(host)->id);
}

static void rejoin(unsigned int host, unsigned int first, const char *options)
{
	service_stop(NODE(host));
	ON(host, REJOIN " --yes%s %s", options, config_get(NODE(first), "Cluster"));
	service_start(NODE(host));
	node_await_vote(NODE(host));
}

static void confirm(unsigned int host)
{
	insist(NULL, NODE(host), "paxosctl confirm --yes");
	check_fine();
}

SCENARIO(the_agents_say_that_a_cluster_is_ahead_of_the_clock)
{
	lose_a_write(1);
	task_sleep(5 * SECOND);
	CHECK(!logged(1, "revision is ahead of the clock"));
	service_stop(NODE(1));
	ON(1, RESTORE " --yes --after 90000000000000");
	start_first(1);
	UNTIL(logged(1, "revision is ahead of the clock"));
	CHECK(shows(1, "note: the store's revision is ahead of the clock*--after"));
	CHECK(strstr(run(NULL, NODE(1), "paxosctl status -j")->out.text, "\"revision_ahead\""));
}

SCENARIO(a_restore_is_one_command_on_each_host)
{
	const uint64_t seen = lose_a_write(2);
	const char *old = config_get(NODE(2), "Cluster"), *key = config_get(NODE(2), "Key");
	unsigned int host;

	REFUSED(1, "later slots. To keep them", 2, RESTORE);
	REFUSED(1, "is in use by paxosd", 2, RESTORE " --yes");
	CHECK(holds(2, "primary", "db2") && file_has(2, old));
	CHECK(!tree_has(&hosts[2], "/etc/paxos", "*.draft"));
	service_stop(NODE(2));
	REFUSED(0, "on each other host: paxosctl rejoin -c " CONFIG, 2, RESTORE " --yes");
	CHECK(!file_has(2, old) && file_has(2, key) && file_has(2, "# The oldest log entries"));
	start_first(2);
	UNTIL(holds(2, "dlm/history/inert", "restore"));
	CHECK(ends_with(look(NODE(2), "paxosctl kv get dlm/history/former/%s", old), 0,
			"1=10.77.0.1:7401 2=10.77.0.2:7401 3=10.77.0.3:7401"));
	REFUSED(1, "compacted", 2, "paxosctl kv watch -r %" PRIu64 " primary", seen + 1);
	rejoin(3, 2, "");
	rejoin(1, 2, "");
	confirm(3);
	for (host = 1; host <= 3; host++) {
		CHECK(holds(host, "primary", "db1") && state(host, "self") == host);
		CHECK(tree_has(&hosts[host], STATE, "former.2*"));
	}
	cluster_reboot_in_turn(&calm);
	check_fine();
}

static bool item_is(unsigned int host, const char *id, const char *state)
{
	return ends_with(look(NODE(host), "paxosctl queue show mail %s", id), 0, state);
}

/* A delay ends at its original time, even if it had already ended in the old history. */
SCENARIO(delayed_items_outlast_a_restore)
{
	uint64_t due;

	settings.one_file = true;
	found(3, "");
	due = world_now + 90 * SECOND;
	ON(1, "paxosctl queue push --id late --delay 90s mail L");
	ON(1, "paxosctl queue push --id retried mail R");
	ON(1, "paxosctl queue release --delay 90s mail retried %llu",
	   strtoull(run(NULL, NODE(1), "paxosctl queue pop mail")->out.text + strlen("retried"), NULL, 10));
	ON(1, "paxosctl queue push --id early --delay 10s mail E");
	ON(2, "paxosctl snapshot save " BACKUP);
	CHECK(item_is(2, "early", "delayed"));
	ON(1, "paxosctl queue push --id lost --delay 1s mail X");
	UNTIL(item_is(2, "early", "ready"));
	ON(1, "paxosctl queue purge mail");
	service_stop(NODE(2));
	ON(2, RESTORE " --yes");
	start_first(2);
	rejoin(3, 2, "");
	rejoin(1, 2, "");
	confirm(3);
	UNTIL(item_is(1, "early", "ready"));
	REFUSED(1, "has no item", 1, "paxosctl queue show mail lost");
	CHECK(world_now < due - 2 * SECOND);
	task_sleep(due - 2 * SECOND - world_now);
	CHECK(item_is(1, "late", "delayed") && item_is(1, "retried", "delayed"));
	UNTIL(item_is(1, "late", "ready") && item_is(1, "retried", "ready"));
	CHECK(world_now < due + 10 * SECOND);
	REFUSED(0, "  E\n", 3, "paxosctl queue pop mail");
	REFUSED(0, "  L\n", 3, "paxosctl queue pop mail");
	REFUSED(0, "\"deliveries\":2", 3, "paxosctl -j queue pop mail");
	CHECK(lacks(1, "queue/mail/paxos.due/") && lacks(1, "queue/mail/order.delay/"));
}

SCENARIO(a_repeated_command_loses_nothing)
{
	const char *new;

	lose_a_write(1);
	service_stop(NODE(1));
	ON(1, RESTORE " --yes");
	new = config_get(NODE(1), "Cluster");
	start_first(1);
	rejoin(2, 1, "");
	ON(1, "paxosctl kv put primary db3");
	REFUSED(0, "already restored", 1, RESTORE " --yes");
	REFUSED(0, "already is member 1", 1, REJOIN " --yes %s", new);
	REFUSED(0, "already is member 2", 2, REJOIN " --yes %s", new);
	CHECK(holds(2, "primary", "db3"));
	service_stop(NODE(1));
	ON(1, RESTORE " --yes --again");
	start_first(1);
	CHECK(holds(1, "primary", "db1") && !file_has(1, new));
	/* The hosts of both earlier clusters are to be told. */
	ON(1, "paxosctl kv get dlm/history/former/%s", new);
	ON(1, "paxosctl kv get dlm/history/former/%s", config_get(NODE(3), "Cluster"));
}

SCENARIO(a_rejoin_needs_a_cluster_that_admits_the_host)
{
	struct process *process;
	const char *old;

	lose_a_write(1);
	old = config_get(NODE(2), "Cluster");
	REFUSED(1, "is not a cluster's id", 2, REJOIN " --yes %.31s", old);
	REFUSED(1, "no host in the file answers", 2, REJOIN " --yes %032x", 1);
	REFUSED(1, "repeat the command with --yes", 2, REJOIN);
	check_fine();
	/* Host 1 answers, but has no quorum. */
	power_off(3);
	task_sleep(5 * SECOND);
	REFUSED(1, "no quorum without this host", 2, REJOIN " --yes");
	service_stop(NODE(2));
	ON(2, "paxosctl group del 1");
	REFUSED(1, "gets no new generation", 2, REJOIN " --yes");
	process = command_start(NODE(2), REJOIN " --yes");
	task_sleep(10 * SECOND);
	UNTIL(!tree_has(&hosts[2], STATE, "rejoin"));
	process_signal(process, SIGINT);
	CHECK(process_wait(process, PATIENCE) && !tree_has(&hosts[2], STATE, "former.*"));
	service_start(NODE(2));
	insist(NULL, NODE(2), "paxosctl health");
	service_stop(NODE(2));
	power_on(3);
	UNTIL(holds(3, "primary", "db2"));
	ON(2, REJOIN " --yes");
	service_start(NODE(2));
	check_fine();
	CHECK(holds(2, "primary", "db2") && tree_has(&hosts[2], STATE, "former.2*"));
}

/* The power fails at each change of a directory in turn. */
static void cut_short_until_done(unsigned int host, const char *command)
{
	struct disk *disk = NODE(host)->host->disk;
	unsigned int tries = 0;
	int status;

	service_stop(NODE(host));
	do {
		disk->cut_at_names = true;
		disk->cut_in = ++tries;
		status = run(NULL, NODE(host), "%s", command)->status;
		disk->cut_in = 0;
		CHECK(!status || status == 128 + SIGPWR);
	} while (status);
	CHECK(tries > 3);
}

SCENARIO(each_command_can_be_interrupted_anywhere)
{
	char command[200];

	lose_a_write(1);
	power_off(3);
	cut_short_until_done(1, RESTORE " --yes");
	start_first(1);
	CHECK(holds(1, "primary", "db1"));
	snprintf(command, sizeof(command), REJOIN " --yes %s", config_get(NODE(1), "Cluster"));
	cut_short_until_done(2, command);
	service_start(NODE(2));
	node_await_vote(NODE(2));
	ON(2, "paxosctl kv put primary db3");
	power_off(1);
	cut_short_until_done(2, RECOVER " --yes");
	start_first(2);
	UNTIL(holds(2, "primary", "db3"));
	CHECK(holds(2, "dlm/history/inert", "recovery"));
}

SCENARIO(an_agent_does_not_start_from_half_a_restore)
{
	lose_a_write(1);
	service_stop(NODE(1));
	tree_make_directory(&hosts[1], STATE "/restore.new");
	REFUSED(3, "unfinished restore", 1, "paxosd " CONFIG);
	REFUSED(1, "unfinished restore", 1, RECOVER " --yes");
}

SCENARIO(a_recovery_is_one_command_and_members_keep_their_ids)
{
	const uint64_t seen = lose_a_write(3);

	power_off(1);
	power_off(2);
	NODE(1)->enabled = false;
	NODE(2)->enabled = false;
	service_stop(NODE(3));
	ON(3, RECOVER " --yes");
	start_first(3);
	UNTIL(holds(3, "primary", "db2"));
	CHECK(holds(3, "dlm/history/inert", "recovery"));
	REFUSED(1, "compacted", 3, "paxosctl kv watch -r %" PRIu64 " primary", seen + 1);
	REFUSED(0, "already is a cluster of its own", 3, RECOVER " --yes");
	node_switch_on(NODE(1));
	node_switch_on(NODE(2));
	rejoin(1, 3, "");
	rejoin(2, 3, "");
	confirm(1);
	ON(1, "paxosctl kv put through 1");
	CHECK(holds(2, "through", "1") && state(1, "self") == 1);
	/* That was a disaster ago. */
	power_off(1);
	power_off(2);
	service_stop(NODE(3));
	ON(3, "paxosctl group del 1");
	REFUSED(0, "RECOVERED", 3, RECOVER " --yes");
}

static void put_back(unsigned int host, const char *cluster)
{
	char path[TREE_NAME_SIZE + sizeof(STATE)] = STATE "/";

	CHECK(tree_first(&hosts[host], STATE, "former.2*", path + sizeof(STATE)));
	service_stop(NODE(host));
	run(NULL, NODE(host), "paxosctl group del 1");
	tree_copy(&hosts[host], path, &hosts[host], "/var/tmp/old");
	tree_copy(&hosts[host], "/var/tmp/old", &hosts[host], STATE);
	config_set(NODE(host), "Cluster", cluster);
	service_start(NODE(host));
}

SCENARIO(the_state_that_was_set_aside_is_whole)
{
	static const char *const commands[] = { RESTORE, RECOVER };
	const char *old;

	lose_a_write(1);
	old = config_get(NODE(1), "Cluster");
	for (unsigned int i = 0; i < COUNT(commands); i++) {
		power_off(2);
		power_off(3);
		service_stop(NODE(1));
		ON(1, "%s --yes", commands[i]);
		start_first(1);
		insist(NULL, NODE(1), "paxosctl kv put primary db3");
		put_back(1, old);
		power_on(2);
		power_on(3);
		check_fine();
		CHECK(holds(1, "primary", "db2") && !logged(1, "starts over") && !logged(1, "repaired"));
	}
}

SCENARIO(a_full_store_is_inert_too)
{
	found(1, "");
	ON(1, "paxosctl kv put key value");
	ON(1, "paxosctl kv limit 1");
	REFUSED(1, "limit", 1, "paxosctl kv put another value");
	ON(1, "paxosctl snapshot save " BACKUP);
	service_stop(NODE(1));
	ON(1, RESTORE " --yes");
	start_first(1);
	UNTIL(holds(1, "dlm/history/inert", "restore"));
}

/* Hosts 4 and 5 are clones of hosts 2 and 3, on production's network. */
static void copy_leaves_production_alone(const char *command)
{
	static const char options[] = " --copy --hosts 2=10.77.0.4,3=10.77.0.5";
	const char *key;
	unsigned int host;

	lose_a_write(2);
	ON(2, "paxosctl kv put --reserved dlm/volume/data x");
	ON(2, "paxosctl snapshot save " BACKUP);
	key = config_get(NODE(1), "Key");
	for (host = 4; host <= 5; host++) {
		tree_copy(&hosts[host - 2], "/etc/paxos", &hosts[host], "/etc/paxos");
		tree_copy(&hosts[host - 2], STATE, &hosts[host], STATE);
		NODE(host)->id = host - 2;
		node_switch_on(NODE(host));
	}
	REFUSED(1, "member of a working cluster", 2, "%s --yes --copy", command);
	REFUSED(1, "list them with --hosts", 4, "%s --yes --copy", command);
	REFUSED(1, "--hosts must give", 4, "%s --yes --hosts 7=10.77.0.4", command);
	ON(4, "%s --yes%s", command, options);
	start_first(4);
	rejoin(5, 4, options);
	for (host = 4; host <= 5; host++) {
		CHECK(!file_has(host, key) && !file_has(host, "10.77.0.1:"));
		CHECK(holds(host, "primary", "db2") && holds(host, "dlm/history/inert", "copy"));
		CHECK(lacks(host, "dlm/volume/") && lacks(host, "dlm/history/former/"));
	}
	UNTIL(!look(NODE(5), "paxosctl status --check")->status);
	REFUSED(0, "already", 4, "%s --yes%s", command, options);
	UNTIL(shows(4, "note: this is a copy"));
	REFUSED(1, "original's disks", 4, "paxosctl confirm");
	ON(4, "paxosctl confirm --yes");
	CHECK(lacks(4, "dlm/history/mark"));
	ON(4, "paxosctl kv put primary test");
	task_sleep(10 * SECOND);
	check_fine();
	CHECK(holds(1, "primary", "db2") && holds(1, "dlm/volume/data", "x"));
	service_stop(NODE(4));
	ON(4, RESTORE " --yes --again --copy");
}

SCENARIO(a_copy_of_a_backup_is_no_successor)
{
	copy_leaves_production_alone(RESTORE);
}

SCENARIO(nor_is_a_copy_of_a_state_directory)
{
	copy_leaves_production_alone(RECOVER);
}
