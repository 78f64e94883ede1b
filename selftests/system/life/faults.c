// SPDX-License-Identifier: GPL-2.0
/* Faults that pass. Any number of them may strike at once, since no vote is lost. */

#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include "checks.h"
#include "machine/network.h"
#include "machine/disk.h"

static bool has_power(const struct node *node)
{
	return node->host->kernel;
}

static struct node *victim(struct step *step)
{
	return (pick(step, 4) ? NULL : node_pick(step, JOINING, has_power)) ?:
	       node_pick(step, VOTER, has_power);
}

static uint64_t pick_duration(struct step *step)
{
	return pick(step, 3) ? SECOND / 2 + pick(step, 6 * SECOND) : pick_time(step, 32 * SECOND);
}

static double seconds(uint64_t time)
{
	return (double)time / SECOND;
}

static void hold(struct node *node, uint64_t duration)
{
	node->held = MAX(node->held, world_now + duration);
}

static bool fault_power(struct step *step)
{
	struct node *node = victim(step);

	if (!node)
		return false;
	narrate("host%u loses its power", NUMBER(node));
	host_cut_power(node->host);
	return true;
}

static bool fault_outage(struct step *step)
{
	struct node *node = node_pick(step, VOTER, node_is_idle);

	if (!node)
		return false;
	node->busy = true;
	node_switch_off(node);
	task_sleep(pick(step, 30 * SECOND));
	node_switch_on(node);
	node->busy = false;
	return true;
}

/* It may come during the start that follows the first cut, too. */
static bool fault_power_at_write(struct step *step)
{
	struct node *node = victim(step);
	const uint64_t end = world_now + 15 * SECOND;
	struct disk *disk;

	if (!node)
		return false;
	if (!pick(step, 3)) {
		narrate("host%u loses its power", NUMBER(node));
		host_cut_power(node->host);
	}
	disk = node->host->disk;
	disk->cut_at_names = pick(step, 3);
	disk->cut_in = 1 + pick(step, 16);
	narrate("host%u will lose its power at the %u. %s from now", NUMBER(node), disk->cut_in,
		disk->cut_at_names ? "change of a directory" : "write");
	while (disk->cut_in && world_now < end)
		task_sleep(100 * MILLISECOND);
	disk->cut_in = 0;
	return true;
}

static bool fault_blackout(struct step *step)
{
	struct node *node;

	narrate("all hosts lose their power");
	for_each_member(node)
		host_cut_power(node->host);
	return true;
}

static bool fault_kill(struct step *step)
{
	struct node *node = victim(step);

	if (!node || !node->agent)
		return false;
	narrate("host%u# pkill -9 paxosd", NUMBER(node));
	process_signal(node->agent, SIGKILL);
	return true;
}

static bool fault_stop(struct step *step)
{
	const uint64_t duration = pick_duration(step);
	struct node *node = victim(step);
	struct process *agent = node ? node->agent : NULL;

	if (!agent)
		return false;
	narrate("host%u# pkill -STOP paxosd; sleep %.3f; pkill -CONT paxosd", NUMBER(node),
		seconds(duration));
	hold(node, duration);
	process_signal(agent, SIGSTOP);
	task_sleep(duration);
	process_signal(agent, SIGCONT);
	return true;
}

static bool pause_host(struct step *step, bool frozen)
{
	const uint64_t duration = pick_duration(step);
	struct node *node = victim(step);

	if (!node || node->host->paused_until > world_now)
		return false;
	narrate("host%u is paused for %.3f s, and its clocks %s", NUMBER(node), seconds(duration),
		frozen ? "stand still" : "run on");
	hold(node, duration);
	if (frozen)
		clock_freeze(node->host, duration);
	else
		node->host->paused_until = world_now + duration;
	task_sleep(duration);
	return true;
}

static bool fault_pause(struct step *step)
{
	return pause_host(step, false);
}

static bool fault_frozen_pause(struct step *step)
{
	return pause_host(step, true);
}

/* It lasts until the next such fault, and is no excuse for anything. */
static bool fault_drift(struct step *step)
{
	const struct node *node;
	int ppm;

	for_each_node(node) {
		ppm = pick(step, 3) ? SLEW_MAX : pick(step, SLEW_MAX);
		ppm *= pick(step, 2) ? 1 : -1;
		clock_slew(node->host, ppm);
		if (node->role != SPARE)
			narrate("NTP slews the clock of host%u by %+.1f %% from now on", NUMBER(node), ppm / 1e4);
	}
	return true;
}

static bool fault_clock(struct step *step)
{
	const int64_t offset = (int64_t)pick_time(step, 1000000 * SECOND) * (pick(step, 2) ? 1 : -1);
	struct node *node = victim(step);

	if (!node)
		return false;
	narrate("the clock of host%u jumps to %+.3f s", NUMBER(node), (double)offset / SECOND);
	node->host->clock_offset = offset;
	task_sleep(pick_duration(step));
	node->host->clock_offset = 0;
	return true;
}

/* Faults may overlap, so the links count how many block them. */
void link_block(unsigned int from, unsigned int to, unsigned int traffic, int change)
{
	static uint8_t counts[HOSTS_MAX + 1][HOSTS_MAX + 1][3];
	unsigned int bit;

	network.blocked[from][to] = 0;
	for (bit = 0; bit < 3; bit++) {
		counts[from][to][bit] += traffic >> bit & 1 ? change : 0;
		network.blocked[from][to] |= !!counts[from][to][bit] << bit;
	}
}

/* @from and @to are sets of hosts. */
struct cut {
	unsigned int from, to;
	enum traffic traffic;
	bool one_way;
};

static void cut_apply(const struct cut *cut, int change)
{
	unsigned int from, to;

	for (from = 1; from <= HOSTS_MAX; from++)
		for (to = 1; to <= HOSTS_MAX; to++) {
			if (!(cut->from >> from & 1) || !(cut->to >> to & 1))
				continue;
			link_block(from, to, cut->traffic, change);
			link_block(to, from, cut->one_way ? 0 : cut->traffic, change);
		}
}

void host_isolate(const struct host *host, int change)
{
	cut_apply(&(struct cut){ 1 << host->number, ~(1U << host->number), TRAFFIC_ALL }, change);
}

static char *hosts_text(unsigned int set, char text[2 * HOSTS_MAX + 1])
{
	unsigned int i, n = 0;

	for (i = 1; i <= HOSTS_MAX; i++)
		if (set >> i & 1)
			n += sprintf(text + n, "%s%u", n ? "," : "", i);
	return text;
}

static struct cut cut_begin(struct step *step, unsigned int from, unsigned int to)
{
	static const struct {
		enum traffic traffic;
		const char *name;
	} kinds[] = {
		{ TRAFFIC_ALL, "everything" },
		{ TRAFFIC_KERNEL, "port 7400" },
		{ TRAFFIC_HEARTBEATS | TRAFFIC_TCP, "port 7401" },
		{ TRAFFIC_TCP, "TCP" },
	};
	const unsigned int kind = pick(step, COUNT(kinds));
	const struct cut cut = { from, to, kinds[kind].traffic, !pick(step, 3) };
	char texts[2][2 * HOSTS_MAX + 1];

	narrate("the network loses %s from host %s to host %s%s", kinds[kind].name,
		hosts_text(from, texts[0]), hosts_text(to, texts[1]), cut.one_way ? "" : ", and back");
	cut_apply(&cut, 1);
	return cut;
}

static void cut_end(const struct cut *cut)
{
	narrate("that loss ends");
	cut_apply(cut, -1);
}

static bool fault_partition(struct step *step)
{
	const unsigned int all = (2 << HOSTS_MAX) - 2;
	const struct node *node = victim(step);
	unsigned int side;
	struct cut cut;

	if (!node)
		return false;
	side = 1 << NUMBER(node) | (pick(step, 2) ? 0 : pick(step, all) & pick(step, all) & all);
	side ^= pick(step, 2) ? all : 0;
	if (!side || side == all)
		return false;
	cut = cut_begin(step, side, all & ~side);
	task_sleep(pick_duration(step));
	cut_end(&cut);
	return true;
}

/* "Every host can commit again within four seconds, provided that one voter reaches all." */
bool fault_link(struct step *step)
{
	const struct node *from = node_pick(step, VOTER, NULL);
	const struct process *process;
	struct node *node;
	struct cut cut;

	if (nodes_count(VOTER) < 3)
		return false;
	task_sleep(pick_time(step, 8 * SECOND));
	cut = cut_begin(step, 1 << NUMBER(from), 1 << NUMBER(cluster_other(step, from)));
	/* Whoever is cut off from the leader then falls behind the kernels' logs. */
	if (pick(step, 2))
		process_start(node_pick(step, VOTER, NULL)->host, (const char *[]){ "client", "burst", NULL });
	task_sleep(4 * SECOND);
	for_each_member(node) {
		node->skipped = false;
		process = look(node, "paxosctl kv put -t 3s link x");
		/* A snapshot does not tell the outcome of a write whose slot it covers. */
		if (node->skipped && strstr(last_line(process), ": unknown: "))
			process = look(node, "paxosctl kv put -t 1s link x");
		/* "plus the time to copy what it has missed": every host's ballast, at 1 MiB/s. */
		if (settings.ballast && process->status &&
		    (strstr(last_line(process), ": behind: ") ||
		     strstr(look(node, "paxosctl status")->out.text, "transfers from member")))
			process = look(node, "paxosctl kv put -t 12s link x");
		if (process->status)
			fail("host%u cannot commit, though a voter reaches all: %s", NUMBER(node),
			     last_line(process));
	}
	reached("every host commits despite a lost link");
	cut_end(&cut);
	return true;
}

static bool fault_loss(struct step *step)
{
	if (network.loss_one_in)
		return false;
	network.loss_one_in = 2 + pick(step, 20);
	narrate("the network loses one packet in %u", network.loss_one_in);
	task_sleep(pick_duration(step));
	network.loss_one_in = 0;
	return true;
}

static bool fault_bad_link(struct step *step)
{
	const struct node *from = victim(step), *to = victim(step);
	const uint64_t detour = pick_time(step, SECOND / 4);
	uint8_t *loss = from && to ? &network.loss[NUMBER(from)][NUMBER(to)] : NULL;

	if (!loss || *loss || from == to)
		return false;
	*loss = 1 + pick(step, 60);
	network.detour[NUMBER(from)][NUMBER(to)] = detour;
	narrate("%u %% of the datagrams from host%u to host%u are lost, and the rest take %.3f s longer",
		*loss, NUMBER(from), NUMBER(to), seconds(detour));
	task_sleep(pick_duration(step));
	*loss = 0;
	network.detour[NUMBER(from)][NUMBER(to)] = 0;
	return true;
}

static bool fault_slow_disk(struct step *step)
{
	const uint64_t more = pick_time(step, 2 * SECOND), duration = pick_duration(step);
	struct node *node = victim(step);

	if (!node)
		return false;
	narrate("the disk of host%u takes %.3f s longer, for %.3f s", NUMBER(node), seconds(more),
		seconds(duration));
	hold(node, duration);
	node->host->disk->latency += more;
	task_sleep(duration);
	node->host->disk->latency -= more;
	return true;
}

static bool fault_frozen_disk(struct step *step)
{
	const uint64_t duration = pick_duration(step);
	struct node *node = victim(step);

	if (!node || node->host->disk->frozen_until > world_now)
		return false;
	narrate("the disk of host%u is frozen for %.3f s", NUMBER(node), seconds(duration));
	hold(node, duration);
	node->host->disk->frozen_until = world_now + duration;
	task_sleep(duration);
	return true;
}

/* Its agent may exit with 1 for the next @duration. */
static struct node *victim_troubled(struct step *step, uint64_t duration)
{
	struct node *node = victim(step);

	if (!node || node->troubled > world_now)
		return NULL;
	node->troubled = world_now + duration;
	return node;
}

static bool fault_failing_disk(struct step *step)
{
	const uint64_t duration = pick_duration(step);
	struct node *node = victim_troubled(step, duration);

	if (!node)
		return false;
	node->host->disk->caches_writes = pick(step, 2);
	narrate("%s to the disk of host%u fail for %.3f s",
		node->host->disk->caches_writes ? "syncs" : "writes", NUMBER(node), seconds(duration));
	node->host->disk->broken_until = world_now + duration;
	task_sleep(duration);
	return true;
}

static bool fault_full_disk(struct step *step)
{
	const uint64_t duration = 2 * pick_duration(step);
	struct node *node = victim_troubled(step, duration);
	struct disk *disk;
	uint64_t capacity;

	if (!node)
		return false;
	disk = node->host->disk;
	capacity = disk->capacity;
	disk->capacity = disk->used + pick(step, 2) * pick(step, 1 << 20);
	narrate("other files leave %u KiB on the disk of host%u, for %.3f s",
		(unsigned int)(disk->capacity - disk->used) >> 10, NUMBER(node), seconds(duration));
	task_sleep(duration);
	disk->capacity = capacity;
	return true;
}

static bool fault_allocations(struct step *step)
{
	const uint64_t duration = pick_duration(step);
	struct node *node = victim_troubled(step, duration);

	if (!node)
		return false;
	node->host->allocation_one_in = 1 + pick(step, 30);
	narrate("on host%u, one allocation in %u fails, for %.3f s", NUMBER(node),
		node->host->allocation_one_in, seconds(duration));
	task_sleep(duration);
	node->host->allocation_one_in = 0;
	return true;
}

/* It lasts until the next boot, and is no excuse for anything. */
static bool fault_fragmentation(struct step *step)
{
	struct node *node = victim(step);

	if (!node)
		return false;
	narrate("the memory of host%u is fragmented from now on", NUMBER(node));
	node->host->fragmented = true;
	return true;
}

#define WITH_SNAPSHOTS .simulated = true, .freezes = true, .reverts = true

const struct action faults[] = {
	{ "fault: a power cut", FAULT, 3, fault_power },
	{ "fault: a power cut at a write", FAULT, 6, fault_power_at_write },
	{ "fault: a host is off for long", FAULT, 2, fault_outage },
	{ "fault: all hosts lose power", FAULT, 2, fault_blackout },
	{ "fault: the agent is killed", FAULT, 2, fault_kill },
	{ "fault: the agent is stopped", FAULT, 1, fault_stop },
	{ "fault: a pause", FAULT, 2, fault_pause, .simulated = true },
	{ "fault: a pause with frozen clocks", FAULT, 2, fault_frozen_pause, .simulated = true,
	  .freezes = true },
	{ "fault: the clocks drift", FAULT, 1, fault_drift, .simulated = true },
	{ "fault: a clock jumps", FAULT, 1, fault_clock, .simulated = true },
	{ "fault: a partition", FAULT, 6, fault_partition },
	{ "fault: one link is lost", QUIET, 3, fault_link },
	{ "fault: packet loss", FAULT, 2, fault_loss },
	{ "fault: a link is bad one way", FAULT, 2, fault_bad_link, .simulated = true },
	{ "fault: a slow disk", FAULT, 2, fault_slow_disk, .simulated = true },
	{ "fault: a bulk writer", FAULT, 1, fault_bulk_writer, .simulated = true },
	{ "fault: a frozen disk", FAULT, 2, fault_frozen_disk },
	{ "fault: all log disks stall", FAULT, 1, fault_stall, .simulated = true },
	{ "fault: all log disks stall, on a healthy network", QUIET, 1, check_stall, .simulated = true },
	{ "fault: a failing disk", FAULT, 2, fault_failing_disk, .simulated = true },
	{ "fault: a full disk", FAULT, 2, fault_full_disk },
	{ "fault: allocations fail", FAULT, 2, fault_allocations, .simulated = true },
	{ "fault: fragmented memory", FAULT, 1, fault_fragmentation, .simulated = true },
	{ "fault: damaged files", OPERATION, 2, fault_damage, .simulated = true },
	{ "fault: an older copy", QUIET, 1, mistake_older_copy },
	{ "fault: a clone with the same address", QUIET, 1, mistake_clone, .simulated = true },
	{ "fault: a revert with memory", QUIET, 1, fault_revert, WITH_SNAPSHOTS },
	{ "fault: a revert amid other faults", OPERATION, 1, fault_revert, WITH_SNAPSHOTS },
	{ "fault: a running clone", QUIET, 1, fault_running_clone, WITH_SNAPSHOTS },
	{ "fault: a running clone amid other faults", OPERATION, 1, fault_running_clone, WITH_SNAPSHOTS },
	{ "fault: a minority is lost", QUIET, 2, check_minority },
	{ 0 }
};
