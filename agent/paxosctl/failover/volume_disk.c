// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdlib.h>
#include "paxosctl/cli/subcommands.h"
#include "resource/placement.h"
#include "volume_disk.h"

/* Written with every record, so that one compare covers them all. */
#define VERSION_KEY	VOLUME_RECORDS "*"
#define VALUE		(sizeof(struct volume_record) + 96)
#define REPEAT_OPEN	"repeat paxosctl volume open on its holder"

static bool same(const char *a, const char *b)
{
	return *a && !strcmp(a, b);
}

static bool has_uuid(const struct content *content)
{
	return *content->uuid || *content->table;
}

static bool ranges_meet(const struct extent *a, const struct extent *b)
{
	return a->start < b->start + b->sectors && b->start < a->start + a->sectors;
}

static bool is_below(const struct extent *extent, const char *list)
{
	struct extent below;

	for (; (list = strstr(list, " below=")); list++)
		if (sscanf(list, " below=%" SCNu64 "+%" SCNu64 "@%199[!-~]", &below.start,
			   &below.sectors, below.disk) == 3 &&
		    same(extent->disk, below.disk) && ranges_meet(extent, &below))
			return true;
	return false;
}

/* Clones share their UUIDs, so those count only where an identity is missing. */
static bool overlap(const struct volume_disk *disk, const struct volume_record *record)
{
	const struct content *here = &disk->content, *there = &record->content;
	const struct extent *a = &disk->extent, *b = &record->extent;
	const bool ranges = ranges_meet(a, b);

	if (*a->disk && *b->disk)
		return (ranges && same(a->disk, b->disk)) || is_below(a, record->below) ||
		       is_below(b, disk->below);
	return same(here->uuid, there->uuid) ||
	       (ranges && (same(here->table, there->table) || same(here->local, there->local)));
}

/* Is there nothing to compare but the size? A record of 1.6 may be of any partition of @disk. */
static bool looks_alike(const struct volume_disk *disk, const struct volume_record *record)
{
	if ((*disk->extent.disk && *record->extent.disk) || (disk->read && has_uuid(&record->content)))
		return false;
	return disk->extent.sectors == record->extent.sectors ||
	       (!*disk->extent.disk && !*record->extent.disk && !*record->content.local);
}

/* A holder's mkfs outdates the recorded UUID, unless that is of a partition table outside the volume. */
static bool may_be_twin(const struct volume_disk *disk, const char *name,
			const struct volume_record *record)
{
	if ((*disk->extent.disk && *record->extent.disk) ||
	    (*record->content.table && record->extent.start) ||
	    disk->extent.sectors != record->extent.sectors)
		return false;
	for (size_t i = 0; disk->elsewhere && i < disk->elsewhere->n; i++)
		if (!strcmp(disk->elsewhere->list[i].name, name))
			return true;
	return false;
}

static bool is_identified(const struct volume_disk *disk)
{
	const struct content *here = &disk->content, *there = &disk->recorded.content;
	const bool in_place = disk->extent.start == disk->recorded.extent.start;

	if (*disk->extent.disk && disk->matches)
		return true;
	if (*there->uuid && !same(here->uuid, there->uuid))
		return false;
	if (*here->table && *there->table)
		return in_place && same(here->table, there->table);
	return *there->uuid || (in_place && same(here->local, there->local));
}

static void take_field(const char *value, const char *name, char field[VOLUME_UUID])
{
	const char *at = strstr(value, name);

	if (at)
		sscanf(at + strlen(name), "%79[!-~]", field);
}

static void take_record(struct volume_disk *disk, const struct paxos_pair *pair)
{
	const char *key = (const char *)pair->key.at + strlen(VOLUME_RECORDS);
	struct volume_record record = { 0 };
	struct extent *there = &record.extent;
	char name[PLACEMENT_NAME];

	if (strlen(pair->key.at) != pair->key.length)
		return;
	if (!strcmp(pair->key.at, VERSION_KEY))
		disk->version = pair->mod;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(key, "="), key);
	if (!placement_name_fits(name) ||
	    sscanf(pair->value.at, "start=%" SCNu64 " sectors=%" SCNu64 " disk=%199[!-~]",
		   &there->start, &there->sectors, there->disk) < 2)
		return;
	take_field(pair->value.at, " uuid=", record.content.uuid);
	take_field(pair->value.at, " table=", record.content.table);
	take_field(pair->value.at, " local=", record.content.local);
	snprintf(record.below, BLOCK_BELOW, "%s", strstr(pair->value.at, " below=") ?: "");
	if (!strcmp(key, disk->name))
		disk->recorded = record;
	if (!strcmp(name, disk->name))
		disk->matches |= !strcmp(disk->extent.disk, there->disk) &&
				 disk->extent.start == there->start;
	else if (overlap(disk, &record))
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "overlaps the volume %s on %s: use that name. If that volume is retired, run paxosctl volume forget %s",
			 name, *there->disk && *disk->extent.disk ? there->disk :
			 "this disk, or on a clone with the same UUID", name);
	else if (!strcmp(key, name) && looks_alike(disk, &record))
		snprintf(disk->lookalike, sizeof(disk->lookalike), "%.*s", PAXOS_VOLUME_NAME_MAX, name);
	else if (!strcmp(key, name) && may_be_twin(disk, name, &record))
		snprintf(disk->twin, sizeof(disk->twin), "%.*s", PAXOS_VOLUME_NAME_MAX, name);
}

/* Say in @disk->conflict if it is not known to be the volume's disk. */
static void check_candidate(struct volume_disk *disk)
{
	const struct content *here = &disk->content, *there = &disk->recorded.content;
	const bool first = !disk->recorded.extent.sectors && (!disk->held || *disk->extent.disk);
	const bool by_uuid = *there->uuid && !same(here->uuid, there->uuid);

	if (first && *disk->lookalike)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "may be the disk of the volume %s: no serial number or UUID tells them apart. Give both disks a serial number, or " REPEAT_OPEN " after mkfs",
			 disk->lookalike);
	else if (first && *disk->twin)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "may be the disk of the volume %s, which has the same size and which its holder may have formatted. Open %s on that host first, or while %s is closed",
			 disk->twin, disk->name, disk->twin);
	if (first || is_identified(disk))
		return;
	if (!has_uuid(there) || !disk->read)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "cannot be identified as the disk of %s: " REPEAT_OPEN ", after mkfs if the disk is new. Or confirm it here with volume check --same-disk",
			 disk->name);
	else
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "is another disk: %s %s %s. After a mkfs, " REPEAT_OPEN ", or see volume check --same-disk",
			 disk->name, by_uuid ? "has the UUID" : "is elsewhere, in the partition table",
			 by_uuid ? there->uuid : there->table);
}

/* A mistaken confirmation must not leave the real disk without its record. */
static void check_confirmed(struct volume_disk *disk)
{
	if (!disk->read || !has_uuid(&disk->recorded.content) || is_identified(disk) ||
	    (*disk->extent.disk && *disk->recorded.extent.disk))
		return;
	if (disk->held)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "has another UUID than %s, which another host holds. After a mkfs, " REPEAT_OPEN,
			 disk->name);
	else if (!has_uuid(&disk->content))
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "has no UUID, but %s has one. If the disk was wiped, run paxosctl volume forget %s",
			 disk->name, disk->name);
}

static int compare(struct store *store, struct volume_disk *disk, enum volume_claim claim)
{
	const struct extent *here = &disk->extent, *record = &disk->recorded.extent;
	const int result = store_call(store, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_LOCAL,
		.key = paxos_string(VOLUME_RECORDS),
	});

	*disk->below = '\0';
	block_below(here, disk->below);
	disk->version = 0;
	disk->matches = false;
	disk->recorded = (struct volume_record){ 0 };
	*disk->lookalike = '\0';
	*disk->twin = '\0';
	*disk->conflict = '\0';
	if (result)
		return result;
	for (size_t i = 0; i < store->result->n_pairs; i++)
		take_record(disk, &store->result->pairs[i]);
	if (*record->disk && !disk->matches && claim != VOLUME_CONFIRMED)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "is another disk: %s at sector %" PRIu64 ", while %s is on %s at sector %" PRIu64 ". If that is intended, see paxosctl volume forget, or volume check --same-disk",
			 *here->disk ? here->disk : "without an identity", here->start, disk->name,
			 record->disk, record->start);
	else if (here->sectors < record->sectors)
		snprintf(disk->conflict, sizeof(disk->conflict),
			 "has %" PRIu64 " sectors, but %s has %" PRIu64 ": rescan the disk. If the volume was shrunk, run paxosctl volume forget %s",
			 here->sectors, disk->name, record->sectors, disk->name);
	else if (!*disk->conflict && claim == VOLUME_CANDIDATE)
		check_candidate(disk);
	else if (!*disk->conflict && claim == VOLUME_CONFIRMED)
		check_confirmed(disk);
	return *disk->conflict ? wrong(store->arguments, "'%s' %s", disk->path, disk->conflict) :
				 EXIT_FINE;
}

static void print_record(char value[VALUE], const struct volume_record *record)
{
	snprintf(value, VALUE, "start=%" PRIu64 " sectors=%" PRIu64 " disk=%s uuid=%s table=%s local=%s%s",
		 record->extent.start, record->extent.sectors, record->extent.disk,
		 record->content.uuid, record->content.table, record->content.local, record->below);
}

/* The volume's record, with what @disk adds to it. */
static struct volume_record next_record(const struct volume_disk *disk, enum volume_claim claim)
{
	struct volume_record next = disk->recorded;

	if (!*next.extent.disk)
		next.extent = disk->extent;
	/* A standby's device may be larger than the volume. */
	next.extent.sectors = claim == VOLUME_CONFIRMED && disk->recorded.extent.sectors ?
			      disk->recorded.extent.sectors : disk->extent.sectors;
	/* A logical volume may have been moved. */
	if (same(next.extent.disk, disk->extent.disk))
		strcpy(next.below, disk->below);
	/* A holder may be in the middle of a mkfs. */
	if (!disk->read ||
	    (claim != VOLUME_CONFIRMED && has_uuid(&next.content) && !has_uuid(&disk->content)))
		return next;
	next.content = disk->content;
	if (has_uuid(&next.content))
		*next.content.local = '\0';
	/* Through an alias, the volume may start elsewhere. */
	if (next.extent.start != disk->extent.start)
		strcpy(next.content.table, disk->recorded.content.table);
	return next;
}

int volume_disk_verify(struct store *store, struct volume_disk *disk)
{
	return compare(store, disk, VOLUME_CANDIDATE);
}

/* The local replica is never older than the transaction that this client has just made. */
int volume_disk_record(struct store *store, struct volume_disk *disk, enum volume_claim claim)
{
	char key[PLACEMENT_KEY], alias_key[PLACEMENT_KEY + BLOCK_IDENTITY];
	char before[VALUE], value[VALUE], alias[VALUE];
	const struct extent *recorded = &disk->recorded.extent;
	struct volume_record next, other = { 0 };
	bool new_alias;
	int result;

	snprintf(key, sizeof(key), VOLUME_RECORDS "%s", disk->name);
	do {
		result = compare(store, disk, claim);
		if (result)
			return result;
		next = next_record(disk, claim);
		print_record(before, &disk->recorded);
		print_record(value, &next);
		new_alias = !disk->matches && recorded->sectors &&
			    (*recorded->disk || *disk->extent.disk);
		if (!new_alias && !strcmp(before, value))
			return EXIT_FINE;
		/* If the record gains an identity, the hosts that see none remain fit. */
		other.extent = *recorded->disk ? disk->extent : *recorded;
		snprintf(alias_key, sizeof(alias_key), "%s=%s", key, other.extent.disk);
		print_record(alias, &other);
		result = store_txn(store, (struct paxos_item[]){
			paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(VERSION_KEY),
				 PAXOS_KV_RELATION_EQUAL, disk->version),
			paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(VERSION_KEY), paxos_string(""), 0),
			paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(key), paxos_string(value), 0),
			paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(alias_key), paxos_string(alias), 0),
		}, new_alias ? 4 : 3);
	} while (!result && !store->result->succeeded);
	return result;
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
