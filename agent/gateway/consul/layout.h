/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_CONSUL_LAYOUT_H
#define _PAXOS_CONSUL_LAYOUT_H

/*
 * The keys in the store, below Prefix. NODE is in lower case and has no slash.
 *
 *	node/NODE		see catalog.h for these three
 *	service/NODE/ID
 *	check/NODE/ID
 *	guard/NODE		put by every update of the node or its sessions
 *	alive/NODE		the Member that runs its gateway, or the address of the Client,
 *				under a lease of TTL ms
 *	commit/NODE		changed by every commit of its client, so that none applies twice
 *	session/ID		as the API shows it, without the indexes; Needs has all its checks
 *	ttl/ID			under a lease, if the session has a TTL
 *	lock/KEY		the Session that holds the key, with its Node, Behavior and LockDelay
 *	delay/KEY		the same, during the lock-delay that follows the session's end
 *	acl/token/ACCESSOR	see acl/records.h for these two
 *	acl/policy/ID
 *	acl/bootstrap		exists once the first token was handed out
 *	guard//acl		put by every change of those three
 *
 * Those are JSON, and every gateway mirrors them. It also mirrors these, which are plain text:
 *
 *	acl/mode		see acl/mode.h
 *	acl/datacenter		that of the hosts with ACLDefaultPolicy, unless it is the default
 *
 * The clients' values are not mirrored:
 *
 *	value/KEY		struct entry_head, then the value
 *	value/KEY NUL		the ID of the holder, so that one read finds both
 */

#include <linux/paxos_kv.h>

#define LAYOUT_NODE	"node/"
#define LAYOUT_SERVICE	"service/"
#define LAYOUT_CHECK	"check/"
#define LAYOUT_GUARD	"guard/"
#define LAYOUT_ALIVE	"alive/"
#define LAYOUT_COMMIT	"commit/"
#define LAYOUT_SESSION	"session/"
#define LAYOUT_TTL	"ttl/"
#define LAYOUT_LOCK	"lock/"
#define LAYOUT_DELAY	"delay/"
#define LAYOUT_ACL	"acl/"
#define LAYOUT_TOKEN	LAYOUT_ACL "token/"
#define LAYOUT_POLICY	LAYOUT_ACL "policy/"
#define LAYOUT_BOOTSTRAP LAYOUT_ACL "bootstrap"
#define LAYOUT_MODE	LAYOUT_ACL "mode"
#define LAYOUT_DATACENTER LAYOUT_ACL "datacenter"
#define LAYOUT_ACL_GUARD LAYOUT_GUARD "/acl"
#define LAYOUT_VALUE	"value/"	/* sorts last */

/* The most bytes in a name or ID of a node, service or check. */
#define NAME_MOST 255

/* Of the prefix that lists a token by its secret. */
#define CREDENTIAL_SIZE 48

/*
 * Longer than any key that consists of names, and than any key in the store. So one that was cut
 * off matches nothing.
 */
#define KEY_SIZE      (PAXOS_KV_KEY_MAX + 64)
#define LONG_KEY_SIZE (PAXOS_KV_LONG_KEY_MAX + 64)

char *layout_key(char key[KEY_SIZE], const char *kind, const char *folded, const char *rest);
char *layout_long_key(char key[LONG_KEY_SIZE], const char *kind, const char *rest);

/*
 * @kind, then @folded in lower case, then @rest. Either may be NULL; if neither is, a slash
 * joins them. A slash within @folded is replaced. The result lives until its block ends.
 */
#define KEY(kind, folded, rest) layout_key((char [KEY_SIZE]){ 0 }, kind, folded, rest)
/* The same for the kinds that a client's KEY follows. */
#define LONG_KEY(kind, rest) layout_long_key((char [LONG_KEY_SIZE]){ 0 }, kind, rest)

/* What follows @kind in @key; NULL: it is of another kind. */
const char *layout_after(const char *key, const char *kind);

#endif
