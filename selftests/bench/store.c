// SPDX-License-Identifier: GPL-2.0
/* What a store costs: asked by the kernel, and over netlink. */
#include <errno.h>
#include <inttypes.h>
#include <linux/genetlink.h>
#include <linux/paxos.h>
#include <linux/paxos_kv.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include "../kmod/modules/bench_uapi.h"
#include "genl.h"
#include "group.h"
#include "kernel.h"
#include "store.h"

#define KEY		"bench/key"
#define LOCK		"lock/bench/"
#define LOCK_END	"lock/bench0"
#define TIMEOUT_MS	10000
#define TTL_MS		10000

/**
 * struct store - who asks
 * @genl: his socket
 * @watcher: the watch's
 * @value: of @size bytes
 * @size: likewise
 * @next: revision to watch from
 * @ended: when a round had, if it was before it returned
 */
struct store {
	struct genl *genl;
	struct genl *watcher;
	const uint8_t *value;
	uint32_t size;
	uint64_t next;
	uint64_t ended;
};

/* What only netlink has: a get as a dump. */
#define BENCH_KV_DUMP	BENCH_KV_OPERATIONS

static const char *const operations[] = {
	[BENCH_KV_PUT] = "kv_put",
	[BENCH_KV_GET] = "kv_get",
	[BENCH_KV_GET_SERIALIZABLE] = "kv_get_serializable",
	[BENCH_KV_LOCK_UNLOCK] = "lock_unlock",
	[BENCH_KV_WATCH] = "watch",
	[BENCH_KV_DUMP] = "kv_dump",
};

static uint32_t operation_of(const char *key)
{
	const char *name = strchr(key, '.') + 1;
	uint32_t i;

	for (i = 0; i <= BENCH_KV_DUMP; i++)
		if (!strcmp(name, operations[i]))
			return i;
	fail("'%s' is no operation of a store", name);
}

static struct nlmsghdr *request(struct genl *genl, void *buffer,
				uint8_t command, uint16_t flags)
{
	struct nlmsghdr *message = genl_request(genl, buffer, command, flags);

	mnl_attr_put_u32(message, PAXOS_KV_A_GROUP, BENCH_GROUP);
	return message;
}

/* Of what waits. */
static struct nlmsghdr *timed(struct genl *genl, void *buffer, uint8_t command)
{
	struct nlmsghdr *message = request(genl, buffer, command, 0);

	mnl_attr_put_u32(message, PAXOS_KV_A_TIMEOUT, TIMEOUT_MS);
	return message;
}

/* What an answer says, as far as it matters here. */
struct answer {
	uint64_t revision;
	uint64_t lease;
	bool succeeded;
};

static int on_answer(const struct nlmsghdr *message, void *context)
{
	struct answer *answer = context;
	struct nlattr *attribute;

	mnl_attr_for_each(attribute, message, sizeof(struct genlmsghdr)) {
		switch (mnl_attr_get_type(attribute)) {
		case PAXOS_KV_A_OUTCOME:
			if (mnl_attr_get_u8(attribute) !=
			    PAXOS_NL_OUTCOME_CHOSEN)
				fail("a change was not chosen");
			break;
		case PAXOS_KV_A_STATUS:
			if (mnl_attr_get_u8(attribute) != PAXOS_KV_STATUS_OK)
				fail("a change did not take effect: status %u",
				     mnl_attr_get_u8(attribute));
			break;
		case PAXOS_KV_A_REVISION:
			answer->revision = mnl_attr_get_u64(attribute);
			break;
		case PAXOS_KV_A_SUCCEEDED:
			answer->succeeded = mnl_attr_get_u8(attribute);
			break;
		case PAXOS_KV_A_LEASE:
			answer->lease = mnl_attr_get_u64(attribute);
			break;
		}
	}
	return MNL_CB_STOP;
}

static struct answer call(struct genl *genl, const struct nlmsghdr *message)
{
	struct answer answer = { 0 };
	int ret = genl_call(genl, message, on_answer, &answer);

	if (ret)
		fail("the store refused: %s", strerror(-ret));
	return answer;
}

static void add_put(struct nlmsghdr *message, const struct store *store,
		    uint8_t section, const char *key, uint64_t lease)
{
	struct nlattr *nest;

	nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, section);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT, PAXOS_KV_OPERATION_PUT);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(key), key);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, lease ? 0 : store->size,
		     store->value);
	if (lease)
		mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER, lease);
	mnl_attr_nest_end(message, nest);
}

static struct nlmsghdr *put_request(const struct store *store)
{
	static uint8_t buffer[65536];
	struct nlmsghdr *message = timed(store->genl, buffer, PAXOS_KV_CMD_TXN);

	add_put(message, store, PAXOS_KV_SECTION_THEN, KEY, 0);
	return message;
}

static void round_put(struct store *store)
{
	call(store->genl, put_request(store));
}

/* How many pairs a get found, and the size of a value. */
struct found {
	uint32_t count;
	uint32_t size;
};

static int on_pair(const struct nlmsghdr *message, void *context)
{
	struct nlattr *pair, *attribute;
	struct found *found = context;

	mnl_attr_for_each(pair, message, sizeof(struct genlmsghdr)) {
		if (mnl_attr_get_type(pair) != PAXOS_KV_A_PAIR)
			continue;
		found->count++;
		mnl_attr_for_each_nested(attribute, pair) {
			uint16_t type = mnl_attr_get_type(attribute);

			if (type == PAXOS_KV_A_PAIR_VALUE)
				found->size =
					mnl_attr_get_payload_len(attribute);
		}
	}
	/* only of a dump there is more */
	return message->nlmsg_flags & NLM_F_MULTI ? MNL_CB_OK : MNL_CB_STOP;
}

/* @message: names the key or the prefix; one answer, or a dump of them */
static struct found get(struct store *store, struct nlmsghdr *message,
			const char *key)
{
	struct found found = { 0 };
	int ret;

	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(key), key);
	genl_send(store->genl, message);
	ret = genl_receive(store->genl, message->nlmsg_seq, on_pair, &found);
	if (ret)
		fail("the store refused to be read: %s", strerror(-ret));
	return found;
}

static void get_key(struct store *store, struct nlmsghdr *message)
{
	struct found found;

	mnl_attr_put_u8(message, PAXOS_KV_A_EXACT, 1);
	found = get(store, message, KEY);
	if (found.count != 1 || found.size != store->size)
		fail("a get found %u keys, %u bytes", found.count, found.size);
}

/* With a timeout it is linearizable. */
static void round_get(struct store *store)
{
	uint8_t buffer[512];

	get_key(store, timed(store->genl, buffer, PAXOS_KV_CMD_GET));
}

static void round_get_serializable(struct store *store)
{
	uint8_t buffer[512];

	get_key(store, request(store->genl, buffer, PAXOS_KV_CMD_GET, 0));
}

static void round_dump(struct store *store)
{
	uint8_t buffer[512];

	get_key(store, request(store->genl, buffer, PAXOS_KV_CMD_GET,
			       NLM_F_DUMP));
}

/* As `paxosctl lock` does it. */
static void round_lock_unlock(struct store *store)
{
	struct nlmsghdr *message;
	struct answer granted;
	struct nlattr *nest;
	uint8_t buffer[512];
	char key[64];

	message = timed(store->genl, buffer, PAXOS_KV_CMD_GRANT);
	mnl_attr_put_u64(message, PAXOS_KV_A_TTL, TTL_MS);
	granted = call(store->genl, message);
	snprintf(key, sizeof(key), LOCK "x%" PRIu64, granted.lease);
	message = timed(store->genl, buffer, PAXOS_KV_CMD_TXN);
	nest = mnl_attr_nest_start(message, PAXOS_KV_A_ITEM);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_SECTION, PAXOS_KV_SECTION_IF);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_WHAT,
			PAXOS_KV_RELATION_EQUAL);
	mnl_attr_put_u8(message, PAXOS_KV_A_ITEM_TARGET,
			PAXOS_KV_TARGET_RANGE_VERSION);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_KEY, strlen(LOCK), LOCK);
	mnl_attr_put(message, PAXOS_KV_A_ITEM_VALUE, strlen(LOCK_END), LOCK_END);
	mnl_attr_put_u64(message, PAXOS_KV_A_ITEM_NUMBER, 0);
	mnl_attr_nest_end(message, nest);
	add_put(message, store, PAXOS_KV_SECTION_THEN, key, granted.lease);
	add_put(message, store, PAXOS_KV_SECTION_ELSE, key, granted.lease);
	if (!call(store->genl, message).succeeded)
		fail("the lock is another's");
	message = timed(store->genl, buffer, PAXOS_KV_CMD_REVOKE);
	mnl_attr_put_u64(message, PAXOS_KV_A_LEASE, granted.lease);
	call(store->genl, message);
}

/* A watch is pulled: each delivery has its command. */
static void round_watch(struct store *store)
{
	struct answer told = { 0 }, put = { 0 };
	struct nlmsghdr *message;
	uint8_t buffer[512];
	uint32_t seq;
	int ret;

	message = timed(store->watcher, buffer, PAXOS_KV_CMD_WATCH);
	mnl_attr_put(message, PAXOS_KV_A_KEY, strlen(KEY), KEY);
	mnl_attr_put_u8(message, PAXOS_KV_A_EXACT, 1);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, store->next);
	seq = message->nlmsg_seq;
	genl_send(store->watcher, message);
	message = put_request(store);
	genl_send(store->genl, message);
	ret = genl_receive(store->watcher, seq, on_answer, &told);
	store->ended = place_clock();
	if (ret)
		fail("the watch was refused: %s", strerror(-ret));
	ret = genl_receive(store->genl, message->nlmsg_seq, on_answer, &put);
	if (ret || told.revision <= put.revision)
		fail("the watch told of revision %" PRIu64 ", not %" PRIu64,
		     told.revision, put.revision);
	store->next = told.revision;
}

static void (*const round_of[])(struct store *store) = {
	[BENCH_KV_PUT] = round_put,
	[BENCH_KV_GET] = round_get,
	[BENCH_KV_GET_SERIALIZABLE] = round_get_serializable,
	[BENCH_KV_LOCK_UNLOCK] = round_lock_unlock,
	[BENCH_KV_WATCH] = round_watch,
	[BENCH_KV_DUMP] = round_dump,
};

static void compact(struct store *store)
{
	struct nlmsghdr *message;
	struct answer info;
	uint8_t buffer[256];

	info = call(store->genl, request(store->genl, buffer,
					 PAXOS_KV_CMD_INFO, 0));
	message = timed(store->genl, buffer, PAXOS_KV_CMD_COMPACT);
	mnl_attr_put_u64(message, PAXOS_KV_A_REVISION, info.revision);
	call(store->genl, message);
}

/* The first command of a host makes it hold the store. */
static void begin(const struct run *run)
{
	uint8_t buffer[256];
	struct genl *genl;
	int id;

	if (!run->running)
		group_memory_all(BENCH_MEMBERS, run->encrypted);
	for (id = 1; id <= BENCH_MEMBERS; id++) {
		genl = genl_open(id, PAXOS_KV_GENL_NAME);
		call(genl, request(genl, buffer, PAXOS_KV_CMD_INFO, 0));
		genl_close(genl);
	}
}

static void end(const struct run *run)
{
	if (!run->running)
		group_delete_all(BENCH_MEMBERS);
}

void store_kernel(const char *key, const struct run *run)
{
	uint64_t *samples = place_alloc(run_total(run) * sizeof(*samples));
	const struct bench_kv kv = {
		.samples = (uintptr_t)samples,
		.rounds = run_total(run),
		.size = run->size,
		.group = BENCH_GROUP,
		.operation = operation_of(key),
	};
	int fd;

	begin(run);
	fd = kernel_open(1);
	if (ioctl(fd, BENCH_KV, &kv))
		fail("%s: %s", key, strerror(errno));
	close(fd);
	end(run);
	samples_print(key, run, samples);
	free(samples);
}

void store_netlink(const char *key, const struct run *run)
{
	uint64_t *samples = place_alloc(run_total(run) * sizeof(*samples));
	uint8_t *value = place_alloc(run->size);
	struct store store = { .value = value, .size = run->size };
	uint32_t i, operation = operation_of(key);
	uint8_t buffer[256];

	begin(run);
	store.genl = genl_open(1, PAXOS_KV_GENL_NAME);
	store.watcher = genl_open(1, PAXOS_KV_GENL_NAME);
	round_put(&store);
	store.next = call(store.genl, request(store.genl, buffer,
					      PAXOS_KV_CMD_INFO, 0)).revision + 1;
	for (i = 0; i < run_total(run); i++) {
		uint64_t start = place_clock();

		store.ended = 0;
		round_of[operation](&store);
		samples[i] = (store.ended ? store.ended : place_clock()) - start;
		if (!run->running && i % BENCH_KV_HISTORY == 0)
			compact(&store);
	}
	genl_close(store.watcher);
	genl_close(store.genl);
	end(run);
	samples_print(key, run, samples);
	free(value);
	free(samples);
}
