// SPDX-License-Identifier: GPL-2.0
/* fence: the lease of this host, what follows from it, and who must be fenced. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "fence.h"
#include "recipe.h"
#include "print.h"
#include "view.h"

const struct option_spec fence_options[] = {
	OPTION_GROUP,
	OPTION_TIMEOUT,
	{ "off", 0, "HOST", "you have made sure that this host is off" },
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

static void print_times(const struct fence_view *view)
{
	struct fence_times times;

	find_times(view, &times);
	if (view->waits) {
		print("  it is kept every %g s; if that fails, this host waits for a quorum\n",
		      times.keep / 1000.0);
		return;
	}
	print("  it is kept every %g s; if that fails, then after the last keep\n",
	      times.keep / 1000.0);
	print("  %6g s  kernel subsystems are told to stop writing\n",
	      times.stop / 1000.0);
	print("  %6g s  the kernel restarts this host\n",
	      times.restart / 1000.0);
	if (view->watchdog)
		print("  %6g s  the watchdog has reset it, if the kernel could not\n",
		      times.reset / 1000.0);
	print("  %6g s  others may take over\n", times.lease / 1000.0);
}

static void print_self(const struct fence_view *view)
{
	if (!view->lease) {
		print("group %" PRIu32 ": this host has no lease: paxos-dlm does not run\n",
		      view->group);
		return;
	}
	if (!view->remaining && !view->armed) {
		print("group %" PRIu32 ": this host has lost its lease, while nothing relied on it\n",
		      view->group);
		return;
	}
	print("group %" PRIu32 ": this host has a lease of %g s, kept %g s ago, and is %s\n",
	      view->group, view->ttl / 1000.0, view->age / 1000.0,
	      view->armed ? "armed" : "not armed: nothing relies on it");
	print_times(view);
}

static void print_hosts(const struct fence_view *view)
{
	static const char *const heads[] = {
		"HOST", "NAME", "STATE", "LEASE", "WATCHDOG", "PROGRAM",
		"DISKS", "NO QUORUM",
	};
	struct table table = { .columns = 8, .right = 0x59 };
	unsigned int i;

	for (i = 0; i < table.columns; i++)
		table_cell(&table, "%s", heads[i]);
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

	json_array("hosts");
	for (i = 0; i < view->n; i++) {
		const struct fence_host *host = &view->hosts[i].host;

		json_object(NULL);
		json_number("host", host->id);
		json_string("name", host->name);
		json_string("state", states[view->hosts[i].state]);
		json_number("lease", view->hosts[i].lease);
		json_number("lease_ms", host->lease_ms);
		json_number("watchdog_ms", host->watchdog_ms);
		json_bool("program", host->program);
		json_number("disks", host->disks);
		json_string("no_quorum", modes[host->mode]);
		json_end();
	}
	json_end();
}

static void print_as_json(const struct fence_view *view)
{
	struct fence_times times;

	find_times(view, &times);
	json_object(NULL);
	json_number("group", view->group);
	json_bool("maintenance", view->maintenance);
	if (view->lease) {
		json_number("lease", view->lease);
		json_number("lease_ms", view->ttl);
		json_number("age_ms", view->age);
		json_number("remaining_ms", view->remaining);
		json_bool("armed", view->armed);
		json_bool("waits", view->waits);
		if (view->period)
			json_number("took_ms", view->took);
		else
			json_null("took_ms");
		json_number("watchdog_ms", view->watchdog);
		json_number("keep_ms", times.keep);
		json_number("stop_ms", times.stop);
		json_number("restart_ms", times.restart);
		json_number("reset_ms", times.reset);
	} else {
		json_null("lease");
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
	if (view->maintenance)
		print("maintenance mode: no host is fenced until paxosctl maintenance off\n");
	if (view->n) {
		print("\n");
		print_hosts(view);
	}
}

/* --- Asking ----------------------------------------------------------------- */

static uint64_t number(const struct nlattr *attr)
{
	return attr ? nla_get_u64(attr) : 0;
}

static int take_self(struct nlmsghdr *message, void *arg)
{
	struct nlattr *attrs[PAXOS_KV_A_MAX + 1];
	struct fence_view *view = arg;

	if (genlmsg_parse(message, 0, attrs, PAXOS_KV_A_MAX, NULL))
		return -1;
	view->lease = number(attrs[PAXOS_KV_A_LEASE]);
	view->ttl = number(attrs[PAXOS_KV_A_TTL]);
	view->age = number(attrs[PAXOS_KV_A_AGE]);
	view->remaining = number(attrs[PAXOS_KV_A_REMAINING]);
	view->armed = attrs[PAXOS_KV_A_ARMED] &&
		      nla_get_u8(attrs[PAXOS_KV_A_ARMED]);
	view->waits = attrs[PAXOS_KV_A_WAITS] &&
		      nla_get_u8(attrs[PAXOS_KV_A_WAITS]);
	view->period = number(attrs[PAXOS_KV_A_PERIOD]);
	view->took = number(attrs[PAXOS_KV_A_TOOK]);
	view->watchdog = attrs[PAXOS_KV_A_TIMEOUT] ?
		nla_get_u32(attrs[PAXOS_KV_A_TIMEOUT]) : 0;
	return 0;
}

static void add_host(struct fence_view *view, struct nlattr **pair,
		     uint64_t lease, enum fencing state)
{
	struct nlattr *value = pair[PAXOS_KV_A_PAIR_VALUE];
	struct fence_entry *entry = view->hosts;
	unsigned int i;

	for (i = 0; i < view->n && view->hosts[i].lease != lease; i++)
		;
	if (i == FENCE_HOSTS ||
	    !fence_host_parse(&entry[i].host, nla_data(value), nla_len(value)))
		return;
	entry[i].lease = lease;
	entry[i].state = state;
	view->n += i == view->n;
}

static void take_record(struct nlattr **pair, void *arg)
{
	const struct nlattr *key = pair[PAXOS_KV_A_PAIR_KEY];
	const int prefix = strlen(PAXOS_KEYS_FENCE);
	char text[24];

	snprintf(text, sizeof(text), "%.*s", nla_len(key) - prefix,
		 (const char *)nla_data(key) + prefix);
	add_host(arg, pair, strtoull(text, NULL, 10), FENCING_DUE);
}

/* A host that has both a lease and a record is armed. */
static void take_host(struct nlattr **pair, void *arg)
{
	const uint64_t lease = number(pair[PAXOS_KV_A_PAIR_LEASE]);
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

static void take_any(struct nlattr **pair, void *arg)
{
	(void)pair;
	*(bool *)arg = true;
}

/* Records first: a host's own key is older, and ends with its lease. */
int fence_find_hosts(const struct store *store, struct fence_view *view)
{
	uint64_t revision;
	int result;

	view->n = 0;
	view->maintenance = false;
	result = recipe_each(store, PAXOS_KEYS_FENCE, &revision, take_record,
			     view) ?:
		 recipe_each(store, FENCE_HOST_KEYS, &revision, take_host,
			     view) ?:
		 store_known(store, PAXOS_KEYS_MAINTENANCE, 0, take_any,
			     &view->maintenance);
	qsort(view->hosts, view->n, sizeof(*view->hosts), by_id);
	return result;
}

/* --- Removing a member ------------------------------------------------------ */

static void take_lease(struct nlattr **pair, void *arg)
{
	*(uint64_t *)arg = number(pair[PAXOS_KV_A_PAIR_LEASE]);
}

/* Any request would make this host hold the store. */
static bool holds_store(const struct asking *asking)
{
	static struct group_view view;
	unsigned int i;

	if (view_get(asking->kernel, asking->group, &view))
		return false;
	for (i = 0; i < view.n_consumers; i++)
		if (!strcmp(view.consumers[i].name, "kv"))
			return true;
	return false;
}

/* A broken store must not prevent the removal that repairs the group. */
int fence_check_removal(const struct asking *asking, uint8_t id)
{
	struct store store;
	bool armed = false;
	uint64_t lease = 0;
	char key[64];

	if (!holds_store(asking))
		return EXIT_FINE;
	if (store_open(asking->arguments, &store))
		return EXIT_ERROR;
	store.quiet = true;
	snprintf(key, sizeof(key), FENCE_HOST_KEYS "%u", id);
	store_known(&store, key, 0, take_lease, &lease);
	snprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%" PRIu64, lease);
	store_known(&store, key, 0, take_any, &armed);
	store_close(&store);
	if (!armed)
		return EXIT_FINE;
	return wrong(asking->arguments, "host %u is armed, and would be reset: first unmount its shared filesystems. If it is dead, try again when its lease has ended (paxosctl fence)",
		     id);
}

/* --- A person says that a host is off --------------------------------------- */

static int declare_off(const struct store *store, const struct fence_entry *entry)
{
	struct nl_msg *request = store_request(store, PAXOS_KV_CMD_TXN);
	struct changed changed = { 0 };
	char key[64];

	snprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%" PRIu64, entry->lease);
	item_put(request, PAXOS_KV_SECTION_THEN, 0, PAXOS_KV_OPERATION_DELETE,
		 key, NULL, 0, 0);
	snprintf(key, sizeof(key), FENCE_CLAIM_KEYS "%" PRIu64, entry->lease);
	item_put(request, PAXOS_KV_SECTION_THEN, 0, PAXOS_KV_OPERATION_DELETE,
		 key, NULL, 0, 0);
	return store_change(store, request, &changed);
}

static int off(const struct store *store, const struct fence_view *view,
	       uint64_t id)
{
	unsigned int i, n = 0;
	int result = EXIT_FINE;

	for (i = 0; i < view->n && !result; i++) {
		const struct fence_entry *entry = &view->hosts[i];

		if (entry->host.id != id)
			continue;
		if (entry->state == FENCING_ARMED && view->maintenance)
			return wrong(store->arguments, "host %" PRIu64 " (%s) keeps its lease in maintenance mode: first run paxosctl maintenance off",
				     id, entry->host.name);
		if (entry->state == FENCING_ARMED)
			return wrong(store->arguments, "host %" PRIu64 " (%s) still has its lease: if it is off, that ends within %g s: try again then",
				     id, entry->host.name,
				     entry->host.lease_ms / 500.0);
		if (entry->state != FENCING_DUE)
			continue;
		result = declare_off(store, entry);
		n++;
	}
	if (n)
		return result;
	return wrong(store->arguments, "host %" PRIu64 " need not be fenced",
		     id);
}

int run_fence(const struct arguments *arguments)
{
	static struct fence_view view;
	struct nl_msg *request;
	struct store store;
	uint64_t host = 0;
	int result;

	if (argument_number(arguments, "off", 1, 64, &host) ||
	    store_open(arguments, &store))
		return EXIT_ERROR;
	view.group = store.group;
	request = store_request(&store, PAXOS_KV_CMD_FENCE_GET);
	if (kernel_call(store.kernel, request, REPLY_ONE, take_self, &view)) {
		result = store_complain(&store);
	} else {
		result = fence_find_hosts(&store, &view);
		if (!host)
			fence_print(&view);
		else if (!result)
			result = off(&store, &view, host);
	}
	store_close(&store);
	return result;
}
