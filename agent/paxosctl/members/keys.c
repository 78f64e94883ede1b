// SPDX-License-Identifier: GPL-2.0
/* How far a group is that changes its key. */
#include <inttypes.h>
#include "member/control.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

/* "5f3a91c1", "-": there is none */
static void cell_key(struct table *table, uint32_t key)
{
	if (key)
		table_cell(table, "%08" PRIx32, key);
	else
		table_cell(table, "-");
}

/* Members that do not accept the key of another one do not hear it. */
static void print_deaf(const struct control_group_keys *answer)
{
	const struct control_group_key *a, *b;

	for (a = answer->members; a < answer->members + answer->n; a++)
		for (b = answer->members; b < answer->members + answer->n; b++)
			if (a->uses && b->uses && a->uses != b->uses &&
			    a->also != b->uses)
				print("  member %u does not accept the key of member %u\n",
				      a->id, b->id);
}

static void print_text(uint32_t group, const struct control_group_keys *answer)
{
	struct table table = { .columns = 3 };
	const struct control_group_key *member;
	unsigned int i;

	print("group %u\n", group);
	table_titles(&table, "MEMBER|USES|ACCEPTS, TOO");
	for (i = 0; i < answer->n; i++) {
		member = &answer->members[i];
		table_cell(&table, "%u", member->id);
		if (member->uses) {
			cell_key(&table, member->uses);
			cell_key(&table, member->also);
		} else {
			table_cell(&table, "?");
			table_cell(&table, "? (it was not heard)");
		}
	}
	table_print(&table, "  ");
	print_deaf(answer);
}

static void json_key(const char *name, uint32_t key)
{
	char text[9];

	snprintf(text, sizeof(text), "%08" PRIx32, key);
	json_maybe_string(name, key ? text : NULL);
}

static void print_as_json(uint32_t group,
			  const struct control_group_keys *answer)
{
	const struct control_group_key *member;
	unsigned int i;

	json_put_group(group);
	json_put_array("members");
	for (i = 0; i < answer->n; i++) {
		member = &answer->members[i];
		json_put_object(NULL);
		json_number("member", member->id);
		json_bool("heard", member->heard);
		json_key("uses", member->uses);
		json_key("accepts", member->also);
		json_end();
	}
	json_end();
	json_end();
}

int run_keys(const struct arguments *arguments)
{
	struct control_group_keys answer;
	uint32_t group = 0;

	if (view_ask_agent(arguments, &group, CONTROL_GROUP_KEYS, &answer, sizeof(answer)))
		return EXIT_ERROR;
	if (print_json)
		print_as_json(group, &answer);
	else
		print_text(group, &answer);
	return EXIT_FINE;
}
