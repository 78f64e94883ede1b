// SPDX-License-Identifier: GPL-2.0
/*
 * Asks the members for DNS answers, and keeps them for their TTL. Equal questions share a lookup.
 * Lookups take turns on a few connections, so that a burst does not open hundreds, and all that
 * have waited for one share a request.
 */
#include "gateway/consul/dns.h"
#include "gateway/consul/dns/message.h"
#include "gateway/consul/fleet.h"
#include "remote.h"

/* Requests at a time; twice as many while a CROWD of lookups waits. */
#define AT_A_TIME 4
#define CROWD	  16
#define PATIENCE  SECOND
/* By then, its client has asked again. */
#define TOO_LATE  (2 * SECOND)
#define CACHE_MAX (2 << 20)

struct asker {
	struct dns_query *query;
	struct asker *next;
};

struct key {
	size_t length;
	bool tcp;
	uint8_t query[MESSAGE_QUERY_MOST];
};

/* It waits, is part of a round, or is cached: then it has an @answer, which is good for @ttl. */
struct lookup {
	struct kv_node node;
	TAILQ_ENTRY(lookup) link;
	struct asker *askers;
	uint64_t since;
	uint8_t *answer;
	size_t size;
	uint32_t ttl;
	struct key key;
};

TAILQ_HEAD(lookups, lookup);

struct round {
	struct remote remote;
	struct lookups lookups;
};

static struct kv_tree all;
/* Both oldest first. */
static struct lookups waiting = TAILQ_HEAD_INITIALIZER(waiting);
static struct lookups cached = TAILQ_HEAD_INITIALIZER(cached);
static size_t n_waiting, n_rounds, cached_bytes;

static int lookup_order(const struct kv_node *node, const void *place)
{
	const struct key *own = &owner_of(node, struct lookup, node)->key, *key = place;

	return (int)own->length - (int)key->length ?: own->tcp - key->tcp ?:
	       memcmp(own->query, key->query, key->length);
}

static void lookup_free(struct lookup *lookup)
{
	if (lookup->answer) {
		TAILQ_REMOVE(&cached, lookup, link);
		cached_bytes -= sizeof(*lookup) + lookup->size;
	}
	kv_tree_remove(&all, &lookup->node, NULL);
	free(lookup->answer);
	free(lookup);
}

static uint64_t lookup_age(const struct lookup *lookup)
{
	return (timer_now() - lookup->since) / SECOND;
}

static void query_answer(struct dns_query *query, const uint8_t *answer, size_t size, uint32_t age)
{
	static uint8_t response[DNS_RESPONSE_MOST];

	if (!size)
		return dns_answered(query, NULL, 0);
	memcpy(response, answer, size);
	LDNS_ID_SET(response, LDNS_ID_WIRE(query->bytes));
	message_age(response, size, age);
	message_shuffle(response, size);
	dns_answered(query, response, size);
}

/* @lookup is in no list. A @size of 0 means SERVFAIL. */
static void lookup_end(struct lookup *lookup, uint8_t *answer, size_t size)
{
	struct asker *asker = lookup->askers, *next;

	if (size > DNS_RESPONSE_MOST || !message_answers(answer, size, lookup->key.query) ||
	    !LDNS_QDCOUNT(answer))
		size = 0;
	lookup->ttl = size ? message_age(answer, size, 0) : 0;
	lookup->answer = lookup->ttl ? malloc(size) : NULL;
	if (lookup->answer) {
		memcpy(lookup->answer, answer, size);
		lookup->size = size;
		TAILQ_INSERT_TAIL(&cached, lookup, link);
		cached_bytes += sizeof(*lookup) + size;
	} else {
		lookup_free(lookup);
	}
	while (cached_bytes > CACHE_MAX)
		lookup_free(TAILQ_FIRST(&cached));
	for (; asker; asker = next) {
		next = asker->next;
		query_answer(asker->query, answer, size, 0);
		free(asker);
	}
}

static struct lookup *lookups_take(struct lookups *lookups)
{
	struct lookup *lookup = TAILQ_FIRST(lookups);

	if (lookup) {
		TAILQ_REMOVE(lookups, lookup, link);
		n_waiting -= lookups == &waiting;
	}
	return lookup;
}

static void lookups_run(void);

static void round_answered(struct remote *remote, const char *failure)
{
	struct round *round = owner_of(remote, struct round, remote);
	uint8_t *at = (uint8_t *)buffer_at(&remote->body);
	size_t left = !failure && remote->status == 200 ? remote->body.length : 0;
	const bool failed = left < LDNS_HEADER_SIZE;
	struct lookup *lookup;

	/* No frame is empty, so this is the ID of a bare response. */
	if (!failed && !ldns_read_uint16(at)) {
		lookup_end(lookups_take(&round->lookups), at, left);
		left = 0;
	}
	while ((left || failed) && (lookup = lookups_take(&round->lookups))) {
		const size_t size = left >= DNS_FRAME ? ldns_read_uint16(at) : 0;
		const bool whole = DNS_FRAME + size <= left;

		lookup_end(lookup, whole ? at + DNS_FRAME : at, whole ? size : 0);
		at += whole ? DNS_FRAME + size : left;
		left -= whole ? DNS_FRAME + size : left;
	}
	while ((lookup = TAILQ_LAST(&round->lookups, lookups))) {
		TAILQ_REMOVE(&round->lookups, lookup, link);
		TAILQ_INSERT_HEAD(&waiting, lookup, link);
		n_waiting++;
	}
	remote_clear(remote);
	free(round);
	n_rounds--;
	lookups_run();
}

static void round_send(struct round *round)
{
	const bool tcp = TAILQ_FIRST(&waiting)->key.tcp;
	uint8_t body[DNS_QUERY_MOST];
	struct lookup *lookup, *next;
	size_t length = 0;
	char target[64];

	TAILQ_INIT(&round->lookups);
	for (lookup = TAILQ_FIRST(&waiting); lookup; lookup = next) {
		next = TAILQ_NEXT(lookup, link);
		if (lookup->key.tcp != tcp)
			continue;
		if (length + lookup->key.length > sizeof(body))
			break;
		memcpy(body + length, lookup->key.query, lookup->key.length);
		length += lookup->key.length;
		TAILQ_REMOVE(&waiting, lookup, link);
		n_waiting--;
		TAILQ_INSERT_TAIL(&round->lookups, lookup, link);
	}
	snprintf(target, sizeof(target), FLEET_DNS "?many%s%s", options.default_token ? "&own" : "",
		 tcp ? "&tcp" : "");
	round->remote = (struct remote){ .done = round_answered, .patience = PATIENCE, .repeatable = true };
	remote_write(&round->remote, "GET", remote_text(target),
		     options.default_token ?: options.agent_token, "", (struct bytes){ body, length });
	if (round->remote.text.length <= BRIEF_MOST)
		round->remote.rank = RANK_BRIEF;
	n_rounds++;
	remote_send(&round->remote);
}

static void lookups_run(void)
{
	while (n_waiting && n_rounds < (n_waiting < CROWD ? AT_A_TIME : 2 * AT_A_TIME)) {
		const bool late = timer_now() - TAILQ_FIRST(&waiting)->since >= TOO_LATE;
		struct round *round = late ? NULL : malloc(sizeof(*round));

		if (round)
			round_send(round);
		else
			lookup_end(lookups_take(&waiting), NULL, 0);
	}
}

static struct lookup *lookup_new(const struct key *key)
{
	struct lookup *lookup = malloc(sizeof(*lookup));

	if (!lookup)
		return NULL;
	*lookup = (struct lookup){ .since = timer_now(), .key = *key };
	kv_tree_insert(&all, &lookup->node, lookup_order, key, NULL);
	TAILQ_INSERT_TAIL(&waiting, lookup, link);
	n_waiting++;
	return lookup;
}

static void lookup_begin(struct dns_query *query)
{
	struct key key = { .tcp = query->tcp };
	struct lookup *lookup;
	struct kv_node *node;
	struct asker *asker;

	key.length = message_plain(key.query, query->bytes);
	node = kv_tree_find(&all, lookup_order, &key);
	lookup = node ? owner_of(node, struct lookup, node) : NULL;
	if (lookup && lookup->answer) {
		const uint64_t age = lookup_age(lookup);

		if (age < lookup->ttl)
			return query_answer(query, lookup->answer, lookup->size, age);
		lookup_free(lookup);
		lookup = NULL;
	}
	lookup = lookup ?: lookup_new(&key);
	asker = lookup ? malloc(sizeof(*asker)) : NULL;
	if (!asker)
		return dns_answered(query, NULL, 0);
	*asker = (struct asker){ query, lookup->askers };
	lookup->askers = asker;
	lookups_run();
}

void lookups_start(void)
{
	dns_remote = lookup_begin;
}
