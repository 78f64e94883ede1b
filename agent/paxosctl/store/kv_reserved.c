// SPDX-License-Identifier: GPL-2.0
/*
 * Changing a reserved key by hand can give a lock to two holders, or turn a gateway's
 * access rules off, so plain kv commands need --reserved for it. This guards against
 * mistakes; it is not access control. See RESERVED KEYS in paxosctl(8).
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "kv.h"

#define BATCH_ITEMS	512		/* of a transaction, */
#define BATCH_BYTES	32000		/* and what fits into one */
#define ITEM_BYTES	16		/* besides its key */

/* Where the keys of somebody are. @whole: all keys there are reserved. */
struct place {
	const char *prefix;
	const char *name;
	bool whole;
};

static const struct place places[] = {
	[PAXOS_KEYS_OF_LOCK] = { PAXOS_KEYS_LOCK, "a lock", false },
	[PAXOS_KEYS_OF_ELECT] = { PAXOS_KEYS_ELECT, "an election", false },
	[PAXOS_KEYS_OF_QUEUE] = { PAXOS_KEYS_QUEUE, "a queue", false },
	[PAXOS_KEYS_OF_SERVICE] = { PAXOS_KEYS_SERVICE, "a service", false },
	[PAXOS_KEYS_OF_DLM] = { PAXOS_KEYS_DLM, "the DLM, of fencing or of a volume", false },
	{ PAXOS_KEYS_GATEWAYS, "the gateways", true },
	{ PAXOS_KEYS_ETCD_AUTH, "paxos-etcd's users and roles", true },
	{ PAXOS_KEYS_ETCD_URLS, "paxos-etcd", true },
	{ PAXOS_KEYS_ETCD, "paxos-etcd", true },
	{ PAXOS_KEYS_ZOOKEEPER, "paxos-zookeeper", true },
	{ PAXOS_KEYS_CONSUL, "paxos-consul", true },
};

#define PLACES (sizeof(places) / sizeof(*places))

/* Get the next place after number *@i, which starts at 0. Claimed prefixes come last. */
static bool place_next(const struct store *store, size_t *i, struct place *place)
{
	const struct paxos_bytes *claim;

	if (++*i < PLACES) {
		*place = places[*i];
		return true;
	}
	for (; store->claims && *i - PLACES < store->claims->n_pairs; ++*i) {
		claim = &store->claims->pairs[*i - PLACES].key;
		*place = (struct place){
			(const char *)claim->at + paxos_keys_claimed(claim->at, claim->length),
			"a gateway", true,
		};
		if (*place->prefix)
			return true;
	}
	return false;
}

/* Read the gateways' claims, unless that was done. Without @latest, no quorum is asked. */
static int claims_read(struct store *store, bool latest)
{
	const struct paxos_result *claims;

	if (store->claims && (store->claims_latest || !latest))
		return EXIT_FINE;
	claims = paxos_call(store->client, &(struct paxos_request){
		.op = PAXOS_OP_LIST,
		.flags = PAXOS_F_PREFIX | PAXOS_F_KEYS | (latest ? 0 : PAXOS_F_LOCAL),
		.key = paxos_string(PAXOS_KEYS_GATEWAYS),
	});
	/* A user with grants cannot see them. The kernel checks that user's prefixes and ranges. */
	if (claims->error && claims->error != -EPERM)
		return store_complain(store, claims->error, claims->text);
	free(store->claims);
	store->claims = paxos_result_copy(claims);
	store->claims_latest = latest;
	return store->claims ? EXIT_FINE : wrong(store->arguments, "out of memory");
}

enum paxos_keys_of pair_owner(const struct paxos_pair *pair)
{
	return paxos_keys_owner(pair->key.at, pair->key.length, pair->lease);
}

static bool begins(const char *text, const char *with)
{
	return !strncmp(text, with, strlen(with));
}

/* The place that reserves all keys that begin with @key; or one without a name. */
static struct place place_around(const struct store *store, const char *key)
{
	struct place place;

	for (size_t i = 0; place_next(store, &i, &place);)
		if (place.whole && begins(key, place.prefix))
			return place;
	return places[PAXOS_KEYS_OF_USER];
}

/* The place that reserves the key of @pair; the same. */
static struct place place_of(const struct store *store, const struct paxos_pair *pair)
{
	const enum paxos_keys_of owner = pair_owner(pair);
	char key[PAXOS_KV_KEY_MAX];

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length, (const char *)pair->key.at);
	return owner ? places[owner] : place_around(store, key);
}

/* Deletions, each with a copy of its key. */
struct own {
	struct paxos_item *items;
	size_t n;
};

static void own_add(struct own *own, struct paxos_bytes key)
{
	void *copy = malloc(key.length);

	/* a power of two: full */
	if (!(own->n & (own->n - 1)))
		own->items = reallocarray(own->items, own->n * 2 ?: 1,
					  sizeof(*own->items));
	if (!own->items || !copy)
		abort();
	memcpy(copy, key.at, key.length);
	key.at = copy;
	own->items[own->n++] = paxos_do(PAXOS_KV_SECTION_THEN,
					PAXOS_KV_OPERATION_DELETE, key);
}

/**
 * struct survey - the keys that an operation would change
 * @reserved: how many of them are reserved
 * @owner: of the first of these
 * @own: collects those that are not reserved, or NULL
 */
struct survey {
	const struct store *store;
	const struct operation *operation;
	uint64_t reserved;
	struct place owner;
	struct own *own;
};

/* @key may be cut at a NUL byte: that does not change how it sorts here. */
static bool covers(const struct operation *operation, const char *key)
{
	switch (operation->what) {
	case PAXOS_KV_OPERATION_DELETE_PREFIX:
		return begins(key, operation->key);
	case PAXOS_KV_OPERATION_DELETE_RANGE:
		return strcmp(key, operation->key) >= 0 &&
		       (!*operation->end || strcmp(key, operation->end) < 0);
	default:
		return !strcmp(key, operation->key);
	}
}

/* Can the prefix or range of @operation include keys that begin with @prefix? */
static bool reaches(const struct operation *operation, const char *prefix)
{
	return begins(operation->key, prefix) || covers(operation, prefix);
}

static void take_covered(const struct paxos_pair *pair, void *arg)
{
	struct survey *survey = arg;
	const struct place owner = place_of(survey->store, pair);
	char key[PAXOS_KV_LONG_KEY_MAX + 1];

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length,
		 (const char *)pair->key.at);
	if (!covers(survey->operation, key))
		return;
	if (owner.name && !survey->reserved++)
		survey->owner = owner;
	if (!owner.name && survey->own)
		own_add(survey->own, pair->key);
}

static int check_one(struct store *store, const struct operation *operation)
{
	const char *key = operation->key;
	struct survey survey = { .store = store, .operation = operation };
	int result = EXIT_FINE;

	/* Every claimed prefix has a slash. A put takes no second round trip. */
	if (strchr(key, '/'))
		result = claims_read(store, operation->what != PAXOS_KV_OPERATION_PUT);
	survey.owner = place_of(store, &(struct paxos_pair){ .key = paxos_string(key) });
	/* a put with a lease is a registration, which may replace another */
	if (!result && !survey.owner.name && !operation->lease &&
	    paxos_keys_owner(key, strlen(key), ANY_LEASE))
		result = store_each_key(store, key, take_covered, &survey);
	if (result || !survey.owner.name)
		return result;
	return wrong(store->arguments, "'%s' is a key of %s: choose another name, or use --reserved to change it anyway",
		     key, survey.owner.name);
}

static int refuse_many(const struct store *store, const struct survey *survey)
{
	const struct operation *operation = survey->operation;
	const char *name = survey->owner.name;

	if (operation->what == PAXOS_KV_OPERATION_DELETE_RANGE)
		return wrong(store->arguments, "the range from '%s' to '%s' includes keys of %s: give a smaller range, or --reserved",
			     operation->key, operation->end, name);
	return wrong(store->arguments, "'%s': this prefix matches keys of %s: give a longer one, or --reserved",
		     operation->key, name);
}

/* Add the keys below @prefix that the operation of @survey covers. */
static int survey_below(struct store *store, struct survey *survey, const char *prefix)
{
	const struct operation *operation = survey->operation;

	if (!reaches(operation, prefix))
		return EXIT_FINE;
	if (operation->what != PAXOS_KV_OPERATION_DELETE_RANGE &&
	    begins(operation->key, prefix))
		prefix = operation->key;
	return store_each_key(store, prefix, take_covered, survey);
}

static int check_many(struct store *store, const struct operation *operation)
{
	const bool range = operation->what == PAXOS_KV_OPERATION_DELETE_RANGE;
	struct survey survey = { .store = store, .operation = operation };
	struct place place;
	int result;

	if (!*operation->key && (!range || !*operation->end))
		return wrong(store->arguments, "an empty %s matches every key, also those of locks and queues: is a variable unset? If not, add --reserved",
			     range ? "start and end" : "prefix");
	result = claims_read(store, true);
	survey.owner = place_around(store, operation->key);
	for (size_t i = 0; !result && !survey.owner.name && place_next(store, &i, &place);)
		result = survey_below(store, &survey, place.prefix);
	return result ?: survey.owner.name ? refuse_many(store, &survey) : EXIT_FINE;
}

int check_operation(struct store *store, const struct operation *operation)
{
	if (argument(store->arguments, "reserved"))
		return EXIT_FINE;
	switch (operation->what) {
	case PAXOS_KV_OPERATION_PUT:
	case PAXOS_KV_OPERATION_DELETE:
		return check_one(store, operation);
	case PAXOS_KV_OPERATION_DELETE_PREFIX:
	case PAXOS_KV_OPERATION_DELETE_RANGE:
		return check_many(store, operation);
	default:
		return EXIT_FINE;
	}
}

/* The reserved keys of lease @id. @owner: of the first; @service: one is a registration. */
struct leased {
	const struct store *store;
	uint64_t id;
	const char *owner;
	bool service;
};

static void take_leased(const struct paxos_pair *pair, void *arg)
{
	struct leased *leased = arg;

	if (pair->lease != leased->id)
		return;
	leased->owner = leased->owner ?: place_of(leased->store, pair).name;
	leased->service |= pair_owner(pair) == PAXOS_KEYS_OF_SERVICE;
}

static int check_leased(struct store *store, uint64_t id)
{
	struct leased leased = { .store = store, .id = id };
	int result = claims_read(store, true);
	const struct paxos_result *held;
	struct place place;

	if (result)
		return result;
	held = paxos_call(store->client, &(struct paxos_request){
		.op = PAXOS_OP_LEASE, .flags = PAXOS_F_KEYS, .lease = id,
	});
	/* The revocation says best that there is no such lease. */
	if (held->error && held->error != -EKEYEXPIRED)
		return store_complain(store, held->error, held->text);
	for (size_t i = 0; i < held->n_pairs; i++)
		take_leased(&held->pairs[i], &leased);
	/* That was only one answer's worth. A user with grants cannot search for the rest. */
	if (held->more && !store->claims->error)
		for (size_t i = 0; !result && place_next(store, &i, &place);)
			result = store_each_key(store, place.prefix, take_leased, &leased);
	/* A service may be registered by hand, and so removed, along with paxos-consul's copy. */
	if (result || !leased.owner || leased.service)
		return result;
	return wrong(store->arguments, "lease %" PRIu64 " holds a key of %s: use --reserved to end it anyway",
		     id, leased.owner);
}

int check_revoke(const struct arguments *arguments, uint64_t id)
{
	char key[sizeof(PAXOS_KEYS_FENCE) + 20];
	struct store store;
	int result;

	if (argument(arguments, "reserved"))
		return EXIT_FINE;
	if (store_open(arguments, &store))
		return EXIT_ERROR;
	snprintf(key, sizeof(key), PAXOS_KEYS_FENCE "%" PRIu64, id);
	store.result = paxos_call(store.client, &(struct paxos_request){
		.op = PAXOS_OP_LIST, .key = paxos_string(key),
	});
	/* The kernel keeps such a lease from whoever may not read that key. */
	result = store.result->error == -EPERM ? EXIT_FINE :
		 store_complain(&store, store.result->error, store.result->text);
	if (!result && store.result->n_pairs)
		result = wrong(arguments, "lease %" PRIu64 " belongs to a host which may write to shared disks: it expires once that host is off. Use --reserved to end it now, which restarts the host if it is running",
			       id);
	result = result ?: check_leased(&store, id);
	store_close(&store);
	return result;
}

/* Run these deletions in as many transactions as they need. */
static int delete_each(struct store *store, const struct paxos_item *items,
		       size_t n, struct paxos_result *deleted)
{
	size_t i = 0, first, bytes;
	int result = EXIT_FINE;

	while (!result && i < n) {
		for (first = i, bytes = 0; i < n && i - first < BATCH_ITEMS; i++) {
			bytes += ITEM_BYTES + items[i].key.length;
			if (bytes > BATCH_BYTES)
				break;
		}
		result = store_txn(store, items + first, i - first);
		deleted->revision = store->result->revision;
		deleted->count += store->result->count;
	}
	return result;
}

/*
 * A prefix such as "lo" meets reserved keys by accident, and spares them. One such
 * as "lock/door/" aims at them, and is refused. Keys are deleted one by one: a range
 * would include reserved keys, also those that are added meanwhile.
 */
static int delete_own(struct store *store, const struct operation *operation,
		      struct paxos_result *deleted)
{
	struct own own = { 0 };
	struct survey survey = { .store = store, .operation = operation, .own = &own };
	int result;

	result = store_each_key(store, operation->key, take_covered, &survey);
	deleted->revision = store->result->revision;
	if (!result && survey.reserved && begins(operation->key, survey.owner.prefix))
		result = refuse_many(store, &survey);
	if (!result)
		result = delete_each(store, own.items, own.n, deleted);
	if (!result && survey.reserved)
		wrong(store->arguments, "kept %" PRIu64 " reserved key%s, such as those of %s",
		      survey.reserved, survey.reserved == 1 ? "" : "s", survey.owner.name);
	while (own.n)
		free((void *)own.items[--own.n].key.at);
	free(own.items);
	return result;
}

static bool may_meet_reserved(const struct store *store, const struct operation *operation)
{
	struct place place;

	for (size_t i = 0; place_next(store, &i, &place);)
		if (reaches(operation, place.prefix))
			return !place_around(store, operation->key).name;
	return false;
}

int delete_checked(struct store *store, const struct operation *operation,
		   struct paxos_result *deleted)
{
	const struct paxos_item item = {
		.section = PAXOS_KV_SECTION_THEN,
		.what = operation->what,
		.key = paxos_string(operation->key),
		.value = paxos_string(operation->end ?: ""),
	};
	int result;

	if (operation->what == PAXOS_KV_OPERATION_DELETE_PREFIX &&
	    *operation->key && !argument(store->arguments, "reserved")) {
		result = claims_read(store, true);
		if (result || may_meet_reserved(store, operation))
			return result ?: delete_own(store, operation, deleted);
	}
	return check_operation(store, operation) ?: delete_each(store, &item, 1, deleted);
}
