// SPDX-License-Identifier: GPL-2.0
/* The runbooks of volumes.md and fencing.md, and the faults of what they rely on. */

#include <string.h>
#include "life/checks.h"
#include "machine/lun.h"
#include "machine/network.h"
#include "volume.h"

static double seconds(uint64_t time)
{
	return (double)time / SECOND;
}

/* The holder, half of the time. NULL: that one has no power. */
static struct node *victim(struct step *step)
{
	struct node *node = node_pick(step, VOTER, NULL);

	if (pick(step, 2) && last_write.node && last_write.node->role == VOTER)
		node = last_write.node;
	return node->host->kernel ? node : NULL;
}

static struct node *victim_take(struct step *step)
{
	struct node *node = victim(step);

	if (!node || !node_is_idle(node) || !unit_is_enabled(node, VOLUME_UNIT))
		return NULL;
	node->busy = true;
	return node;
}

static bool fault_kill(struct step *step, const char *unit)
{
	struct node *node = victim(step);
	struct process *process = node ? unit_main(node, unit) : NULL;

	if (!process)
		return false;
	narrate("host%u# kill -9 the main process of %s", NUMBER(node), unit);
	process_signal(process, SIGKILL);
	return true;
}

static bool fault_kill_dlm(struct step *step)
{
	return fault_kill(step, DLM_UNIT);
}

static bool fault_kill_standby(struct step *step)
{
	return fault_kill(step, VOLUME_UNIT);
}

static bool fault_stop_dlm(struct step *step)
{
	const uint64_t duration = pick(step, 30 * SECOND);
	struct node *node = victim(step);
	struct process *dlm = node ? unit_main(node, DLM_UNIT) : NULL;

	if (!dlm)
		return false;
	narrate("host%u# pkill -STOP paxos-dlm; sleep %.3f; pkill -CONT paxos-dlm", NUMBER(node),
		seconds(duration));
	process_signal(dlm, SIGSTOP);
	task_sleep(duration);
	process_signal(dlm, SIGCONT);
	return true;
}

/* As for a snapshot with memory. */
static bool fault_long_pause(struct step *step)
{
	const uint64_t duration = 5 * SECOND + pick(step, 25 * SECOND);
	struct node *node = victim(step);

	if (!node || node->host->paused_until > world_now)
		return false;
	narrate("host%u is paused for %.3f s, and its clocks stand still", NUMBER(node), seconds(duration));
	if (node->held < world_now + duration)
		node->held = world_now + duration;
	clock_freeze(node->host, duration);
	task_sleep(duration);
	return true;
}

/* Change the links between @node, or all hosts, and the others. */
static void links_block(const struct node *node, int change)
{
	const struct node *from, *to;

	for_each_node(from)
		for_each_node(to)
			if (from != to && (!node || from == node || to == node))
				link_block(NUMBER(from), NUMBER(to), TRAFFIC_ALL, change);
}

void outage(const struct node *node, uint64_t duration)
{
	if (node)
		narrate("host%u loses its network for %.3f s", NUMBER(node), seconds(duration));
	else
		narrate("all hosts lose their network for %.3f s", seconds(duration));
	links_block(node, 1);
	task_sleep(duration);
	links_block(node, -1);
}

static bool fault_long_outage(struct step *step)
{
	outage(pick(step, 4) ? victim(step) : NULL, pick(step, 25 * SECOND));
	return true;
}

static bool fault_slow_lun(struct step *step)
{
	const uint64_t duration = pick(step, 40 * SECOND);
	const struct node *node = victim(step);

	if (!node)
		return false;
	narrate("the shared disk takes up to %.1f s for a command of host%u, for %.3f s", seconds(LUN_SLOW),
		NUMBER(node), seconds(duration));
	lun.slow[NUMBER(node)]++;
	if (pick(step, 2))
		outage(node, duration);
	else
		task_sleep(duration);
	lun.slow[NUMBER(node)]--;
	return true;
}

static bool fault_switch(struct step *step)
{
	unsigned int *count = pick(step, 3) ? &power_switch.fails : &power_switch.hangs;
	const uint64_t duration = pick(step, 40 * SECOND) + (count == &power_switch.hangs ? 75 * SECOND : 0);

	if (!fencing.command)
		return false;
	narrate("the power switch %s for %.3f s", count == &power_switch.fails ? "fails" : "hangs",
		seconds(duration));
	++*count;
	if (pick(step, 4))
		outage(last_write.node, duration);
	else
		task_sleep(duration);
	--*count;
	return true;
}

/* Only a failing switch without a Disk may need a person, and then the status must say so. */
static bool fault_holder_dies(struct step *step)
{
	struct node *holder = volume_await_writer(NULL), *other = cluster_other(step, holder);
	const bool broken = fencing.command && pick(step, 2);
	struct patience patience = { 0 };

	power_switch.fails += broken;
	node_switch_off(holder);
	if (broken && !fencing.disk) {
		while (!strstr(look(other, "paxosctl status --check")->out.text, "run paxosctl fence --off"))
			if (!patience_left(&patience))
				fail("the power switch fails, and host%u does not ask for help", NUMBER(other));
		if (last_write.node != holder)
			fail("host%u has the volume, though nothing has fenced its holder", NUMBER(last_write.node));
		if (run(NULL, other, "paxosctl fence --off %u", holder->id)->status)
			fail("host%u refuses the command that it has asked for", NUMBER(other));
		reached("the administrator confirms that a host is off");
	}
	volume_await_writer(holder);
	power_switch.fails -= broken;
	node_switch_on(holder);
	return true;
}

/* Sometimes the writer is none of systemd's, as in a container, and the stop has to detach it. */
static bool runbook_move_volume(struct step *step)
{
	struct node *node = victim_take(step);

	if (!node)
		return false;
	if (pick(step, 3))
		volume_disable(node);
	else
		volume_disable_unit(node);
	if (pick(step, 2))
		task_sleep(pick_time(step, 8 * SECOND));
	else if (last_write.node == node)
		volume_await_writer(node);
	volume_enable(node);
	node->busy = false;
	return true;
}

static bool runbook_by_hand(struct step *step)
{
	struct node *node = victim_take(step);
	unsigned int turns = 1 + pick(step, 3);

	if (!node)
		return false;
	volume_disable(node);
	while (turns--) {
		unit_start(node, WRITER_UNIT);
		run(step, node, "paxosctl volume open " VOLUME " " LUN_DEVICE);
		task_sleep(pick_time(step, 4 * SECOND));
		unit_stop(node, WRITER_UNIT);
		insist(step, node, "paxosctl volume close " VOLUME);
	}
	volume_enable(node);
	node->busy = false;
	return true;
}

static void dlm_restart(struct step *step, struct node *node)
{
	narrate("host%u# systemctl restart paxos-dlm", NUMBER(node));
	unit_stop(node, DLM_UNIT);
	task_sleep(pick_time(step, 2 * SECOND));
	unit_start(node, DLM_UNIT);
}

static bool runbook_restart_dlm(struct step *step)
{
	struct node *node = victim_take(step);

	if (!node)
		return false;
	dlm_restart(step, node);
	node->busy = false;
	return true;
}

static bool runbook_change_lease(struct step *step)
{
	struct node *node;

	fencing.lease = fencing.lease ? 0 : 10 + pick(step, 8);
	for_each_member(node) {
		fencing_write(node);
		dlm_restart(step, node);
	}
	return true;
}

/* It may end while a host is dead or cut off. */
static bool runbook_maintenance(struct step *step)
{
	run(step, cluster_other(step, NULL), "paxosctl maintenance on");
	task_sleep(pick(step, 30 * SECOND));
	insist(step, cluster_other(step, NULL), "paxosctl maintenance off");
	return true;
}

static bool runbook_reboot_switch(struct step *step)
{
	struct node *node = cluster_other(step, NULL), *holder;
	struct patience patience = { 0 };
	uint64_t since;

	resets_await_calm();
	holder = volume_await_writer(NULL);
	insist(NULL, node, "paxosctl maintenance on");
	resets_forbidden = "in maintenance mode";
	outage(pick(step, 2) ? holder : NULL, pick(step, 40 * SECOND));
	since = last_write.when;
	if (last_write.node != holder || since + 2 * SECOND < world_now)
		fail("host%u has stopped writing in maintenance mode", NUMBER(holder));
	while (strstr(look(node, "paxosctl status")->out.text, " down"))
		if (!patience_left(&patience))
			fail("a host stays down after an outage");
	insist(NULL, node, "paxosctl maintenance off");
	resets_await_calm();
	resets_forbidden = NULL;
	return true;
}

static void shutdown_run(void *context)
{
	struct node *node = context;

	node_reboot(node);
	node->busy = false;
}

/* The holder's service is slow to stop. The hosts stay off until all are. */
static bool runbook_shut_down_all(struct step *step)
{
	struct node *node, *holder;
	struct process *writer;

	resets_await_calm();
	holder = volume_await_writer(NULL);
	writer = unit_main(holder, WRITER_UNIT);
	writer->blocked |= 1ULL << SIGTERM;
	resets_forbidden = "while all hosts shut down";
	for_each_member(node) {
		node->busy = true;
		node->off = true;
		task_start(NULL, shutdown_run, node);
	}
	task_sleep(pick(step, 30 * SECOND));
	process_signal(writer, SIGKILL);
	for_each_member(node)
		while (node->host->kernel)
			task_sleep(100 * MILLISECOND);
	resets_forbidden = NULL;
	for_each_member(node)
		node_switch_on(node);
	check_fine();
	return true;
}

const struct action volume_actions[] = {
	{ "fault: paxos-dlm is killed", FAULT, 2, fault_kill_dlm },
	{ "fault: paxos-dlm is stopped", FAULT, 1, fault_stop_dlm },
	{ "fault: a volume's standby is killed", FAULT, 1, fault_kill_standby },
	{ "fault: a pause outlasts a host's lease", FAULT, 3, fault_long_pause, .freezes = true },
	{ "fault: an outage outlasts a host's lease", FAULT, 3, fault_long_outage },
	{ "fault: the shared disk is slow", FAULT, 2, fault_slow_lun },
	{ "fault: the power switch fails", FAULT, 2, fault_switch },
	{ "fault: the volume's holder dies", QUIET, 2, fault_holder_dies },
	{ "runbook: move the volume", OPERATION, 3, runbook_move_volume },
	{ "runbook: open and close the volume", OPERATION, 2, runbook_by_hand },
	{ "runbook: restart paxos-dlm", OPERATION, 2, runbook_restart_dlm },
	{ "runbook: change paxos-dlm's lease", SOLE, 1, runbook_change_lease },
	{ "runbook: maintenance mode", SOLE, 2, runbook_maintenance },
	{ "runbook: maintenance of the network", QUIET, 1, runbook_reboot_switch },
	{ "runbook: shut all hosts down", QUIET, 1, runbook_shut_down_all },
	{ 0 }
};
