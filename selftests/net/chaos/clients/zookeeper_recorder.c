// SPDX-License-Identifier: GPL-2.0
/*
 * kv_recorder's counterpart for paxos-zookeeper, with registers of its own.
 * Its session begins on $HOME_HOST, and then moves among all hosts that have a
 * gateway. It writes the trace for ../sessions.awk to $TRACE.
 *
 * usage: zookeeper_recorder [OPTION...] HISTORY PROCESS
 */

#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include "../../genl.h"
#include "zookeeper_session.h"

#define NUMBERS			"/numbers"
#define PIPELINE		6
#define PERSISTENT		0
#define EPHEMERAL_SEQUENTIAL	3
#define ANY_VERSION		(-1)
#define ALL_PERMISSIONS		31

struct client {
	struct recording is;
	struct zk_session zk;	/* a watch for each register, then NUMBERS */
	glob_t hosts;
	const char *home;
	char counter[ZK_TEXT_SIZE];	/* a node that only this client writes */
	bool has_nodes, has_written;
	unsigned int seq;
	struct {
		char value[ZK_TEXT_SIZE];
		int32_t version;
	} known[KEYS_MAX];	/* what was read last */
};

static void send_create(struct zk_session *zk, const char *path, int flags)
{
	struct zk_frame *request = zk_begin(zk, ZK_CREATE, path);

	zk_put_text(request, "");
	zk_put(request, 4, 1);
	zk_put(request, 4, ALL_PERMISSIONS);
	zk_put_text(request, "world");
	zk_put_text(request, "anyone");
	zk_put(request, 4, flags);
	zk_send(zk->fd, request);
}

static void send_set(struct zk_session *zk, const char *path, const char *value,
		     int32_t version)
{
	struct zk_frame *request = zk_begin(zk, ZK_SET_DATA, path);

	zk_put_text(request, value);
	zk_put(request, 4, version);
	zk_send(zk->fd, request);
}

static void send_read(struct zk_session *zk, enum zk_op op, const char *path,
		      bool watch)
{
	zk_put(zk_begin(zk, op, path), 1, watch);
	zk_send(zk->fd, &zk->request);
}

/* The read does not wait for the answer to the sync. */
static bool sync_and_read(struct zk_session *zk, const char *path, bool watch)
{
	zk_send(zk->fd, zk_begin(zk, ZK_SYNC, path));
	send_read(zk, ZK_GET_DATA, path, watch);
	return !zk_await(zk, 0) && !zk_await(zk, 0);
}

/* The rest of the answer is the Stat of the node that @watch is for. */
static struct zk_stat take_stat(struct zk_session *zk, struct zk_watch *watch,
				bool arms)
{
	const struct zk_stat stat = zk_take_stat(&zk->answer);

	fprintf(zk->trace, "%s %s %" PRId64 "\n", arms ? "watches" : "sees",
		watch->path, watch->children ? stat.pzxid : stat.mzxid);
	watch->armed |= arms;
	return stat;
}

static bool make_nodes(struct client *client)
{
	struct zk_session *zk = &client->zk;

	for (unsigned int i = 0; i < zk->watch_count; i++)
		send_create(zk, zk->watches[i].path, PERSISTENT);
	send_create(zk, client->counter, PERSISTENT);
	for (unsigned int i = 0; i <= zk->watch_count; i++)
		zk_await(zk, ZK_NODE_EXISTS);
	return zk->fd >= 0;
}

static void get(struct client *client, unsigned int i)
{
	struct zk_session *zk = &client->zk;
	struct zk_watch *watch = &zk->watches[i];
	const bool arms = !watch->armed;

	if (!sync_and_read(zk, watch->path, arms))
		return;
	zk_take_text(&zk->answer, client->known[i].value);
	client->known[i].version = take_stat(zk, watch, arms).version;
	record(&client->is, "get", watch->path, "ok", ",\"value\":%s",
	       quoted(client->known[i].value));
}

/* Values are unique, so comparing the version is comparing the value. */
static void set(struct client *client, unsigned int i, bool compares)
{
	struct zk_session *zk = &client->zk;
	struct zk_watch *watch = &zk->watches[i];
	const char *result = "none";
	char value[32];
	int error;

	snprintf(value, sizeof(value), "%u-%u", client->is.process,
		 ++client->seq);
	send_set(zk, watch->path, value,
		 compares ? client->known[i].version : ANY_VERSION);
	error = zk_await(zk, compares ? ZK_BAD_VERSION : 0);
	if (error == ZK_CONNECTION_LOSS) {
		result = "unknown";
	} else if (error == ZK_BAD_VERSION) {
		result = "failed";
	} else if (!error) {
		result = "ok";
		take_stat(zk, watch, false);
		client->has_written |= !compares;
	}
	if (compares)
		record(&client->is, "cas", watch->path, result,
		       ",\"expected\":%s,\"value\":\"%s\"",
		       quoted(client->known[i].value), value);
	else
		record(&client->is, "put", watch->path, result,
		       ",\"value\":\"%s\"", value);
}

/*
 * Each write stores the version that the node has if the writes take effect
 * once, in order, and without a gap. Sometimes the client hangs up on them.
 */
static void count_up(struct client *client)
{
	const int awaited = random() % 4 ? PIPELINE : 0;
	struct zk_session *zk = &client->zk;
	char value[ZK_TEXT_SIZE];
	int32_t version;

	if (!sync_and_read(zk, client->counter, false))
		return;
	zk_take_text(&zk->answer, value);
	version = zk_take_stat(&zk->answer).version;
	fprintf(zk->trace, "counter %d %d\n", atoi(value), version);
	for (int i = 1; i <= PIPELINE; i++) {
		snprintf(value, sizeof(value), "%d", version + i);
		send_set(zk, client->counter, value, ANY_VERSION);
	}
	for (int i = 1; i <= awaited && !zk_await(zk, 0); i++)
		fprintf(zk->trace, "counter %d %d\n", version + i,
			zk_take_stat(&zk->answer).version);
	if (!awaited)
		zk_drop(zk);
}

static void draw_number(struct zk_session *zk)
{
	char path[ZK_TEXT_SIZE];

	send_create(zk, NUMBERS "/", EPHEMERAL_SEQUENTIAL);
	if (zk_await(zk, 0))
		return;
	zk_take_text(&zk->answer, path);
	fprintf(zk->trace, "number %s %" PRId64 "\n", path + sizeof(NUMBERS),
		zk->zxid);
	zk_put(zk_begin(zk, ZK_DELETE, path), 4, ANY_VERSION);
	zk_send(zk->fd, &zk->request);
	zk_await(zk, 0);
}

/* Without a sync, so that a host that lags would show an older state. */
static void list_numbers(struct zk_session *zk)
{
	struct zk_watch *watch = &zk->watches[zk->watch_count - 1];
	const bool arms = !watch->armed;
	char name[ZK_TEXT_SIZE];

	send_read(zk, ZK_GET_CHILDREN2, NUMBERS, arms);
	if (zk_await(zk, 0))
		return;
	for (int count = zk_take(&zk->answer, 4); count > 0; count--)
		zk_take_text(&zk->answer, name);
	take_stat(zk, watch, arms);
}

/* Its first write goes through its own host: chaos.sh relies on that. */
static void move(struct client *client)
{
	const char *host = client->home;

	if (client->has_written)
		host = client->hosts.gl_pathv[random() % client->hosts.gl_pathc];
	if (!zk_open(&client->zk, host))
		return;
	if (client->has_nodes)
		list_numbers(&client->zk);
	else
		client->has_nodes = make_nodes(client);
}

static void act(struct client *client)
{
	const unsigned int i = random() % client->is.keys;
	const unsigned int what = random() % 100;

	client->is.call = now_ns();
	if (client->zk.fd < 0 || what < 6)
		move(client);
	else if (what < 42)
		get(client, i);
	else if (what < 62)
		set(client, i, false);
	else if (what < 77)
		set(client, i, true);
	else if (what < 84)
		count_up(client);
	else if (what < 92)
		draw_number(&client->zk);
	else
		list_numbers(&client->zk);
}

int main(int argc, char **argv)
{
	static struct client client = { .zk.fd = -1 };
	struct zk_session *zk = &client.zk;
	const char *trace = getenv("TRACE");

	recording_begin(&client.is, argc, argv);
	client.home = getenv("HOME_HOST");
	zk->trace = trace ? fopen(trace, "w") : NULL;
	if (!client.home || !zk->trace ||
	    glob("/run/netns/paxos-[0-9]*", 0, NULL, &client.hosts))
		genl_fail("needs hosts, $HOME_HOST, and a file in $TRACE");
	zk->timeout_ms = client.is.timeout;
	snprintf(client.counter, ZK_TEXT_SIZE, "/counter%u", client.is.process);
	for (unsigned int i = 0; i < client.is.keys; i++)
		snprintf(zk->watches[zk->watch_count++].path, ZK_TEXT_SIZE,
			 "/r%u", i);
	zk->watches[zk->watch_count++] = (struct zk_watch){
		.path = NUMBERS, .children = true,
	};
	while (recording_goes_on(&client.is))
		act(&client);
	return 0;
}
