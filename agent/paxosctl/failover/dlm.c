// SPDX-License-Identifier: GPL-2.0
/* dlm: the lockspaces of the kernel's DLM, who is in them, and what they wait for. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "dlm.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

static const char *const states[LOCKSPACE_STATES] = {
	[LOCKSPACE_ELSEWHERE] = "elsewhere",
	[LOCKSPACE_RUNS] = "runs",
	[LOCKSPACE_JOINS] = "joins",
	[LOCKSPACE_LEAVES] = "leaves",
	[LOCKSPACE_CHANGES] = "changes",
};

static const char *state_of(const struct control_lockspace *ls)
{
	if (ls->recovers && ls->state == LOCKSPACE_RUNS)
		return "recovers";
	return ls->state < LOCKSPACE_STATES ? states[ls->state] : "unknown";
}

/* "1 2 5" */
static void cell_hosts(struct table *table, uint64_t hosts)
{
	char text[PAXOS_NL_MEMBERS_MAX * 3 + 1] = "-";
	size_t n = 0;
	unsigned int i;

	for (i = 0; i < PAXOS_NL_MEMBERS_MAX; i++)
		if (hosts >> i & 1)
			n += sprintf(text + n, "%s%u", n ? " " : "", i + 1);
	table_cell(table, "%s", text);
}

static void print_reason(const char *name, const char *why, uint64_t since)
{
	char time[DURATION_SIZE];

	if (!why[0])
		return;
	if (name)
		print_escaped(name, strlen(name));
	print("%swaits ", name ? " " : "");
	print_escaped(why, strlen(why));
	if (since)
		print(" (so far %s)", print_duration(time, since * 1000000));
	print("\n");
}

static void print_text(uint32_t group, const char *reason,
		       const struct control_dlm *dlm,
		       const struct control_lockspace *lockspaces)
{
	struct table table = { .columns = 5, .right = 0x10 };
	uint32_t i;

	print("group %" PRIu32 ": %s%s, this is host %u%s\n", group,
	      dlm->cluster[0] ? "cluster " : "fencing only, without the DLM",
	      dlm->cluster, dlm->self, dlm->armed ?
	      ", which restarts if it loses its lease" : "");
	if (reason[0])
		print("%s\n", reason);
	print_reason(NULL, dlm->why, 0);
	if (!dlm->n)
		return;
	table_titles(&table, "LOCKSPACE|STATE|MEMBERS|DEAD|GENERATION");
	for (i = 0; i < dlm->n; i++) {
		table_escaped(&table, lockspaces[i].name);
		table_cell(&table, "%s", state_of(&lockspaces[i]));
		cell_hosts(&table, lockspaces[i].members);
		cell_hosts(&table, lockspaces[i].lost);
		table_cell(&table, "%" PRIu64, lockspaces[i].generation);
	}
	table_print(&table, "");
	for (i = 0; i < dlm->n; i++)
		print_reason(lockspaces[i].name, lockspaces[i].why,
			     lockspaces[i].since);
}

static void json_lockspace(const struct control_lockspace *ls)
{
	json_put_object(NULL);
	json_bytes("name", ls->name, strlen(ls->name));
	json_put_string("state", state_of(ls));
	json_ids("members", ls->members);
	json_ids("dead", ls->lost);
	json_number("generation", ls->generation);
	json_number("number", ls->number);
	json_ids("waits_for", ls->waits);
	json_maybe_string("waits", ls->why);
	json_maybe("waits_ms", (struct maybe){ ls->why[0], ls->since });
	json_number("changes", ls->changes);
	json_number("recoveries", ls->recoveries);
	json_end();
}

static void print_as_json(uint32_t group, const char *reason,
			  const struct control_dlm *dlm,
			  const struct control_lockspace *lockspaces)
{
	uint32_t i;

	json_put_group(group);
	json_put_string("cluster", dlm->cluster);
	json_number("host", dlm->self);
	json_bool("armed", dlm->armed);
	json_number("lease_ms", dlm->lease);
	json_maybe_string("reason", reason);
	json_maybe_string("waits", dlm->why);
	json_put_array("lockspaces");
	for (i = 0; i < dlm->n; i++)
		json_lockspace(&lockspaces[i]);
	json_end();
	json_end();
}

void dlm_print(uint32_t group, const char *reason,
	       const struct control_dlm *dlm,
	       const struct control_lockspace *lockspaces)
{
	if (print_json)
		print_as_json(group, reason, dlm, lockspaces);
	else
		print_text(group, reason, dlm, lockspaces);
}

int run_dlm(const struct arguments *arguments)
{
	static struct control_dlm dlm;
	struct control_lockspace *lockspaces;
	char error[256], reason[VIEW_REASON_SIZE];
	static struct group_state state;
	uint32_t group = 0;
	const int result = view_read(arguments, &group, &state);

	if (result)
		return result;
	if (control_ask_dlm(group, &dlm, &lockspaces, error, sizeof(error)))
		return wrong(arguments, "%s", error);
	dlm_print(group, view_reason(&state, reason), &dlm, lockspaces);
	free(lockspaces);
	return standing_no_quorum(&state) ? EXIT_NO_QUORUM : EXIT_FINE;
}
