// SPDX-License-Identifier: GPL-2.0
/* /v1/kv. Plain writes need no read, so they go straight to the store. */

#include "history.h"
#include "options.h"
#include "print.h"
#include "query.h"
#include "txn.h"

/* Returns false if it has answered. */
static bool kv_check(struct request *request, bool may_be_empty)
{
	struct fault fault = { 0 };

	if (!*request->rest && !may_be_empty)
		fault_set(&fault, 400, "Missing key name");
	else if (entry_key_fits(request->rest, &fault))
		return true;
	reply_fault(request, &fault);
	return false;
}

static bool kv_show(struct draft *draft)
{
	const struct request *request = draft->request;

	if (!draft->n) {
		draft->code = 404;
		return false;
	}
	if (request_option(request, "raw") && !request_option(request, "recurse")) {
		draft->type = "text/plain";
		buffer_add(&draft->text, draft->entries->value.at, draft->entries->value.length);
		return false;
	}
	draft_item(draft, "[]");
	print_entry(&draft->text, &draft->entries[draft->steps]);
	return draft->items < draft->n || draft_close(draft, "[]");
}

/* The length of @key up to the end of the first separator after the prefix. */
static size_t kv_name_length(const struct request *request, const char *key)
{
	/* Consul accepts the misspelling, too. */
	const char *separator = request_option(request, "separator") ?:
				request_option(request, "seperator") ?: "";
	const char *cut = *separator ? strstr(key + strlen(request->rest), separator) : NULL;

	return cut ? cut - key + strlen(separator) : strlen(key);
}

static bool kv_show_names(struct draft *draft)
{
	const struct request *request = draft->request;
	const struct entry *entry;
	size_t length;

	if (!draft->n && *request->rest) {
		draft->code = 404;
		return false;
	}
	if (draft->steps == draft->n)
		return draft_close(draft, "[]");
	entry = &draft->entries[draft->steps];
	length = kv_name_length(request, entry->key);
	if (draft->steps && length == kv_name_length(request, entry[-1].key) &&
	    !memcmp(entry->key, entry[-1].key, length))
		return true;
	draft_item(draft, "[]");
	print_string(&draft->text, entry->key, length);
	return true;
}

static void kv_get(struct request *request)
{
	const enum query_reach reach = request_option(request, "keys") ? QUERY_NAMES :
				       request_option(request, "recurse") ? QUERY_TREE : QUERY_KEY;

	if (kv_check(request, reach != QUERY_KEY) &&
	    (reach != QUERY_KEY || request_may(request, RESOURCE_KEY, request->rest, LEVEL_READ)))
		query_keys(request, reach, reach == QUERY_NAMES ? kv_show_names : kv_show);
}

static void kv_written(struct store_call *ask, const struct paxos_result *result)
{
	struct request *request = owner_of(ask, struct request, ask);

	if (result->error)
		reply_error(request, result->error);
	else
		reply_encoded(request, 200, result->succeeded ? "true" : "false");
}

static void kv_write(struct request *request, struct batch *batch)
{
	if (!batch_send(batch, consul, &request->ask, kv_written))
		reply_error(request, -ENOMEM);
}

static void kv_report(struct txn *txn)
{
	if (txn->steps->invalid)
		reply_text(txn->request, 500, "%s", txn->steps->error);
	else
		reply_encoded(txn->request, 200, txn->failed ? "false" : "true");
}

static void kv_transact(struct request *request, const char *verb, struct entry given)
{
	struct txn *txn = txn_new(request, 1, kv_report);
	void *copy = txn ? request_take(request, given.value.length) : NULL;

	if (!copy)
		return;
	if (given.value.length)
		given.value.at = memcpy(copy, given.value.at, given.value.length);
	txn->writes = true;
	txn->steps[txn->n_steps++] = (struct step){ .verb = verb_named(verb), .given = given };
	txn_run(txn);
}

static void kv_put(struct request *request)
{
	const char *acquire = request_option(request, "acquire");
	const char *release = request_option(request, "release");
	const char *cas = request_option(request, "cas");
	struct entry given = {
		.key = request->rest, .session = acquire ?: release, .value = request->body,
	};
	struct batch batch = { 0 };
	struct fault fault = { 0 };

	if (!kv_check(request, false) || !request_may(request, RESOURCE_KEY, given.key, LEVEL_WRITE))
		return;
	if (!!acquire + !!release + !!cas > 1) {
		reply_text(request, 400, "Conflicting flags: give one of cas, acquire and release");
		return;
	}
	if (!request_number(request, "flags", &given.flags) ||
	    !request_number(request, "cas", &given.mod))
		return;
	if (!entry_value_fits(given.value.length, &fault)) {
		reply_fault(request, &fault);
	} else if (given.session) {
		kv_transact(request, acquire ? "lock" : "unlock", given);
	} else if (given.mod && history_inherited(given.mod - 1)) {
		/* It may be the index of any inherited version. */
		kv_transact(request, "cas", given);
	} else {
		if (cas)
			batch_guard(&batch, LONG_KEY(LAYOUT_VALUE, given.key), given.mod);
		batch_grows(&batch, given.value.length);
		entry_put(&batch, &given, true);
		kv_write(request, &batch);
	}
}

static void kv_delete(struct request *request)
{
	const bool tree = request_option(request, "recurse");
	struct entry given = { .key = request->rest };
	struct batch batch = { 0 };

	if (!kv_check(request, tree))
		return;
	if (tree ? !rights_allow_tree(request->rights, given.key) :
		   !rights_allow(request->rights, RESOURCE_KEY, given.key, LEVEL_WRITE)) {
		reply_text(request, 403, RIGHTS_DENIED);
	} else if (!request_option(request, "cas")) {
		entry_delete(&batch, given.key, tree);
		kv_write(request, &batch);
	} else if (tree) {
		reply_text(request, 400, "Conflicting flags: give one of cas and recurse");
	} else if (request_number(request, "cas", &given.mod)) {
		kv_transact(request, "delete-cas", given);
	}
}

const struct route kv_routes[] = {
	{ HTTP_GET, "/v1/kv/", kv_get },
	{ HTTP_PUT, "/v1/kv/", kv_put },
	{ HTTP_DELETE, "/v1/kv/", kv_delete },
	{ 0 },
};
