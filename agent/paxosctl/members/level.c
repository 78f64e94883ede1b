// SPDX-License-Identifier: GPL-2.0
/* The builds of the members, and the feature level that all of them know. */
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

/* The highest level that all members know, if all their builds are known. */
static struct maybe known_to_all(const struct group_state *state)
{
	struct maybe all = { true, UINT8_MAX };
	unsigned int i;

	for (i = 0; i < state->n_members; i++) {
		all.known &= state->members[i].has[PAXOS_A_MEMBER_LEVEL];
		if (state->members[i].numbers[PAXOS_A_MEMBER_LEVEL] < all.value)
			all.value = state->members[i].numbers[PAXOS_A_MEMBER_LEVEL];
	}
	return all;
}

static void show_json(const struct group_state *state)
{
	const struct group_member *member;
	unsigned int i;

	json_put_group(state->id);
	json_maybe("level", REPORTED(state, PAXOS_A_LEVEL));
	json_maybe("all_know", known_to_all(state));
	json_put_array("members");
	for (i = 0; i < state->n_members; i++) {
		member = &state->members[i];
		json_put_object(NULL);
		json_number("member", member->id);
		view_json_build(member);
		json_end();
	}
	json_end();
	json_end();
}

static void show(const struct group_state *state)
{
	struct table table = { .columns = 3, .right = 0x5 };
	unsigned int i;

	print("group %u: feature level %u\n", state->id, state->level);
	table_titles(&table, "MEMBER|BUILD|KNOWS");
	for (i = 0; i < state->n_members; i++) {
		table_cell(&table, "%u", state->members[i].id);
		table_cell(&table, "%s", view_build(&state->members[i]));
		table_maybe(&table, REPORTED(&state->members[i], PAXOS_A_MEMBER_LEVEL));
	}
	table_print(&table, "  ");
}

int run_level(const struct arguments *arguments)
{
	uint32_t group = 0, timeout;
	struct group_state state;
	int result;

	if (arguments->n_operands)
		return wrong(arguments, "the level now rises by itself once all members know a higher one: give no number");
	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	result = view_read(arguments, &group, &state);
	if (!result && print_json)
		show_json(&state);
	else if (!result)
		show(&state);
	return result;
}
