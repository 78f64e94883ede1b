// SPDX-License-Identifier: GPL-2.0
/*
 * Replays a transcript against this host's paxos-zookeeper, with ZooKeeper's own
 * library. A session that is not closed outlives the program. The requests:
 *
 *	open [ID PASSWORD]	begin a session, or resume one
 *	session			print its id and password
 *	close
 *	auth USER:PASSWORD
 *	create PATH MODE [VALUE [TTL]]	without a value, the data are null
 *	set PATH VERSION VALUE
 *	acl PATH VERSION [PERMISSIONS SCHEME ID]...
 *	delete PATH VERSION
 *	tree PATH		print Stat, data and ACL of the node and all below it
 *	reaped PATH		wait until the node is gone
 */
#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <sodium.h>
#include <zookeeper/zookeeper.h>
#include "transcript.h"

#define SESSION_MS	3600000
#define POLL_MS		50
#define WORDS		16
#define PATH_SIZE	256

static zhandle_t *zk;

static int open_session(char **word)
{
	clientid_t id = { 0 };
	struct Stat stat;

	if (word[0]) {
		id.client_id = strtoll(word[0], NULL, 10);
		sodium_hex2bin((uint8_t *)id.passwd, sizeof(id.passwd), word[1],
			       strlen(word[1]), NULL, NULL, NULL);
	}
	zk = zookeeper_init("127.0.0.1:2181", NULL, SESSION_MS, &id, NULL, 0);
	if (!zk)
		err(1, "zookeeper_init");
	return zoo_exists(zk, "/", 0, &stat);
}

static int print_session(void)
{
	const clientid_t *id = zoo_client_id(zk);
	char hex[2 * sizeof(id->passwd) + 1];

	sodium_bin2hex(hex, sizeof(hex), (const uint8_t *)id->passwd, sizeof(id->passwd));
	printf("%" PRId64 " %s\n", id->client_id, hex);
	return ZOK;
}

static int mode_named(const char *name)
{
	static const char * const modes[] = {
		"persistent", "ephemeral", "sequential", "ephemeral-sequential",
		"container", "ttl", "ttl-sequential", NULL,
	};

	for (int mode = 0; modes[mode]; mode++)
		if (!strcmp(name, modes[mode]))
			return mode;
	errx(1, "unknown mode '%s'", name);
}

static int create(char **word)
{
	const char *value = word[2] ? transcript_value(word[2]) : NULL;
	char path[PATH_SIZE];
	struct Stat stat;
	int error;

	error = zoo_create2_ttl(zk, word[0], value, value ? (int)strlen(value) : -1,
				&ZOO_OPEN_ACL_UNSAFE, mode_named(word[1]),
				word[3] ? atoll(word[3]) : -1, path, sizeof(path), &stat);
	if (!error)
		puts(path);
	return error;
}

static int set(char **word)
{
	const char *value = transcript_value(word[2]);

	return zoo_set(zk, word[0], value, strlen(value), atoi(word[1]));
}

static int set_acl(char **word)
{
	struct ACL entries[WORDS / 3];
	struct ACL_vector acl = { 0, entries };

	for (char **at = word + 2; *at; at += 3)
		entries[acl.count++] = (struct ACL){ atoi(at[0]), { at[1], at[2] } };
	return zoo_set_acl(zk, word[0], atoi(word[1]), &acl);
}

/* A @number that was set in revision @zxid. */
static void print_field(const char *name, int64_t number, int64_t zxid)
{
	if (transcript_is_new(zxid))
		printf(" %s new", name);
	else
		printf(" %s %" PRId64, name, number);
}

static int print_node(const char *path)
{
	static char value[1 << 20];
	int error, length = sizeof(value);
	struct ACL_vector acl;
	struct Stat stat;

	error = zoo_get(zk, path, 0, value, &length, &stat) ?: zoo_get_acl(zk, path, &acl, NULL);
	if (error)
		return error;
	printf(length < 0 ? "%s null\n " : "%s '%s'\n ", path,
	       transcript_show(value, length < 0 ? 0 : length));
	print_field("czxid", stat.czxid, stat.czxid);
	print_field("mzxid", stat.mzxid, stat.mzxid);
	print_field("pzxid", stat.pzxid, stat.pzxid);
	print_field("ctime", stat.ctime, stat.czxid);
	print_field("mtime", stat.mtime, stat.mzxid);
	printf("\n  version %d cversion %d aversion %d length %d children %d owner %" PRId64 "\n",
	       stat.version, stat.cversion, stat.aversion, stat.dataLength,
	       stat.numChildren, stat.ephemeralOwner);
	for (const struct ACL *entry = acl.data; entry < acl.data + acl.count; entry++)
		printf("  acl %d %s %s\n", entry->perms, entry->id.scheme, entry->id.id);
	deallocate_ACL_vector(&acl);
	return ZOK;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(*(char * const *)a, *(char * const *)b);
}

static int print_tree(const char *path)
{
	struct String_vector children;
	char child[PATH_SIZE];
	int error = print_node(path) ?: zoo_get_children(zk, path, 0, &children);

	if (error)
		return error;
	if (children.count)
		qsort(children.data, children.count, sizeof(*children.data), by_name);
	for (int i = 0; !error && i < children.count; i++) {
		snprintf(child, sizeof(child), "%s/%s", path[1] ? path : "", children.data[i]);
		error = print_tree(child);
	}
	deallocate_String_vector(&children);
	return error;
}

static int await_reaped(const char *path)
{
	struct Stat stat;
	int error;

	while (!(error = zoo_exists(zk, path, 0, &stat)))
		usleep(POLL_MS * 1000);
	return error == ZNONODE ? ZOK : error;
}

static int perform(const char *verb, char **word)
{
	if (!strcmp(verb, "open"))
		return open_session(word);
	if (!strcmp(verb, "session"))
		return print_session();
	if (!strcmp(verb, "close"))
		return zookeeper_close(zk);
	if (!strcmp(verb, "auth"))
		return zoo_add_auth(zk, "digest", word[0], strlen(word[0]), NULL, NULL);
	if (!strcmp(verb, "create"))
		return create(word);
	if (!strcmp(verb, "set"))
		return set(word);
	if (!strcmp(verb, "acl"))
		return set_acl(word);
	if (!strcmp(verb, "delete"))
		return zoo_delete(zk, word[0], atoi(word[1]));
	if (!strcmp(verb, "tree"))
		return print_tree(word[0]);
	if (!strcmp(verb, "reaped"))
		return await_reaped(word[0]);
	errx(1, "unknown request '%s'", verb);
}

int main(void)
{
	char *line;

	zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
	while ((line = transcript_next())) {
		char *word[WORDS + 1] = { NULL };
		int error;

		for (int i = 0; i < WORDS; i++)
			word[i] = strsep(&line, " ");
		fflush(stdout);
		alarm(PATIENCE_MS / 1000);
		error = perform(word[0], word + 1);
		if (error)
			puts(zerror(error));
	}
	return 0;
}
