// SPDX-License-Identifier: GPL-2.0
/* The requests, and what their replies must contain. */
#include <string.h>
#include "client.h"

#define VALUE_SIZE	100
#define MULTI_NODES	100
#define LOADED		"/loaded"
#define PATH_SIZE	(sizeof(LOADED) + 7)	/* a slash and 7 digits */
#define SEQUENCE_DIGITS	10

/* ZooDefs and zookeeper.jute */
enum { CREATE = 1, DELETE = 2, EXISTS = 3, GET_DATA = 4, SET_DATA = 5, SYNC = 9, MULTI = 14 };
enum { PERSISTENT = 0, SEQUENTIAL = 2, ALL_PERMISSIONS = 31 };
enum { STAT_MZXID = 8, STAT_DATA_LENGTH = 52, STAT_CHILDREN = 56, STAT_SIZE = 68 };

static struct parent parents[CLIENTS_MAX];
static uint32_t n_parents;

/* A value starts with the path of its node. */
static const char *value_of(uint32_t node)
{
	static char value[VALUE_SIZE] = LOADED "/";
	size_t i;

	for (i = PATH_SIZE - 1; i >= sizeof(LOADED); i--, node /= 10)
		value[i] = '0' + node % 10;
	return value;
}

static bool equals(struct reply bytes, const char *expected, size_t length)
{
	return bytes.at + length == bytes.end && !memcmp(bytes.at, expected, length);
}

static uint64_t stat_field(struct reply stat, size_t offset, size_t size)
{
	if (stat.end - stat.at != STAT_SIZE)
		fail("a Stat has %td bytes", stat.end - stat.at);
	stat.at += offset;
	return reply_get(&stat, size);
}

static void put_text(struct session *session, const char *text)
{
	session_put_bytes(session, text, strlen(text));
}

static void put_create(struct session *session, const char *path, uint32_t node, int flags)
{
	put_text(session, path);
	session_put_bytes(session, value_of(node), VALUE_SIZE);
	session_put(session, 1, 4);
	session_put(session, ALL_PERMISSIONS, 4);
	put_text(session, "world");
	put_text(session, "anyone");
	session_put(session, flags, 4);
}

/* Creates a node through the first session, and returns its path. */
static struct reply create(const char *path, int flags)
{
	struct reply reply;

	session_begin(&clients->session, CREATE);
	put_create(&clients->session, path, 0, flags);
	session_end(&clients->session);
	reply = session_await(&clients->session);
	return reply_get_bytes(&reply);
}

/* Afterwards every session sees what the others have written. */
static void sync_all(void)
{
	uint32_t i;

	for (i = 0; i < n_clients; i++) {
		session_begin(&clients[i].session, SYNC);
		put_text(&clients[i].session, "/");
		session_end(&clients[i].session);
		session_flush(&clients[i].session);
	}
	for (i = 0; i < n_clients; i++)
		session_await(&clients[i].session);
}

static void check_children(const char *path, uint64_t children)
{
	session_begin(&clients->session, EXISTS);
	put_text(&clients->session, path);
	session_put(&clients->session, 0, 1);
	session_end(&clients->session);
	if (stat_field(session_await(&clients->session), STAT_CHILDREN, 4) != children)
		fail("%s does not have %llu children", path, (unsigned long long)children);
}

static void prepare_load(void)
{
	create(LOADED, PERSISTENT);
	sync_all();
}

static void put_multi_header(struct session *session, int32_t type)
{
	session_put(session, type, 4);
	session_put(session, type < 0, 1);
	session_put(session, -1, 4);
}

static bool ask_load(struct client *client, struct request *request)
{
	static uint32_t next;

	if (next == n_nodes)
		return false;
	session_begin(&client->session, MULTI);
	for (request->node = next; next < n_nodes && next < request->node + MULTI_NODES; next++) {
		put_multi_header(&client->session, CREATE);
		put_create(&client->session, value_of(next), next, PERSISTENT);
	}
	put_multi_header(&client->session, -1);
	return true;
}

static void check_load(struct client *client, const struct request *request, struct reply reply)
{
	if (reply_get(&reply, 4) != CREATE)
		fail("the multi that creates %s has failed", value_of(request->node));
}

static void finish_load(void)
{
	sync_all();
	check_children(LOADED, n_nodes);
}

static void begin_with_node(struct client *client, struct request *request, int32_t type)
{
	request->node = crowd_draw(n_nodes);
	session_begin(&client->session, type);
	session_put_bytes(&client->session, value_of(request->node), PATH_SIZE);
}

static bool ask_set(struct client *client, struct request *request)
{
	begin_with_node(client, request, SET_DATA);
	session_put_bytes(&client->session, value_of(request->node), VALUE_SIZE);
	session_put(&client->session, -1, 4);	/* any version */
	return true;
}

static void check_set(struct client *client, const struct request *request, struct reply reply)
{
	const uint64_t mzxid = stat_field(reply, STAT_MZXID, 8);

	if (mzxid <= client->written || stat_field(reply, STAT_DATA_LENGTH, 4) != VALUE_SIZE)
		fail("%s was set out of order, or to another length", value_of(request->node));
	client->written = mzxid;
}

static bool ask_get(struct client *client, struct request *request)
{
	begin_with_node(client, request, GET_DATA);
	session_put(&client->session, 0, 1);	/* no watch */
	return true;
}

static void check_get(struct client *client, const struct request *request, struct reply reply)
{
	if (!equals(reply_get_bytes(&reply), value_of(request->node), VALUE_SIZE) ||
	    stat_field(reply, STAT_DATA_LENGTH, 4) != VALUE_SIZE)
		fail("%s does not have the value that was set", value_of(request->node));
}

static void prepare_parents(uint32_t n)
{
	struct reply path;
	uint32_t i;

	for (n_parents = 0; n_parents < n; n_parents++) {
		path = create("/queue-", SEQUENTIAL);
		parents[n_parents] = (struct parent){ 0 };
		snprintf(parents[n_parents].path, sizeof(parents->path), "%.*s",
			 (int)(path.end - path.at), path.at);
	}
	for (i = 0; i < n_clients; i++) {
		clients[i].parent = &parents[i % n];
		clients[i].sequence = 0;
	}
	sync_all();
}

static void prepare_create(void)
{
	prepare_parents(1);
}

static void prepare_create_apart(void)
{
	prepare_parents(n_clients);
}

static const char *child_of(const struct parent *parent)
{
	static char path[sizeof(parent->path) + sizeof("/item-")];

	strcpy(stpcpy(path, parent->path), "/item-");
	return path;
}

static bool ask_create(struct client *client, struct request *request)
{
	request->node = 0;
	session_begin(&client->session, CREATE);
	put_create(&client->session, child_of(client->parent), request->node, SEQUENTIAL);
	return true;
}

static void check_create(struct client *client, const struct request *request, struct reply reply)
{
	const char *prefix = child_of(client->parent);
	const size_t length = strlen(prefix);
	struct reply path = reply_get_bytes(&reply);
	uint64_t number = 0;

	if (path.at + length + SEQUENCE_DIGITS != path.end || memcmp(path.at, prefix, length))
		fail("asked for %s, but got %.*s", prefix, (int)(path.end - path.at), path.at);
	for (path.at += length; path.at < path.end; path.at++)
		number = number * 10 + *path.at - '0';
	if (number < client->sequence)
		fail("the sequence numbers of %s do not rise", prefix);
	client->sequence = number + 1;
	client->parent->children++;
	client->parent->sum += number;
}

static void finish_create(void)
{
	const struct parent *parent;

	sync_all();
	for (parent = parents; parent < parents + n_parents; parent++) {
		if (2 * parent->sum != parent->children * (parent->children - 1))
			fail("the sequence numbers under %s have gaps or repeats", parent->path);
		check_children(parent->path, parent->children);
	}
}

static void put_delete(struct session *session, const char *path)
{
	put_multi_header(session, DELETE);
	put_text(session, path);
	session_put(session, -1, 4);	/* any version */
}

static bool ask_delete(struct client *client, struct request *request)
{
	struct parent *parent = client->parent;
	char path[2 * sizeof(parent->path)];

	if (!parent->children)
		return false;
	session_begin(&client->session, MULTI);
	for (request->node = 0; parent->children && request->node < MULTI_NODES; request->node++) {
		snprintf(path, sizeof(path), "%s%010llu", child_of(parent),
			 (unsigned long long)--parent->children);
		put_delete(&client->session, path);
	}
	put_multi_header(&client->session, -1);
	return true;
}

static void check_delete(struct client *client, const struct request *request, struct reply reply)
{
	if (reply_get(&reply, 4) != DELETE)
		fail("a multi that deletes %s or its children has failed", client->parent->path);
}

static void finish_delete(void)
{
	uint32_t i;

	session_begin(&clients->session, MULTI);
	for (i = 0; i < n_parents; i++)
		put_delete(&clients->session, parents[i].path);
	put_multi_header(&clients->session, -1);
	session_end(&clients->session);
	check_delete(clients, NULL, session_await(&clients->session));
}

static const struct operation delete = {
	"delete", NULL, ask_delete, check_delete, finish_delete, MULTI_NODES, NULL,
};

const struct operation operations[] = {
	{ "load", prepare_load, ask_load, check_load, finish_load, MULTI_NODES, NULL },
	{ "set", NULL, ask_set, check_set, NULL, 1, NULL },
	{ "get", NULL, ask_get, check_get, NULL, 1, NULL },
	{ "create", prepare_create, ask_create, check_create, finish_create, 1, &delete },
	{ "create-apart", prepare_create_apart, ask_create, check_create, finish_create, 1,
	  &delete },
	{ NULL },
};
