// SPDX-License-Identifier: GPL-2.0
/*
 * kv_recorder's counterpart for paxos-etcd. It shares the registers with
 * kv_recorder, so HISTORY must begin with the gateway's prefix. The lock is
 * etcd's Lock service; it and the queue are separate from kv_recorder's.
 *
 * usage: etcd_recorder [OPTION...] etcd/HISTORY PROCESS
 */

#include <stdlib.h>
#include <string.h>
#include "../../genl.h"
#include "../../recording.h"
#include "etcd_call.h"

#define PREFIX	"etcd/"
#define TTL_S	3

struct client {
	struct recording is;
	unsigned int seq;
	bool served;		/* the last call was */
	json_t *answer;		/* to the last call */
	char known[KEYS_MAX][TEXT_SIZE];	/* what was read last */
};

/* etcd's errors do not say whether a request took effect. */
static enum end call(struct client *client, const char *method, json_t *request)
{
	FILE *stream = etcd_send(method, request, client->is.timeout);

	json_decref(client->answer);
	client->answer = stream ? etcd_receive(stream) : NULL;
	client->served = json_object_get(client->answer, "header");
	if (!stream)
		return NONE;
	fclose(stream);
	return client->served ? CHOSEN : UNKNOWN;
}

static json_int_t revision(const struct client *client)
{
	return etcd_number(json_object_get(client->answer, "header"),
			   "revision");
}

static bool succeeded(const struct client *client)
{
	return json_is_true(json_object_get(client->answer, "succeeded"));
}

static json_t *first_pair(const struct client *client)
{
	return json_array_get(json_object_get(client->answer, "kvs"), 0);
}

/* Good until the next one. */
static const char *key_of(const struct client *client, const char *name,
			  const char *rest)
{
	static char key[TEXT_SIZE];

	snprintf(key, sizeof(key), "%s/%s%s",
		 client->is.history + strlen(PREFIX), name, rest);
	return key;
}

static json_t *pair_of(const char *key, const char *value)
{
	return json_pack("{soso}", "key", base64_of(key),
			 "value", base64_of(value));
}

/* A transaction: do @request if @key has the value @expected, or is absent. */
static json_t *guarded(const char *key, const char *expected,
		       const char *operation, json_t *request)
{
	json_t *compare = pair_of(key, expected);

	json_object_set_new(compare, "target",
			    json_string(*expected ? "VALUE" : "CREATE"));
	if (!*expected) {
		json_object_del(compare, "value");
		json_object_set_new(compare, "create_revision",
				    json_string("0"));
	}
	return json_pack("{s[o]s[{so}]}", "compare", compare,
			 "success", operation, request);
}

static void get(struct client *client, const char *name, char *known)
{
	json_t *key = base64_of(key_of(client, name, ""));

	if (call(client, "kv/range", json_pack("{so}", "key", key)) != CHOSEN)
		return;
	base64_text(first_pair(client), "value", known);
	record(&client->is, "get", name, "ok", ",\"value\":%s", quoted(known));
}

static void overwrite(struct client *client, const char *name,
		      const char *value)
{
	const char *key = key_of(client, name, "");
	const enum end end = call(client, "kv/put", pair_of(key, value));

	record(&client->is, "put", name, result_of(end, "ok"),
	       ",\"value\":\"%s\",\"revision\":%lld", value, revision(client));
}

static void swap(struct client *client, const char *name, const char *known,
		 const char *value)
{
	const char *key = key_of(client, name, "");
	json_t *txn = guarded(key, known, "request_put", pair_of(key, value));
	const enum end end = call(client, "kv/txn", txn);

	record(&client->is, "cas", name,
	       result_of(end, succeeded(client) ? "ok" : "failed"),
	       ",\"expected\":%s,\"value\":\"%s\",\"revision\":%lld",
	       quoted(known), value, revision(client));
}

/* The lock may end at any time from @earliest on. */
static void lock_ends(struct client *client, int64_t earliest,
		      const char *token)
{
	client->is.call = earliest;
	record(&client->is, "release", "etcd-lock", "unknown", "%s", token);
}

/* Unlock also succeeds after the lease has ended, which proves nothing. */
static void give_back(struct client *client, int64_t lease_end, const char *token)
{
	json_t *key = json_object_get(client->answer, "key");
	const int64_t called = now_ns();

	client->is.call = called;
	if (call(client, "lock/unlock", json_pack("{sO}", "key", key)) ==
	    CHOSEN && now_ns() < lease_end)
		record(&client->is, "release", "etcd-lock", "ok", "%s", token);
	else
		lock_ends(client, called < lease_end ? called : lease_end, token);
}

/* The token is the revision at which the gateway saw the client first in line. */
static void take_turn(struct client *client)
{
	const int64_t lease_end = now_ns() + TTL_S * 1000 * MS;
	json_t *request;
	char token[32];
	enum end end;

	if (call(client, "lease/grant", json_pack("{si}", "TTL", TTL_S)) !=
	    CHOSEN)
		return;
	request = json_pack("{sosO}",
			    "name", base64_of(key_of(client, "lock", "")),
			    "lease", json_object_get(client->answer, "ID"));
	client->is.call = now_ns();
	end = call(client, "lock/lock", request);
	if (end != CHOSEN) {
		record(&client->is, "acquire", "etcd-lock", result_of(end, NULL),
		       "%s", "");
		if (end == UNKNOWN)
			lock_ends(client, client->is.call, "");
		return;
	}
	snprintf(token, sizeof(token), ",\"token\":%lld", revision(client));
	record(&client->is, "acquire", "etcd-lock", "ok", "%s", token);
	sleep_ms(random() % (2 * client->is.pause + 1));
	if (random() % 8)
		give_back(client, lease_end, token);
	else
		lock_ends(client, lease_end, token);
}

static void push(struct client *client, const char *value)
{
	const char *key = key_of(client, "queue/", value);
	const enum end end = call(client, "kv/put", pair_of(key, value));

	record(&client->is, "push", "etcd-queue", result_of(end, "ok"),
	       ",\"value\":\"%s\"", value);
}

/* The oldest item is still the first if it still exists. */
static void pop(struct client *client)
{
	const char *prefix = key_of(client, "queue/", "");
	char key[TEXT_SIZE], value[TEXT_SIZE];
	json_t *request;
	enum end end;

	request = json_pack("{sososssssi}", "key", base64_of(prefix),
			    "range_end", etcd_prefix_end(prefix),
			    "sort_target", "CREATE", "sort_order", "ASCEND",
			    "limit", 1);
	if (call(client, "kv/range", request) != CHOSEN)
		return;
	if (!first_pair(client)) {
		record(&client->is, "pop", "etcd-queue", "ok", ",\"value\":null");
		return;
	}
	base64_text(first_pair(client), "key", key);
	base64_text(first_pair(client), "value", value);
	request = json_pack("{so}", "key", base64_of(key));
	end = call(client, "kv/txn",
		   guarded(key, value, "request_delete_range", request));
	record(&client->is, "pop", "etcd-queue",
	       result_of(end, succeeded(client) ? "ok" : "none"),
	       ",\"value\":\"%s\"", value);
}

/* After a failure it only reads: many unknown writes would defeat the checker. */
static void act(struct client *client)
{
	const unsigned int i = random() % client->is.keys;
	const unsigned int what = random() % 100;
	char name[16], value[32];

	snprintf(name, sizeof(name), "r%u", i);
	snprintf(value, sizeof(value), "%u-%u", client->is.process,
		 ++client->seq);
	client->is.call = now_ns();
	if (!client->served || what < 30)
		get(client, name, client->known[i]);
	else if (what < 50)
		overwrite(client, name, value);
	else if (what < 65)
		swap(client, name, client->known[i], value);
	else if (what < 73)
		take_turn(client);
	else if (what < 85)
		push(client, value);
	else
		pop(client);
}

int main(int argc, char **argv)
{
	static struct client client;

	recording_begin(&client.is, argc, argv);
	if (strncmp(client.is.history, PREFIX, strlen(PREFIX)))
		genl_fail("the history's name must begin with " PREFIX);
	while (recording_goes_on(&client.is))
		act(&client);
	return 0;
}
