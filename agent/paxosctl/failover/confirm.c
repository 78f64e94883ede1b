// SPDX-License-Identifier: GPL-2.0
/*
 * confirm: a person says that the hosts of the old cluster are off. Nothing acts on their keys
 * while dlm/history/inert exists, so any step may be the last, as long as that key goes last.
 */
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/random.h>
#include <unistd.h>
#include <linux/paxos_address.h>
#include "paxosctl/cli/offline.h"
#include "paxosctl/cli/subcommands.h"
#include "resource/placement.h"
#include "volume.h"

#define ADDRESS_KEYS	PAXOS_KEYS_LOCK PAXOS_ADDRESS_LOCK
#define BATCH		16	/* keys that fit in one entry */
#define OLD_HOSTS_MS	1500	/* until an agent that has just started reports them */
#define GONE_MS		6000	/* until it no longer reports one that has just rejoined */
#define AGENT_MS	3000	/* it looks every 2 s */

const struct option_spec confirm_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	OPTION_YES,
	OPTION_END
};

/* Settings, and what is still true when all hosts are off. */
static const char *const lasting[] = {
	PAXOS_KEYS_FORMER "*", PAXOS_KEYS_DLM "volume/*", PLACEMENT_KEYS "*/drain/*",
	PLACEMENT_KEYS "*/prefer/*", PLACEMENT_KEYS "*/known/*", PLACEMENT_KEYS "*/failed/*",
	PLACEMENT_KEYS "*/define/*", PLACEMENT_KEYS "*/mode/*", PLACEMENT_KEYS "*/last/*",
	PAXOS_KEYS_INERT, NULL,
};

static bool is_leftover(const struct paxos_pair *pair, const struct inert *inert)
{
	for (const char *const *pattern = lasting; *pattern; pattern++)
		if (!fnmatch(*pattern, pair->key.at, FNM_PATHNAME))
			return false;
	return pair_owner(pair) && pair->mod < inert->start;
}

static void show(const char *kind, const char *name, const char *where)
{
	if (print_json) {
		json_put_object(NULL);
		json_put_string("kind", kind);
		json_bytes("name", name, strlen(name));
		json_bytes("where", where, strlen(where));
		json_end();
		return;
	}
	print("  %s ", kind);
	print_escaped(name, strlen(name));
	print("%s", *where ? ": " : "");
	print_escaped(where, strlen(where));
	print("\n");
}

static void show_pair(const struct paxos_pair *pair, const struct inert *inert)
{
	const char *key = pair->key.at, *value = pair->value.at;
	char name[128], text[128];
	struct fence_host host;

	if (sscanf(key, PAXOS_KEYS_FORMER "%127s", name) == 1)
		show("old cluster", name, value);
	if (!is_leftover(pair, inert))
		return;
	if (!fnmatch(PAXOS_KEYS_FENCE "*", key, 0) &&
	    fence_host_parse(&host, value, pair->value.length)) {
		snprintf(name, sizeof(name), "%u", host.id);
		show("armed host", name, host.name);
	} else if (sscanf(key, PAXOS_KEYS_VOLUME "%127s", name) == 1 &&
		   sscanf(value, "lease=%*u host=%127s", text) == 1) {
		show("volume", name, text);
	} else if (sscanf(key, PLACEMENT_KEYS "%127[^/]/owner/%1s", name, text) == 2) {
		snprintf(text, sizeof(text), "host %.3s", value);
		show("service", name, text);
	} else if (sscanf(key, ADDRESS_KEYS "%127[^/]", name) == 1) {
		show("address", name, "");
	} else if (sscanf(key, PAXOS_KEYS_DLM "view/%127[^/]/member%1s", name, text) == 2) {
		show("lockspace", name, "");
	}
}

static int list_keys(struct store *store, const char *prefix)
{
	return store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST, .flags = PAXOS_F_PREFIX, .key = paxos_string(prefix),
	});
}

static int show_all(struct store *store, const struct inert *inert, const char *prefix)
{
	const int result = list_keys(store, prefix);

	for (size_t i = 0; !result && i < store->result->n_pairs; i++)
		show_pair(&store->result->pairs[i], inert);
	return result;
}

static int ask(struct store *store, const struct inert *inert)
{
	char line[16] = "";
	int result;

	if (!print_json)
		print("%s\n", inert->cause == INERT_COPY ?
		      "This copy will fence, open volumes, announce addresses and start services. Confirm only if it\nreaches none of the original's disks, addresses and power switches." :
		      "This cluster will take over all volumes, addresses and services without fencing anybody. Confirm\nonly if every old host is off or has rejoined, including any that is not listed here.");
	result = show_all(store, inert, PAXOS_KEYS_DLM) ?: show_all(store, inert, ADDRESS_KEYS);
	print_flush();
	if (result || argument(store->arguments, "yes"))
		return result;
	if (print_json || !isatty(STDIN_FILENO))
		return wrong(store->arguments, "to proceed, repeat the command with --yes. Nothing was changed");
	fputs("Type yes to proceed: ", stderr);
	if (fgets(line, sizeof(line), stdin) && !strcasecmp(line, "yes\n"))
		return EXIT_FINE;
	return wrong(store->arguments, "nothing was changed");
}

static int check(struct store *store, struct inert *inert)
{
	const uint64_t end = now_ms() + GONE_MS;
	const struct paxos_result *list;

	while (!(list = inert_read(store->client, 0, inert))->error && inert->mod && *inert->serving &&
	       now_ms() < end)
		change_nap();
	if (list->error)
		return store_complain(store, list->error, list->text);
	if (inert->cause == INERT_SUCCEEDED || inert->cause == INERT_DISK)
		return wrong(store->arguments, "%s", inert->why);
	if (inert->mod && *inert->serving)
		return wrong(store->arguments, "the old cluster is still running: %s. Run paxosctl rejoin on each such host, or switch it off",
			     inert->serving);
	return EXIT_FINE;
}

/* A delayed transaction must not delete what a host has put after the confirmation. */
static struct paxos_item if_inert(const struct inert *inert)
{
	return paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(PAXOS_KEYS_INERT),
			PAXOS_KV_RELATION_EQUAL, inert->mod);
}

static int end_lease(struct store *store, uint64_t lease)
{
	const struct paxos_result *result = paxos_call(store->client, &(struct paxos_request){
		.op = PAXOS_OP_REVOKE, .lease = lease,
	});

	return result->error == -EKEYEXPIRED ? EXIT_FINE :
					       store_complain(store, result->error, result->text);
}

static int forget(struct store *store, const struct inert *inert, const char *prefix)
{
	struct paxos_item items[1 + BATCH] = { if_inert(inert) };
	struct paxos_result *list;
	size_t n = 1;
	int result = list_keys(store, prefix);

	if (result)
		return result;
	list = paxos_result_copy(store->result);
	if (!list)
		return wrong(store->arguments, "out of memory");
	for (size_t i = 0; !result && i < list->n_pairs; i++) {
		const struct paxos_pair *pair = &list->pairs[i];

		if (is_leftover(pair, inert) && pair->lease)
			result = end_lease(store, pair->lease);
		else if (is_leftover(pair, inert))
			items[n++] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
					      pair->key);
		if (!result && (n > BATCH || (n > 1 && i + 1 == list->n_pairs))) {
			result = store_txn(store, items, n);
			n = 1;
		}
	}
	free(list);
	return result;
}

/* A copy gets no mark, so that it takes no disk away from anybody. */
static int activate(struct store *store, const struct inert *inert)
{
	struct paxos_item items[3] = {
		if_inert(inert),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
			 paxos_string(PAXOS_KEYS_INERT)),
	};
	uint32_t number;
	char mark[8];

	if (getrandom(&number, sizeof(number), 0) != sizeof(number))
		return wrong(store->arguments, "cannot get a random number: %s", strerror(errno));
	snprintf(mark, sizeof(mark), "%u", 1 + number % UINT16_MAX);
	items[2] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(INERT_MARK), paxos_string(mark), 0);
	return store_txn(store, items, inert->cause == INERT_COPY ? 2 : 3);
}

/* So that status --check can follow at once. */
static void await_agent(uint32_t group)
{
	static struct warnings warnings;
	bool warns = true;

	for (const uint64_t end = now_ms() + AGENT_MS; warns && now_ms() < end; change_nap()) {
		warnings_get(group, WARNINGS_GLANCE, &warnings);
		warns = false;
		for (unsigned int i = 0; i < warnings.list.n; i++)
			warns |= !strcmp(warnings.list.warnings[i].kind, "inert");
	}
}

static int confirm(struct store *store, const struct inert *inert)
{
	const uint64_t end = now_ms() + OLD_HOSTS_MS;
	struct inert now;
	int result;

	while (inert->cause != INERT_COPY && now_ms() < end)
		change_nap();
	/* An old member may have booted while the question was open. */
	result = ask(store, inert) ?: check(store, &now) ?: forget(store, inert, PAXOS_KEYS_DLM) ?:
		 forget(store, inert, ADDRESS_KEYS) ?: activate(store, inert) ?: check(store, &now);
	if (!result && now.mod)
		return wrong(store->arguments, "the cluster's history has changed meanwhile: repeat the command");
	if (!result)
		await_agent(store->group);
	return result;
}

int run_confirm(struct store *store)
{
	struct inert inert;
	int result;

	result = check(store, &inert);
	if (!result && inert.mod)
		result = confirm(store, &inert);
	if (!result && print_json) {
		json_put_group(store->group);
		json_bool("changed", inert.mod);
		json_end();
	} else if (!result) {
		print("group %" PRIu32 ": %s\n", store->group, inert.mod ?
		      "confirmed: fencing, volumes, addresses and services may start" :
		      "there is nothing to confirm");
	}
	return result;
}
