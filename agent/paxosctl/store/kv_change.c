// SPDX-License-Identifier: GPL-2.0
/* kv put, del, txn, lease, compact, limit, history: what is proposed. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "base/config_lines.h"
#include "kv.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"

const struct option_spec kv_put_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "lease", 'l', "LEASE", "delete the key when this lease ends" },
	OPTION_VALUE_FILE,
	OPTION_RESERVED,
	OPTION_END
};

const struct option_spec kv_del_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "prefix", 'p', NULL, "all keys that begin with KEY" },
	{ "to", 0, "END", "all keys from KEY on that sort before END" },
	OPTION_RESERVED,
	OPTION_END
};

const struct option_spec kv_lease_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "id", 0, "N", "grant the lease with id 2^63 + N" },
	{ "reserved", 0, NULL, "allow revoking a lease with reserved keys" },
	OPTION_SERIALIZABLE,
	OPTION_END
};

const struct option_spec kv_txn_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	OPTION_RESERVED,
	OPTION_END
};

static void print_changed(const struct paxos_result *changed, bool txn)
{
	if (print_json) {
		json_put_object(NULL);
		json_number("revision", changed->revision);
		if (txn)
			json_bool("succeeded", changed->succeeded);
		json_number("deleted", changed->count);
		if (changed->lease)
			json_number("lease", changed->lease);
		json_end();
		return;
	}
	if (txn)
		print("%s, ", changed->succeeded ? "then" : "else");
	if (changed->count)
		print("%" PRIu64 " deleted, ", changed->count);
	print("revision %" PRIu64 "\n", changed->revision);
}

int run_kv_put(const struct arguments *arguments)
{
	struct operation put = {
		.what = PAXOS_KV_OPERATION_PUT,
		.key = arguments->operands[0],
	};
	struct paxos_bytes value;
	struct paxos_item item;
	struct store store;
	int result;

	if (argument_number(arguments, "lease", 1, UINT64_MAX, &put.lease) ||
	    check_key(arguments, put.key) ||
	    value_given(arguments, 1, &value))
		return EXIT_ERROR;
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	item = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(put.key), value,
			 put.lease);
	result = check_operation(&store, &put) ?: store_txn(&store, &item, 1);
	if (!result)
		print_changed(store.result, false);
	store_close(&store);
	return result;
}

int run_kv_del(const struct arguments *arguments)
{
	const char *end = argument(arguments, "to");
	bool prefix = argument(arguments, "prefix");
	const struct operation del = {
		.what = end ? PAXOS_KV_OPERATION_DELETE_RANGE :
			prefix ? PAXOS_KV_OPERATION_DELETE_PREFIX :
				 PAXOS_KV_OPERATION_DELETE,
		.key = arguments->operands[0],
		.end = end,
	};
	struct paxos_result changed = { 0 };
	struct store store;
	int result;

	if (prefix && end)
		return wrong(arguments, "give either --prefix or --to");
	if (check_key(arguments, del.key) || (end && check_key(arguments, end)))
		return EXIT_ERROR;
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	result = delete_checked(&store, &del, &changed);
	if (!result)
		print_changed(&changed, false);
	store_close(&store);
	if (!result && !prefix && !end && !changed.count)
		return wrong(arguments, "no such key");
	return result;
}

/**
 * struct words - the operands of txn, from the next one on
 * @section: of the transaction
 * @items: what was parsed so far; there is room for one per operand
 */
struct words {
	const struct arguments *arguments;
	unsigned int next;
	unsigned int section;
	struct store *store;
	struct paxos_item *items;
	size_t n_items;
};

static const char *word(struct words *words)
{
	if (words->next == words->arguments->n_operands)
		return NULL;
	return words->arguments->operands[words->next++];
}

/* The position of @text in @names, from 1 on, or 0. */
static unsigned int place(const char *text, const char *const *names)
{
	unsigned int i;

	for (i = 0; text && names[i]; i++)
		if (!strcmp(text, names[i]))
			return i + 1;
	return 0;
}

#define TXN_EXAMPLE	"if value greeting = hello then put greeting bye"

static int parse_compare(struct words *words)
{
	const char *target = word(words), *key = word(words);
	const char *relation = word(words), *text = word(words);
	const unsigned int on = place(target, kv_targets);
	uint64_t number = 0;

	if (!on)
		return wrong(words->arguments,
			     "if '%s': the first word must say what to compare: version, create, mod, lease or value, as in: %s",
			     target ? target : "", TXN_EXAMPLE);
	if (!text)
		return wrong(words->arguments,
			     "if %s: a key, one of = != < >, and what to compare with must follow, as in: %s",
			     target, TXN_EXAMPLE);
	if (!place(relation, kv_relations))
		return wrong(words->arguments,
			     "if %s %s '%s': this must be one of = != < >, as in: %s",
			     target, key, relation, TXN_EXAMPLE);
	if (on != PAXOS_KV_TARGET_VALUE &&
	    !parse_number(text, 0, UINT64_MAX, &number))
		return wrong(words->arguments,
			     "if %s %s %s '%s': this must be a number; to compare the value, write: if value %s %s '%s'",
			     target, key, relation, text, key, relation, text);
	if (check_key(words->arguments, key))
		return EXIT_ERROR;
	words->items[words->n_items++] = (struct paxos_item){
		.section = PAXOS_KV_SECTION_IF,
		.target = on,
		.what = place(relation, kv_relations),
		.key = paxos_string(key),
		.value = paxos_string(on == PAXOS_KV_TARGET_VALUE ? text : ""),
		.number = number,
	};
	return EXIT_FINE;
}

/*
 * A transaction that compares an item's claim with the token may remove the
 * item from its queue in one step with its effect: see queue ack in
 * paxosctl(8).
 */
static bool acknowledges(const struct words *words, const char *key)
{
	const char *part, *id;
	char **word = words->arguments->operands;
	char claim[PAXOS_KV_LONG_KEY_MAX + 8];
	uint64_t token;

	if (strncmp(key, PAXOS_KEYS_QUEUE, strlen(PAXOS_KEYS_QUEUE)) ||
	    words->section != PAXOS_KV_SECTION_THEN)
		return false;
	part = strchr(key + strlen(PAXOS_KEYS_QUEUE), '/');
	id = part ? strchr(part + 1, '/') : NULL;
	if (!id)
		return false;
	snprintf(claim, sizeof(claim), "%.*s/" PAXOS_KEYS_CLAIM "%s",
		 (int)(part - key), key, id);
	/* all compares come first, and are known to be complete */
	for (; !strcmp(word[0], "if"); word += 5)
		if (!strcmp(word[1], "mod") && !strcmp(word[2], claim) &&
		    !strcmp(word[3], "=") &&
		    parse_number(word[4], 1, UINT64_MAX, &token))
			return true;
	return false;
}

/* May this transaction do that to @key? @end: only of a range */
static int check_item(struct words *words, unsigned int what, const char *key,
		      const char *end, uint64_t lease)
{
	const struct operation operation = { what, key, end, lease };

	if (what == PAXOS_KV_OPERATION_DELETE && acknowledges(words, key))
		return EXIT_FINE;
	return check_operation(words->store, &operation);
}

static int parse_operation(struct words *words, const char *name)
{
	const bool file = !strcmp(name, "put-file");
	unsigned int what = place(file ? "put" : name, kv_operations);
	const char *key = word(words), *value = NULL;
	bool put = what == PAXOS_KV_OPERATION_PUT;
	bool range = what == PAXOS_KV_OPERATION_DELETE_RANGE ||
		     what == PAXOS_KV_OPERATION_GET_RANGE;
	struct paxos_bytes bytes;
	uint64_t lease = 0;

	if (!what)
		return wrong(words->arguments,
			     "'%s': this must be put, put-file, del, del-prefix, del-range, get, get-prefix or get-range, as in: %s",
			     name, TXN_EXAMPLE);
	if (put || range)
		value = word(words);
	if (!key || ((put || range) && !value))
		return wrong(words->arguments, "%s: give the key%s", name,
			     file ? " and the file" : put ? " and its value" :
			     range ? " and the end of the range, or ''" : "");
	if (put && words->next < words->arguments->n_operands &&
	    !strcmp(words->arguments->operands[words->next], "lease")) {
		words->next++;
		if (words->next == words->arguments->n_operands ||
		    !parse_number(word(words), 1, UINT64_MAX, &lease))
			return wrong(words->arguments,
				     "lease: give the lease's id");
	}
	if (check_key(words->arguments, key) ||
	    (range && check_key(words->arguments, value)))
		return EXIT_ERROR;
	bytes = paxos_string(value ?: "");
	if (file && value_read(words->arguments, value, &bytes))
		return EXIT_ERROR;
	words->items[words->n_items++] = (struct paxos_item){
		.section = words->section,
		.what = what,
		.key = paxos_string(key),
		.value = bytes,
		.number = lease,
	};
	return check_item(words, what, key, value, lease);
}

static int parse_txn(struct words *words)
{
	const char *name;
	int result = 0;

	while (!result && (name = word(words))) {
		if (!strcmp(name, "if") && words->section == PAXOS_KV_SECTION_IF)
			result = parse_compare(words);
		else if (!strcmp(name, "then") &&
			 words->section == PAXOS_KV_SECTION_IF)
			words->section = PAXOS_KV_SECTION_THEN;
		else if (!strcmp(name, "else") &&
			 words->section != PAXOS_KV_SECTION_ELSE)
			words->section = PAXOS_KV_SECTION_ELSE;
		else if (words->section == PAXOS_KV_SECTION_IF)
			result = wrong(words->arguments,
				       "'%s': this must be if or then, as in: %s",
				       name, TXN_EXAMPLE);
		else
			result = parse_operation(words, name);
	}
	return result;
}

int run_kv_txn(struct store *store)
{
	const struct arguments *arguments = store->arguments;
	struct words words = {
		.arguments = arguments,
		.section = PAXOS_KV_SECTION_IF,
		.store = store,
	};
	size_t i;
	int result;

	words.items = calloc(arguments->n_operands + 1, sizeof(*words.items));
	if (!words.items)
		abort();
	result = parse_txn(&words) ?:
		 store_txn(store, words.items, words.n_items);
	if (!result) {
		for (i = 0; i < store->result->n_pairs; i++)
			pair_print(&store->result->pairs[i]);
		print_changed(store->result, true);
	}
	if (!result && store->result->more)
		result = wrong(arguments,
			       "the result is too large for one reply");
	free(words.items);
	return result;
}

static int change(const struct arguments *arguments,
		  const struct paxos_request *request)
{
	struct store store;
	int result;

	if (store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_call(&store, request);
	if (!result && request->op == PAXOS_OP_GRANT && !print_json)
		print("lease %" PRIu64 "\n", store.result->lease);
	else if (!result)
		print_changed(store.result, false);
	store_close(&store);
	return result;
}

int run_kv_compact(const struct arguments *arguments)
{
	struct paxos_request request = { .op = PAXOS_OP_COMPACT };

	if (!parse_number(arguments->operands[0], 1, UINT64_MAX,
			  &request.revision))
		return wrong(arguments, "'%s' is not a revision",
			     arguments->operands[0]);
	return change(arguments, &request);
}

int run_kv_limit(const struct arguments *arguments)
{
	struct paxos_request request = { .op = PAXOS_OP_LIMIT };
	const char *size = arguments->operands[0];
	struct store store;
	int result;

	if ((!config_number(size, INT64_MAX, &request.number) &&
	     !config_size(size, INT64_MAX, &request.number)) || !request.number)
		return wrong(arguments, "'%s' is not a size such as 64M", size);
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	result = store_call(&store, &(struct paxos_request){ .op = PAXOS_OP_INFO }) ?:
		 limit_check(arguments, store.group, request.number,
			     store.result->info.limit) ?:
		 store_call(&store, &request);
	if (!result)
		print_changed(store.result, false);
	store_close(&store);
	return result;
}

int run_kv_history(const struct arguments *arguments)
{
	struct paxos_request request = { .op = PAXOS_OP_HISTORY };
	const char *kept = arguments->operands[0];
	uint32_t ms = 0;

	if (!strcmp(kept, "all"))
		request.number = PAXOS_KV_HISTORY_ALL;
	else if (!strcmp(kept, "auto"))
		request.number = PAXOS_KV_HISTORY_AUTO;
	else if (!parse_number(kept, 1, INT64_MAX, &request.number) &&
		 config_time(kept, true, 1, CONFIG_DAY, &ms))
		return wrong(arguments, "'%s': give a number of revisions, such as 10000, a time of up to a day in whole milliseconds, such as 1h, all, or auto",
			     kept);
	request.ttl = ms;
	return change(arguments, &request);
}

static bool print_lease(void *arg, const struct paxos_result *one)
{
	const struct paxos_request *request = arg;

	if (print_json) {
		json_put_object(NULL);
		json_number("lease", one->lease);
		json_number("ttl_ms", one->ttl);
		json_number("renewed", one->renewed);
		if (request->lease)
			json_number("remaining_ms", one->remaining);
		json_end();
	} else if (request->lease) {
		print("%" PRIu64 "  %" PRIu64 " ms, of which %" PRIu64 " remain\n",
		      one->lease, one->ttl, one->remaining);
	} else {
		print("%" PRIu64 "  %" PRIu64 " ms, renewed in revision %" PRIu64 "\n",
		      one->lease, one->ttl, one->renewed);
	}
	return true;
}

/* The lease with @id; 0: all. */
static int show_leases(const struct arguments *arguments, uint64_t id)
{
	struct paxos_request request = { .op = id ? PAXOS_OP_LEASE : PAXOS_OP_LEASES, .lease = id };
	struct store store;
	int result;

	if (store_open(arguments, &store))
		return EXIT_ERROR;
	result = argument(arguments, "serializable") ? EXIT_FINE :
		 store_call(&store, &(struct paxos_request){ .op = PAXOS_OP_BARRIER });
	if (!result && id) {
		result = store_call(&store, &request);
		if (!result)
			print_lease(&request, store.result);
	} else if (!result) {
		store.result = paxos_call_each(store.client, &request, print_lease, &request);
		result = store_complain(&store, store.result->error, store.result->text);
	}
	store_close(&store);
	return result;
}

int run_kv_lease(const struct arguments *arguments)
{
	const char *what = arguments->operands[0];
	const char *operand = arguments->n_operands > 1 ?
			      arguments->operands[1] : "";
	uint64_t id = 0;
	uint32_t ttl;

	if (!strcmp(what, "list") && !*operand)
		return show_leases(arguments, 0);
	if (!strcmp(what, "grant")) {
		if (parse_time(arguments, "the TTL", operand, 1, CONFIG_DAY, &ttl) ||
		    argument_number(arguments, "id", 1, UINT64_MAX, &id))
			return EXIT_ERROR;
		return change(arguments, &(struct paxos_request){
			.op = PAXOS_OP_GRANT,
			.ttl = ttl,
			.lease = id ? id | PAXOS_KV_LEASE_CHOSEN : 0,
		});
	}
	if (strcmp(what, "keep") && strcmp(what, "revoke") && strcmp(what, "show"))
		return wrong(arguments,
			     "'%s': this must be grant TTL, keep ID, revoke ID, show ID or list", what);
	if (!parse_number(operand, 1, UINT64_MAX, &id))
		return wrong(arguments, "%s '%s': give the lease's id", what,
			     operand);
	if (*what == 's')
		return show_leases(arguments, id);
	return (*what == 'k' ? EXIT_FINE : check_revoke(arguments, id)) ?:
	       change(arguments, &(struct paxos_request){
		.op = *what == 'k' ? PAXOS_OP_KEEP : PAXOS_OP_REVOKE, .lease = id,
	});
}
