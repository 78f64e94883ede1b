/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOSCTL_RECIPE_H
#define _PAXOSCTL_RECIPE_H

/* What locks, elections, queues and services have in common: names and leases. */

#include <time.h>
#include <linux/paxos_keys.h>
#include "kv.h"

#define RECIPE_KEY	1024
#define TTL_MS		10000
#define CLAIM_MS	30000
#define TTL_MIN_MS	1000

/*
 * Can @name be part of a key? Returns EXIT_FINE, or EXIT_ERROR after a
 * complaint.
 */
int check_name(const struct arguments *arguments, const char *name);
#define LOCK_OWNER_SIZE	128
/* lock_show.c: what the key of a lock tells others about this process. */
void lock_owner(char text[LOCK_OWNER_SIZE], time_t since);
/* Show who holds the lock of @prefix and who waits. Returns an exit status. */
int lock_show(struct store *store, const char *prefix);
/* The same for --wait or --timeout of lock and elect. *given: there is one. */
int argument_wait(const struct arguments *arguments, uint32_t *ms, bool *given);
/* Like store_each(), but skips the keys that users have put below @prefix. */
int recipe_each(struct store *store, const char *prefix, pair_fn take, void *arg);

/* queue.c: a refusal is to name the grant that lets a user read, or @write, all of the queue. */
void queue_needs(struct store *store, const char *name, bool write);
/* queue_list.c: seconds, as 1:02:03. */
void cell_age(struct table *table, struct maybe age);
/* The numbers in the value of an item's place or claim: see linux/paxos_keys.h. */
enum place_number { PLACE_PUSHED, PLACE_DELIVERIES, PLACE_CLAIMANT, PLACE_DUE };
/* queue_show.c. 0 if @place lacks it. */
uint64_t place_number(const struct paxos_pair *place, enum place_number which);
/*
 * Read @part of the queue that the first operand names, or only @id there, in *@revision, which
 * is set if it is 0. The keys in *@copy are ids; free it. Returns an exit status.
 */
int items_read(struct store *store, const char *part, const char *id, uint64_t *revision,
	       struct paxos_result **copy);
/* The same for the item that the second operand names, which must exist. */
int item_find(struct store *store, char id[PAXOS_NAME_MAX + 1], struct paxos_result **item);

#endif
