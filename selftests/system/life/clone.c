// SPDX-License-Identifier: GPL-2.0
/* A copy of a host boots beside its original, with its address. */

#include "admin.h"
#include "checks.h"
#include "machine/network.h"
#include "machine/tree.h"

bool cluster_cloned;

void node_clone(struct node *copy, const struct node *node, bool same_machine)
{
	narrate("host%u is a clone of host%u, with its address and %s firmware id", NUMBER(copy),
		NUMBER(node), same_machine ? "its" : "another");
	if (!copy->off)
		node_switch_off(copy);
	tree_copy(node->host, STATE, copy->host, STATE);
	tree_copy(node->host, CONFIG, copy->host, CONFIG);
	host_set_address(copy->host, node->host->address);
	copy->host->product = same_machine ? node->host->product : draw(UINT64_MAX);
	copy->enabled = true;
	copy->wounded = true;
	cluster_cloned = true;
}

void node_unclone(struct node *copy)
{
	node_retire(copy);
	node_renumber(copy);
	copy->host->product = draw(UINT64_MAX);
}

/* The copy is from a running host, and is heard of within seconds: see Second instances. */
bool mistake_clone(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL), *copy = node_pick(step, SPARE, node_is_idle);
	unsigned int turns = 1 + pick(step, 4);

	if (!copy || !cluster_can_spare() || !cluster_heals_itself())
		return false;
	copy->busy = true;
	node_clone(copy, node, pick(step, 2));
	node->wounded = true;
	check_data();
	task_sleep(SECOND);
	node_switch_on(copy);
	while (turns--) {
		narrate("host%u gets the traffic for that address", NUMBER(turns % 2 ? node : copy));
		network.precedence[NUMBER(turns % 2 ? node : copy)] = 1;
		task_sleep(pick_time(step, 15 * SECOND));
		network.precedence[NUMBER(turns % 2 ? node : copy)] = 0;
	}
	node_unclone(copy);
	task_sleep(5 * SECOND);
	node_await_vote(node);
	check_fine();
	node->wounded = false;
	return true;
}
