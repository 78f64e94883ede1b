// SPDX-License-Identifier: GPL-2.0
/* fence: the lease of this host, what follows from it, and who must be fenced. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "fence.h"
#include "hosts.h"
#include "paxosctl/cli/subcommands.h"
#include "paxosctl/store/recipe.h"
#include "paxosctl/cli/print.h"
#include "paxosctl/cli/view.h"

const struct option_spec fence_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "off", 0, "HOST", "confirm that HOST is powered off" },
	OPTION_END
};

static const char *const states[] = {
	[FENCING_IDLE] = "idle",
	[FENCING_ARMED] = "armed",
	[FENCING_DUE] = "to be fenced",
};

static const char *const modes[FENCE_MODES] = {
	[FENCE_RESETS] = "reset",
	[FENCE_FREEZES] = "freeze",
	[FENCE_SUSPENDED] = "maintenance",
};

/* --- Showing ---------------------------------------------------------------- */

static void find_times(const struct fence_view *view, struct fence_times *times)
{
	fence_times(times, view->ttl, view->watchdog);
	/* as modules do that do not say it */
	times->keep = view->period ?: view->ttl / 4;
}

/* The kernel also feeds one that the others do not rely on. */
static bool watchdog_counts(const struct fence_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n; i++)
		if (view->hosts[i].lease == view->lease)
			return view->hosts[i].host.watchdog_ms;
	return view->watchdog;
}

static void print_times(const struct fence_view *view)
{
	struct fence_times times;

	find_times(view, &times);
	if (view->waits) {
		print("  it is renewed every %g s; if that fails, this host waits for a quorum\n",
		      times.keep / 1000.0);
		return;
	}
	print("  it is renewed every %g s; if that fails, then after the last renewal\n",
	      times.keep / 1000.0);
	print("  %6g s  kernel subsystems are told to stop writing\n",
	      times.stop / 1000.0);
	print("  %6g s  the kernel restarts this host\n",
	      times.restart / 1000.0);
	if (watchdog_counts(view))
		print("  %6g s  the watchdog has reset it, if the kernel could not\n",
		      times.reset / 1000.0);
	print("  %6g s  others may take over\n", times.lease / 1000.0);
}

void fence_print_inert(const struct inert *inert)
{
	if (inert->cause && !print_json)
		print("waits: %s\n", inert->why);
}

static void print_self(const struct fence_view *view)
{
	if (!view->lease) {
		print("group %" PRIu32 ": this host has no lease%s\n", view->group,
		      view->inert.mod ? "" : ": paxos-dlm does not run");
		return;
	}
	if (!view->remaining && !view->armed) {
		print("group %" PRIu32 ": this host has lost its lease, while nothing relied on it\n",
		      view->group);
		return;
	}
	print("group %" PRIu32 ": this host has a lease of %g s, renewed %g s ago, and is %s\n",
	      view->group, view->ttl / 1000.0, view->age / 1000.0,
	      view->armed ? "armed" : "not armed: nothing relies on it");
	print_times(view);
}

static void print_hosts(const struct fence_view *view)
{
	struct table table = { .columns = 8, .right = 0x59 };
	unsigned int i;

	table_titles(&table, "HOST|NAME|STATE|LEASE|WATCHDOG|PROGRAM|DISKS|NO QUORUM");
	for (i = 0; i < view->n; i++) {
		const struct fence_host *host = &view->hosts[i].host;

		table_cell(&table, "%u", host->id);
		table_cell(&table, "%s", host->name);
		table_cell(&table, "%s", states[view->hosts[i].state]);
		table_cell(&table, "%g s", host->lease_ms / 1000.0);
		if (host->watchdog_ms)
			table_cell(&table, "%g s", host->watchdog_ms / 1000.0);
		else
			table_cell(&table, "-");
		table_cell(&table, "%s", host->program ? "yes" : "-");
		table_cell(&table, "%u", host->disks);
		table_cell(&table, "%s", modes[host->mode]);
	}
	table_print(&table, "");
}

static void json_hosts(const struct fence_view *view)
{
	unsigned int i;

	json_put_array("hosts");
	for (i = 0; i < view->n; i++) {
		const struct fence_host *host = &view->hosts[i].host;

		json_put_object(NULL);
		json_number("host", host->id);
		json_put_string("name", host->name);
		json_put_string("state", states[view->hosts[i].state]);
		json_number("lease", view->hosts[i].lease);
		json_number("lease_ms", host->lease_ms);
		json_number("watchdog_ms", host->watchdog_ms);
		json_bool("program", host->program);
		json_number("disks", host->disks);
		json_put_string("no_quorum", modes[host->mode]);
		json_end();
	}
	json_end();
}

static void print_as_json(const struct fence_view *view)
{
	struct fence_times times;

	find_times(view, &times);
	json_put_group(view->group);
	json_bool("maintenance", view->maintenance);
	if (view->inert.cause)
		json_put_string("inert", view->inert.why);
	if (view->lease) {
		json_number("lease", view->lease);
		json_number("lease_ms", view->ttl);
		json_number("age_ms", view->age);
		json_number("remaining_ms", view->remaining);
		json_bool("armed", view->armed);
		json_bool("waits", view->waits);
		json_maybe("took_ms", (struct maybe){ view->period, view->took });
		json_number("watchdog_ms", view->watchdog);
		json_number("keep_ms", times.keep);
		json_number("stop_ms", times.stop);
		json_number("restart_ms", times.restart);
		json_number("reset_ms", times.reset);
	} else {
		json_put_null("lease");
	}
	json_hosts(view);
	json_end();
}

void fence_print(const struct fence_view *view)
{
	if (print_json) {
		print_as_json(view);
		return;
	}
	print_self(view);
	fence_print_inert(&view->inert);
	if (view->maintenance)
		print("maintenance mode: no host is fenced until paxosctl maintenance off\n");
	if (view->n) {
		print("\n");
		print_hosts(view);
	}
}

/* --- Asking ----------------------------------------------------------------- */

static void take_self(struct fence_view *view, const struct paxos_result *self)
{
	view->lease = self->lease;
	view->ttl = self->ttl;
	view->age = self->fence.age;
	view->remaining = self->remaining;
	view->armed = self->fence.armed;
	view->waits = self->fence.waits;
	view->period = self->fence.period;
	view->took = self->fence.took;
	view->watchdog = self->fence.watchdog;
}

static void add_host(struct fence_view *view, const struct paxos_pair *pair,
		     uint64_t lease, enum fencing state)
{
	struct fence_entry *entry = view->hosts;
	unsigned int i;

	for (i = 0; i < view->n && view->hosts[i].lease != lease; i++)
		;
	if (i == FENCE_HOSTS ||
	    !fence_host_parse(&entry[i].host, pair->value.at, pair->value.length))
		return;
	entry[i].lease = lease;
	entry[i].state = state;
	view->n += i == view->n;
}

static void take_record(const struct paxos_pair *pair, void *arg)
{
	const int prefix = strlen(PAXOS_KEYS_FENCE);
	char text[24];

	snprintf(text, sizeof(text), "%.*s", (int)pair->key.length - prefix,
		 (const char *)pair->key.at + prefix);
	add_host(arg, pair, strtoull(text, NULL, 10), FENCING_DUE);
}

/* A host that has both a lease and a record is armed. */
static void take_host(const struct paxos_pair *pair, void *arg)
{
	const uint64_t lease = pair->lease;
	struct fence_view *view = arg;
	enum fencing state = FENCING_IDLE;
	unsigned int i;

	for (i = 0; i < view->n; i++)
		if (view->hosts[i].lease == lease)
			state = FENCING_ARMED;
	add_host(view, pair, lease, state);
}

static int by_id(const void *a, const void *b)
{
	const struct fence_entry *left = a, *right = b;

	return left->host.id != right->host.id ?
		       left->host.id - right->host.id :
		       (left->lease > right->lease) -
		       (left->lease < right->lease);
}

/* Records first: a host's own key is older, and ends with its lease. */
int fence_find_hosts(struct store *store, struct fence_view *view)
{
	const struct paxos_request mode = {
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_LOCAL,
		.key = paxos_string(PAXOS_KEYS_MAINTENANCE),
	};
	int result;

	view->n = 0;
	result = recipe_each(store, PAXOS_KEYS_FENCE, take_record, view) ?:
		 recipe_each(store, FENCE_HOST_KEYS, take_host, view) ?:
		 store_call(store, &mode);
	view->maintenance = !result && store->result->n_pairs;
	qsort(view->hosts, view->n, sizeof(*view->hosts), by_id);
	if (result)
		return result;
	store->result = inert_read(store->client, PAXOS_F_LOCAL, &view->inert);
	return store_complain(store, store->result->error, store->result->text);
}

bool fence_holds_store(const struct group_state *state)
{
	unsigned int i;

	for (i = 0; i < state->n_consumers; i++)
		if (!strcmp(state->consumers[i].name, "kv"))
			return true;
	return false;
}

bool fence_is_armed(struct store *store, uint8_t id, struct fence_host *host)
{
	const struct paxos_result *found;
	char key[64];

	snprintf(key, sizeof(key), FENCE_HOST_KEYS "%u", id);
	found = store_known(store, key, 0);
	if (!found->n_pairs)
		return false;
	if (!fence_host_parse(host, found->pairs->value.at, found->pairs->value.length))
		*host = (struct fence_host){ .id = id, .name = "?" };
	snprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%" PRIu64, found->pairs->lease);
	return store_known(store, key, 0)->n_pairs;
}

/* --- Removing a member ------------------------------------------------------ */

/* This host catches up if it can. But a broken store must not prevent the removal that repairs the group. */
int fence_check_removal(const struct asking *asking, uint8_t id)
{
	static struct group_state state;
	struct fence_host host;
	struct store store;
	bool armed;

	if (view_get(asking->kernel, asking->group, &state) || !fence_holds_store(&state))
		return EXIT_FINE;
	if (store_open(asking->arguments, &store))
		return EXIT_ERROR;
	paxos_call(store.client, &(struct paxos_request){ .op = PAXOS_OP_BARRIER });
	armed = fence_is_armed(&store, id, &host);
	store_close(&store);
	if (!armed)
		return EXIT_FINE;
	return wrong(asking->arguments, "host %u is armed, and would be reset: first unmount its shared filesystems and close its volumes. If it is dead, try again when its lease has ended (paxosctl fence)",
		     id);
}

/* --- A person says that a host is off --------------------------------------- */

static int declare_off(struct store *store, const struct fence_entry *entry)
{
	struct paxos_item items[2];
	char record[64], claim[64];

	snprintf(record, sizeof(record), PAXOS_KEYS_FENCE "%" PRIu64, entry->lease);
	snprintf(claim, sizeof(claim), FENCE_CLAIM_KEYS "%" PRIu64, entry->lease);
	items[0] = paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE,
			    paxos_string(record));
	items[1] = items[0];
	items[1].key = paxos_string(claim);
	return store_txn(store, items, 2);
}

static int off(struct store *store, const struct fence_view *view, const char *host)
{
	unsigned int i, n = 0;
	uint8_t id;
	int result = host_find(store->arguments, store->group, host, 0, &id);

	if (result)
		return result;
	for (i = 0; i < view->n && !result; i++) {
		const struct fence_entry *entry = &view->hosts[i];

		if (entry->host.id != id)
			continue;
		if (entry->state == FENCING_ARMED && view->maintenance)
			return wrong(store->arguments, "host %u (%s) keeps its lease in maintenance mode: first run paxosctl maintenance off",
				     id, entry->host.name);
		if (entry->state == FENCING_ARMED)
			return wrong(store->arguments, "host %u (%s) still has its lease: if it is off, that ends within %g s: try again then",
				     id, entry->host.name,
				     entry->host.lease_ms / 500.0);
		if (entry->state != FENCING_DUE)
			continue;
		result = declare_off(store, entry);
		n++;
	}
	if (n)
		return result;
	return wrong(store->arguments, "host %u need not be fenced", id);
}

int run_fence(struct store *store)
{
	const char *host = argument(store->arguments, "off");
	static struct fence_view view;
	int result;

	view.group = store->group;
	result = store_call(store,
			    &(struct paxos_request){ .op = PAXOS_OP_FENCE_GET });
	if (!result) {
		take_self(&view, store->result);
		result = fence_find_hosts(store, &view);
		if (!host)
			fence_print(&view);
		else if (!result)
			result = off(store, &view, host);
	}
	return result;
}
