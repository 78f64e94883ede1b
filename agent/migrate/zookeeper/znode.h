/* SPDX-License-Identifier: GPL-2.0 */
#ifndef _PAXOS_MIGRATE_ZOOKEEPER_ZNODE_H
#define _PAXOS_MIGRATE_ZOOKEEPER_ZNODE_H

#include "gateway/arena.h"

/**
 * struct znode_stat - what the import needs of ZooKeeper's Stat
 * @creates: how many children were ever created, which is the next sequence number
 * @mode, @ttl: for its create request. ZooKeeper does not reveal them, so only an export has them
 * @children: how many there are; in the spool, without skipped and built-in ones
 */
struct znode_stat {
	int64_t czxid, mzxid, ctime, mtime, ttl;
	uint32_t version, aversion, creates, children, mode;
	bool ephemeral, null_data;
};

/**
 * struct znode - a node of the source
 * @path: @path.at is also a C string
 * @acl: as on the wire: a count, then permissions, scheme and id of each entry
 * @names: of the children, each followed by a 0 byte
 */
struct znode {
	struct znode_stat stat;
	struct bytes path, data, acl, names;
};

static inline const char *znode_path(const struct znode *node)
{
	return (const char *)node->path.at;
}

#endif
