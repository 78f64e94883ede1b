// SPDX-License-Identifier: GPL-2.0
#include <stdlib.h>
#include "gateway/zookeeper/acl.h"
#include "link.h"
#include "migrate/show.h"
#include "source.h"

static struct slot {
	char *path;
	bool whole;
} window[SOURCE_WINDOW];
static uint64_t asked, taken;

void source_sync(void)
{
	struct jute body;

	link_ask(ZK_SYNC, "/");
	link_check(link_take(&body), "read", "/");
}

void source_ask(const char *path, bool whole)
{
	struct slot *slot = &window[asked++ % SOURCE_WINDOW];

	free(slot->path);
	*slot = (struct slot){ needed(strdup(path)), whole };
	/* The stat comes first, so the second pass notices a write between these three. */
	jute_put_bool(link_ask(whole ? ZK_GET_CHILDREN2 : ZK_EXISTS, path), false);
	if (whole) {
		link_ask(ZK_GET_ACL, path);
		jute_put_bool(link_ask(ZK_GET_DATA, path), false);
	}
}

static void read_stat(struct znode *node, struct jute *in)
{
	struct znode_stat *stat = &node->stat;
	uint32_t cversion;

	stat->czxid = jute_long(in);
	stat->mzxid = jute_long(in);
	stat->ctime = jute_long(in);
	stat->mtime = jute_long(in);
	stat->version = jute_int(in);
	cversion = jute_int(in);
	stat->aversion = jute_int(in);
	stat->ephemeral = jute_long(in);
	jute_int(in);
	stat->children = jute_int(in);
	/* ZooKeeper stores the number of creates, and reports twice that less the children. */
	stat->creates = (cversion + stat->children) / 2;
}

static void read_children(struct znode *node, struct jute *in)
{
	const uint32_t count = jute_count(in);
	static struct buffer names;
	struct bytes name;
	uint32_t i;

	buffer_empty(&names);
	for (i = 0; i < count; i++) {
		name = jute_string(in);
		buffer_add(&names, name.at, name.length);
		buffer_add(&names, "", 1);
	}
	node->names = bytes_of(needed(names.failed ? NULL : &names));
	read_stat(node, in);
	node->stat.children = count;
}

static void read_acl(struct znode *node, struct jute *in)
{
	const struct bytes acl = acl_read(in);
	static struct buffer copy;

	buffer_empty(&copy);
	buffer_add(&copy, acl.at, acl.length);
	node->acl = bytes_of(needed(copy.failed ? NULL : &copy));
}

static void read_data(struct znode *node, struct jute *in)
{
	node->data = jute_buffer(in);
	node->stat.null_data = !node->data.at;
}

/* Take one answer. Returns what is known of @node then, if it was @before. */
static enum source_answer take_part(struct znode *node, enum source_answer before,
				    void (*parse)(struct znode *node, struct jute *in))
{
	struct jute in;
	const int error = link_take(&in);

	if (error == ZK_NO_NODE || error == ZK_NO_AUTH)
		return before ?: error == ZK_NO_NODE ? SOURCE_MISSING : SOURCE_DENIED;
	if (!error)
		parse(node, &in);
	link_check(error ?: in.failed ? ZK_MARSHALLING_ERROR : ZK_OK, "read", znode_path(node));
	return before;
}

enum source_answer source_take(const struct znode **result)
{
	const struct slot *slot = &window[taken++ % SOURCE_WINDOW];
	enum source_answer answer;
	static struct znode node;

	node = (struct znode){ .path = bytes_text(slot->path) };
	*result = &node;
	answer = take_part(&node, SOURCE_FOUND, slot->whole ? read_children : read_stat);
	if (!slot->whole)
		return answer;
	answer = take_part(&node, answer, read_acl);
	return take_part(&node, answer, read_data);
}
