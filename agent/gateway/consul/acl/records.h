/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_ACL_RECORDS_H
#define _PAXOS_CONSUL_ACL_RECORDS_H

/*
 * Tokens and policies in the mirror. Their records are as the API shows them, without Hash and
 * the indexes. A token's Policies are only IDs, and may name deleted policies. Expires is its
 * ExpirationTime in milliseconds.
 *
 * The anonymous token and two policies are built in, and are stored only once they are changed.
 */

#include "gateway/consul/mirror.h"
#include "rights.h"

#define ANONYMOUS_ID	 "00000000-0000-0000-0000-000000000002"
#define ANONYMOUS_SECRET "anonymous"
#define MANAGEMENT_ID	 "00000000-0000-0000-0000-000000000001"
#define READ_ONLY_ID	 "00000000-0000-0000-0000-000000000002"

void acl_start(void);

/* @kind: LAYOUT_TOKEN or LAYOUT_POLICY. These return NULL for an expired token, too. */
const struct record *acl_find(const char *kind, const char *id);
/* As it was before any change. NULL: it is not built in. */
const struct record *acl_builtin(const char *kind, const char *id);
const struct record *acl_policy_named(const char *name);
/* @credential: from mirror_credential(). */
const struct record *acl_token_of(const char *credential);

bool acl_expired(const struct record *record);
/* A new reference. NULL if @token is, or without memory. */
struct rights *acl_rights(const struct record *token);

#endif
