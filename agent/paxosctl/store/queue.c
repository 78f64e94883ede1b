// SPDX-License-Identifier: GPL-2.0
/* The commands that move the items of a queue. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "recipe.h"

#define DELAY_MAX_MS	(30 * 86400000U)

const struct option_spec queue_push_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "id", 0, "NAME", "ID of the item; a repeated push is ignored" },
	{ "delay", 0, "TIME", "do not deliver it for this long (default: 0s)" },
	OPTION_VALUE_FILE,
	OPTION_END
};

const struct option_spec queue_pop_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "ttl", 0, "TIME", "time to acknowledge it (default: 30s)" },
	{ "wait", 'w', "TIME", "how long to wait for an item (default: 0s)" },
	{ "raw", 0, NULL, "print only its bytes; ID and token on stderr" },
	{ "attempts", 0, "N", "deliveries before an item becomes a dead letter" },
	{ "dead", 0, NULL, "take a dead letter" },
	OPTION_END
};

const struct option_spec queue_release_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "delay", 0, "TIME", "do not deliver it for this long (default: 0s)" },
	{ "dead", 0, NULL, "make it a dead letter" },
	{ "reason", 0, "TEXT", "why it becomes one" },
	{ "uncounted", 0, NULL, "do not count this delivery as an attempt" },
	OPTION_END
};

const struct option_spec queue_retry_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "delayed", 0, NULL, "end all delays instead" },
	OPTION_END
};

void queue_needs(struct store *store, const char *name, bool write)
{
	char space[RECIPE_KEY];

	snprintf(space, sizeof(space), PAXOS_KEYS_QUEUE "%s/", name);
	if (!paxos_keys_grant(store->grant, space, strlen(space), write))
		*store->grant = '\0';
}

static int argument_delay(const struct arguments *arguments, uint64_t *delay)
{
	const char *text = argument(arguments, "delay");
	uint32_t ms = 0;

	if (text && parse_time(arguments, "--delay", text, 0, DELAY_MAX_MS, &ms))
		return EXIT_ERROR;
	*delay = ms;
	return EXIT_FINE;
}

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

	if (check_name(arguments, request.key.at) || argument_delay(arguments, &request.ttl) ||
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
		json_put_object(NULL);
		json_put_string("id", id);
		json_bool("new", store.result->succeeded);
		json_number("revision", store.result->revision);
		json_end();
	} else if (!result) {
		print_escaped(id, strlen(id));
		print("%s\n", store.result->succeeded ? "" : "  was already there");
	}
	store_close(&store);
	return result;
}

static void print_popped(const struct paxos_result *popped, bool raw)
{
	const struct paxos_bytes value = popped->pairs->value;
	const struct paxos_bytes key = popped->pairs->key;
	char *id = text_escaped(key.at, key.length);

	if (print_json) {
		json_put_object(NULL);
		json_bytes("id", key.at, key.length);
		json_number("token", popped->revision);
		json_bytes("value", value.at, value.length);
		json_maybe("deliveries", unless_zero(popped->deliveries));
		json_end();
	} else if (raw) {
		print_raw(value.at, value.length);
		fprintf(stderr, "%s %" PRIu64 "\n", id, popped->revision);
	} else {
		print("%s  %" PRIu64 "  ", id, popped->revision);
		print_escaped(value.at, value.length);
		print("\n");
	}
	free(id);
}

int run_queue_pop(const struct arguments *arguments)
{
	const char *name = arguments->operands[0];
	uint32_t ttl = CLAIM_MS, patience = 0;
	uint64_t attempts = 0;
	struct store store;
	int result;

	if (check_name(arguments, name) || argument_time(arguments, "ttl", TTL_MIN_MS, &ttl) ||
	    argument_time(arguments, "wait", 0, &patience) ||
	    argument_number(arguments, "attempts", 0, PAXOS_ATTEMPTS_MAX, &attempts))
		return EXIT_ERROR;
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	queue_needs(&store, name, true);
	result = store_call(&store, &(struct paxos_request){
		.op = PAXOS_OP_POP,
		.key = paxos_string(name),
		.ttl = ttl,
		.number = patience,
		.limit = attempts,
		.flags = argument(arguments, "dead") ? PAXOS_F_DEAD : 0,
	});
	if (!result && !store.result->n_pairs)
		result = wrong(arguments, "no memory for the item: it will be delivered again");
	else if (!result)
		print_popped(store.result, argument(arguments, "raw"));
	store_close(&store);
	return result;
}

/*
 * Send @request for the claim that the operands name. Its ID may be escaped, as queue pop
 * prints it, or not. Both are tried: only one claim has the token.
 */
static int use_claim(const struct arguments *arguments, struct paxos_request request)
{
	char **words = arguments->operands, *id = strdupa(words[1]);
	const struct paxos_result *answer;
	struct store store;
	int result;

	text_unescape(id);
	if (!*id || strchr(id, '/'))
		id = words[1];
	if (check_name(arguments, words[0]) || check_name(arguments, id))
		return EXIT_ERROR;
	if (!parse_number(words[2], 1, UINT64_MAX, &request.revision))
		return wrong(arguments, "'%s' is not a token: queue pop prints it with the item",
			     words[2]);
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	request.key = paxos_string(words[0]);
	request.id = paxos_string(id);
	answer = paxos_call(store.client, &request);
	if (answer->error == -EKEYEXPIRED && strcmp(id, words[1]) &&
	    strlen(words[1]) <= PAXOS_NAME_MAX) {
		request.id = paxos_string(words[1]);
		answer = paxos_call(store.client, &request);
	}
	if (answer->error == -EKEYEXPIRED)
		result = wrong(arguments, "'%s' is not yours any more: %s",
			       id, answer->text);
	else
		result = store_complain(&store, answer->error, answer->text);
	if (!result && print_json) {
		json_put_object(NULL);
		json_put_string("id", request.id.at);
		json_number("revision", answer->revision);
		json_end();
	}
	store_close(&store);
	return result;
}

int run_queue_ack(const struct arguments *arguments)
{
	return use_claim(arguments, (struct paxos_request){ .op = PAXOS_OP_ACK });
}

int run_queue_extend(const struct arguments *arguments)
{
	return use_claim(arguments, (struct paxos_request){ .op = PAXOS_OP_EXTEND });
}

int run_queue_release(const struct arguments *arguments)
{
	const char *reason = argument(arguments, "reason");
	const bool dead = argument(arguments, "dead"), uncounted = argument(arguments, "uncounted");
	struct paxos_request request = {
		.op = PAXOS_OP_RELEASE,
		.flags = (dead ? PAXOS_F_DEAD : 0) | (uncounted ? PAXOS_F_UNCOUNTED : 0),
		.value = paxos_string(reason ?: "released with --dead"),
	};

	if (reason && !dead)
		return wrong(arguments, "only a dead letter has a reason: add --dead");
	return argument_delay(arguments, &request.ttl) ?: use_claim(arguments, request);
}

/* It counts the items first, because they may fail again meanwhile. */
static int retry_delayed(struct store *store, struct paxos_bytes name, uint64_t *done)
{
	const uint64_t delayed = store->result->delayed;
	int result;

	do {
		result = store_call(store, &(struct paxos_request){
			.op = PAXOS_OP_ADVANCE, .key = name, .ttl = UINT64_MAX,
		});
		*done += store->result->count;
	} while (!result && store->result->more && *done < delayed);
	return result;
}

static int retry_dead(struct store *store, struct paxos_bytes name, uint64_t *done)
{
	const struct paxos_request pop = { .op = PAXOS_OP_POP, .flags = PAXOS_F_DEAD, .key = name };
	struct paxos_request release = { .op = PAXOS_OP_RELEASE, .key = name };
	const struct paxos_result *popped;
	int result = EXIT_FINE;

	for (const uint64_t dead = store->result->dead; !result && *done < dead; *done += !result) {
		popped = paxos_call(store->client, &pop);
		if (!popped->n_pairs) {
			if (popped->error != -ENODATA && popped->error != -EBUSY)
				result = store_complain(store, popped->error, popped->text);
			break;
		}
		release.id = popped->pairs->key;
		release.revision = popped->revision;
		result = store_call(store, &release);
	}
	return result;
}

int run_queue_retry(const struct arguments *arguments)
{
	const struct paxos_bytes name = paxos_string(arguments->operands[0]);
	const bool delayed = argument(arguments, "delayed");
	struct store store;
	uint64_t done = 0;
	int result;

	if (check_name(arguments, name.at) || store_open(arguments, &store))
		return EXIT_ERROR;
	queue_needs(&store, name.at, true);
	result = store_call(&store, &(struct paxos_request){ .op = PAXOS_OP_LENGTH, .key = name }) ?:
		 (delayed ? retry_delayed : retry_dead)(&store, name, &done);
	if (print_json && (!result || done)) {
		json_put_object(NULL);
		json_number("returned", done);
		json_end();
	} else if (!result || done) {
		print("%s returned to the queue: %" PRIu64 "\n",
		      delayed ? "delayed items" : "dead letters", done);
	}
	store_close(&store);
	return result;
}
