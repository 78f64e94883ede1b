// SPDX-License-Identifier: GPL-2.0
/* A virtual machine's snapshot with memory: it is reverted to one, or runs as a clone from one. */

#include <string.h>
#include "checks.h"
#include "history.h"
#include "machine/snapshot.h"
#include "systemd.h"

/* Each snapshot keeps its images from being used again, and there are few to spare. */
static bool reverting;

static bool may_be_copied(const struct node *node)
{
	const struct holder *holder;

	for_each_holder(holder)
		if (holder->used && holder->forbids_copy && holder->forbids_copy(node))
			return false;
	return node->host->kernel && node->host->paused_until <= world_now;
}

struct snapshot *node_snapshot(struct node *node)
{
	struct snapshot *snapshot = snapshot_take(node->host);
	size_t size;
	void *units = units_state(node, &size);

	snapshot_add(snapshot, units, size);
	snapshot_add(snapshot, &node->active, sizeof(node->active));
	snapshot_add(snapshot, &node->refused, sizeof(node->refused));
	snapshot_add(snapshot, node->last_words, sizeof(node->last_words));
	snapshot_add(snapshot, &node->agent, sizeof(node->agent));
	snapshot_add(snapshot, node->clients, sizeof(node->clients));
	return snapshot;
}

static bool is_command(const struct node *node, const struct process *process)
{
	return !process->owner && process != node->clients[0] && process != node->clients[1];
}

/* The administrator's sessions have ended since, and so has any fault that had stopped a program. */
void node_resume(struct node *node, const struct snapshot *snapshot, bool clocks_ran)
{
	struct process *process;

	snapshot_restore(snapshot, clocks_ran);
	for (process = node->host->processes; process; process = process->next)
		process_signal(process, is_command(node, process) ? SIGKILL : SIGCONT);
	node->off = false;
	node->renewed = false;
	waiters_wake(&node->changed);
}

static void node_announce_fork(struct step *step, struct node *node)
{
	if (pick(step, 2))
		return;
	narrate("host%u gets a new VM generation id", NUMBER(node));
	host_fork(node->host);
}

/*
 * Members that know of the lost records may be unreachable ("Copied hosts" in limits.md). So amid other
 * faults, a copy runs only when all members have applied what its predecessor has voted for.
 */
static void node_retreat(struct step *step, struct node *node)
{
	struct node *other;

	if (step->action->company == QUIET)
		return;
	node_switch_off(node);
	for_each_member(other)
		if (other->role == VOTER && !other->wounded && other->enabled)
			insist(NULL, other, "paxosctl kv put later x");
}

/* "A copy that lacks only those records goes unnoticed" of which no datagram has told. */
static void node_move_on(struct node *node)
{
	insist(NULL, node, "paxosctl kv put later x");
	task_sleep(SECOND);
}

static bool is_fit(const struct node *node)
{
	return node_is_idle(node) && may_be_copied(node);
}

static struct node *victim_take(struct step *step)
{
	struct node *node = node_pick(step, VOTER, is_fit);

	if (!node || reverting || !cluster_can_spare())
		return NULL;
	reverting = true;
	node->busy = true;
	node->wounded = true;
	return node;
}

/*
 * Restarted members "could be copies". Other faults restart some after the snapshot, and one that
 * has restarted "in the second before" may have yet to answer the next question.
 */
static bool expects_strangers(const struct step *step, const struct node *node)
{
	const struct node *other;

	for_each_member(other)
		if (other != node && world_now - other->runs_since < SECOND)
			return true;
	return step->action->company != QUIET;
}

/* Unless it is @noticed in any case, it has until the faults have been over for a while. */
static void victim_release(struct step *step, struct node *node, bool noticed, bool strangers)
{
	const uint64_t since = world_now;
	struct patience patience = { 0 };

	reverting = false;
	while (!node->refused && !node->renewed &&
	       (noticed || world_now - since < 15 * SECOND || life_calm() < 15 * SECOND))
		if (!patience_left(&patience) && noticed)
			fail("host%u has lost its votes with its memory, and nobody stops it", NUMBER(node));
	if (node->refused) {
		narrate("host%u says: %s", NUMBER(node), node->last_words);
		if (cluster_heals_itself() &&
		    !(strangers && strstr(node->last_words, "a copy that has run ahead")))
			fail("host%u does not return by itself: %s", NUMBER(node), node->last_words);
		node_rejoin(step, node);
	}
	if (node->renewed)
		reached("a reverted host returns by itself");
	node_await_vote(node);
	node->busy = false;
	node->wounded = false;
}

/* A machine's network often comes back a moment after its programs. */
static void node_plug_in(struct step *step, struct node *node)
{
	const uint64_t delay = pick(step, 2) * pick(step, 3 * SECOND);

	if (!delay)
		return;
	narrate("the network of host%u is down for %.3f s", NUMBER(node), (double)delay / SECOND);
	host_isolate(node->host, 1);
	task_sleep(delay);
	host_isolate(node->host, -1);
}

bool fault_revert(struct step *step)
{
	const bool quiet = step->action->company == QUIET;
	struct node *node = victim_take(step);
	struct snapshot *snapshot;
	bool strangers;
	uint64_t taken;

	if (!node)
		return false;
	snapshot = node_snapshot(node);
	taken = world_now;
	strangers = expects_strangers(step, node);
	narrate("the hypervisor takes a snapshot of host%u, with its memory", NUMBER(node));
	if (quiet)
		node_move_on(node);
	task_sleep(pick_time(step, 32 * SECOND));
	node_retreat(step, node);
	narrate("host%u is reverted to its snapshot", NUMBER(node));
	node_resume(node, snapshot, false);
	history_revert(node->host, taken);
	snapshot_free(snapshot);
	node_announce_fork(step, node);
	node_plug_in(step, node);
	victim_release(step, node, quiet, strangers);
	return true;
}

/* The two copies take turns, and the clocks of both run on. The one that has the last turn stays. */
bool fault_running_clone(struct step *step)
{
	struct node *node = victim_take(step);
	struct snapshot *waiting, *leaving;
	unsigned int turn, turns;
	bool strangers;
	uint64_t taken;

	if (!node)
		return false;
	waiting = node_snapshot(node);
	taken = world_now;
	strangers = expects_strangers(step, node);
	narrate("host%u is cloned while it runs, with its memory and address", NUMBER(node));
	cluster_cloned = true;
	/* Two up-to-date copies of a leader can choose different values: see "Copied hosts" in limits.md. */
	if (step->action->company == QUIET && node_leads(node))
		node_move_on(node);
	for (turn = 1, turns = 1 + pick(step, 6); turn <= turns; turn++) {
		task_sleep(pick_time(step, 16 * SECOND));
		if (!may_be_copied(node))
			break;
		leaving = node_snapshot(node);
		node_retreat(step, node);
		narrate("the %s of host%u has its turn", turn % 2 ? "clone" : "original", NUMBER(node));
		node_resume(node, waiting, true);
		snapshot_free(waiting);
		waiting = leaving;
		if (turn > 1)
			continue;
		history_revert(node->host, taken);
		node_announce_fork(step, node);
	}
	narrate("the other one is switched off");
	snapshot_free(waiting);
	victim_release(step, node, false, strangers);
	return true;
}
