// SPDX-License-Identifier: GPL-2.0
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <linux/paxos_keys.h>
#include <linux/paxos_kv.h>
#include "dlm/store.h"
#include "dlm/store_watch.h"

#define TIMEOUT_MS	2000
#define PAUSE_MS	20	/* until there may be a leader again */
#define ITEM_ROOM	64	/* of a transaction, besides key and value */

__attribute__((format(printf, 3, 4)))
static int wrong(struct store *store, int error, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(store->error, sizeof(store->error), format, args);
	va_end(args);
	return error;
}

/* The kernel's own words. */
static int refused(struct store *store, int error)
{
	return error ? wrong(store, error, "%s", store->netlink.error) : 0;
}

static uint64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000ULL + now.tv_nsec / 1000000;
}

/* Was the module loaded anew? Then its family has another number. */
static bool find_again(struct store *store)
{
	struct netlink netlink;

	if (netlink_open_kv(&netlink) ||
	    netlink.family == store->netlink.family) {
		netlink_close(&netlink);
		return false;
	}
	netlink_close(&store->netlink);
	store->netlink = netlink;
	return true;
}

/* Is it worth another try within this call? Nothing was changed, if so. */
static bool may_pass(struct store *store, int error, uint64_t end)
{
	const struct timespec pause = { .tv_nsec = PAUSE_MS * 1000000L };

	if (error == -ENOENT)
		return find_again(store);
	if ((error != -ENOLINK && error != -EUNATCH && error != -EAGAIN) ||
	    now_ms() + PAUSE_MS >= end)
		return false;
	nanosleep(&pause, NULL);
	return true;
}

static uint32_t left_ms(uint64_t end)
{
	uint64_t now = now_ms();

	return now < end ? end - now : 1;
}

int store_open(struct store *store, uint32_t group)
{
	int result;

	memset(store, 0, sizeof(*store));
	store->group = group;
	store->timeout = TIMEOUT_MS;
	store->reserve = PAXOS_KV_RESERVE_ALL;
	store->poll = -1;
	store->timer = -1;
	result = refused(store, netlink_open_kv(&store->netlink));
	if (!result)
		result = store_watches_begin(store);
	return result;
}

void store_close(struct store *store)
{
	store_watches_end(store);
	netlink_close(&store->netlink);
}

static int take_probe(void *context, const struct nlmsghdr *message,
		      const struct nlattr *const attrs[])
{
	struct store *store = context;

	(void)message;
	store->probed = store->netlink.family;
	store->has_reserve = attrs[PAXOS_KV_A_FULL];
	return 0;
}

struct nlmsghdr *store_begin(struct store *store, struct netlink *netlink,
			     uint8_t cmd, uint32_t timeout)
{
	struct nlmsghdr *message;

	if (store->probed != store->netlink.family) {
		netlink_begin(&store->netlink, PAXOS_KV_CMD_INFO, store->group);
		if (netlink_ask(&store->netlink, take_probe, store))
			store->has_reserve = false;
	}
	message = netlink_begin(netlink, cmd, store->group);
	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, timeout);
	if (store->has_reserve)
		mnl_attr_put_u8(message, PAXOS_KV_A_RESERVE, store->reserve);
	return message;
}

/* Ask for what takes time: an acknowledgement would come before the answer. */
static int ask(struct store *store, netlink_visit visit, void *context)
{
	int error = netlink_send(&store->netlink);

	if (error)
		return error;
	/* if there is a reason, the kernel says it; else it was a stale message */
	*store->netlink.error = '\0';
	do
		error = netlink_receive(&store->netlink, visit, context);
	while (error == -EAGAIN && !*store->netlink.error);
	return error;
}

/* --- Looking ---------------------------------------------------------------- */

/* A pair as it came; its key, a 0 and its value follow. */
struct kept {
	uint64_t create, mod, lease;
	uint32_t key_length, length;
};

/* All that a list has, before anybody sees any of it. */
struct listing {
	char *bytes;
	size_t used, room;
};

static size_t kept_size(const struct kept *kept)
{
	size_t size = sizeof(*kept) + kept->key_length + 1 + kept->length;

	return (size + 7) & ~(size_t)7;
}

static int listing_add(struct listing *listing, const struct kept *kept,
		       const void *key, const void *value)
{
	size_t size = kept_size(kept);
	char *at;

	if (listing->room - listing->used < size) {
		size_t room = 2 * listing->room + size;

		at = realloc(listing->bytes, room);
		if (!at)
			return -ENOMEM;
		listing->bytes = at;
		listing->room = room;
	}
	at = listing->bytes + listing->used;
	listing->used += size;
	memcpy(at, kept, sizeof(*kept));
	at += sizeof(*kept);
	memcpy(at, key, kept->key_length);
	at[kept->key_length] = '\0';
	memcpy(at + kept->key_length + 1, value, kept->length);
	return 0;
}

static int take_pair(void *context, const struct nlmsghdr *message,
		     const struct nlattr *const attrs[])
{
	const struct nlattr *pair[PAXOS_KV_A_PAIR_MAX + 1];
	const struct nlattr *key, *value;
	struct kept kept;

	(void)message;
	if (!attrs[PAXOS_KV_A_PAIR])
		return -EPROTO;
	netlink_parse_nested(attrs[PAXOS_KV_A_PAIR], pair, PAXOS_KV_A_PAIR_MAX);
	key = pair[PAXOS_KV_A_PAIR_KEY];
	value = pair[PAXOS_KV_A_PAIR_VALUE];
	if (!key || !value)
		return -EPROTO;
	kept = (struct kept){
		.create = netlink_u64(pair[PAXOS_KV_A_PAIR_CREATE]),
		.mod = netlink_u64(pair[PAXOS_KV_A_PAIR_MOD]),
		.lease = netlink_u64(pair[PAXOS_KV_A_PAIR_LEASE]),
		.key_length = mnl_attr_get_payload_len(key),
		.length = mnl_attr_get_payload_len(value),
	};
	return listing_add(context, &kept, mnl_attr_get_payload(key),
			   mnl_attr_get_payload(value));
}

static int take_revision(void *context, const struct nlmsghdr *message,
			 const struct nlattr *const attrs[])
{
	(void)message;
	*(uint64_t *)context = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	return 0;
}

int store_applied(struct store *store, uint64_t *revision)
{
	int error;

	do {
		netlink_begin(&store->netlink, PAXOS_KV_CMD_INFO,
			      store->group);
		error = netlink_ask(&store->netlink, take_revision, revision);
	} while (error == -ENOENT && find_again(store));
	return refused(store, error);
}

/* A revision that has all that was chosen before. */
static int ask_quorum(struct store *store, uint64_t end, uint64_t *revision)
{
	int error;

	do {
		store_begin(store, &store->netlink, PAXOS_KV_CMD_BARRIER,
			    left_ms(end));
		error = ask(store, take_revision, revision);
	} while (may_pass(store, error, end));
	if (error == -ENOLINK || error == -ETIMEDOUT)
		return wrong(store, -ENOLINK, "no quorum answers");
	return refused(store, error);
}

/*
 * Which revision to read. A store that this host has just begun to hold again is
 * older than what its answers were.
 */
static int choose_revision(struct store *store, bool quorum, uint64_t end,
			   uint64_t *revision)
{
	int error;

	if (!quorum) {
		error = store_applied(store, revision);
		if (error || *revision >= store->seen)
			return error;
	}
	error = ask_quorum(store, end, revision);
	if (!error && *revision < store->seen)
		return wrong(store, -ESTALE,
			     "the store was at revision %" PRIu64 ", and is at %" PRIu64 " now",
			     store->seen, *revision);
	return error;
}

static int list(struct store *store, const char *prefix, uint64_t revision,
		struct listing *listing)
{
	struct nlmsghdr *message;

	listing->used = 0;
	message = netlink_begin(&store->netlink, PAXOS_KV_CMD_GET,
				store->group);
	message->nlmsg_flags |= NLM_F_DUMP;
	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(prefix), prefix);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, revision);
	return refused(store, netlink_ask(&store->netlink, take_pair, listing));
}

static int show(const struct listing *listing, store_visit visit, void *context)
{
	struct store_pair pair;
	struct kept kept;
	size_t at;
	int result;

	for (at = 0; at < listing->used; at += kept_size(&kept)) {
		memcpy(&kept, listing->bytes + at, sizeof(kept));
		pair = (struct store_pair){
			.key = listing->bytes + at + sizeof(kept),
			.length = kept.length,
			.create = kept.create,
			.mod = kept.mod,
			.lease = kept.lease,
		};
		pair.value = pair.key + kept.key_length + 1;
		if (!strncmp(pair.key, PAXOS_KEYS_DLM, strlen(PAXOS_KEYS_DLM)) &&
		    !paxos_keys_owner(pair.key, kept.key_length, pair.lease))
			continue;
		result = visit(context, &pair);
		if (result)
			return result;
	}
	return 0;
}

int store_list(struct store *store, const char *prefix, bool quorum,
	       store_visit visit, void *context)
{
	uint64_t end = now_ms() + store->timeout, revision = 0;
	struct listing listing = { 0 };
	int result;

	if (strlen(prefix) > PAXOS_KV_KEY_MAX)
		return wrong(store, -ENAMETOOLONG, "'%.32s...': a key has %d bytes at most",
			     prefix, PAXOS_KV_KEY_MAX);
	do {
		result = choose_revision(store, quorum, end, &revision);
		if (!result)
			result = list(store, prefix, revision, &listing);
		/* compacted, or loaded anew, in between */
	} while ((result == -ESTALE || result == -ERANGE) &&
		 may_pass(store, -EAGAIN, end));
	if (!result) {
		store->seen = revision;
		result = show(&listing, visit, context);
	}
	free(listing.bytes);
	return result;
}

struct exact {
	const char *key;
	store_visit visit;
	void *context;
};

static int take_exact(void *context, const struct store_pair *pair)
{
	const struct exact *exact = context;

	return strcmp(pair->key, exact->key) ? 0 :
	       exact->visit(exact->context, pair);
}

int store_get(struct store *store, const char *key, bool quorum,
	      store_visit visit, void *context)
{
	struct exact exact = { key, visit, context };

	return store_list(store, key, quorum, take_exact, &exact);
}

/* --- Changing --------------------------------------------------------------- */

struct outcome {
	bool any;
	uint8_t outcome, status, succeeded;
	uint64_t revision;
};

static int take_outcome(void *context, const struct nlmsghdr *message,
			const struct nlattr *const attrs[])
{
	struct outcome *outcome = context;

	(void)message;
	outcome->any = attrs[PAXOS_KV_A_OUTCOME];
	outcome->outcome = netlink_u8(attrs[PAXOS_KV_A_OUTCOME]);
	outcome->status = netlink_u8(attrs[PAXOS_KV_A_STATUS]);
	outcome->succeeded = netlink_u8(attrs[PAXOS_KV_A_SUCCEEDED]);
	outcome->revision = netlink_u64(attrs[PAXOS_KV_A_REVISION]);
	return 0;
}

static void put_if(struct nlmsghdr *message, const struct store_if *is)
{
	struct nlattr *item = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);

	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_IF);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_TARGET, PAXOS_KV_TARGET_MOD);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT,
			PAXOS_KV_RELATION_EQUAL);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(is->key), is->key);
	mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER, is->mod);
	mnl_attr_nest_end(message, item);
}

static void put_change(struct nlmsghdr *message,
		       const struct store_change *change)
{
	struct nlattr *item = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);

	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION,
			PAXOS_KV_SECTION_THEN);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT,
			change->value ? PAXOS_KV_OPERATION_PUT :
					PAXOS_KV_OPERATION_DELETE);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(change->key),
		     change->key);
	if (change->value) {
		mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, change->length,
			     change->value);
		if (change->lease)
			mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER,
					 change->lease);
	}
	mnl_attr_nest_end(message, item);
}

/* Does the request have room? What the kernel refuses is its own matter. */
static bool fits(const struct store_if *ifs, unsigned int n_ifs,
		 const struct store_change *changes, unsigned int n_changes)
{
	size_t size = ITEM_ROOM;
	unsigned int i;

	for (i = 0; i < n_ifs && size < NETLINK_REQUEST_MAX; i++)
		size += ITEM_ROOM + strlen(ifs[i].key);
	for (i = 0; i < n_changes && size < NETLINK_REQUEST_MAX; i++) {
		if (changes[i].value && changes[i].length > PAXOS_NL_VALUE_MAX)
			return false;
		size += ITEM_ROOM + strlen(changes[i].key) +
			(changes[i].value ? changes[i].length : 0);
	}
	return size < NETLINK_REQUEST_MAX;
}

static int conclude(struct store *store, const struct outcome *outcome)
{
	if (outcome->outcome == PAXOS_NL_OUTCOME_NOT_CHOSEN)
		return wrong(store, -ENOLINK,
			     "not chosen: no quorum in time");
	if (!outcome->any || outcome->outcome != PAXOS_NL_OUTCOME_CHOSEN)
		return wrong(store, -ETIME,
			     "no answer in time: it may still be chosen");
	switch (outcome->status) {
	case PAXOS_KV_STATUS_OK:
		store->seen = outcome->revision;
		return outcome->succeeded;
	case PAXOS_KV_STATUS_NO_SPACE:
		return wrong(store, -ENOSPC, STORE_FULL);
	case PAXOS_KV_STATUS_NO_LEASE:
		return wrong(store, -ENOKEY, "the lease has ended");
	default:
		return wrong(store, -EPROTO,
			     "the store did not understand the change (status %u)",
			     outcome->status);
	}
}

int store_txn(struct store *store, const struct store_if *ifs,
	      unsigned int n_ifs, const struct store_change *changes,
	      unsigned int n_changes)
{
	uint64_t end = now_ms() + store->timeout;
	struct outcome outcome;
	struct nlmsghdr *message;
	unsigned int i;
	int error;

	if (!fits(ifs, n_ifs, changes, n_changes))
		return wrong(store, -EMSGSIZE,
			     "a change of the store has 32 KiB at most");
	do {
		memset(&outcome, 0, sizeof(outcome));
		message = store_begin(store, &store->netlink, PAXOS_KV_CMD_TXN,
				      left_ms(end));
		for (i = 0; i < n_ifs; i++)
			put_if(message, &ifs[i]);
		for (i = 0; i < n_changes; i++)
			put_change(message, &changes[i]);
		error = ask(store, take_outcome, &outcome);
	} while (may_pass(store, error, end));
	/* the answer is lost, not the request */
	if (error == -ENOBUFS)
		return wrong(store, -ETIME, "%s", store->netlink.error);
	return error ? refused(store, error) : conclude(store, &outcome);
}
