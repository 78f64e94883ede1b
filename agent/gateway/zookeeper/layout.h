/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_ZOOKEEPER_LAYOUT_H
#define _PAXOS_ZOOKEEPER_LAYOUT_H

/*
 * The keys and values below Prefix. This is a stored format: only add to it.
 *
 * A node has up to four keys in a row, so one range reads it. Each is "tree", the path with a
 * 0 in place of its last slash, and a byte of enum part. The keys of siblings share a prefix.
 * The store's own numbers make up most of a Stat:
 *
 *	PART_DATA	value: struct node_head and the data. create: czxid; mod: mzxid;
 *			version: version + 1; lease: ephemeralOwner
 *	PART_ACL	value: the ACL as on the wire; version: aversion + 1. It has the
 *			node's lease. Without it, the ACL is open and was never set
 *	PART_CREATES	no value; put whenever a child is created. version: the next
 *			sequence number
 *	PART_DELETES	no value; put whenever a child is deleted, also by the end of a lease
 *
 * The other keys:
 *
 *	"reap" PATH		PATH is a container or TTL node
 *	"session" ID HASH	has the session's lease, and a struct turn. ID is that lease,
 *				HASH is that of the cluster's id and the password
 *	"protected"		some node has had an ACL that is not open
 *	"zxid"			version: the last zxid of the ZooKeeper that was imported. Clients
 *				see every revision raised by that much
 *	"importing"		an import has not finished, so no session may connect
 *	"rule/" NAME		no value; an access rule (rule.h)
 */

#include "lib/paxosclient.h"
#include "path.h"

#define LAYOUT_TREE		"tree"
#define LAYOUT_REAP		"reap"
#define LAYOUT_SESSION		"session"
#define LAYOUT_PROTECTED	"protected"
#define LAYOUT_IMPORTING	"importing"
#define LAYOUT_RULE		"rule/"
#define LAYOUT_ZXID		"zxid"

#define LAYOUT_DIGITS	10	/* of a sequence number */
#define LAYOUT_ACL_MOST 8192	/* so that all keys of a node fit in one answer */
/* Room for any key of @path. */
#define LAYOUT_KEY_SIZE(path_length) (sizeof(LAYOUT_TREE) + (path_length))
#define LAYOUT_KEY_MOST LAYOUT_KEY_SIZE(PATH_MOST)

enum part {
	PART_DATA = 1,
	PART_ACL,
	PART_CREATES,
	PART_DELETES,
	PART_END,	/* of the range */
};

enum node_kind {
	NODE_PLAIN,
	NODE_CONTAINER,
	NODE_TTL,
	NODE_BUILTIN,	/* exists from the start, so its czxid is 0 */
};

/* Big-endian. setData keeps the first NODE_HEAD_KEPT bytes. */
struct node_head {
	uint64_t kind_ttl;	/* enum node_kind << 56 | time to live in ms */
	uint64_t ctime;
	uint64_t mtime;
	uint32_t length;	/* of the data; -1: it is null */
} __attribute__((packed));

#define NODE_HEAD_KEPT offsetof(struct node_head, mtime)

/**
 * struct node - a znode, as its keys describe it
 * @version: of PART_DATA; 0: there is no such node
 * @acl_version: of PART_ACL, or 0
 * @creates, @deletes: of children, so far
 * @length: of @data, which may be null
 * @data, @acl: point into the store's answer. An empty @acl is the open one
 */
struct node {
	enum node_kind kind;
	uint64_t ttl;
	uint64_t czxid, mzxid, pzxid;
	int64_t ctime, mtime;
	uint64_t version, acl_version, creates, deletes;
	uint64_t owner;
	uint32_t length;
	struct bytes data, acl;
};

/* The nodes that always exist, parents first. */
struct builtin {
	struct bytes path, acl;
	unsigned int children;
};

#define LAYOUT_BUILTINS 4
extern const struct builtin layout_builtins[LAYOUT_BUILTINS];
/* world:anyone:cdrwa */
extern const struct bytes layout_open_acl;

/* NULL if @path is not one of them. */
const struct builtin *layout_builtin(struct bytes path);

/*
 * Write a key to @to, which has LAYOUT_KEY_SIZE() bytes. @path must be valid.
 *
 * layout_below(): with a @separator of 0, the prefix of the keys of @path's children; with 1,
 * the end of that range; with '/', the prefix of those of deeper descendants.
 */
struct paxos_bytes layout_key(uint8_t *to, struct bytes path, enum part part);
struct paxos_bytes layout_below(uint8_t *to, struct bytes path, char separator);
struct paxos_bytes layout_reap_key(uint8_t *to, struct bytes path);

/* Which part of a node is this key? 0: none. */
enum part layout_part(struct paxos_bytes key);
/* Of a key that is one: its path, in @to with PATH_MOST bytes; the last name of that. */
struct bytes layout_path(uint8_t *to, struct paxos_bytes key);
struct bytes layout_name(struct paxos_bytes key);

struct node_head layout_head(enum node_kind kind, uint64_t ttl, int64_t ctime, int64_t mtime,
			     struct bytes data);
/* Add what one of its keys says to @node, which is all 0 at first. */
void layout_read(struct node *node, const struct paxos_pair *pair);
/* Take note of the version of LAYOUT_ZXID. */
void layout_set_zxid(uint64_t base);
/* Convert between what the store has and what clients see. 0 stays 0. */
uint64_t layout_zxid(uint64_t revision);
int64_t layout_revision(int64_t zxid);
void layout_put_stat(struct buffer *out, const struct node *node, struct bytes path);

#endif
