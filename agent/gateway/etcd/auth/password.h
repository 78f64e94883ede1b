/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_PASSWORD_H
#define _PAXOS_ETCD_AUTH_PASSWORD_H

/* bcrypt, as in etcd, on worker threads. */

#include "errors.h"
#include "gateway/worker.h"

#define AUTH_PASSWORD_MAX 72
#define AUTH_HASH_LENGTH  60

/**
 * struct auth_hashing - one run of bcrypt
 * @job: the caller sets its @done
 * @hash: the result; empty if there is none
 * @matches: it equals the hash that was given
 */
struct auth_hashing {
	struct job job;
	char password[AUTH_PASSWORD_MAX + 1];
	char hash[AUTH_HASH_LENGTH + 1];
	bool matches;
};

/* Can @password be set? */
enum auth_error auth_password_check(struct bytes password);
/* Decode etcd's hashedPassword into @hashing's @hash. */
enum auth_error auth_password_import(struct auth_hashing *hashing, struct bytes text);
/*
 * Compare @password with @hash. If that is empty, hash it with a new salt, which takes
 * equally long. Return: AUTH_OK or AUTH_BUSY.
 */
enum auth_error auth_password_hash(struct gateway *gateway, struct auth_hashing *hashing,
				   struct bytes password, struct bytes hash);

#endif
