// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include "base/say.h"
#include "fence/takeover.h"

/* A marked key is "pax", 16 bits of the mark, and 24 bits of the boot. */
#define MARKED		0x706178ULL
#define KEY_MAX		(sizeof(INERT_TAKEN) + PATHS_WWID)

uint64_t takeover_life(uint64_t boot, uint16_t mark)
{
	if (!mark)
		return boot;
	return MARKED << 40 | (uint64_t)mark << 24 | ((boot ^ boot >> 24 ^ boot >> 48) & 0xffffff);
}

static uint16_t mark_of(uint64_t key)
{
	return key >> 40 == MARKED ? key >> 24 : 0;
}

static bool is_foreign(const struct disk_round *round, uint64_t key)
{
	const struct roster *roster = &round->roster;

	for (unsigned int i = 0; i < roster->n_said; i++)
		if (roster->said[i].life == key)
			return false;
	return key != round->life && !roster_lives(roster, key) &&
	       (!mark_of(key) || mark_of(key) != roster->inert.mark);
}

static int take_any(void *context, const struct store_pair *pair)
{
	(void)context;
	(void)pair;
	return 1;
}

static const char *taken_key(const struct disk *disk, char key[KEY_MAX])
{
	snprintf(key, KEY_MAX, INERT_TAKEN "%s", disk->paths.wwid);
	return key;
}

int takeover_read(struct disk *disk, struct disk_round *round)
{
	char key[KEY_MAX];

	return !round->roster.inert.mark || !disk->wanted ? 1 :
	       store_get(round->store, taken_key(disk, key), false, take_any, NULL);
}

bool takeover_look(struct disk *disk, struct disk_round *round, int taken)
{
	if (taken < 0)
		return false;
	disk->taken = taken;
	disk->ousted = false;
	for (unsigned int i = 0; taken && i < disk->state.n_keys; i++)
		disk->ousted |= mark_of(disk->state.keys[i]) && is_foreign(round, disk->state.keys[i]);
	if (disk->ousted && !*round->why)
		snprintf(round->why, DISK_WHY, "another cluster has taken over %s: see DISKS in dlm.conf(5)",
			 disk->device);
	return !disk->ousted;
}

bool takeover_step(struct disk *disk, struct disk_round *round)
{
	char key[KEY_MAX], why[DISK_WHY] = "";
	const struct store_change put = { .key = taken_key(disk, key), .value = "" };

	if (!round->roster.inert.mark || !disk->wanted)
		return true;
	for (unsigned int i = 0; i < disk->state.n_keys; i++) {
		const uint64_t old = disk->state.keys[i];

		if (!is_foreign(round, old))
			continue;
		disk_refuse(disk, round->life, old, why);
		if (!reservation_count(&disk->state, old)) {
			say_notice("removed the key %" PRIx64 " of an old host from %s", old,
				   disk->device);
			round->again = true;
		} else if (!*round->why) {
			snprintf(round->why, DISK_WHY, "cannot remove the key %" PRIx64 " of an old host from %s",
				 old, disk->device);
		}
		return false;
	}
	if (!disk->taken && store_txn(round->store, NULL, 0, &put, 1) == 1)
		round->again = true;
	return disk->taken;
}

void takeover_publish(struct disk_round *round, const char *device)
{
	const struct roster_host *self = roster_host(&round->roster, round->life, false);
	char key[KEY_MAX];
	const struct store_change change = {
		key, device, device ? strlen(device) : 0, self && device ? self->lease : 0,
	};

	snprintf(key, sizeof(key), INERT_OUSTED "%u", round->self);
	if (self && (device || round->roster.inert.cause) &&
	    store_get(round->store, key, false, take_any, NULL) == !device)
		store_txn(round->store, NULL, 0, &change, 1);
}
