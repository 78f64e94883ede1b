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

extern const struct option_spec lock_options[];
extern const struct option_spec elect_options[];
extern const struct option_spec queue_push_options[];
extern const struct option_spec queue_pop_options[];
extern const struct option_spec queue_release_options[];
extern const struct option_spec queue_work_options[];
extern const struct option_spec queue_options[];
extern const struct option_spec service_register_options[];
extern const struct option_spec service_options[];
extern const struct option_spec service_watch_options[];

int run_lock(const struct arguments *arguments);
int run_elect(const struct arguments *arguments);
int run_queue_push(const struct arguments *arguments);
int run_queue_pop(const struct arguments *arguments);
int run_queue_ack(const struct arguments *arguments);
int run_queue_extend(const struct arguments *arguments);
int run_queue_release(const struct arguments *arguments);
int run_queue_retry(const struct arguments *arguments);
int run_queue_work(const struct arguments *arguments);
int run_queue_list(const struct arguments *arguments);
int run_queue_len(const struct arguments *arguments);
int run_service_register(const struct arguments *arguments);
int run_service_list(const struct arguments *arguments);
int run_service_watch(const struct arguments *arguments);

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
