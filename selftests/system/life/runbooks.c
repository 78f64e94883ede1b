// SPDX-License-Identifier: GPL-2.0
/* The list of runbooks, and those that leave the membership as it is. */

#include <sys/param.h>
#include "checks.h"

static struct node *node_take(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);

	if (node)
		node->busy = true;
	return node;
}

static bool runbook_reboot(struct step *step)
{
	struct node *node = node_take(step);

	if (!node)
		return false;
	node_reboot(node);
	node->busy = false;
	return true;
}

void cluster_reboot_in_turn(struct step *step)
{
	struct node *node;

	for_each_member(node) {
		node_reboot(node);
		node_await_vote(node);
	}
}

static bool runbook_rolling_reboot(struct step *step)
{
	cluster_reboot_in_turn(step);
	return true;
}

static bool runbook_restart(struct step *step)
{
	struct node *node = node_take(step);

	if (!node)
		return false;
	service_stop(node);
	task_sleep(pick_time(step, 4 * SECOND));
	service_start(node);
	node->busy = false;
	return true;
}

void node_reload(struct step *step, struct node *node)
{
	struct patience patience = { 0 };

	while (!service_reload(step, node))
		if (!patience_left(&patience))
			fail("host%u never reloads its file; its last words: %s", NUMBER(node),
			     node->last_words);
}

static bool runbook_priority(struct step *step)
{
	static const char *const priorities[] = { "0", "0", "100", "200" };
	struct node *node = node_take(step);

	if (!node)
		return false;
	config_set_own(node, "Priority", priorities[pick(step, COUNT(priorities))]);
	node_reload(step, node);
	node->busy = false;
	return true;
}

static bool runbook_update_files(struct step *step)
{
	struct node *node;

	check_data();
	for_each_member(node) {
		config_derive(node, node);
		node_reload(step, node);
	}
	return true;
}

static bool runbook_transfer(struct step *step)
{
	const struct node *to = node_pick(step, VOTER, NULL);
	struct node *on = node_pick(step, VOTER, NULL);

	return on->host->kernel && !run(step, on, "paxosctl transfer --to %u", to->id)->status;
}

static bool runbook_new_address(struct step *step)
{
	struct node *node = node_take(step);
	char address[32];

	if (!node)
		return false;
	node_renumber(node);
	node->renumbered = true;
	/* An agent that is just starting may have read the old file. */
	node->troubled = MAX(node->troubled, world_now);
	snprintf(address, sizeof(address), "%s:7400", node_address(node));
	narrate("host%u gets the address %s", NUMBER(node), node_address(node));
	config_derive(node, node);
	insist(step, node, "paxosctl member move %u %s", node->id, address);
	node_reload(step, node);
	node->renumbered = false;
	node->busy = false;
	return true;
}

bool runbook_new_network(struct step *step)
{
	struct node *node;

	check_data();
	for_each_member(node)
		service_stop(node);
	for_each_member(node) {
		node_reboot(node);
		node_renumber(node);
		narrate("host%u gets the address %s", NUMBER(node), node_address(node));
	}
	for_each_member(node) {
		config_derive(node, node);
		service_start(node);
	}
	check_fine();
	return true;
}

const struct action runbooks[] = {
	{ "runbook: hosts join", OPERATION, 4, runbook_join },
	{ "runbook: a host leaves", OPERATION, 3, runbook_leave },
	{ "runbook: demote and promote", OPERATION, 1, runbook_demote },
	{ "runbook: reinstall", OPERATION, 4, runbook_reinstall },
	{ "runbook: a new mainboard", OPERATION, 1, runbook_new_mainboard },
	{ "runbook: move to a new machine", SOLE, 2, runbook_move },
	{ "runbook: a new address", SOLE, 2, runbook_new_address },
	{ "runbook: a new network", QUIET, 1, runbook_new_network },
	{ "runbook: back up", OPERATION, 2, runbook_back_up },
	{ "runbook: restore", SOLE, 1, runbook_restore },
	{ "runbook: recover", SOLE, 1, runbook_recover },
	{ "runbook: a copy for testing", SOLE, 1, runbook_copy, .simulated = true },
	{ "runbook: change the key", SOLE, 1, runbook_change_key },
	{ "runbook: change the encryption", SOLE, 1, runbook_encryption },
	{ "mistake: a premature key", SOLE, 1, mistake_premature_key },
	{ "runbook: change a priority", OPERATION, 2, runbook_priority },
	{ "runbook: update the files", QUIET, 1, runbook_update_files },
	{ "runbook: transfer the lead", OPERATION, 2, runbook_transfer },
	{ "runbook: restart the agent", OPERATION, 2, runbook_restart },
	{ "runbook: reboot", OPERATION, 3, runbook_reboot },
	{ "runbook: reboot in turn", SOLE, 1, runbook_rolling_reboot },
	{ 0 }
};
