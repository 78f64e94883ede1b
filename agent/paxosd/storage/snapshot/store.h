/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSD_SNAPSHOT_STORE_H
#define _PAXOSD_SNAPSHOT_STORE_H

/* The snapshots in a state directory. */

#include <stdbool.h>
#include <stdint.h>

#define SNAPSHOTS_LISTED 128	/* more than can be kept */

/* List the slots of all snapshots, the newest first. Returns how many. */
unsigned int snapshot_list(int directory, uint64_t slots[SNAPSHOTS_LISTED]);
/* The size of the newest, whether it is intact or not; 0: there is none. */
uint64_t snapshot_newest_size(int directory);
/* Bytes so far of one that is being written or fetched. */
uint64_t snapshot_unfinished_size(int directory);
/* Durably. 0, or -1 and errno. */
int snapshot_remove(int directory, const char *name);
/* Is there certainly no snapshot at @slot? */
bool snapshot_absent(int directory, uint64_t slot);
/* Delete all but the newest @kept. */
void snapshot_prune(int directory, unsigned int kept);
/* Rename it: nothing reads it then, but people can. 0, or -1 and errno. */
int snapshot_set_aside(int directory, uint64_t slot);
/* Delete one that was set aside. */
void snapshot_remove_aside(int directory, uint64_t slot);
/* Delete files that were begun and never finished. */
void snapshot_tidy(int directory);

#endif
