// SPDX-License-Identifier: GPL-2.0
#include "errors.h"
#include "gateway/etcd/answer.h"

#define INVALID(text)	{ GRPC_INVALID_ARGUMENT, "etcdserver: " text, "InvalidArgument" }
#define UNMET(text)	{ GRPC_FAILED_PRECONDITION, "etcdserver: " text, "FailedPrecondition" }
#define DENIED(text)	{ GRPC_PERMISSION_DENIED, text, "PermissionDenied" }
#define UNKNOWN(text)	{ GRPC_UNKNOWN, text, "Unknown" }

const struct auth_refusal auth_refusals[] = {
	[AUTH_DENIED] = DENIED("etcdserver: permission denied"),
	[AUTH_FAILED] = INVALID("authentication failed, invalid user ID or password"),
	[AUTH_NOT_ENABLED] = UNMET("authentication is not enabled"),
	[AUTH_BAD_TOKEN] = { GRPC_UNAUTHENTICATED, "etcdserver: invalid auth token",
			     "Unauthenticated" },
	[AUTH_BAD_CHANGE] = INVALID("invalid auth management"),
	[AUTH_BAD_HASH] = INVALID("hashedPassword must be base64 of a bcrypt hash, cost 4 to 14"),
	[AUTH_NO_ROOT_USER] = UNMET("root user does not exist"),
	[AUTH_NO_ROOT_ROLE] = UNMET("root user does not have root role"),
	[AUTH_USER_EMPTY] = INVALID("user name is empty"),
	[AUTH_USER_EXISTS] = UNMET("user name already exists"),
	[AUTH_USER_UNKNOWN] = UNMET("user name not found"),
	[AUTH_ROLE_EMPTY] = INVALID("role name is empty"),
	[AUTH_ROLE_EXISTS] = UNMET("role name already exists"),
	[AUTH_ROLE_UNKNOWN] = UNMET("role name not found"),
	[AUTH_ROLE_NOT_GRANTED] = UNMET("role is not granted to the user"),
	[AUTH_PERMISSION_EMPTY] = INVALID("permission not given"),
	[AUTH_PERMISSION_NOT_GRANTED] = UNMET("permission is not granted to the role"),
	[AUTH_PASSWORD_UNWANTED] =
		UNKNOWN("auth: authentication failed, password was given for no password user"),
	[AUTH_PASSWORD_LONG] = UNKNOWN("bcrypt: password length exceeds 72 bytes"),
	[AUTH_PASSWORD_NUL] = INVALID("a password cannot contain a NUL byte"),
	[AUTH_BUSY] = { GRPC_RESOURCE_EXHAUSTED, SAYS_TOO_MANY, "ResourceExhausted" },
	[AUTH_TOO_LARGE] = { GRPC_INVALID_ARGUMENT, SAYS_TOO_LARGE, "InvalidArgument" },
	[AUTH_TOO_MANY_LEASES] = { GRPC_INVALID_ARGUMENT, SAYS_TOO_MANY_OPS, "InvalidArgument" },
	[AUTH_RECONNECT] = { GRPC_UNAVAILABLE,
			     "etcdserver: this stream's credentials are no longer valid: reconnect",
			     "Unavailable" },
	[AUTH_UNGUARDED] = DENIED("authentication is off, so this port serves nobody: enable it through the gateway's unix socket, or set ClientCA or AllowAnonymous in etcd.conf"),
	[AUTH_NOT_ROOT] = DENIED("while authentication is off, only root on the gateway's host may change users and roles: use sudo, or the gateway's unix socket"),
};
