// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <linux/paxos_keys.h>
#include "fence/roster.h"

#define KEY_MAX		(PATHS_WWID + 32)
#define VALUE_MAX	(ROSTER_DEVICE + 128)

static int take_host(void *context, const struct store_pair *pair)
{
	struct roster_host entry = { .lease = pair->lease, .mod = pair->mod };
	struct roster *roster = context;
	struct roster_host *hosts;

	if (!fence_host_parse(&entry.host, pair->value, pair->length))
		return 0;
	entry.record = sscanf(pair->key, PAXOS_KEYS_FENCE "%" SCNu64,
			      &entry.lease) == 1;
	hosts = reallocarray(roster->hosts, roster->n_hosts + 1, sizeof(entry));
	if (!hosts)
		return -ENOMEM;
	roster->hosts = hosts;
	hosts[roster->n_hosts++] = entry;
	return 0;
}

/* A value that cannot be parsed has no life, and its host will replace it. */
static void parse_value(struct announcement *said, const struct store_pair *pair)
{
	unsigned int wanted, registering, registered, reserved;
	char text[VALUE_MAX];
	uint64_t life;

	snprintf(text, sizeof(text), "%.*s", (int)pair->length,
		 (const char *)pair->value);
	if (sscanf(text, "life=%16" SCNx64 " wanted=%1u registering=%1u registered=%1u reserved=%1u device=%255[^\n]",
		   &life, &wanted, &registering, &registered, &reserved,
		   said->device) < 5)
		return;
	said->life = life;
	said->wanted = wanted;
	said->registering = registering;
	said->registered = registered;
	said->reserved = reserved;
}

static int take_announcement(void *context, const struct store_pair *pair)
{
	struct announcement entry = { .mod = pair->mod }, *said;
	struct roster *roster = context;

	if (sscanf(pair->key, ROSTER_DISKS "%159[!-.0-~]/%2" SCNu8, entry.wwid,
		   &entry.id) != 2)
		return 0;
	parse_value(&entry, pair);
	said = reallocarray(roster->said, roster->n_said + 1, sizeof(entry));
	if (!said)
		return -ENOMEM;
	roster->said = said;
	said[roster->n_said++] = entry;
	return 0;
}

int roster_read_inert(struct inert *inert, struct store *store, bool quorum)
{
	const struct paxos_result *result =
		inert_read(store->client, quorum ? 0 : PAXOS_F_LOCAL, inert);

	if (result->error)
		snprintf(store->error, sizeof(store->error), "%s", result->text);
	return result->error;
}

/* In this order: once a host's key is gone, it cannot begin to register. */
int roster_read(struct roster *roster, struct store *store, bool quorum)
{
	int result;

	memset(roster, 0, sizeof(*roster));
	result = store_list(store, FENCE_HOST_KEYS, quorum, take_host, roster);
	roster->revision = store->seen;
	return result ?:
	       store_list(store, PAXOS_KEYS_FENCE, false, take_host, roster) ?:
	       store_list(store, ROSTER_DISKS, false, take_announcement, roster) ?:
	       roster_read_inert(&roster->inert, store, false);
}

void roster_free(struct roster *roster)
{
	free(roster->hosts);
	free(roster->said);
}

const struct roster_host *roster_host(const struct roster *roster, uint64_t life,
				      bool record)
{
	unsigned int i;

	for (i = 0; i < roster->n_hosts; i++)
		if (roster->hosts[i].host.life == life &&
		    roster->hosts[i].record == record)
			return &roster->hosts[i];
	return NULL;
}

bool roster_lives(const struct roster *roster, uint64_t life)
{
	return roster_host(roster, life, false) ||
	       roster_host(roster, life, true);
}

const struct announcement *roster_said(const struct roster *roster,
				       const char *wwid, uint8_t id)
{
	unsigned int i;

	for (i = 0; i < roster->n_said; i++)
		if (roster->said[i].id == id &&
		    !strcmp(roster->said[i].wwid, wwid))
			return &roster->said[i];
	return NULL;
}

static struct store_if if_said(const struct announcement *said,
			       char key[KEY_MAX])
{
	snprintf(key, KEY_MAX, ROSTER_DISKS "%s/%u", said->wwid, said->id);
	return (struct store_if){ key, said->mod };
}

static struct store_if if_host(const struct roster_host *host, char key[KEY_MAX])
{
	if (host->record)
		snprintf(key, KEY_MAX, PAXOS_KEYS_FENCE "%" PRIu64, host->lease);
	else
		snprintf(key, KEY_MAX, FENCE_HOST_KEYS "%u", host->host.id);
	return (struct store_if){ key, host->mod };
}

int roster_announce(struct store *store, struct announcement *said,
		    const struct roster_host *present,
		    const struct roster_host *record)
{
	char keys[3][KEY_MAX], value[VALUE_MAX];
	struct store_if ifs[3] = { if_said(said, keys[0]) };
	struct store_change put = { .key = keys[0], .value = value };
	unsigned int n = 1;
	int result;

	if (present)
		ifs[n++] = if_host(present, keys[1]);
	if (record)
		ifs[n++] = if_host(record, keys[2]);
	put.length = snprintf(value, sizeof(value),
			      "life=%016" PRIx64 " wanted=%u registering=%u registered=%u reserved=%u device=%s",
			      said->life, said->wanted, said->registering,
			      said->registered, said->reserved, said->device);
	result = store_txn(store, ifs, n, &put, 1);
	if (result == 1)
		said->mod = store->seen;
	return result;
}

int roster_withdraw(struct store *store, const struct announcement *said)
{
	char key[KEY_MAX];
	const struct store_if same = if_said(said, key);
	const struct store_change forget = { .key = key };

	return store_txn(store, &same, 1, &forget, 1);
}
