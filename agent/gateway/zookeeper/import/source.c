// SPDX-License-Identifier: GPL-2.0
/* The library calls back from its own thread, in the order of the requests. */

#include <err.h>
#include <errno.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
/* The library has a struct buffer of its own. */
#define buffer zookeeper_buffer
#include <zookeeper/zookeeper.h>
#undef buffer
#include "common/config_lines.h"
#include "common/daemon.h"
#include "gateway/etcd/migrate/show.h"
#include "gateway/zookeeper/identity.h"
#include "gateway/zookeeper/jute.h"
#include "source.h"

#define SESSION_MS	30000
#define CONNECT_S	15
#define NEEDS_SASL	(-124)	/* ZSESSIONCLOSEDREQUIRESASLAUTH, which older libraries lack */

/* @error is the first one that any request for @node got. */
struct slot {
	struct znode node;
	int error;
};

static struct slot window[SOURCE_WINDOW];
static uint64_t asked, taken;
static sem_t connected, answered;
static zhandle_t *session;

static void source_check(int error, const char *path)
{
	if (error == NEEDS_SASL)
		errx(EXIT_FAILURE, "ZooKeeper requires SASL, which the import does not support");
	if (error)
		errx(EXIT_FAILURE, "cannot read %s from ZooKeeper: %s", show_bytes(bytes_text(path)),
		     zerror(error));
}

static void source_await(void)
{
	while (sem_wait(&answered))
		continue;
}

static void on_event(zhandle_t *handle, int type, int state, const char *path, void *context)
{
	if (type == ZOO_SESSION_EVENT && state == ZOO_CONNECTED_STATE)
		sem_post(&connected);
}

static const char *hide_login(const char *line)
{
	return "...";
}

/* Blanks and # can be part of a password, so the line is taken as it is. */
static int add_login(void *context, char *line)
{
	struct config_lines *file = context;

	line[strcspn(line, "\r")] = '\0';
	if (!line[strspn(line, " \t")] || line[0] == '#')
		return 0;
	if (!strchr(line, ':'))
		return config_fault(file, file->line, "this is not 'user:password'");
	if (zoo_add_auth(session, "digest", line, strlen(line), NULL, NULL))
		return config_fault(file, file->line, "cannot log in");
	return 0;
}

static void source_log_in(const char *path)
{
	char error[DAEMON_ERROR];
	struct config_lines file = {
		.path = path, .error = error, .size = sizeof(error), .secret = hide_login,
	};

	if (config_load(&file, add_login, &file))
		errx(EXIT_FAILURE, "%s", error);
	config_unload(&file);
}

void source_open(const char *servers, const char *credentials)
{
	struct timespec end;

	if (strchr(servers, '/'))
		errx(EXIT_FAILURE, "'%s' has a path, but only the whole tree can be imported",
		     servers);
	sem_init(&connected, 0, 0);
	sem_init(&answered, 0, 0);
	zoo_set_debug_level(0);
	session = zookeeper_init(servers, on_event, SESSION_MS, NULL, NULL, 0);
	if (!session)
		errx(EXIT_FAILURE, "cannot resolve '%s': give HOST:PORT, or several with commas",
		     servers);
	clock_gettime(CLOCK_MONOTONIC, &end);
	end.tv_sec += CONNECT_S;
	while (sem_clockwait(&connected, CLOCK_MONOTONIC, &end))
		if (errno != EINTR)
			errx(EXIT_FAILURE,
			     "no session with %s after %d s. Is ZooKeeper serving there, without TLS?",
			     servers, CONNECT_S);
	if (credentials)
		source_log_in(credentials);
}

void source_close(void)
{
	zookeeper_close(session);
}

static void on_sync(int error, const char *path, const void *context)
{
	*(int *)context = error;
	sem_post(&answered);
}

void source_sync(void)
{
	int error = ZOK;

	source_check(zoo_async(session, "/", on_sync, &error), "/");
	source_await();
	source_check(error, "/");
}

/* Returns the slot of a callback, or NULL if one of its requests has failed. */
static struct slot *slot_of(const void *context, int error)
{
	struct slot *slot = (struct slot *)context;

	slot->error = slot->error ?: error;
	return slot->error ? NULL : slot;
}

static struct bytes duplicate(const void *at, size_t length)
{
	return (struct bytes){ memcpy(needed(calloc(1, length + 1)), at, length), length };
}

/* ZooKeeper stores the number of creates, and reports twice that less the children. */
static void keep_stat(struct znode *node, const struct Stat *stat)
{
	node->stat = (struct znode_stat){
		.czxid = stat->czxid, .mzxid = stat->mzxid,
		.ctime = stat->ctime, .mtime = stat->mtime,
		.version = stat->version, .aversion = stat->aversion,
		.creates = ((uint32_t)stat->cversion + stat->numChildren) / 2,
		.children = stat->numChildren,
		.ephemeral = stat->ephemeralOwner,
	};
}

static void on_stat(int error, const struct Stat *stat, const void *context)
{
	struct slot *slot = slot_of(context, error);

	if (slot)
		keep_stat(&slot->node, stat);
	sem_post(&answered);
}

static void on_children(int error, const struct String_vector *names, const struct Stat *stat,
			const void *context)
{
	struct slot *slot = slot_of(context, error);
	size_t length = 0;
	char *at;
	int i;

	if (!slot)
		return;
	keep_stat(&slot->node, stat);
	slot->node.stat.children = names->count;
	for (i = 0; i < names->count; i++)
		length += strlen(names->data[i]) + 1;
	at = needed(malloc(length + 1));
	slot->node.names = (struct bytes){ (uint8_t *)at, length };
	for (i = 0; i < names->count; i++)
		at = stpcpy(at, names->data[i]) + 1;
}

static void on_acl(int error, struct ACL_vector *acl, struct Stat *stat, const void *context)
{
	struct slot *slot = slot_of(context, error);
	struct buffer out = { .bytes = NULL };
	int i;

	if (!slot)
		return;
	jute_put_int(&out, acl->count);
	for (i = 0; i < acl->count; i++) {
		jute_put_int(&out, acl->data[i].perms);
		jute_put_bytes(&out, bytes_text(acl->data[i].id.scheme ?: ""));
		jute_put_bytes(&out, bytes_text(acl->data[i].id.id ?: ""));
	}
	slot->node.acl = (struct bytes){ needed(out.failed ? NULL : out.bytes), out.length };
}

static void on_data(int error, const char *data, int length, const struct Stat *stat,
		    const void *context)
{
	struct slot *slot = slot_of(context, error);

	if (slot && length > 0)
		slot->node.data = duplicate(data, length);
	if (slot)
		slot->node.stat.null_data = length < 0;
	sem_post(&answered);
}

void source_ask(const char *path, bool whole)
{
	struct slot *slot = &window[asked++ % SOURCE_WINDOW];

	free((void *)slot->node.path.at);
	free((void *)slot->node.data.at);
	free((void *)slot->node.acl.at);
	free((void *)slot->node.names.at);
	*slot = (struct slot){ .node.path = duplicate(path, strlen(path)) };
	if (!whole) {
		source_check(zoo_aexists(session, path, 0, on_stat, slot), path);
		return;
	}
	/* The stat comes first, so the second pass notices a write between these three. */
	source_check(zoo_aget_children2(session, path, 0, on_children, slot) ?:
		     zoo_aget_acl(session, path, on_acl, slot) ?:
		     zoo_aget(session, path, 0, on_data, slot), path);
}

enum source_answer source_take(const struct znode **node)
{
	const struct slot *slot = &window[taken++ % SOURCE_WINDOW];

	source_await();
	*node = &slot->node;
	if (slot->error == ZNONODE)
		return SOURCE_MISSING;
	if (slot->error == ZNOAUTH)
		return SOURCE_DENIED;
	source_check(slot->error, znode_path(*node));
	return SOURCE_FOUND;
}
