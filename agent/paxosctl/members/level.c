// SPDX-License-Identifier: GPL-2.0
/* The builds of the members, and the feature level that all of them know. */
#include <inttypes.h>
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

/* The highest level that all members know, if all their builds are known. */
static struct maybe known_to_all(const struct group_view *view)
{
	struct maybe all = { true, UINT8_MAX };
	unsigned int i;

	for (i = 0; i < view->n_members; i++) {
		all.known &= view->members[i].level.known;
		if (view->members[i].level.value < all.value)
			all.value = view->members[i].level.value;
	}
	return all;
}

static void show_json(const struct group_view *view)
{
	const struct member_view *member;
	unsigned int i;

	json_put_object(NULL);
	json_number("group", view->id);
	json_maybe("level", view->level);
	json_maybe("all_know", known_to_all(view));
	json_put_array("members");
	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		json_put_object(NULL);
		json_number("member", member->id);
		view_json_build(member);
		json_end();
	}
	json_end();
	json_end();
}

static void show(const struct group_view *view)
{
	struct table table = { .columns = 3, .right = 0x5 };
	unsigned int i;

	print("group %u: feature level %" PRIu64 "\n", view->id,
	      view->level.value);
	table_titles(&table, "MEMBER|BUILD|KNOWS");
	for (i = 0; i < view->n_members; i++) {
		table_cell(&table, "%u", view->members[i].id);
		table_cell(&table, "%s", view_build(&view->members[i]));
		table_maybe(&table, view->members[i].level);
	}
	table_print(&table, "  ");
}

int run_level(const struct arguments *arguments)
{
	uint32_t group = 0, timeout;
	struct group_view view;
	int result;

	if (argument_timeout(arguments, &timeout))
		return EXIT_ERROR;
	result = view_read(arguments, &group, &view);
	if (!result && print_json)
		show_json(&view);
	else if (!result)
		show(&view);
	return result;
}
