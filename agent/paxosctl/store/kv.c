// SPDX-License-Identifier: GPL-2.0
/* What all kv subcommands share: the store, entries and pairs. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "kv.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

int store_open_group(const struct arguments *arguments, uint32_t group,
		     struct store *store)
{
	*store = (struct store){ .arguments = arguments, .group = group };
	if (argument_timeout(arguments, &store->timeout))
		return -1;
	kernel_may_borrow(store->timeout ?: PAXOS_TIMEOUT);
	if (view_choose(arguments, &store->group))
		return -1;
	store->client = paxos_client_open(store->group);
	if (!store->client) {
		wrong(arguments, "cannot open the store: %s", strerror(errno));
		return -1;
	}
	paxos_client_set_timeout(store->client, store->timeout);
	paxos_client_set_long_keys(store->client, true);
	return 0;
}

int store_open(const struct arguments *arguments, struct store *store)
{
	return store_open_group(arguments, 0, store);
}

void store_close(struct store *store)
{
	paxos_client_close(store->client);
	free(store->claims);
	values_free();
}

int store_run(const struct arguments *arguments)
{
	struct store store;
	int result;

	if (store_open(arguments, &store))
		return EXIT_ERROR;
	if (arguments->command->reserve)
		paxos_client_set_reserve(store.client, PAXOS_KV_RESERVE_ALL);
	result = arguments->command->on_store(&store);
	store_close(&store);
	return result;
}

/* Also say what the group waits for, if it still waits. */
static int not_chosen(const struct store *store, bool unknown, const char *why)
{
	const struct failure nothing = { 0 };

	wrong(store->arguments, "%s%s", unknown ? "unknown: " : "", why);
	if (view_explain(store->arguments, &nothing, store->group) ==
	    EXIT_NO_QUORUM)
		return EXIT_NO_QUORUM;
	return unknown ? EXIT_ERROR : EXIT_NO_QUORUM;
}

int store_complain(const struct store *store, int error, const char *text)
{
	struct failure failure = { .error = -error };
	const char *advice = error == -EPERM && *store->grant ? strstr(text, "\"Grant = ") : NULL;
	int user = 0;

	switch (error) {
	case 0:
		return EXIT_FINE;
	case PAXOS_UNKNOWN:
		return not_chosen(store, true, text);
	case -ENOLINK:
		/* It was proposed in vain, and not just refused. */
		if (!strncmp(text, "not chosen", strlen("not chosen")))
			return not_chosen(store, false, text);
		break;
	case -ENOSPC:
	case -EFBIG:
	case -EKEYEXPIRED:
	case -EEXIST:
	case -ENODATA:
	case -EBUSY:
	case -ENOPROTOOPT:
		/* The state of the group has nothing to do with these. */
		return wrong(store->arguments, "%s", text);
	}
	/* The refusal names a grant for this request alone. */
	if (advice)
		sscanf(advice, "\"Grant = %*u%n", &user);
	/* We have better words than strerror(), and advice. */
	if (user)
		snprintf(failure.sentence, sizeof(failure.sentence), "%.*s %s\" in paxosd.conf",
			 (int)(advice - text) + user, text, store->grant);
	else if (strcmp(text, strerror(-error)))
		snprintf(failure.sentence, sizeof(failure.sentence), "%s", text);
	return view_explain(store->arguments, &failure, store->group);
}

int store_call(struct store *store, const struct paxos_request *request)
{
	const struct paxos_result *result = paxos_call(store->client, request);

	store->result = result;
	if (request->op == PAXOS_OP_COMPACT &&
	    (result->error == -ESTALE || result->error == -ERANGE))
		return wrong(store->arguments, "%s", result->text);
	return store_complain(store, result->error, result->text);
}

int store_txn(struct store *store, const struct paxos_item *items, size_t n)
{
	return store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .items = items, .n_items = n,
	});
}

struct each {
	pair_fn take;
	void *arg;
};

static bool take_each(void *arg, const struct paxos_result *part)
{
	const struct each *each = arg;
	size_t i;

	for (i = 0; i < part->n_pairs; i++)
		each->take(&part->pairs[i], each->arg);
	return true;
}

static int list(struct store *store, const struct paxos_request *request,
		pair_fn take, void *arg)
{
	store->result = paxos_call_each(store->client, request, take_each,
					&(struct each){ take, arg });
	return store_complain(store, store->result->error, store->result->text);
}

int store_each(struct store *store, const char *prefix, pair_fn take, void *arg)
{
	return list(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX,
		.key = paxos_string(prefix),
	}, take, arg);
}

int store_each_key(struct store *store, const char *prefix, pair_fn take, void *arg)
{
	return list(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_KEYS,
		.key = paxos_string(prefix),
	}, take, arg);
}

const struct paxos_result *store_known(struct store *store, const char *key,
				       uint64_t revision)
{
	store->result = paxos_call(store->client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_LOCAL,
		.key = paxos_string(key),
		.revision = revision,
	});
	return store->result;
}

const char *const kv_targets[] = {
	"version", "create", "mod", "lease", "value", NULL,
};
const char *const kv_relations[] = { "=", "!=", "<", ">", NULL };
const char *const kv_operations[] = {
	"put", "del", "del-prefix", "get", "get-prefix", "del-range",
	"get-range", NULL,
};

int check_key(const struct arguments *arguments, const char *key)
{
	if (strlen(key) <= PAXOS_KV_LONG_KEY_MAX)
		return EXIT_FINE;
	return wrong(arguments, "'%.32s...': a key has %d bytes at most", key,
		     PAXOS_KV_LONG_KEY_MAX);
}

void pair_print(const struct paxos_pair *pair)
{
	if (print_json) {
		json_put_object(NULL);
		json_bytes("key", pair->key.at, pair->key.length);
		json_bytes("value", pair->value.at, pair->value.length);
		json_number("create", pair->create);
		json_number("mod", pair->mod);
		json_number("version", pair->version);
		json_number("lease", pair->lease);
		json_end();
		return;
	}
	print_escaped(pair->key.at, pair->key.length);
	print("  ");
	print_escaped(pair->value.at, pair->value.length);
	print("\n");
}

const struct option_spec kv_get_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "prefix", 'p', NULL, "all keys that begin with KEY (default: all)" },
	{ "revision", 'r', "REVISION", "the store as it was at this revision" },
	{ "count", 'n', "N", "print at most N keys" },
	{ "after", 0, "KEY", "only keys after this one" },
	OPTION_SERIALIZABLE,
	{ "quorum", 'q', NULL, "show what the store of each member holds" },
	{ "raw", 0, NULL, "print the bytes of the value, nothing else" },
	OPTION_END
};

struct getting {
	bool raw;
	unsigned int found;
};

static void take_pair(const struct paxos_pair *pair, void *arg)
{
	struct getting *getting = arg;

	getting->found++;
	if (getting->raw)
		print_raw(pair->value.at, pair->value.length);
	else
		pair_print(pair);
}

/* Without a quorum, show what there is. */
static int get_quorum(const struct arguments *arguments, struct store *store)
{
	static const char *const others[] = {
		"prefix", "revision", "count", "after", "serializable", "raw",
	};
	const struct paxos_request barrier = { .op = PAXOS_OP_BARRIER };
	const struct paxos_result *result;
	unsigned int i;

	for (i = 0; i < sizeof(others) / sizeof(*others); i++)
		if (argument(arguments, others[i]))
			return wrong(arguments,
				     "--quorum shows one key as it is now, and cannot be used with --%s",
				     others[i]);
	if (strlen(arguments->operands[0]) > PAXOS_KV_KEY_MAX)
		return wrong(arguments, "--quorum cannot compare keys of more than %d bytes",
			     PAXOS_KV_KEY_MAX);
	result = paxos_call(store->client, &barrier);
	if (result->error && result->error != -ENOLINK &&
	    result->error != -ETIMEDOUT && result->error != -EBADMSG)
		return store_complain(store, result->error, result->text);
	return quorum_show(arguments, store->group, arguments->operands[0],
			   result->error ? 0 : result->revision);
}

int run_kv_get(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	bool prefix = argument(arguments, "prefix");
	const char *after = argument(arguments, "after");
	struct getting getting = { argument(arguments, "raw"), 0 };
	struct paxos_request request = {
		.op = PAXOS_OP_LIST,
		.flags = prefix ? PAXOS_F_PREFIX : 0,
		.key = paxos_string(arguments->n_operands ?
				    arguments->operands[0] : ""),
		.after = paxos_string(after ?: ""),
	};
	int result;

	if (argument_number(arguments, "revision", 1, UINT64_MAX,
			    &request.revision) ||
	    argument_number(arguments, "count", 1, UINT64_MAX, &request.limit))
		return EXIT_ERROR;
	if (!prefix && !arguments->n_operands)
		return wrong(arguments, "give the key, or --prefix");
	if (check_key(arguments, request.key.at))
		return EXIT_ERROR;
	if (after && !prefix)
		return wrong(arguments, "--after needs --prefix");
	if (after && check_key(arguments, after))
		return EXIT_ERROR;
	if (argument(arguments, "quorum"))
		return get_quorum(arguments, store);
	if (argument(arguments, "serializable"))
		request.flags |= PAXOS_F_LOCAL;
	result = list(store, &request, take_pair, &getting);
	if (!result && !getting.found && !prefix)
		return wrong(arguments, "no such key");
	return result;
}
