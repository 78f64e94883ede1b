// SPDX-License-Identifier: GPL-2.0
/*
 * Changing a reserved key (paxos_keys_owner()) by hand can give a lock to two
 * holders, so plain kv commands need --reserved for it. This guards against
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

/* Where the keys of somebody are. */
struct place {
	const char *prefix;
	const char *name;
};

static const struct place gateways[GATEWAYS] = {
	[GATEWAY_ETCD] = { PAXOS_KEYS_ETCD, "etcd's clients" },
	[GATEWAY_ZOOKEEPER] = { PAXOS_KEYS_ZOOKEEPER, "ZooKeeper's clients" },
	[GATEWAY_CONSUL] = { PAXOS_KEYS_CONSUL, "Consul's clients" },
};

static const struct place owners[] = {
	[PAXOS_KEYS_OF_LOCK] = { PAXOS_KEYS_LOCK, "a lock" },
	[PAXOS_KEYS_OF_ELECT] = { PAXOS_KEYS_ELECT, "an election" },
	[PAXOS_KEYS_OF_QUEUE] = { PAXOS_KEYS_QUEUE, "a queue" },
	[PAXOS_KEYS_OF_SERVICE] = { PAXOS_KEYS_SERVICE, "a service" },
	[PAXOS_KEYS_OF_DLM] = { PAXOS_KEYS_DLM, "the DLM, of fencing or of a volume" },
};

#define OWNERS (sizeof(owners) / sizeof(*owners))

enum paxos_keys_of pair_owner(const struct paxos_pair *pair)
{
	return paxos_keys_owner(pair->key.at, pair->key.length, pair->lease);
}

static bool begins(const char *text, const char *with)
{
	return !strncmp(text, with, strlen(with));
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
 * @served: how many belong to the gateways' clients
 * @own: collects those that are not reserved, or NULL
 */
struct survey {
	const struct operation *operation;
	uint64_t reserved;
	enum paxos_keys_of owner;
	struct served served;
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
	const enum paxos_keys_of owner = pair_owner(pair);
	char key[PAXOS_KV_LONG_KEY_MAX + 1];
	struct survey *survey = arg;
	unsigned int i;

	snprintf(key, sizeof(key), "%.*s", (int)pair->key.length,
		 (const char *)pair->key.at);
	if (!covers(survey->operation, key))
		return;
	if (owner && !survey->reserved++)
		survey->owner = owner;
	if (!owner && survey->own)
		own_add(survey->own, pair->key);
	for (i = 0; i < GATEWAYS; i++)
		survey->served.keys[i] += begins(key, gateways[i].prefix);
}

static int check_one(struct store *store, const struct operation *operation)
{
	const char *key = operation->key;
	struct survey survey = {
		.operation = operation,
		.owner = paxos_keys_owner(key, strlen(key), 0),
	};
	int result = EXIT_FINE;

	if (argument(store->arguments, "reserved"))
		return EXIT_FINE;
	/* a put with a lease is a registration, which may replace another */
	if (!survey.owner && !operation->lease &&
	    paxos_keys_owner(key, strlen(key), ANY_LEASE))
		result = store_each_key(store, key, take_covered, &survey);
	if (result || !survey.owner)
		return result;
	return wrong(store->arguments, "'%s' is a key of %s: choose another name, or use --reserved to change it anyway",
		     key, owners[survey.owner].name);
}

static int refuse_many(const struct store *store, const struct survey *survey)
{
	const struct operation *operation = survey->operation;
	const char *name = owners[survey->owner].name;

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

static int check_many(struct store *store,
		      const struct operation *operation, struct served *served)
{
	const bool range = operation->what == PAXOS_KV_OPERATION_DELETE_RANGE;
	const bool forced = argument(store->arguments, "reserved");
	struct survey survey = { .operation = operation };
	unsigned int i;
	int result;

	if (!forced && !*operation->key && (!range || !*operation->end))
		return wrong(store->arguments, "an empty %s matches every key, also those of locks and queues: is a variable unset? --reserved deletes them all",
			     range ? "start and end" : "prefix");
	for (i = 0; i < GATEWAYS; i++) {
		if (survey_below(store, &survey, gateways[i].prefix))
			(void)wrong(store->arguments, "warning: this may delete keys of %s; they could not be counted",
				    gateways[i].name);
		served->keys[i] += survey.served.keys[i];
	}
	for (i = PAXOS_KEYS_OF_USER + 1; !forced && i < OWNERS; i++) {
		result = survey_below(store, &survey, owners[i].prefix);
		if (result)
			return result;
		if (survey.reserved)
			return refuse_many(store, &survey);
	}
	return EXIT_FINE;
}

int check_operation(struct store *store,
		    const struct operation *operation, struct served *served)
{
	switch (operation->what) {
	case PAXOS_KV_OPERATION_PUT:
	case PAXOS_KV_OPERATION_DELETE:
		return check_one(store, operation);
	case PAXOS_KV_OPERATION_DELETE_PREFIX:
	case PAXOS_KV_OPERATION_DELETE_RANGE:
		return check_many(store, operation, served);
	default:
		return EXIT_FINE;
	}
}

void warn_served(const struct store *store, const struct served *served)
{
	unsigned int i;

	for (i = 0; i < GATEWAYS; i++)
		if (served->keys[i])
			(void)wrong(store->arguments, "warning: this deleted %" PRIu64 " key%s of %s, below %s; kv get --prefix --revision shows earlier values until they are compacted",
				    served->keys[i], served->keys[i] == 1 ? "" : "s",
				    gateways[i].name, gateways[i].prefix);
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
	struct survey survey = { .operation = operation, .own = &own };
	int result;

	result = store_each_key(store, operation->key, take_covered, &survey);
	deleted->revision = store->result->revision;
	if (!result && survey.reserved &&
	    begins(operation->key, owners[survey.owner].prefix))
		result = refuse_many(store, &survey);
	if (!result)
		result = delete_each(store, own.items, own.n, deleted);
	if (!result)
		warn_served(store, &survey.served);
	while (own.n)
		free((void *)own.items[--own.n].key.at);
	free(own.items);
	return result;
}

static bool may_meet_reserved(const struct operation *operation)
{
	unsigned int i;

	for (i = PAXOS_KEYS_OF_USER + 1; i < OWNERS; i++)
		if (reaches(operation, owners[i].prefix))
			return true;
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
	struct served served = { 0 };
	int result;

	if (operation->what == PAXOS_KV_OPERATION_DELETE_PREFIX &&
	    *operation->key && !argument(store->arguments, "reserved") &&
	    may_meet_reserved(operation))
		return delete_own(store, operation, deleted);
	result = check_operation(store, operation, &served) ?:
		 delete_each(store, &item, 1, deleted);
	if (!result)
		warn_served(store, &served);
	return result;
}
