/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_MESSAGES_H
#define _PAXOS_ETCD_AUTH_MESSAGES_H

/* The messages of etcdserverpb.Auth. They are much alike, so they share two structs. */

#include "gateway/etcd/api.h"

enum auth_permission_type {
	AUTH_READ = 0,
	AUTH_WRITE = 1,
	AUTH_READWRITE = 2,
};

struct auth_permission {
	int32_t type;	/* enum auth_permission_type */
	struct bytes key;
	struct bytes range_end;
};

struct auth_options {
	bool no_password;
};

struct auth_request {
	struct bytes user;
	struct bytes role;
	struct bytes password;
	struct bytes hashed_password;
	struct auth_options *options;
	struct auth_permission *permission;
	struct bytes key;
	struct bytes range_end;
};

struct auth_response {
	struct api_response_header *header;
	bool enabled;
	uint64_t revision;
	struct bytes token;
	struct list names;	/* of struct bytes */
	struct list permissions;	/* of struct auth_permission */
};

extern const struct message auth_permission;

extern const struct message auth_empty_request;
extern const struct message auth_login_request;
extern const struct message auth_user_request;
extern const struct message auth_user_add_request;
extern const struct message auth_user_password_request;
extern const struct message auth_user_grant_request;
extern const struct message auth_user_revoke_request;
extern const struct message auth_role_request;
extern const struct message auth_role_add_request;
extern const struct message auth_role_grant_request;
extern const struct message auth_role_revoke_request;

extern const struct message auth_empty_response;
extern const struct message auth_status_response;
extern const struct message auth_login_response;
extern const struct message auth_users_response;
extern const struct message auth_roles_response;
extern const struct message auth_role_response;

#endif
