/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_ACL_H
#define _PAXOS_ZOOKEEPER_ACL_H

/* An ACL is kept as on the wire: a vector of permissions, scheme and id. Empty means open. */

#include "identity.h"

/* Pass over an ACL in a request, and return its bytes. */
struct bytes acl_read(struct jute *in);
/*
 * Check the ACL of a request, and append to @out, which is empty, the one to store: without
 * duplicates, and with the client's ids in place of "auth". False: InvalidACL.
 */
bool acl_resolve(struct buffer *out, struct bytes acl, const struct identity *identity);
/* Does @acl grant any of @permissions? */
bool acl_allows(struct bytes acl, const struct identity *identity, unsigned int permissions);
/* For getACL. Only those who may change it see the hashes of passwords. */
void acl_put(struct buffer *out, struct bytes acl, const struct identity *identity);

#endif
