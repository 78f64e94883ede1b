/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_SYNC_H
#define _PAXOS_ETCD_AUTH_SYNC_H

/*
 * Keeps the cache up to date. A watch follows the store. Callers that must not miss a
 * change wait for a round: one linearizable read of the state key, which every change
 * writes. All calls that arrive during one round share the next.
 */

#include <stdio.h>
#include <string.h>
#include "gateway/settings.h"
#include "gateway/store/store.h"

#define AUTH_SPACE_SIZE (SETTINGS_TEXT + 32)
/* How long after the start of a round a gateway may believe that authentication is off. */
#define AUTH_TRUST_US	1000000

/* @done: @failure is NULL if the round succeeded. */
struct auth_wait {
	void (*done)(struct auth_wait *wait, const struct paxos_result *failure);
	uint64_t round;
	struct auth_wait *next, *previous;
};

/* @changed is called after the cache has changed, and only while it is valid. */
void auth_sync_start(struct gateway *gateway, void (*changed)(void));
/* What precedes our keys in the store. */
struct paxos_bytes auth_sync_space(void);

/*
 * The same for the Prefix @prefix; returns @space. No Prefix may start with a slash, so no client
 * reaches these keys. The length keeps the users of a/ apart from those of a/user/.
 */
static inline const char *auth_space(char space[AUTH_SPACE_SIZE], const char *prefix)
{
	snprintf(space, AUTH_SPACE_SIZE, "/etcd-auth/%zu/%s", strlen(prefix), prefix);
	return space;
}

/* The cache was confirmed by a quorum, and has followed the store since. */
bool auth_sync_valid(void);
/* A round confirmed it within AUTH_TRUST_US. Starts the next in time for a busy gateway. */
bool auth_sync_recent(void);
/* The first round that will see every change made so far. */
uint64_t auth_sync_next(void);
bool auth_sync_reached(uint64_t round);
/* @round must not have been reached. Never calls @done before it returns. */
void auth_sync_wait(struct auth_wait *wait, uint64_t round);
/* Does nothing unless @wait is waiting. */
void auth_sync_forget(struct auth_wait *wait);

#endif
