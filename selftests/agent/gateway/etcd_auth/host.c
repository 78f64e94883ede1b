// SPDX-License-Identifier: GPL-2.0
#include <crypt.h>
#include <inttypes.h>
#include <sodium.h>
#include <sys/param.h>
#include "gateway/etcd/auth/cache.h"
#include "gateway/store/group.h"
#include "gateway/store/store.h"
#include "gateway/worker.h"
#include "host.h"

#define HISTORY	2048
#define PAGE	16
#define ITEMS	4

/* A request to the store. @ran: it has its @result. */
struct pending {
	struct store_call *call;
	struct paxos_request request;
	struct paxos_item items[ITEMS];
	struct paxos_result result;
	struct paxos_pair pairs[PAGE];
	bool ran;
};

static struct paxos_pair history[HISTORY];

static struct host {
	struct arena *arena;
	size_t n;
	uint64_t revision, random;
	unsigned int page;
	void (*committed)(void);
	struct pending pending[HOST_WORKER];
	struct job *jobs;
} host;

static struct paxos_bytes keep(struct paxos_bytes bytes)
{
	if (bytes.length)
		bytes.at = memcpy(arena_take(host.arena, bytes.length), bytes.at, bytes.length);
	return bytes;
}

static int order(struct paxos_bytes a, struct paxos_bytes b)
{
	const struct bytes both[] = { from_store(a), from_store(b) };

	return space_order(&both[0], &both[1]);
}

static const struct paxos_pair *find(struct paxos_bytes key, uint64_t revision)
{
	for (size_t i = host.n; i--;)
		if (history[i].mod <= revision && !order(history[i].key, key))
			return history[i].version ? &history[i] : NULL;
	return NULL;
}

static const struct paxos_pair *find_next(struct paxos_bytes after, uint64_t revision)
{
	const struct paxos_pair *next = NULL;

	for (size_t i = 0; i < host.n; i++)
		if (order(history[i].key, after) > 0 &&
		    (!next || order(history[i].key, next->key) < 0) &&
		    find(history[i].key, revision))
			next = find(history[i].key, revision);
	return next;
}

static void record(struct paxos_bytes key, struct paxos_bytes value, bool deletes)
{
	const struct paxos_pair *old = find(key, host.revision);

	history[host.n++] = (struct paxos_pair){
		.key = key, .value = value, .mod = host.revision, .version = !deletes,
		.create = old ? old->create : host.revision,
	};
}

static void run_read(struct pending *read)
{
	const struct paxos_request *request = &read->request;
	const uint64_t revision = request->revision ?: host.revision;
	const bool all = request->flags & PAXOS_F_PREFIX;
	const struct paxos_pair *pair;

	pair = all ? find_next(request->after, revision) : find(request->key, revision);
	while (pair && read->result.n_pairs < host.page) {
		read->pairs[read->result.n_pairs++] = *pair;
		pair = all ? find_next(pair->key, revision) : NULL;
	}
	read->result.revision = revision;
	read->result.more = pair;
}

/* One revision at a time. */
static void run_watch(struct pending *watch)
{
	for (size_t i = 0; i < host.n; i++)
		if (history[i].mod == watch->request.revision)
			watch->pairs[watch->result.n_pairs++] = history[i];
	watch->result.revision = watch->request.revision + 1;
}

static void run_txn(struct pending *txn)
{
	const struct paxos_item *item = txn->items, *end = item + txn->request.n_items;

	for (; item < end && item->section == PAXOS_KV_SECTION_IF; item++) {
		const struct paxos_pair *pair = find(item->key, host.revision);

		if (item->number != (pair ? pair->mod : 0))
			return;
	}
	txn->result.revision = ++host.revision;
	txn->result.succeeded = true;
	for (; item < end; item++)
		record(item->key, item->value, item->what == PAXOS_KV_OPERATION_DELETE);
	host.committed();
}

static bool run_job(void)
{
	struct job *job = host.jobs;

	if (!job)
		return false;
	host.jobs = job->next;
	if (!job->cancelled)
		job->run(job);
	job->done(job);
	return true;
}

bool host_step(enum host_part part, int error)
{
	static void (*const run[])(struct pending *) = { run_read, run_watch, run_txn };
	static const char *const names[] = { "read", "watch", "transaction" };
	struct paxos_result result = { .error = error, .text = "" };
	struct store_call *call;
	struct pending *pending;

	if (part == HOST_WORKER)
		return run_job();
	pending = &host.pending[part];
	call = pending->call;
	if (!call || (!error && pending->request.revision > host.revision))
		return false;
	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "the %s %s at revision %" PRIu64 "\n", names[part],
			error ? "fails" : pending->ran ? "is answered" : "runs", host.revision);
	if (!error && !pending->ran) {
		result.pairs = pending->pairs;
		pending->result = result;
		pending->ran = true;
		run[part](pending);
		return true;
	}
	pending->call = NULL;
	call->asked = false;
	call->done(call, error ? &result : &pending->result);
	return true;
}

bool host_is_asked(enum host_part part)
{
	return host.pending[part].call;
}

uint64_t host_state(void)
{
	const struct paxos_pair *state = find(paxos_string(AUTH_KEY_STATE), host.revision);

	return state ? state->mod : 0;
}

void host_touch_state(bool deletes)
{
	const struct paxos_pair *state = find(paxos_string(AUTH_KEY_STATE), host.revision++);

	if (getenv("FUZZ_TRACE"))
		fprintf(stderr, "the state is %s\n", deletes ? "deleted" : "written again");
	record(state->key, state->value, deletes);
}

void host_reset(unsigned int page, void (*committed)(void))
{
	arena_free(host.arena);
	host = (struct host){
		.arena = arena_new(16 << 20), .revision = 1, .page = MIN(page, PAGE),
		.committed = committed,
	};
}

char *host_hash(char *hash, const char *password, const char *setting)
{
	uint8_t sum[16];
	char hex[33];

	crypto_generichash(sum, sizeof(sum), (const uint8_t *)password, strlen(password), NULL, 0);
	sprintf(hash, "%.29s%.31s", setting, sodium_bin2hex(hex, sizeof(hex), sum, sizeof(sum)));
	return hash;
}

typeof(store_ask) __wrap_store_ask;
typeof(store_forget) __wrap_store_forget;
typeof(store_seen) __wrap_store_seen;
typeof(store_group) __wrap_store_group;
typeof(worker_new) __wrap_worker_new;
typeof(worker_measure) __wrap_worker_measure;
typeof(worker_add) __wrap_worker_add;
typeof(crypt_rn) __wrap_crypt_rn;
typeof(randombytes_buf) __wrap_randombytes_buf;

void __wrap_store_ask(struct store *store, struct store_call *call,
		      const struct paxos_request *request, store_done done)
{
	const enum host_part part = request->op == PAXOS_OP_TXN ? HOST_TXN :
				    request->op == PAXOS_OP_WATCH ? HOST_WATCH : HOST_READ;
	struct pending *pending = &host.pending[part];

	must(!pending->call, "two requests of one kind are in flight");
	must(bytes_are(from_store(request->space), HOST_SPACE), "a request leaves its space");
	call->asked = true;
	call->done = done;
	pending->call = call;
	pending->ran = false;
	pending->request = *request;
	pending->request.key = keep(request->key);
	pending->request.after = keep(request->after);
	for (size_t i = 0; i < request->n_items; i++) {
		pending->items[i] = request->items[i];
		pending->items[i].key = keep(request->items[i].key);
		pending->items[i].value = keep(request->items[i].value);
	}
}

void __wrap_store_forget(struct store *store, struct store_call *call)
{
	for (enum host_part part = 0; part < HOST_WORKER; part++)
		if (host.pending[part].call == call)
			host.pending[part].call = NULL;
	call->asked = false;
}

uint64_t __wrap_store_seen(const struct store *store)
{
	return host.revision;
}

const struct group *__wrap_store_group(struct store *store)
{
	static const struct group group;

	return &group;
}

struct worker *__wrap_worker_new(sd_event *event, const char *name, unsigned int limit)
{
	return (struct worker *)&host;
}

void __wrap_worker_measure(struct worker *worker, _Atomic double *used)
{
}

/* The newest runs first, as it may with several threads. */
int __wrap_worker_add(struct worker *worker, struct job *job)
{
	job->next = host.jobs;
	host.jobs = job;
	return 0;
}

char *__wrap_crypt_rn(const char *password, const char *setting, void *scratch, int size)
{
	return host_hash(scratch, password, setting);
}

void __wrap_randombytes_buf(void *const bytes, const size_t size)
{
	host.random++;
	memset(bytes, 0, size);
	memcpy(bytes, &host.random, MIN(size, sizeof(host.random)));
}
