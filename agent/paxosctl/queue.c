// SPDX-License-Identifier: GPL-2.0
/* queue push, pop, ack and len. agent/lib/queue.c says how a queue works. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include "print.h"
#include "recipe.h"

#define VISIBLE_MS	30000

const struct option_spec queue_push_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "id", 0, "NAME", "ID of the item; a repeated push is ignored" },
	OPTION_VALUE_FILE,
	OPTION_END
};

const struct option_spec queue_pop_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "ttl", 0, "TIME", "time to acknowledge it (default: 30s)" },
	{ "wait", 'w', "TIME", "how long to wait for an item (default: 0s)" },
	{ "raw", 0, NULL, "print only its bytes; ID and token on stderr" },
	OPTION_END
};

const struct option_spec queue_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	OPTION_END
};

int run_queue_push(const struct arguments *arguments)
{
	struct paxos_request request = {
		.op = PAXOS_OP_PUSH,
		.key = paxos_string(arguments->operands[0]),
	};
	const char *id = argument(arguments, "id");
	struct store store;
	uint64_t number;
	char drawn[17];
	int result;

	if (check_name(arguments, request.key.at) ||
	    (id && check_name(arguments, id)))
		return EXIT_ERROR;
	if (getrandom(&number, sizeof(number), 0) != sizeof(number))
		return wrong(arguments, "cannot get random bytes: %s",
			     strerror(errno));
	snprintf(drawn, sizeof(drawn), "%016" PRIx64, number);
	id = id ?: drawn;
	request.id = paxos_string(id);
	if (value_given(arguments, 1, &request.value) ||
	    store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_call(&store, &request);
	if (store.result->error == PAXOS_UNKNOWN) {
		complain("push it again with --id %s: it will be in the queue only once",
			 id);
	} else if (!result && print_json) {
		json_object(NULL);
		json_string("id", id);
		json_bool("new", store.result->succeeded);
		json_number("revision", store.result->revision);
		json_end();
	} else if (!result) {
		print("%s%s\n", id,
		      store.result->succeeded ? "" : "  was already there");
	}
	store_close(&store);
	return result;
}

static void print_popped(const struct paxos_result *popped, bool raw)
{
	const struct paxos_bytes value = popped->pairs->value;
	const char *id = popped->pairs->key.at;

	if (print_json) {
		json_object(NULL);
		json_string("id", id);
		json_number("token", popped->revision);
		json_bytes("value", value.at, value.length);
		json_end();
	} else if (raw) {
		print_raw(value.at, value.length);
		fprintf(stderr, "%s %" PRIu64 "\n", id, popped->revision);
	} else {
		print("%s  %" PRIu64 "  ", id, popped->revision);
		print_escaped(value.at, value.length);
		print("\n");
	}
}

int run_queue_pop(const struct arguments *arguments)
{
	const char *wait = argument(arguments, "wait");
	const char *name = arguments->operands[0];
	uint32_t ttl = VISIBLE_MS, patience = 0;
	struct store store;
	int result;

	if (check_name(arguments, name) || argument_ttl(arguments, "ttl", &ttl))
		return EXIT_ERROR;
	if (wait && !parse_time(wait, &patience))
		return wrong(arguments,
			     "--wait '%s': this must be a time such as 10s",
			     wait);
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_call(&store, &(struct paxos_request){
		.op = PAXOS_OP_POP,
		.key = paxos_string(name),
		.ttl = ttl,
		.number = patience,
	});
	if (!result && !store.result->n_pairs)
		result = wrong(arguments, "no memory for the item: it will be delivered again");
	else if (!result)
		print_popped(store.result, argument(arguments, "raw"));
	store_close(&store);
	return result;
}

int run_queue_ack(const struct arguments *arguments)
{
	char **words = arguments->operands;
	struct paxos_request request = {
		.op = PAXOS_OP_ACK,
		.key = paxos_string(words[0]),
		.id = paxos_string(words[1]),
	};
	const struct paxos_result *acked;
	struct store store;
	int result;

	if (check_name(arguments, words[0]) || check_name(arguments, words[1]))
		return EXIT_ERROR;
	if (!parse_number(words[2], 1, UINT64_MAX, &request.revision))
		return wrong(arguments, "'%s' is not a token: queue pop prints it with the item",
			     words[2]);
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	acked = paxos_call(store.client, &request);
	if (acked->error == -EKEYEXPIRED)
		result = wrong(arguments, "'%s' is not yours any more: %s",
			       words[1], acked->text);
	else
		result = store_complain(&store, acked->error, acked->text);
	if (!result && print_json) {
		json_object(NULL);
		json_string("id", words[1]);
		json_number("revision", acked->revision);
		json_end();
	}
	store_close(&store);
	return result;
}

int run_queue_len(const struct arguments *arguments)
{
	const char *name = arguments->operands[0];
	struct store store;
	int result;

	if (check_name(arguments, name) || store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_call(&store, &(struct paxos_request){
		.op = PAXOS_OP_LENGTH, .key = paxos_string(name),
	});
	if (!result && print_json) {
		json_object(NULL);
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
