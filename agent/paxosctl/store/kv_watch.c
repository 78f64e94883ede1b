// SPDX-License-Identifier: GPL-2.0
/* kv watch and kv status. */
#include <errno.h>
#include <inttypes.h>
#include "kv.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"

#define PAUSE_MS	10000	/* an answer comes by then in any case */
#define CHECK_MS	2000	/* how often a watch asks a quorum */

const struct option_spec kv_watch_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "prefix", 'p', NULL, "all keys that begin with KEY (default: all)" },
	{ "from", 'r', "REVISION", "begin with this revision (default: now)" },
	{ "count", 'n', "N", "exit after N events" },
	OPTION_SERIALIZABLE,
	OPTION_END
};

static void print_event(const struct paxos_pair *pair)
{
	const bool put = pair->version;

	if (print_json) {
		json_put_object(NULL);
		json_put_string("event", put ? "put" : "del");
		json_number("revision", pair->mod);
		json_bytes("key", pair->key.at, pair->key.length);
		if (put)
			json_bytes("value", pair->value.at, pair->value.length);
		json_end();
		return;
	}
	print("%" PRIu64 "  %s  ", pair->mod, put ? "put" : "del");
	print_escaped(pair->key.at, pair->key.length);
	if (put) {
		print("  ");
		print_escaped(pair->value.at, pair->value.length);
	}
	print("\n");
}

/* @call: NULL once the watch has ended, with the exit status @result. @left: events to print. */
struct watcher {
	struct store store;
	struct paxos_call *call;
	uint64_t left;
	int result;
};

static void take_events(void *arg, const struct paxos_result *events)
{
	struct watcher *watcher = arg;
	size_t i;

	for (i = 0; i < events->n_pairs && watcher->left; i++, watcher->left--)
		print_event(&events->pairs[i]);
	if (!events->partial) {
		watcher->result = store_complain(&watcher->store, events->error, events->text);
	} else if (!watcher->left || print_flush()) {
		watcher->result = watcher->left ? EXIT_ERROR : EXIT_FINE;
		paxos_cancel(watcher->call);
	} else {
		return;
	}
	watcher->call = NULL;
}

/*
 * Returns why this host cannot keep up with a quorum, or NULL. The watch itself reports other
 * errors. It asks twice, because a full pipe or a stopped process can use up one time-out.
 */
static const struct paxos_result *cut_off(const struct store *store)
{
	const struct paxos_request barrier = {
		.op = PAXOS_OP_BARRIER, .timeout = (store->timeout + 1) / 2,
	};
	const struct paxos_result *answer;

	if (argument(store->arguments, "serializable"))
		return NULL;
	for (int i = 0; i < 2; i++) {
		answer = paxos_call(store->client, &barrier);
		if (answer->error != -ENOLINK && answer->error != -EUNATCH &&
		    answer->error != -ETIMEDOUT)
			return NULL;
	}
	return answer;
}

/* A host that is cut off gets no events, which looks as if nothing had changed. */
static int follow(struct watcher *watcher, const struct paxos_request *request)
{
	struct store *store = &watcher->store;
	const struct paxos_result *why = cut_off(store);
	uint64_t checked = now_ms();

	if (why)
		return store_complain(store, why->error, why->text);
	watcher->call = paxos_submit(store->client, request, take_events, watcher);
	if (!watcher->call)
		return wrong(store->arguments, "out of memory");
	while (watcher->call && !why) {
		paxos_client_dispatch(store->client, CHECK_MS);
		if (watcher->call && now_ms() >= checked + CHECK_MS) {
			why = cut_off(store);
			checked = now_ms();
		}
	}
	if (!watcher->call)
		return watcher->result;
	paxos_cancel(watcher->call);
	return store_complain(store, why->error, why->text);
}

/* Print events from --from on, until there were --count. */
int watch_keys(const struct arguments *arguments, const char *key, bool exact)
{
	struct paxos_request request = {
		.op = PAXOS_OP_WATCH,
		.flags = PAXOS_F_FOLLOW | (exact ? 0 : PAXOS_F_PREFIX),
		.key = paxos_string(key),
		.timeout = PAUSE_MS,
	};
	struct watcher watcher = { .left = UINT64_MAX };
	int result;

	if (argument_number(arguments, "from", 1, UINT64_MAX,
			    &request.revision) ||
	    argument_number(arguments, "count", 1, UINT64_MAX, &watcher.left) ||
	    store_open(arguments, &watcher.store))
		return EXIT_ERROR;
	result = follow(&watcher, &request);
	store_close(&watcher.store);
	return result;
}

int run_kv_watch(const struct arguments *arguments)
{
	bool prefix = argument(arguments, "prefix");

	if (!prefix && !arguments->n_operands)
		return wrong(arguments, "give the key, or --prefix");
	if (arguments->n_operands &&
	    check_key(arguments, arguments->operands[0]))
		return EXIT_ERROR;
	return watch_keys(arguments,
			  arguments->n_operands ? arguments->operands[0] : "",
			  !prefix);
}

static void print_status(const struct paxos_result *status)
{
	const typeof(status->info) *info = &status->info;

	if (print_json) {
		json_put_object(NULL);
		json_number("revision", status->revision);
		json_number("compacted", info->compacted);
		json_number("used", info->used);
		json_number("limit", info->limit);
		json_number("history_revisions", info->revisions);
		json_number("history_ms", info->period);
		json_bool("history_auto", info->automatic);
		if (info->automatic)
			json_number("live", info->live);
		json_bool("full", info->full);
		json_end();
		return;
	}
	print("revision %" PRIu64 ", compacted to %" PRIu64 ", %" PRIu64
	      " of %" PRIu64 " bytes", status->revision, info->compacted,
	      info->used, info->limit);
	if (info->revisions)
		print(", keeps %" PRIu64 " revisions", info->revisions);
	if (info->period)
		print(", keeps %" PRIu64 " ms", info->period);
	if (info->automatic)
		print(", %" PRIu64 " without history", info->live);
	else if (!info->revisions && !info->period)
		print(", all history is kept");
	print(info->full ? ", full\n" : "\n");
}

int run_kv_status(struct store *store)
{
	const int result = store_call(store, &(struct paxos_request){ .op = PAXOS_OP_INFO });

	if (!result)
		print_status(store->result);
	return result;
}
