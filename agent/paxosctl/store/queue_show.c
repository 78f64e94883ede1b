// SPDX-License-Identifier: GPL-2.0
/* queue show: the items of a queue, all from one revision. It changes nothing. */
#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

const struct option_spec queue_show_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "dead", 0, NULL, "show only the dead letters" },
	{ "raw", 0, NULL, "print only the bytes of the item ID" },
	OPTION_END
};

enum state { CLAIMED, READY, DELAYED, DEAD, STATES };

static const char *const state_names[STATES] = { "claimed", "ready", "delayed", "dead" };
static const char *const state_parts[STATES] = {
	PAXOS_KEYS_CLAIM, PAXOS_KEYS_ORDER, PAXOS_KEYS_DELAY, PAXOS_KEYS_DEAD,
};

/* @rank: orders the rows of one state. @due: in ms since 1970, or 0 */
struct row {
	const struct paxos_pair *place;
	enum state state;
	uint64_t rank, due;
	struct paxos_bytes reason;
};

uint64_t place_number(const struct paxos_pair *place, enum place_number which)
{
	uint64_t number = 0;

	if (place->value.length >= (which + 1) * sizeof(number))
		memcpy(&number, (const char *)place->value.at + which * sizeof(number), sizeof(number));
	return le64toh(number);
}

int items_read(struct store *store, const char *part, const char *id, uint64_t *revision,
	       struct paxos_result **copy)
{
	char space[RECIPE_KEY];
	int result;

	snprintf(space, sizeof(space), PAXOS_KEYS_QUEUE "%s/%s/", store->arguments->operands[0], part);
	result = store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = id ? 0 : PAXOS_F_PREFIX,
		.space = paxos_string(space),
		.key = paxos_string(id ?: ""),
		.revision = *revision,
	});
	if (result)
		return result;
	*revision = store->result->revision;
	*copy = paxos_result_copy(store->result);
	return *copy ? EXIT_FINE : wrong(store->arguments, "no memory");
}

static int by_id(const void *a, const void *b)
{
	return strcmp(((const struct paxos_pair *)a)->key.at, ((const struct paxos_pair *)b)->key.at);
}

static int by_rank(const void *a, const void *b)
{
	const struct row *one = a, *other = b;

	if (one->state != other->state)
		return one->state < other->state ? -1 : 1;
	if (one->rank != other->rank)
		return one->rank < other->rank ? -1 : 1;
	return by_id(one->place, other->place);
}

static struct row row_of(const struct paxos_pair *place, enum state state,
			 const struct paxos_result *claims)
{
	const size_t numbers = PLACE_DUE * sizeof(uint64_t);
	struct row row = { place, state, place->create, 0, paxos_string("") };

	if (state == READY && claims->n_pairs &&
	    bsearch(place, claims->pairs, claims->n_pairs, sizeof(*place), by_id))
		row.state = CLAIMED;
	if (state == DELAYED)
		row.rank = row.due = place_number(place, PLACE_DUE);
	if (state == DEAD && place->value.length > numbers)
		row.reason = (struct paxos_bytes){ (const char *)place->value.at + numbers,
						   place->value.length - numbers };
	return row;
}

static void row_print(struct table *table, const struct row *row, const struct paxos_pair *item)
{
	const uint64_t now = time(NULL), pushed = place_number(row->place, PLACE_PUSHED);
	const uint64_t deliveries = place_number(row->place, PLACE_DELIVERIES), due = row->due / 1000;
	const struct maybe age = { pushed, now > pushed ? now - pushed : 0 };
	const struct maybe left = { due, due > now ? due - now : 0 };
	char *reason;

	if (print_json) {
		json_put_object(NULL);
		json_bytes("id", row->place->key.at, row->place->key.length);
		json_put_string("state", state_names[row->state]);
		json_number("deliveries", deliveries);
		json_maybe("age_s", age);
		json_maybe("due_in_s", left);
		json_bytes("reason", row->reason.at, row->reason.length);
		if (item)
			json_bytes("value", item->value.at, item->value.length);
		json_end();
		return;
	}
	if (!table->n_cells)
		table_titles(table, "ID|STATE|DELIVERIES|AGE|DUE IN|REASON");
	table_escaped(table, row->place->key.at);
	table_cell(table, "%s", state_names[row->state]);
	table_cell(table, "%" PRIu64, deliveries);
	cell_age(table, age);
	cell_age(table, left);
	reason = text_escaped(row->reason.at, row->reason.length);
	table_cell(table, "%s", *reason ? reason : row->state == DEAD ? "no worker gave one" : "-");
	free(reason);
}

/* @item: the only one that @parts have, or NULL */
static int show(const struct arguments *arguments, struct paxos_result *parts[STATES],
		const struct paxos_pair *item)
{
	struct table table = { .columns = 6, .right = 0x1c };
	struct row *rows;
	size_t n = 1;

	for (enum state state = READY; state < STATES; state++)
		n += parts[state] ? parts[state]->n_pairs : 0;
	rows = calloc(n, sizeof(*rows));
	if (!rows)
		return wrong(arguments, "no memory");
	n = 0;
	for (enum state state = READY; state < STATES; state++)
		for (size_t i = 0; parts[state] && i < parts[state]->n_pairs; i++) {
			const struct paxos_pair *place = &parts[state]->pairs[i];

			if (__paxos_keys_match("N", place->key.at, place->key.length))
				rows[n++] = row_of(place, state, parts[CLAIMED]);
		}
	qsort(rows, n, sizeof(*rows), by_rank);
	for (size_t i = 0; i < n; i++)
		row_print(&table, &rows[i], item);
	table_print(&table, "");
	if (item && !print_json) {
		print("\n");
		print_escaped(item->value.at, item->value.length);
		print("\n");
	}
	free(rows);
	return EXIT_FINE;
}

/* An ID may be escaped, as it is printed, or not. The escaped form comes first. */
int item_find(struct store *store, char id[PAXOS_NAME_MAX + 1], struct paxos_result **item)
{
	const struct arguments *arguments = store->arguments;
	char *forms[] = { strdupa(arguments->operands[1]), arguments->operands[1] };
	uint64_t revision = 0;
	char *printed;
	int result;

	text_unescape(forms[0]);
	printed = text_escaped(forms[0], strlen(forms[0]));
	if (strcmp(printed, forms[1]))
		forms[0] = forms[1];
	free(printed);
	for (size_t i = 0; i < 2; i++) {
		if (!*forms[i] || strchr(forms[i], '/') || strlen(forms[i]) > PAXOS_NAME_MAX)
			continue;
		result = items_read(store, PAXOS_KEYS_ITEM, strcpy(id, forms[i]), &revision, item);
		if (result || (*item)->n_pairs)
			return result;
		free(*item);
		*item = NULL;
	}
	return wrong(arguments, "the queue '%s' has no item '%s': see queue show",
		     arguments->operands[0], forms[0]);
}

int run_queue_show(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	const bool one = arguments->n_operands > 1, raw = argument(arguments, "raw");
	const bool dead = argument(arguments, "dead");
	struct paxos_result *parts[STATES] = { NULL }, *item = NULL;
	char id[PAXOS_NAME_MAX + 1];
	uint64_t revision;
	int result;

	if (one ? dead : raw)
		return wrong(arguments, one ? "give either --dead or an ID" : "--raw needs an ID");
	queue_needs(store, arguments->operands[0], false);
	result = check_name(arguments, arguments->operands[0]) ?: one ? item_find(store, id, &item) : 0;
	revision = item ? item->revision : 0;
	for (enum state state = dead ? DEAD : CLAIMED; !result && state < STATES; state++)
		result = items_read(store, state_parts[state], one ? id : NULL, &revision, &parts[state]);
	if (!result && item && raw && !print_json)
		print_raw(item->pairs->value.at, item->pairs->value.length);
	else if (!result)
		result = show(arguments, parts, item ? item->pairs : NULL);
	for (enum state state = 0; state < STATES; state++)
		free(parts[state]);
	free(item);
	return result;
}
