/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_CACHE_H
#define _PAXOS_ETCD_AUTH_CACHE_H

/* This gateway's copy of the users and roles. README.md lists their keys in the store. */

#include "gateway/store/space.h"
#include "messages.h"
#include "ranges.h"

#define AUTH_KEY_STATE		"state"
#define AUTH_KEY_ROOT_DELETED	"root-deleted"
#define AUTH_KEY_USER		"user/"
#define AUTH_KEY_ROLE		"role/"

#define AUTH_SECRET 32

/**
 * struct auth_value - the value of any of these keys, stored as protobuf
 * @enabled: state: authentication is on
 * @changes: state: how many there have been
 * @secret: state: signs tokens
 * @stamp: random. State: new with every change. User: new with every password
 * @hash: user: of the password, by bcrypt
 * @no_password: user: can only use a certificate
 * @roles: user: sorted names, including deleted roles: see auth_holds()
 * @permissions: role: sorted by key
 */
struct auth_value {
	bool enabled;
	uint64_t changes;
	struct bytes secret;
	uint64_t stamp;
	struct bytes hash;
	bool no_password;
	struct list roles;
	struct list permissions;
};

extern const struct message auth_value;

/**
 * struct auth_entry - a user, a role or the state
 * @create, @mod: revisions of its key
 * @ranges: a user's keys, by AUTH_READ and AUTH_WRITE, as of @generation
 * @bytes: the value as it is stored, of @length, and then the name
 */
struct auth_entry {
	struct bytes name;
	struct auth_value value;
	uint64_t create, mod;
	struct auth_ranges ranges[2];
	uint64_t generation;
	size_t length;
	uint8_t bytes[];
};

/* Sorted by name. */
struct auth_table {
	struct auth_entry **entries;
	size_t n, room;
};

/**
 * struct auth_cache - all of it
 * @state: never NULL; all 0 if the store has none
 * @root_deleted: the revision in which the role root was last deleted
 * @generation: changes whenever pointers into the cache become invalid
 */
struct auth_cache {
	struct auth_entry *state;
	struct auth_table users, roles;
	uint64_t root_deleted;
	uint64_t generation;
};

extern struct auth_cache auth_cache;
extern const struct bytes auth_root;

void auth_cache_clear(void);
/* Apply a put or a deletion. Return: 0, -ENOMEM or -EBADMSG. */
int auth_cache_apply(const struct paxos_pair *pair);

struct auth_entry *auth_find(const struct auth_table *table, struct bytes name);
/* Was @role granted to @user, who may be NULL, and not deleted since? */
bool auth_holds(const struct auth_entry *user, struct bytes role);
/* The keys that @user's roles allow for AUTH_READ or AUTH_WRITE. NULL: no memory. */
const struct auth_ranges *auth_user_ranges(struct auth_entry *user,
					   enum auth_permission_type type);

static inline bool auth_enabled(void)
{
	return auth_cache.state->value.enabled;
}

#endif
