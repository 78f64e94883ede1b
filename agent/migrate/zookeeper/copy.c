// SPDX-License-Identifier: GPL-2.0
#include <err.h>
#include <inttypes.h>
#include <stdlib.h>
#include "copy.h"
#include "gateway/store/space.h"
#include "gateway/zookeeper/identity.h"
#include "gateway/zookeeper/protocol.h"
#include "gateway/zookeeper/txn.h"
#include "kv/core/store.h"
#include "migrate/show.h"
#include "scan.h"
#include "spool.h"

#define MIB		(UINT64_C(1) << 20)
#define WRITE_MS	60000
/* A batch is sent once it has this much. The node that fills it may have another MiB. */
#define BATCH_ITEMS	480
#define BATCH_BYTES	(256 << 10)
/* For the versions that a batch replaces, and for what the gateway keeps free. */
#define SPARE		(2 * MIB)
#define NOTIFICATION	768

static struct paxos_client *client;
static struct paxos_bytes space;
/* The revision that copy_open() saw, what its nodes cost, and the mod of LAYOUT_IMPORTING. */
static uint64_t seen, old_cost, marker;
static bool unfinished;
/* What the ephemeral nodes will cost when clients create them again. */
static uint64_t expected;

/* @live, @history: what all batches so far count against the store's limit */
static struct {
	struct batch txn;
	uint64_t bytes, live, history;
} batch;

static const char *reason(const struct paxos_result *answer)
{
	return answer->text[0] ? answer->text : strerror(-answer->error);
}

static const struct paxos_result *copy_read(struct paxos_request request)
{
	const struct paxos_result *answer;

	request.space = space;
	answer = paxos_call(client, &request);
	if (answer->error)
		errx(EXIT_FAILURE, "cannot read the store: %s", reason(answer));
	return answer;
}

static uint64_t key_cost(struct paxos_bytes key, struct paxos_bytes value)
{
	return 2 * KV_COST + space.length + key.length + value.length;
}

/* Every store that a client has connected to has the built-in nodes. */
static bool is_users(const struct paxos_pair *pair)
{
	const enum part part = layout_part(pair->key);
	uint8_t path[PATH_MOST];

	return !part || !layout_builtin(layout_path(path, pair->key)) ||
	       (part <= PART_ACL && pair->version > 1);
}

static void each_key(void (*take)(const struct paxos_pair *pair, void *context), void *context)
{
	struct paxos_request request = {
		.op = PAXOS_OP_GET, .flags = PAXOS_F_PREFIX, .key = paxos_string(LAYOUT_TREE),
	};
	const struct paxos_result *answer;
	const struct paxos_pair *pair;
	uint8_t last[PAXOS_KV_LONG_KEY_MAX];

	do {
		answer = copy_read(request);
		for (pair = answer->pairs; pair < answer->pairs + answer->n_pairs; pair++) {
			take(pair, context);
			request.after.at = memcpy(last, pair->key.at, pair->key.length);
			request.after.length = pair->key.length;
		}
	} while (answer->more);
}

static void survey_old_key(const struct paxos_pair *pair, void *replaced)
{
	if (!*(bool *)replaced && is_users(pair))
		errx(EXIT_FAILURE, "the store already has nodes. To delete them, use --replace");
	old_cost += key_cost(pair->key, pair->value);
}

static void copy_connect(uint32_t group, const char *prefix, bool busy)
{
	const struct paxos_result *answer;

	client = needed(paxos_client_open(group));
	paxos_client_set_long_keys(client, true);
	space = paxos_string(prefix);
	answer = copy_read((struct paxos_request){
		.op = PAXOS_OP_GET, .key = paxos_string(LAYOUT_IMPORTING),
	});
	seen = answer->revision;
	marker = answer->n_pairs ? answer->pairs[0].mod : 0;
	answer = copy_read((struct paxos_request){
		.op = PAXOS_OP_GET, .flags = PAXOS_F_PREFIX | PAXOS_F_COUNT,
		.key = paxos_string(LAYOUT_SESSION),
	});
	if (answer->count && !busy)
		errx(EXIT_FAILURE,
		     "the gateways have %" PRIu64 " session%s. Stop their clients, and wait for the session time-out",
		     answer->count, answer->count == 1 ? "" : "s");
}

void copy_open(uint32_t group, const char *prefix, bool replaced)
{
	copy_connect(group, prefix, false);
	if (marker)
		show("the store has an unfinished import, which this one replaces");
	each_key(survey_old_key, &(bool){ replaced || marker });
}

/* A node whose keys are being read. They may be on two pages, so it has copies of their @values. */
struct fetched {
	struct node node;
	uint8_t path[PATH_MOST + 1];
	void *values[PART_END];
};

static void fetch_end_node(struct fetched *fetched)
{
	const struct bytes path = bytes_text((const char *)fetched->path);
	const struct node *node = &fetched->node;
	enum part part;

	if (node->version && !scan_is_internal(path))
		spool_append(&(struct znode){
			.path = path, .data = node->data,
			.acl = node->acl.length ? node->acl : layout_open_acl,
			.stat = {
				.version = node->version - 1, .creates = node->creates,
				.children = node->creates - node->deletes, .ttl = node->ttl,
				.ephemeral = node->owner, .null_data = !node->data.at,
				.mode = node->kind == NODE_CONTAINER ? ZK_CONTAINER :
					node->kind == NODE_TTL ? ZK_TTL : ZK_PERSISTENT,
			},
		});
	for (part = PART_DATA; part < PART_END; part++)
		free(fetched->values[part]);
	memset(fetched, 0, sizeof(*fetched));
}

static void fetch_key(const struct paxos_pair *pair, void *context)
{
	const enum part part = layout_part(pair->key);
	struct fetched *fetched = context;
	struct paxos_pair kept = *pair;
	uint8_t path[PATH_MOST];

	if (!part)
		return;
	if (!bytes_are(layout_path(path, pair->key), (const char *)fetched->path)) {
		fetch_end_node(fetched);
		layout_path(fetched->path, pair->key);
	}
	fetched->values[part] = needed(malloc(pair->value.length + 1));
	kept.value.at = memcpy(fetched->values[part], pair->value.at ?: "", pair->value.length);
	layout_read(&fetched->node, &kept);
}

void copy_fetch(uint32_t group, const char *prefix, bool busy)
{
	static struct fetched fetched;

	copy_connect(group, prefix, busy);
	if (marker)
		errx(EXIT_FAILURE, "the store has an unfinished import, so its tree is incomplete");
	each_key(fetch_key, &fetched);
	fetch_end_node(&fetched);
}

/* A delete writes a key of the parent. */
static void note_change(const struct paxos_pair *pair, void *changed)
{
	*(bool *)changed |= pair->mod > seen;
}

bool copy_changed(void)
{
	bool changed = false;

	each_key(note_change, &changed);
	return changed;
}

/* Every transaction checks the marker, so an import that was replaced writes nothing more. */
static void batch_begin(void)
{
	batch.txn = (struct batch){ .borrows = true };
	batch_add(&batch.txn, paxos_if(PAXOS_KV_TARGET_MOD, paxos_string(LAYOUT_IMPORTING),
				       PAXOS_KV_RELATION_EQUAL, marker));
	batch.bytes = 0;
}

static const struct paxos_result *batch_call(void)
{
	const struct batch_items *items = needed((void *)batch_finish(&batch.txn));
	const struct paxos_result *answer;

	answer = paxos_call(client, &(struct paxos_request){
		.op = PAXOS_OP_TXN, .timeout = WRITE_MS, .space = space,
		.items = items->at, .n_items = items->n,
	});
	batch_clear(&batch.txn);
	return answer;
}

static void batch_commit(void)
{
	const struct paxos_result *answer = batch_call();

	if (answer->error)
		errx(EXIT_FAILURE, "cannot write to the store: %s", reason(answer));
	if (!answer->succeeded) {
		unfinished = false;
		errx(EXIT_FAILURE, "another import has replaced this one");
	}
}

/* Give @key this @version; with 0, it is left out. */
static void batch_put(struct paxos_bytes key, struct paxos_bytes value, uint64_t version)
{
	if (!version)
		return;
	batch_op(&batch.txn, PAXOS_KV_OPERATION_PUT, key, value, 0);
	batch.live += key_cost(key, value);
	batch.bytes += key_cost(key, value);
	if (version == 1)
		return;
	batch_op(&batch.txn, PAXOS_KV_OPERATION_TOUCH, key, NO_BYTES, version);
	batch.history += KV_COST + value.length;
	batch.bytes += key_cost(key, NO_BYTES);
}

static void batch_node(const struct znode *node, enum node_kind kind)
{
	const struct znode_stat *stat = &node->stat;
	const struct bytes data = stat->null_data ? (struct bytes){ NULL, 0 } : node->data;
	const struct node_head head = layout_head(kind, 0, stat->ctime, stat->mtime, data);
	/* ZooKeeper's counter wraps around. */
	const uint64_t creates = stat->creates + (stat->creates < stat->children ? 1ULL << 31 : 0);
	struct batch *txn = &batch.txn;

	batch_put(txn_key(txn, node->path, PART_DATA),
		  txn_value(txn, &head, sizeof(head), node->data), stat->version + 1ULL);
	if (stat->aversion || !bytes_equal(node->acl, layout_open_acl))
		batch_put(txn_key(txn, node->path, PART_ACL), txn_value(txn, "", 0, node->acl),
			  stat->aversion + 1ULL);
	batch_put(txn_key(txn, node->path, PART_CREATES), NO_BYTES, creates);
	batch_put(txn_key(txn, node->path, PART_DELETES), NO_BYTES, creates - stat->children);
}

/* Put all nodes into batches, and give each to @flush. */
static void batch_all(void (*flush)(void))
{
	struct spool_cursor cursor = { .next = 0 };
	const struct znode *node = &cursor.node;
	const struct builtin *own;
	bool protected = false;
	uint64_t done = 0;

	batch_begin();
	for (own = layout_builtins; own < layout_builtins + LAYOUT_BUILTINS; own++)
		if (scan_is_internal(own->path))
			batch_node(&(struct znode){
				.path = own->path, .data = BYTES(""),
				.acl = own->acl.length ? own->acl : layout_open_acl,
			}, NODE_BUILTIN);
	while (spool_next(&cursor)) {
		if (batch_position(&batch.txn) >= BATCH_ITEMS || batch.bytes >= BATCH_BYTES ||
		    (batch.bytes && node->data.length > MIB)) {
			flush();
			batch_begin();
			show_progress(done, spool_count());
		}
		done++;
		if (scan_is_internal(node->path))
			continue;
		batch_node(node, layout_builtin(node->path) ? NODE_BUILTIN : NODE_PLAIN);
		protected |= !bytes_equal(node->acl, layout_open_acl);
	}
	batch_put(paxos_string(LAYOUT_PROTECTED), NO_BYTES, protected);
	flush();
	show_progress(done, spool_count());
}

static void batch_discard(void)
{
	batch_clear(&batch.txn);
}

void copy_expect(const struct znode *node)
{
	const struct paxos_bytes key = { NULL, LAYOUT_KEY_SIZE(node->path.length) };

	/* With the notification of its parent: see PAXOS_KV_CMD_TXN. */
	expected += key_cost(key, to_store(&node->data)) + sizeof(struct node_head) +
		    2 * (space.length + key.length) + NOTIFICATION;
	if (!bytes_equal(node->acl, layout_open_acl))
		expected += key_cost(key, to_store(&node->acl));
}

void copy_check_room(void)
{
	const struct paxos_result *answer;
	uint64_t need, used;

	show_phase(NULL);
	batch_all(batch_discard);
	answer = copy_read((struct paxos_request){ .op = PAXOS_OP_INFO });
	need = batch.live + expected + SPARE + (answer->info.automatic ? 0 : batch.history);
	used = !answer->info.automatic ? answer->info.used :
	       answer->info.live > old_cost ? answer->info.live - old_cost : 0;
	if (used + need > answer->info.limit)
		errx(EXIT_FAILURE,
		     "the tree needs %" PRIu64 " MiB, but the store has room for %" PRIu64 ". To leave it room to grow, run: paxosctl kv limit %" PRIu64 "M",
		     need / MIB + 1,
		     used < answer->info.limit ? (answer->info.limit - used) / MIB : 0,
		     (used + 2 * need) / MIB + 1);
	show("the tree takes %" PRIu64 " of the store's %" PRIu64 " MiB", batch.live / MIB + 1,
	     answer->info.limit / MIB);
}

/* Compare the @target of all keys that begin with @prefix. */
static void batch_if_below(enum paxos_kv_target target, const char *prefix, uint64_t bound)
{
	struct paxos_item compare = paxos_if(target, paxos_string(prefix), PAXOS_KV_RELATION_LESS,
					     bound);

	compare.value = txn_value(&batch.txn, prefix, strlen(prefix), BYTES("\xff"));
	batch_add(&batch.txn, compare);
}

/* The store must still be as copy_open() saw it. */
static void copy_lock(void)
{
	static const char *const old[] = { LAYOUT_TREE, LAYOUT_REAP, LAYOUT_PROTECTED };
	const struct paxos_result *answer;
	unsigned int i;

	batch_begin();
	batch_if_below(PAXOS_KV_TARGET_RANGE_MOD, LAYOUT_TREE, seen + 1);
	batch_if_below(PAXOS_KV_TARGET_RANGE_VERSION, LAYOUT_SESSION, 1);
	batch_put(paxos_string(LAYOUT_IMPORTING), NO_BYTES, 1);
	for (i = 0; i < sizeof(old) / sizeof(old[0]); i++)
		batch_op(&batch.txn, PAXOS_KV_OPERATION_DELETE_PREFIX, paxos_string(old[i]),
			 NO_BYTES, 0);
	answer = batch_call();
	if (answer->error)
		errx(EXIT_FAILURE, "cannot write to the store: %s. Run the import again",
		     reason(answer));
	if (!answer->succeeded)
		errx(EXIT_FAILURE,
		     "a client or another import has used the store meanwhile, so nothing was imported");
	marker = answer->revision;
}

static void warn_if_unfinished(void)
{
	if (unfinished)
		warnx("the import has not finished, so gateways refuse sessions: run it again");
}

void copy_write(void)
{
	copy_lock();
	unfinished = true;
	atexit(warn_if_unfinished);
	show_phase("writing nodes");
	batch_all(batch_commit);
}

void copy_finish(uint64_t zxid)
{
	batch_begin();
	/* This never lowers the version that an earlier import has left. */
	batch_put(paxos_string(LAYOUT_ZXID), NO_BYTES, zxid);
	batch_op(&batch.txn, PAXOS_KV_OPERATION_DELETE, paxos_string(LAYOUT_IMPORTING), NO_BYTES,
		 0);
	batch_commit();
	unfinished = false;
	paxos_client_close(client);
}
