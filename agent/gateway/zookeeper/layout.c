// SPDX-License-Identifier: GPL-2.0
#include "layout.h"

#define TREE (sizeof(LAYOUT_TREE) - 1)
#define TEXT(literal) { (const uint8_t *)(literal), sizeof(literal) - 1 }
#define ANYONE(permissions) TEXT("\0\0\0\1\0\0\0" permissions "\0\0\0\5world\0\0\0\6anyone")

static int64_t zxid_base;

const struct bytes layout_open_acl = ANYONE("\37");

const struct builtin layout_builtins[LAYOUT_BUILTINS] = {
	{ .path = TEXT("/"), .children = 1 },
	{ .path = TEXT("/zookeeper"), .children = 2 },
	{ .path = TEXT("/zookeeper/config"), .acl = ANYONE("\1") },
	{ .path = TEXT("/zookeeper/quota") },
};

const struct builtin *layout_builtin(struct bytes path)
{
	unsigned int i;

	for (i = 0; i < LAYOUT_BUILTINS; i++)
		if (bytes_equal(path, layout_builtins[i].path))
			return &layout_builtins[i];
	return NULL;
}

static struct paxos_bytes layout_join(uint8_t *to, struct bytes path, uint8_t last)
{
	*(uint8_t *)mempcpy(mempcpy(to, LAYOUT_TREE, TREE), path.at, path.length) = last;
	return (struct paxos_bytes){ to, TREE + path.length + 1 };
}

struct paxos_bytes layout_key(uint8_t *to, struct bytes path, enum part part)
{
	const struct paxos_bytes key = layout_join(to, path, part);

	*(uint8_t *)memrchr(to + TREE, '/', path.length) = 0;
	return key;
}

struct paxos_bytes layout_below(uint8_t *to, struct bytes path, char separator)
{
	return layout_join(to, path_is_root(path) ? BYTES("") : path, separator);
}

struct paxos_bytes layout_reap_key(uint8_t *to, struct bytes path)
{
	memcpy(mempcpy(to, LAYOUT_REAP, strlen(LAYOUT_REAP)), path.at, path.length);
	return (struct paxos_bytes){ to, strlen(LAYOUT_REAP) + path.length };
}

/* An administrator can put any key there, so trust none. */
enum part layout_part(struct paxos_bytes key)
{
	const uint8_t *at = key.at;

	if (key.length < TREE + 2 || key.length > LAYOUT_KEY_MOST ||
	    memcmp(at, LAYOUT_TREE, TREE) || at[key.length - 1] >= PART_END ||
	    (at[TREE] && at[TREE] != '/') || !memchr(at + TREE, 0, key.length - TREE - 1))
		return 0;
	return at[key.length - 1];
}

struct bytes layout_path(uint8_t *to, struct paxos_bytes key)
{
	const size_t length = key.length - TREE - 1;

	memcpy(to, (const uint8_t *)key.at + TREE, length);
	*(uint8_t *)memchr(to, 0, length) = '/';
	return (struct bytes){ to, length };
}

struct bytes layout_name(struct paxos_bytes key)
{
	const uint8_t *name = (const uint8_t *)memchr(key.at, 0, key.length) + 1;

	return (struct bytes){ name, (const uint8_t *)key.at + key.length - 1 - name };
}

struct node_head layout_head(enum node_kind kind, uint64_t ttl, int64_t ctime, int64_t mtime,
			     struct bytes data)
{
	return (struct node_head){
		.kind_ttl = htobe64((uint64_t)kind << 56 | ttl),
		.ctime = htobe64(ctime),
		.mtime = htobe64(mtime),
		.length = htobe32(data.at ? data.length : UINT32_MAX),
	};
}

static void layout_read_data(struct node *node, const struct paxos_pair *pair)
{
	struct jute in = { .rest = { pair->value.at, pair->value.length } };
	const uint64_t kind_ttl = jute_long(&in);
	int32_t length;

	node->kind = kind_ttl >> 56;
	node->ttl = kind_ttl & ((1ULL << 56) - 1);
	node->ctime = jute_long(&in);
	node->mtime = jute_long(&in);
	length = jute_int(&in);
	if (length >= 0) {
		node->length = length;
		node->data = in.rest;
	}
	node->version = pair->version;
	node->owner = pair->lease;
	node->czxid = node->kind == NODE_BUILTIN ? 0 : pair->create;
	node->mzxid = pair->version == 1 ? node->czxid : pair->mod;
}

void layout_read(struct node *node, const struct paxos_pair *pair)
{
	uint64_t pzxid = pair->mod;

	switch (layout_part(pair->key)) {
	case PART_DATA:
		layout_read_data(node, pair);
		pzxid = node->czxid;
		break;
	case PART_ACL:
		node->acl_version = pair->version;
		node->acl = (struct bytes){ pair->value.at, pair->value.length };
		return;
	case PART_CREATES:
		node->creates = pair->version;
		break;
	case PART_DELETES:
		node->deletes = pair->version;
		break;
	default:
		return;
	}
	if (pzxid > node->pzxid)
		node->pzxid = pzxid;
}

void layout_set_zxid(uint64_t base)
{
	zxid_base = base;
}

uint64_t layout_zxid(uint64_t revision)
{
	return revision ? zxid_base + revision : 0;
}

int64_t layout_revision(int64_t zxid)
{
	return zxid > zxid_base ? zxid - zxid_base : 0;
}

void layout_put_stat(struct buffer *out, const struct node *node, struct bytes path)
{
	const struct builtin *builtin = node->kind == NODE_BUILTIN ? layout_builtin(path) : NULL;
	const uint64_t children = node->creates - node->deletes + (builtin ? builtin->children : 0);
	const struct {
		uint64_t czxid, mzxid, ctime, mtime;
		uint32_t version, cversion, aversion;
		uint64_t owner;
		uint32_t length, children;
		uint64_t pzxid;
	} __attribute__((packed)) stat = {
		htobe64(layout_zxid(node->czxid)), htobe64(layout_zxid(node->mzxid)),
		htobe64(node->ctime), htobe64(node->mtime),
		htobe32(node->version - 1),
		htobe32(2 * node->creates - children),
		htobe32(node->acl_version - !!node->acl_version),
		htobe64(node->owner),
		htobe32(node->length), htobe32(children),
		htobe64(layout_zxid(node->pzxid)),
	};

	buffer_add(out, &stat, sizeof(stat));
}
