// SPDX-License-Identifier: GPL-2.0
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include "base/say.h"
#include "client.h"
#include "dump.h"
#include "feed.h"
#include "gateway/metrics.h"
#include "gateway/store/group.h"
#include "options.h"
#include "pace.h"
#include "survey.h"
#include "words.h"

#define DESCRIPTORS_US 1000000	/* between two counts, which take long with many clients */

void words_print(struct buffer *out, const char *format, ...)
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

static const struct client *words_client(const struct connection *connection)
{
	return connection->protocol == &zookeeper ? connection->session : NULL;
}

static uint64_t words_unix_ms(const struct client *client, uint64_t monotonic)
{
	uint64_t now;

	sd_event_now(client->gateway->event, CLOCK_REALTIME, &now);
	return (now - (client_now(client) - monotonic)) / 1000;
}

static void words_session(struct buffer *out, const struct client *client)
{
	const struct answers *answers = &client->answers;

	words_print(out, ",sid=0x%" PRIx64 ",lop=%s,est=%" PRIu64 ",to=%u", client->session.id,
		    answers->count ? answers->verb->code : "SESS",
		    words_unix_ms(client, client->began), client->session.timeout);
	words_print(out, ",lcxid=0x%x,lzxid=0x%" PRIx64 ",lresp=%" PRIu64, answers->xid,
		    layout_zxid(client->queue.zxid),
		    (answers->count ? answers->time : client->began) / 1000);
	words_print(out, ",llat=%" PRIu64 ",minlat=%" PRIu64 ",avglat=%" PRIu64 ",maxlat=%" PRIu64,
		    answers->last / 1000, answers->shortest / 1000,
		    answers->total / (answers->count ?: 1) / 1000, answers->longest / 1000);
}

static void words_clients(struct buffer *out, const struct wire *wire, bool sessions)
{
	const struct connection *connection;
	const struct client *client;
	char name[ADDRESS_NAME_SIZE];

	for (connection = wire->connections; connection; connection = connection->next) {
		client = words_client(connection);
		if (!client)
			continue;
		words_print(out, " /%s[%d](queued=%u,recved=%" PRIu64 ",sent=%" PRIu64,
			    client->identity.address.any.sa_family ?
				    address_name(&client->identity.address, name) : "local",
			    !connection->paused, client->queue.length,
			    client->received, client->sent);
		if (sessions && client->state == CLIENT_OPEN)
			words_session(out, client);
		buffer_text(out, ")\n");
	}
	buffer_text(out, "\n");
}

/* One word being answered. */
struct asked {
	struct client *client;
	struct buffer *out;
	const struct wire *wire;
	const struct group *group;
};

/* Each of these returns false if the client has to wait. */

static bool words_counted(const struct asked *asked)
{
	if (!stats.nodes)
		feed_wake(asked->client);
	return stats.nodes;
}

static bool words_listed(const struct asked *asked)
{
	return pace_admits(asked->client, asked->wire->counters.connections);
}

static bool words_server(const struct asked *asked, bool clients)
{
	struct buffer *out = asked->out;

	if (!words_counted(asked) || (clients && !words_listed(asked)))
		return false;
	buffer_text(out, "Zookeeper version: " ZK_VERSION "\n");
	if (clients) {
		buffer_text(out, "Clients:\n");
		words_clients(out, asked->wire, false);
	}
	words_print(out, "Latency min/avg/max: %" PRIu64 "/%.4f/%" PRIu64 "\n",
		    stats.shortest / 1000, words_latency(), stats.longest / 1000);
	words_print(out, "Received: %" PRIu64 "\nSent: %" PRIu64 "\n", stats.received, stats.sent);
	words_print(out, "Connections: %" PRIu64 "\nOutstanding: %" PRIu64 "\n",
		    asked->wire->counters.connections, stats.outstanding);
	words_print(out, "Zxid: 0x%" PRIx64 "\nMode: %s\nNode count: %" PRIu64 "\n",
		    layout_zxid(feed_revision()), words_mode(asked->group), stats.nodes);
	return true;
}

static bool words_srvr(const struct asked *asked)
{
	return words_server(asked, false);
}

static bool words_stat(const struct asked *asked)
{
	return words_server(asked, true);
}

/* ZooKeeper calls followers and observers learners. Only its leader counts them. */
static void words_members(struct buffer *out, const struct group *group)
{
	unsigned int id, voters = 0, up = 0, followers = 0, observers = 0;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
		if (!group->addresses[id].any.sa_family)
			continue;
		voters += !group->learners[id];
		if (id == group->self || !group->up[id])
			continue;
		up++;
		if (group->commits[id] + PAXOS_NL_WINDOW_MAX >= group->commit)
			++*(group->learners[id] ? &observers : &followers);
	}
	words_print(out, "zk_quorum_size\t%u\n", voters);
	if (group->leader != group->self)
		return;
	words_print(out, "zk_learners\t%u\nzk_followers\t%u\n", up, up);
	words_print(out, "zk_synced_followers\t%u\nzk_synced_observers\t%u\n", followers, observers);
}

static void words_descriptors(struct buffer *out)
{
	static struct descriptors files;
	static uint64_t due;

	if (gateway_now() >= due) {
		files = metrics_descriptors();
		due = gateway_now() + DESCRIPTORS_US;
	}
	if (files.open)
		words_print(out, "zk_open_file_descriptor_count\t%" PRIu64 "\n", files.open);
	words_print(out, "zk_max_file_descriptor_count\t%" PRIu64 "\n", files.limit);
}

static void words_survey(struct buffer *out, const struct survey_result *survey)
{
	if (!survey)
		return;
	words_print(out, "zk_ephemerals_count\t%" PRIu64 "\n", survey->ephemerals);
	words_print(out, "zk_approximate_data_size\t%" PRIu64 "\n", survey->bytes);
	words_print(out, "zk_global_sessions\t%" PRIu64 "\n", survey->sessions);
}

static bool words_mntr(const struct asked *asked)
{
	const struct {
		const char *name;
		uint64_t value;
	} numbers[] = {
		{ "max_latency", stats.longest / 1000 },
		{ "min_latency", stats.shortest / 1000 },
		{ "packets_received", stats.received },
		{ "packets_sent", stats.sent },
		{ "num_alive_connections", asked->wire->counters.connections },
		{ "outstanding_requests", stats.outstanding },
		{ "znode_count", stats.nodes },
		{ "watch_count", stats.watches },
		{ "pending_syncs", stats.syncs },
		{ "uptime", (gateway_now() - stats.began) / 1000 },
	};
	struct buffer *out = asked->out;
	unsigned int i;

	if (!words_counted(asked))
		return false;
	if (survey_pending(asked->client->gateway)) {
		feed_wake(asked->client);
		return false;
	}
	words_print(out, "zk_version\t" ZK_VERSION "\nzk_server_state\t%s\nzk_avg_latency\t%.4f\n",
		    words_mode(asked->group), words_latency());
	for (i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		words_print(out, "zk_%s\t%" PRIu64 "\n", numbers[i].name, numbers[i].value);
	words_survey(out, survey_result());
	words_descriptors(out);
	words_members(out, asked->group);
	return true;
}

/* Of the first listener of that kind, or -1. */
static int words_port(const struct wire *wire, enum wire_kind kind)
{
	union address address;
	socklen_t length;
	unsigned int i;

	for (i = 0; i < wire->n_listeners; i++) {
		length = sizeof(address);
		if (wire->listeners[i].kind == kind &&
		    !getsockname(sd_event_source_get_io_fd(wire->listeners[i].source), &address.any,
				 &length) && address.any.sa_family != AF_UNIX)
			return address_port(&address);
	}
	return -1;
}

/* A member has one port, for values and elections. */
static bool words_conf(const struct asked *asked)
{
	const struct group *group = asked->group;
	const unsigned int port = address_port(&group->addresses[group->self]);
	struct buffer *out = asked->out;
	char name[ADDRESS_NAME_SIZE];
	unsigned int id;

	words_print(out, "clientPort=%d\nsecureClientPort=%d\nmaxClientCnxns=0\n",
		    words_port(asked->wire, WIRE_PLAIN), words_port(asked->wire, WIRE_TLS));
	words_print(out, "minSessionTimeout=%u\nmaxSessionTimeout=%u\nserverId=%u\n",
		    options.min_timeout, options.max_timeout, group->self);
	words_print(out, "electionPort=%u\nquorumPort=%u\npeerType=%d\nmembership: \n", port, port,
		    group->learners[group->self]);
	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++)
		if (group->addresses[id].any.sa_family)
			words_print(out, "server.%u=%s:%u:%s\n", id,
				    address_name(&group->addresses[id], name),
				    address_port(&group->addresses[id]),
				    group->learners[id] ? "observer" : "participant");
	words_print(out, "version=%x", group->epoch);
	return true;
}

static bool words_cons(const struct asked *asked)
{
	if (!words_listed(asked))
		return false;
	words_clients(asked->out, asked->wire, true);
	return true;
}

static bool words_dump(const struct asked *asked)
{
	dump_begin(asked->client);
	return false;
}

/* As in ZooKeeper, watches on children do not count. */
static bool words_wchs(const struct asked *asked)
{
	struct tally *tally = &asked->client->tally;
	const struct connection *connection;
	size_t watchers = 0, watches = 0;
	const struct client *client;

	do {
		if (!pace_admits(asked->client, 128))
			return false;
	} while (!watches_tally(tally, 4096));
	for (connection = asked->wire->connections; connection; connection = connection->next) {
		client = words_client(connection);
		watchers += client && client->watches.on_data;
		watches += client ? client->watches.on_data : 0;
	}
	words_print(asked->out, "%zu connections watching %zu paths\nTotal watches:%zu\n", watchers,
		    tally->paths, watches);
	return true;
}

static bool words_ruok(const struct asked *asked)
{
	buffer_text(asked->out, "imok");
	return true;
}

static bool words_isro(const struct asked *asked)
{
	const bool writes = asked->group->leader && asked->group->healthy &&
			    !asked->client->gateway->blocked;

	buffer_text(asked->out, writes ? "rw" : "null");
	return true;
}

static bool words_envi(const struct asked *asked)
{
	buffer_text(asked->out, "Environment:\nzookeeper.version=" ZK_VERSION "\n");
	return true;
}

enum {
	WORD_USUAL = 1 << 0,	/* it is allowed unless FourLetterWords is set */
	WORD_ALWAYS = 1 << 1,	/* zkServer.sh needs it */
	WORD_SERVING = 1 << 2,	/* it needs a leader */
};

/* All of ZooKeeper's. Bit N of options.words allows row N. */
static const struct word {
	const char *name;
	bool (*answer)(const struct asked *asked);
	unsigned int how;
} words[] = {
	{ "ruok", words_ruok, WORD_USUAL },
	{ "isro", words_isro, WORD_USUAL },
	{ "envi", words_envi, WORD_USUAL },
	{ "srvr", words_srvr, WORD_ALWAYS | WORD_SERVING },
	{ "stat", words_stat, WORD_USUAL | WORD_SERVING },
	{ "mntr", words_mntr, WORD_USUAL | WORD_SERVING },
	{ "conf", words_conf, WORD_SERVING },
	{ "cons", words_cons, WORD_SERVING },
	{ "dump", words_dump, WORD_SERVING },
	{ "wchs", words_wchs, WORD_SERVING },
	{ .name = "crst" }, { .name = "dirs" }, { .name = "gtmk" }, { .name = "hash" },
	{ .name = "srst" }, { .name = "stmk" }, { .name = "wchc" }, { .name = "wchp" },
};

static const struct word *words_find(const void *name)
{
	unsigned int i;

	for (i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (!memcmp(words[i].name, name, WORD))
			return &words[i];
	return NULL;
}

bool words_know(const uint8_t word[WORD])
{
	return words_find(word);
}

bool words_allow(const char *name)
{
	const struct word *word = strlen(name) == WORD ? words_find(name) : NULL;

	if (word)
		options.words |= 1U << (word - words);
	else if (!strcmp(name, "*"))
		options.words = UINT32_MAX;
	else
		return false;
	return true;
}

static bool words_allowed(const struct word *word)
{
	return word->how & WORD_ALWAYS ||
	       (options.words ? options.words & 1U << (word - words) : word->how & WORD_USUAL);
}

/* Tools look for ZooKeeper's sentence, so the name of the setting goes to the log. */
static void words_refuse(struct buffer *out, const struct word *word)
{
	static bool said[sizeof(words) / sizeof(words[0])];

	words_print(out, "%s is not executed because it is not in the whitelist.\n", word->name);
	if (!said[word - words])
		say_notice("refusing the four-letter word %s: to allow it, add it to FourLetterWords",
			   word->name);
	said[word - words] = true;
}

bool words_answer(struct client *client, const uint8_t name[WORD])
{
	const struct word *word = words_find(name);
	const struct asked asked = {
		client, &client->connection->out, client->connection->wire,
		store_group(client->gateway->store),
	};

	if (!word->answer)
		words_print(asked.out, "%s is not supported by paxos-zookeeper.\n", word->name);
	else if (!words_allowed(word))
		words_refuse(asked.out, word);
	else if (word->how & WORD_SERVING && !asked.group->leader)
		buffer_text(asked.out, "This ZooKeeper instance is not currently serving requests\n");
	else
		return word->answer(&asked);
	return true;
}
