// SPDX-License-Identifier: GPL-2.0
/* maintenance: suspend fencing on all hosts, and wait until each has confirmed. */
#include <inttypes.h>
#include "base/config_lines.h"
#include "fence.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/cli/view.h"

/* It must work in a store that is full, or flooded with requests. */
static int switch_mode(struct store *store, bool on)
{
	const struct paxos_bytes key = paxos_string(PAXOS_KEYS_MAINTENANCE);
	const struct paxos_item item = on ?
		paxos_put(PAXOS_KV_SECTION_THEN, key, paxos_string("on"), 0) :
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, key);

	paxos_client_set_reserve(store->client, PAXOS_KV_RESERVE_ALL);
	return store_txn(store, &item, 1);
}

/* Has this host yet to follow the group's mode? A dead one need not. */
static bool lags(const struct fence_view *view, unsigned int i)
{
	const struct fence_entry *entry = &view->hosts[i];

	return entry->state != FENCING_DUE &&
	       (entry->host.mode == FENCE_SUSPENDED) != view->maintenance;
}

static bool any_lags(const struct fence_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n; i++)
		if (lags(view, i))
			return true;
	return false;
}

static void print_mode(const struct fence_view *view)
{
	unsigned int i;

	if (!print_json) {
		print("group %" PRIu32 ": maintenance mode is %s\n", view->group,
		      view->maintenance ?
		      "on: no host is fenced until paxosctl maintenance off" :
		      "off");
		return;
	}
	json_put_group(view->group);
	json_bool("maintenance", view->maintenance);
	json_put_array("unconfirmed");
	for (i = 0; i < view->n; i++)
		if (lags(view, i))
			json_number(NULL, view->hosts[i].host.id);
	json_end();
	json_end();
}

static int report(const struct store *store, const struct fence_view *view)
{
	int result = EXIT_FINE;
	unsigned int i;

	print_mode(view);
	for (i = 0; i < view->n; i++)
		if (lags(view, i))
			result = wrong(store->arguments, "host %u (%s) has not confirmed, so %s. Is it up, and do paxosd and paxos-dlm of this build run there?",
				       view->hosts[i].host.id,
				       view->hosts[i].host.name,
				       view->maintenance ?
				       "it may still reset itself" :
				       "it would not reset itself");
	return result;
}

int run_maintenance(const struct arguments *arguments)
{
	const char *word = arguments->n_operands ? arguments->operands[0] : NULL;
	static struct fence_view view;
	struct store store;
	bool on = false;
	uint64_t end;
	int result;

	if (word && !config_bool(word, &on))
		return wrong(arguments, "'%s': this must be on or off", word);
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	view.group = store.group;
	result = word ? switch_mode(&store, on) : EXIT_FINE;
	end = now_ms() + store.timeout;
	while (!result) {
		result = fence_find_hosts(&store, &view);
		if (!word || !any_lags(&view) || now_ms() >= end)
			break;
		change_nap();
	}
	if (!result)
		result = report(&store, &view);
	if (!result && word && view.maintenance != on)
		result = wrong(arguments, "somebody else has changed the mode meanwhile");
	store_close(&store);
	return result;
}
