// SPDX-License-Identifier: GPL-2.0
#include "gateway/etcd/grpc/fields.h"
#include "messages.h"

#define SHAPE(name, type, ...)						\
	static const struct field name##_fields[] = { __VA_ARGS__ };	\
	const struct message name = {					\
		.size = sizeof(struct type), .fields = name##_fields,	\
		.n_fields = sizeof(name##_fields) / sizeof(struct field), \
	}
#define TEXT(member, text, number) ONE(auth_request, member, text, number, STRING)
#define HEADER PART(auth_response, header, "header", 1, api_response_header)

static const char *const types[] = { "READ", "WRITE", "READWRITE", NULL };

SHAPE(auth_permission, auth_permission,
	ENUM(auth_permission, type, "permType", 1, types),
	ONE(auth_permission, key, "key", 2, BYTES),
	ONE(auth_permission, range_end, "range_end", 3, BYTES));

static const struct field options_fields[] = {
	ONE(auth_options, no_password, "no_password", 1, BOOL),
};

static MESSAGE(auth_options, options_fields);

const struct message auth_empty_request = { .size = sizeof(struct auth_request) };

SHAPE(auth_login_request, auth_request,
	TEXT(user, "name", 1),
	TEXT(password, "password", 2));
SHAPE(auth_user_request, auth_request,
	TEXT(user, "name", 1));
SHAPE(auth_user_add_request, auth_request,
	TEXT(user, "name", 1),
	TEXT(password, "password", 2),
	PART(auth_request, options, "options", 3, auth_options),
	TEXT(hashed_password, "hashedPassword", 4));
SHAPE(auth_user_password_request, auth_request,
	TEXT(user, "name", 1),
	TEXT(password, "password", 2),
	TEXT(hashed_password, "hashedPassword", 3));
SHAPE(auth_user_grant_request, auth_request,
	TEXT(user, "user", 1),
	TEXT(role, "role", 2));
SHAPE(auth_user_revoke_request, auth_request,
	TEXT(user, "name", 1),
	TEXT(role, "role", 2));
SHAPE(auth_role_request, auth_request,
	TEXT(role, "role", 1));
SHAPE(auth_role_add_request, auth_request,
	TEXT(role, "name", 1));
SHAPE(auth_role_grant_request, auth_request,
	TEXT(role, "name", 1),
	PART(auth_request, permission, "perm", 2, auth_permission));
SHAPE(auth_role_revoke_request, auth_request,
	TEXT(role, "role", 1),
	ONE(auth_request, key, "key", 2, BYTES),
	ONE(auth_request, range_end, "range_end", 3, BYTES));

SHAPE(auth_empty_response, auth_response, HEADER);
SHAPE(auth_status_response, auth_response, HEADER,
	ONE(auth_response, enabled, "enabled", 2, BOOL),
	ONE(auth_response, revision, "authRevision", 3, UINT64));
SHAPE(auth_login_response, auth_response, HEADER,
	ONE(auth_response, token, "token", 2, STRING));
SHAPE(auth_users_response, auth_response, HEADER,
	MANY(auth_response, names, "users", 2, STRING));
SHAPE(auth_roles_response, auth_response, HEADER,
	MANY(auth_response, names, "roles", 2, STRING));
SHAPE(auth_role_response, auth_response, HEADER,
	PARTS(auth_response, permissions, "perm", 2, auth_permission));
