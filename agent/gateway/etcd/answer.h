/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ETCD_ANSWER_H
#define _PAXOS_ETCD_ANSWER_H

/* What the answers of all services have in common. */

#include "api.h"
#include "gateway/gateway.h"
#include "gateway/net/call.h"
#include "gateway/net/pace.h"
#include "gateway/store/store.h"

/* etcd's words, which clients look at. */
#define SAYS_EMPTY_KEY	    "etcdserver: key is not provided"
#define SAYS_KEY_NOT_FOUND  "etcdserver: key not found"
#define SAYS_VALUE_PROVIDED "etcdserver: value is provided"
#define SAYS_LEASE_PROVIDED "etcdserver: lease is provided"
#define SAYS_TOO_MANY_OPS   "etcdserver: too many operations in txn request"
#define SAYS_DUPLICATE_KEY  "etcdserver: duplicate key given in txn request"
#define SAYS_COMPACTED	    "etcdserver: mvcc: required revision has been compacted"
#define SAYS_FUTURE	    "etcdserver: mvcc: required revision is a future revision"
#define SAYS_NO_SPACE	    "etcdserver: mvcc: database space exceeded"
#define SAYS_NO_LEASE	    "etcdserver: requested lease not found"
#define SAYS_LEASE_EXISTS   "etcdserver: lease already exists"
#define SAYS_TTL_TOO_LARGE  "etcdserver: too large lease TTL"
#define SAYS_TOO_LARGE	    "etcdserver: request is too large"
#define SAYS_TOO_MANY	    "etcdserver: too many requests"
#define SAYS_TIMEOUT	    "etcdserver: request timed out"
#define SAYS_NO_MEMORY	    "etcdserver: out of memory"

/* The header of an answer; valid until the next call of this function. */
struct api_response_header *answer_header(struct gateway *gateway,
					  uint64_t revision);

/* A pair as clients see it. The bytes stay where they are. */
struct api_key_value answer_pair(const struct paxos_pair *pair);

/* Instructions to sort and encode @n pairs or events with so many @bytes for @call. */
size_t answer_work(const struct call *call, size_t n, size_t bytes);
/*
 * call_reply() for a single response that takes so much @work. Unless pace_fits() that, all that
 * it points to, but for its header, must last as long as the call.
 */
void answer_send(struct call *call, const void *response, size_t work);
/* Reply with a header alone. */
void answer_empty(struct call *call, uint64_t revision);

/* End @call with etcd's error for that of the store. */
void answer_fail(struct call *call, const struct paxos_result *answer);
/* The same, if @answer is an error. */
bool answer_failed(struct call *call, const struct paxos_result *answer);
/* Can a key of this @length be put? If not, the call has failed. */
bool answer_key_fits(struct call *call, size_t length);
/*
 * Memory of the call. NULL: the call has ended with an error, and must not be used
 * any more.
 */
void *answer_take(struct call *call, size_t size);

#endif
