// SPDX-License-Identifier: GPL-2.0
#include <signal.h>
#include <string.h>
#include "checks.h"
#include "history.h"
#include "machine/tree.h"

/* Time for an agent to meet a fault of its disk, and to exit. */
#define AFTERMATH (15 * SECOND)

static bool id_is_wounded(unsigned int id)
{
	const struct node *node;

	for_each_member(node)
		if (node->id == id)
			return node->wounded;
	return true;
}

/* A log that begins after trimmed slots is useless without a snapshot. */
static void check_promotion(unsigned int id)
{
	const struct node *node;

	for_each_member(node)
		if (node->id == id && node->role == JOINING && node->begins_late &&
		    !tree_has(node->host, STATE, "[0-9]*.snapshot"))
			fail("host%u is promoted, but lacks the state", NUMBER(node));
}

void check_journal(const struct node *node, const char *line)
{
	static const char *const never[] = {
		"divergence at", "contradicts", "is not served",
	};
	static const char *const twins[] = { "takes part as member", "two hosts " };
	const char *disk = strstr(line, "the disk of member ");
	unsigned int i, id;

	for (i = 0; i < COUNT(never); i++)
		if (strstr(line, never[i]))
			fail("host%u reports what no fault explains: %s", NUMBER(node), line);
	for (i = 0; i < COUNT(twins); i++)
		if (strstr(line, twins[i]) && !cluster_cloned &&
		    !(node->wounded && node->host->revertible && strstr(line, "was reverted to a snapshot")))
			fail("host%u reports a clone, but there is none: %s", NUMBER(node), line);
	/* A join that was cut short leaves files, but no log. */
	if (strstr(line, " starts over. ") && !node->wounded &&
	    (tree_has(node->host, STATE "/evidence.new", "*.wal") || !strstr(line, "room: 0")))
		fail("the healthy host%u starts over", NUMBER(node));
	if (strstr(line, "is now a voter") && sscanf(line, "paxosd: member %u", &id) == 1)
		check_promotion(id);
	/* A reverted host takes members that have restarted for copies. */
	if (disk && sscanf(disk, "the disk of member %u", &id) == 1 && strstr(disk, "went back") &&
	    !id_is_wounded(id) && clock_lost(node->host, AFTERMATH) < LOST_IN_REVERT)
		fail("host%u accuses a healthy member: %s", NUMBER(node), line);
}

void check_exit(const struct node *node, int status)
{
	if (status == 128 + SIGKILL || status == 128 + SIGPWR || node->wounded ||
	    node->role == LEAVING)
		return;
	/* A stalled disk can put any time between its reading of the old file and that complaint. */
	if (status == 1 && node->renumbered && strstr(node->last_words, "not an address of this host"))
		return;
	if (status != 1 || !node->troubled || node->troubled + AFTERMATH < world_now)
		fail("the agent of the healthy host%u exits with %d: %s", NUMBER(node), status,
		     node->last_words);
}

/* The smallest disks make the log turn over quickly. They earn a warning, and a full store may, too. */
static bool is_expected(const char *warning)
{
	static const char small[] = "the log's disk is too small";
	const struct holder *holder;

	for_each_holder(holder)
		if (holder->used && holder->expects && holder->expects(warning))
			return true;
	return (settings.capacity < SMALL_DISK || settings.ballast || (settings.imported && settings.sizes[0])) &&
	       !strncmp(warning, small, strlen(small));
}

static bool has_only_expected_warnings(const struct process *said)
{
	static const char group[] = "group 1: ";
	char *warning, *end;

	if (said->status != 1 || strncmp(said->out.text, group, strlen(group)))
		return false;
	for (warning = strdupa(said->out.text + strlen(group)); (end = strstr(warning, "; ")); warning = end + 2) {
		*end = '\0';
		if (!is_expected(warning))
			return false;
	}
	return is_expected(warning);
}

/* Returns the first member that does not say so, and what it says in *@said. */
static struct node *first_not_fine(const struct process **said)
{
	const unsigned int n = nodes_count(VOTER);
	struct node *node;
	char all_up[32], voters[32];

	snprintf(voters, sizeof(voters), " of %u, sync", n);
	snprintf(all_up, sizeof(all_up), ", %u of %u up\n", n, n);
	for_each_member(node) {
		*said = look(node, "paxosctl status --check");
		if (has_only_expected_warnings(*said) ?
		    !strstr(look(node, "paxosctl status")->out.text, voters) :
		    (*said)->status || !strstr((*said)->out.text, all_up))
			return node;
		*said = look(node, "paxosctl status --can-stop self");
		if (!(*said)->status != (n >= 3))
			return node;
	}
	return NULL;
}

void check_fine(void)
{
	struct patience patience = { 0 };
	const struct holder *holder;
	const struct process *said;
	struct node *node;

	while ((node = first_not_fine(&said))) {
		if (!patience_left(&patience))
			fail("the cluster does not heal: host%u says: %s", NUMBER(node), last_line(said));
		for_each_holder(holder)
			if (holder->used && holder->advise)
				holder->advise(node, said->out.text);
	}
	narrate("every host says \"fine\"");
	for_each_holder(holder)
		if (holder->used && holder->check)
			holder->check();
}

static void check_works(struct node *node, const char *command)
{
	struct patience patience = { 0 };
	const struct process *process;

	while ((process = look(node, "%s", command))->status)
		if (!patience_left(&patience) || world_now - patience.since > 30 * SECOND)
			fail("host%u said \"fine\", but %s fails: %s", NUMBER(node), command,
			     last_line(process));
}

void check_data(void)
{
	struct node *node;

	for_each_member(node) {
		if (node->off)
			continue;
		check_works(node, "paxosctl kv put check x");
		check_works(node, "client ledger");
	}
}

void check_clients(void)
{
	const uint64_t since = world_now;
	struct patience patience = { 0 };
	const struct node *node;

	for_each_member(node)
		while (history_served[NUMBER(node)] < since || history_locked < since)
			if (!patience_left(&patience))
				fail("the lock, or the client on host%u, is no longer served", NUMBER(node));
}

static bool is_on(const struct node *node)
{
	return !node->off;
}

bool check_minority(struct step *step)
{
	unsigned int n = (nodes_count(VOTER) - 1) / 2;
	struct node *node;

	if (!n)
		return false;
	while (n--)
		node_switch_off(node_pick(step, VOTER, is_on));
	/* What the others have only in memory does not count. */
	if (pick(step, 2)) {
		narrate("all other hosts lose their power");
		for_each_member(node)
			host_cut_power(node->host);
	}
	check_data();
	for_each_member(node)
		node_switch_on(node);
	return true;
}
