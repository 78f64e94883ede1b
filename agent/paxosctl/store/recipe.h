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

#endif
