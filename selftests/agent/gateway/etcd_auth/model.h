/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _SELFTESTS_ETCD_AUTH_MODEL_H
#define _SELFTESTS_ETCD_AUTH_MODEL_H

/* What etcd's users and roles do, one request at a time. Numbers stand for all texts. */

#include "gateway/etcd/auth/errors.h"
#include "gateway/etcd/auth/messages.h"

enum verb {
	LOGIN, ENABLE, DISABLE, STATUS, USER_ADD, USER_GET, USER_LIST, USER_DELETE, USER_PASSWORD,
	USER_GRANT, USER_REVOKE, ROLE_ADD, ROLE_GET, ROLE_LIST, ROLE_DELETE, ROLE_GRANT,
	ROLE_REVOKE, RANGE, PUT, DELETE, VERBS
};

enum name { NAME_ROOT, NAME_A, NAME_DRAWN, NAME_LONGEST, NAME_TOO_LONG, NAME_EMPTY, NAMES };

enum password {
	PASSWORD_A, PASSWORD_EMPTY, PASSWORD_LONGEST, PASSWORD_TOO_LONG, PASSWORD_NUL, PASSWORDS
};

/* A good one is the hash of PASSWORD_A. */
enum hash { HASH_NONE, HASH_GOOD, HASH_BAD };

/* In their order. */
enum key { KEY_EMPTY, KEY_NUL, KEY_A, KEY_A_NUL, KEY_AB, KEY_B, KEY_TOO_LONG, KEY_FF, KEYS };

/**
 * struct question - a request
 * @caller: whom its certificate or token names
 * @token: the caller's &model_user.tenure at the login, or 0 without a token
 * @option: no_password, prev_kv, or a grant that lacks its permission
 */
struct question {
	enum verb verb;
	enum name caller, user, role;
	unsigned int token;
	enum password password;
	enum hash hash;
	enum key key, end;
	int type;
	bool option;
};

/* @digest: of the response. @changes: it must be committed first. */
struct outcome {
	enum auth_error error;
	uint64_t digest;
	bool changes;
};

/* @tenure: rises when tokens end. @password: PASSWORDS if none works. */
struct model_user {
	unsigned int roles, tenure;
	enum password password;
	bool no_password;
};

/* Sets have a bit for each name. @grants: 1 + the type, by role, key and end. */
struct model {
	bool enabled;
	unsigned int changes, users, roles;
	struct model_user user[NAMES];
	uint8_t grants[NAMES][KEYS][KEYS];
};

struct outcome model_ask(struct model *model, const struct question *question);
/* The digest of a role is the sum of these. */
uint64_t model_permission(enum key key, enum key end, int type);

#endif
