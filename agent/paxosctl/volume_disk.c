// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include "common/placement.h"
#include "volume.h"
#include "volume_disk.h"

/* Written with every record, so that one compare covers them all. */
#define VERSION_KEY	VOLUME_RECORDS "*"

static bool overlap(const struct extent *a, const struct extent *b)
{
	return *a->disk && !strcmp(a->disk, b->disk) &&
	       a->start < b->start + b->sectors && b->start < a->start + a->sectors;
}

static void take_record(struct volume_disk *disk, const struct paxos_pair *pair)
{
	const char *key = (const char *)pair->key.at + strlen(VOLUME_RECORDS);
	const struct extent *here = &disk->extent;
	struct extent record = { .start = 0 };
	char name[PLACEMENT_NAME];

	if (strlen(pair->key.at) != pair->key.length)
		return;
	if (!strcmp(pair->key.at, VERSION_KEY))
		disk->version = pair->mod;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(key, "="), key);
	if (!placement_name_fits(name) ||
	    sscanf(pair->value.at, "start=%" SCNu64 " sectors=%" SCNu64 " disk=%199[!-~]",
		   &record.start, &record.sectors, record.disk) < 2)
		return;
	if (!strcmp(key, disk->name))
		disk->recorded = record;
	if (!strcmp(name, disk->name))
		disk->matches |= !strcmp(here->disk, record.disk) && here->start == record.start;
	else if (overlap(here, &record))
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "overlaps the volume %s on %s: use that name. If that volume is retired, run paxosctl volume forget %s",
			 name, record.disk, name);
}

static int compare(struct store *store, struct volume_disk *disk, bool alias)
{
	const struct extent *here = &disk->extent, *record = &disk->recorded;
	const int result = store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(VOLUME_RECORDS),
	});

	*disk = (struct volume_disk){ .name = disk->name, .path = disk->path, .extent = *here };
	for (size_t i = 0; !result && i < store->result->n_pairs; i++)
		take_record(disk, &store->result->pairs[i]);
	disk->current = here->sectors == record->sectors && (*record->disk || !*here->disk);
	disk->matches |= !*record->disk;
	if (!disk->matches && !alias)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "is another disk: %s at sector %" PRIu64 ", while %s is on %s at sector %" PRIu64 ". If that is intended, see paxosctl volume forget, or volume check --same-disk",
			 *here->disk ? here->disk : "without an identity", here->start, disk->name,
			 record->disk, record->start);
	else if (here->sectors < record->sectors)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "has %" PRIu64 " sectors, but %s has %" PRIu64 ": rescan the disk. If the volume was shrunk, run paxosctl volume forget %s",
			 here->sectors, disk->name, record->sectors, disk->name);
	if (*disk->conflict)
		return wrong(store->arguments, "'%s' %s", disk->path, disk->conflict);
	return result;
}

static int write_record(struct store *store, const struct volume_disk *disk, bool alias)
{
	const struct extent *place = *disk->recorded.disk && !alias ? &disk->recorded : &disk->extent;
	char key[PLACEMENT_KEY + BLOCK_IDENTITY], value[BLOCK_IDENTITY + 64];

	snprintf(key, sizeof(key), VOLUME_RECORDS "%s%s%s", disk->name, alias ? "=" : "",
		 alias ? place->disk : "");
	snprintf(value, sizeof(value), "start=%" PRIu64 " sectors=%" PRIu64 " disk=%s",
		 place->start, disk->extent.sectors, place->disk);
	return store_txn(store, (struct paxos_item[]){
		paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(VERSION_KEY), PAXOS_KV_RELATION_EQUAL,
			 disk->version),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(VERSION_KEY), paxos_string(""), 0),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), paxos_string(value), 0),
	}, 3);
}

/* The local replica is never older than the transaction that this client has just made. */
static int update(struct store *store, struct volume_disk *disk, bool alias)
{
	int result;

	do {
		result = compare(store, disk, alias);
		if (result || (alias ? disk->matches : disk->current))
			return result;
		result = write_record(store, disk, alias);
	} while (!result && !store->result->succeeded);
	return result;
}

int volume_disk_verify(struct store *store, struct volume_disk *disk)
{
	return compare(store, disk, false);
}

int volume_disk_record(struct store *store, struct volume_disk *disk)
{
	return update(store, disk, false);
}

int volume_disk_alias(struct store *store, struct volume_disk *disk)
{
	return update(store, disk, true);
}

/* Only the record keeps a standby from opening a wrong disk. Those of a service name the volume. */
static int check_standbys(struct store *store, const char *name)
{
	const struct paxos_result *list = placement_list(store->client, NULL, PAXOS_F_LOCAL);
	static struct placement placement;
	char unfit[PLACEMENT_KEY];

	snprintf(unfit, sizeof(unfit), "volume %s: ", name);
	for (size_t at = 0; placement_next(&placement, list, &at);) {
		const char *volume = placement_volume(&placement);

		for_each_host(id) {
			const struct host_report *report = &placement.hosts[id].report;

			if (volume ? report->role && !strcmp(volume, name) :
				     !strncmp(report->trouble, unfit, strlen(unfit)))
				return wrong(store->arguments, "host %u (%s) could open %s at once: stop paxos-%s@%s there first",
					     id, report->name, name, volume ? "volume" : "failover",
					     volume ?: placement.name);
		}
	}
	return store_complain(store, list->error, list->text);
}

static int forget(struct store *store, const char *name)
{
	char record[PLACEMENT_KEY], aliases[PLACEMENT_KEY];
	char lock[PLACEMENT_NAME], standbys[PLACEMENT_KEY];
	static struct fence_view view;
	struct volumes volumes;
	uint64_t revision;
	int result;

	snprintf(record, sizeof(record), VOLUME_RECORDS "%s", name);
	snprintf(aliases, sizeof(aliases), VOLUME_RECORDS "%s=", name);
	snprintf(lock, sizeof(lock), PAXOS_VOLUME_LOCK "%s", name);
	result = volumes_get(store, name, &volumes, &view, &revision);
	if (!result && volumes.n)
		result = volume_refuse(store->arguments, volumes.list, false);
	free(volumes.list);
	result = result ?: check_standbys(store, name);
	if (result)
		return result;
	result = store_txn(store, (struct paxos_item[]){
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, paxos_string(record)),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE_PREFIX,
			 placement_key(standbys, lock, NULL, 0)),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE_PREFIX,
			 paxos_string(aliases)),
	}, 3);
	if (!result && !store->result->count)
		return wrong(store->arguments, "no volume is called %s", name);
	return result;
}

int run_volume_forget(const struct arguments *arguments)
{
	const char *name = arguments->operands[0];
	struct store store;
	int result;

	if (volume_check_name(arguments, name) || store_open(arguments, &store))
		return EXIT_ERROR;
	result = forget(&store, name);
	store_close(&store);
	if (!result && !print_json)
		print("%s is forgotten\n", name);
	return result;
}
