// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include "copy.h"
#include "gateway/zookeeper/layout.h"
#include "gateway/zookeeper/options.h"
#include "migrate/show.h"
#include "scan.h"
#include "source.h"
#include "spool.h"

#define QUOTAS	"/zookeeper/quota"
#define LIMITS	"/zookeeper_limits"

enum problem { UNREADABLE, HIDDEN_DIGEST, SCHEME, LONG_PATH, BAD_PATH, LARGE, PROBLEMS };

/* Count a problem of @node. Evaluates to true. */
#define report(problem, node, format, ...) ({						\
	if (reported[problem]++ < SHOWN_MAX)						\
		show("%s: " format, show_bytes((node)->path), ##__VA_ARGS__);		\
	true;										\
})

static uint64_t reported[PROBLEMS];

static bool ends_with(struct bytes bytes, const char *end)
{
	const size_t length = strlen(end);

	return bytes.length >= length && !memcmp(bytes.at + bytes.length - length, end, length);
}

bool scan_is_internal(struct bytes path)
{
	return bytes_are(path, "/zookeeper/config") || bytes_are(path, QUOTAS) ||
	       bytes_begin(path, BYTES(QUOTAS "/"));
}

static bool acl_is_unfit(const struct znode *node)
{
	struct jute in = { .rest = node->acl };
	struct bytes scheme, id;
	char name[64];
	uint32_t n;

	for (n = jute_count(&in); n; n--) {
		jute_int(&in);
		scheme = jute_string(&in);
		id = jute_string(&in);
		if (bytes_are(scheme, "digest")) {
			if (ends_with(id, ":x") && !node->stat.ephemeral)
				return report(HIDDEN_DIGEST, node,
					      "ZooKeeper hides the digests of its ACL: use --credentials of a user with the ADMIN permission");
		} else if (bytes_are(scheme, "sasl")) {
			if (!options_sasl())
				return report(SCHEME, node,
					      "its ACL has the scheme 'sasl': set SASLUserFile or KerberosKeytab in the gateways' configuration");
		} else if (!bytes_are(scheme, "world") && !bytes_are(scheme, "ip") &&
			   !bytes_are(scheme, "x509")) {
			snprintf(name, sizeof(name), "%s", show_bytes(scheme));
			return report(SCHEME, node,
				      "its ACL has the scheme '%s': change that to world, digest, ip, sasl or x509",
				      name);
		}
	}
	return false;
}

static bool is_unfit(const struct znode *node)
{
	if (node->path.length > PATH_MOST)
		return report(LONG_PATH, node, "the path has %zu bytes; the limit is %u",
			      node->path.length, PATH_MOST);
	if (!path_valid(node->path))
		return report(BAD_PATH, node, "the path has a character that is not allowed");
	if (node->data.length > options.request_size)
		return report(LARGE, node,
			      "the data has %zu bytes; the limit is %zu (MaxRequestSize)",
			      node->data.length, (size_t)options.request_size);
	if (node->acl.length > LAYOUT_ACL_MOST)
		return report(LARGE, node, "the ACL has %zu bytes; the limit is %u",
			      node->acl.length, LAYOUT_ACL_MOST);
	return acl_is_unfit(node);
}

static void warn_of_quota(struct bytes path)
{
	if (path.length > strlen(QUOTAS LIMITS) && ends_with(path, LIMITS))
		show("warning: the quota of %s is not imported",
		     show_bytes((struct bytes){ path.at + strlen(QUOTAS),
						path.length - strlen(QUOTAS LIMITS) }));
}

/* Take the next answer. Returns false unless that node counts as a child in the copy. */
static bool read_node(struct survey *survey, uint64_t *known)
{
	const struct znode *node;
	const enum source_answer answer = source_take(&node);

	if (answer == SOURCE_DENIED)
		survey->unfit += report(UNREADABLE, node,
					"it is not readable: log in (--credentials, --sasl or --kerberos) as a user with the READ permission");
	if (answer != SOURCE_FOUND)
		return false;
	if (node->stat.ephemeral) {
		survey->ephemeral++;
		survey->unfit_ephemeral += is_unfit(node);
		copy_expect(node);
		return false;
	}
	if (scan_is_internal(node->path)) {
		warn_of_quota(node->path);
	} else {
		survey->unfit += is_unfit(node);
		survey->nodes += !layout_builtin(node->path);
	}
	spool_append(node);
	*known += node->stat.children;
	return !layout_builtin(node->path);
}

/* Ask for the next child of a node in the spool. False: there is none, so far. */
static bool ask_child(struct spool_cursor *parent)
{
	struct bytes *names = &parent->node.names;
	const char *name;
	char *path;

	while (!names->length)
		if (!spool_next(parent))
			return false;
	name = (const char *)names->at;
	names->at += strlen(name) + 1;
	names->length -= strlen(name) + 1;
	if (asprintf(&path, "%s/%s",
		     path_is_root(parent->node.path) ? "" : znode_path(&parent->node), name) < 0)
		path = NULL;
	source_ask(needed(path), true);
	free(path);
	return true;
}

/* Breadth first, with the spool as the queue: so memory does not grow with the tree. */
struct survey scan_read(void)
{
	uint64_t asked = 0, taken = 0, known = 0;
	struct spool_cursor parent = { .next = 0 };
	struct survey survey = { .nodes = 0 };
	off_t parents[SOURCE_WINDOW];

	show_phase("reading nodes found so far");
	source_sync();
	source_ask("/", true);
	read_node(&survey, &known);
	for (;;) {
		while (asked - taken < SOURCE_WINDOW && ask_child(&parent))
			parents[asked++ % SOURCE_WINDOW] = parent.offset;
		if (asked == taken)
			return survey;
		if (!read_node(&survey, &known))
			spool_drop_child(parents[taken % SOURCE_WINDOW]);
		show_progress(++taken, known);
	}
}

/* A new child changes @creates. The end of an ephemeral one changes none of these. */
static const char *verify_node(const struct znode_stat *old, const struct znode **node)
{
	const enum source_answer answer = source_take(node);
	const struct znode_stat *new = &(*node)->stat;

	if (scan_is_internal((*node)->path))
		return NULL;
	if (answer == SOURCE_MISSING)
		return "was deleted";
	if (answer == SOURCE_DENIED || new->czxid != old->czxid || new->mzxid != old->mzxid ||
	    new->aversion != old->aversion)
		return "has changed";
	return new->creates != old->creates ? "has had a child created" : NULL;
}

uint64_t scan_verify(void)
{
	uint64_t asked = 0, taken = 0, changed = 0;
	struct spool_cursor cursor = { .next = 0 };
	struct znode_stat old[SOURCE_WINDOW];
	const struct znode *node;
	const char *change;

	show_phase("checking for writes");
	source_sync();
	while (taken < spool_count()) {
		while (asked - taken < SOURCE_WINDOW && spool_next(&cursor)) {
			old[asked++ % SOURCE_WINDOW] = cursor.node.stat;
			source_ask(znode_path(&cursor.node), false);
		}
		change = verify_node(&old[taken++ % SOURCE_WINDOW], &node);
		if (change && changed++ < SHOWN_MAX)
			show("%s %s", show_bytes(node->path), change);
		show_progress(taken, spool_count());
	}
	return changed;
}
