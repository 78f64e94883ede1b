// SPDX-License-Identifier: GPL-2.0
/*
 * kv_recorder's counterpart for paxos-consul, with registers and a lock of its own. A deletion
 * is a write of null. The last register is a pair of keys, which transactions write together.
 *
 * usage: consul_recorder [OPTION...] HISTORY PROCESS
 */

#include <string.h>
#include "../../genl.h"
#include "consul_call.h"
#include "consul_query.h"

#define LOCK		"consul-lock"
#define SESSION		"{\"TTL\":\"2s\",\"Checks\":[],\"LockDelay\":\"0s\"}"
#define SESSION_MS	4000	/* twice its TTL */

struct cell {
	char key[32], twin[32];		/* @twin is "" unless this is the pair */
	struct consul_entry known;	/* what was read last */
};

struct client {
	struct recording is;
	unsigned int seq;
	struct consul_answer answer;	/* to the last call */
	struct cell cells[KEYS_MAX];
};

static const char *verdict(const struct client *client, enum end end)
{
	const bool refused = client->answer.status == 409 || json_is_false(client->answer.json);

	return result_of(end, refused ? "failed" : "ok");
}

static void get(struct client *client, struct cell *cell)
{
	if (consul_call(&client->answer, "GET", "", "kv/%s?%s%s", cell->key,
			*cell->twin ? "recurse&" : "", random() % 2 ? "consistent" : "") != CHOSEN)
		return;
	cell->known = consul_entry(&client->answer, 0);
	if (*cell->twin && strcmp(cell->known.value, consul_entry(&client->answer, 1).value))
		genl_fail("a read shows half a transaction: %s", json_dumps(client->answer.json, 0));
	record(&client->is, "get", cell->key, "ok", ",\"value\":%s", quoted(cell->known.value));
}

static enum end write_key(struct client *client, const struct cell *cell, const char *value,
			  bool compares)
{
	char cas[32] = "";

	if (compares)
		snprintf(cas, sizeof(cas), "?cas=%lld", cell->known.modified);
	return consul_call(&client->answer, *value ? "PUT" : "DELETE", value, "kv/%s%s",
			   cell->key, cas);
}

static void add_verb(json_t *txn, const char *verb, const char *key, const char *value,
		     json_int_t index)
{
	json_array_append_new(txn, json_pack("{s{sssssosI}}", "KV", "Verb", verb, "Key", key,
					     "Value", base64_of(value), "Index", index));
}

/* The comparison follows the first write, which a failure must undo. */
static enum end write_pair(struct client *client, const struct cell *cell, const char *value,
			   bool compares)
{
	const json_int_t index = cell->known.modified;
	const char *verb = *value ? "set" : "delete";
	json_t *txn = json_array();
	enum end end;
	char *body;

	add_verb(txn, verb, cell->twin, value, 0);
	if (compares)
		add_verb(txn, index ? "check-index" : "check-not-exists", cell->key, "", index);
	add_verb(txn, verb, cell->key, value, 0);
	body = json_dumps(txn, JSON_COMPACT);
	json_decref(txn);
	if (!body)
		genl_fail("cannot encode a transaction");
	end = consul_call(&client->answer, "PUT", body, "txn");
	free(body);
	return end;
}

/* Values are unique, so comparing the index is comparing the value. "" deletes. */
static void set(struct client *client, const struct cell *cell, const char *value, bool compares)
{
	const enum end end = (*cell->twin ? write_pair : write_key)(client, cell, value, compares);
	char expected[TEXT_SIZE + 16] = "";

	if (compares)
		snprintf(expected, sizeof(expected), ",\"expected\":%s", quoted(cell->known.value));
	record(&client->is, compares ? "cas" : "put", cell->key, verdict(client, end),
	       "%s,\"value\":%s", expected, quoted(value));
}

/* The lock may end at any time from @earliest on. */
static void lock_ends(struct client *client, int64_t earliest, const char *token)
{
	client->is.call = earliest;
	record(&client->is, "release", LOCK, "unknown", "%s", token);
}

/* Destroying a session also succeeds after it has expired, which proves nothing. */
static void give_back(struct client *client, const char *session, int64_t expiry, const char *token)
{
	const char *path = random() % 2 ? "kv/" LOCK "?release=" : "session/destroy/";
	const int64_t called = now_ns();
	const enum end end = consul_call(&client->answer, "PUT", "", "%s%s", path, session);

	client->is.call = called;
	if (end == CHOSEN && now_ns() < expiry)
		record(&client->is, "release", LOCK, verdict(client, end), "%s", token);
	else
		lock_ends(client, end != NONE && called < expiry ? called : expiry, token);
}

/* The LockIndex, if a read shows that @session holds the lock; otherwise 0. */
static json_int_t read_token(struct client *client, const char *session)
{
	const char *holder;
	json_int_t index;

	consul_call(&client->answer, "GET", "", "kv/" LOCK);
	if (json_unpack(client->answer.json, "[{sssI}]", "Session", &holder, "LockIndex", &index))
		return 0;
	return strcmp(holder, session) ? 0 : index;
}

static void hold(struct client *client, const char *session, int64_t expiry)
{
	const json_int_t index = read_token(client, session);
	char token[32] = "";

	if (index)
		snprintf(token, sizeof(token), ",\"token\":%lld", index);
	record(&client->is, "acquire", LOCK, index ? "ok" : "unknown", "%s", token);
	sleep_ms(random() % (2 * client->is.pause + 1));
	if (random() % 8)
		give_back(client, session, expiry, token);
	else
		lock_ends(client, expiry, token);
}

static void take_turn(struct client *client)
{
	const int64_t expiry = now_ns() + SESSION_MS * MS;
	char session[40];
	const char *id;
	enum end end;

	consul_call(&client->answer, "PUT", SESSION, "session/create");
	if (json_unpack(client->answer.json, "{ss}", "ID", &id))
		return;
	snprintf(session, sizeof(session), "%s", id);
	client->is.call = now_ns();
	end = consul_call(&client->answer, "PUT", "", "kv/" LOCK "?acquire=%s", session);
	if (json_is_true(client->answer.json))
		hold(client, session, expiry);
	else
		record(&client->is, "acquire", LOCK, result_of(end, "failed"), "%s", "");
	if (end == UNKNOWN)
		lock_ends(client, expiry, "");
}

/* After a failure it only reads: many unknown writes would defeat the checker. */
static void act(struct client *client)
{
	struct cell *cell = &client->cells[random() % client->is.keys];
	const unsigned int what = random() % 100;
	char value[32];

	snprintf(value, sizeof(value), "%u-%u", client->is.process, ++client->seq);
	client->is.call = now_ns();
	if (!client->answer.status || client->answer.status >= 500 || what < 30)
		get(client, cell);
	else if (what < 50)
		set(client, cell, random() % 4 ? value : "", false);
	else if (what < 65)
		set(client, cell, value, true);
	else if (what < 75)
		take_turn(client);
	else
		consul_query_step(value);
}

int main(int argc, char **argv)
{
	static struct client client;

	recording_begin(&client.is, argc, argv);
	consul_query_begin(client.is.process);
	for (unsigned int i = 0; i < client.is.keys; i++) {
		struct cell *cell = &client.cells[i];

		snprintf(cell->key, sizeof(cell->key), "consul-r%u", i);
		if (i == client.is.keys - 1)
			snprintf(cell->twin, sizeof(cell->twin), "consul-r%u-twin", i);
	}
	while (recording_goes_on(&client.is))
		act(&client);
	return 0;
}
