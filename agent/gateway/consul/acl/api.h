/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACL_API_H
#define _PAXOS_CONSUL_ACL_API_H

/* What the files behind /v1/acl share. */

#include "gateway/consul/access.h"
#include "gateway/consul/catalog/internal.h"
#include "gateway/consul/session.h"
#include "gateway/store/scan.h"
#include "records.h"

/**
 * struct acl_change - a request that writes; these run one at a time in the whole cluster
 * @plan: as that of an update. It calls acl_put() or update_delete()
 * @given: the request's body, or NULL
 * @id: from the path, or ""
 * @fresh, @secret: random, for a new record
 * @stranger: the caller may bootstrap only an unused store; @values: the store has some
 * @key: of the record that is the answer; "": the answer is true
 */
struct acl_change {
	struct update update;
	struct request *request;
	void (*plan)(struct acl_change *change, struct fault *fault);
	const json_t *given;
	char id[UUID_SIZE], fresh[UUID_SIZE], secret[UUID_SIZE];
	char key[KEY_SIZE];
	struct scan scan;
	bool stranger, values;
};

/* Write a record of @kind, unless there are @most already. Takes over @json. */
void acl_put(struct acl_change *change, const char *kind, const char *id, json_t *json,
	     unsigned int most);
/* Does @name have 1 to @most of @characters? */
bool acl_is_name(const char *name, const char *characters, size_t most);

#define ACL_LOWER "abcdefghijklmnopqrstuvwxyz0123456789-_"

void policy_write(struct acl_change *change, struct fault *fault);
void policy_delete(struct acl_change *change, struct fault *fault);
void token_write(struct acl_change *change, struct fault *fault);
void token_clone(struct acl_change *change, struct fault *fault);
void token_delete(struct acl_change *change, struct fault *fault);
void token_bootstrap(struct acl_change *change, struct fault *fault);

#endif
