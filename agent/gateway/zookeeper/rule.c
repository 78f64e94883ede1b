// SPDX-License-Identifier: GPL-2.0
#include "base/say.h"
#include "client.h"
#include "options.h"
#include "rule.h"
#include "txn.h"

#define RULE_SASL   LAYOUT_RULE "RequireSASL"
#define RULE_LISTEN LAYOUT_RULE "Listen"
#define RETRY_US    5000000

static struct {
	struct gateway *gateway;
	struct store_call call;
	sd_event_source *retry;
} rules;

static int rules_retry(sd_event_source *source, uint64_t now, void *context)
{
	(void)source, (void)now;
	rules_record(context);
	return 0;
}

static void rules_failed(int error)
{
	say_warning("cannot record the access rules for the other gateways: %s; retrying",
		    strerror(-error));
	rules.retry = sd_event_source_disable_unref(rules.retry);
	sd_event_add_time_relative(rules.gateway->event, &rules.retry, CLOCK_MONOTONIC, RETRY_US, 0,
				   rules_retry, rules.gateway);
}

static void rules_recorded(struct store_call *call, const struct paxos_result *answer)
{
	(void)call;
	if (answer->error)
		rules_failed(answer->error);
}

static void rule_put(struct batch *txn, const char *key)
{
	struct paxos_item missing = txn_exists(paxos_string(key), false);

	missing.section = PAXOS_KV_SECTION_THEN;
	batch_nest(txn, 1);
	batch_add(txn, missing);
	batch_op(txn, PAXOS_KV_OPERATION_PUT, paxos_string(key), NO_BYTES, 0);
	batch_op(txn, PAXOS_KV_OPERATION_END, NO_BYTES, NO_BYTES, 0);
}

void rules_record(struct gateway *gateway)
{
	struct batch txn = { .borrows = true };

	rules.gateway = gateway;
	if (options.require_sasl)
		rule_put(&txn, RULE_SASL);
	if (gateway->wire->audience == AUDIENCE_CHOSEN)
		rule_put(&txn, RULE_LISTEN);
	store_forget(gateway->store, &rules.call);
	if ((batch_position(&txn) || txn.failed) &&
	    !batch_send(&txn, gateway, &rules.call, rules_recorded))
		rules_failed(-ENOMEM);
}

/* Unlike a failed login, this makes the client try another gateway. */
static void rule_refuse(struct client *client, const char *why)
{
	if (client->state == CLIENT_CLOSED)
		return;
	stats_drop(DROP_RULE, why, &client->identity.address, client_now(client));
	client->state = CLIENT_CLOSED;
	connection_break(client->connection);
}

void rule_apply(struct client *client, struct bytes key)
{
	const struct gateway *gateway = client->gateway;

	if (bytes_are(key, RULE_LISTEN)) {
		if (gateway->settings.default_listen && !gateway->wire->given)
			rule_refuse(client, "the stored rules ask for client certificates: set Listen and ClientCA here, or see SHARED RULES in zookeeper.conf(5)");
	} else if (!bytes_are(key, RULE_SASL)) {
		rule_refuse(client, "another gateway has an access rule that this version does not know: upgrade it");
	} else if (!options_sasl()) {
		rule_refuse(client, "the stored rules have RequireSASL: set SASLUserFile or KerberosKeytab here, or see SHARED RULES in zookeeper.conf(5)");
	} else if (!client->session.needs_sasl) {
		client->session.needs_sasl = true;
		/* It may have watches. */
		if (client->state == CLIENT_OPEN && !client->identity.sasl)
			rule_refuse(client, "another gateway has set RequireSASL, and it has not logged in");
	}
}

void rule_added(struct gateway *gateway, struct bytes key)
{
	struct connection *connection;

	for (connection = gateway->wire->connections; connection; connection = connection->next) {
		struct client *client = connection->session;

		if (connection->protocol == &zookeeper && client && client->state != CLIENT_NEW)
			rule_apply(client, key);
	}
}
