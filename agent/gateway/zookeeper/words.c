// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include "census.h"
#include "client.h"
#include "feed.h"
#include "gateway/store/group.h"
#include "words.h"

bool words_know(const uint8_t word[WORD])
{
	static const char words[] = "ruok srvr stat mntr isro envi conf cons crst dirs dump gtmk "
				    "hash srst stmk wchc wchp wchs";
	size_t i;

	for (i = 0; i < sizeof(words); i += WORD + 1)
		if (!memcmp(words + i, word, WORD))
			return true;
	return false;
}

__attribute__((format(printf, 2, 3)))
static void words_print(struct buffer *out, const char *format, ...)
{
	va_list arguments;
	char text[512];

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	buffer_text(out, text);
}

static const char *words_mode(const struct group *group)
{
	return group->leader == group->self ? "leader" :
	       group->learners[group->self] ? "observer" : "follower";
}

static double words_latency(void)
{
	return stats.answered ? stats.latency / 1e3 / stats.answered : 0;
}

static void words_clients(struct buffer *out, const struct wire *wire)
{
	const struct connection *connection;
	const struct client *client;
	char name[ADDRESS_NAME_SIZE];

	buffer_text(out, "Clients:\n");
	for (connection = wire->connections; connection; connection = connection->next) {
		client = connection->session;
		if (connection->protocol != &zookeeper || !client)
			continue;
		words_print(out, " /%s[%d](queued=%u,recved=%" PRIu64 ",sent=%" PRIu64 ")\n",
			    client->identity.address.any.sa_family ?
				    address_name(&client->identity.address, name) : "local",
			    !connection->paused, client->queue.length,
			    client->received, client->sent);
	}
	buffer_text(out, "\n");
}

static void words_server(struct buffer *out, const struct wire *wire, const struct group *group,
			 bool clients)
{
	buffer_text(out, "Zookeeper version: " ZK_VERSION "\n");
	if (clients)
		words_clients(out, wire);
	words_print(out, "Latency min/avg/max: %" PRIu64 "/%.4f/%" PRIu64 "\n",
		    stats.shortest / 1000, words_latency(), stats.longest / 1000);
	words_print(out, "Received: %" PRIu64 "\nSent: %" PRIu64 "\n", stats.received, stats.sent);
	words_print(out, "Connections: %" PRIu64 "\nOutstanding: %" PRIu64 "\n",
		    wire->counters.connections, stats.outstanding);
	words_print(out, "Zxid: 0x%" PRIx64 "\nMode: %s\nNode count: %" PRIu64 "\n",
		    feed_revision(), words_mode(group), census_nodes());
}

static void words_monitor(struct buffer *out, const struct wire *wire, const struct group *group)
{
	const struct {
		const char *name;
		uint64_t value;
	} numbers[] = {
		{ "max_latency", stats.longest / 1000 },
		{ "min_latency", stats.shortest / 1000 },
		{ "packets_received", stats.received },
		{ "packets_sent", stats.sent },
		{ "num_alive_connections", wire->counters.connections },
		{ "outstanding_requests", stats.outstanding },
		{ "znode_count", census_nodes() },
		{ "watch_count", stats.watches },
	};
	unsigned int i;

	words_print(out, "zk_version\t" ZK_VERSION "\nzk_server_state\t%s\nzk_avg_latency\t%.4f\n",
		    words_mode(group), words_latency());
	for (i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		words_print(out, "zk_%s\t%" PRIu64 "\n", numbers[i].name, numbers[i].value);
}

bool words_answer(struct client *client, const uint8_t word[WORD])
{
	const struct group *group = store_group(client->gateway->store);
	const struct wire *wire = client->connection->wire;
	const struct bytes name = { word, WORD };
	struct buffer *out = &client->connection->out;

	if (bytes_are(name, "ruok")) {
		buffer_text(out, "imok");
	} else if (bytes_are(name, "isro")) {
		buffer_text(out, group->leader ? "rw" : "null");
	} else if (bytes_are(name, "envi")) {
		buffer_text(out, "Environment:\nzookeeper.version=" ZK_VERSION "\n");
	} else if (!bytes_are(name, "srvr") && !bytes_are(name, "stat") &&
		   !bytes_are(name, "mntr")) {
		words_print(out, "%.4s is not executed because it is not in the whitelist.\n",
			    word);
	} else if (!group->leader) {
		buffer_text(out, "This ZooKeeper instance is not currently serving requests\n");
	} else if (!census_nodes()) {
		feed_wake(client);
		return false;
	} else if (bytes_are(name, "mntr")) {
		words_monitor(out, wire, group);
	} else {
		words_server(out, wire, group, bytes_are(name, "stat"));
	}
	return true;
}
