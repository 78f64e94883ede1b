/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_AUTH_EDIT_H
#define _PAXOS_ETCD_AUTH_EDIT_H

/* What each method of Auth, except Authenticate, reads from the cache or changes. */

#include "cache.h"
#include "errors.h"

/**
 * struct auth_edit - one attempt at a request
 * @arena: for the lists below
 * @hash: of the request's password
 * @response: for a request that only reads
 * @changes: the request changes @state, and perhaps one other key
 * @kind, @name: that key, if @kind is not NULL
 * @deletes: it is deleted; otherwise it gets @value
 */
struct auth_edit {
	const struct gateway *gateway;
	const struct auth_request *request;
	struct arena *arena;
	struct bytes hash;
	struct auth_response response;
	bool changes;
	struct auth_value state;
	uint8_t secret[AUTH_SECRET];
	const char *kind;
	struct bytes name;
	bool deletes;
	struct auth_value value;
};

/* @sets_password: it needs @hash */
struct auth_editor {
	const char *method;
	enum auth_error (*edit)(struct auth_edit *edit);
	bool sets_password;
};

const struct auth_editor *auth_editor_of(const struct method *method);

#endif
