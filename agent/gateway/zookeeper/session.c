// SPDX-License-Identifier: GPL-2.0
#include <sodium.h>
#include <stdlib.h>
#include "client.h"
#include "feed.h"
#include "gateway/net/anonymous.h"
#include "options.h"
#include "rule.h"
#include "txn.h"

#define SLACK_MOST 2000	/* ms; ZooKeeper rounds an expiry up by as much */

static struct kv_tree sessions;

/*
 * The lease lasts this much longer than the time-out, and is renewed when the client is
 * active more than this long after the last renewal. So it outlasts the last activity by the
 * time-out, although most requests cause no renewal.
 */
static uint32_t session_slack(const struct session *session)
{
	return session->timeout / 4 < SLACK_MOST ? session->timeout / 4 : SLACK_MOST;
}

/* A client gives up after two thirds of its time-out without a frame. That must come first. */
bool session_covered(const struct client *client)
{
	const struct session *session = &client->session;

	return session->closing || client_now(client) - session->kept <
				   1000ULL * (session_slack(session) + session->timeout / 3);
}

/*
 * After a restore its id may be that of someone else's lease. feed_outdated() cannot tell,
 * because the feed starts again before the connections that it has dropped end.
 */
static bool session_outdated(const struct client *client)
{
	return !group_in_cluster(store_group(client->gateway->store), &client->session.cluster);
}

static void session_ask(struct client *client, enum paxos_op op, store_done done)
{
	struct session *session = &client->session;
	const uint32_t half = session->timeout / 2;

	if (session_outdated(client)) {
		client_drop(client, DROP_EXPIRED);
		return;
	}
	session->asked = client_now(client);
	store_ask(client->gateway->store, &session->call, &(struct paxos_request){
		.op = op,
		.lease = session->id,
		.ttl = op == PAXOS_OP_GRANT ? session->timeout + session_slack(session) : 0,
		.timeout = op == PAXOS_OP_KEEP && half < PAXOS_TIMEOUT ? half : 0,
	}, done);
}

static void session_renew(struct client *client);

static void session_renewed(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, session.call);

	if (client->session.closing)
		return;
	if (answer->error) {
		client_fail(client, answer->error == PAXOS_UNKNOWN ? -ENOLINK : answer->error);
		return;
	}
	client->session.kept = client->session.asked;
	session_renew(client);
	client_pump(client);
}

static void session_renew(struct client *client)
{
	const struct session *session = &client->session;

	if (!session->call.asked && !session->closing &&
	    session->heard > session->kept + 1000ULL * session_slack(session))
		session_ask(client, PAXOS_OP_KEEP, session_renewed);
}

void session_touch(struct client *client)
{
	/* A login may take one time-out. */
	if (client->session.needs_sasl && !client->identity.sasl &&
	    client_now(client) - client->began > 1000ULL * client->session.timeout)
		return;
	client->session.heard = client_now(client);
	session_renew(client);
}

struct turn turn_read(const struct paxos_pair *pair)
{
	struct turn turn = { 0 };

	if (pair->value.length == sizeof(turn))
		memcpy(&turn, pair->value.at, sizeof(turn));
	return turn;
}

static int session_order(const struct kv_node *node, const void *id)
{
	return kv_order_numbers(client_of(node, session.place)->session.id, *(const uint64_t *)id);
}

void sessions_changed(const struct paxos_pair *pair)
{
	struct jute in = { .rest = { pair->key.at, pair->key.length } };
	struct client *client;
	struct kv_node *node;
	uint64_t id;

	in.rest.at += strlen(LAYOUT_SESSION);
	in.rest.length -= strlen(LAYOUT_SESSION);
	id = jute_long(&in);
	for (node = kv_tree_seek(&sessions, session_order, &id);
	     node && !session_order(node, &id); node = kv_tree_step(node, 1)) {
		client = client_of(node, session.place);
		if (turn_read(pair).connection == htobe64(client->session.connection))
			client->session.arrived = true;
		else if (client->session.arrived && !client->session.closing)
			client_drop(client, pair->version ? DROP_MOVED : DROP_EXPIRED);
	}
}

/*
 * A restore or recovery loses writes, and gives the cluster a new id. Since the key depends on
 * that, no client can resume its session there and see an older state.
 */
static void session_name(struct client *client, uint64_t id)
{
	struct session *session = &client->session;
	const struct cluster_id cluster = session->cluster;
	const uint64_t wire = htobe64(id);
	uint8_t *at = mempcpy(session->key, LAYOUT_SESSION, strlen(LAYOUT_SESSION));
	uint8_t secret[sizeof(cluster) + ZK_PASSWORD];

	memcpy(mempcpy(secret, &cluster, sizeof(cluster)), session->password, ZK_PASSWORD);
	crypto_generichash(mempcpy(at, &wire, sizeof(wire)), SESSION_HASH, secret, sizeof(secret),
			   NULL, 0);
	session->id = id;
	kv_tree_insert(&sessions, &session->place, session_order, &id, NULL);
}

/* Without a session, the ConnectResponse means that it has expired. */
static void session_respond(struct client *client, const struct session *session)
{
	struct buffer *out = client_out(client);

	jute_put_int(out, 20 + ZK_PASSWORD + client->session.read_only);
	jute_put_int(out, 0);
	jute_put_int(out, session->timeout);
	jute_put_long(out, session->id);
	jute_put_bytes(out, (struct bytes){ session->password, ZK_PASSWORD });
	if (client->session.read_only)
		jute_put_bool(out, false);
}

static void session_refuse(struct client *client)
{
	static const struct session none;

	session_respond(client, &none);
	stats.expired++;
	client_close(client);
}

static void session_accept(struct client *client)
{
	client->session.kept = client->session.asked;
	session_respond(client, &client->session);
	client->queue.zxid = layout_revision(client->session.last_zxid);
	if (!client->session.needs_sasl)
		anonymous_end(client->connection);
	client->state = CLIENT_OPEN;
	client_pump(client);
}

/* Should the opening go on after this answer? */
static bool session_goes_on(struct client *client, const struct paxos_result *answer)
{
	if (client->state == CLIENT_OPENING && answer->error == -EKEYEXPIRED)
		session_refuse(client);
	else if (answer->error)
		client_fail(client, answer->error);
	return client->state == CLIENT_OPENING;
}

static void session_kept_first(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, session.call);

	if (session_goes_on(client, answer))
		session_accept(client);
}

/* What session_claim() has found. False: the connection has ended. */
static bool session_claimed(struct client *client, const struct paxos_result *answer)
{
	size_t i;

	if (!session_goes_on(client, answer))
		return false;
	for (i = 0; i < answer->n_pairs; i++) {
		const struct paxos_pair *pair = &answer->pairs[i];
		const struct bytes key = { pair->key.at, pair->key.length };

		if (bytes_are(key, LAYOUT_IMPORTING)) {
			client_drop(client, DROP_IMPORTING);
			return false;
		}
		if (bytes_are(key, LAYOUT_PROTECTED))
			feed_protect();
		else if (bytes_are(key, LAYOUT_ZXID))
			layout_set_zxid(pair->version);
		else if (bytes_begin(key, BYTES(LAYOUT_RULE)))
			rule_apply(client, key);
		else
			client->session.timeout = be32toh(turn_read(pair).timeout);
	}
	client->queue.seen = answer->revision;
	return client->state == CLIENT_OPENING;
}

static bool session_ahead(const struct client *client, uint64_t revision)
{
	return layout_revision(client->session.last_zxid) > (int64_t)revision;
}

static void session_resumed(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, session.call);

	if (!session_claimed(client, answer))
		return;
	/* A client that has seen more than there is knew the store before it was restored. */
	if (!answer->succeeded || session_ahead(client, answer->revision))
		session_refuse(client);
	else
		session_ask(client, PAXOS_OP_KEEP, session_kept_first);
}

static void session_created(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, session.call);

	if (!session_claimed(client, answer))
		return;
	if (session_ahead(client, answer->revision)) {
		client_drop(client, DROP_AHEAD);
		return;
	}
	client->session.closes = false;
	stats.opened++;
	session_accept(client);
}

/* The tree has these nodes before any client can see it. */
static void session_plant(struct batch *txn)
{
	const struct node_head head = layout_head(NODE_BUILTIN, 0, 0, 0, BYTES(""));
	struct paxos_item missing = txn_exists(txn_key(txn, BYTES("/"), PART_DATA), false);
	const struct builtin *node;

	missing.section = PAXOS_KV_SECTION_THEN;
	batch_nest(txn, 1);
	batch_add(txn, missing);
	for (node = layout_builtins; node < layout_builtins + LAYOUT_BUILTINS; node++) {
		batch_op(txn, PAXOS_KV_OPERATION_PUT, txn_key(txn, node->path, PART_DATA),
			 txn_value(txn, &head, sizeof(head), BYTES("")), 0);
		if (node->acl.length)
			batch_op(txn, PAXOS_KV_OPERATION_PUT, txn_key(txn, node->path, PART_ACL),
				 (struct paxos_bytes){ node->acl.at, node->acl.length }, 0);
	}
	batch_op(txn, PAXOS_KV_OPERATION_END, NO_BYTES, NO_BYTES, 0);
}

/* Put this connection into the key of a session, which is @fresh or must exist. */
static void session_claim(struct client *client, bool fresh)
{
	struct session *session = &client->session;
	const struct paxos_bytes key = session_key(session);
	const struct paxos_bytes importing = paxos_string(LAYOUT_IMPORTING);
	const struct turn turn = session_turn(session, 0);
	const size_t kept = fresh ? 0 : sizeof(turn.timeout);
	const struct paxos_bytes value = { (const uint8_t *)&turn + kept, sizeof(turn) - kept };
	struct batch txn = { .borrows = true };

	batch_add(&txn, txn_exists(importing, false));
	if (fresh) {
		session_plant(&txn);
		batch_op(&txn, PAXOS_KV_OPERATION_PUT, key, value, session->id);
	} else {
		batch_add(&txn, txn_exists(key, true));
		batch_op(&txn, PAXOS_KV_OPERATION_PUT_VALUE, key, value, kept);
		batch_op(&txn, PAXOS_KV_OPERATION_GET, key, NO_BYTES, 0);
	}
	batch_op(&txn, PAXOS_KV_OPERATION_GET, paxos_string(LAYOUT_PROTECTED), NO_BYTES, 0);
	batch_op(&txn, PAXOS_KV_OPERATION_GET, paxos_string(LAYOUT_ZXID), NO_BYTES, 0);
	batch_op(&txn, PAXOS_KV_OPERATION_GET_PREFIX, paxos_string(LAYOUT_RULE), NO_BYTES, 0);
	batch_add(&txn, paxos_do(PAXOS_KV_SECTION_ELSE, PAXOS_KV_OPERATION_GET, importing));
	if (!batch_send(&txn, client->gateway, &session->call,
			fresh ? session_created : session_resumed))
		client_drop(client, DROP_MEMORY);
}

static void session_granted(struct store_call *call, const struct paxos_result *answer)
{
	struct client *client = client_of(call, session.call);
	struct session *session = &client->session;

	if (!session_goes_on(client, answer))
		return;
	randombytes_buf(session->password, sizeof(session->password));
	session_name(client, answer->lease);
	/* Nobody can resume it until the client has its password. */
	session->closes = true;
	session_claim(client, true);
}

void session_open(struct client *client, struct bytes frame)
{
	struct session *session = &client->session;
	struct jute in = { .rest = frame };
	struct bytes password;
	int32_t timeout;
	uint64_t id;

	jute_int(&in);	/* the protocol's version, which ZooKeeper ignores */
	session->last_zxid = jute_long(&in);
	timeout = jute_int(&in);
	id = jute_long(&in);
	password = jute_buffer(&in);
	session->read_only = in.rest.length;
	session->needs_sasl = options.require_sasl;
	session->timeout = timeout < (int32_t)options.min_timeout ? options.min_timeout :
			   timeout > (int32_t)options.max_timeout ? options.max_timeout :
								    (uint32_t)timeout;
	randombytes_buf(&session->connection, sizeof(session->connection));
	session->connection |= 1;
	session->cluster = store_group(client->gateway->store)->cluster;
	if (in.failed) {
		client_drop(client, DROP_MALFORMED);
	} else if (!id) {
		session_ask(client, PAXOS_OP_GRANT, session_granted);
	} else if (password.length != ZK_PASSWORD) {
		session_refuse(client);
	} else {
		memcpy(session->password, password.at, ZK_PASSWORD);
		session_name(client, id);
		session_claim(client, false);
	}
}

void session_end(struct client *client)
{
	struct session *session = &client->session;
	/* A request may have been answered before its renewal has succeeded. */
	const bool renews = session->call.asked && session->heard && !session->closing;

	store_forget(client->gateway->store, &session->call);
	if (!session->id)
		return;
	kv_tree_remove(&sessions, &session->place, NULL);
	/* Clients hang up right after closeSession. Its locks must not wait for the time-out. */
	if ((session->closes || renews) && !session_outdated(client))
		store_tell(client->gateway->store, &(struct paxos_request){
			.op = session->closes ? PAXOS_OP_REVOKE : PAXOS_OP_KEEP,
			.lease = session->id,
		});
}
