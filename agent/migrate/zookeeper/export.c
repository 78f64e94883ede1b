// SPDX-License-Identifier: GPL-2.0
/*
 * ZooKeeper's protocol sets no version or sequence counter, so the writes that raise them are
 * repeated. A node gets its ACL last; until then, only this session's ids have access.
 */

#include <err.h>
#include <inttypes.h>
#include <search.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include "export.h"
#include "gateway/zookeeper/layout.h"
#include "link.h"
#include "logins.h"
#include "migrate/show.h"
#include "source.h"
#include "spool.h"

#define MULTI_BYTES	(32 << 10)
#define LARGE		(32 << 10)
#define OWN_ACL		BYTES("\0\0\0\1\0\0\0\37\0\0\0\4auth\0\0\0\0")

/* The writes in flight. @mortal: the node or its parent may be one that ZooKeeper has reaped. */
static struct write {
	char *path;
	bool multi, mortal;
} window[SOURCE_WINDOW];
static uint64_t asked, taken;
static uint64_t nodes, ephemeral, repeats, faults;
static bool reset, unfinished;
/* A name that no node has. */
static char scratch[17];

/* A container or TTL node with children. Those are in a row in the spool, from @first to @end. */
struct family {
	struct bytes path;
	off_t first, end;
};

static void *families;

static void settle(uint64_t left)
{
	struct write *write;
	struct jute in;
	int error;

	while (asked - taken > left) {
		write = &window[taken++ % SOURCE_WINDOW];
		error = link_take(&in);
		/* If a step has failed, all have this type, and the earlier ones the error 0. */
		while (!error && write->multi && jute_int(&in) == ZK_ERROR && !jute_bool(&in)) {
			jute_int(&in);
			error = jute_int(&in);
		}
		if (error != ZK_NO_NODE || !write->mortal)
			link_check(error, "write", write->path);
		free(write->path);
	}
}

static struct buffer *ask(enum zk_opcode opcode, const struct znode *node, bool exists)
{
	settle(SOURCE_WINDOW - 1);
	window[asked++ % SOURCE_WINDOW] = (struct write){
		needed(strdup(znode_path(node))), opcode == ZK_MULTI,
		exists && (node->stat.mode || node->stat.ephemeral),
	};
	return link_ask(opcode, opcode == ZK_MULTI ? NULL : znode_path(node));
}

static bool is_open(const struct znode *node)
{
	return bytes_equal(node->acl, layout_open_acl);
}

static uint32_t version_of(const struct znode *node)
{
	return reset ? 0 : node->stat.version;
}

/* While it has children, the next one's name must sort after theirs. */
static uint32_t creates_of(const struct znode *node)
{
	return reset && !node->stat.children ? 0 : node->stat.creates;
}

static enum zk_opcode create_opcode(const struct znode *node)
{
	return node->stat.mode == ZK_TTL ? ZK_CREATE_TTL :
	       node->stat.mode == ZK_CONTAINER ? ZK_CREATE_CONTAINER : ZK_CREATE;
}

static void put_data(struct buffer *out, const struct znode *node)
{
	if (node->stat.null_data)
		jute_put_int(out, -1);
	else
		jute_put_bytes(out, node->data);
}

static void put_create(struct buffer *out, const struct znode *node, struct bytes acl)
{
	put_data(out, node);
	buffer_add(out, acl.at, acl.length);
	jute_put_int(out, node->stat.mode);
	if (node->stat.mode == ZK_TTL)
		jute_put_long(out, node->stat.ttl);
}

/* ZooKeeper checks the size, the mode and the ACL before it finds that the parent is missing. */
static void probe(const struct znode *node)
{
	char path[PATH_MOST + 1];
	struct jute in;
	int error;

	ephemeral += node->stat.ephemeral;
	if (node->stat.ephemeral)
		return;
	nodes += !layout_builtin(node->path);
	repeats += version_of(node) + 2ULL * (creates_of(node) - node->stat.children);
	if (is_open(node) && !node->stat.mode && node->data.length < LARGE)
		return;
	snprintf(path, sizeof(path), "/0/%.*d", (int)node->path.length - 3, 1);
	put_create(link_ask(create_opcode(node), path), node, node->acl);
	error = link_take(&in);
	if (error == LINK_LOST && node->data.length >= LARGE)
		show("%s has %zu bytes: is jute.maxbuffer high enough?", show_bytes(node->path),
		     node->data.length);
	if (error != ZK_INVALID_ACL && error != ZK_UNIMPLEMENTED)
		link_check(error == ZK_NO_NODE ? ZK_OK : error, "create", znode_path(node));
	else if (faults++ < SHOWN_MAX)
		show("%s: ZooKeeper refuses %s", show_bytes(node->path),
		     error == ZK_INVALID_ACL ? "its ACL: is an authProvider missing?" :
					       "its type: set extendedTypesEnabled");
}

static void set_acl(const struct znode *node, struct bytes acl)
{
	struct buffer *out = ask(ZK_SET_ACL, node, true);

	buffer_add(out, acl.at, acl.length);
	jute_put_int(out, ZK_ANY_VERSION);
}

static int family_order(const void *a, const void *b)
{
	const struct bytes *one = a, *other = b;

	return (int)one->length - (int)other->length ?: memcmp(one->at, other->at, one->length);
}

static struct family *family_of(struct bytes path)
{
	struct family **found = tfind(&path, &families, family_order);

	return found ? *found : NULL;
}

static void find_families(void)
{
	struct spool_cursor cursor = { .next = 0 };
	const struct znode *node = &cursor.node;
	struct family *family;

	while (spool_next(&cursor)) {
		family = family_of(path_parent(node->path));
		if (family) {
			family->first = family->first ?: cursor.offset;
			family->end = cursor.next;
		}
		if (node->stat.mode && node->stat.children) {
			family = needed(calloc(1, sizeof(*family)));
			family->path = bytes_text(needed(strdup(znode_path(node))));
			needed(tsearch(family, &families, family_order));
		}
	}
}

/* The children follow at once, or ZooKeeper might reap their parent before their turn. */
static void create_family(const struct znode *node)
{
	const struct family *family = family_of(node->path);
	struct spool_cursor child = { .next = family ? family->first : 0 };

	if (node->stat.ephemeral)
		return;
	if (!layout_builtin(node->path))
		put_create(ask(create_opcode(node), node, false), node,
			   is_open(node) ? node->acl : OWN_ACL);
	else if (!is_open(node))
		set_acl(node, OWN_ACL);
	while (family && child.next < family->end && spool_next(&child))
		create_family(&child.node);
	free(child.memory);
}

static void create(const struct znode *node)
{
	if (!family_of(path_parent(node->path)))
		create_family(node);
}

/* So many @times, empty @node; or, with a @path, create and delete that. */
static void repeat(const struct znode *node, const char *path, uint32_t times)
{
	static const struct znode empty = { .stat.null_data = true };
	struct buffer *out;
	size_t end;

	while (times) {
		out = ask(ZK_MULTI, node, true);
		for (end = out->length + MULTI_BYTES; times && out->length < end; times--) {
			jute_put_step(out, path ? ZK_CREATE : ZK_SET_DATA, ZK_OK);
			jute_put_bytes(out, path ? bytes_text(path) : node->path);
			if (path) {
				put_create(out, &empty, layout_open_acl);
				jute_put_step(out, ZK_DELETE, ZK_OK);
				jute_put_bytes(out, bytes_text(path));
			} else {
				put_data(out, &empty);
			}
			jute_put_int(out, ZK_ANY_VERSION);
		}
		jute_put_last_step(out);
	}
}

static void raise_counters(const struct znode *node)
{
	/* A built-in node was not created with its data. */
	const uint32_t sets = version_of(node) ?: layout_builtin(node->path) && node->stat.version;
	char child[PATH_MOST + 1 + sizeof(scratch)];
	struct buffer *out;

	/* It counts as deleted. */
	if (node->stat.ephemeral) {
		repeat(node, znode_path(node), 1);
		return;
	}
	snprintf(child, sizeof(child), "%s/%s", path_is_root(node->path) ? "" : znode_path(node),
		 scratch);
	repeat(node, child, creates_of(node) - node->stat.children);
	if (!sets)
		return;
	repeat(node, NULL, sets - 1);
	out = ask(ZK_SET_DATA, node, true);
	put_data(out, node);
	jute_put_int(out, ZK_ANY_VERSION);
}

/* The built-in nodes may have been used before. */
static bool is_same(const struct znode *node, const struct znode *copy)
{
	return bytes_equal(copy->data, node->data) &&
	       (layout_builtin(node->path) ||
		(copy->stat.version == version_of(node) && copy->stat.creates == creates_of(node)));
}

static void verify(const struct znode *node)
{
	static struct spool_cursor ahead;
	static unsigned int reads;
	const struct znode *copy;
	bool fine;

	for (; reads < SOURCE_WINDOW && spool_next(&ahead); reads++)
		source_ask(znode_path(&ahead.node), true);
	reads--;
	fine = source_take(&copy) == SOURCE_FOUND ? is_same(node, copy) :
						    node->stat.ephemeral || node->stat.mode;
	if (!fine && faults++ < SHOWN_MAX)
		show("%s differs in ZooKeeper", show_bytes(node->path));
}

static void protect(const struct znode *node)
{
	if (!node->stat.ephemeral && !is_open(node))
		set_acl(node, node->acl);
}

static void each_node(const char *phase, void (*step)(const struct znode *node))
{
	struct spool_cursor cursor = { .next = 0 };
	uint64_t done = 0;

	show_phase(phase);
	while (spool_next(&cursor)) {
		step(&cursor.node);
		show_progress(++done, spool_count());
	}
	settle(0);
}

static void check_empty(void)
{
	const struct builtin *own;
	const struct znode *node;

	source_sync();
	for (own = layout_builtins; own->children; own++) {
		source_ask((const char *)own->path.at, true);
		if (source_take(&node) != SOURCE_FOUND || node->stat.children > own->children ||
		    node->data.length || !is_open(node))
			errx(EXIT_FAILURE, "ZooKeeper is not empty: %s has children, data or an ACL",
			     znode_path(node));
	}
}

static void warn_if_unfinished(void)
{
	if (unfinished)
		warnx("ZooKeeper may hold an incomplete copy. Recreate it before you try again");
}

static void random_text(char *text, size_t size)
{
	uint8_t bytes[32];

	randombytes_buf(bytes, sizeof(bytes));
	sodium_bin2hex(text, size, bytes, (size - 1) / 2);
}

void export_run(bool dry_run, bool reset_counters, bool has_sasl)
{
	char login[48] = "export:";

	reset = reset_counters;
	if (sodium_init() < 0)
		errx(EXIT_FAILURE, "cannot start libsodium");
	random_text(scratch, sizeof(scratch));
	random_text(strchr(login, 0), sizeof(login) - strlen(login));
	if (!has_sasl)
		logins_digest(login);
	check_empty();
	each_node("checking nodes", probe);
	if (faults)
		errx(EXIT_FAILURE, "%" PRIu64 " of the nodes cannot be exported; nothing was written",
		     faults);
	show("versions and sequence counters take %" PRIu64 " more operations", repeats);
	if (!dry_run) {
		find_families();
		unfinished = true;
		atexit(warn_if_unfinished);
		each_node("writing nodes", create);
		each_node("raising counters", raise_counters);
		each_node("verifying nodes", verify);
		if (faults)
			errx(EXIT_DIFFERENT, "the copy differs. Are all clients stopped?");
		each_node("setting ACLs", protect);
		unfinished = false;
	}
	show("%sexported %" PRIu64 " nodes; skipped %" PRIu64 " ephemeral nodes, which count as deleted",
	     dry_run ? "would have " : "", nodes, ephemeral);
}
