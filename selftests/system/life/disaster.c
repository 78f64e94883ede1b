// SPDX-License-Identifier: GPL-2.0
/* Backups, the three ways to begin a new cluster from an old one, and a mistake. */

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "checks.h"
#include "history.h"
#include "machine/tree.h"

#define BACKUP	"/var/backups/paxos.snapshot"
#define COPY	"/var/backups/state"

/* The newest backup that was not reported as stale. It is kept on hosts[0], which never runs. */
static struct {
	uint64_t begun;
	unsigned int era;
	bool exists;
} backup;

bool runbook_back_up(struct step *step)
{
	struct node *node = node_pick(step, pick(step, 4) ? VOTER : LEAVING, NULL);
	const char *command = pick(step, 2) ? "snapshot save -w 60s " BACKUP : "backup -c " CONFIG;
	const uint64_t begun = world_now;
	const struct process *saved;
	char file[128];

	node = node ?: node_pick(step, VOTER, NULL);
	saved = node->host->kernel ? run(step, node, "paxosctl %s", command) : NULL;
	if (!saved || saved->status)
		return false;
	sscanf(strstr(saved->out.text, " in "), " in %127s", file);
	/* It must be on the disk by now. */
	if (step->interrupted && node->host->kernel) {
		narrate("host%u loses its power", NUMBER(node));
		host_cut_power(node->host);
	}
	hosts[0].disk = hosts[0].disk ?: disk_new();
	if (!tree_copy(node->host, file, &hosts[0], BACKUP))
		fail("host%u has lost the backup that it wrote", NUMBER(node));
	backup.begun = begun;
	backup.era = history_era;
	backup.exists = true;
	return true;
}

/* "If the old cluster still works, stop its services first." Otherwise the commands must cope. */
static void old_agent_stop(struct step *step, struct node *node)
{
	if (pick(step, 2))
		holders_disable(node);
	service_stop(node);
}

/*
 * Only @first stays a voter. The others are lost, or are off, or keep running without clients.
 * Returns how many are lost.
 */
static unsigned int cluster_abandon(struct step *step, struct node *first, bool keeps)
{
	struct node *node;
	unsigned int lost = 0;

	for_each_member(node) {
		config_derive(node, node);
		config_adjust(node);
	}
	for_each_member(node) {
		if (node == first)
			continue;
		if (!keeps || !pick(step, 4)) {
			node_retire(node);
			lost++;
			continue;
		}
		node->role = JOINING;
		node->former = true;
		node->wounded = true;
		clients_stop(node);
	}
	/* The only voter here is still one of many in the old cluster, and may lack a quorum. */
	first->wounded = true;
	old_agent_stop(step, first);
	first->wounded = false;
	return lost;
}

/* The disks are small. */
static void former_delete(struct node *node)
{
	char path[TREE_NAME_SIZE + sizeof(STATE)] = STATE "/";

	while (tree_first(node->host, STATE, "former.*", path + sizeof(STATE)))
		tree_remove(node->host, path);
}

static const struct process *insist_on_room(struct step *step, struct node *node, const char *command,
					    const char *word)
{
	struct patience patience = { 0 };
	const struct process *process;

	while ((process = run(step, node, "%s %s", command, word))->status) {
		if (strstr(process->err.text, "No space left") && node->troubled < world_now &&
		    machine_is_simulated)
			node_enlarge_disk(node);
		if (!patience_left(&patience))
			fail("host%u: %s keeps failing: %s", NUMBER(node), command, last_line(process));
	}
	former_delete(node);
	return process;
}

static bool is_former(const struct node *node)
{
	return node->former;
}

static void former_rejoin(struct step *step, struct node *node, const char *cluster)
{
	old_agent_stop(step, node);
	insist_on_room(step, node, "paxosctl rejoin --yes -c " CONFIG, cluster);
	node->former = false;
	service_start(node);
	node_await_vote(node);
	node->role = VOTER;
	node->wounded = false;
	node->busy = false;
	reached("an old member rejoins a new history");
}

/* Until it rejoins, it is no member, and no fault strikes it. */
static void former_switch_off(struct node *node)
{
	node_switch_off(node);
	node->role = SPARE;
	node->busy = true;
	node->enabled = true;
}

static bool is_former_and_off(const struct node *node)
{
	return node->former && node->off;
}

static void former_await_stop(struct node *node)
{
	struct patience patience = { 0 };

	do {
		if (!look(node, "paxosctl kv put -t 1s revived x")->status)
			fail("host%u has revived the old cluster", NUMBER(node));
		if (!patience_left(&patience))
			fail("host%u never stops for its successor", NUMBER(node));
	} while (!strstr(look(node, "paxosctl status")->out.text, "this member has stopped"));
}

/* "Old members that hear neither the successor nor a member that has heard it cannot know." */
static void formers_return(struct step *step)
{
	struct node *node;

	faults_suspend();
	for_each_member(node)
		node_await_vote(node);
	while ((node = node_pick(step, SPARE, is_former_and_off))) {
		node_switch_on(node);
		task_sleep(pick_time(step, 4 * SECOND));
	}
	for_each_node(node)
		if (node->former)
			former_await_stop(node);
	faults_resume();
	reached("old members boot after the confirmation");
}

/* The old hosts boot, and are dealt with, in any order. Some stay off until after the confirmation. */
static void cluster_succeed(struct step *step, struct node *first, unsigned int lost)
{
	const bool leaves_some = !pick(step, 3) && machine_is_simulated;
	char *cluster = config_get(first, "Cluster");
	struct node *node;

	service_start(first);
	for_each_member(node)
		if (node->former && pick(step, 2))
			service_start(node);
	task_sleep(pick(step, settings.holders ? 20 * SECOND : SECOND));
	while ((node = node_pick(step, JOINING, is_former))) {
		/* Too early. A fault may hide the old hosts, which must then hold nothing. */
		if (!pick(step, 3) && !settings.holders)
			run(step, first, "paxosctl confirm --yes");
		task_sleep(pick_time(step, 4 * SECOND));
		if (leaves_some && pick(step, 4))
			former_switch_off(node);
		else
			former_rejoin(step, node, cluster);
	}
	insist(step, first, "paxosctl confirm --yes");
	cluster_await_level();
	if (node_pick(step, SPARE, is_former))
		formers_return(step);
	while ((node = node_pick(step, SPARE, is_former))) {
		node->role = JOINING;
		former_rejoin(step, node, cluster);
	}
	cluster_grow(step, lost);
	check_fine();
	free(cluster);
}

static bool backup_provide(struct step *step)
{
	return (backup.exists && backup.era == history_era) || runbook_back_up(step);
}

bool runbook_restore(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL);
	const bool keeps = pick(step, 4);
	unsigned int lost;

	if (!backup_provide(step))
		return false;
	task_sleep(pick_time(step, 4 * SECOND));
	lost = cluster_abandon(step, node, keeps);
	history_cut(backup.begun, 0);
	if (!keeps) {
		/* A new machine, with a new file. */
		node_reboot(node);
		tree_remove(node->host, CONFIG);
		node_wipe(node);
		config_write(node, insist(NULL, node, "paxosd config %s", node_address(node))->out.text);
		config_adjust(node);
		node->id = 1;
		cluster_last_id = 1;
	}
	tree_copy(&hosts[0], BACKUP, node->host, BACKUP);
	insist_on_room(step, node, "paxosctl snapshot restore --yes -c " CONFIG, BACKUP);
	cluster_succeed(step, node, lost);
	return true;
}

bool runbook_recover(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL), *other;
	char *old = config_get(node, "Cluster");
	uint64_t chosen;
	unsigned int lost;
	const char *at;
	bool damaged;

	if (nodes_count(VOTER) < 2)
		return false;
	damaged = pick(step, 2) && machine_is_simulated && salvage_prepare(node);
	task_sleep(pick_time(step, 4 * SECOND));
	lost = cluster_abandon(step, node, true);
	for_each_member(other)
		if (other->former) {
			other->enabled = false;
			host_cut_power(other->host);
		}
	if (damaged || pick(step, 2))
		node_reboot(node);
	if (damaged)
		salvage_provoke(step, node);
	if (strstr(insist_on_room(step, node, "paxosctl recover -c " CONFIG " --confirm", old)->out.text,
		   "the salvaged copy"))
		reached("a damaged log is salvaged");
	at = strstr(insist(NULL, node, "paxosctl -j recover -c " CONFIG " --confirm %s", old)->out.text,
		    "\"commit\":");
	if (!at || sscanf(at, "\"commit\":%" SCNu64, &chosen) != 1)
		fail("a repeated paxosctl recover does not say what was chosen");
	history_cut(0, chosen);
	cluster_succeed(step, node, lost);
	free(old);
	return true;
}

/* On production's network, and with its units enabled. It is made from a backup, or from a clone. */
bool runbook_copy(struct step *step)
{
	struct node *copy = node_pick(step, SPARE, node_is_idle), *from = node_pick(step, VOTER, NULL);
	const bool cloned = !pick(step, 3);
	char command[160];

	if (!copy || (!cloned && !backup_provide(step)))
		return false;
	copy->busy = true;
	copy->former = true;
	copy->id = from->id;
	node_switch_on(copy);
	config_derive(copy, from);
	if (cloned) {
		narrate("host%u gets " STATE " of host%u", NUMBER(copy), NUMBER(from));
		copy->host->disk->capacity = MAX(copy->host->disk->capacity, 2 * from->host->disk->used);
		tree_copy(from->host, STATE, copy->host, STATE);
	} else {
		tree_copy(&hosts[0], BACKUP, copy->host, BACKUP);
	}
	snprintf(command, sizeof(command), "paxosctl %s --yes --copy --hosts %u=%s -c " CONFIG,
		 cloned ? "recover" : "snapshot restore", copy->id, node_address(copy));
	insist_on_room(step, copy, command, cloned ? "--json" : BACKUP);
	service_start(copy);
	insist(NULL, copy, "paxosctl kv put copy x");
	task_sleep(pick(step, settings.holders ? 40 * SECOND : 4 * SECOND));
	node_retire(copy);
	copy->former = false;
	return true;
}

/*
 * The manual promises that the others stop such a member only if they can reach it and know of
 * what it has lost. So all are up, and have had time to hear of its last vote.
 */
static void node_stop_heard(struct node *node)
{
	node->wounded = true;
	check_data();
	task_sleep(SECOND);
	service_stop(node);
	task_sleep(2 * SECOND);
	node_reboot(node);
}

static void node_await_verdict(struct step *step, struct node *node)
{
	struct patience patience = { 0 };

	node->renewed = false;
	service_start(node);
	while (!node->refused && !node->renewed)
		if (!patience_left(&patience))
			fail("host%u has lost its votes, and nobody stops it", NUMBER(node));
	if (node->renewed) {
		node_await_vote(node);
		node->wounded = false;
		return;
	}
	if (cluster_heals_itself() && !strstr(node->last_words, "second history") &&
	    !strstr(node->last_words, "a later generation"))
		fail("host%u does not return by itself: %s", NUMBER(node), node->last_words);
	node_rejoin(step, node);
}

bool mistake_older_copy(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL);

	if (!cluster_can_spare())
		return false;
	narrate("host%u# cp -a " STATE " " COPY, NUMBER(node));
	tree_copy(node->host, STATE, node->host, COPY);
	task_sleep(pick_time(step, 8 * SECOND));
	node_stop_heard(node);
	narrate("host%u# rm -r " STATE "; mv " COPY " " STATE, NUMBER(node));
	tree_copy(node->host, COPY, node->host, STATE);
	tree_remove(node->host, COPY);
	node_await_verdict(step, node);
	return true;
}
