/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_TOKEN_H
#define _PAXOS_ETCD_AUTH_TOKEN_H

/*
 * A token is the time of login and the user's name, signed together with the user's
 * stamp under the secret in the store. So any gateway can verify it, and it dies with
 * the password, the user or the secret.
 */

#include "cache.h"

/* Seconds for which a token is valid after the login, and after each use at a gateway. */
#define AUTH_TOKEN_LIFE 3600
#define AUTH_TOKEN_SIZE 1536

/* Both need authentication to be enabled. @now: seconds since the epoch. */
struct bytes auth_token_make(char text[AUTH_TOKEN_SIZE],
			     const struct auth_entry *user, int64_t now);
/* Return: the user, or NULL. @now 0: it may have expired. */
struct auth_entry *auth_token_check(struct bytes text, int64_t now);

#endif
