// SPDX-License-Identifier: GPL-2.0
#include <stdio.h>
#include <stdlib.h>
#include "base/mutex.h"
#include "membership/succession/successor.h"
#include "runtime/process.h"
#include "runtime/warnings.h"
#include "storage/wal/wal.h"

#define FORMERS_MAX	8	/* the latest; each recovery adds one */
#define LEASE_MS	5000
#define NAMES_SIZE	256

/* The value of HISTORY_NOTICE. A cluster that inherits it has another id. */
struct kept_keys {
	uint8_t successor[PAXOS_CLUSTER_SIZE];
	uint8_t key[2][DERIVED_KEY_SIZE];
};

/**
 * struct former - a cluster that this one succeeds
 * @offer: with both ids
 * @kept: the keys as of the confirmation
 * @agents, @heard, @states: of its members, by id
 * @rival, @rival_heard: another successor of it
 */
struct former {
	struct notice offer;
	struct notice_keys kept;
	union address agents[PAXOS_NL_MEMBERS_MAX + 1];
	uint64_t heard[PAXOS_NL_MEMBERS_MAX + 1];
	uint8_t states[PAXOS_NL_MEMBERS_MAX + 1];
	uint8_t rival[PAXOS_CLUSTER_SIZE];
	uint64_t rival_heard;
};

/* Protects the next two. The heart thread takes it: never wait with it. */
static pthread_mutex_t lock;
static struct former formers[FORMERS_MAX];
static unsigned int n_formers;

__attribute__((constructor))
static void init_lock(void)
{
	mutex_init_inheriting(&lock);
}

static struct former *former_find(const uint8_t *cluster)
{
	unsigned int i;

	for (i = 0; i < n_formers; i++)
		if (cluster_same(formers[i].offer.former, cluster))
			return &formers[i];
	return NULL;
}

static bool successor_is_at(const struct members *members, uint64_t suspected,
			    const union address *agent)
{
	unsigned int i;

	for (i = 0; i < members->n; i++)
		if (address_same(&members->list[i].heartbeat, agent))
			return !(suspected >> (members->list[i].id - 1) & 1);
	return false;
}

void successor_send(const struct members *members, uint64_t suspected)
{
	static uint64_t next;
	struct notice_keys keys;
	struct former *former;
	uint8_t id;

	if (agent_now() < next)
		return;
	next = agent_now() + NOTICE_ROUND_MS * 1000000ULL;
	pthread_mutex_lock(&lock);
	for (former = formers; former < formers + n_formers; former++) {
		keys = former->kept;
		notice_derive(&keys, &former->offer);
		for (id = 1; id <= PAXOS_NL_MEMBERS_MAX; id++) {
			former->offer.member = id;
			if (former->agents[id].any.sa_family &&
			    !successor_is_at(members, suspected, &former->agents[id]))
				notice_send(&former->offer, NOTICE_OFFER, &keys, &former->agents[id]);
		}
	}
	pthread_mutex_unlock(&lock);
}

static void former_receive(struct former *former, struct notice *notice, const union address *from)
{
	const bool own = cluster_same(notice->successor, process.config.cluster);
	struct notice_keys keys = former->kept;

	keys.n *= own;
	notice_derive(&keys, notice);
	if (!notice_open(notice, &keys) || notice->relayed)
		return;
	if (!own && notice->kind == NOTICE_OFFER && !former_find(notice->successor)) {
		memcpy(former->rival, notice->successor, PAXOS_CLUSTER_SIZE);
		former->rival_heard = agent_now();
	} else if (own && notice->kind == NOTICE_ANSWER && notice_is_fresh(notice) &&
		   notice->member <= PAXOS_NL_MEMBERS_MAX && notice->state <= NOTICE_STOPPED) {
		former->heard[notice->member] = agent_now();
		former->states[notice->member] = notice->state;
		notice_send(notice, NOTICE_PROOF, &keys, from);
	}
}

void successor_receive(struct notice *notice, const union address *from)
{
	struct former *former;

	pthread_mutex_lock(&lock);
	former = former_find(notice->former);
	if (former)
		former_receive(former, notice, from);
	pthread_mutex_unlock(&lock);
}

static bool former_parse(const struct paxos_pair *pair, uint8_t cluster[PAXOS_CLUSTER_SIZE])
{
	const size_t at = strlen(PAXOS_KEYS_FORMER), digits = 2 * PAXOS_CLUSTER_SIZE;
	const char *name = pair->key.at;

	return pair->key.length == at + digits && !strncmp(name, PAXOS_KEYS_FORMER, at) &&
	       paxos_keys_owner(name, pair->key.length, 0) &&
	       !sodium_hex2bin(cluster, PAXOS_CLUSTER_SIZE, name + at, digits, NULL, NULL, NULL) &&
	       !cluster_same(cluster, process.config.cluster);
}

/*
 * Only the kept keys show that this cluster is confirmed. A replica that has loaded the backup,
 * but not the first entry, lacks PAXOS_KEYS_INERT, too.
 */
static void former_load(struct former *former, const struct history *history,
			const struct paxos_pair *pair, const uint8_t *cluster)
{
	char name[HISTORY_NAME_SIZE], address[ADDRESS_NAME_SIZE];
	const struct paxos_bytes value =
		history_find(history, history_name(name, HISTORY_NOTICE, cluster))->value;
	const struct kept_keys *kept = value.at;
	const char *text = pair->value.at;
	union address agent;
	unsigned int id;
	int length;

	if (!cluster_same(former->offer.former, cluster))
		memset(former, 0, sizeof(*former));
	memcpy(former->offer.former, cluster, PAXOS_CLUSTER_SIZE);
	memcpy(former->offer.successor, process.config.cluster, PAXOS_CLUSTER_SIZE);
	former->offer.confirmed = value.length == sizeof(*kept) &&
				  cluster_same(kept->successor, process.config.cluster);
	former->kept.n = 0;
	if (former->offer.confirmed) {
		memcpy(former->kept.key, kept->key, sizeof(kept->key));
		former->kept.n = 1 + !!memcmp(kept->key[0], kept->key[1], DERIVED_KEY_SIZE);
	}
	memset(former->agents, 0, sizeof(former->agents));
	for (; sscanf(text, "%2u=%79s%n", &id, address, &length) == 2; text += length)
		if (id <= PAXOS_NL_MEMBERS_MAX && !address_parse(&agent, address))
			former->agents[id] = agent;
}

static void formers_load(const struct history *history)
{
	const struct paxos_pair *first = history->keys->pairs, *pair, *other;
	const struct paxos_pair *end = first + history->keys->n_pairs;
	uint8_t cluster[PAXOS_CLUSTER_SIZE];
	unsigned int newer;

	n_formers = 0;
	for (pair = first; pair < end; pair++) {
		for (newer = 0, other = first; other < end; other++)
			newer += (other->mod > pair->mod || (other->mod == pair->mod && other < pair)) &&
				 former_parse(other, cluster);
		if (newer < FORMERS_MAX && former_parse(pair, cluster))
			former_load(&formers[n_formers++], history, pair, cluster);
	}
}

/* Not before the confirmation: whoever can read these keys can stop the former cluster. */
static void former_keep_keys(const struct former *former, const struct history *history)
{
	char name[HISTORY_NAME_SIZE], record[HISTORY_NAME_SIZE];
	struct notice_keys keys = { 0 };
	struct kept_keys kept;

	if (former->offer.confirmed || history_find(history, PAXOS_KEYS_INERT)->mod)
		return;
	notice_derive(&keys, &former->offer);
	memcpy(kept.successor, process.config.cluster, PAXOS_CLUSTER_SIZE);
	memcpy(kept.key[0], keys.key[0], DERIVED_KEY_SIZE);
	memcpy(kept.key[1], keys.key[keys.n - 1], DERIVED_KEY_SIZE);
	history_name(name, HISTORY_NOTICE, former->offer.former);
	history_change(history, (struct paxos_item[]){
		history_unchanged(history, PAXOS_KEYS_INERT),
		history_unchanged(history, history_name(record, PAXOS_KEYS_FORMER, former->offer.former)),
		history_unchanged(history, name),
		paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(name),
			  (struct paxos_bytes){ &kept, sizeof(kept) }, 0),
	}, 4);
}

/* The members that have lately answered with one of @states, by 1 << enum notice_state. */
static bool former_names(const struct former *former, unsigned int states, char names[NAMES_SIZE])
{
	char address[ADDRESS_NAME_SIZE];
	size_t n = 0;
	uint8_t id;

	for (id = 1; id <= PAXOS_NL_MEMBERS_MAX && n < NAMES_SIZE; id++)
		if (notice_is_recent(former->heard[id]) && states >> former->states[id] & 1)
			n += snprintf(names + n, NAMES_SIZE - n, "%smember %u at %s", n ? ", " : "", id,
				      address_name(&former->agents[id], address));
	return n;
}

/* Who forbids the confirmation. */
static bool former_contenders(const struct former *former, char names[NAMES_SIZE])
{
	char id[WAL_CLUSTER_NAME_SIZE];

	if (former_names(former, 1 << NOTICE_SERVES | 1 << NOTICE_RESUMED, names))
		return true;
	snprintf(names, NAMES_SIZE, "the hosts of cluster %s, which was also made from it",
		 wal_cluster_name(id, former->rival));
	return notice_is_recent(former->rival_heard);
}

/* Any agent may put the key; it then belongs to that one. An inherited one is nobody's. */
static void former_publish(const struct former *former, const struct history *history)
{
	static uint64_t lease;
	char name[HISTORY_NAME_SIZE], names[NAMES_SIZE];
	const struct paxos_pair *pair =
		history_find(history, history_name(name, INERT_SERVING, former->offer.former));
	struct paxos_item items[2] = {
		history_unchanged(history, name),
		paxos_do(PAXOS_KV_SECTION_THEN, PAXOS_KV_OPERATION_DELETE, paxos_string(name)),
	};
	const struct paxos_result *result;

	if (pair->mod > history_find(history, PAXOS_KEYS_START)->mod && pair->lease != lease)
		return;
	if (former_contenders(former, names)) {
		result = paxos_call(history->store, &(struct paxos_request){
			.op = lease ? PAXOS_OP_KEEP : PAXOS_OP_GRANT,
			.lease = lease,
			.ttl = lease ? 0 : LEASE_MS,
		});
		lease = result->error == -EKEYEXPIRED ? 0 : lease ?: result->lease;
		if (result->error || (pair->lease == lease && !strcmp(pair->value.at, names)))
			return;
		items[1] = paxos_put(PAXOS_KV_SECTION_THEN, paxos_string(name), paxos_string(names), lease);
	} else if (!pair->mod) {
		return;
	}
	history_change(history, items, 2);
}

/* @urgent: only if another history is being written. */
static bool former_warn(const struct former *former, bool urgent)
{
	char names[NAMES_SIZE], id[WAL_CLUSTER_NAME_SIZE], other[WAL_CLUSTER_NAME_SIZE];

	wal_cluster_name(id, former->offer.former);
	wal_cluster_name(other, process.config.cluster);
	if (former_names(former, 1 << NOTICE_SERVES | 1 << NOTICE_RESUMED, names))
		warning_raise(WARNING_FORMER_CLUSTER,
			      "the former cluster %s still runs: %s. Switch those hosts off, or run paxosctl rejoin -c FILE %s on each",
			      id, names, other);
	else if (notice_is_recent(former->rival_heard))
		warning_raise(WARNING_FORMER_CLUSTER,
			      "cluster %s is another successor of the former cluster %s. Keep one of the two, and run paxosctl rejoin on the hosts of the other",
			      wal_cluster_name(other, former->rival), id);
	else if (!urgent && former_names(former, ~0U, names))
		warning_caution(WARNING_FORMER_CLUSTER,
				"hosts of the former cluster %s are up, but take no part: %s. On each, run paxosctl rejoin -c FILE %s, or paxosctl leave -c FILE if it has been replaced",
				id, names, other);
	else
		return false;
	return true;
}

bool successor_follow(const struct history *history)
{
	static struct former copies[FORMERS_MAX];	/* too large for a stack */
	bool warned = false;
	unsigned int i;

	pthread_mutex_lock(&lock);
	formers_load(history);
	memcpy(copies, formers, n_formers * sizeof(*formers));
	pthread_mutex_unlock(&lock);
	for (i = 0; i < 2 * n_formers && !warned; i++)
		warned = former_warn(&copies[i % n_formers], i < n_formers);
	if (!warned)
		warning_clear(WARNING_FORMER_CLUSTER);
	for (i = 0; i < n_formers; i++) {
		former_keep_keys(&copies[i], history);
		former_publish(&copies[i], history);
	}
	return n_formers;
}
