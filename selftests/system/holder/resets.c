// SPDX-License-Identifier: GPL-2.0
/*
 * The judge of resets and of fencing. By "Events" in fencing.md, a host keeps its lease unless it
 * is out of touch with a quorum for a third of it. This looks at the faults, ten times a second,
 * to tell whether that has happened.
 */

#include <string.h>
#include <sys/param.h>
#include "machine/network.h"
#include "machine/tree.h"
#include "machine/watchdog.h"
#include "volume.h"

#define LOOK		(100 * MILLISECOND)
#define LOOKS_MAX	256
/* A third of the shortest lease, less the drift of a clock and what the looks miss. */
#define TOLERATED	(2500 * MILLISECOND)
/* The shortest time from a watchdog's last feed to its reset, less that between two feeds. */
#define HANG		(1200 * MILLISECOND)
/* For a member that was away to vote again. */
#define RETURN		SECOND
/* For paxos-dlm to act on what it finds, and for a host to learn that it was fenced. */
#define SETTLING	(5 * SECOND)

/**
 * struct account - what speaks for a reset of one host
 * @boot: in which it was last seen running
 * @opened_in: the boot in which it last had the volume
 * @missed: by look: it was out of touch
 * @armed: it may be: it has had the volume in this boot, and paxos-dlm has not had time to notice its end
 * @lapsed: it may have lost its lease in this boot, while it was armed
 * @due: the others may take it for dead and armed; a reboot does not end that
 * @unwell: when it was last unable to vote
 * @unsettled: when it was last out of touch, or lacked its agent or paxos-dlm
 * @mapped: when it last had the volume's device
 * @paused: since when it has been paused; 0: it runs
 * @hung: when a pause that was too long for a watchdog last lasted
 */
static struct account {
	unsigned int boot, opened_in;
	bool missed[LOOKS_MAX], armed, lapsed, due;
	uint64_t unwell, unsettled, mapped, paused, hung;
} accounts[HOSTS_MAX];

#define ACCOUNT(node) (&accounts[(node) - nodes])

const char *resets_forbidden;
static uint64_t looks;
/* When anything but a log disk was last at fault; when nothing was; and whether that came later. */
static uint64_t troubled, all_well_at;
static bool only_disks_stall;

static bool is_paused(const struct node *node)
{
	return node->host->paused_until > world_now;
}

static bool has_twin(const struct node *node)
{
	const struct node *other;

	for_each_node(other)
		if (other != node && other->host->kernel && other->host->address == node->host->address)
			return true;
	return false;
}

/* Does its kernel take part in the network, as far as this host is concerned? */
static bool is_present(const struct node *node)
{
	return node->host->kernel && !is_paused(node) && !node->host->allocation_one_in &&
	       !node->renumbered && !has_twin(node) &&
	       !(node->miskeyed && life_calm() < world_now - node->miskeyed);
}

static bool runs(const struct process *process)
{
	return process && process->ready && !process->dying && !process->ended && !process->stopped;
}

static bool is_well_but_for_stalls(const struct node *node)
{
	return is_present(node) && runs(node->agent) && !node->wounded && node->troubled < world_now;
}

static bool is_well(const struct node *node)
{
	return is_well_but_for_stalls(node) && node->held < world_now;
}

static bool is_lossy(const struct node *from, const struct node *to)
{
	return network.loss_one_in || network.loss[NUMBER(from)][NUMBER(to)];
}

/* @lost may be NULL. */
static bool network_works_without(const struct node *lost)
{
	const struct node *from, *to;

	for_each_member(from)
		for_each_member(to)
			if (from != to && from != lost && to != lost && from->host->kernel && to->host->kernel &&
			    (network.blocked[NUMBER(from)][NUMBER(to)] || is_lossy(from, to)))
				return false;
	return true;
}

static bool has_quorum_without(const struct node *lost)
{
	const struct node *from;
	int margin = 0;

	for_each_member(from) {
		if (from == lost || ACCOUNT(from)->unwell + RETURN > world_now)
			margin--;
		else
			margin += from->role == VOTER;
	}
	return margin > 0 && network_works_without(lost);
}

/* A leader renews leases without any disk, but an election or a change of a lease needs them. */
static void stalls_update(void)
{
	struct node *node;
	bool all_well = true;

	for_each_member(node) {
		if (!is_well_but_for_stalls(node) || node->role != VOTER || !runs(unit_main(node, DLM_UNIT)))
			troubled = world_now;
		all_well &= is_well(node);
	}
	if (!network_works_without(NULL))
		troubled = world_now;
	if (all_well)
		all_well_at = world_now;
	only_disks_stall = troubled + SETTLING < world_now && (only_disks_stall || all_well);
}

static bool is_in_touch(const struct node *node)
{
	const struct node *other;

	if (!is_present(node) || node->role == SPARE)
		return false;
	if (only_disks_stall)
		return true;
	for_each_member(other)
		if (has_quorum_without(other == node ? NULL : other))
			return true;
	return false;
}

static uint64_t time_missed(const struct account *account)
{
	uint64_t time = 0, i;

	for (i = 0; i < fencing.lease_max / LOOK && i <= looks; i++)
		time += account->missed[(looks - i) % LOOKS_MAX] ? LOOK : 0;
	return time;
}

static bool all_settled(void)
{
	const struct node *node;

	for_each_member(node)
		if (ACCOUNT(node)->unsettled + SETTLING > world_now)
			return false;
	return true;
}

static void account_follow_power(struct account *account, const struct host *host)
{
	if (!host->kernel || host->boots != account->boot) {
		account->due |= account->armed;
		account->armed = false;
		account->lapsed = false;
		account->unwell = world_now;
		account->unsettled = world_now;
	}
	account->boot = host->boots;
}

static void account_update(struct node *node)
{
	struct account *account = ACCOUNT(node);
	const bool in_touch = is_in_touch(node);
	bool lapses;

	account_follow_power(account, node->host);
	account->missed[looks % LOOKS_MAX] = !in_touch;
	lapses = time_missed(account) >= TOLERATED;
	if (!is_well(node))
		account->unwell = world_now;
	/* It "must first copy what it has missed". */
	account->unwell = MAX(account->unwell, node->behind_at);
	if (lapses || !in_touch || !is_well(node) || !runs(unit_main(node, DLM_UNIT)))
		account->unsettled = world_now;
	if (node->host->kernel && tree_find(node->host, "/sys/block/dm-0"))
		resets_note_opening(node->host);
	account->paused = is_paused(node) ? account->paused ?: world_now : 0;
	if (account->paused && world_now - account->paused >= HANG)
		account->hung = world_now;
	account->lapsed |= account->armed && lapses;
	account->due |= account->lapsed;
	if (account->unsettled + SETTLING > world_now)
		return;
	account->lapsed = false;
	account->armed &= account->mapped + SETTLING > world_now;
	account->due &= !all_settled();
}

static void resets_watch(void *context)
{
	struct node *node;

	for (;; looks++) {
		stalls_update();
		for_each_node(node)
			account_update(node);
		task_sleep(LOOK);
	}
}

/* One that a stall has caused is no excuse, but one that a stall has interrupted is. */
void resets_note_election(void)
{
	if (all_well_at + 2 * LOOK > world_now)
		troubled = world_now;
}

/* Its old lease lapses. While it was out of touch, it could not say that it was disarmed. */
void resets_note_new_group(const struct host *host)
{
	struct account *account = &accounts[host->number - 1];

	account->due |= account->armed && time_missed(account);
}

void resets_note_opening(const struct host *host)
{
	struct account *account = &accounts[host->number - 1];

	account_follow_power(account, host);
	account->armed = true;
	account->mapped = world_now;
	account->opened_in = host->boots;
}

bool resets_has_rebooted(const struct host *host)
{
	return accounts[host->number - 1].opened_in != host->boots;
}

/* A running clone hangs while it waits for its turn. */
static bool has_hung(const struct account *account, const struct host *host)
{
	return (account->hung && account->hung + SECOND > world_now) ||
	       clock_lost(host, SECOND) >= LOST_IN_REVERT;
}

static void host_resets(struct host *host, const char *why)
{
	const struct account *account = &accounts[host->number - 1];
	const bool by_watchdog = !strcmp(why, WATCHDOG_RESET);

	narrate("host%u is reset because of %s", host->number, why);
	if (resets_forbidden)
		fail("host%u is reset because of %s, %s", host->number, why, resets_forbidden);
	if (!account->lapsed && !(by_watchdog && has_hung(account, host)))
		fail("host%u is reset because of %s, though it is %s", host->number, why,
		     account->armed ? "in touch with a quorum" : "not armed");
	reached(by_watchdog ? "a watchdog resets a host" : "a kernel resets its host");
}

void resets_check_fenced(const struct host *host, const char *how)
{
	struct account *account = &accounts[host->number - 1];

	account_follow_power(account, host);
	if (resets_forbidden || !account->due)
		fail("host%u is fenced (%s), %s", host->number, how,
		     resets_forbidden ?: "though it has not failed while it was armed");
}

void resets_await_calm(void)
{
	struct patience patience = { 0 };

	while (!all_settled())
		if (!patience_left(&patience))
			fail("paxos-dlm or an agent does not keep running");
}

void resets_judge(void)
{
	const struct node *node;

	for_each_node(node)
		node->host->resets = host_resets;
	task_start(NULL, resets_watch, NULL);
}
