// SPDX-License-Identifier: GPL-2.0
/* The runbooks that add, remove, replace and move members. */

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include "admin.h"
#include "checks.h"
#include "machine/tree.h"

static unsigned int nodes_wounded(void)
{
	const struct node *node;
	unsigned int n = 0;

	for_each_member(node)
		n += node->wounded;
	return n;
}

bool cluster_can_spare(void)
{
	return !nodes_count(LEAVING) && 2 * (nodes_wounded() + 1) < nodes_count(VOTER);
}

bool cluster_heals_itself(void)
{
	return !settings.manual;
}

static const struct node *excluded;

static bool is_other(const struct node *node)
{
	return node != excluded && !node->wounded && node->enabled && !node->off;
}

struct node *cluster_other(struct step *step, const struct node *node)
{
	struct node *other;

	for (;;) {
		excluded = node;
		other = node_pick(step, VOTER, is_other);
		if (other)
			return other;
		task_sleep(SECOND);
	}
}

/* Run a command on any other voter, until it succeeds on one. */
PRINTF(3)
static const struct process *insist_elsewhere(struct step *step, const struct node *node,
					      const char *format, ...)
{
	struct patience patience = { 0 };
	const struct process *process;
	char command[200];
	va_list args;

	va_start(args, format);
	vsnprintf(command, sizeof(command), format, args);
	va_end(args);
	while ((process = run(step, cluster_other(step, node), "%s", command))->status)
		if (!patience_left(&patience))
			fail("%s keeps failing on all hosts: %s", command, last_line(process));
	return process;
}

/* Is it a voter, by its own status, and able to commit? */
static bool node_votes(struct node *node)
{
	const char *text = look(node, "paxosctl -j status 1")->out.text;
	json_t *status = json_loads(text, JSON_DECODE_INT_AS_REAL, NULL), *member;
	json_t *group = json_array_get(json_object_get(status, "groups"), 0) ?: status;
	const struct process *health;
	const char *role;
	bool votes = false;
	size_t i;

	json_array_foreach(json_object_get(group, "members"), i, member) {
		role = json_string_value(json_object_get(member, "role"));
		if (json_number_value(json_object_get(member, "member")) == node->id)
			votes = role && !strcmp(role, "voter");
	}
	json_decref(status);
	if (!votes)
		return false;
	health = look(node, "paxosctl health -t 1s");
	/* That is critical while the members of a former cluster still run. */
	return !health->status || (strstr(health->out.text, " still runs: member ") &&
				   !look(node, "paxosctl kv put -t 1s check x")->status);
}

void node_await_vote(struct node *node)
{
	struct patience patience = { 0 };

	while (!node_votes(node))
		if (!patience_left(&patience))
			fail("host%u never gets to vote; its last words: %s", NUMBER(node), node->last_words);
	narrate("host%u votes", NUMBER(node));
}

static void node_enter(struct node *node, unsigned int id)
{
	node->id = id;
	cluster_last_id = id > cluster_last_id ? id : cluster_last_id;
}

void cluster_await_level(void)
{
	struct patience patience = { 0 };
	struct node *node;

	for_each_member(node)
		while (!settings.leaderless &&
		       !strstr(look(node, "paxosctl -j level")->out.text, "\"level\":7,"))
			if (!patience_left(&patience))
				fail("host%u never reaches the feature level", NUMBER(node));
}

void node_set_up(struct step *step, struct node *node)
{
	insist(step, node, "paxosd setup " CONFIG);
	service_start(node);
	if (!pick(step, 3) &&
	    strncmp(insist(step, node, "paxosd setup " CONFIG)->out.text, "unchanged", 9))
		fail("a second paxosd setup changes host%u", NUMBER(node));
}

static bool is_disabled(const struct node *node)
{
	return !node->enabled;
}

/* In any order, and perhaps with a power cut on each host. */
static void founders_set_up(struct step *step, const char *addresses)
{
	struct node *node;

	config_write(nodes, insist(step, nodes, "paxosd config%s", addresses)->out.text);
	config_adjust(nodes);
	if (settings.founders == 1)
		insist(step, nodes, "paxosd setup --alone " CONFIG);
	while ((node = node_pick(step, VOTER, is_disabled))) {
		config_derive(node, nodes);
		node_set_up(step, node);
		node->host->disk->cut_at_names = pick(step, 2);
		node->host->disk->cut_in = step->interrupted ? pick(step, 24) : 0;
		task_sleep(pick_time(step, 4 * SECOND));
	}
	cluster_await_level();
	for_each_member(node)
		node->host->disk->cut_in = 0;
}

void cluster_found(struct step *step)
{
	char addresses[200] = "";
	struct node *node;

	narrate("each state directory has a disk of %u MiB", (unsigned int)(settings.capacity >> 20));
	for (node = nodes; node < nodes + settings.founders; node++) {
		node->role = VOTER;
		node->off = false;
		waiters_wake(&node->changed);
		node_enter(node, NUMBER(node));
		sprintf(addresses + strlen(addresses), " %s", node_address(node));
	}
	founders_set_up(step, addresses);
	cluster_grow(step, settings.newcomers);
}

void node_set_up_new(struct step *step, struct node *node)
{
	node_enter(node, cluster_last_id + 1);
	config_derive(node, cluster_other(step, node));
	node_set_up(step, node);
}

static void node_join(struct step *step, struct node *node)
{
	node_set_up_new(step, node);
	node_await_vote(node);
	node->role = VOTER;
}

struct joining {
	struct step step;
	struct node *node;
};

static void joining_run(void *context)
{
	struct joining *joining = context;

	node_join(&joining->step, joining->node);
	joining->node = NULL;
}

void cluster_grow(struct step *step, unsigned int count)
{
	struct joining joinings[MEMBERS_MAX];
	unsigned int i;

	for (i = 0; i < count; i++) {
		joinings[i] = (struct joining){ *step, node_pick(step, SPARE, node_is_idle) };
		joinings[i].step.random = pick(step, UINT64_MAX);
		joinings[i].node->role = JOINING;
		joinings[i].node->id = 0;
	}
	for (i = 0; i < count; i++)
		node_switch_on(joinings[i].node);
	for (i = 0; i < count; i++)
		task_start(NULL, joining_run, &joinings[i]);
	for (i = 0; i < count; i++)
		while (joinings[i].node)
			task_sleep(20 * MILLISECOND);
}

bool runbook_join(struct step *step)
{
	const int room = MEMBERS_MAX - (HOSTS_MAX - (int)nodes_count(SPARE));

	if (room < 1)
		return false;
	cluster_grow(step, 1 + pick(step, room) / (1 + pick(step, 2)));
	return true;
}

/* A voter that the others can do without, or NULL. */
static struct node *node_dismiss(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);

	if (!node || nodes_wounded() || nodes_count(VOTER) <= MAX(settings.voters_min, 1))
		return NULL;
	node->role = LEAVING;
	node->busy = true;
	return node;
}

/* paxosctl leave cannot reach this systemd, so its deletion of the group ends the agent. */
void node_leave(struct step *step, struct node *node)
{
	struct patience patience = { 0 };
	const struct process *process;

	node->role = LEAVING;
	node_switch_on(node);
	holders_disable(node);
	while ((process = run(step, node, "paxosctl leave --yes -c " CONFIG))->status) {
		if (strstr(process->err.text, "Stop the agent"))
			service_stop(node);
		if (strstr(process->err.text, "correct its addresses"))
			config_derive(node, cluster_other(step, node));
		if (!patience_left(&patience))
			fail("host%u: paxosctl leave keeps failing: %s", NUMBER(node), last_line(process));
	}
	service_stop(node);
	if (tree_has(node->host, STATE, "*.wal") || !tree_has(node->host, STATE "/..", "1.removed-*"))
		fail("host%u has left, but has a log, or no record of its removal", NUMBER(node));
	reached("a host leaves");
}

bool runbook_leave(struct step *step)
{
	const bool dead = cluster_can_spare() && !pick(step, 3);
	struct node *node = node_dismiss(step);

	if (!node)
		return false;
	if (dead) {
		node->wounded = true;
		node_switch_off(node);
	}
	if (dead || !pick(step, 3))
		insist_elsewhere(step, node, "paxosctl member remove %u", node->id);
	if (dead && pick(step, 2))
		insist_elsewhere(step, node, "paxosctl health");
	else
		node_leave(step, node);
	node_retire(node);
	return true;
}

bool runbook_demote(struct step *step)
{
	struct node *node = node_dismiss(step);

	if (!node)
		return false;
	insist_elsewhere(step, node, "paxosctl member demote %u", node->id);
	task_sleep(pick_time(step, 8 * SECOND));
	insist_elsewhere(step, node, "paxosctl member promote %u", node->id);
	node_await_vote(node);
	node->role = VOTER;
	node->busy = false;
	return true;
}

static void node_add(struct step *step, const struct node *node)
{
	insist_elsewhere(step, node, "paxosctl member add %u %s:7400", node->id, node_address(node));
	insist_elsewhere(step, node, "paxosctl member promote %u", node->id);
}

/* "If this was interrupted, run it again: it continues, or says what is left to do." */
static void node_replace(struct step *step, struct node *node, unsigned int old_id)
{
	struct patience patience = { 0 };
	const struct process *process;

	for (;;) {
		process = run(step, cluster_other(step, node), "paxosctl member replace %u %u %s:7400",
			      old_id, node->id, node_address(node));
		if (!process->status)
			return;
		if (strstr(process->err.text, "run paxosctl member "))
			break;
		if (!patience_left(&patience))
			fail("paxosctl member replace keeps failing: %s", last_line(process));
	}
	node_add(step, node);
}

/* If that is refused because the host is armed, the administrator closes its volumes. */
static void node_delete_group(struct node *node)
{
	struct patience patience = { 0 };

	while (strstr(run(NULL, node, "paxosctl group del 1")->err.text, "is armed"))
		if (!patience_left(&patience))
			fail("host%u stays armed, so its group cannot be deleted", NUMBER(node));
}

/* Its kernel loses the group, with or without a reboot. */
static void node_forget_group(struct step *step, struct node *node)
{
	service_stop(node);
	if (pick(step, 2))
		node_reboot(node);
	else
		node_delete_group(node);
}

static void node_heal(struct node *node)
{
	node_await_vote(node);
	node->wounded = false;
	node->busy = false;
}

void node_rejoin(struct step *step, struct node *node)
{
	const unsigned int old_id = node->id;
	const bool unaided = cluster_heals_itself() && !pick(step, 3);
	const bool replaced = !unaided && !pick(step, 8);

	if (!unaided && !replaced && pick(step, 2))
		service_stop(node);
	else
		node_forget_group(step, node);
	node_wipe(node);
	if (unaided) {
		service_start(node);
	} else if (replaced) {
		node_set_up_new(step, node);
		node_replace(step, node, old_id);
	} else {
		config_derive(node, node);
		node_set_up(step, node);
	}
	node_heal(node);
}

/* A voter that will be unable to vote for a while, or NULL. */
static struct node *node_wound(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);

	if (!node || !cluster_can_spare())
		return NULL;
	node->busy = true;
	node->wounded = true;
	return node;
}

bool runbook_reinstall(struct step *step)
{
	struct node *node = node_wound(step);

	if (!node)
		return false;
	if (pick(step, 2)) {
		node->enabled = false;
		node_switch_off(node);
		node_wipe(node);
		task_sleep(pick_time(step, 8 * SECOND));
		node_switch_on(node);
	}
	node_rejoin(step, node);
	return true;
}

bool runbook_new_mainboard(struct step *step)
{
	struct node *node = node_wound(step);

	if (!node)
		return false;
	node_switch_off(node);
	narrate("host%u gets a new mainboard", NUMBER(node));
	node->host->product = pick(step, UINT64_MAX);
	node_switch_on(node);
	node_heal(node);
	return true;
}

bool runbook_move(struct step *step)
{
	const bool alone = nodes_count(VOTER) < 3;
	struct node *from = alone ? node_pick(step, VOTER, NULL) : node_wound(step);
	struct node *to = node_pick(step, SPARE, NULL);
	char address[32], record[80], *cluster;

	if (!from)
		return false;
	/* The new machine was never a member. */
	cluster = config_get(from, "Cluster");
	snprintf(record, sizeof(record), STATE ".removed-%s", cluster);
	tree_remove(to->host, record);
	free(cluster);
	node_switch_on(to);
	holders_disable(from);
	service_stop(from);
	node_delete_group(from);
	narrate("host%u gets " CONFIG " and " STATE " of host%u", NUMBER(to), NUMBER(from));
	/* The old machine's disk may have been enlarged. */
	to->host->disk->capacity = MAX(to->host->disk->capacity, 2 * from->host->disk->used);
	tree_copy(from->host, CONFIG, to->host, CONFIG);
	tree_copy(from->host, STATE, to->host, STATE);
	to->role = VOTER;
	to->id = from->id;
	to->wounded = from->wounded;
	node_retire(from);
	snprintf(address, sizeof(address), "%s:7400", node_address(to));
	config_derive(to, to);
	if (alone) {
		narrate("host%u# rm -f " STATE "/machine", NUMBER(to));
		tree_remove(to->host, STATE "/machine");
	}
	service_start(to);
	node_heal(to);
	insist(step, to, "paxosctl member move %u %s", to->id, address);
	return true;
}
