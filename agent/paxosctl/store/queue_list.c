// SPDX-License-Identifier: GPL-2.0
/* queue len and queue list. */
#include <inttypes.h>
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

int run_queue_len(const struct arguments *arguments)
{
	const char *name = arguments->operands[0];
	struct store store;
	int result;

	if (check_name(arguments, name) || store_open(arguments, &store))
		return EXIT_ERROR;
	queue_needs(&store, name, false);
	result = store_call(&store, &(struct paxos_request){
		.op = PAXOS_OP_LENGTH, .key = paxos_string(name),
	});
	if (!result && print_json) {
		json_put_object(NULL);
		json_number("items", store.result->count);
		json_number("claimed", store.result->claimed);
		json_end();
	} else if (!result) {
		print("%" PRIu64 " items, %" PRIu64 " of them being worked on\n",
		      store.result->count, store.result->claimed);
	}
	store_close(&store);
	return result;
}

void cell_age(struct table *table, struct maybe age)
{
	if (age.known)
		table_cell(table, "%" PRIu64 ":%02u:%02u", age.value / 3600,
			   (unsigned int)(age.value / 60 % 60), (unsigned int)(age.value % 60));
	else
		table_cell(table, "-");
}

static int list_one(struct store *store, struct table *table, const char *name)
{
	const struct paxos_request length = { .op = PAXOS_OP_LENGTH, .key = paxos_string(name) };
	const struct paxos_result *queue;
	struct maybe age;
	uint64_t now;
	int result;

	queue_needs(store, name, false);
	result = check_name(store->arguments, name) ?: store_call(store, &length);
	if (result)
		return result;
	queue = store->result;
	now = time(NULL);
	age = (struct maybe){ queue->pushed, now > queue->pushed ? now - queue->pushed : 0 };
	if (print_json) {
		json_put_object(NULL);
		json_put_string("name", name);
		json_number("items", queue->count);
		json_number("claimed", queue->claimed);
		json_number("delayed", queue->delayed);
		json_number("dead", queue->dead);
		json_put_string("oldest", queue->n_pairs ? queue->pairs->key.at : "");
		json_maybe("age_s", age);
		json_end();
		return EXIT_FINE;
	}
	if (!table->n_cells)
		table_titles(table, "QUEUE|ITEMS|CLAIMED|DELAYED|DEAD|AGE|OLDEST");
	table_escaped(table, name);
	table_cell(table, "%" PRIu64, queue->count);
	table_cell(table, "%" PRIu64, queue->claimed);
	table_cell(table, "%" PRIu64, queue->delayed);
	table_cell(table, "%" PRIu64, queue->dead);
	cell_age(table, age);
	table_escaped(table, queue->n_pairs ? queue->pairs->key.at : "-");
	return EXIT_FINE;
}

static int list_all(struct store *store, struct table *table)
{
	char name[PAXOS_NAME_MAX + 1] = "";
	const struct paxos_result *next;
	int result;

	do {
		next = paxos_call(store->client, &(struct paxos_request){
			.op = PAXOS_OP_NEXT_QUEUE, .key = paxos_string(name),
		});
		if (next->error == -EPERM)
			return wrong(store->arguments, "you may not list all queues: name yours");
		if (!next->n_pairs)
			return store_complain(store, next->error, next->text);
		strcpy(name, next->pairs->key.at);
		result = list_one(store, table, name);
	} while (!result);
	return result;
}

int run_queue_list(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	struct table table = { .columns = 7, .right = 0x3e };
	int result;

	result = arguments->n_operands ? EXIT_FINE : list_all(store, &table);
	for (unsigned int i = 0; i < arguments->n_operands && !result; i++)
		result = list_one(store, &table, arguments->operands[i]);
	table_print(&table, "");
	return result;
}
