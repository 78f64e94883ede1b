// SPDX-License-Identifier: GPL-2.0
/* volume list: who holds each volume, according to the store. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include "paxosctl/cli/subcommands.h"
#include "resource/placement.h"
#include "volume.h"

void volume_take(const struct paxos_pair *pair, void *arg)
{
	const size_t prefix = strlen(PAXOS_KEYS_VOLUME);
	struct volume volume = { .token = pair->mod };
	struct volumes *volumes = arg;
	char text[256];

	if (pair->key.length <= prefix ||
	    pair->key.length > prefix + PAXOS_VOLUME_NAME_MAX)
		return;
	memcpy(volume.name, (const char *)pair->key.at + prefix,
	       pair->key.length - prefix);
	snprintf(text, sizeof(text), "%.*s", (int)pair->value.length,
		 (const char *)pair->value.at);
	if (sscanf(text, "lease=%" SCNu64 " host=%64s since=%" SCNu64,
		   &volume.lease, volume.holder, &volume.since) < 1)
		return;
	volumes->list = reallocarray(volumes->list, volumes->n + 1, sizeof(volume));
	if (!volumes->list)
		abort();
	volumes->list[volumes->n++] = volume;
}

bool volume_find_host(struct volume *volume, const struct fence_view *view)
{
	unsigned int i;

	for (i = 0; i < view->n; i++) {
		const struct fence_entry *entry = &view->hosts[i];

		if (entry->lease != volume->lease)
			continue;
		volume->host = entry->host.id;
		volume->due = entry->state == FENCING_DUE;
		/* the name that paxosctl fence shows */
		strcpy(volume->holder, entry->host.name);
		return true;
	}
	return false;
}

/* A holder that was fenced leaves its key behind. */
static bool is_held(struct store *store, struct volume *volume,
		    const struct fence_view *view)
{
	const struct paxos_request lease = {
		.op = PAXOS_OP_LEASE, .lease = volume->lease,
	};

	return volume_find_host(volume, view) ||
	       (volume->lease &&
		paxos_call(store->client, &lease)->error != -EKEYEXPIRED);
}

/* Locks first: a host's record is older than its locks. */
int volumes_get(struct store *store, const char *name, struct volumes *volumes,
		struct fence_view *view, uint64_t *revision)
{
	char prefix[sizeof(PAXOS_KEYS_VOLUME) + PAXOS_VOLUME_NAME_MAX];
	size_t i, n = 0;
	int result;

	*volumes = (struct volumes){ 0 };
	snprintf(prefix, sizeof(prefix), PAXOS_KEYS_VOLUME "%s", name ?: "");
	result = store_each(store, prefix, volume_take, volumes);
	*revision = store->result->revision;
	result = result ?: fence_find_hosts(store, view);
	for (i = 0; !result && i < volumes->n; i++)
		if ((!name || !strcmp(volumes->list[i].name, name)) &&
		    is_held(store, &volumes->list[i], view))
			volumes->list[n++] = volumes->list[i];
	volumes->n = n;
	return result;
}

int volume_refuse(const struct arguments *arguments, const struct volume *volume,
		  bool maintenance)
{
	char *name = text_escaped(volume->holder, strlen(volume->holder));
	char holder[FENCE_NAME_MAX * 4 + 16];

	if (volume->host)
		snprintf(holder, sizeof(holder), "host %u (%s)", volume->host, name);
	else
		snprintf(holder, sizeof(holder), "host %s", name);
	free(name);
	if (maintenance)
		return wrong(arguments, "%s is held by %s, and maintenance mode prevents a takeover if that host is dead",
			     volume->name, holder);
	if (volume->due)
		return wrong(arguments, "%s is held by %s, which has lost its lease and is not fenced yet: see paxosctl fence",
			     volume->name, holder);
	return wrong(arguments, "%s is held by %s", volume->name, holder);
}

static const char *state_of(const struct volume *volume)
{
	return volume->due ? "to be fenced" : "held";
}

static void print_as_json(const struct volume *volume)
{
	json_put_object(NULL);
	json_bytes("volume", volume->name, strlen(volume->name));
	json_put_string("state", state_of(volume));
	json_maybe("host", unless_zero(volume->host));
	json_bytes("name", volume->holder, strlen(volume->holder));
	json_maybe("since", unless_zero(volume->since));
	json_number("token", volume->token);
	json_end();
}

static void add_row(struct table *table, const struct volume *volume)
{
	table_escaped(table, volume->name);
	table_cell(table, "%s", state_of(volume));
	table_maybe(table, unless_zero(volume->host));
	table_escaped(table, volume->holder);
	table_time(table, volume->since);
	table_cell(table, "%" PRIu64, volume->token);
}

void volumes_print(const struct volumes *volumes, const struct fence_view *view)
{
	struct table table = { .columns = 6, .right = 0x24 };
	size_t i;

	if (print_json) {
		for (i = 0; i < volumes->n; i++)
			print_as_json(&volumes->list[i]);
		return;
	}
	if (!volumes->n) {
		print("no volume is open on any host\n");
		return;
	}
	table_titles(&table, "VOLUME|STATE|HOST|NAME|SINCE|TOKEN");
	for (i = 0; i < volumes->n; i++)
		add_row(&table, &volumes->list[i]);
	table_print(&table, "");
	if (view->maintenance)
		print("maintenance mode: no host is fenced until paxosctl maintenance off\n");
}

static void print_standbys(struct store *store)
{
	const struct paxos_result *list = placement_list(store->client, NULL, PAXOS_F_LOCAL);
	static struct placement placement;

	for (size_t at = 0; placement_next(&placement, list, &at);) {
		for_each_host(id) {
			const struct host_report *report = &placement.hosts[id].report;

			if (report->role && placement_volume(&placement))
				print("standby for %s: host %u (%s) is %s%s\n",
				      placement_volume(&placement), id, report->name,
				      *report->trouble ? "unfit: " : "fit", report->trouble);
		}
	}
}

int run_volume_list(struct store *store)
{
	static struct fence_view view;
	struct volumes volumes;
	uint64_t revision;
	int result;

	result = volumes_get(store, NULL, &volumes, &view, &revision);
	if (!result) {
		volumes_print(&volumes, &view);
		fence_print_inert(&view.inert);
	}
	if (!result && !print_json)
		print_standbys(store);
	free(volumes.list);
	return result;
}
