// SPDX-License-Identifier: GPL-2.0
/* Setting up the volume and its fencing, and an administrator who follows their messages. */

#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include "machine/lun.h"
#include "machine/tree.h"
#include "machine/watchdog.h"
#include "volume.h"

#define DLM_CONFIG	"/etc/paxos/dlm.conf"
#define EXIT_REFUSES	3
/* The volume is enabled again when no message has asked to close it for so long. */
#define CLOSED_FOR	(15 * SECOND)

struct fencing fencing;

/* What the administrator adds to dlm.conf if paxos-dlm asks for more. */
static struct fencing remedy;

/**
 * struct duty - what messages have asked for on one host
 * @refusal: why paxos-dlm has exited with 3
 * @close: when one last asked to close its volumes
 * @closed: that is done
 * @confirm: the id of a member of which this host's command said: confirm that it is off
 */
static struct duty {
	char last_words[400], dlm_words[400], refusal[400];
	uint64_t close;
	bool closed;
	unsigned int confirm;
} duties[HOSTS_MAX];

#define DUTY(node) (&duties[(node) - nodes])

static void unit_says(struct process *process, const char *line)
{
	const struct node *node = process->owner;
	struct duty *duty = DUTY(node);

	line = strstr(line, "paxos-dlm: ") ?: line;
	journal("%s", line);
	if (node->journal)
		(void)ON_HOST(NULL, fprintf(node->journal, "%s\n", line));
	paths_hear(line);
	snprintf(duty->last_words, sizeof(duty->last_words), "%s", line);
}

static void dlm_says(struct process *process, const char *line)
{
	struct duty *duty = DUTY((struct node *)process->owner);

	unit_says(process, line);
	strcpy(duty->dlm_words, duty->last_words);
}

static void dlm_exits(struct node *node, int status)
{
	struct duty *duty = DUTY(node);

	if (status == EXIT_REFUSES)
		strcpy(duty->refusal, duty->dlm_words);
}

/* "An exit status other than 0 needs an administrator", and no fault here is a reason for one. */
static void standby_exits(struct node *node, int status)
{
	if (status && status < 128)
		fail("the standby on host%u gives up: %s", NUMBER(node), DUTY(node)->last_words);
}

/* The unit's ExecStopPost. */
PROGRAM(volume_stop, "volume-stop")
{
	const struct unit *unit = this_process->cgroup;

	return __wrap_execv("paxosctl", (char *[]){
		"paxosctl", "volume", "close", VOLUME, unit->failed ? NULL : "--force", NULL,
	});
}

static const struct unit_file units[] = {
	{
		.name = DLM_UNIT, .start = "paxos-dlm " DLM_CONFIG, .after = AGENT_UNIT,
		.notify = true, .restart = SECOND, .stop_timeout = 10 * SECOND,
		.heard = dlm_says, .exited = dlm_exits,
	}, {
		.name = VOLUME_UNIT, .start = "paxosctl volume open --wait " VOLUME " " LUN_DEVICE,
		.stop_post = "volume-stop", .after = DLM_UNIT " " AGENT_UNIT, .remain = true,
		.kill_mode = KILL_MIXED, .restart = SECOND, .stop_timeout = 90 * SECOND,
		.heard = unit_says, .exited = standby_exits,
	}, {
		.name = WRITER_UNIT, .start = "writer", .after = VOLUME_UNIT " " AGENT_UNIT,
		.stop_timeout = 90 * SECOND,
	},
};

void fencing_write(struct node *node)
{
	char text[400], lease[32] = "";

	if (fencing.lease)
		snprintf(lease, sizeof(lease), "Lease = %us\n", fencing.lease);
	snprintf(text, sizeof(text), "%s%s%s%s%s", lease, fencing.disk ? "Disk = " LUN_DEVICE "\n" : "",
		 fencing.command ? "FenceCommand = " FENCE_COMMAND "\nFenceOption = action=reboot\n" : "",
		 fencing.never_paused ? "NeverPaused = yes\n" : "",
		 fencing.freezes ? "OnQuorumLoss = freeze\n" : "");
	tree_write(node->host, DLM_CONFIG, text);
	for (char *end = text; (end = strchr(end, '\n'));)
		*end = ';';
	narrate("host%u: dlm.conf has: %s", NUMBER(node), *text ? text : "nothing");
	fencing.lease_max = MAX(fencing.lease_max, fencing.lease * SECOND);
	settings.never_paused |= fencing.never_paused;
}

void volume_enable(struct node *node)
{
	unit_enable(node, VOLUME_UNIT);
	unit_enable(node, WRITER_UNIT);
}

void volume_disable_unit(struct node *node)
{
	const struct unit *unit;

	unit_disable(node, VOLUME_UNIT);
	unit = unit_find(node, VOLUME_UNIT);
	/* "A stop that fails" in volumes.md */
	if (unit && unit->stop_killed)
		insist(NULL, node, "paxosctl volume close --force " VOLUME);
}

void volume_disable(struct node *node)
{
	unit_disable(node, WRITER_UNIT);
	volume_disable_unit(node);
}

static void follow_refusal(struct node *node, const char *refusal)
{
	narrate("paxos-dlm on host%u refuses to run: %s", NUMBER(node), refusal);
	if (strstr(refusal, "remove this Disk line")) {
		remedy.disk = false;
		remedy.command = true;
	} else if (!strstr(refusal, "Add to dlm.conf") && !strstr(refusal, "set FenceCommand or Disk")) {
		fail("paxos-dlm on host%u refuses to run: %s", NUMBER(node), refusal);
	}
	reached("the administrator adds what paxos-dlm asks for");
	fencing.disk = remedy.disk;
	fencing.command = remedy.command;
	fencing.never_paused = remedy.never_paused;
	fencing_write(node);
	unit_start(node, DLM_UNIT);
}

static bool is_off_or_rebooted(unsigned int id)
{
	const struct node *node;

	for_each_member(node)
		if (node->id == id)
			return node->off || resets_has_rebooted(node->host);
	return true;
}

static void administer(void *context)
{
	struct node *node = context;
	struct duty *duty = DUTY(node);

	for (;; task_sleep(250 * MILLISECOND)) {
		if (!node->host->kernel)
			continue;
		if (*duty->refusal)
			follow_refusal(node, duty->refusal);
		*duty->refusal = '\0';
		if (duty->confirm && is_off_or_rebooted(duty->confirm))
			run(NULL, node->id == duty->confirm ? cluster_other(&(struct step){ 0 }, node) : node,
			    "paxosctl fence --off %u", duty->confirm);
		duty->confirm = 0;
		if (duty->close && unit_is_enabled(node, VOLUME_UNIT)) {
			reached("the administrator closes the volume when told to");
			duty->closed = true;
			volume_disable(node);
		}
		if (!duty->close || duty->close + CLOSED_FOR > world_now || node->role != VOTER ||
		    node->wounded || !node->enabled || !node->installed)
			continue;
		if (duty->closed)
			volume_enable(node);
		duty->close = 0;
		duty->closed = false;
	}
}

static void volume_hear(struct node *node, const char *line)
{
	const char *armed = strstr(line, " is armed"), *host = armed;
	struct node *member;
	unsigned int id;

	if (strstr(line, " leads, ballot ") || strstr(line, "no leader is known"))
		resets_note_election();
	if (strstr(line, "group 1 added to the kernel"))
		resets_note_new_group(node->host);
	if (!armed || !strstr(armed, "close its volumes"))
		return;
	while (host > line && strncmp(host, "host ", 5))
		host--;
	if (sscanf(host, "host %u", &id) != 1) {
		DUTY(node)->close = world_now;
		return;
	}
	for_each_member(member)
		if (member->id == id)
			DUTY(member)->close = world_now;
	if (strstr(armed, "fence --off"))
		DUTY(node)->confirm = id;
}

static void volume_install(struct node *node)
{
	static bool begun;
	struct node *any;
	unsigned int i;

	if (!begun) {
		for (i = 0; i < COUNT(units); i++)
			unit_define(&units[i]);
		for_each_node(any)
			task_start(NULL, administer, any);
		writes_judge();
		resets_judge();
		narrate("the hosts are %s machines, with the watchdog \"%s\"%s",
			hosts_are_virtual ? "virtual" : "real", watchdog_model.identity ?: "none",
			watchdog_model.nowayout ? ", nowayout" : "");
	}
	begun = true;
	*DUTY(node) = (struct duty){ 0 };
	tree_write(node->host, FENCE_COMMAND, "");
	tree_find(node->host, FENCE_COMMAND)->mode |= S_IXUSR;
	fencing_write(node);
	unit_enable(node, DLM_UNIT);
	volume_enable(node);
}

/* The ExecStop of paxosd@.service. */
static void volume_shut_down(struct node *node)
{
	if (node->agent && node->agent->ready)
		process_wait(command_launch(node->host, "paxosctl before-shutdown -c " CONFIG " --timeout 120"),
			     135 * SECOND);
}

struct node *volume_await_writer(const struct node *former)
{
	const uint64_t since = world_now;
	struct patience patience = { 0 };

	while (last_write.when <= since || last_write.node == former)
		if (!patience_left(&patience))
			fail("no host gets the volume: %s",
			     last_line(look(cluster_other(&(struct step){ 0 }, former), "paxosctl volume list")));
	return last_write.node;
}

/* "Never resume a snapshot with memory of an armed host." It is not while another one writes. */
static bool volume_forbids_copy(const struct node *node)
{
	return !last_write.node || last_write.node == node || last_write.when + SECOND / 4 < world_now ||
	       !last_write.node->host->kernel || !tree_find(last_write.node->host, "/sys/block/dm-0");
}

static void volume_check(void)
{
	volume_await_writer(NULL);
}

static void draw_watchdog(struct step *step)
{
	static const struct watchdog_model models[] = {
		{ "Software Watchdog", 1 },
		{ "Software Watchdog", 1 },
		{ "i6300ESB timer", 1, .independent = true },
		{ "i6300ESB timer", 1, .independent = true },
		{ "iTCO_wdt", 2, .independent = true },
		{ NULL },
	};

	watchdog_model = models[pick(step, COUNT(models))];
	watchdog_model.independent &= !hosts_are_virtual;
	watchdog_model.nowayout = !pick(step, 3);
}

/* Half of the lives begin with an empty dlm.conf. */
static bool volume_draw(struct step *step)
{
	const unsigned int kind = pick(step, 4);

	if (pick(step, 2))
		return false;
	hosts_are_virtual = pick(step, 3);
	draw_watchdog(step);
	remedy = (struct fencing){ .disk = kind & 1, .command = kind & 2 };
	remedy.never_paused = !kind && hosts_are_virtual && watchdog_model.identity;
	remedy.command |= !kind && !watchdog_model.identity;
	if (pick(step, 2)) {
		fencing = remedy;
		fencing.freezes = (fencing.disk || fencing.command) && pick(step, 2);
	}
	volume_use();
	lun.reserves = pick(step, 6);
	lun.latency = (1 + pick(step, 20)) * MILLISECOND;
	power_switch.delay = pick_time(step, 4 * SECOND);
	/* "Two hosts need a tie-breaker." */
	settings.voters_min = 3;
	if (settings.founders + settings.newcomers < settings.voters_min)
		*(settings.newcomers ? &settings.newcomers : &settings.founders) +=
			settings.voters_min - settings.founders - settings.newcomers;
	return true;
}

static const struct path paths[] = {
	{ "the volume passes to another host" },
	{ "a kernel resets its host" },
	{ "a watchdog resets a host" },
	{ "the power switch hits a host that runs" },
	{ "the disk refuses a former holder's write" },
	{ "the administrator adds what paxos-dlm asks for" },
	{ "the administrator closes the volume when told to" },
	{ "the administrator confirms that a host is off" },
	{ "a host is fenced by its watchdog", "is fenced: its watchdog" },
	{ "a host is fenced by the disk", "is fenced: the disks" },
	{ "a host is fenced by the power switch", "is fenced: it is off" },
	{ "a host returns before it is fenced", "is fenced: it has restarted" },
	{ "a FenceCommand fails", "FenceCommand ended with status" },
	{ "a FenceCommand is killed", "FenceCommand did not finish" },
	{ "paxos-dlm outlives its group", "was deleted: starting again" },
	{ "a volume is detached from its users", "is detached from its disk" },
	{ 0 }
};

HOLDER(.actions = volume_actions, .paths = paths, .draw = volume_draw, .install = volume_install,
       .hear = volume_hear, .shut_down = volume_shut_down, .forbids_copy = volume_forbids_copy,
       .check = volume_check)

void volume_use(void)
{
	this_holder.used = true;
	lun = (struct lun){ .exists = true, .reserves = true, .latency = MILLISECOND };
	power_switch.delay = SECOND;
	fencing.lease_max = (watchdog_model.passes > 1 ? 15 : 9) * SECOND;
	settings.never_paused |= !hosts_are_virtual;
}
