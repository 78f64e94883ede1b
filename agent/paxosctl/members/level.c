// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include "leader.h"
#include "level.h"
#include "paxosctl/cli/view.h"

const struct option_spec level_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	OPTION_END
};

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

	json_object(NULL);
	json_number("group", view->id);
	json_maybe("level", view->level);
	json_maybe("all_know", known_to_all(view));
	json_array("members");
	for (i = 0; i < view->n_members; i++) {
		member = &view->members[i];
		json_object(NULL);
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
	const struct maybe all = known_to_all(view);
	unsigned int i;

	print("group %u: feature level %" PRIu64 "\n", view->id,
	      view->level.value);
	table_cell(&table, "MEMBER");
	table_cell(&table, "BUILD");
	table_cell(&table, "KNOWS");
	for (i = 0; i < view->n_members; i++) {
		table_cell(&table, "%u", view->members[i].id);
		table_cell(&table, "%s", view_build(&view->members[i]));
		table_maybe(&table, view->members[i].level);
	}
	table_print(&table, "  ");
	if (all.known && all.value > view->level.value)
		print("all members know level %" PRIu64
		      ": run paxosctl level %" PRIu64
		      " to enable it. No host can go back to an older build after that\n",
		      all.value, all.value);
}

static int look(const struct asking *asking)
{
	struct group_view view;

	if (view_get(asking->kernel, asking->group, &view))
		return view_complain(asking->arguments, asking->kernel,
				     asking->group);
	if (!view.level.known)
		return wrong(asking->arguments,
			     "the kernel module is older than 1.2, and does not support feature levels");
	if (print_json)
		show_json(&view);
	else
		show(&view);
	return EXIT_FINE;
}

static void report(const struct asking *asking, uint64_t level,
		   const struct change *change)
{
	char text[DURATION_SIZE];

	if (print_json) {
		json_object(NULL);
		json_number("group", asking->group);
		json_number("level", level);
		change_json(change);
		json_end();
	} else if (change->epoch.known) {
		print("feature level %" PRIu64 ": epoch %" PRIu64 ", slot %" PRIu64
		      ", %s\n", level, change->epoch.value, change->slot.value,
		      print_duration(text, change->elapsed.value));
	} else if (change->outcome == PAXOS_NL_OUTCOME_CHOSEN) {
		print("the group is already at level %" PRIu64 "\n",
		      level);
	}
}

/* Have the group agree on @level. A script may do that twice. */
static int agree(const struct asking *asking, uint64_t level)
{
	struct change change = { .outcome = PAXOS_NL_OUTCOME_CHOSEN };
	const struct relay_request request = {
		.command = RELAY_LEVEL,
		.level = level,
	};

	if (leader_ask(asking, request, &change)) {
		if (kernel_failure(asking->kernel)->error != EALREADY)
			return change_refused(asking);
		report(asking, level, &change);
		return EXIT_FINE;
	}
	if (change.epoch.known)
		change_settle(asking, change.epoch.value);
	if (change.epoch.known || print_json)
		report(asking, level, &change);
	return change.epoch.known ? EXIT_FINE :
				    change_missed(asking, &change);
}

int run_level(const struct arguments *arguments)
{
	struct asking asking = { 0 };
	int result = EXIT_ERROR;
	uint64_t level = 0;

	if (arguments->n_operands &&
	    !parse_number(arguments->operands[0], 0, UINT8_MAX, &level))
		return wrong(arguments,
			     "a feature level is a number from 0 to %u, not '%s'",
			     UINT8_MAX, arguments->operands[0]);
	if (!change_begin(&asking, arguments))
		result = arguments->n_operands ? agree(&asking, level) :
						 look(&asking);
	kernel_close(asking.kernel);
	return result;
}
