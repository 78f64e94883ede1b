// SPDX-License-Identifier: GPL-2.0
/* queue delete and queue purge. */
#include <inttypes.h>
#include <stdlib.h>
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

#define WINDOW	32	/* removals under way at once */

const struct option_spec queue_purge_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "dead", 0, NULL, "delete the dead letters instead" },
	OPTION_END
};

/* @result: the exit status so far */
struct purge {
	struct store *store;
	uint64_t deleted;
	unsigned int open;
	int result;
};

int run_queue_delete(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	struct paxos_request request = {
		.op = PAXOS_OP_REMOVE, .key = paxos_string(arguments->operands[0]),
	};
	const struct paxos_result *answer;
	struct paxos_result *item = NULL;
	char id[PAXOS_NAME_MAX + 1];
	int result;

	queue_needs(store, request.key.at, true);
	result = check_name(arguments, request.key.at) ?: item_find(store, id, &item);
	free(item);
	if (result)
		return result;
	request.id = paxos_string(id);
	answer = paxos_call(store->client, &request);
	if (answer->error == -ENOKEY) {
		request.flags = PAXOS_F_DEAD;
		answer = paxos_call(store->client, &request);
	}
	if (answer->error == -ENOKEY || answer->error == -EBUSY)
		return wrong(arguments, "cannot delete '%s': %s%s", id, answer->text,
			     answer->error == -EBUSY ? "; wait, or stop its worker" : "");
	if (!answer->error && print_json) {
		json_put_object(NULL);
		json_bytes("id", id, request.id.length);
		json_number("revision", answer->revision);
		json_end();
	}
	return store_complain(store, answer->error, answer->text);
}

/* What was claimed, or has gone, since the listing is left alone. So are users' own keys. */
static void purged(void *context, const struct paxos_result *result)
{
	struct purge *purge = context;
	const int error = result->error;

	purge->open--;
	purge->deleted += !error;
	if (!purge->result && error != -ENOKEY && error != -EBUSY && error != -EINVAL)
		purge->result = store_complain(purge->store, error, result->text);
}

static void purge_part(struct purge *purge, const char *part, uint32_t flags)
{
	struct paxos_client *client = purge->store->client;
	struct paxos_request request = {
		.op = PAXOS_OP_REMOVE,
		.flags = flags,
		.key = paxos_string(purge->store->arguments->operands[0]),
	};
	struct paxos_result *places = NULL;
	uint64_t revision = 0;
	size_t i = 0;

	purge->result = purge->result ?: items_read(purge->store, part, NULL, &revision, &places);
	while (purge->open || (!purge->result && i < places->n_pairs)) {
		if (purge->result || i == places->n_pairs || purge->open == WINDOW) {
			paxos_client_dispatch(client, -1);
			continue;
		}
		request.id = places->pairs[i++].key;
		if (paxos_submit(client, &request, purged, purge))
			purge->open++;
		else
			purge->result = wrong(purge->store->arguments, "no memory");
	}
	free(places);
}

int run_queue_purge(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	const bool dead = argument(arguments, "dead");
	struct purge purge = { .store = store };

	if (check_name(arguments, arguments->operands[0]))
		return EXIT_ERROR;
	queue_needs(store, arguments->operands[0], true);
	paxos_client_set_batch(store->client, true);
	/* An item whose delay ends meanwhile is in the second listing. */
	purge_part(&purge, dead ? PAXOS_KEYS_DEAD : PAXOS_KEYS_DELAY, dead ? PAXOS_F_DEAD : 0);
	if (!dead)
		purge_part(&purge, PAXOS_KEYS_ORDER, 0);
	if (print_json && (!purge.result || purge.deleted)) {
		json_put_object(NULL);
		json_number("deleted", purge.deleted);
		json_end();
	} else if (!purge.result || purge.deleted) {
		print("%s deleted: %" PRIu64 "\n", dead ? "dead letters" : "items", purge.deleted);
	}
	return purge.result;
}
