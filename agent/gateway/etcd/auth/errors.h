/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_ERRORS_H
#define _PAXOS_ETCD_AUTH_ERRORS_H

/* Why a request is refused. Clients compare the texts that begin with "etcdserver:". */

#include "gateway/net/call.h"
#include "gateway/refusal.h"

enum auth_error {
	AUTH_OK,
	AUTH_DENIED,
	AUTH_FAILED,
	AUTH_NOT_ENABLED,
	AUTH_BAD_TOKEN,
	AUTH_BAD_CHANGE,
	AUTH_BAD_HASH,
	AUTH_NO_ROOT_USER,
	AUTH_NO_ROOT_ROLE,
	AUTH_USER_EMPTY,
	AUTH_USER_EXISTS,
	AUTH_USER_UNKNOWN,
	AUTH_ROLE_EMPTY,
	AUTH_ROLE_EXISTS,
	AUTH_ROLE_UNKNOWN,
	AUTH_ROLE_NOT_GRANTED,
	AUTH_PERMISSION_EMPTY,
	AUTH_PERMISSION_NOT_GRANTED,
	AUTH_PASSWORD_UNWANTED,
	AUTH_PASSWORD_LONG,
	AUTH_PASSWORD_NUL,
	AUTH_BUSY,
	AUTH_TOO_LARGE,
	AUTH_TOO_MANY_LEASES,
	AUTH_RECONNECT,
	AUTH_UNGUARDED,
	AUTH_NOT_ROOT,
};

/* @code: the name of @status in Go, which etcd puts into a watch's cancel_reason. */
struct auth_refusal {
	enum grpc_status status;
	const char *text;
	const char *code;
};

extern const struct auth_refusal auth_refusals[];

static inline void auth_count(enum auth_error error)
{
	if (error == AUTH_BUSY)
		refusal_note(LIMIT_JOBS);
	else if (error == AUTH_TOO_LARGE)
		refusal_note(LIMIT_REQUEST_SIZE);
	else if (error == AUTH_TOO_MANY_LEASES)
		refusal_note(LIMIT_OPERATIONS);
}

static inline void auth_fail(struct call *call, enum auth_error error)
{
	auth_count(error);
	call_fail(call, auth_refusals[error].status, "%s",
		  auth_refusals[error].text);
}

#endif
